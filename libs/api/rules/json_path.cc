#include "libs/api/rules/json_path.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "libs/common/base/parts_of.h"
#include "libs/common/base/strings.h"

namespace coxswain::api {
namespace {

using Nodes = std::vector<const json::Value*>;

constexpr int kMaxFilterDepth = 8;

Error bad(const std::string& why) { return make_error(ErrorCode::kInvalidArgument, "jsonpath: " + why); }

// The position of the first of the characters `wanted` that is not in quotes or brackets.
std::size_t find_outside(std::string_view text, std::string_view wanted, std::size_t from = 0) {
  char quote = 0;
  int depth = 0;
  for (std::size_t i = from; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '\\') {
      ++i;
    } else if (quote != 0) {
      if (c == quote) quote = 0;
    } else if (c == '\'' || c == '"') {
      quote = c;
    } else if (depth == 0 && wanted.contains(c)) {
      return i;
    } else {
      depth += c == '[' ? 1 : c == ']' ? -1 : 0;
    }
  }
  return std::string_view::npos;
}

std::optional<double> number_in(std::string_view text) {
  double number = 0;
  if (text.find_first_not_of("-.0123456789") != std::string_view::npos) return std::nullopt;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

class Path {
 public:
  Path(std::string_view text, std::size_t& steps_left, int depth, bool needs_fields = false)
      : text_(text), steps_left_(steps_left), depth_(depth), needs_fields_(needs_fields) {}

  Result<Nodes> eval(Nodes nodes) {
    spend(text_.size());
    while (at_ < text_.size()) {
      Result<Nodes> next = step(nodes);
      if (!next.ok()) return next;
      if (!spend(nodes.size())) return bad("the path takes too many steps");
      nodes = std::move(next).value();
    }
    return nodes;
  }

 private:
  bool spend(std::size_t steps) {
    steps_left_ -= std::min(steps, steps_left_);
    return steps_left_ > 0;
  }

  void children(const json::Value& node, Nodes& out) {
    if (node.is_array() && spend(node.as_array().size())) {
      for (const json::Value& item : node.as_array()) out.push_back(&item);
    } else if (node.is_object() && spend(node.as_object().size())) {
      for (const json::Member& member : node.as_object()) out.push_back(&member.second);
    }
  }

  void descendants(const json::Value& node, Nodes& out) {
    out.push_back(&node);
    Nodes direct;
    children(node, direct);
    for (const json::Value* child : direct) descendants(*child, out);
  }

  Result<Nodes> step(const Nodes& nodes) {
    const char c = text_[at_];
    if (c == '$' || c == '@' || c == ' ') {
      ++at_;
      return nodes;
    }
    if (c == '.') return dot(nodes);
    if (c == '[') return bracket(nodes);
    return bad("unexpected '" + std::string(1, c) + "' in '" + std::string(text_) + "'");
  }

  Result<Nodes> dot(const Nodes& nodes) {
    ++at_;
    bool recursive = false;
    if (at_ < text_.size() && text_[at_] == '.') {
      recursive = true;
      ++at_;
    }
    std::string name;
    while (at_ < text_.size() && text_[at_] != '.' && text_[at_] != '[' && text_[at_] != ' ') {
      if (text_[at_] == '\\' && at_ + 1 < text_.size()) ++at_;  // \. is part of the name
      name += text_[at_++];
    }
    Nodes sources;
    if (recursive) {
      for (const json::Value* node : nodes) descendants(*node, sources);
    } else {
      sources = nodes;
    }
    if (name.empty()) return sources;  // "." alone is the node itself
    if (name != "*") return field(sources, name);
    Nodes out;
    for (const json::Value* node : sources) children(*node, out);
    return out;
  }

  Result<Nodes> field(const Nodes& nodes, const std::string& name) const {
    Nodes out;
    for (const json::Value* node : nodes)
      if (const json::Value* found = node->find(name)) out.push_back(found);
    if (needs_fields_ && out.empty() && !nodes.empty()) return bad(name + " is not found");
    return out;
  }

  Result<Nodes> bracket(const Nodes& nodes) {
    const std::size_t end = find_outside(text_, "]", at_ + 1);
    if (end == std::string_view::npos) return bad("missing ] in '" + std::string(text_) + "'");
    const std::string_view inside = trim(text_.substr(at_ + 1, end - at_ - 1));
    at_ = end + 1;
    if (inside == "*") {
      Nodes out;
      for (const json::Value* node : nodes) children(*node, out);
      return out;
    }
    if (inside.starts_with("?(") && inside.ends_with(")"))
      return filter(nodes, inside.substr(2, inside.size() - 3));
    Nodes out;
    for (std::size_t from = 0; from <= inside.size();) {
      const std::size_t comma = std::min(find_outside(inside, ",", from), inside.size());
      const std::string_view part = trim(inside.substr(from, comma - from));
      COX_ASSIGN_OR_RETURN(const Nodes found,
                           is_quoted(part) ? quoted_field(nodes, part) : slice(nodes, part));
      if (from > 0 && !spend(nodes.size())) return bad("the path takes too many steps");
      out.insert(out.end(), found.begin(), found.end());
      from = comma + 1;
    }
    return out;
  }

  // As in Kubernetes, ['a.b'] is the path .a.b. But a field whose name is "a.b" comes first.
  Result<Nodes> quoted_field(const Nodes& nodes, std::string_view quoted) {
    const std::string name = unquoted(quoted);
    const auto has_it = [&](const json::Value* node) { return node->find(name) != nullptr; };
    const bool may_be_path = name.contains('.') && name.find_first_of(" [") == name.npos;
    if (!may_be_path || depth_ >= kMaxFilterDepth || std::ranges::any_of(nodes, has_it))
      return field(nodes, name);
    const std::string path = "." + std::string(quoted.substr(1, quoted.size() - 2));
    return Path(path, steps_left_, depth_ + 1, needs_fields_).eval(nodes);
  }

  static bool is_quoted(std::string_view text) {
    return text.size() >= 2 && (text[0] == '\'' || text[0] == '"');
  }
  static std::string unquoted(std::string_view text) {
    return unescape_json_path(text.substr(1, text.size() - 2));
  }
  static std::string text_of(const json::Value& value) {
    return value.is_string() ? value.as_string() : json::write(value);
  }

  // Index or start:end:step, negative counts from the end.
  Result<Nodes> slice(const Nodes& nodes, std::string_view inside) {
    std::vector<std::optional<std::int64_t>> numbers;
    for (const std::string_view part : PartsOf(inside, ':')) {
      const auto number = parse_int64(part);
      if ((!number && !part.empty()) || numbers.size() == 3)
        return bad("'" + std::string(inside) + "' is not an index");
      numbers.push_back(number);
    }
    if (inside.empty()) numbers = {0};  // as in Kubernetes, [] is the first item
    const std::int64_t stride = numbers.size() == 3 ? numbers[2].value_or(1) : 1;
    if (stride <= 0) return bad("the step in '" + std::string(inside) + "' must be above 0");
    Nodes out;
    for (const json::Value* node : nodes) {
      if (!node->is_array()) continue;
      const auto& items = node->as_array();
      const auto size = static_cast<std::int64_t>(items.size());
      const auto from_end = [size](std::int64_t n) { return n < 0 ? n + size : n; };
      std::int64_t first = from_end(numbers[0].value_or(0));
      std::int64_t last =
          numbers.size() > 1 ? from_end(numbers[1].value_or(size)) : std::min(first, size) + 1;
      if (numbers.size() == 1 && (first < 0 || first >= size)) {
        return bad("array index out of bounds: index " + std::to_string(*numbers[0]) + ", length " +
                   std::to_string(size));
      }
      for (first = std::max<std::int64_t>(first, 0), last = std::min(last, size); first < last && spend(1);
           first += std::min(stride, size)) {
        out.push_back(&items[static_cast<std::size_t>(first)]);
      }
    }
    return out;
  }

  Result<Nodes> filter(const Nodes& nodes, std::string_view expression) {
    if (depth_ >= kMaxFilterDepth) return bad("filters are nested too deeply");
    const std::size_t where = std::min(find_outside(expression, "=!<>"), expression.size());
    const std::string_view op = expression.substr(where, expression.substr(where).find_first_not_of("=!<>"));
    if (!op.empty() && op != "==" && op != "!=" && op != "<" && op != "<=" && op != ">" && op != ">=")
      return bad("'" + std::string(op) + "' is not an operator; choose ==, !=, <, <=, > or >=");
    const std::string_view left = trim(expression.substr(0, where));
    const std::string_view right = trim(expression.substr(where + op.size()));
    std::string wanted = is_quoted(right) ? unquoted(right) : std::string(right);
    Nodes out;
    for (const json::Value* node : nodes) {
      Nodes items;
      children(*node, items);
      for (const json::Value* item : items) {
        if (right.starts_with('@')) {
          COX_ASSIGN_OR_RETURN(const Nodes other, Path(right, steps_left_, depth_ + 1).eval({item}));
          if (other.empty()) continue;
          wanted = text_of(*other[0]);
          spend(wanted.size() / 16);
        }
        COX_ASSIGN_OR_RETURN(const Nodes found, Path(left, steps_left_, depth_ + 1).eval({item}));
        if (holds(found, op, wanted)) out.push_back(item);
      }
    }
    return out;
  }

  bool holds(const Nodes& found, std::string_view op, const std::string& wanted) {
    if (op.empty()) return !found.empty();
    if (found.empty()) return false;
    const std::string have = text_of(*found[0]);
    spend(have.size() / 16);
    int order = have.compare(wanted);
    if (const auto a = parse_int64(have), b = parse_int64(wanted); a && b) {
      order = *a < *b ? -1 : *a > *b;
    } else if (const auto number =
                   found[0]->is_number() && wanted.size() < 32 ? number_in(wanted) : std::nullopt) {
      order = found[0]->as_double() < *number ? -1 : found[0]->as_double() > *number;
    }
    if (op == "==") return order == 0;
    if (op == "!=") return order != 0;
    if (op == ">=") return order >= 0;
    if (op == "<=") return order <= 0;
    return op == ">" ? order > 0 : order < 0;
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::size_t& steps_left_;
  const int depth_;  // the nesting depth of filters
  const bool needs_fields_;
};

}  // namespace

Result<Nodes> find_json_path(std::string_view path, const json::Value& document, std::size_t most_steps,
                             bool needs_fields) {
  return Path(path, most_steps, 0, needs_fields).eval({&document});
}

std::string unescape_json_path(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\\' && i + 1 < text.size()) {
      const char c = text[++i];
      const std::size_t digits = c == 'x' ? 2 : c == 'u' ? 4 : 0, known = std::string_view("abfnrtv").find(c);
      const std::string_view hex = text.substr(i + 1, digits);
      unsigned code = 0;
      if (digits == 0 || std::from_chars(hex.data(), hex.data() + hex.size(), code, 16).ptr - hex.data() !=
                             std::ptrdiff_t(digits)) {
        out += known == std::string_view::npos ? c : "\a\b\f\n\r\t\v"[known];
        continue;
      }
      const auto letter = json::parse("\"\\u" + std::string(hex) + "\"");
      out += c == 'u' && letter.ok() ? letter->as_string() : std::string(1, static_cast<char>(code));
      i += digits;
    } else {
      out += text[i];
    }
  }
  return out;
}

}  // namespace coxswain::api
