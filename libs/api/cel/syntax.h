// The tree of an expression. The parser builds it, the checker resolves its names, and the evaluator walks
// it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libs/api/cel/cel.h"
#include "libs/api/cel/value.h"
#include "libs/common/regex/regex.h"

namespace coxswain::api::cel {

struct Overload;

enum class Op : std::uint8_t {
  kLiteral,
  kName,
  kSelect,  // children: the operand. `value` is the name of the field in an object
  kIndex,   // children: the operand and the key
  kCall,    // children: the arguments; a method has its target first. Operators are calls, too
  kAnd,     // any number of children
  kOr,
  kChoice,  // children: the condition and its two branches
  kList,
  kMap,     // children: alternating keys and values
  kObject,  // like kMap
  // Only the checker creates the following kinds of nodes.
  kVariable,
  kLocal,
  kHas,     // like kSelect
  kOrElse,  // or() and orValue() of an optional: the second child runs only when it is needed
  kMacro,   // children: the target, the variables, perhaps a condition, and the body
  kBind,    // children: the value of the variable, and the body
};

enum class Macro : std::uint8_t {
  kAll,
  kExists,
  kExistsOne,
  kFilter,
  kMap,  // also transformList
  kTransformMap,
  kTransformMapEntry,
  kSortBy,
  kOptMap,
  kOptFlatMap,
};

struct SyntaxNode {
  Op op = Op::kLiteral;
  Macro macro = Macro::kAll;
  std::uint8_t variables = 0;  // the number of a macro's variables
  bool is_method = false;
  bool is_optional = false;        // `a.?b`, `a[?b]`
  bool is_optional_entry = false;  // `[?a]`, and the value in `{?a: b}`
  std::uint16_t height = 1;
  std::uint32_t position = 0;  // the byte offset in the source
  std::uint32_t place = 0;     // the index of a variable, a local, or a macro's first variable
  std::string_view name;
  std::span<SyntaxNode> children;
  Value value;                                 // value.type is also set for kVariable and kObject
  std::span<const Overload* const> overloads;  // the overloads that fit the argument types
  const Regex* pattern = nullptr;              // the compiled regex, if the pattern is a literal
};

struct Mistake {
  std::uint32_t position = 0;
  std::string message;
};

struct Compiled {
  Arena arena;  // the nodes and their texts
  SyntaxNode root;
  TypePtr result_type;
  std::uint64_t max_cost = 0;
  std::size_t locals = 0;
  std::map<std::size_t, TypePtr> variables;  // the types of the used variables, by index
  std::vector<TypePtr> object_types;
  std::list<Regex> patterns;
  std::size_t pattern_size = 0;  // the total size of all patterns
};

// The maximum height of a tree, which makes recursion over it safe.
inline constexpr int kMaxHeight = 250;

Result<SyntaxNode, Mistake> parse(std::string_view source, Arena& arena);
// Type-checks the parsed tree in `compiled`, and fills in the remaining fields.
std::vector<Mistake> check(Compiled& compiled, const Environment& environment, bool is_strict);

}  // namespace coxswain::api::cel
