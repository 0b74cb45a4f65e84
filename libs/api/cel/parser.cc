#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <optional>

#include "libs/api/cel/lexer.h"
#include "libs/api/cel/syntax.h"
#include "libs/common/base/utf8.h"

namespace coxswain::api::cel {
namespace {

struct Operator {
  std::string_view symbol;
  std::string_view function;
  int level;  // the precedence; a higher level binds more tightly
};
constexpr Operator kOperators[] = {{"==", "_==_", 0}, {"!=", "_!=_", 0}, {"<", "_<_", 0},  {"<=", "_<=_", 0},
                                   {">", "_>_", 0},   {">=", "_>=_", 0}, {"in", "@in", 0}, {"+", "_+_", 1},
                                   {"-", "_-_", 1},   {"*", "_*_", 2},   {"/", "_/_", 2},  {"%", "_%_", 2}};

// After the first syntax error the parser sees only the end of input, so all its loops terminate.
class Parser {
 public:
  Parser(std::string_view source, Arena& arena)
      : source_(source), arena_(arena), token_(token_at(source, 0)) {}

  Result<SyntaxNode, Mistake> whole() {
    SyntaxNode root = expression();
    if (token_.kind != Token::Kind::kEnd) unexpected("<EOF>");
    if (mistake_) return *mistake_;
    return root;
  }

 private:
  Token take() {
    const Token taken = token_;
    if (!mistake_) token_ = token_at(source_, taken.end());
    return taken;
  }
  bool sees(std::string_view symbol) const {
    return token_.kind == Token::Kind::kSymbol && token_.text == symbol;
  }
  bool takes(std::string_view symbol) { return sees(symbol) && (take(), true); }
  void expect(std::string_view symbol) {
    if (!takes(symbol)) unexpected("'" + std::string(symbol) + "'");
  }
  SyntaxNode fail(std::uint32_t position, std::string message) {
    if (!mistake_) mistake_ = Mistake{position, std::move(message)};
    token_ = {};
    return {};
  }
  SyntaxNode unexpected(const std::string& wanted);
  SyntaxNode too_deep() { return fail(token_.position, "max recursion depth exceeded"); }
  SyntaxNode with(SyntaxNode node, const std::vector<SyntaxNode>& children);

  SyntaxNode expression();
  SyntaxNode logical(Op op);
  SyntaxNode binary(int level);
  SyntaxNode unary();
  SyntaxNode suffixes(SyntaxNode operand);
  SyntaxNode primary();
  SyntaxNode named();
  SyntaxNode number(bool negative);
  SyntaxNode call(SyntaxNode node, std::vector<SyntaxNode> arguments);
  SyntaxNode collection(SyntaxNode node, std::string_view closing);
  std::string_view field_name();

