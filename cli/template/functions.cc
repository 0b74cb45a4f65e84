#include "cli/template/go_format.h"
#include "cli/template/syntax.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::templates {
namespace {

const json::Value& value_of(const Ref& value) {
  static const json::Value kNull;
  return value ? *value : kNull;
}

Error refused(std::string message) { return make_error(ErrorCode::kInvalidArgument, std::move(message)); }

std::optional<std::size_t> size_of(const json::Value& value) {
  if (value.is_string()) return value.as_string().size();
  if (value.is_array()) return value.as_array().size();
  if (value.is_object()) return value.as_object().size();
  return std::nullopt;
}

Result<Ref> length(const Call& call) {
  const json::Value& value = value_of(call.arguments[0]);
  if (const auto size = size_of(value)) return make(*size);
  return refused(std::string("len of type ") + go_type(value));
}

// A position from 0 up to, but not including, `end`.
Result<std::size_t> position(const json::Value& value, std::size_t end) {
  if (value.type() != json::Type::kInt)
    return refused(std::string("cannot index slice/array with type ") + go_type(value));
  if (static_cast<std::uint64_t>(value.as_int()) >= end)
    return refused("index out of range: " + go_text(value));
  return static_cast<std::size_t>(value.as_int());
}

Result<Ref> element(const Call& call) {
  Ref item = call.arguments[0];
  for (const Ref& argument : call.arguments.subspan(1)) {
    const json::Value& key = value_of(argument);
    const auto size = size_of(value_of(item));
    if (!size) return refused(std::string("can't index item of type ") + go_type(value_of(item)));
    if (item->is_object()) {
      if (!key.is_string())
        return refused(std::string("value has type ") + go_type(key) + "; should be string");
      item = Ref(item, item->find(key.as_string()));
      continue;
    }
    COX_ASSIGN_OR_RETURN(const std::size_t at, position(key, *size));
    item = item->is_array() ? Ref(item, &item->as_array()[at]) : make(item->as_string()[at] & 0xff);
  }
  return item;
}

Result<Ref> exists(const Call& call) {
  const auto found = element(call);
  return make(found.ok() && *found);
}

Result<Ref> slice(const Call& call) {
  const json::Value& item = value_of(call.arguments[0]);
  if (!item.is_string() && !item.is_array())
    return refused(std::string("can't slice item of type ") + go_type(item));
  const std::size_t size = *size_of(item);
  std::size_t bounds[] = {0, size, size};
  for (std::size_t i = 1; i < call.arguments.size(); ++i) {
    COX_ASSIGN_OR_RETURN(bounds[i - 1], position(value_of(call.arguments[i]), size + 1));
  }
  if (bounds[0] > bounds[1] || bounds[1] > bounds[2])
    return refused("invalid slice index: the start is after the end");
  if (item.is_string()) return make(item.as_string().substr(bounds[0], bounds[1] - bounds[0]));
  return make(json::Array(item.as_array().begin() + bounds[0], item.as_array().begin() + bounds[1]));
}

bool same_type(const json::Value& a, const json::Value& b) {
  return a.type() == b.type() || (a.is_integer() && b.is_integer());
}

Result<Ref> equal(const Call& call) {
  const json::Value& a = value_of(call.arguments[0]);
  for (const Ref& argument : call.arguments.subspan(1)) {
    const json::Value& b = value_of(argument);
    if (!a.is_null() && !b.is_null()) {
      if (!same_type(a, b)) return refused("incompatible types for comparison");
      if (a.is_array() || a.is_object()) return refused(std::string("non-comparable type ") + go_type(a));
    }
    if (a == b) return make(true);
  }
  return make(false);
}

Result<Ref> negated(Result<Ref> truth) { return truth.ok() ? make(!is_true(*truth)) : truth; }

Result<Ref> less(const Ref& left, const Ref& right) {
  const json::Value &a = value_of(left), &b = value_of(right);
  if (!same_type(a, b)) return refused("incompatible types for comparison");
  if (a.is_string()) return make(a.as_string() < b.as_string());
  if (!a.is_number()) return refused("invalid type for comparison");
  const bool exact = a.type() == json::Type::kInt && b.type() == json::Type::kInt;
  return make(exact ? a.as_int() < b.as_int() : a.as_double() < b.as_double());
}

// Without `always_spaces`, there are spaces only between operands that are not texts.
std::string printed(const Call& call, bool always_spaces, const char* missing = "<nil>") {
  std::string out;
  for (std::size_t i = 0; i < call.arguments.size() && out.size() <= call.max_bytes; ++i) {
    const json::Value& value = value_of(call.arguments[i]);
    if (i > 0 && (always_spaces || (!value.is_string() && !value_of(call.arguments[i - 1]).is_string())))
      out += ' ';
    out += value.is_null() ? missing : go_text(value);
  }
  return out;
}

Result<Ref> formatted(const Call& call) {
  if (!value_of(call.arguments[0]).is_string()) return refused("the format must be a string");
  std::vector<const json::Value*> values;
  for (const Ref& argument : call.arguments.subspan(1)) values.push_back(&value_of(argument));
  return make(go_printf(call.arguments[0]->as_string(), values, call.max_bytes));
}

Result<Ref> escaped(const Call& call, std::string (*escape)(char c)) {
  std::string out;
  for (const char c : printed(call, false, "<no value>"))
    if (out.size() <= call.max_bytes) out += escape(c);
  return make(std::move(out));
}

std::string for_html(char c) {
  constexpr const char* kEntities[] = {"&#34;", "&#39;", "&amp;", "&lt;", "&gt;"};
  const std::size_t at = std::string_view("\"'&<>").find(c);
  return at != std::string_view::npos ? kEntities[at] : c == 0 ? utf8_of(0xfffd) : std::string(1, c);
}

std::string for_script(char c) {
  if (c == '\\' || c == '\'' || c == '"') return {'\\', c};
  if ((c & 0xff) >= ' ' && !std::string_view("<>&=").contains(c)) return {c};
  return std::string("\\u00") + "0123456789ABCDEF"[c >> 4] + "0123456789ABCDEF"[c & 15];
}

std::string for_url(char c) { return c == ' ' ? "+" : url_encode({&c, 1}); }

Result<Ref> decoded(const Call& call) {
  if (!value_of(call.arguments[0]).is_string()) return refused("invalid value; expected string");
  std::string text = call.arguments[0]->as_string();
  std::erase_if(text, [](char c) { return c == '\n' || c == '\r'; });
  auto bytes = base64_decode(text);
  if (!bytes) return refused("base64 decode failed: illegal base64 data");
  return make(*std::move(bytes));
}

constexpr std::size_t kAny = SIZE_MAX;
constexpr Function kFunctions[] = {
    {"and", 1, kAny, nullptr},
    {"or", 1, kAny, nullptr},
    {"not", 1, 1, [](const Call& c) { return negated(c.arguments[0]); }},
    {"len", 1, 1, length},
    {"index", 1, kAny, element},
    {"slice", 1, 4, slice},
    {"eq", 2, kAny, equal},
    {"ne", 2, 2, [](const Call& c) { return negated(equal(c)); }},
    {"lt", 2, 2, [](const Call& c) { return less(c.arguments[0], c.arguments[1]); }},
    {"gt", 2, 2, [](const Call& c) { return less(c.arguments[1], c.arguments[0]); }},
    {"le", 2, 2, [](const Call& c) { return negated(less(c.arguments[1], c.arguments[0])); }},
    {"ge", 2, 2, [](const Call& c) { return negated(less(c.arguments[0], c.arguments[1])); }},
    {"print", 0, kAny, [](const Call& c) -> Result<Ref> { return make(printed(c, false)); }},
    {"println", 0, kAny, [](const Call& c) -> Result<Ref> { return make(printed(c, true) + "\n"); }},
    {"printf", 1, kAny, formatted},
    {"html", 0, kAny, [](const Call& c) { return escaped(c, for_html); }},
    {"js", 0, kAny, [](const Call& c) { return escaped(c, for_script); }},
    {"urlquery", 0, kAny, [](const Call& c) { return escaped(c, for_url); }},
    {"base64decode", 1, 1, decoded},
    {"exists", 1, kAny, exists},
};

}  // namespace

Ref make(json::Value value) { return std::make_shared<const json::Value>(std::move(value)); }

bool is_true(const Ref& value) {
  if (!value || value->is_null()) return false;
  if (value->is_bool()) return value->as_bool();
  return value->is_number() ? value->as_double() != 0 : *size_of(*value) > 0;
}

const Function* find_function(std::string_view name) {
  for (const Function& function : kFunctions)
    if (function.name == name) return &function;
  return nullptr;
}

}  // namespace coxswain::cli::templates
