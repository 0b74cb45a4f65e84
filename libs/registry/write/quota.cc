#include "libs/registry/write/quota.h"

#include <utility>
#include <vector>

#include "libs/common/base/strings.h"
#include "libs/registry/write/admission.h"
#include "libs/registry/write/namespace.h"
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

bool is_quota(const Operation& operation) {
  return operation.group.empty() && operation.resource == "resourcequotas";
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

struct ChargedQuota {
  json::Value quota;
  const PendingQuota* base = nullptr;  // null if the stored state was charged
};

// Returns the quotas that the write changes. If `pipelined` is not null, charges their pending states, and
// returns an error if the write cannot build on one of them.
api::ApiResult<std::vector<ChargedQuota>> plan_charges(Attempt& attempt, QuotaHolds& holds,
                                                       const CountedWrite& write, const ObjectList& quotas,
                                                       const PipelinedCharge* pipelined) {
  const Operation& operation = attempt.operation;
  const bool removes_quota = attempt.removes && is_quota(operation);
  std::vector<ChargedQuota> charged;
  for (const auto& stored : quotas) {
    if (removes_quota && stored->get_string_path({"metadata", "name"}) == operation.name) continue;
    const PendingQuota* base = nullptr;
    if (pipelined != nullptr) {
      const auto revision = parse_int64(stored->get_string_path({"metadata", "resourceVersion"}));
      base = pipelined->find(key_of_quota(attempt, *stored), revision.value_or(0));
    }
    const json::Value& quota = base == nullptr ? *stored : base->quota;
    QuotaCharge charge = write.charge(quota);
    holds.awaits_count = charge.is_uncounted;
    if (!charge.refused.empty()) return refused(attempt, charge.refused);
    if (charge.used.is_null() && base != nullptr) {
      const QuotaCharge of_stored = write.charge(*stored);
      if (!of_stored.refused.empty() || !of_stored.used.is_null())
        return refused(attempt, "only a stored quota can exempt a write");
    }
    if (charge.used.is_null() || operation.dry_run) continue;
    charged.push_back({quota, base});
    charged.back().quota["status"].set("used", std::move(charge.used));
  }
  return charged;
}

bool creates_duplicate(const Attempt& attempt) {
  return attempt.operation.action == Action::kCreate && attempt.call.store().get(attempt.key()).ok();
}

// `pipelined` may be null.
api::ApiResult<void> add_charges(Attempt& attempt, QuotaHolds& holds, const CountedWrite& write,
                                 const ObjectList& quotas, PipelinedCharge* pipelined) {
  // Later writes must not build on a write that will probably fail, because they would fail with it.
  if (pipelined != nullptr && creates_duplicate(attempt)) pipelined = nullptr;
  auto charged = plan_charges(attempt, holds, write, quotas, pipelined);
  // The pending states may never be committed, so only the stored ones can refuse a write. If they accept
  // it, it will probably fail too.
  if (!charged.ok() && pipelined != nullptr) return add_charges(attempt, holds, write, quotas, nullptr);
  if (!charged.ok()) return charged.error();
  for (auto& [quota, base] : *charged) {
    change_too(attempt, "", "resourcequotas", quota);
    if (pipelined != nullptr) pipelined->add(attempt.txn.compares.back(), base, std::move(quota));
  }
  return {};
}

}  // namespace

api::ApiResult<std::unique_ptr<PipelinedCharge>> charge_quotas(Attempt& attempt, QuotaHolds& holds,
                                                               bool keeps_losing) {
  std::unique_ptr<PipelinedCharge> pipelined;
  const Operation& operation = attempt.operation;
  holds.awaits_count = false;
  // The controller counts after this write. It would miss an object that is committed later without a charge.
  if (is_quota(operation) && operation.old != nullptr && enforces_more(*operation.old, operation.object))
    COX_RETURN_IF_ERROR(restart_creations(attempt));
  const api::QuotaKind kind(operation.group, operation.resource);
  if (!may_change_use(attempt, kind)) return pipelined;
  const bool strict = !attempt.removes && operation.subresource != "status";
  if (!strict && attempt.remembered.attempt > kMostLenientAttempts) return pipelined;
  const api::ApiResult<ObjectList> quotas = list_objects(attempt, "", "resourcequotas");
  if (!quotas.ok() && strict) return quotas.error();
  if (!quotas.ok() || quotas->empty()) return pipelined;
  // The clock is read after the quotas. At an earlier time, the write could subtract a pod that a recount has
  // already left out as overdue.
  const CountedWrite write(kind, operation.old, attempt.removes ? nullptr : &operation.object, strict,
                           attempt.call.core.clock.unix_ms());

  store::Pipeline* const store = operation.dry_run ? nullptr : store::pipeline_of(attempt.call.store());
  if (store != nullptr && holds.pipeline == nullptr) holds.pipeline = QuotaPipeline::of(*store, operation.ns);
  const bool fits = store != nullptr && !keeps_losing && fits_pipeline(attempt, *store, *quotas);
  if (fits && !holds.pipeline->is_paused()) pipelined = std::make_unique<PipelinedCharge>(holds.pipeline);

  COX_RETURN_IF_ERROR(add_charges(attempt, holds, write, *quotas, pipelined.get()));
  if (!attempt.changes_others)
    pipelined.reset();
  else if (store != nullptr && !fits)
    holds.pause = holds.pipeline->pause();
  return pipelined;
}

}  // namespace coxswain::registry
