#include <charconv>

#include "cli/template/go_format.h"
#include "cli/template/syntax.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"

namespace coxswain::cli::templates {
namespace {

constexpr std::string_view kSpaces = " \t\r\n";

bool is_digit(char c) { return c >= '0' && c <= '9'; }
bool is_letter(char c) { return ((c | 32) >= 'a' && (c | 32) <= 'z') || c == '_' || (c & 0x80) != 0; }
bool is_space(char c) { return kSpaces.contains(c); }

std::optional<std::uint64_t> whole_number(std::string_view digits, int base) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), number, base);
  if (error != std::errc() || end != digits.data() + digits.size()) return std::nullopt;
  return number;
}

std::optional<json::Value> number_of(std::string text) {
  std::erase(text, '_');
  const bool negative = text.starts_with('-');
  const std::string digits = to_lower(text.substr(negative || text.starts_with('+') ? 1 : 0));
  const int base = digits.starts_with("0x")   ? 16
                   : digits.starts_with("0b") ? 2
                   : digits.starts_with('0')  ? 8
                                              : 10;
  const bool has_prefix = base == 16 || base == 2 || digits.starts_with("0o");
  if (has_prefix || digits.find_first_of(".e") == std::string::npos) {
    const auto number = whole_number(std::string_view(digits).substr(has_prefix ? 2 : 0), base);
    if (!number || *number > std::uint64_t{INT64_MAX}) return std::nullopt;
    return json::Value(static_cast<std::int64_t>(*number) * (negative ? -1 : 1));
  }
  double number = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), number);
  if (error != std::errc() || end != digits.data() + digits.size()) return std::nullopt;
  return json::Value(negative ? -number : number);
}

// Reads what follows a backslash.
std::optional<std::string> escape(std::string_view& rest) {
  if (rest.empty()) return std::nullopt;
  const char c = rest[0];
  if (const std::size_t at = std::string_view("abfnrtv\\\"'").find(c); at != std::string_view::npos) {
    rest.remove_prefix(1);
    return std::string(1, "\a\b\f\n\r\t\v\\\"'"[at]);
  }
  const std::size_t size = c == 'x' || is_digit(c) ? 3 : c == 'u' ? 5 : c == 'U' ? 9 : 0;
  if (size == 0 || rest.size() < size) return std::nullopt;
  const auto code =
      is_digit(c) ? whole_number(rest.substr(0, 3), 8) : whole_number(rest.substr(1, size - 1), 16);
  rest.remove_prefix(size);
  if (!code || *code > (size == 3 ? 0xffu : 0x10ffffu)) return std::nullopt;
  return size == 3 ? std::string(1, static_cast<char>(*code)) : utf8_of(static_cast<char32_t>(*code));
}

class Parser {
 public:
  explicit Parser(std::string_view text) : text_(text), rest_(text) {}

  Result<Definitions> all() {
    COX_RETURN_IF_ERROR(definition(kMainTemplate, ""));
    return std::move(definitions_);
  }

 private:
  // The variables that are visible, and the loops that are open, in the template that is being read.
  struct Scope {
    std::vector<std::string_view> variables = {"$"};
    std::size_t most_variables = 1;
    int loops = 0;
  };

  std::size_t line() {
    for (; counted_ < text_.size() - rest_.size(); ++counted_) line_ += text_[counted_] == '\n';
    return line_;
  }
  Error wrong(const std::string& message) {
    return make_error(ErrorCode::kInvalidArgument,
                      "template: output:" + std::to_string(line()) + ": " + message);
  }
  Error unexpected() {
    return wrong(rest_.empty() ? "unclosed action" : "unexpected " + go_quoted(utf8_start(rest_, 10)));
  }
  bool take(std::string_view start) {
    if (!rest_.starts_with(start)) return false;
    rest_.remove_prefix(start.size());
    return true;
  }
  bool at_trimming_end() const {
    return rest_.size() > 1 && is_space(rest_[0]) && rest_.substr(1, 3) == "-}}";
  }
  void skip_spaces() {
    while (!rest_.empty() && is_space(rest_[0]) && !at_trimming_end()) rest_.remove_prefix(1);
  }
  bool at_end() {
    skip_spaces();
    return rest_.starts_with("}}") || at_trimming_end();
  }
  Result<void> end_action() {
    if (!at_end()) return unexpected();
    if (take("}}")) return {};
    rest_.remove_prefix(4);
    rest_.remove_prefix(std::min(rest_.size(), rest_.find_first_not_of(kSpaces)));
    return {};
  }
  std::string_view word(std::size_t from = 0) {
    while (from < rest_.size() && (is_letter(rest_[from]) || is_digit(rest_[from]))) ++from;
    const std::string_view found = rest_.substr(0, from);
    rest_.remove_prefix(from);
    return found;
  }
  bool keyword(std::string_view name) {
    skip_spaces();
    const std::string_view before = rest_;
    if (word() == name) return true;
    rest_ = before;
    return false;
  }

