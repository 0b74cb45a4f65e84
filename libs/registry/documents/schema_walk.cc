#include "libs/registry/documents/schema_walk.h"

#include <algorithm>
#include <cstdlib>
#include <unordered_map>

#include "libs/api/meta/quantity.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/registry/documents/document_path.h"
#include "libs/registry/kinds/kinds.h"

namespace coxswain::registry {
namespace {

namespace schema = api::schema;

// Whether the value is a nested schema. `items` and `additionalProperties` may also hold other types.
bool holds_schema(const schema::Field& field, const json::Value& value) {
  return field.kind == schema::Kind::kAny && field.type != nullptr && value.is_object();
}

// Calls `visit(element, place)` for each value of a field.
template <typename Value, typename Visit>
void for_each_value(const schema::Field& field, Value& value, const DocumentPath& place, const Visit& visit) {
  if (field.container == schema::Container::kOne) return visit(value, place);
  if (field.container == schema::Container::kList && value.is_array()) {
    std::size_t index = 0;
    for (auto& item : value.as_array()) visit(item, place.element(index++));
  } else if (field.container == schema::Container::kMap && value.is_object()) {
    for (auto& member : value.as_object()) visit(member.second, place.member(member.first));
  }
}

// Estimates the bytes that defaults add to an object of this type, even to `{}`: static defaults, members
// that Go always writes, and members that kinds declare (kinds/kind.h).
std::size_t default_bytes(const schema::Type& type) {
  constexpr std::size_t kMemberBytes = 2 * sizeof(json::Member);  // doubled for the spare capacity of vectors
  std::size_t bytes = 0;
  for (const schema::Field& field : type.fields) {
    const bool part = field.kind == schema::Kind::kStruct && field.type != nullptr && !field.nullable &&
                      field.container == schema::Container::kOne;
    // The recursion ends, because these structs cannot contain themselves.
    if (part) bytes += default_bytes(*field.type);
    if (part || field.required || !field.default_json.empty()) bytes += kMemberBytes;
  }
  return bytes + static_cast<std::size_t>(default_members(type.name)) * kMemberBytes;
}

std::size_t known_default_bytes(const schema::Type& type) {
  static const std::unordered_map<const schema::Type*, std::size_t> known = [] {
    std::unordered_map<const schema::Type*, std::size_t> bytes;
    for (const schema::Type* each : schema::tables().types) bytes.emplace(each, default_bytes(*each));
    return bytes;
  }();
  const auto found = known.find(&type);
  return found == known.end() ? default_bytes(type) : found->second;
}

// The results of a pruning walk.
struct Pruned {
  std::vector<std::string>& unknown;
  std::size_t default_bytes = 0;
};

// Returns null for the kinds whose zero value is null, too.
json::Value zero_value(schema::Kind kind) {
  using enum schema::Kind;
  if (kind == kString || kind == kBytes) return "";
  if (kind == kInt32 || kind == kInt64 || kind == kDouble || kind == kIntOrString) return 0;
  if (kind == kBool) return false;
  if (kind == kQuantity) return "0";
  return kind == kStruct ? json::Value::object() : json::Value();
}

// Go's decoder reads null in a list or a map as the zero value of an element.
void zero_null_elements(const schema::Field& field, json::Value& value) {
  const auto fill = [&](json::Value& list) {
    if (!list.is_array()) return;
    for (json::Value& element : list.as_array())
      if (element.is_null()) element = zero_value(field.kind);
  };
  if (field.container == schema::Container::kList) return fill(value);
  if (field.container == schema::Container::kOne || !value.is_object()) return;
  const bool has_lists = field.container == schema::Container::kMapOfList;
  for (json::Member& member : value.as_object()) {
    if (member.second.is_null()) member.second = has_lists ? json::Value::array() : zero_value(field.kind);
    if (has_lists) fill(member.second);
  }
}

// Go's decoder skips line breaks in base64.
void drop_line_breaks(const schema::Field& field, json::Value& value) {
  for_each_value(field, value, DocumentPath{}, [&](json::Value& text, const DocumentPath&) {
    if (text.is_string()) std::erase_if(text.as_string(), [](char c) { return c == '\n' || c == '\r'; });
  });
}

void prune_at(const schema::Type& type, json::Value& object, const DocumentPath& place, Pruned& seen) {
  if (!object.is_object()) return;
  seen.default_bytes += known_default_bytes(type);
  const bool root = place.step == DocumentPath::Step::kRoot;
  object.as_object().erase_if([&](json::Member& member) {
    const schema::Field* field = type.find(member.first);
    if (field == nullptr) {
      if (root && (member.first == "apiVersion" || member.first == "kind")) return false;
      if (seen.unknown.size() < kMaxUnknownFields) seen.unknown.push_back(place.member(member.first).text());
      return true;
    }
    if (member.second.is_null()) return true;
    zero_null_elements(*field, member.second);  // first, so that the defaults of these elements are counted
    if (field->kind == schema::Kind::kBytes) drop_line_breaks(*field, member.second);
    if ((field->kind == schema::Kind::kStruct && field->type != nullptr) ||
        holds_schema(*field, member.second)) {
      for_each_value(
          *field, member.second, place.member(member.first),
          [&](json::Value& item, const DocumentPath& at) { prune_at(*field->type, item, at, seen); });
    }
    return false;
  });
}

// Canonicalizes values that have several spellings: times in UTC with "Z", quantities in their canonical
// form. Invalid values are left for validation to report.
void canonicalize(schema::Kind kind, json::Value& value) {
  if (kind == schema::Kind::kQuantity) {
    if (!value.is_string() && !value.is_number()) return;
    const auto quantity = api::Quantity::parse(value.is_string() ? value.as_string() : json::write(value));
    if (quantity.ok()) value = quantity->to_string();
    return;
  }
  if (!value.is_string()) return;
  std::string& text = value.as_string();
  std::int64_t unix_ms = 0;
  if (kind == schema::Kind::kTime) {
    constexpr std::size_t kCanonicalSize = 20;  // 2006-01-02T15:04:05Z
    if (text.size() == kCanonicalSize && text.back() == 'Z') return;
    if (parse_rfc3339(text, &unix_ms)) text = format_rfc3339(unix_ms);
    return;
  }
  constexpr std::size_t kCanonicalSize = 27;  // 2006-01-02T15:04:05.000000Z
  if (text.size() == kCanonicalSize && text.back() == 'Z') return;
  if (!parse_rfc3339(text, &unix_ms)) return;
  // parse_rfc3339() keeps only milliseconds, so the fraction is copied from the text.
  std::string fraction;
  if (const std::size_t dot = text.find('.'); dot != std::string::npos)
    fraction = text.substr(dot + 1, text.find_first_not_of("0123456789", dot + 1) - dot - 1);
  fraction.resize(6, '0');
  text = format_rfc3339_micro(unix_ms).replace(kCanonicalSize - 7, 6, fraction);
}

bool has_spellings(schema::Kind kind) {
  return kind == schema::Kind::kQuantity || kind == schema::Kind::kTime || kind == schema::Kind::kMicroTime;
}

void canonicalize_all(const schema::Field& field, json::Value& value) {
  if (field.container == schema::Container::kOne) return canonicalize(field.kind, value);
  if (field.container == schema::Container::kList && value.is_array()) {
    for (json::Value& item : value.as_array()) canonicalize(field.kind, item);
  } else if (field.container == schema::Container::kMap && value.is_object()) {
    for (json::Member& member : value.as_object()) canonicalize(field.kind, member.second);
  }
}

// Kubernetes rounds the quantities in a ResourceList of the core group, and no others.
bool is_resource_list(const schema::Type& type, const schema::Field& field) {
  return field.kind == schema::Kind::kQuantity && field.container == schema::Container::kMap &&
         type.name.starts_with("io.k8s.api.core.");
}

void defaults_at(const schema::Type& type, json::Value& object, bool& has_rounded) {
  if (!object.is_object()) return;
  for (const schema::Field& field : type.fields) {
    const bool may_change =
        !field.default_json.empty() || field.kind == schema::Kind::kStruct || has_spellings(field.kind);
    if (!may_change) continue;
    json::Value* value = object.find(field.name);
    if ((value == nullptr || value->is_null()) && !field.default_json.empty()) {
      Result<json::Value> parsed = json::parse(field.default_json);
      if (parsed.ok()) object.set(field.name, std::move(*parsed));
      value = object.find(field.name);
    }
    if (value != nullptr && has_spellings(field.kind)) canonicalize_all(field, *value);
    if (value != nullptr && is_resource_list(type, field) && value->is_object()) {
      for (json::Member& member : value->as_object()) has_rounded |= round_to_milli(member.second);
    }
    if (value == nullptr || field.kind != schema::Kind::kStruct || field.type == nullptr) continue;
    for_each_value(field, *value, DocumentPath{}, [&](json::Value& item, const DocumentPath&) {
      defaults_at(*field.type, item, has_rounded);
    });
  }
}

// "io.k8s.api.core.v1.Container" -> "Container"
std::string short_name(std::string_view name) {
  const std::size_t dot = name.rfind('.');
  return std::string(dot == std::string_view::npos ? name : name.substr(dot + 1));
}

// Returns the type of a field as Go's decoder names it, because clients know these messages.
std::string go_type(const schema::Field& field, bool element) {
  std::string one;
  switch (field.kind) {
    case schema::Kind::kBool:
      one = "bool";
      break;
    case schema::Kind::kInt32:
      one = "int32";
      break;
    case schema::Kind::kInt64:
      one = "int64";
      break;
    case schema::Kind::kDouble:
      one = "float64";
      break;
    case schema::Kind::kBytes:
      one = "[]uint8";
      break;
    case schema::Kind::kStruct:
      one = field.type == nullptr ? "object" : "v1." + short_name(field.type->name);
      break;
    default:
      one = "string";
  }
  if (element || field.container == schema::Container::kOne) return one;
  if (field.container == schema::Container::kList) return "[]" + one;
  return "map[string]" + (field.container == schema::Container::kMapOfList ? "[]" + one : one);
}

const char* go_kind(const json::Value& value) {
  switch (value.type()) {
    case json::Type::kNull:
      return "null";
    case json::Type::kBool:
      return "bool";
    case json::Type::kString:
      return "string";
    case json::Type::kArray:
      return "array";
    case json::Type::kObject:
      return "object";
    default:
      return "number";
  }
}

// The schema field and the path of the value that is being checked.
struct Checked {
  const schema::Type& type;
  const schema::Field& field;
  const DocumentPath& place;
  bool element = false;  // whether the value is an element of a list or map
};

void mismatch(const Checked& at, const json::Value& value, Causes& out) {
  if (out.full()) return out.count_one();
  std::string shown = go_kind(value);
  // The message shows a number that is too large or not an integer.
  if (value.is_number() && (at.field.kind == schema::Kind::kInt32 || at.field.kind == schema::Kind::kInt64))
    shown += " " + json::write(value);
  const std::string path = at.place.text();
  out.push_back({"FieldValueTypeInvalid",
                 "json: cannot unmarshal " + shown + " into Go struct field " + short_name(at.type.name) +
                     "." + path + " of type " + go_type(at.field, at.element),
                 path});
}

void unreadable(const Checked& at, const std::string& why, Causes& out) {
  const std::string path = at.place.text();
  out.push_back({"FieldValueTypeInvalid", path + ": " + why, path});
}

bool fits(schema::Kind kind, const json::Value& value) {
  switch (kind) {
    case schema::Kind::kBool:
      return value.is_bool();
    case schema::Kind::kInt32:
      return value.type() == json::Type::kInt && value.as_int() >= INT32_MIN && value.as_int() <= INT32_MAX;
    case schema::Kind::kInt64:
      return value.type() == json::Type::kInt;
    case schema::Kind::kDouble:
      return value.is_number();
    case schema::Kind::kQuantity:
      return value.is_string() || value.is_number();
    case schema::Kind::kIntOrString:
      return value.is_string() ||
             (value.type() == json::Type::kInt && value.as_int() >= INT32_MIN && value.as_int() <= INT32_MAX);
    case schema::Kind::kStruct:
      return value.is_object();
    case schema::Kind::kAny:
      return true;
    default:
      return value.is_string();
  }
}

// `time` is valid in RFC 3339.
bool has_microseconds(std::string_view time) {
  const std::size_t dot = time.find('.');
  return dot != std::string_view::npos && time.find_first_not_of("0123456789", dot + 1) == dot + 7;
}

// Validates strings that encode other types.
void check_text(const Checked& at, const json::Value& value, Causes& out) {
  constexpr std::size_t kShownBytes = 256;
  switch (at.field.kind) {
    case schema::Kind::kQuantity: {
      const auto quantity = api::Quantity::parse(value.is_string() ? value.as_string() : json::write(value));
      if (!quantity.ok()) unreadable(at, quantity.error().message, out);
      return;
    }
    case schema::Kind::kTime:
    case schema::Kind::kMicroTime: {
      std::int64_t unix_ms = 0;
      if (parse_rfc3339(value.as_string(), &unix_ms)) {
        if (at.field.kind == schema::Kind::kTime || has_microseconds(value.as_string())) return;
        return unreadable(at,
                          "parsing time " + json::write_start(value, kShownBytes) +
                              " as \"2006-01-02T15:04:05.000000Z07:00\": the seconds need six decimal places",
                          out);
      }
      return unreadable(at,
                        "parsing time " + json::write_start(value, kShownBytes) +
                            " as \"2006-01-02T15:04:05Z07:00\": not a time of the years 1 to 9999",
                        out);
    }
    case schema::Kind::kBytes:
      if (!base64_decode(value.as_string())) unreadable(at, "illegal base64 data", out);
      return;
    default:
      return;
  }
}

void check_at(const schema::Type& type, const json::Value& object, const DocumentPath& place, Causes& out);

void check_one(const Checked& at, const json::Value& value, Causes& out) {
  const bool is_other = (at.field.any == schema::AnyKind::kJsonSchemaPropsOrBool && !value.is_bool()) ||
                        (at.field.any == schema::AnyKind::kJsonSchemaPropsOrArray && !value.is_array());
  if (!fits(at.field.kind, value) || (is_other && !value.is_object())) return mismatch(at, value, out);
  check_text(at, value, out);
  if ((at.field.kind == schema::Kind::kStruct && at.field.type != nullptr) || holds_schema(at.field, value))
    check_at(*at.field.type, value, at.place, out);
}

// Null elements are refused. prune_unknown() has replaced those that clients have sent.
void check_list(const Checked& at, const json::Value& value, Causes& out) {
  if (!value.is_array()) return mismatch(at, value, out);
  std::size_t index = 0;
  for (const json::Value& item : value.as_array()) {
    const DocumentPath element = at.place.element(index++);
    check_one({at.type, at.field, element, true}, item, out);
  }
}

void check_map(const Checked& at, const json::Value& value, Causes& out) {
  if (!value.is_object()) return mismatch(at, value, out);
  for (const json::Member& item : value.as_object()) {
    const DocumentPath entry = at.place.entry(item.first);
    if (at.field.container == schema::Container::kMap) {
      if (!item.second.is_null()) check_one({at.type, at.field, entry, true}, item.second, out);
    } else {
      check_list({at.type, at.field, entry, false}, item.second, out);
    }
  }
}

void check_at(const schema::Type& type, const json::Value& object, const DocumentPath& place, Causes& out) {
  for (const json::Member& member : object.as_object()) {
    const schema::Field* field = type.find(member.first);
    if (field == nullptr || member.second.is_null()) continue;
    const DocumentPath here = place.member(member.first);
    const Checked at{type, *field, here};
    if (field->container == schema::Container::kOne)
      check_one(at, member.second, out);
    else if (field->container == schema::Container::kList)
      check_list(at, member.second, out);
    else
      check_map(at, member.second, out);
  }
}

}  // namespace

std::size_t prune_unknown(const schema::Type& type, json::Value& object, std::vector<std::string>& unknown) {
  Pruned seen{unknown};
  prune_at(type, object, DocumentPath{}, seen);
  return seen.default_bytes;
}

bool round_to_milli(json::Value& value) {
  if (!value.is_string()) return false;
  const std::string& text = value.as_string();
  const bool has_exponent = text.ends_with("e-6") || text.ends_with("e-9");
  if (!has_exponent && !text.ends_with('u') && !text.ends_with('n')) return false;
  const auto exact = api::Quantity::parse(text);
  if (!exact.ok() || std::abs(exact->milli_value()) == INT64_MAX) return false;
  using Format = api::Quantity::Format;
  value = api::Quantity::from_milli(exact->milli_value(),
                                    has_exponent ? Format::kDecimalExponent : Format::kDecimalSi)
              .to_string();
  return true;
}

bool set_schema_defaults(const schema::Type& type, json::Value& object) {
  bool has_rounded = false;
  defaults_at(type, object, has_rounded);
  return has_rounded;
}

void check_schema(const schema::Type& type, const json::Value& object, Causes& out) {
  if (object.is_object()) check_at(type, object, DocumentPath{}, out);
}

}  // namespace coxswain::registry
