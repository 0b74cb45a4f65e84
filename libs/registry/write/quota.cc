#include "libs/registry/write/quota.h"

#include <utility>

#include "libs/registry/write/admission.h"
#include "libs/registry/write/other_object.h"
#include "libs/registry/write/quota_charge.h"

namespace coxswain::registry {
namespace {

// A deletion or a status update must not fail because other writes keep changing the quota. After this many
// attempts it skips the quota, whose usage then stays too high until the controller recounts.
constexpr int kMostLenientAttempts = 16;

bool may_change_use(const Attempt& attempt, const api::QuotaKind& kind) {
  if (!attempt.resource().namespaced || !kind.counted()) return false;
  switch (attempt.operation.action) {
    case Action::kCreate:
      return true;
    case Action::kUpdate:
      return attempt.removes || kind.changes();
    case Action::kDelete:
      break;
  }
  return attempt.removes;
}

}  // namespace

api::ApiResult<void> charge_quotas(Attempt& attempt) {
  const Operation& operation = attempt.operation;
  const api::QuotaKind kind(operation.group, operation.resource);
  if (!may_change_use(attempt, kind)) return {};
  const bool strict = !attempt.removes && operation.subresource != "status";
  if (!strict && attempt.remembered.attempt > kMostLenientAttempts) return {};
  const api::ApiResult<ObjectList> quotas = list_objects(attempt, "", "resourcequotas");
  if (!quotas.ok()) {
    if (strict) return quotas.error();
    return {};
  }
  if (quotas->empty()) return {};
  const CountedWrite write(kind, operation.old, attempt.removes ? nullptr : &operation.object, strict,
                           attempt.call.now_unix_ms);
  for (const auto& quota : *quotas) {
    const std::string name = quota->get_string_path({"metadata", "name"});
    if (attempt.removes && operation.group.empty() && operation.resource == "resourcequotas" &&
        name == operation.name)
      continue;
    QuotaCharge charge = write.charge(*quota);
    if (!charge.refused.empty()) return refused(attempt, charge.refused);
    if (charge.used.is_null() || operation.dry_run) continue;
    json::Value changed = *quota;
    changed["status"].set("used", std::move(charge.used));
    change_too(attempt, "", "resourcequotas", changed);
  }
  return {};
}

}  // namespace coxswain::registry
