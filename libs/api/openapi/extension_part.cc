#include "libs/api/openapi/extension_part.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "libs/api/openapi/schemas.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/members.h"

namespace coxswain::api::openapi {
namespace {

using json::Value;

constexpr std::string_view kDefinitions = "#/definitions/", kSharedParameters = "#/parameters/";
constexpr std::string_view kKindMember = "x-kubernetes-group-version-kind";
constexpr std::size_t kMostNameBytes = 256, kMostTextBytes = 16 * 1024;
// The protobuf encoder copies a schema for each level above it. Real servers nest their types by references.
constexpr int kMostDepth = 6;
// Shared parameters are copied into each operation, so their number needs a limit. A kind has about 80.
constexpr std::size_t kMostParameters = 20'000;

const Value& member_at(const Value& object, std::string_view key) {
  static const Value none;
  const Value* found = object.find(key);
  return found == nullptr ? none : *found;
}

const json::Object& members_at(const Value& object, std::string_view key) {
  static const json::Object none;
  const Value& found = member_at(object, key);
  return found.is_object() ? found.as_object() : none;
}

std::string_view text_in(const Value& value) {
  return value.is_string() ? value.as_string() : std::string_view();
}
std::string_view text_in(const Value& object, std::string_view key) {
  return text_in(member_at(object, key));
}

// Such a name needs no escapes in a reference or in YAML. Clients reserve names that begin with an
// underscore.
bool is_plain_name(std::string_view name) {
  return !name.empty() && name.size() <= kMostNameBytes && name.front() != '_' &&
         std::ranges::all_of(name, [](char c) {
           return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
                  c == '-' || c == '_';
         });
}

// The name that the `$ref` of `object` has after `prefix`, or "".
std::string_view referred_name(const Value& object, std::string_view prefix) {
  const std::string_view target = text_in(object, "$ref");
  return target.starts_with(prefix) && is_plain_name(target.substr(prefix.size()))
             ? target.substr(prefix.size())
             : "";
}

void copy_text(const Value& from, std::string_view key, Value& to) {
  if (const std::string_view text = text_in(from, key); !text.empty())
    to.set(key, utf8_start(text, kMostTextBytes));
}

void copy_texts(const Value& from, std::string_view key, Value& to) {
  for (const Value& item : json::list_at(from, key)) {
    if (item.is_string() && text_in(item).size() <= kMostNameBytes) to[key].push_back(item);
  }
}

bool copy_name(const Value& from, std::string_view key, Value& to) {
  if (!is_plain_name(text_in(from, key))) return false;
  copy_text(from, key, to);
  return true;
}

bool copy_choice(const Value& from, std::string_view key, std::initializer_list<std::string_view> choices,
                 Value& to) {
  if (!std::ranges::contains(choices, text_in(from, key))) return false;
  copy_text(from, key, to);
  return true;
}

void copy_merge_rules(const Value& from, Value& to) {
  copy_name(from, "x-kubernetes-patch-merge-key", to);
  copy_choice(from, "x-kubernetes-patch-strategy", {"merge", "retainKeys", "merge,retainKeys"}, to);
  copy_choice(from, "x-kubernetes-map-type", {"atomic", "granular"}, to);
  copy_choice(from, "x-kubernetes-list-type", {"atomic", "set"}, to);
  const json::Array& keys = json::list_at(from, "x-kubernetes-list-map-keys");
  if (!keys.empty() &&
      std::ranges::all_of(keys, [](const Value& key) { return is_plain_name(text_in(key)); }) &&
      copy_choice(from, "x-kubernetes-list-type", {"map"}, to))
    to.set("x-kubernetes-list-map-keys", keys);
  if (from.get_bool("x-kubernetes-preserve-unknown-fields"))
    to.set("x-kubernetes-preserve-unknown-fields", true);
}

class PartBuilder {
 public:
  PartBuilder(const Value& document, std::string_view group, std::string_view version)
      : document_(document),
        definitions_(members_at(document, "definitions")),
        group_(group),
        version_(version) {}

  Value build() {
    const std::string prefix = "/apis/" + std::string(group_) + "/" + std::string(version_) + "/";
    json::Object paths, definitions;
    for (const auto& [path, item] : members_at(document_, "paths")) {
      if (path.starts_with(prefix) && path.size() <= prefix.size() + kMostNameBytes)
        paths.append(path, path_item(path, item));
    }
    while (!pending_.empty()) {
      const std::string_view name = pending_.back();
      pending_.pop_back();
      definitions.append(std::string(name), definition(*definitions_.find(name)));
    }
    Value part;
    part.set("paths", std::move(paths));
    part.set("definitions", std::move(definitions));
    return part;
  }

 private:
  // Returns null for a kind of another group or version.
  Value own_kind(const Value& given) const {
    const std::string_view kind = text_in(given, "kind");
    if (text_in(given, "group") != group_ || text_in(given, "version") != version_ || !is_plain_name(kind))
      return nullptr;
    return group_version_kind(group_, version_, kind);
  }

  // A reference without a target becomes a schema that allows everything.
  Value reference(const Value& given) {
    const std::string_view name = referred_name(given, kDefinitions);
    if (name.empty() || definitions_.find(name) == nullptr) return Value::object();
    if (needed_.insert(name).second) pending_.push_back(name);
    return reference_to(name, Dialect::kV2);
  }

