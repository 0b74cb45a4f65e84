#include "cli/apply_patch.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "cli/json_text.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"

namespace coxswain::cli {
namespace {

// Indexes the elements of a list by their merge key, because other clients may have added thousands. Elements
// with the same key, such as port 53 for UDP and for TCP, are told apart by their order.
class Elements {
 public:
  Elements(const json::Value& list, std::string_view key) {
    if (!list.is_array()) return;
    TextMap<int> seen;
    for (const json::Value& item : list.as_array()) {
      const json::Value* value = item.find(key);
      std::string id = value == nullptr ? "" : json::write(*value);
      if (const int before = value == nullptr ? 0 : seen[id]++; before > 0) {
        id += "#" + std::to_string(before);
        repeats_ = true;
      }
      if (value != nullptr) by_id_.emplace(id, &item);
      all_.emplace_back(std::move(id), &item);
    }
  }
  const std::vector<std::pair<std::string, const json::Value*>>& all() const { return all_; }
  bool repeat_keys() const { return repeats_; }
  // Returns null if no element has this id.
  const json::Value* find(const std::string& id) const {
    const auto found = by_id_.find(id);
    return found == by_id_.end() ? nullptr : found->second;
  }

 private:
  // Pairs of id and element. The id is empty if the element has no merge key.
  std::vector<std::pair<std::string, const json::Value*>> all_;
  TextMap<const json::Value*> by_id_;
  bool repeats_ = false;
};

json::Value diff(const json::Value& last, const json::Value& wanted, const json::Value& live,
                 const Shape& shape);

// The merge keys of the elements that are in `wanted`, in their order: [{"name":"a"},{"name":"b"}].
json::Value order_of(const Elements& elements, const Elements& wanted, std::string_view key) {
  json::Value order = json::Value::array();
  for (const auto& [id, element] : elements.all()) {
    if (wanted.find(id) != nullptr) order.push_back(json::Value::object({{key, *element->find(key)}}));
  }
  return order;
}

// Returns new elements in full, changed elements in part, and `$patch: delete` for elements that were applied
// before and are gone now.
json::Value diff_elements(const Elements& last, const Elements& wanted, const Elements& live,
                          const Shape& list) {
  const std::string& key = list.merge_key;
  json::Value out = json::Value::array();
  for (const auto& [id, element] : wanted.all()) {
    const json::Value* there = live.find(id);
    if (there == nullptr) {
      out.push_back(*element);
      continue;
    }
    const json::Value* before = last.find(id);
    json::Value change = diff(before == nullptr ? json::Value() : *before, *element, *there, list);
    if (change.is_null()) continue;
    change.set(key, *element->find(key));
    out.push_back(std::move(change));
  }
  for (const auto& [id, element] : last.all()) {
    if (wanted.find(id) != nullptr || live.find(id) == nullptr) continue;
    json::Value removal = json::Value::object({{"$patch", "delete"}});
    removal.set(key, *element->find(key));
    out.push_back(std::move(removal));
  }
  return out;
}

// Adds the changes and the order of a list with a merge key to the patch. Without the order, the server
// would append new elements to the old order, and the order matters for init containers.
void add_keyed_list(const std::string& name, const json::Value& last_list, const json::Value& wanted_list,
                    const json::Value& live_list, const Shape& list, json::Value& patch) {
  const std::string& key = list.merge_key;
  const Elements last(last_list, key), wanted(wanted_list, key), live(live_list, key);
  json::Value change = diff_elements(last, wanted, live, list);
  json::Value order = order_of(wanted, wanted, key);
  const bool changed = !change.as_array().empty();
  if (!changed && order == order_of(live, wanted, key)) return;
  if (wanted.repeat_keys() || live.repeat_keys()) {
    // Several elements have the same merge key, so the server could not tell them apart. The patch has the
    // whole list, and elements that other clients have added are lost.
    change = wanted_list;
    change.push_back(json::Value::object({{"$patch", "replace"}}));
    patch.set(name, std::move(change));
    return;
  }
  if (changed) patch.set(name, std::move(change));
  if (!order.as_array().empty()) patch.set("$setElementOrder/" + name, std::move(order));
}

// The server adds the values of such a list to those that it has, so a removal needs a directive.
void add_merged_values(const std::string& name, const json::Value& last, const json::Value& wanted,
                       const json::Value& live, json::Value& patch) {
  const auto has = [](const json::Value& list, const json::Value& value) {
    return list.is_array() && std::ranges::count(list.as_array(), value) > 0;
  };
  for (const json::Value& value : wanted.as_array())
    if (!has(live, value)) patch[name].push_back(value);
  if (!last.is_array()) return;
  for (const json::Value& value : last.as_array())
    if (!has(wanted, value) && has(live, value)) patch["$deleteFromPrimitiveList/" + name].push_back(value);
}

// Returns the patch for one field, or null if the field is unchanged.
json::Value diff_member(const json::Value& last, const json::Value& wanted, const json::Value& live,
                        const Shape& shape) {
  if (wanted.is_object() && live.is_object()) return diff(last, wanted, live, shape);
  return wanted == live ? json::Value() : wanted;
}

// Returns the value of `$retainKeys`. The server adds defaults that depend on other fields, such as
// `rollingUpdate` for the type `RollingUpdate`, and these defaults are deleted when the object changes.
json::Value keys_of(const json::Value& wanted) {
  json::Value keys = json::Value::array();
  for (const auto& [name, value] : wanted.as_object())
    if (!value.is_null()) keys.push_back(name);
  return keys;
}

json::Value diff(const json::Value& last, const json::Value& wanted, const json::Value& live,
                 const Shape& shape) {
  json::Value patch = json::Value::object();
  for (const auto& [name, value] : wanted.as_object()) {
    const json::Value* there = live.find(name);
    if (there == nullptr || value.is_null()) {
      if (there != nullptr || !value.is_null()) patch.set(name, value);  // null deletes the field
      continue;
    }
    const json::Value* found = last.find(name);
    const json::Value before = found == nullptr ? json::Value() : *found;
    const Shape field = shape.field(name);
    if (value.is_array() && there->is_array() && !field.merge_key.empty()) {
      add_keyed_list(name, before, value, *there, field, patch);
      continue;
    }
    if (value.is_array() && there->is_array() && field.merges_values) {
      add_merged_values(name, before, value, *there, patch);
      continue;
    }
    json::Value change = diff_member(before, value, *there, field);
    if (!change.is_null()) patch.set(name, std::move(change));
  }
  if (last.is_object()) {
    for (const auto& [name, value] : last.as_object()) {
      if (wanted.find(name) == nullptr && live.find(name) != nullptr) patch.set(name, json::Value());
    }
  }
  if (patch.as_object().empty()) return {};
  if (shape.retains_keys) patch.set("$retainKeys", keys_of(wanted));
  return patch;
}

}  // namespace

Shape Shape::field(std::string_view name) const {
  const json::Value* properties = schema_ == nullptr ? nullptr : schema_->find("properties");
  const json::Value* field = properties == nullptr ? nullptr : properties->find(name);
  if (field == nullptr) return {};
  const json::Value* items = field->find("items");
  Shape shape(*api_, &api_->resolve(items == nullptr ? *field : *items));
  for (const std::string& strategy : split(field->get_string("x-kubernetes-patch-strategy"), ',')) {
    if (strategy == "retainKeys") shape.retains_keys = true;
    if (strategy == "merge" && items != nullptr)
      shape.merge_key = field->get_string("x-kubernetes-patch-merge-key");
    if (strategy == "merge" && items != nullptr) shape.merges_values = shape.merge_key.empty();
  }
  return shape;
}

json::Value with_last_applied(json::Value object, const json::Value& last) {
  json::Value& annotations = object["metadata"]["annotations"];
  if (annotations.is_null()) annotations = json::Value::object();
  if (!annotations.is_object()) return object;  // the server will refuse it and say why
  annotations.erase(kLastApplied);
  std::string text = compact_json(object) + "\n";
  // An equivalent annotation is kept, so that a difference in formatting does not count as a change.
  if (last.is_string()) {
    const auto before = json::parse(last.as_string());
    if (before.ok() && *before == object) text = last.as_string();
  }
  annotations.set(kLastApplied, std::move(text));
  return object;
}

json::Value three_way_patch(json::Value last_applied, json::Value wanted, const json::Value& live,
                            const Shape& shape) {
  // Generated manifests say `creationTimestamp: null`. That field cannot be removed.
  for (json::Value* value : {&last_applied, &wanted}) {
    if (json::Value* metadata = value->find("metadata")) metadata->erase("creationTimestamp");
  }
  return diff(last_applied, wanted, live, shape);
}

json::Value apply_patch(const json::Value& object, const json::Value& live, const Shape& shape) {
  const json::Value* text = live.find_path({"metadata", "annotations", kLastApplied});
  json::Value last;
  if (text != nullptr && text->is_string()) {
    if (auto parsed = json::parse(text->as_string()); parsed.ok()) last = *std::move(parsed);
  }
  json::Value wanted = with_last_applied(object, text == nullptr ? json::Value() : *text);
  json::Value patch = three_way_patch(std::move(last), std::move(wanted), live, shape);
  if (patch.is_null()) return patch;
  // The patch fits only the version of the object that it was made from. When the file has a version, the
  // user edited that version: the server then refuses the patch if the object has changed since.
  const json::Value* in_file = object.find_path({"metadata", "resourceVersion"});
  const json::Value* version = live.find_path({"metadata", "resourceVersion"});
  if (in_file != nullptr && in_file->is_string() && !in_file->as_string().empty()) version = in_file;
  if (version != nullptr) patch["metadata"].set("resourceVersion", *version);
  return patch;
}

}  // namespace coxswain::cli
