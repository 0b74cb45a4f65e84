#include "libs/registry/write/deletion.h"

#include "libs/common/json/members.h"

#include <algorithm>
#include <utility>

namespace coxswain::registry {
namespace {

constexpr std::string_view kOrphan = "orphan";
constexpr std::string_view kForeground = "foregroundDeletion";

// The propagation policy for the objects that this one owns. An earlier request may have decided it.
std::string propagation_of(const Strategy& strategy, const json::Value& object,
                           const std::string& requested) {
  if (!requested.empty() || !strategy.orphans_by_default) return requested;
  const json::Value* finalizers = object.find_path({"metadata", "finalizers"});
  if (finalizers == nullptr || !finalizers->is_array()) return "Orphan";
  for (const json::Value& finalizer : finalizers->as_array()) {
    if (finalizer == json::Value(kOrphan) || finalizer == json::Value(kForeground)) return requested;
  }
  return "Orphan";
}

json::Array finalizers_after(const json::Value& object, const std::string& propagation) {
  json::Array kept;
  for (const json::Value& finalizer : json::list_at_path(object, {"metadata", "finalizers"})) {
    const bool ours = finalizer == json::Value(kOrphan) || finalizer == json::Value(kForeground);
    if (!ours || propagation.empty()) kept.push_back(finalizer);
  }
  if (propagation == "Orphan") kept.push_back(kOrphan);
  if (propagation == "Foreground") kept.push_back(kForeground);
  return kept;
}

api::ApiResult<void> check_preconditions(const Attempt& attempt, const DeleteOptions& options) {
  const auto failed = [&](const char* what, const std::string& wanted, const std::string& found) {
    return api::conflict(attempt.call.group_resource(), attempt.operation.name,
                         std::string("Precondition failed: ") + what + " in precondition: " + wanted + ", " +
                             what + " in object meta: " + found);
  };
  const std::string uid = attempt.old.get_string_path({"metadata", "uid"});
  if (!options.precondition_uid.empty() && options.precondition_uid != uid)
    return failed("UID", options.precondition_uid, uid);
  const std::string revision = std::to_string(attempt.current->mod_revision);
  if (!options.precondition_revision.empty() && options.precondition_revision != revision)
    return failed("ResourceVersion", options.precondition_revision, revision);
  return {};
}

// Marks the object for deletion, or shortens its grace period.
void mark(Attempt& attempt, std::int64_t grace_seconds, json::Array finalizers) {
  const Strategy& strategy = attempt.strategy();
  json::Value& object = attempt.operation.object;
  json::Value& metadata = object["metadata"];
  const bool first = metadata.find("deletionTimestamp") == nullptr;
  if (first || grace_seconds < metadata.get_int("deletionGracePeriodSeconds")) {
    std::int64_t start_ms = attempt.call.now_unix_ms;
    if (!first) {
      std::int64_t deadline_ms = 0;
      if (parse_rfc3339(metadata.get_string("deletionTimestamp"), &deadline_ms)) {
        start_ms = deadline_ms - metadata.get_int("deletionGracePeriodSeconds") * 1000;
      }
    }
    metadata.set("deletionTimestamp", format_rfc3339(start_ms + grace_seconds * 1000));
    metadata.set("deletionGracePeriodSeconds", grace_seconds);
    if (first && strategy.has_generation) metadata.set("generation", metadata.get_int("generation") + 1);
  }
  if (finalizers.empty()) {
    metadata.erase("finalizers");
  } else {
    metadata.set("finalizers", std::move(finalizers));
  }
  if (first && strategy.on_terminating != nullptr) strategy.on_terminating(attempt.call.context(), object);
}

api::ApiResult<void> decode(Attempt& attempt, const DeleteOptions& options) {
  COX_RETURN_IF_ERROR(read_old(attempt));
  const Strategy& strategy = attempt.strategy();
  json::Value& object = attempt.operation.object;
  object = attempt.old;
  if (strategy.forbids_deletion != nullptr) {
    if (const char* why = strategy.forbids_deletion(object))
      return api::forbidden(attempt.call.group_resource(), attempt.operation.name, why);
  }
  COX_RETURN_IF_ERROR(check_preconditions(attempt, options));
  std::int64_t grace_seconds = 0;
  if (strategy.grace_period_seconds != nullptr) {
    grace_seconds = std::clamp<std::int64_t>(
        strategy.grace_period_seconds(object, options.grace_period_seconds), 0, kMaxGraceSeconds);
    // A repeated deletion without gracePeriodSeconds keeps the current grace period.
    if (grace_seconds > 0 && !options.grace_period_seconds)
      grace_seconds = std::max(grace_seconds, object["metadata"].get_int("deletionGracePeriodSeconds"));
  }
  json::Array finalizers = finalizers_after(object, propagation_of(strategy, object, options.propagation));
  const bool held =
      !finalizers.empty() || (strategy.may_be_removed != nullptr && !strategy.may_be_removed(object));
  attempt.removes = grace_seconds == 0 && !held;
  // Controllers expect a deletionTimestamp in the last state of a pod, even if it is removed at once.
  if (attempt.removes && strategy.grace_period_seconds == nullptr) {
    if (json::Value* metadata = object.find("metadata")) metadata->erase("finalizers");
  } else {
    mark(attempt, grace_seconds, std::move(finalizers));
  }
  return {};
}

}  // namespace

Write deletion_of(const CallPtr& call, const DeleteOptions& options) {
  Write write = write_of(call, Action::kDelete);
  write.rules = Rules::kOwn;
  write.dry_run = options.dry_run;
  write.decode = [options](Attempt& attempt) { return decode(attempt, options); };
  return write;
}

bool advances_deletion(const json::Value& before, const json::Value& now) {
  const auto is_marked = [](const json::Value& object) {
    return object.find_path({"metadata", "deletionTimestamp"}) != nullptr;
  };
  const auto finalizers = [](const json::Value& object) {
    return json::list_at_path(object, {"metadata", "finalizers"}).size();
  };
  // Only the removal of the last few finalizers counts, because an object can have thousands, and each
  // removal writes the whole object to disk.
  constexpr std::size_t kLastFinalizers = 8;
  if (!is_marked(now)) return false;
  const auto grace = [](const json::Value& object) {
    return object.find("metadata")->get_int("deletionGracePeriodSeconds");
  };
  if (!is_marked(before) || (grace(before) > 0 && grace(now) == 0)) return true;
  return finalizers(now) < std::min(finalizers(before), kLastFinalizers);
}

api::ApiResult<void> put_successor(Attempt& attempt) {
  const Strategy& strategy = attempt.strategy();
  Operation& operation = attempt.operation;
  if (!attempt.removes || operation.dry_run || strategy.successor == nullptr) return {};
  json::Value successor = strategy.successor(operation.object);
  if (successor.is_null()) return {};
  successor["metadata"].set("uid", make_uuid(attempt.call.core.random));
  successor["metadata"].set("creationTimestamp", format_rfc3339(attempt.call.now_unix_ms));
  attempt.replaced = std::exchange(operation.object, std::move(successor));
  attempt.removes = false;
  return {};
}

bool nothing_holds(const Strategy& strategy, const json::Value& object) {
  const json::Value* metadata = object.find("metadata");
  if (metadata == nullptr || metadata->find("deletionTimestamp") == nullptr ||
      metadata->get_int("deletionGracePeriodSeconds") != 0) {
    return false;
  }
  if (!json::list_at(*metadata, "finalizers").empty()) return false;
  return strategy.may_be_removed == nullptr || strategy.may_be_removed(object);
}

}  // namespace coxswain::registry