  std::string_view source_;
  Arena& arena_;
  Token token_;
  int depth_ = 0;
  std::optional<Mistake> mistake_;
};

SyntaxNode Parser::unexpected(const std::string& wanted) {
  const std::string text(token_.kind == Token::Kind::kEnd ? "<EOF>" : utf8_start(token_.text, 64));
  if (token_.kind == Token::Kind::kUnknown) {
    return fail(token_.position, "Syntax error: token recognition error at: '" + text + "'");
  }
  return fail(token_.position, "Syntax error: mismatched input '" + text + "' expecting " + wanted);
}

SyntaxNode Parser::with(SyntaxNode node, const std::vector<SyntaxNode>& children) {
  for (const SyntaxNode& child : children)
    node.height = std::max<std::uint16_t>(node.height, child.height + 1);
  if (node.height > kMaxHeight) return too_deep();
  node.children = arena_.copy(std::span(children));
  return node;
}

SyntaxNode Parser::expression() {
  if (depth_ >= kMaxHeight) return too_deep();
  ++depth_;
  SyntaxNode node = logical(Op::kOr);
  if (sees("?")) {
    const SyntaxNode choice{.op = Op::kChoice, .position = take().position, .name = "_?_:_"};
    const SyntaxNode first = logical(Op::kOr);
    expect(":");
    node = with(choice, {node, first, expression()});
  }
  --depth_;
  return node;
}

SyntaxNode Parser::logical(Op op) {
  const std::string_view symbol = op == Op::kOr ? "||" : "&&";
  const auto operand = [&] { return op == Op::kOr ? logical(Op::kAnd) : binary(0); };
  const SyntaxNode first = operand();
  if (!sees(symbol)) return first;
  const SyntaxNode node{.op = op, .position = token_.position};
  std::vector<SyntaxNode> operands = {first};
  while (takes(symbol)) operands.push_back(operand());
  return with(node, operands);
}

SyntaxNode Parser::binary(int level) {
  SyntaxNode left = unary();
  while (true) {
    const auto found = std::find_if(std::begin(kOperators), std::end(kOperators),
                                    [&](const Operator& each) { return sees(each.symbol); });
    if (found == std::end(kOperators) || found->level < level) return left;
    const SyntaxNode node{.op = Op::kCall, .position = take().position, .name = found->function};
    left = with(node, {left, binary(found->level + 1)});
  }
}

SyntaxNode Parser::unary() {
  const bool is_not = sees("!");
  const SyntaxNode node{.op = Op::kCall, .position = token_.position, .name = is_not ? "!_" : "-_"};
  std::size_t count = 0;
  while (takes(is_not ? "!" : "-")) ++count;
  // The smallest integer can only be written with its sign.
  if (!is_not && count == 1 && (token_.kind == Token::Kind::kInt || token_.kind == Token::Kind::kDouble)) {
    return suffixes(number(true));
  }
  const SyntaxNode operand = suffixes(primary());
  return count % 2 == 0 ? operand : with(node, {operand});
}

std::string_view Parser::field_name() {
  const bool is_literal = token_.text == "true" || token_.text == "false" || token_.text == "null";
  if (token_.kind != Token::Kind::kName || is_literal) unexpected("IDENTIFIER");
  return arena_.copy_text(take().text);
}

SyntaxNode Parser::suffixes(SyntaxNode operand) {
  while (sees(".") || sees("[")) {
    SyntaxNode node{.op = sees(".") ? Op::kSelect : Op::kIndex, .position = take().position};
    node.is_optional = takes("?");
    if (node.op == Op::kIndex) {
      node.name = node.is_optional ? "_[?_]" : "_[_]";
      operand = with(node, {operand, expression()});
      expect("]");
      continue;
    }
    node.name = field_name();
    node.is_method = sees("(") && !node.is_optional;
    if (node.is_method) {
      operand = call(node, {operand});
      continue;
    }
    const bool is_escaped = node.name.contains("__");
    node.value = text_view(is_escaped ? arena_.copy_text(unescape_field(node.name)) : node.name);
    operand = with(node, {operand});
  }
  return operand;
}

SyntaxNode Parser::call(SyntaxNode node, std::vector<SyntaxNode> arguments) {
  node.op = Op::kCall;
  node.position = take().position;
  if (!sees(")")) {
    do {
      arguments.push_back(expression());
    } while (takes(","));
  }
  expect(")");
  return with(node, arguments);
}

SyntaxNode Parser::collection(SyntaxNode node, std::string_view closing) {
  node.position = take().position;
  std::vector<SyntaxNode> children;
  while (!sees(closing) && !mistake_) {
    const bool is_optional = takes("?");
    if (node.op == Op::kMap) children.push_back(expression());
    if (node.op == Op::kObject)
      children.push_back({.position = token_.position, .value = text_view(field_name())});
    if (node.op != Op::kList) expect(":");
    children.push_back(expression());
    children.back().is_optional_entry = is_optional;
    if (!takes(",")) break;
  }
  expect(closing);
  return with(node, children);
}

SyntaxNode Parser::number(bool negative) {
  const Token token = take();
  SyntaxNode node{.position = token.position};
  if (token.kind == Token::Kind::kDouble) {
    const double value = std::strtod(std::string(token.text).c_str(), nullptr);
    node.value = double_value(negative ? -value : value);
    return std::isinf(value) ? fail(token.position, "invalid double literal") : node;
  }
  const bool is_hex = token.text.starts_with("0x");
  const std::string_view digits = token.text.substr(is_hex ? 2 : 0);
  std::uint64_t value = 0;
  const bool fits =
      std::from_chars(digits.data(), digits.data() + digits.size(), value, is_hex ? 16 : 10).ec ==
      std::errc();
  if (token.kind == Token::Kind::kUint) {
    node.value = uint_value(value);
    return fits ? node : fail(token.position, "invalid uint literal");
  }
  if (!fits || value > std::uint64_t{INT64_MAX} + (negative ? 1 : 0))
    return fail(token.position, "invalid int literal");
  node.value = integer_value(static_cast<std::int64_t>(negative ? 0 - value : value));
  return node;
}

SyntaxNode Parser::named() {
  const Token first = take();
  SyntaxNode node{.position = first.position};
  if (first.text == "true" || first.text == "false") node.value = bool_value(first.text == "true");
  if (first.text == "null" || node.value.kind == Kind::kBool) return node;
  if (is_reserved_word(first.text))
    return fail(first.position, "reserved identifier: " + std::string(first.text));
  // A dotted name before a brace is the type of an object literal.
  std::string type(first.text);
  Token ahead = token_;
  while (ahead.text == ".") {
    const Token part = token_at(source_, ahead.end());
    if (part.kind != Token::Kind::kName) break;
    type.append(".").append(part.text);
    ahead = token_at(source_, part.end());
  }
  if (ahead.text == "{") {
    token_ = ahead;
    return collection({.op = Op::kObject, .name = arena_.copy_text(type)}, "}");
  }
  node.op = Op::kName;
  node.name = arena_.copy_text(first.text);
  return sees("(") ? call(node, {}) : node;
}

SyntaxNode Parser::primary() {
  switch (token_.kind) {
    case Token::Kind::kInt:
    case Token::Kind::kUint:
    case Token::Kind::kDouble:
      return number(false);
    case Token::Kind::kString:
    case Token::Kind::kBytes: {
      const Token token = take();
      const std::optional<std::string> content = unquote(token);
      if (!content) return fail(token.position, "Syntax error: unable to unescape string");
      const Kind kind = token.kind == Token::Kind::kString ? Kind::kString : Kind::kBytes;
      return {.position = token.position, .value = text_view(arena_.copy_text(*content), kind)};
    }
    case Token::Kind::kName:
      return named();
    default:
      break;
  }
  if (sees("[")) return collection({.op = Op::kList}, "]");
  if (sees("{")) return collection({.op = Op::kMap}, "}");
  if (takes(".")) return token_.kind == Token::Kind::kName ? named() : unexpected("IDENTIFIER");
  if (takes("-")) {
    return token_.kind == Token::Kind::kInt || token_.kind == Token::Kind::kDouble ? number(true)
                                                                                   : unexpected("NUM_INT");
  }
  if (!takes("(")) {
    return unexpected(
        "{'[', '{', '(', '.', '-', '!', 'true', 'false', 'null', NUM_FLOAT, NUM_INT, NUM_UINT, STRING, "
        "BYTES, IDENTIFIER}");
  }
  const SyntaxNode inner = expression();
  expect(")");
  return inner;
}

}  // namespace

Result<SyntaxNode, Mistake> parse(std::string_view source, Arena& arena) {
  return Parser(source, arena).whole();
}

}  // namespace coxswain::api::cel