  Value structure(const Value& given, int depth) {
    Value out = Value::object();
    copy_choice(given, "type", {"object", "array", "string", "integer", "number", "boolean"}, out);
    copy_name(given, "format", out);
    copy_texts(given, "required", out);
    if (text_in(given, "type") == "array")
      out.set("items", copy_schema(member_at(given, "items"), depth + 1));
    if (const Value* values = json::object_at(given, "additionalProperties"))
      out.set("additionalProperties", copy_schema(*values, depth + 1));
    json::Object properties;
    for (const auto& [name, property] : members_at(given, "properties")) {
      if (name.size() <= kMostNameBytes) properties.append(name, copy_schema(property, depth + 1));
    }
    if (!properties.empty()) out.set("properties", std::move(properties));
    return out;
  }

  Value copy_schema(const Value& given, int depth) {
    if (depth > kMostDepth) return Value::object();
    Value out = given.find("$ref") != nullptr ? reference(given) : structure(given, depth);
    copy_text(given, "description", out);
    copy_merge_rules(given, out);
    return out;
  }

  Value definition(const Value& given) {
    Value out = copy_schema(given, 1);
    out.erase("$ref");  // clients would follow a cycle of such references forever
    for (const Value& claimed : json::list_at(given, kKindMember)) {
      Value kind = own_kind(claimed);
      if (!kind.is_null() && kinds_.insert(text_in(claimed, "kind")).second)
        out[kKindMember].push_back(std::move(kind));
    }
    return out;
  }

  void copy_parameters(const Value& from, Value& to) {
    for (const Value& item : json::list_at(from, "parameters")) {
      if (++parameters_ > kMostParameters) return;
      const std::string_view shared = referred_name(item, kSharedParameters);
      const Value& given = shared.empty() ? item : member_at(member_at(document_, "parameters"), shared);
      Value out;
      if (!copy_name(given, "name", out) || !copy_choice(given, "in", {"body", "path", "query"}, out))
        continue;
      if (given.get_bool("required") || text_in(given, "in") == "path") out.set("required", true);
      if (text_in(given, "in") == "body")
        out.set("schema", reference(member_at(given, "schema")));
      else if (!copy_choice(given, "type", {"integer", "number", "boolean"}, out))
        out.set("type", "string");
      to["parameters"].push_back(std::move(out));
    }
  }

  Value operation(const Value& given) {
    Value out;
    for (const char* code : {"200", "201", "202"}) {
      const Value* response = given.find_path({"responses", code});
      if (response == nullptr) continue;
      Value& copy = out["responses"][code];
      copy.set("description", utf8_start(text_in(*response, "description"), kMostTextBytes));
      if (const Value* body = response->find("schema")) copy.set("schema", reference(*body));
    }
    if (out.is_null()) return out;  // OpenAPI requires a response
    copy_text(given, "description", out);
    copy_texts(given, "consumes", out);
    copy_texts(given, "produces", out);
    copy_parameters(given, out);
    copy_name(given, "x-kubernetes-action", out);
    if (Value kind = own_kind(member_at(given, kKindMember)); !kind.is_null())
      out.set(kKindMember, std::move(kind));
    return out;
  }

  Value path_item(const std::string& path, const Value& given) {
    Value out = Value::object();
    for (const char* method : {"get", "put", "post", "delete", "patch"}) {
      Value made = operation(member_at(given, method));
      if (made.is_null()) continue;
      made.set("operationId",
               method + path);  // the server's own id might not be unique in the merged document
      out.set(method, std::move(made));
    }
    copy_parameters(given, out);
    return out;
  }

  const Value& document_;
  const json::Object& definitions_;
  const std::string_view group_, version_;
  TextViewSet needed_, kinds_;
  std::vector<std::string_view> pending_;  // the needed definitions that are not copied yet
  std::size_t parameters_ = 0;
};

void rename_references(const TextMap<std::string>& new_names, Value& value) {
  if (value.is_array()) {
    for (Value& item : value.as_array()) rename_references(new_names, item);
  }
  if (!value.is_object()) return;
  if (const auto renamed = new_names.find(referred_name(value, kDefinitions)); renamed != new_names.end())
    value.set("$ref", std::string(kDefinitions) + renamed->second);
  for (json::Member& member : value.as_object()) rename_references(new_names, member.second);
}

}  // namespace

Value extension_part(const Value& document, std::string_view group, std::string_view version) {
  return PartBuilder(document, group, version).build();
}

void merge_extension_part(Value part, const TextSet& own_names, Value& document) {
  json::Object& all = document["definitions"].as_object();
  json::Object& added = part["definitions"].as_object();
  added.erase_if([&](const json::Member& member) { return own_names.contains(member.first); });
  TextMap<std::string> new_names;
  for (const auto& [name, definition] : added) {
    if (all.find(name) == nullptr) continue;
    std::string& unused = new_names[name] = name;
    for (int i = 2; all.find(unused) != nullptr || added.find(unused) != nullptr; ++i)
      unused = name + "_v" + std::to_string(i);
  }
  rename_references(new_names, part);
  for (auto& [name, definition] : added) {
    const auto renamed = new_names.find(name);
    all.set(renamed == new_names.end() ? name : renamed->second, std::move(definition));
  }
  for (auto& [path, item] : part["paths"].as_object()) document["paths"].set(path, std::move(item));
}

}  // namespace coxswain::api::openapi
