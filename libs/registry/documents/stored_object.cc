#include "libs/registry/documents/stored_object.h"

#include <algorithm>
#include <cstring>

#include "libs/api/meta/group_version.h"
#include "libs/common/json/compact_text.h"
#include "libs/common/json/projection.h"
#include "libs/registry/custom/definition.h"

namespace coxswain::registry {
namespace {

constexpr std::string_view kRevisionMember = "\"resourceVersion\":\"";

void begin_member(std::string& out, std::string_view key, bool& first) {
  if (!first) out += ',';
  first = false;
  json::write_string(key, out);
  out += ':';
}

void write_metadata(const json::Value* metadata, Encoded& out) {
  // These fields come first, so that token checks find them without scanning the labels
  // (request/identity.cc).
  static constexpr std::string_view kHead[] = {"name", "generateName", "namespace", "uid",
                                               "deletionTimestamp"};
  out.bytes += '{';
  bool first = true;
  for (const std::string_view key : kHead) {
    const json::Value* value = metadata == nullptr ? nullptr : metadata->find(key);
    if (value == nullptr) continue;
    begin_member(out.bytes, key, first);
    json::write_to(*value, out.bytes);
  }
  if (!first) out.bytes += ',';
  out.bytes += kRevisionMember;
  out.splice_at = out.bytes.size();
  out.bytes += '"';
  if (metadata != nullptr && metadata->is_object()) {
    first = false;
    for (const json::Member& member : metadata->as_object()) {
      if (member.first == "resourceVersion") continue;
      bool is_head = false;
      for (const std::string_view key : kHead) is_head = is_head || member.first == key;
      if (is_head) continue;
      begin_member(out.bytes, member.first, first);
      json::write_to(member.second, out.bytes);
    }
  }
  out.bytes += '}';
}

std::string field_text(const json::Value* value) {
  if (value == nullptr) return {};
  if (value->is_string()) return value->as_string();
  if (value->is_bool()) return value->as_bool() ? "true" : "false";
  if (value->is_number()) return json::write(*value);
  return {};
}

const json::Value* find_dotted(const json::Value& object, std::string_view path) {
  const json::Value* at = &object;
  while (at != nullptr && !path.empty()) {
    const std::size_t dot = path.find('.');
    at = at->find(path.substr(0, dot));
    path.remove_prefix(dot == std::string_view::npos ? path.size() : dot + 1);
  }
  return at;
}

FieldValues fields_of(const api::schema::Resource& resource, const json::Value& object) {
  FieldValues fields;
  for (const std::string_view path : resource.field_selectors)
    fields.emplace_back(std::string(path), field_text(find_dotted(object, path)));
  return fields;
}

// The apiVersion stays, because it decides which defaults the object gets.
std::string only_selectable_fields(const api::schema::Resource& resource, std::string_view text) {
  json::Projection wanted;
  wanted.add("apiVersion");
  // A Projection compares names as they are written, with their escapes.
  for (const std::string_view path : resource.field_selectors)
    wanted.add(json::string_at(json::write(path), 0));
  std::string out;
  wanted.copy(text, out);
  return without_list_items(out);
}

bool attaches_fields(const api::schema::Resource& resource) {
  return !resource.field_selectors.empty() && custom_kind(resource) == nullptr;
}

FieldValues attached_fields(const api::schema::Resource& resource, const Strategy& strategy,
                            const json::Value& stored) {
  FieldValues fields;
  if (strategy.selectable_fields != nullptr) {
    strategy.selectable_fields(stored, fields);
  } else if (attaches_fields(resource)) {
    fields = fields_of(resource, stored);
  }
  return fields;
}

// Looks at 16 bytes at a time.
int count_opening_brackets(std::string_view text) {
  using Bytes [[gnu::vector_size(16)]] = signed char;
  const auto opens = [](auto c) { return (c == '{') | (c == '['); };
  int count = 0;
  for (Bytes bytes; text.size() >= sizeof bytes; text.remove_prefix(sizeof bytes)) {
    std::memcpy(&bytes, text.data(), sizeof bytes);
    const auto ones = opens(bytes) & 1;
    std::uint64_t halves[2];
    std::memcpy(halves, &ones, sizeof halves);
    count += static_cast<int>((halves[0] + halves[1]) * 0x0101010101010101 >> 56);  // adds up the bytes
  }
  return count + static_cast<int>(std::count_if(text.begin(), text.end(), opens));
}

// Whether compact JSON is nested more than `levels` deep. The check is usually quick, because most objects
// have fewer brackets than that.
bool deeper_than(std::string_view bytes, int levels) {
  if (count_opening_brackets(bytes) <= levels) return false;
  int depth = 0;
  for (std::size_t i = 0; i < bytes.size(); ++i) {
    const char c = bytes[i];
    if (c == '"') {
      i = json::behind_string(bytes, i) - 1;
    } else if (c == '{' || c == '[') {
      if (++depth > levels) return true;
    } else if (c == '}' || c == ']') {
      --depth;
    }
  }
  return false;
}

}  // namespace

std::string key_prefix(const api::schema::Resource& resource, std::string_view ns) {
  std::string key;
  key.reserve(96);  // most keys fit, also with the name that object_key() adds
  key += "/registry/";
  key += resource.storage_group.empty() ? std::string_view("core") : resource.storage_group;
  key += '/';
  key += resource.plural;
  key += '/';
  if (resource.namespaced && !ns.empty()) {
    key += ns;
    key += '/';
  }
  return key;
}

std::string object_key(const api::schema::Resource& resource, std::string_view ns, std::string_view name) {
  std::string key = key_prefix(resource, ns);
  key += name;
  return key;
}

std::string claim_key(std::string_view claim) { return "/claims/" + std::string(claim); }

std::string api_version(const api::schema::Resource& resource) {
  return api::join_api_version(resource.group, resource.version);
}

Encoded encode(const json::Value& object) {
  Encoded out;
  out.bytes.reserve(4096);  // enough for most pods, including their managedFields
  out.bytes += "{\"kind\":";
  json::write_string(object.get_string("kind"), out.bytes);
  out.bytes += ",\"apiVersion\":";
  json::write_string(object.get_string("apiVersion"), out.bytes);
  out.bytes += ",\"metadata\":";
  write_metadata(object.find("metadata"), out);
  bool first = false;
  for (const json::Member& member : object.as_object()) {
    if (member.first == "kind" || member.first == "apiVersion" || member.first == "metadata") continue;
    begin_member(out.bytes, member.first, first);
    json::write_to(member.second, out.bytes);
  }
  out.bytes += '}';
  return out;
}

std::size_t size_without_revision(const store::EntryPtr& stored) {
  return stored == nullptr ? 0 : stored->value.size() - std::to_string(stored->mod_revision).size();
}

bool same_content(const Encoded& encoded, const store::Entry& stored, std::size_t skipped) {
  const std::string revision = std::to_string(stored.mod_revision);
  const std::string_view bytes = encoded.bytes;
  const std::string_view value = stored.value;
  if (value.size() != bytes.size() + revision.size() + skipped) return false;
  return value.substr(0, encoded.splice_at) == bytes.substr(0, encoded.splice_at) &&
         value.ends_with(bytes.substr(encoded.splice_at + 1));
}

api::ApiResult<json::Value> decode_stored(std::string_view bytes) {
  // The nesting limit is higher than for new objects: an object that an earlier release accepted must stay
  // readable, or it could not even be deleted.
  json::ParseOptions options;
  options.max_depth = 256;
  Result<json::Value> value = json::parse(bytes, options);
  if (!value.ok()) return api::internal_error("a stored object cannot be read: " + value.error().message);
  if (!value->is_object())
    return api::internal_error("a stored object cannot be read: it is not a JSON object");
  return std::move(*value);
}

api::ApiResult<json::Value> decode_stored(const store::Entry& entry) { return decode_stored(entry.value); }

api::ApiResult<void> check_depth(std::string_view bytes) {
  if (!deeper_than(bytes, json::kMaxObjectDepth)) return {};
  return api::bad_request("the object is nested more than " + std::to_string(json::kMaxObjectDepth) +
                          " levels deep");
}

api::ApiResult<void> check_depth(const store::Txn& txn) {
  for (const store::Op& op : txn.ops) {
    if (op.type == store::Op::Type::kPut) COX_RETURN_IF_ERROR(check_depth(op.value));
  }
  return {};
}

std::string with_revision(const store::Entry& entry, store::Revision revision) {
  const std::string own = std::string(kRevisionMember) + std::to_string(entry.mod_revision) + "\"";
  std::string bytes(entry.value);
  const std::size_t at = bytes.find(own);
  if (at == std::string::npos) return bytes;
  return bytes.replace(at, own.size(), std::string(kRevisionMember) + std::to_string(revision) + "\"");
}

KeyParts split_key(std::string_view key) {
  const std::size_t slash = key.rfind('/');
  if (slash == std::string_view::npos) return {{}, key};
  const std::string_view before = key.substr(0, slash);
  return {before.substr(before.rfind('/') + 1), key.substr(slash + 1)};
}

std::shared_ptr<const Selectable> make_selectable(const api::schema::Resource& resource,
                                                  const Strategy& strategy, const json::Value& stored,
                                                  std::string_view text) {
  if (!attaches_fields(resource) && stored.find_path({"metadata", "labels"}) == nullptr) return nullptr;
  return std::make_shared<const Selectable>(text, attached_fields(resource, strategy, stored));
}

FieldValues read_fields(const api::schema::Resource& resource, const Strategy& strategy,
                        const store::Entry& entry) {
  if (resource.field_selectors.empty()) return {};
  const bool is_custom = custom_kind(resource) != nullptr;
  api::ApiResult<json::Value> object = decode_stored(is_custom ? only_selectable_fields(resource, entry.value)
                                                               : without_list_items(entry.value));
  if (!object.ok()) return {};
  if (!is_custom) return attached_fields(resource, strategy, *object);
  return fields_of(resource, served_form(resource, strategy, entry, std::move(*object)));
}

std::shared_ptr<const Selectable> selectable_of(const api::schema::Resource& resource,
                                                const Strategy& strategy, const store::Entry& entry) {
  if (std::shared_ptr<const void> attached = entry.attachment()) {
    return std::static_pointer_cast<const Selectable>(attached);
  }
  auto selectable = std::make_shared<const Selectable>(
      entry.value, attaches_fields(resource) ? read_fields(resource, strategy, entry) : FieldValues());
  entry.set_attachment(selectable);
  return selectable;
}

bool is_served_as_stored(const api::schema::Resource& resource, const Strategy& strategy,
                         const store::Entry& entry) {
  const CustomKind* kind = custom_kind(resource);
  return kind != nullptr ? kind->is_served_as_stored(entry) : strategy.from_storage == nullptr;
}

json::Value served_with_defaults(const api::schema::Resource& resource, const Strategy& strategy,
                                 json::Value stored) {
  if (const CustomKind* kind = custom_kind(resource)) return kind->served_with_defaults(std::move(stored));
  return strategy.from_storage == nullptr ? std::move(stored) : strategy.from_storage(std::move(stored));
}

json::Value served_form(const api::schema::Resource& resource, const Strategy& strategy,
                        const store::Entry& entry, json::Value parsed) {
  if (is_served_as_stored(resource, strategy, entry)) return parsed;
  return served_with_defaults(resource, strategy, std::move(parsed));
}

}  // namespace coxswain::registry