  Result<std::string> quoted() {
    skip_spaces();
    if (rest_.find_first_of("\"'`") != 0) return unexpected();
    const std::string_view quote = rest_.substr(0, 1);
    rest_.remove_prefix(1);
    std::string out;
    while (!take(quote)) {
      if (rest_.empty() || (rest_[0] == '\n' && quote != "`")) return wrong("unterminated quoted string");
      if (quote != "`" && take("\\")) {
        const auto text = escape(rest_);
        if (!text) return wrong("invalid escape in a string; write a backslash as \\\\");
        out += *text;
      } else {
        out += rest_[0];
        rest_.remove_prefix(1);
      }
    }
    return out;
  }

  Result<Ref> literal() {
    if (const char quote = rest_[0]; quote == '"' || quote == '`' || quote == '\'') {
      COX_ASSIGN_OR_RETURN(std::string text, quoted());
      if (quote != '\'') return make(std::move(text));
      if (text.empty() || utf8_character(text) != text.size())
        return wrong("malformed character constant; write a string in double quotes");
      return make(static_cast<unsigned>(first_character(text)));
    }
    std::string text(word(1));
    while (rest_.starts_with('.') || ((text.back() | 32) == 'e' && rest_.find_first_of("+-") == 0))
      text += word(1);
    auto number = number_of(text);
    if (!number) return wrong("bad number syntax: " + go_quoted(text));
    return make(*std::move(number));
  }

  Result<std::size_t> variable(std::string_view name) {
    for (std::size_t i = scope_.variables.size(); i-- > 0;)
      if (scope_.variables[i] == name) return i;
    return wrong("undefined variable " + go_quoted(name));
  }

  Result<Term> term() {
    if (rest_.empty()) return unexpected();
    Term out;
    const char c = rest_[0];
    const char second = rest_.size() > 1 ? rest_[1] : ' ';
    if (take("(")) {
      out.kind = Term::Kind::kParentheses;
      COX_ASSIGN_OR_RETURN(Pipeline inner, pipeline(1));
      out.inner = std::make_shared<Pipeline>(std::move(inner));
      if (!take(")")) return wrong("unclosed left paren");
    } else if (c == '$') {
      out.kind = Term::Kind::kVariable;
      COX_ASSIGN_OR_RETURN(out.variable, variable(word(1)));
    } else if (c == '.' && !is_digit(second)) {
      if (!is_letter(second)) rest_.remove_prefix(1);
    } else if (is_letter(c)) {
      const std::string_view name = word();
      out.function = find_function(name);
      out.kind = out.function != nullptr ? Term::Kind::kFunction : Term::Kind::kConstant;
      if (name == "true" || name == "false")
        out.constant = make(name == "true");
      else if (name != "nil" && out.function == nullptr)
        return wrong("function " + go_quoted(name) + " not defined");
    } else if (is_digit(c) || rest_.find_first_of("\"'`+-.") == 0) {
      out.kind = Term::Kind::kConstant;
      COX_ASSIGN_OR_RETURN(out.constant, literal());
    } else {
      return unexpected();
    }
    while (rest_.size() > 1 && rest_[0] == '.' && is_letter(rest_[1]))
      out.fields.emplace_back(word(1).substr(1));
    if (!rest_.empty() && rest_.find_first_of(" \t\r\n|)}") != 0) {
      return wrong("bad character " + go_quoted(utf8_start(rest_, 1)) +
                   "; for a key with such a character, write: index .a \"the-key\"");
    }
    return out;
  }

  // The names before := or =. Leaves the text as it is if there is no such operator.
  std::vector<std::string_view> assigned_names(bool& declares) {
    const std::string_view before = rest_;
    std::vector<std::string_view> names;
    do {
      skip_spaces();
      if (!rest_.starts_with('$')) break;
      names.push_back(word(1));
      skip_spaces();
      declares = take(":=");
      if (declares || take("=")) return names;
    } while (take(","));
    rest_ = before;
    return {};
  }

  Result<Pipeline> pipeline(std::size_t max_variables) {
    if (++depth_ > kMaxDepth) return wrong("the template is nested too deeply");
    Pipeline out;
    bool declares = false;
    const std::vector<std::string_view> names = assigned_names(declares);
    if (names.size() > max_variables) return wrong("too many declarations");
    do {
      std::vector<Term> stage;
      while (!at_end() && !rest_.starts_with('|') && !rest_.starts_with(')')) {
        COX_ASSIGN_OR_RETURN(Term next, term());
        stage.push_back(std::move(next));
      }
      if (stage.empty()) return wrong("missing value for command");
      out.stages.push_back(std::move(stage));
    } while (take("|"));
    for (const std::string_view name : names) {
      if (declares) scope_.variables.push_back(name);
      COX_ASSIGN_OR_RETURN(const std::size_t position, variable(name));
      out.variables.push_back(position);
    }
    scope_.most_variables = std::max(scope_.most_variables, scope_.variables.size());
    if (scope_.most_variables > 1000) return wrong("more than 1000 variables");
    --depth_;
    return out;
  }

