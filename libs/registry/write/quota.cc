#include "libs/registry/write/quota.h"

#include <utility>

#include "libs/common/base/strings.h"
#include "libs/registry/write/admission.h"
#include "libs/registry/write/other_object.h"
#include "libs/registry/write/quota_charge.h"

namespace coxswain::registry {
namespace {

// A deletion or a status update must not fail because other writes keep changing the quota. After this many
// attempts it skips the quota, whose usage then stays too high until the controller recounts.
constexpr int kMostLenientAttempts = 16;
// Each pipelined write queues a copy of its quotas. With large ones, tiny requests could fill the store's
// queue.
constexpr std::size_t kMostPipelinedQuotaBytes = 32 * 1024;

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

std::string key_of_quota(const Attempt& attempt, const json::Value& quota) {
  return object_key(*attempt.call.catalogue->find("", "resourcequotas")->resource, attempt.operation.ns,
                    quota.get_string_path({"metadata", "name"}));
}

// A write on a worker may be expensive, so it must not hold a lock that I/O threads wait for. A locked quota
// means that a client keeps losing the race to change it.
bool fits_pipeline(const Attempt& attempt, const store::Pipeline& pipeline, const ObjectList& quotas) {
  if (attempt.call.on_worker || attempt.changes_others || quotas.size() > QuotaPipeline::kMostQuotas ||
      !pipeline.can_pipeline(attempt.key()))
    return false;
  Core& core = attempt.call.core;
  std::size_t bytes = 0;
  for (const auto& quota : quotas) {
    const std::string key = key_of_quota(attempt, *quota);
    const Result<store::EntryPtr> entry = core.store.get(key);
    if (!entry.ok() || core.turns.is_held(key) || !pipeline.can_pipeline(key)) return false;
    bytes += (*entry)->value.size();
  }
  return bytes <= kMostPipelinedQuotaBytes;
}

// `pipelined` may be null.
api::ApiResult<void> charge_quota(Attempt& attempt, const CountedWrite& write, const json::Value& stored,
                                  PipelinedCharge* pipelined) {
  const PendingQuota* base = nullptr;
  if (pipelined != nullptr) {
    const auto revision = parse_int64(stored.get_string_path({"metadata", "resourceVersion"}));
    base = pipelined->find(key_of_quota(attempt, stored), revision.value_or(0));
  }
  QuotaCharge charge = base == nullptr ? QuotaCharge() : write.charge(base->quota);
  // The pending state may never be committed, so only the stored one can refuse a write or exempt it.
  if (charge.used.is_null()) {
    base = nullptr;
    charge = write.charge(stored);
  }
  if (!charge.refused.empty()) return refused(attempt, charge.refused);
  if (charge.used.is_null() || attempt.operation.dry_run) return {};
  json::Value changed = base == nullptr ? stored : base->quota;
  changed["status"].set("used", std::move(charge.used));
  change_too(attempt, "", "resourcequotas", changed);
  if (pipelined != nullptr) pipelined->add(attempt.txn.compares.back(), base, std::move(changed));
  return {};
}

}  // namespace

api::ApiResult<std::unique_ptr<PipelinedCharge>> charge_quotas(Attempt& attempt, QuotaHolds& holds,
                                                               bool keeps_losing) {
  std::unique_ptr<PipelinedCharge> pipelined;
  const Operation& operation = attempt.operation;
  const api::QuotaKind kind(operation.group, operation.resource);
  if (!may_change_use(attempt, kind)) return pipelined;
  const bool strict = !attempt.removes && operation.subresource != "status";
  if (!strict && attempt.remembered.attempt > kMostLenientAttempts) return pipelined;
  const api::ApiResult<ObjectList> quotas = list_objects(attempt, "", "resourcequotas");
  if (!quotas.ok() && strict) return quotas.error();
  if (!quotas.ok() || quotas->empty()) return pipelined;
  const CountedWrite write(kind, operation.old, attempt.removes ? nullptr : &operation.object, strict,
                           attempt.call.now_unix_ms);

  store::Pipeline* const store = operation.dry_run ? nullptr : store::pipeline_of(attempt.call.core.store);
  if (store != nullptr && holds.pipeline == nullptr) holds.pipeline = QuotaPipeline::of(*store, operation.ns);
  const bool fits = store != nullptr && !keeps_losing && fits_pipeline(attempt, *store, *quotas);
  if (fits && !holds.pipeline->is_paused()) pipelined = std::make_unique<PipelinedCharge>(holds.pipeline);

  const bool removes_quota =
      attempt.removes && operation.group.empty() && operation.resource == "resourcequotas";
  for (const auto& quota : *quotas) {
    if (removes_quota && quota->get_string_path({"metadata", "name"}) == operation.name) continue;
    COX_RETURN_IF_ERROR(charge_quota(attempt, write, *quota, pipelined.get()));
  }
  if (!attempt.changes_others)
    pipelined.reset();
  else if (store != nullptr && !fits)
    holds.pause = holds.pipeline->pause();
  return pipelined;
}

}  // namespace coxswain::registry
