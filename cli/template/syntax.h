// A parsed Go template, and the functions that it can call.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/json/json.h"

namespace coxswain::cli::templates {

// The limit on nested blocks and parentheses, which protects the stack. Calls of templates count, too.
inline constexpr int kMaxDepth = 250;

// A part of the document, or a value that the template has made. Null is a field that does not exist.
using Ref = std::shared_ptr<const json::Value>;
Ref make(json::Value value);
bool is_true(const Ref& value);

struct Call {
  std::span<const Ref> arguments;
  std::size_t max_bytes;  // a text that is longer than this need not be completed
};

struct Function {
  std::string_view name;
  std::size_t min_arguments;
  std::size_t max_arguments;
  Result<Ref> (*run)(const Call& call);  // null for `and` and `or`, which do not evaluate all arguments
};
const Function* find_function(std::string_view name);

struct Term {
  enum class Kind : std::uint8_t { kDot, kVariable, kConstant, kFunction, kParentheses };
  Kind kind = Kind::kDot;
  std::size_t variable = 0;  // its position among the variables of the template
  Ref constant;
  const Function* function = nullptr;
  std::shared_ptr<struct Pipeline> inner;
  std::vector<std::string> fields;  // what follows: .a.b
};

struct Pipeline {
  std::vector<std::size_t> variables;  // that it sets
  std::vector<std::vector<Term>> stages;
};

struct Node {
  enum class Kind : std::uint8_t { kText, kAction, kIf, kWith, kRange, kTemplate, kBreak, kContinue };
  Kind kind = Kind::kText;
  std::size_t line = 1;
  std::string text;  // of kText; the name for kTemplate
  Pipeline pipeline;
  std::vector<Node> body;
  std::vector<Node> otherwise;
};

struct Definition {
  std::vector<Node> body;
  std::size_t variables = 1;  // the first one is $
};

inline constexpr char kMainTemplate[] = "output";  // kubectl's name for it
using Definitions = std::map<std::string, Definition>;

Result<Definitions> parse(std::string_view text);

}  // namespace coxswain::cli::templates