  // Reads if, with or range, from after the keyword up to and including its {{end}}.
  Result<void> control(Node::Kind kind, Node& node) {
    if (++depth_ > kMaxDepth) return wrong("the template is nested too deeply");
    const std::size_t visible = scope_.variables.size();
    const bool is_loop = kind == Node::Kind::kRange;
    node.kind = kind;
    node.line = line();
    COX_ASSIGN_OR_RETURN(node.pipeline, pipeline(is_loop ? 2 : 1));
    COX_RETURN_IF_ERROR(end_action());
    const std::size_t with_own = scope_.variables.size();
    scope_.loops += is_loop;
    COX_ASSIGN_OR_RETURN(std::string_view last, nodes(node.body));
    scope_.loops -= is_loop;
    scope_.variables.resize(with_own);
    if (last == "else" && !is_loop && keyword(kind == Node::Kind::kIf ? "if" : "with")) {
      COX_RETURN_IF_ERROR(control(kind, node.otherwise.emplace_back()));
    } else {
      if (last == "else") {
        COX_RETURN_IF_ERROR(end_action());
        COX_ASSIGN_OR_RETURN(last, nodes(node.otherwise));
      }
      if (last != "end")
        return wrong(last.empty() ? "unexpected EOF: an {{end}} is missing" : "unexpected {{else}}");
      COX_RETURN_IF_ERROR(end_action());
    }
    scope_.variables.resize(visible);
    --depth_;
    return {};
  }

  Result<void> definition(const std::string& name, std::string_view wanted_end) {
    if (++depth_ > kMaxDepth) return wrong("the template is nested too deeply");
    Scope outer = std::exchange(scope_, Scope());
    Definition made;
    COX_ASSIGN_OR_RETURN(const std::string_view last, nodes(made.body));
    if (last != wanted_end)
      return wrong(last.empty() ? "unexpected EOF: an {{end}} is missing"
                                : "unexpected {{" + std::string(last) + "}}");
    if (!last.empty()) COX_RETURN_IF_ERROR(end_action());
    made.variables = std::exchange(scope_, std::move(outer)).most_variables;
    --depth_;
    if (!definitions_.emplace(name, std::move(made)).second)
      return wrong("multiple definition of template " + go_quoted(name));
    return {};
  }

  Result<void> action(std::vector<Node>& out) {
    if (take("/*")) {
      const std::size_t end = rest_.find("*/");
      if (end == std::string_view::npos) return wrong("unclosed comment");
      rest_.remove_prefix(end + 2);
      return end_action();
    }
    if (keyword("define")) {
      COX_ASSIGN_OR_RETURN(const std::string name, quoted());
      COX_RETURN_IF_ERROR(end_action());
      return definition(name, "end");
    }
    Node& node = out.emplace_back();
    node.line = line();
    if (keyword("if")) return control(Node::Kind::kIf, node);
    if (keyword("with")) return control(Node::Kind::kWith, node);
    if (keyword("range")) return control(Node::Kind::kRange, node);
    if (const bool breaks = keyword("break"); breaks || keyword("continue")) {
      node.kind = breaks ? Node::Kind::kBreak : Node::Kind::kContinue;
      if (scope_.loops == 0) return wrong("{{break}} or {{continue}} outside {{range}}");
      return end_action();
    }
    const bool is_block = keyword("block");
    node.kind = is_block || keyword("template") ? Node::Kind::kTemplate : Node::Kind::kAction;
    if (node.kind == Node::Kind::kTemplate) {
      COX_ASSIGN_OR_RETURN(node.text, quoted());
    }
    if (node.kind == Node::Kind::kAction || is_block || !at_end()) {
      COX_ASSIGN_OR_RETURN(node.pipeline, pipeline(1));
    }
    COX_RETURN_IF_ERROR(end_action());
    return is_block ? definition(node.text, "end") : Result<void>();
  }

  // Reads up to the keyword "end" or "else", and returns it. Returns "" at the end of the text.
  Result<std::string_view> nodes(std::vector<Node>& out) {
    while (!rest_.empty()) {
      std::string_view text = rest_.substr(0, rest_.find("{{"));
      rest_.remove_prefix(text.size());
      const bool has_action = take("{{");
      if (rest_.size() > 1 && rest_[0] == '-' && is_space(rest_[1])) {
        rest_.remove_prefix(2);
        text = text.substr(0, text.find_last_not_of(kSpaces) + 1);
      }
      if (!text.empty()) out.emplace_back().text = text;
      if (!has_action) break;
      for (const std::string_view last : {"end", "else"})
        if (keyword(last)) return last;
      COX_RETURN_IF_ERROR(action(out));
    }
    return std::string_view();
  }

  const std::string_view text_;
  std::string_view rest_;
  std::size_t counted_ = 0;  // the line breaks before this offset are in line_
  std::size_t line_ = 1;
  int depth_ = 0;
  Scope scope_;
  Definitions definitions_;
};

}  // namespace

Result<Definitions> parse(std::string_view text) { return Parser(text).all(); }

}  // namespace coxswain::cli::templates
