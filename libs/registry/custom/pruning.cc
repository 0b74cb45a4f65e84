#include "libs/registry/custom/pruning.h"

#include <algorithm>

#include "libs/common/json/memory_use.h"
#include "libs/registry/documents/document_path.h"
#include "libs/registry/documents/schema_walk.h"
#include "libs/registry/documents/zero_structs.h"

namespace coxswain::registry::custom {
namespace {

void note_unreadable(const json::Value& value, bool embedded, const DocumentPath& place, std::string_view why,
                     Pruned& out) {
  if (!out.unreadable.empty()) return;
  constexpr std::size_t kShownBytes = 256;
  out.unreadable = place.text() + ": ";
  if (embedded) out.unreadable += "Invalid value: " + json::write_start(value, kShownBytes) + ": ";
  out.unreadable += why;
}

void drop_wrong_types(json::Value& metadata) {
  json::Value readable = json::Value::object();
  for (json::Member& member : metadata.as_object()) {
    json::Value alone = json::Value::object();
    alone.set(member.first, std::move(member.second));
    Causes wrong;
    check_schema(metadata_type(), alone, wrong);
    if (wrong.empty()) readable.set(member.first, std::move(*alone.find(member.first)));
  }
  metadata = std::move(readable);
}

void prune_metadata(json::Value& metadata, bool embedded, const DocumentPath& place, Pruned& out) {
  std::vector<std::string> unknown;
  prune_unknown(metadata_type(), metadata, unknown);
  for (const std::string& path : unknown) {
    if (out.unknown.size() < kMaxUnknownFields) out.unknown.push_back(place.member(path).text());
  }
  Causes wrong;
  check_schema(metadata_type(), metadata, wrong);
  if (!wrong.empty()) {
    note_unreadable(metadata, embedded, place, wrong.front().message, out);
    drop_wrong_types(metadata);
  }
  if (embedded) omit_empty_fields(metadata_type(), metadata);
}

// Prunes apiVersion, kind or metadata. Returns whether the member stays.
bool prune_object_member(json::Member& member, bool embedded, const DocumentPath& place, Pruned& out) {
  json::Value& value = member.second;
  if (value.is_null()) return false;
  const bool is_metadata = member.first == "metadata";
  if (is_metadata ? !value.is_object() : !value.is_string()) {
    note_unreadable(value, embedded, place, is_metadata ? "must be an object" : "must be a string", out);
    return false;
  }
  if (is_metadata) prune_metadata(value, embedded, place, out);
  return true;
}

// `keeps` is true if the value is an item of a list that preserves unknown fields.
void prune_at(const SchemaNode& node, json::Value& value, bool is_object, bool keeps, Nulls nulls,
              const DocumentPath& place, Pruned& out) {
  static const SchemaNode nothing;
  keeps = keeps || node.keeps_unknown;
  if (value.is_array() && (node.items != nullptr || !keeps)) {
    const SchemaNode& item = node.items == nullptr ? nothing : *node.items;
    std::size_t index = 0;
    for (json::Value& each : value.as_array())
      prune_at(item, each, item.embedded, keeps, nulls, place.element(index++), out);
  }
  if (!value.is_object()) return;
  value.as_object().erase_if([&](json::Member& member) {
    const DocumentPath here = place.member(member.first);
    if (is_object && is_object_member(member.first))
      return !prune_object_member(member, node.embedded, here, out);
    const SchemaNode* child = node.member(member.first);
    if (child == nullptr) {
      if (keeps) return false;
      if (out.unknown.size() < kMaxUnknownFields) out.unknown.push_back(here.text());
      out.outside_metadata = true;
      return true;
    }
    if (member.second.is_null())
      return nulls == Nulls::kDropped && !child->nullable && child->default_value() == nullptr;
    prune_at(*child, member.second, child->embedded, false, nulls, here, out);
    return false;
  });
}

bool takes_default(const SchemaNode& node, const json::Value& value) {
  return value.is_null() && !node.nullable && node.default_value() != nullptr;
}

struct Room {
  const std::size_t most;
  std::size_t used = 0;

  bool full() const { return used > most; }
  bool take(const SchemaNode& node, std::string_view name = {}) {
    if (!full()) used += name.size() + json::memory_of(*node.default_value());
    return !full();
  }
};

void count_at(const SchemaNode& node, const json::Value& value, Room& room) {
  if (takes_default(node, value)) {
    if (room.take(node)) count_at(node, *node.default_value(), room);
    return;
  }
  if (!node.has_defaults || room.full()) return;
  if (value.is_array() && node.items != nullptr) {
    for (const json::Value& item : value.as_array()) count_at(*node.items, item, room);
  }
  if (!value.is_object()) return;
  for (const std::uint32_t index : node.defaulted) {
    const auto& [name, property] = node.properties[index];
    if (value.find(name) == nullptr && room.take(*property, name))
      count_at(*property, *property->default_value(), room);
  }
  for (const json::Member& member : value.as_object()) {
    if (const SchemaNode* child = node.member(member.first)) count_at(*child, member.second, room);
  }
}

void defaults_at(const SchemaNode& node, json::Value& value, Room& room) {
  if (takes_default(node, value) && room.take(node)) value = *node.default_value();
  if (!node.has_defaults || room.full()) return;
  if (value.is_array() && node.items != nullptr) {
    for (json::Value& item : value.as_array()) defaults_at(*node.items, item, room);
  }
  if (!value.is_object()) return;
  for (const std::uint32_t index : node.defaulted) {
    const auto& [name, property] = node.properties[index];
    if (value.find(name) == nullptr && room.take(*property, name))
      value.set(name, *property->default_value());
  }
  for (json::Member& member : value.as_object()) {
    if (const SchemaNode* child = node.member(member.first)) defaults_at(*child, member.second, room);
  }
}

}  // namespace

Pruned prune(const SchemaNode& schema, json::Value& value, bool is_object, Nulls nulls) {
  Pruned out;
  prune_at(schema, value, is_object, false, nulls, DocumentPath{}, out);
  std::sort(out.unknown.begin(), out.unknown.end());
  return out;
}

std::size_t default_bytes(const SchemaNode& schema, const json::Value& value, std::size_t most) {
  Room room{most};
  count_at(schema, value, room);
  return room.used;
}

void set_defaults(const SchemaNode& schema, json::Value& value, std::size_t most_bytes) {
  Room room{most_bytes};
  defaults_at(schema, value, room);
}

}  // namespace coxswain::registry::custom
