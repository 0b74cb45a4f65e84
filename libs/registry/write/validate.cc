#include "libs/registry/write/validate.h"

#include <algorithm>
#include <string_view>

#include "libs/common/base/text_map.h"
#include "libs/common/json/members.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/documents/entry_limit.h"
#include "libs/registry/documents/metadata_rules.h"
#include "libs/registry/documents/schema_walk.h"
#include "libs/registry/system/service_cidrs.h"
#include "libs/registry/validation/address_fields.h"
#include "libs/registry/validation/stored_mistakes.h"
#include "libs/registry/write/admission.h"
#include "libs/registry/write/claims.h"
#include "libs/registry/write/defaults.h"
#include "libs/registry/write/deletion.h"

namespace coxswain::registry {
namespace {

// An object that is being deleted gets no more finalizers. A duplicate of an existing finalizer counts as
// new, because it could take the space that is reserved for the finalizer of a deletion (commit.cc).
void check_finalizers(const json::Value& old, const json::Value& object, Causes& causes) {
  if (old.find_path({"metadata", "deletionTimestamp"}) == nullptr) return;
  TextViewMap<int> known;
  for (const json::Value& finalizer : json::list_at_path(old, {"metadata", "finalizers"})) {
    if (finalizer.is_string()) ++known[finalizer.as_string()];
  }
  const auto is_known = [&](std::string_view name) {
    const auto found = known.find(name);
    return found != known.end() && found->second-- > 0;
  };
  for (const json::Value& finalizer : json::list_at_path(object, {"metadata", "finalizers"})) {
    if (!finalizer.is_string() || is_known(finalizer.as_string())) continue;
    if (causes.full()) {
      causes.count_one();
      continue;
    }
    causes.push_back({"FieldValueForbidden",
                      "Forbidden: no new finalizers can be added if the object is being deleted, found new "
                      "finalizers []string{\"" +
                          finalizer.as_string() + "\"}",
                      "metadata.finalizers"});
  }
}

// Whether two objects are equal, ignoring the member `name`.
bool same_without(std::string_view name, const json::Value& a, const json::Value& b) {
  const auto counts = [name](const json::Member& member) { return member.first != name; };
  const json::Object& left = a.as_object();
  const json::Object& right = b.as_object();
  return std::count_if(left.begin(), left.end(), counts) ==
             std::count_if(right.begin(), right.end(), counts) &&
         std::all_of(left.begin(), left.end(), [&](const json::Member& member) {
           const json::Value* other = right.find(member.first);
           return !counts(member) || (other != nullptr && *other == member.second);
         });
}

// Whether the write only removes finalizers from an object that is being deleted. Validation is skipped then,
// because some rules refuse an object that is already stored, which could then never be removed.
bool only_frees(const Attempt& attempt) {
  const json::Value& old = attempt.old;
  const json::Value& object = attempt.operation.object;
  if (attempt.operation.old == nullptr || !attempt.causes.empty() || !advances_deletion(old, object))
    return false;
  Causes added;
  check_finalizers(old, object, added);
  return added.empty() && same_without("metadata", old, object) &&
         same_without("finalizers", *old.find("metadata"), *object.find("metadata"));
}

void run_strategy(const Attempt& attempt, const Context& context, const json::Value& object, Causes& causes) {
  const Strategy& strategy = attempt.strategy();
  const json::Value* old = attempt.operation.old;
  if (attempt.rules == Rules::kStatus) {
    if (strategy.validate_status_update != nullptr)
      strategy.validate_status_update(context, *old, object, causes);
  } else if (old != nullptr && strategy.validate_update != nullptr) {
    strategy.validate_update(context, *old, object, causes);
  } else if (strategy.validate_create != nullptr) {
    strategy.validate_create(context, object, causes);
  }
}

// An earlier release may have stored an object that breaks a newer rule. That must not block its updates.
// Subresources such as `resize` are excluded, because their rules deliberately refuse some stored objects.
void forgive_stored_mistakes(const Attempt& attempt, Causes& causes) {
  if (causes.empty() || attempt.operation.old == nullptr) return;
  if (attempt.rules != Rules::kStatus && !attempt.operation.subresource.empty()) return;
  Causes stored;
  check_metadata(attempt.resource(), attempt.strategy(), attempt.old, stored);
  if (!attempt.resource().custom) {
    Context silent = attempt.call.context();
    silent.warnings = nullptr;
    run_strategy(attempt, silent, attempt.old, stored);
  }
  causes = without_stored_mistakes(std::move(causes), stored);
}

void run_rules_of_kind(const Attempt& attempt, const Context& context, Causes& causes) {
  const Strategy& strategy = attempt.strategy();
  const json::Value* old = attempt.operation.old;
  const json::Value& object = attempt.operation.object;
  Warnings& warnings = attempt.call.warnings;
  const bool is_status = attempt.rules == Rules::kStatus;
  if (const CustomKind* kind = custom_kind(attempt.resource()))
    return kind->check(old, object, is_status, causes, warnings);
  run_strategy(attempt, context, object, causes);
  forgive_stored_mistakes(attempt, causes);
  if (!causes.empty()) return;
  FieldErrors errors(causes);
  validate_address_fields(is_status ? strategy.status_address_fields : strategy.address_fields, "", old,
                          object, errors, warnings);
  if (is_status) return;
  validate_pod_addresses(attempt.resource().kind, old, object, errors, warnings);
  if (causes.empty() && strategy.warn != nullptr) strategy.warn(old, object, warnings);
}

// Whether the object is a request body whose types were checked when it was decoded, and that only the
// server's own code has changed since.
bool has_checked_types(const Attempt& attempt) {
  const RequestInfo& info = attempt.call.info;
  const bool may_be_mutated = attempt.is_shown && attempt.seen->has_mutating_objects.value_or(true);
  return info.verb == "create" && info.subresource.empty() && !may_be_mutated && !attempt.resource().custom;
}

api::ApiResult<void> check_object(Attempt& attempt) {
  if (only_frees(attempt)) return {};
  Causes& causes = attempt.causes;
  const json::Value& object = attempt.operation.object;
  check_metadata(attempt.resource(), attempt.strategy(), object, causes);
  forgive_stored_mistakes(attempt, causes);
  check_entry_limit(*attempt.resource().type, attempt.operation.old, object, attempt.rules == Rules::kStatus,
                    causes);
  if (!has_checked_types(attempt)) check_schema(*attempt.resource().type, object, causes);
  if (attempt.operation.old != nullptr) check_finalizers(attempt.old, object, causes);
  if (causes.empty() && attempt.rules == Rules::kObject) COX_RETURN_IF_ERROR(allocate(attempt));
  ServiceCidrs cidrs;
  if (attempt.strategy().allocate != nullptr) {
    COX_ASSIGN_OR_RETURN(cidrs, read_service_cidrs(attempt.call.core));
  }
  Context context = attempt.call.context();
  context.service_cidrs = cidrs.all;
  run_rules_of_kind(attempt, context, causes);
  if (!causes.empty()) return invalid_object(attempt, std::move(causes));
  return {};
}

}  // namespace

api::ApiResult<void> validate(Attempt& attempt) {
  if (attempt.rules != Rules::kOwn) COX_RETURN_IF_ERROR(check_object(attempt));
  count_generation(attempt);  // policies compare the generations to see whether the spec changes
  return run_validating_plugins(attempt);
}

}  // namespace coxswain::registry
