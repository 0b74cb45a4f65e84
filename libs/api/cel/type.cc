#include "libs/api/cel/type.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

namespace coxswain::api::cel {
namespace {

constexpr std::size_t kKinds = static_cast<std::size_t>(Kind::kParameter) + 1;
constexpr std::array<std::string_view, kKinds> kKindNames = {
    "null", "bool",          "int",  "uint", "double",  "string", "bytes", "duration", "timestamp", "list",
    "map",  "optional_type", "type", "",     "!error!", "",       "dyn",   "dyn",      ""};

TypePtr shared(Type type) { return std::make_shared<const Type>(std::move(type)); }

}  // namespace

const Field* Type::find(std::string_view field) const {
  const auto found = std::lower_bound(fields.begin(), fields.end(), field,
                                      [](const Field& a, std::string_view b) { return a.name < b; });
  return found != fields.end() && found->name == field ? &*found : nullptr;
}

const TypePtr& simple_type(Kind kind) {
  static const std::array<TypePtr, kKinds> types = [] {
    std::array<TypePtr, kKinds> made;
    for (std::size_t i = 0; i < kKinds; ++i) {
      const auto each = static_cast<Kind>(i);
      const bool any_size = each == Kind::kString || each == Kind::kBytes || each == Kind::kDyn;
      made[i] = shared({.kind = each, .max_size = any_size ? kUnbounded : 1});
    }
    return made;
  }();
  return types[static_cast<std::size_t>(kind)];
}

TypePtr list_type(TypePtr element, std::uint64_t max_size) {
  return shared({.kind = Kind::kList, .element = std::move(element), .max_size = max_size});
}

TypePtr map_type(TypePtr key, TypePtr element, std::uint64_t max_size) {
  return shared(
      {.kind = Kind::kMap, .key = std::move(key), .element = std::move(element), .max_size = max_size});
}

TypePtr optional_type(TypePtr element) {
  const std::uint64_t max_size = element->max_size;
  return shared({.kind = Kind::kOptional, .element = std::move(element), .max_size = max_size});
}

TypePtr object_type(std::string name, std::vector<Field> fields) {
  std::sort(fields.begin(), fields.end(), [](const Field& a, const Field& b) { return a.name < b.name; });
  return shared({.kind = Kind::kObject, .name = std::move(name), .fields = std::move(fields), .max_size = 0});
}

TypePtr with_max_size(const TypePtr& type, std::uint64_t max_size) {
  if (type->max_size == max_size || type->kind == Kind::kObject || type->kind == Kind::kOpaque) return type;
  return shared({.kind = type->kind, .key = type->key, .element = type->element, .max_size = max_size});
}

const TypePtr& opaque_type(std::string_view short_name) {
  static const std::map<std::string_view, TypePtr> types = [] {
    constexpr std::pair<std::string_view, const char*> kNames[] = {
        {"url", "kubernetes.URL"},
        {"quantity", "kubernetes.Quantity"},
        {"semver", "kubernetes.Semver"},
        {"format", "kubernetes.NamedFormat"},
        {"ip", "net.IP"},
        {"cidr", "net.CIDR"},
        {"authorizer", "kubernetes.authorization.Authorizer"},
        {"path_check", "kubernetes.authorization.PathCheck"},
        {"group_check", "kubernetes.authorization.GroupCheck"},
        {"resource_check", "kubernetes.authorization.ResourceCheck"},
        {"decision", "kubernetes.authorization.Decision"}};
    std::map<std::string_view, TypePtr> made;
    for (const auto& [key, name] : kNames)
      made[key] = shared({.kind = Kind::kOpaque, .name = name, .max_size = 1});
    return made;
  }();
  static const TypePtr none;
  const auto found = types.find(short_name);
  return found == types.end() ? none : found->second;
}

const TypePtr& json_patch_type() {
  const TypePtr& text = simple_type(Kind::kString);
  static const TypePtr type = object_type(
      "JSONPatch", {{"op", text}, {"path", text}, {"from", text}, {"value", simple_type(Kind::kDyn)}});
  return type;
}

std::string to_string(const Type& type) {
  if (!type.name.empty()) return type.name;
  std::string text(kKindNames[static_cast<std::size_t>(type.kind)]);
  if (!type.element) return text;
  text += '(';
  if (type.key) text += to_string(*type.key) + ", ";
  return text + to_string(*type.element) + ")";
}

bool is_reserved_word(std::string_view word) {
  constexpr std::string_view kWords[] = {
      "true", "false",  "null", "in",   "as",  "break",   "const",     "continue", "else", "for",  "function",
      "if",   "import", "let",  "loop", "var", "package", "namespace", "return",   "void", "while"};
  return std::find(std::begin(kWords), std::end(kWords), word) != std::end(kWords);
}

std::string unescape_field(std::string_view escaped) {
  if (escaped.size() > 4 && escaped.starts_with("__") && escaped.ends_with("__")) {
    const std::string_view word = escaped.substr(2, escaped.size() - 4);
    if (is_reserved_word(word)) return std::string(word);
  }
  constexpr std::pair<std::string_view, std::string_view> kEscapes[] = {
      {"__underscores__", "__"}, {"__dot__", "."}, {"__dash__", "-"}, {"__slash__", "/"}};
  std::string field;
  while (!escaped.empty()) {
    const auto found = std::find_if(std::begin(kEscapes), std::end(kEscapes),
                                    [&](const auto& escape) { return escaped.starts_with(escape.first); });
    const bool plain = found == std::end(kEscapes);
    field += plain ? escaped.substr(0, 1) : found->second;
    escaped.remove_prefix(plain ? 1 : found->first.size());
  }
  return field;
}

}  // namespace coxswain::api::cel
