#include "libs/api/cel/functions.h"

#include <algorithm>
#include <map>
#include <memory>
#include <string>

#include "libs/common/base/check.h"
#include "libs/common/base/strings.h"

namespace coxswain::api::cel {
namespace {

bool skip(std::string_view& text, std::string_view start) {
  if (!text.starts_with(start)) return false;
  text.remove_prefix(start.size());
  return true;
}

std::string_view take_until(std::string_view& text, std::string_view ends) {
  const std::string_view taken = text.substr(0, text.find_first_of(ends));
  text.remove_prefix(taken.size());
  return taken;
}

TypePtr take_type(std::string_view& text, std::string_view each) {
  std::string_view name = take_until(text, "<>,)");
  if (name == "$") name = each;
  if (skip(text, "<")) {
    const TypePtr first = take_type(text, each);
    const TypePtr second = skip(text, ", ") ? take_type(text, each) : nullptr;
    skip(text, ">");
    return second ? map_type(first, second) : name == "list" ? list_type(first) : optional_type(first);
  }
  if (name.size() == 1)
    return std::make_shared<const Type>(Type{.kind = Kind::kParameter, .name = std::string(name)});
  for (const Kind kind : {Kind::kBool, Kind::kInt, Kind::kUint, Kind::kDouble, Kind::kString, Kind::kBytes,
                          Kind::kDuration, Kind::kTimestamp, Kind::kType, Kind::kDyn}) {
    if (to_string(*simple_type(kind)) == name) return simple_type(kind);
  }
  COX_CHECK(opaque_type(name) != nullptr);
  return opaque_type(name);
}

using Table = std::map<std::string_view, std::vector<Overload>>;

void add_overload(const FunctionDefinition& definition, std::string_view each, Table& table) {
  std::string_view text = definition.signature;
  Overload overload{.is_method = skip(text, "("), .definition = &definition};
  if (overload.is_method) {
    overload.parameters.push_back(take_type(text, each));
    skip(text, ").");
  }
  const std::string_view name = take_until(text, "(");
  skip(text, "(");
  while (!skip(text, ") ")) {
    overload.parameters.push_back(take_type(text, each));
    skip(text, ", ");
  }
  overload.result = take_type(text, each);
  COX_CHECK(overload.parameters.size() <= kMaxArguments);
  table[name].push_back(std::move(overload));
}

Table make_table() {
  Table table;
  for (const auto library :
       {operator_functions, conversion_functions, string_functions, printing_functions, regex_functions,
        list_functions, optional_functions, time_functions, url_functions, address_functions,
        quantity_functions, semver_functions, format_functions, authorizer_functions}) {
    for (const FunctionDefinition& definition : library()) {
      if (definition.each.empty()) {
        add_overload(definition, "", table);
        continue;
      }
      for (const std::string& each : split(definition.each, ' ')) add_overload(definition, each, table);
    }
  }
  return table;
}

std::uint64_t share(std::uint64_t size, std::uint64_t divisor) {
  return size / divisor + (size % divisor != 0 ? 1 : 0);
}

}  // namespace

std::span<const Overload> overloads_of(std::string_view name) {
  static const Table table = make_table();
  const auto found = table.find(name);
  return found == table.end() ? std::span<const Overload>() : found->second;
}

std::uint64_t plus(std::uint64_t a, std::uint64_t b) {
  return __builtin_add_overflow(a, b, &a) ? kUnbounded : a;
}
std::uint64_t times(std::uint64_t a, std::uint64_t b) {
  return __builtin_mul_overflow(a, b, &a) ? kUnbounded : a;
}

std::uint64_t cost_of(Cost rule, std::uint64_t a, std::uint64_t b) {
  switch (rule) {
    case Cost::kUnit:
      return 1;
    case Cost::kScan:
      return share(a, 10);
    case Cost::kScanTwice:
      return share(a, 5);
    case Cost::kScanSecond:
      return share(b, 10);
    case Cost::kScanShorter:
      return share(std::min(a, b), 10);
    case Cost::kScanBoth:
      return share(plus(a, b), 10);
    case Cost::kSearch:
      return times(share(a, 10), share(b, 10));
    case Cost::kRegex:
      return times(share(plus(a, 1), 10), share(b, 4));
    case Cost::kItems:
      return a;
    case Cost::kItemsOfSecond:
      return b;
    case Cost::kPairs:
      return plus(1, times(a, b));
    case Cost::kFormat:
      return times(share(plus(b, 1), 10), 8);
    case Cost::kSelector:
      return plus(10 + share(b, 10), times(share(b, 2), 50));
    case Cost::kAuthorize:
      return 350'000;
  }
  return 1;
}

}  // namespace coxswain::api::cel
