// The functions and operators of the language. Each file in functions/ has the table of one library.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libs/api/cel/value.h"

namespace coxswain::api::cel {

// The cost of a call, as a function of the sizes `a` and `b` of its first two arguments.
enum class Cost : std::uint8_t {
  kUnit,
  kScan,        // a / 10
  kScanTwice,   // a / 5
  kScanSecond,  // b / 10
  kScanShorter,
  kScanBoth,
  kSearch,  // a / 10 times b / 10
  kRegex,   // a / 10 times b / 4
  kItems,   // a
  kItemsOfSecond,
  kPairs,  // a times b
  kFormat,
  kSelector,
  kAuthorize,
};
std::uint64_t cost_of(Cost rule, std::uint64_t a, std::uint64_t b);

// How Kubernetes estimates a call before it runs (estimate.cc).
enum class Estimate : std::uint8_t {
  // The cost is that of the largest arguments. These differ in the size of the result.
  kPlain,      // unknown, unless it is a scalar such as a number
  kFirst,      // a
  kUnchanged,  // a, and the items keep their sizes
  kFound,      // up to a
  kQuoted,
  kEncoded,
  kBoth,  // a + b
  kReplaced,
  kSplit,
  // These have their own formulas for the cost.
  kUnit,
  kJoined,
  kEquality,
  kOrder,
  kEachItem,
  kRange,
  kSliced,
  kCopied,
  kEachPair,
  kBothWays,
  kHasAddress,
  kHasRange,
  kValidation,
};

std::uint64_t plus(std::uint64_t a, std::uint64_t b);  // plus() and times() saturate
std::uint64_t times(std::uint64_t a, std::uint64_t b);

// The array always has kMaxArguments values. Those in the signature have the declared kinds, and the rest are
// null. The items of a list can have any kind.
using Arguments = const Value*;
using Implementation = Value (*)(Machine&, Arguments);

// Turns a parsing function into a predicate, for example ip() into isIP().
template <Implementation kFunction>
Value succeeds(Machine& machine, Arguments arguments) {
  return bool_value(!kFunction(machine, arguments).is_error());
}

struct FunctionDefinition {
  // "size(list<A>) int", or for a method "(string).contains(string) bool". A and B stand for any type.
  std::string_view signature;
  Implementation run;
  Cost cost = Cost::kUnit;
  Estimate estimate = Estimate::kPlain;
  std::string_view each;  // the types to substitute for $, one overload each: "int uint"
};
inline constexpr std::string_view kOrderedTypes = "int uint double bool string bytes duration timestamp";
inline constexpr std::size_t kMaxArguments = 4;

struct Overload {
  bool is_method = false;
  std::vector<TypePtr> parameters;
  TypePtr result;
  const FunctionDefinition* definition = nullptr;
};

// Empty when there is no such function.
std::span<const Overload> overloads_of(std::string_view name);

std::span<const FunctionDefinition> operator_functions();
std::span<const FunctionDefinition> conversion_functions();
std::span<const FunctionDefinition> string_functions();
std::span<const FunctionDefinition> printing_functions();
std::span<const FunctionDefinition> regex_functions();
std::span<const FunctionDefinition> list_functions();
std::span<const FunctionDefinition> optional_functions();
std::span<const FunctionDefinition> time_functions();
std::span<const FunctionDefinition> url_functions();
std::span<const FunctionDefinition> address_functions();
std::span<const FunctionDefinition> quantity_functions();
std::span<const FunctionDefinition> semver_functions();
std::span<const FunctionDefinition> format_functions();
std::span<const FunctionDefinition> authorizer_functions();

// Helpers that several libraries, or a library and the evaluator, share.
struct Input;
Value access_value(Machine& machine, const Input& input, const Type& type);
Value add(const Value& a, const Value& b);  // numbers or durations of the same kind
Value sorted_by(Machine& machine, const std::vector<Value>& items, const std::vector<Value>& keys);
bool is_request_uri(std::string_view text);

// Compares the clauses of a text for format() with the types of its items.
struct FormatMistake {
  std::string message;
  std::optional<std::size_t> item = {};  // the index of the item that has the wrong type
};
std::optional<FormatMistake> check_format(std::string_view text, std::span<const TypePtr> items);

}  // namespace coxswain::api::cel
