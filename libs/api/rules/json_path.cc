#include "libs/api/rules/json_path.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "libs/common/base/parts_of.h"
#include "libs/common/base/strings.h"

namespace coxswain::api {
namespace {

using Nodes = std::vector<const json::Value*>;

constexpr int kMaxFilterDepth = 8;

Error bad(const std::string& why) { return make_error(ErrorCode::kInvalidArgument, "jsonpath: " + why); }

class Path {
 public:
  Path(std::string_view text, std::size_t& steps_left, int depth)
      : text_(text), steps_left_(steps_left), depth_(depth) {}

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
    if (c == '$' || c == '@') {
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
    while (at_ < text_.size() && text_[at_] != '.' && text_[at_] != '[') {
      if (text_[at_] == '\\' && at_ + 1 < text_.size()) ++at_;  // \. is part of the name
      name += text_[at_++];
    }
    if (name.empty()) return nodes;  // "." alone is the node itself
    Nodes sources;
    if (recursive) {
      for (const json::Value* node : nodes) descendants(*node, sources);
    } else {
      sources = nodes;
    }
    Nodes out;
    for (const json::Value* node : sources) {
      if (name == "*")
        children(*node, out);
      else if (const json::Value* found = node->find(name))
        out.push_back(found);
    }
    return out;
  }

  Result<Nodes> bracket(const Nodes& nodes) {
    const std::size_t end = closing();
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
    if (inside.size() >= 2 && (inside[0] == '\'' || inside[0] == '"')) {
      Nodes out;
      const std::string key = unescape_json_path(inside.substr(1, inside.size() - 2));
      for (const json::Value* node : nodes) {
        if (const json::Value* found = node->find(key)) out.push_back(found);
      }
      return out;
    }
    return slice(nodes, inside);
  }

  std::size_t closing() const {
    char quote = 0;
    int depth = 0;
    for (std::size_t i = at_; i < text_.size(); ++i) {
      const char c = text_[i];
      if (quote != 0) {
        if (c == '\\')
          ++i;
        else if (c == quote)
          quote = 0;
      } else if (c == '\'' || c == '"') {
        quote = c;
      } else if (c == '[') {
        ++depth;
      } else if (c == ']' && --depth == 0) {
        return i;
      }
    }
    return std::string_view::npos;
  }

  // Index or start:end, negative counts from the end.
  Result<Nodes> slice(const Nodes& nodes, std::string_view inside) {
    std::vector<std::optional<std::int64_t>> numbers;
    for (const std::string_view part : PartsOf(inside, ':')) {
      const auto number = parse_int64(part);
      if ((!number && !part.empty()) || numbers.size() == 2)
        return bad("'" + std::string(inside) + "' is not an index");
      numbers.push_back(number);
    }
    if (numbers.size() == 1 && !numbers[0]) return bad("'" + std::string(inside) + "' is not an index");
    Nodes out;
    for (const json::Value* node : nodes) {
      if (!node->is_array()) continue;
      const auto& items = node->as_array();
      const auto size = static_cast<std::int64_t>(items.size());
      const auto from_end = [size](std::int64_t n) { return n < 0 ? n + size : n; };
      std::int64_t first = from_end(numbers[0].value_or(0));
      std::int64_t last = numbers.size() == 2 ? from_end(numbers[1].value_or(size)) : first + 1;
      if (numbers.size() == 1 && (first < 0 || first >= size)) {
        return bad("array index out of bounds: index " + std::to_string(*numbers[0]) + ", length " +
                   std::to_string(size));
      }
      for (first = std::max<std::int64_t>(first, 0), last = std::min(last, size); first < last && spend(1);
           ++first) {
        out.push_back(&items[static_cast<std::size_t>(first)]);
      }
    }
    return out;
  }

  Result<Nodes> filter(const Nodes& nodes, std::string_view expression) {
    static constexpr std::string_view kOperators[] = {"==", "!=", ">=", "<=", ">", "<"};
    if (depth_ >= kMaxFilterDepth) return bad("filters are nested too deeply");
    std::string_view op;
    std::size_t where = std::string_view::npos;
    for (const std::string_view candidate : kOperators) {
      where = expression.find(candidate);
      if (where != std::string_view::npos) {
        op = candidate;
        break;
      }
    }
    const std::string_view left = trim(expression.substr(0, where));
    std::string_view right = op.empty() ? std::string_view() : trim(expression.substr(where + op.size()));
    std::string wanted(right);
    if (right.size() >= 2 && (right[0] == '"' || right[0] == '\''))
      wanted = unescape_json_path(right.substr(1, right.size() - 2));
    Nodes out;
    for (const json::Value* node : nodes) {
      Nodes items;
      children(*node, items);
      for (const json::Value* item : items) {
        Path path(left, steps_left_, depth_ + 1);
        Result<Nodes> found = path.eval({item});
        if (!found.ok()) return found;
        if (holds(*found, op, wanted)) out.push_back(item);
      }
    }
    return out;
  }

  bool holds(const Nodes& found, std::string_view op, const std::string& wanted) {
    if (op.empty()) return !found.empty();
    if (found.empty()) return false;
    const std::string have = found[0]->is_string() ? found[0]->as_string() : json::write(*found[0]);
    spend(have.size() / 16);
    const auto a = parse_int64(have);
    const auto b = parse_int64(wanted);
    const int order = a && b ? (*a < *b ? -1 : *a > *b) : have.compare(wanted);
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
};

}  // namespace

Result<Nodes> find_json_path(std::string_view path, const json::Value& document, std::size_t most_steps) {
  return Path(path, most_steps, 0).eval({&document});
}

std::string unescape_json_path(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\\' && i + 1 < text.size()) {
      ++i;
      out += text[i] == 'n' ? '\n' : text[i] == 't' ? '\t' : text[i];
    } else {
      out += text[i];
    }
  }
  return out;
}

}  // namespace coxswain::api
