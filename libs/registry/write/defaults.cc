#include "libs/registry/write/defaults.h"

#include <algorithm>

#include "libs/common/base/text_map.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/identity.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/documents/incoming_object.h"
#include "libs/registry/documents/zero_structs.h"
#include "libs/registry/kinds/object_parts.h"
#include "libs/registry/request/admit_request.h"
#include "libs/registry/validation/field_errors.h"
#include "libs/registry/write/admission.h"
#include "libs/registry/write/managers.h"

namespace coxswain::registry {
namespace {

void copy_member(const json::Value& from, json::Value& to, std::string_view key) {
  const json::Value* value = from.find(key);
  if (value == nullptr) {
    to.erase(key);
  } else {
    to.set(key, *value);
  }
}

// --- new objects -----------------------------------------------------------------------------------

void prepare_new(Attempt& attempt) {
  const Context context = attempt.call.context();
  if (attempt.strategy().prepare_create != nullptr)
    attempt.strategy().prepare_create(context, attempt.operation.object);
  if (attempt.strategy().missing_effect == nullptr || context.warnings == nullptr) return;
  context.warnings->push_back("Coxswain stores this " + std::string(attempt.resource().kind) +
                              ", but does not act on it yet: " + attempt.strategy().missing_effect);
}

bool is_prepared_late(const Attempt& attempt) {
  const auto is_late = attempt.strategy().prepares_after_mutation;
  return attempt.is_shown || (is_late != nullptr && is_late(attempt.operation.object));
}

// Removes the status of a new custom object whose kind has that subresource. Returns whether it had one.
bool drop_new_status(Attempt& attempt) {
  const CustomKind* kind = custom_kind(attempt.resource());
  json::Value& object = attempt.operation.object;
  if (kind == nullptr || !kind->has_status || attempt.operation.action != Action::kCreate ||
      object.find("status") == nullptr)
    return false;
  object.erase("status");
  return true;
}

void drop_fields_of_server(json::Value& metadata) {
  for (const char* member :
       {"selfLink", "deletionTimestamp", "deletionGracePeriodSeconds", "resourceVersion"})
    metadata.erase(member);
}

void complete_new(Attempt& attempt) {
  Call& call = attempt.call;
  json::Value& metadata = attempt.operation.object["metadata"];
  Remembered& remembered = attempt.remembered;
  if (remembered.uid.empty()) remembered.uid = make_uuid(call.core.random);
  metadata.set("uid", remembered.uid);
  metadata.set("creationTimestamp", format_rfc3339(call.now_unix_ms));
  if (attempt.strategy().has_generation) metadata.set("generation", 1);
  const std::string prefix = metadata.get_string("generateName");
  if (metadata.get_string("name").empty() && !prefix.empty()) {
    if (remembered.name_suffix.empty()) remembered.name_suffix = make_name_suffix(call.core.random);
    // Leaves room for the suffix within 63 characters.
    metadata.set("name", std::string(utf8_start(prefix, 58)) + remembered.name_suffix);
  }
  attempt.operation.name = metadata.get_string("name");
  if (!is_prepared_late(attempt)) return prepare_new(attempt);
  // The name label of a namespace is a default. With a forged one, a client could evade a namespaceSelector.
  if (!remembered.name_suffix.empty())
    apply_defaults(attempt.resource(), attempt.strategy(), attempt.operation.object);
}

// --- changed objects -------------------------------------------------------------------------------

// The uid and the fields of a deletion may be omitted, but not changed. An object that is being deleted keeps
// its deletionTimestamp, whatever a client sends. A different creationTimestamp is ignored, because users
// apply files that were saved from an object that they have since deleted.
void check_unchanged(const json::Value& old, const json::Value& object, Causes& causes) {
  for (const char* member : {"uid", "deletionTimestamp"}) {
    const std::string now = object.get_string_path({"metadata", member});
    const std::string before = old.get_string_path({"metadata", member});
    if (now.empty() || now == before || (member == std::string_view("deletionTimestamp") && !before.empty()))
      continue;
    FieldErrors(causes).invalid(std::string("metadata.") + member, now, "field is immutable");
  }
  if (const json::Value* grace = object.find_path({"metadata", "deletionGracePeriodSeconds"}))
    FieldErrors(causes).immutable("metadata.deletionGracePeriodSeconds",
                                  old.find_path({"metadata", "deletionGracePeriodSeconds"}), grace);
}

// Members that only the server sets keep their old values.
void restore_metadata(const json::Value& old, json::Value& object) {
  const json::Value* before = old.find("metadata");
  json::Value& metadata = object["metadata"];
  if (!metadata.is_object()) metadata = json::Value::object();
  for (const char* key : {"name", "namespace", "uid", "creationTimestamp", "deletionTimestamp",
                          "deletionGracePeriodSeconds", "generation", "resourceVersion"}) {
    copy_member(*before, metadata, key);
  }
  metadata.erase("selfLink");
}

// A status update changes only the status, labels, annotations and finalizers. With `keeps_metadata`, it
// changes only the status.
json::Value status_update(const json::Value& old, json::Value object, bool keeps_metadata) {
  // No part of a large object may be in memory three times (decision 0086).
  object.as_object().erase_if(
      [](const json::Member& member) { return member.first != "metadata" && member.first != "status"; });
  json::Value result = json::Value::object();
  result.as_object().reserve(old.as_object().size() + 1);
  for (const auto& [name, value] : old.as_object())
    result.as_object().append(name, name == "status" ? json::Value() : value);
  if (json::Value* status = object.find("status"))
    result.set("status", std::move(*status));
  else
    result.erase("status");
  json::Value& metadata = result["metadata"];
  if (const json::Value* from = object.find("metadata"); from != nullptr && !keeps_metadata) {
    for (const char* key : {"labels", "annotations", "finalizers"}) copy_member(*from, metadata, key);
  }
  return result;
}

bool has_status_subresource(const api::schema::Resource& resource) {
  return std::ranges::contains(resource.subresources, "status");
}

api::ApiResult<void> complete_changed(Attempt& attempt) {
  const json::Value& old = attempt.old;
  json::Value& object = attempt.operation.object;
  const Strategy& strategy = attempt.strategy();
  // Kubernetes ignores a deletionTimestamp in a write to the status of a pod, or of a kind whose status
  // writes cannot change the metadata.
  if (attempt.rules == Rules::kStatus &&
      (strategy.grace_period_seconds != nullptr || attempt.status_keeps_metadata())) {
    if (json::Value* metadata = object.find("metadata"); metadata != nullptr && metadata->is_object())
      metadata->erase("deletionTimestamp");
  }
  check_unchanged(old, object, attempt.causes);
  restore_metadata(old, object);
  const Context context = attempt.call.context();
  if (attempt.rules == Rules::kStatus) {
    object = status_update(old, std::move(object), attempt.status_keeps_metadata());
    if (strategy.prepare_status_update != nullptr) strategy.prepare_status_update(context, old, object);
    return {};
  }
  if (has_status_subresource(attempt.resource())) copy_member(old, object, "status");
  if (strategy.prepare_update != nullptr) strategy.prepare_update(context, old, object);
  return {};
}

// --- generation ------------------------------------------------------------------------------------

bool same_spec(const json::Value& a, const json::Value& b, bool with_status) {
  const auto counts = [with_status](const json::Member& member) {
    return member.first != "metadata" && (with_status || member.first != "status");
  };
  const json::Object& left = a.as_object();
  const json::Object& right = b.as_object();
  if (std::count_if(left.begin(), left.end(), counts) != std::count_if(right.begin(), right.end(), counts))
    return false;
  return std::all_of(left.begin(), left.end(), [&](const json::Member& member) {
    const json::Value* other = right.find(member.first);
    return !counts(member) || (other != nullptr && *other == member.second);
  });
}

bool same_in_metadata(const json::Value& a, const json::Value& b, const char* map) {
  return map == nullptr || part_of(part_of(a, "metadata"), map) == part_of(part_of(b, "metadata"), map);
}

// --- the step --------------------------------------------------------------------------------------

// Kubernetes checks the result of a patch only after admission, and its warning says so.
void drop_repeated_owners(Attempt& attempt, bool is_before_admission) {
  constexpr std::size_t kMostShownBytes = 512;
  json::Value* owners = attempt.operation.object.find_path({"metadata", "ownerReferences"});
  if (owners == nullptr || !owners->is_array() || owners->as_array().size() < 2) return;
  TextSet seen;
  std::string uids;
  const auto is_repeated = [&](const json::Value& owner) {
    std::string identity;
    json::write_identity(owner, identity);
    if (seen.insert(std::move(identity)).second) return false;
    if (uids.size() < kMostShownBytes)
      uids.append(uids.empty() ? "" : ", ").append(utf8_start(owner.get_string("uid"), kMostShownBytes));
    return true;
  };
  if (std::erase_if(owners->as_array(), is_repeated) == 0) return;
  // The warning keeps the text of Kubernetes, because programs filter it.
  attempt.call.warnings.push_back(
      std::string(".metadata.ownerReferences contains duplicate entries") +
      (is_before_admission ? "" : " after mutating admission happens") +
      "; API server dedups owner references in 1.20+, and may reject such requests as early as 1.24; please "
      "fix your requests; duplicate UID(s) observed: " +
      uids);
}

api::ApiResult<void> fill_in(Attempt& attempt, bool is_from_client) {
  if (attempt.rules == Rules::kOwn) return {};
  json::Value& object = attempt.operation.object;
  COX_RETURN_IF_ERROR(take_managed_fields(attempt));
  // The patch of a webhook may refer to the status that the client has sent.
  if (!attempt.is_shown) drop_new_status(attempt);
  const bool has_rounded = apply_defaults(attempt.resource(), attempt.strategy(), object);
  drop_repeated_owners(attempt, is_from_client && attempt.call.info.verb != "patch");
  // The field manager owns defaulted fields. It does not own fields that the server adds to a new object, or
  // fields that the request may not change.
  if (attempt.operation.action == Action::kCreate) {
    drop_fields_of_server(object["metadata"]);
    if (is_from_client) COX_RETURN_IF_ERROR(record_manager(attempt));
    complete_new(attempt);
  } else {
    // An earlier release may have stored other zero values or finer quantities, which must not count as
    // changes.
    if (omit_empty_fields(*attempt.resource().type, attempt.old) || has_rounded)
      apply_defaults(attempt.resource(), attempt.strategy(), attempt.old);
    add_zero_structs(*attempt.resource().type, attempt.old);
    COX_RETURN_IF_ERROR(complete_changed(attempt));
    if (is_from_client) COX_RETURN_IF_ERROR(record_manager(attempt));
  }
  add_zero_structs(*attempt.resource().type, object);
  return {};
}

}  // namespace

api::ApiResult<void> set_defaults(Attempt& attempt) {
  attempt.is_shown =
      !is_admitted_as_request(attempt.call) && has_configured_admission(attempt.call, attempt.seen);
  return fill_in(attempt, true);
}

api::ApiResult<void> set_defaults_again(Attempt& attempt) { return fill_in(attempt, false); }

void prepare_after_mutation(Attempt& attempt) {
  if (attempt.operation.action != Action::kCreate || !is_prepared_late(attempt)) return;
  // The schema may have a default for the status.
  if (drop_new_status(attempt))
    apply_defaults(attempt.resource(), attempt.strategy(), attempt.operation.object);
  prepare_new(attempt);
  add_zero_structs(*attempt.resource().type, attempt.operation.object);
}

void count_generation(Attempt& attempt) {
  const Strategy& strategy = attempt.strategy();
  if (!strategy.has_generation || attempt.rules != Rules::kObject || attempt.operation.old == nullptr) return;
  const json::Value& old = attempt.old;
  json::Value& object = attempt.operation.object;
  const CustomKind* kind = custom_kind(attempt.resource());
  if (same_in_metadata(old, object, strategy.generation_of_metadata) &&
      same_spec(old, object, kind != nullptr && !kind->has_status))
    return;
  object["metadata"].set("generation", old.find("metadata")->get_int("generation") + 1);
}

}  // namespace coxswain::registry
