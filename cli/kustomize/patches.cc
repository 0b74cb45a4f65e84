// patches, patchesStrategicMerge and patchesJson6902.
#include "cli/kustomize/steps.h"
#include "libs/api/patch/patch.h"
#include "libs/api/yaml/yaml.h"

namespace coxswain::cli::kustomize {
namespace {

namespace schema = api::schema;

// Kustomize's strategic merge is not that of the API server (libs/api/patch): the elements of the patch come
// first in a list, ports are told apart by their protocol, too, and `$patch: delete` removes a field.
Result<void> merge(Value& value, const Value& patch, const schema::Type* type, const schema::Field* field);

bool is_deletion(const Value& patch) { return patch.is_null() || patch.get_string("$patch") == "delete"; }

// A key that only one of the elements has does not tell them apart.
bool is_same_element(const Value& a, const Value& b, const schema::Field& list) {
  if (list.patch_merge_key.empty()) return a == b;
  if (a.find(list.patch_merge_key) == nullptr) return false;
  const auto agree = [&](std::string_view key) {
    return a.find(key) == nullptr || b.find(key) == nullptr || *a.find(key) == *b.find(key);
  };
  return agree(list.patch_merge_key) &&
         std::all_of(list.list_map_keys.begin(), list.list_map_keys.end(), agree);
}

Result<void> merge_list(Value& value, const json::Array& patch, const schema::Field* field) {
  const bool merges = field != nullptr && field->patch_merge;
  json::Array rest = merges && value.is_array() ? std::move(value.as_array()) : json::Array();
  json::Array out;
  for (const Value& change : patch) {
    if (change.find("$patch") != nullptr && change.as_object().size() == 1) {  // is about the whole list
      if (change.get_string("$patch") != "merge") rest.clear();
    } else if (!merges) {
      out.push_back(change);
    } else {
      if (!field->patch_merge_key.empty() && change.find(field->patch_merge_key) == nullptr)
        return wrong("an element of " + std::string(field->name) + " in the patch needs the field " +
                     std::string(field->patch_merge_key));
      Value element;
      const auto old = std::find_if(rest.begin(), rest.end(),
                                    [&](const Value& item) { return is_same_element(item, change, *field); });
      // A port that is named with its protocol keeps its place.
      if (old != rest.end() && !is_deletion(change) && field->list_map_keys.size() > 1 &&
          change.find(field->list_map_keys[1]) != nullptr) {
        COX_RETURN_IF_ERROR(merge(*old, change, field->type, nullptr));
        continue;
      }
      if (old != rest.end()) {
        element = std::move(*old);
        rest.erase(old);
      }
      if (is_deletion(change)) continue;
      COX_RETURN_IF_ERROR(merge(element, change, field->type, nullptr));
      out.push_back(std::move(element));
    }
  }
  std::move(rest.begin(), rest.end(), std::back_inserter(out));
  value = std::move(out);
  return {};
}

Result<void> merge(Value& value, const Value& patch, const schema::Type* type, const schema::Field* field) {
  if (patch.is_array()) return merge_list(value, patch.as_array(), field);
  if (!patch.is_object()) {
    value = patch;
    return {};
  }
  const std::string directive = patch.get_string("$patch", "merge");
  if (!is_one_of(directive, "merge replace")) return wrong("$patch must be merge, replace or delete");
  if (!value.is_object() || directive == "replace") value = Value::object();
  for (const auto& [key, change] : patch.as_object()) {
    if (key == "$patch") continue;
    if (key == "$retainKeys" || key.starts_with("$setElementOrder/") ||
        key.starts_with("$deleteFromPrimitiveList/"))
      return wrong("kustomize has no directive " + key + ": use a JSON patch");
    if (is_deletion(change) || (change.is_array() && change.as_array().size() == 1 &&
                                change.as_array()[0] == Value::object({{"$patch", "delete"}}))) {
      value.erase(key);
      continue;
    }
    const schema::Field* member = type == nullptr || key.empty() ? nullptr : type->find(key);
    const bool is_struct = member != nullptr && member->container == schema::Container::kOne;
    COX_RETURN_IF_ERROR(merge(value[key], change, is_struct ? member->type : nullptr, member));
  }
  return {};
}

// A resource that the patch deletes becomes null.
Result<void> merge_into(Resource& resource, Value patch, const Value& entry) {
  if (is_deletion(patch)) {
    resource.object = nullptr;
    return {};
  }
  const auto allows = [&](const char* option) {
    const Value* options = entry.find("options");
    if (options == nullptr || !options->get_bool(option)) return false;
    resource.remember_id();
    return true;
  };
  const Id id = resource.id();
  const Value* ns = resource.object.find_path({"metadata", "namespace"});
  patch.set("apiVersion", resource.object.get_string("apiVersion"));
  if (!allows("allowKindChange")) patch.set("kind", id.kind);
  if (!allows("allowNameChange")) patch["metadata"].set("name", id.name);
  patch["metadata"].set("namespace", ns == nullptr ? Value() : *ns);
  const schema::Resource* known = schema::find_kind(id.group, id.version, id.kind);
  COX_RETURN_IF_ERROR(merge(resource.object, patch, known == nullptr ? nullptr : known->type, nullptr));
  return check_object(resource.object);
}

Result<void> apply_operations(Resource& resource, const Value& operations) {
  resource.remember_id();
  auto patched = api::apply_json_patch(operations, resource.object);
  if (!patched.ok())
    return wrong("the JSON patch does not apply to " + resource.id().text() + ": " + patched.error().message);
  resource.object = *std::move(patched);
  return check_object(resource.object);
}

void remove_deleted(Resources& resources) {
  std::erase_if(resources, [](const Resource& resource) { return resource.object.is_null(); });
}

Result<void> apply_to_named(const Kustomization& k, const std::vector<Value>& patches, const Value& entry,
                            Resources& resources) {
  for (const Value& patch : patches) {
    COX_ASSIGN_OR_RETURN(Resource* const resource, find_resource(resources, Id::of(patch)));
    if (resource == nullptr)
      return wrong("no object matches the patch for " + Id::of(patch).text() +
                   ": check its name and namespace, or give it a `target`");
    COX_RETURN_IF_ERROR(k.pay_for(patch));
    COX_RETURN_IF_ERROR(merge_into(*resource, patch, entry));
    remove_deleted(resources);
  }
  return {};
}

Result<void> apply_entry(const Kustomization& k, const Value& entry, bool only_json, Resources& resources) {
  std::string text = entry.get_string("patch");
  if (text.empty() == entry.get_string("path").empty()) return wrong("give either `patch` or `path`");
  if (text.empty()) {
    COX_ASSIGN_OR_RETURN(text, k.read(entry.get_string("path")));
  }
  Value operations = yaml::parse(text).value_or({});
  std::vector<Value> patches;
  if (!operations.is_array()) {
    COX_ASSIGN_OR_RETURN(patches, parse_objects(text));
    if (only_json) return wrong("a JSON patch must be a list of operations");
  }
  const Value* selector = json::object_at(entry, "target");
  if (selector == nullptr && operations.is_array()) return wrong("a JSON patch needs a `target`");
  if (selector == nullptr) return apply_to_named(k, patches, entry, resources);
  if (!operations.is_array() && patches.size() != 1)
    return wrong("an entry with a `target` must have exactly one patch");
  COX_ASSIGN_OR_RETURN(const Target target, Target::parse(*selector));
  for (Resource& resource : resources) {
    if (!target.names(resource) || !target.matches_labels(resource)) continue;
    COX_RETURN_IF_ERROR(patches.empty() ? apply_operations(resource, operations)
                                        : merge_into(resource, patches[0], entry));
    COX_RETURN_IF_ERROR(k.pay_for(patches.empty() ? resource.object : patches[0]));  // `copy` can add much
  }
  remove_deleted(resources);
  return {};
}

Result<void> apply_entries(const Kustomization& k, const std::string& field, Resources& resources) {
  const json::Array& entries = json::list_at(k.fields, field);
  for (std::size_t i = 0; i < entries.size(); ++i) {
    Value entry = entries[i];
    // Such a text is a patch if it has several lines or is JSON, and otherwise the name of a file.
    if (entry.is_string())
      entry = Value::object(
          {{entry.as_string().find_first_of("\n{") == std::string::npos ? "path" : "patch", entry}});
    if (const auto applied = apply_entry(k, entry, field == "patchesJson6902", resources); !applied.ok())
      return wrong(field + "[" + std::to_string(i) + "]: " + applied.error().message);
  }
  return {};
}

}  // namespace

Result<void> apply_strategic_merge_patches(const Kustomization& k, Resources& resources) {
  return apply_entries(k, "patchesStrategicMerge", resources);
}

Result<void> apply_patches(const Kustomization& k, Resources& resources) {
  return apply_entries(k, "patches", resources);
}

Result<void> apply_json_patches(const Kustomization& k, Resources& resources) {
  return apply_entries(k, "patchesJson6902", resources);
}

}  // namespace coxswain::cli::kustomize
