#include "cli/apply/field_changes.h"

#include <algorithm>
#include <map>

#include "cli/apply_patch.h"
#include "cli/change.h"
#include "libs/api/meta/quantity.h"
#include "libs/api/patch/difference.h"
#include "libs/api/rules/field_paths.h"
#include "libs/common/json/members.h"
#include "libs/common/json/paths.h"

namespace coxswain::cli {
namespace {

using FieldChanges = std::vector<FieldChange>;
using json::member_or_null;

// An object with the members or elements of `value`, under their steps of a path. Null for a plain value.
json::Value parts_of_value(const json::Value& value) {
  json::Value parts;
  if (value.is_object())
    for (const auto& [name, member] : value.as_object()) parts.set(api::step_to_member(name, false), member);
  if (!value.is_array() || !std::ranges::all_of(value.as_array(), &json::Value::is_object)) return parts;
  const std::vector<std::string> steps = api::steps_to_items(value.as_array());
  for (std::size_t i = 0; i < steps.size(); ++i) parts.set(steps[i], value.as_array()[i]);
  return parts;
}

bool is_empty_value(const json::Value& value) {
  return value.is_null() || value == json::Value::object() || value == json::Value::array();
}

void add_changes(const std::string& path, const json::Value& before, const json::Value& after,
                 FieldChanges& out) {
  if (before == after) return;
  const json::Value old_parts = parts_of_value(before), new_parts = parts_of_value(after);
  if ((old_parts.is_null() && !is_empty_value(before)) || (new_parts.is_null() && !is_empty_value(after)) ||
      (old_parts.is_null() && new_parts.is_null()))
    return out.push_back({path.substr(path.starts_with('.') ? 1 : 0), before, after});
  if (old_parts.is_object())
    for (const auto& [step, part] : old_parts.as_object())
      add_changes(path + step, part, member_or_null(new_parts, step), out);
  if (new_parts.is_object())
    for (const auto& [step, part] : new_parts.as_object())
      if (old_parts.find(step) == nullptr) add_changes(path + step, {}, part, out);
}

bool is_same_quantity(const json::Value& a, const json::Value& b) {
  const auto parse = [](const json::Value& value) {
    return api::Quantity::parse(value.is_string() ? value.as_string() : json::write(value));
  };
  const auto first = parse(a), second = parse(b);
  return first.ok() && second.ok() && *first == *second;
}

// Finds a list element in a set of fields, where its name is k:{"name":"web"}.
const json::Value& owned_element(const json::Value& owned, const json::Value& element) {
  if (owned.is_object()) {
    for (const auto& [name, fields] : owned.as_object()) {
      const json::Value key =
          name.starts_with("k:") ? json::parse(name.substr(2)).value_or({}) : json::Value();
      const auto is_in_element = [&](const json::Member& part) {
        return member_or_null(element, part.first) == part.second;
      };
      if (key.is_object() && std::ranges::all_of(key.as_object(), is_in_element)) return fields;
    }
  }
  return member_or_null(owned, "v:" + json::write(element));
}

void add_unowned(const std::string& path, const json::Value& sent, const json::Value& result,
                 const json::Value& owned, FieldChanges& out) {
  if (result.is_object()) {
    for (const auto& [name, value] : result.as_object())
      add_unowned(path + api::step_to_member(name, false), member_or_null(sent, name), value,
                  member_or_null(owned, "f:" + name), out);
    return;
  }
  const json::Value parts = parts_of_value(result), sent_parts = parts_of_value(sent);
  if (parts.is_null()) {
    if (sent.is_null() && owned.is_null() && !is_empty_value(result) && result != "")
      out.push_back({path.substr(1), {}, result});
    return;
  }
  if (sent.is_null() && owned == json::Value::object()) return;  // the whole list is a default
  for (const auto& [step, element] : parts.as_object()) {
    const json::Value &given = member_or_null(sent_parts, step), &fields = owned_element(owned, element);
    if (!fields.is_null())
      add_unowned(path + step, given, element, fields, out);
    else if (given.is_null())
      out.push_back({path.substr(1) + step, {}, element});
  }
}

// Each text is a part of PATH=VALUE.
constexpr std::string_view kUsualAdditions[] = {"kube-api-access-",
                                                "node.kubernetes.io/not-ready",
                                                "node.kubernetes.io/unreachable",
                                                "spec.priority=0",
                                                "=\"PreemptLowerPriority\"",
                                                "spec.serviceAccountName=\"default\"",
                                                "spec.serviceAccount=",
                                                "spec.clusterIP",
                                                "spec.ipFamil",
                                                ".nodePort=",
                                                "controller-uid",
                                                "job-name",
                                                "deprecated.daemonset.template.generation",
                                                "spec.finalizers=",
                                                "kubernetes.io/metadata.name",
                                                "-protection\"]"};

// The union of two sets of fields. A field without members is {}; with members, it has the member ".".
void unite_fields(json::Value& fields, const json::Value& more) {
  if (!more.is_object()) return;
  if (!fields.is_object()) {
    fields = more;
    return;
  }
  if (fields.as_object().empty() != more.as_object().empty()) fields.set(".", json::Value::object());
  for (const auto& [name, below] : more.as_object()) unite_fields(fields[name], below);
}

bool drop_reverted_fields(json::Value& patch, const json::Value& after, const json::Value& live) {
  bool is_untouched = true;
  std::vector<std::string> done;
  for (auto& [name, wanted] : patch.as_object()) {
    const json::Value &written = member_or_null(after, name), &now = member_or_null(live, name);
    // Others may have added members to an object that the write has made.
    if (wanted.is_null() && written.is_object() && now.is_object() && written != now)
      wanted = api::merge_patch_between(written, json::Value::object());
    if (wanted.is_object() && now.is_object() && (written.is_object() || wanted != now)) {
      is_untouched &= drop_reverted_fields(wanted, written, now);
      if (wanted.as_object().empty()) done.push_back(name);
    } else if (wanted == now) {
      done.push_back(name);
    } else {
      is_untouched &= written == now;
    }
  }
  for (const std::string& name : done) patch.erase(name);
  return is_untouched;
}

}  // namespace

json::Value without_bookkeeping(json::Value object) {
  remove_noise(object);
  if (json::Value* metadata = object.find("metadata")) metadata->erase("creationTimestamp");
  return object;
}

FieldChanges field_changes(const json::Value& before, const json::Value& after) {
  FieldChanges changes;
  add_changes("", without_bookkeeping(before), without_bookkeeping(after), changes);
  return changes;
}

std::vector<std::string> contested_fields(const FieldChanges& a, const FieldChanges& b) {
  std::map<std::string_view, const json::Value*> results;
  for (const FieldChange& change : a) results.emplace(change.path, &change.after);
  std::vector<std::string> paths;
  for (const FieldChange& change : b) {
    const auto other = results.find(change.path);
    if (other != results.end() && *other->second != change.after) paths.push_back(change.path);
  }
  return paths;
}

FieldChanges replaced_by_server(const json::Value& sent, const json::Value& result) {
  FieldChanges changes = field_changes(sent, result);
  std::erase_if(changes, [](const FieldChange& change) {
    const json::Value& given = change.before;
    // The server does not store zero values, and treats most of them as missing.
    if (is_empty_value(given) || given == "" || (change.after.is_null() && (given == 0 || given == false)))
      return true;
    return change.path.starts_with("status") || change.path.starts_with("stringData") ||
           is_same_quantity(given, change.after);
  });
  return changes;
}

FieldChanges added_by_admission(const json::Value& sent, const json::Value& result) {
  json::Value owned, object = without_bookkeeping(result);
  for (const json::Value& entry : json::list_at_path(result, {"metadata", "managedFields"}))
    unite_fields(owned, member_or_null(entry, "fieldsV1"));
  FieldChanges changes;
  if (owned.is_null()) return changes;
  object.erase("status");
  member_at(object, {"metadata"}).erase("name");
  add_unowned("", sent, object, owned, changes);
  std::erase_if(changes, [](const FieldChange& change) {
    const std::string text = change.path + "=" + json::write(change.after);
    return std::ranges::any_of(kUsualAdditions, [&](std::string_view part) { return text.contains(part); });
  });
  return changes;
}

void mask_secret_values(json::Value& before, json::Value& after) {
  const json::Value& known = before.is_null() ? after : before;
  if (known.get_string("kind") != "Secret" || known.get_string("apiVersion") != "v1") return;
  const json::Value old_data = member_or_null(before, "data"), new_data = member_or_null(after, "data");
  const auto mask = [](json::Value& secret, const json::Value& others, const char* if_different) {
    if (json::Value* applied = secret.find_path({"metadata", "annotations", kLastApplied})) *applied = "***";
    json::Value* data = secret.find("data");
    if (data == nullptr || !data->is_object()) return;
    for (auto& [key, value] : data->as_object()) {
      const json::Value* other = others.find(key);
      value = other != nullptr && *other != value ? if_different : "***";
    }
  };
  mask(before, new_data, "*** (before)");
  mask(after, old_data, "*** (after)");
}

Result<json::Value> reverting_patch(const json::Value& before, const json::Value& after,
                                    const json::Value& live) {
  const auto writable = [](json::Value object) {
    object.erase("status");
    for (const char* field : {"resourceVersion", "generation", "managedFields"})
      member_at(object, {"metadata"}).erase(field);
    return object;
  };
  json::Value patch = api::merge_patch_between(writable(after), writable(before));
  if (drop_reverted_fields(patch, after, live)) return patch;
  return make_error(ErrorCode::kConflict, "another client has changed the same fields meanwhile");
}

json::Value with_client_side_fields(const json::Value& object, const std::string& manager) {
  const std::string annotation = "f:" + std::string(kLastApplied), version = object.get_string("apiVersion");
  json::Value taken, kept = json::Value::array();
  for (const json::Value& entry : json::list_at_path(object, {"metadata", "managedFields"})) {
    if (entry.get_string("operation") == "Update" && entry.get_string("apiVersion") == version &&
        entry.find_path({"fieldsV1", "f:metadata", "f:annotations", annotation}) != nullptr)
      unite_fields(taken, *entry.find("fieldsV1"));
    else
      kept.push_back(entry);
  }
  const auto own = std::ranges::find_if(kept.as_array(), [&](const json::Value& entry) {
    return entry.get_string("manager") == manager && entry.get_string("operation") == "Apply" &&
           entry.find("subresource") == nullptr;
  });
  if (taken.is_null() || own == kept.as_array().end()) return {};
  unite_fields(member_at(*own, {"fieldsV1"}), taken);
  if (manager != "kubectl") return kept;
  // The server keeps the annotation up to date for this manager, so that client-side applies can continue.
  json::Value keeper = *own;
  keeper.set("manager", "kubectl-last-applied");
  keeper.erase("fieldsV1");
  member_at(keeper, {"fieldsV1", "f:metadata", "f:annotations", annotation});
  kept.push_back(std::move(keeper));
  return kept;
}

}  // namespace coxswain::cli
