// Counts the usage of a namespace's ResourceQuotas. The api-server updates these numbers with each write, so
// this controller counts only new and changed quotas, those that had a burst of writes, and all of them
// every few minutes.
#include <algorithm>
#include <mutex>
#include <utility>

#include "libs/client/discovery.h"
#include "libs/common/base/text_map.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/pod_view.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/resource_quota_plan.h"

namespace coxswain::controllers {
namespace {

constexpr std::int64_t kRecountMs = 5 * 60'000;
constexpr std::int64_t kUnknownKindMs = 5'000;
constexpr std::int64_t kRestMs = 2'000;
constexpr int kBurst = 4;  // changes in one second; a deletion skips the quota only after losing more races
// A queued key with this suffix asks for the recount after a burst of writes. No name can contain it.
constexpr std::string_view kAtRest = " at rest";
// A recount includes an overdue pod for this long, because an api-server whose clock is behind still
// subtracts the pod when it ends.
constexpr std::int64_t kQuotaClockSkewMs = 30'000;

struct QuotaView {
  static constexpr std::string_view kGroup = "";
  static constexpr std::string_view kVersion = "v1";
  static constexpr std::string_view kKind = "ResourceQuota";
  static constexpr std::string_view kPlural = "resourcequotas";
  static constexpr bool kNamespaced = true;

  MetaView metadata;
  std::size_t limits = 0;  // a hash of the quota's fields that usage updates do not change
};

void from_json(const json::Value& value, QuotaView& quota) {
  read_metadata(value, quota.metadata);
  std::string text;
  for (const json::Value* part : {value.find("spec"), value.find_path({"status", "hard"})})
    text += part == nullptr ? "-" : json::write(*part);
  for (const auto& [name, amount] : api::amounts_of(value.find_path({"status", "used"}))) text += name + ",";
  quota.limits = hash_text(text);
}

constexpr client::ResourceInfo kQuotas = client::resource_of<QuotaView>();

// Quotas have short names for these kinds, such as `pods`. All other kinds are called `count/RESOURCE.GROUP`.
constexpr client::ResourceInfo kKinds[] = {
    client::kPods,
    {"", "v1", "Service", "services", true},
    {"", "v1", "PersistentVolumeClaim", "persistentvolumeclaims", true},
    {"", "v1", "ConfigMap", "configmaps", true},
    {"", "v1", "Secret", "secrets", true},
    {"", "v1", "ReplicationController", "replicationcontrollers", true},
    kQuotas,
    {"resource.k8s.io", "v1", "ResourceClaim", "resourceclaims", true},
};

// The times before which keys are not reconciled. Thread-safe.
class RecountPauses {
 public:
  std::int64_t remaining_ms(const std::string& key, std::int64_t now_ms) {
    const std::lock_guard lock(mutex_);
    if (now_ms >= next_sweep_ms_) {
      std::erase_if(ends_ms_, [&](const auto& pause) { return pause.second <= now_ms; });
      next_sweep_ms_ = now_ms + kRestMs;
    }
    const auto found = ends_ms_.find(key);
    return found == ends_ms_.end() ? 0 : found->second - now_ms;
  }

  void pause_until(const std::string& key, std::int64_t end_ms) {
    const std::lock_guard lock(mutex_);
    std::int64_t& end = ends_ms_[key];
    end = std::max(end, end_ms);
  }

  // Any user can cause a recount with three small requests. So a long count is followed by a pause that is
  // ten times as long.
  void note_count(const std::string& key, std::int64_t began_ms, std::int64_t ended_ms) {
    constexpr std::int64_t kLongCountMs = 20, kLongestPauseMs = 10'000;
    if (ended_ms - began_ms >= kLongCountMs)
      pause_until(key, ended_ms + std::min(10 * (ended_ms - began_ms), kLongestPauseMs));
  }

 private:
  std::mutex mutex_;
  TextMap<std::int64_t> ends_ms_;   // by key; guarded by mutex_
  std::int64_t next_sweep_ms_ = 0;  // guarded by mutex_
};

// Counts the changes of each quota in the current second. Thread-safe.
class RecentChanges {
 public:
  int add(const std::string& key, std::int64_t now_ms) {
    const std::lock_guard lock(mutex_);
    if (std::exchange(second_, now_ms / 1000) != now_ms / 1000) counts_.clear();
    return ++counts_[key];
  }

 private:
  std::mutex mutex_;
  TextMap<int> counts_;      // by key; guarded by mutex_
  std::int64_t second_ = 0;  // guarded by mutex_
};

class ResourceQuotas {
 public:
  explicit ResourceQuotas(Context& context)
      : context_(context), quotas_(context.informers.get<QuotaView>().lister()) {}

  // The quota is read before the objects, and written only if it has not changed meanwhile. No new object can
  // be missed: it changes the quota if the usage is known, and waits if the usage is not known yet.
  ReconcileResult reconcile(const std::string& queued) {
    const bool at_rest = queued.ends_with(kAtRest);
    const std::string key = queued.substr(0, queued.size() - (at_rest ? kAtRest.size() : 0));
    const client::NamespacedName id = client::split_key(key);
    const std::int64_t began_ms = context_.clock.now_ms();
    const std::int64_t wait_ms =
        std::max(pauses_.remaining_ms(key, began_ms), pauses_.remaining_ms(queued, began_ms));
    if (wait_ms > 0) return Requeue::postponed(wait_ms);
    const api::ApiResult<json::Value> quota = publish_limits(id);
    if (!quota.ok()) return ignore_not_found(quota.error());
    if (has_new_limits(*quota)) return Requeue::postponed(kRestMs);  // a user has just added another limit
    QuotaSum sum(*quota, context_.clock.unix_ms() - kQuotaClockSkewMs);
    json::Value latest = *quota;
    const api::ApiResult<void> counted = count(id, sum, latest);
    pauses_.note_count(key, began_ms, context_.clock.now_ms());
    // The write of a first usage has queued the quota again, and that count corrects the other resources.
    if (!(latest == *quota)) return Requeue::postponed(kRestMs);
    if (const json::Value* before = quota->find("status"); before == nullptr || !(*before == sum.status())) {
      latest.set("status", sum.status());
      const auto written = context_.client.update_json(kQuotas, id.ns, id.name, std::move(latest), "status");
      if (!written.ok()) return ignore_not_found(written.error());
    } else if (at_rest && counted.ok()) {
      // Most bursts leave the usage correct, so recounts that change nothing are limited to 1 % of the time.
      const std::int64_t now_ms = context_.clock.now_ms();
      pauses_.pause_until(queued, now_ms + std::min(100 * (now_ms - began_ms), kRecountMs));
    }
    if (!counted.ok()) return counted.error();
    if (at_rest) return Requeue::none();
    // A quota may name a kind that is not served yet. Once the kind is served, the api-server refuses to
    // create its objects until this controller has counted them.
    const std::int64_t pause_ms = sum.lacks_count() ? kUnknownKindMs : kRecountMs;
    return Requeue::after(std::max(pause_ms, 100 * (context_.clock.now_ms() - began_ms)));
  }

  // The usage can be wrong after many concurrent writes: a deletion that keeps losing its race skips the
  // quota, and so does a deletion during the first count. A recount cannot succeed during a burst. Single
  // writes neither cause one nor delay it.
  std::vector<std::string> after_change(const client::Change<QuotaView>& change) const {
    if (change.type == client::ChangeType::kDeleted) return {};
    const std::string key = client::key_of(*change.object), at_rest = key + std::string(kAtRest);
    if (!change.old_object) return {key};
    const bool has_other_limits = change.old_object->limits != change.object->limits;
    const std::int64_t now_ms = context_.clock.now_ms();
    if (!has_other_limits && changes_.add(key, now_ms) < kBurst) return {};
    pauses_.pause_until(at_rest, now_ms + kRestMs);
    if (has_other_limits) return {key, at_rest};
    return {at_rest};
  }

  // Quotas do not count a pod whose deletion is long overdue. So the api-server subtracts nothing when
  // such a pod finishes or is removed, and a quota that was counted earlier still contains it.
  std::vector<std::string> after_late_end(const client::Change<PodView>& change) const {
    std::vector<std::string> keys;
    const PodView& pod = *change.object;
    const bool has_just_finished = pod.finished() && change.old_object && !change.old_object->finished();
    const bool ends = change.type == client::ChangeType::kDeleted ? !pod.finished() : has_just_finished;
    if (!ends || pod.overdue_ms == 0 || pod.overdue_ms > context_.clock.unix_ms()) return keys;
    for (const auto& quota : quotas_.list(pod.metadata.namespace_)) keys.push_back(client::key_of(*quota));
    return keys;
  }

 private:
  // Returns the quota. This write has no resourceVersion, because that would always conflict under steady
  // writes.
  api::ApiResult<json::Value> publish_limits(const client::NamespacedName& id) {
    COX_ASSIGN_OR_RETURN(json::Value quota, context_.client.get_json(kQuotas, id.ns, id.name));
    const json::Value patch = patch_of_limits(quota);
    if (patch.is_null()) return quota;
    return context_.client.patch_json(kQuotas, id.ns, id.name, client::PatchType::kMerge, patch, "status");
  }

  // Writes the usage that `quota` lacks, and replaces `quota` with the result.
  api::ApiResult<void> write_first_usage(const client::NamespacedName& id, const QuotaSum& sum,
                                         json::Value& quota) {
    const json::Value patch = patch_of_first_usage(quota, sum.used());
    if (patch.is_null()) return {};
    COX_ASSIGN_OR_RETURN(quota, context_.client.patch_json(kQuotas, id.ns, id.name, client::PatchType::kJson,
                                                           patch, "status"));
    return {};
  }

  // No object of a kind can be created while that kind has no usage. So a first usage is written early, and
  // the count goes on after a kind that cannot be listed.
  api::ApiResult<void> count(const client::NamespacedName& id, QuotaSum& sum, json::Value& quota) {
    api::ApiResult<void> result;
    const auto count_one = [&](const client::ResourceInfo& kind) {
      if (const auto counted = count_kind(kind, id.ns, sum); !counted.ok()) result = counted;
    };
    for (const client::ResourceInfo& kind : kKinds) count_one(kind);
    COX_RETURN_IF_ERROR(write_first_usage(id, sum, quota));
    if (!sum.has_others()) return result;
    COX_ASSIGN_OR_RETURN(const client::ServedKinds served, client::discover(context_.client));
    std::vector<std::string> seen;  // a kind has the same objects in all versions
    for (const client::ServedKind& kind : served.kinds) {
      const std::string name = kind.plural + "." + kind.group;
      const bool known =
          std::any_of(std::begin(kKinds), std::end(kKinds), [&](const client::ResourceInfo& other) {
            return other.plural == kind.plural && other.group == kind.group;
          });
      if (known || !kind.namespaced || !kind.has_verb("list")) continue;
      if (std::ranges::contains(seen, name)) continue;
      seen.push_back(name);
      count_one(kind.info());
      COX_RETURN_IF_ERROR(write_first_usage(id, sum, quota));
    }
    return result;
  }

  api::ApiResult<void> count_kind(const client::ResourceInfo& info, const std::string& ns, QuotaSum& sum) {
    const api::QuotaKind kind(info.group, info.plural);
    const QuotaSum::Needs needs = sum.begin(kind);
    if (needs == QuotaSum::Needs::kNothing) return {};
    const bool number = needs == QuotaSum::Needs::kNumber;
    std::int64_t objects = 0;
    const auto listed =
        context_.client.for_each(info, ns, {.metadata_only = number}, [&](const json::Value& object) {
          ++objects;
          if (!number) sum.add(kind, object);
        });
    if (!listed.ok()) {
      sum.give_up(kind);
      return listed.error();
    }
    if (number) sum.add_number(kind, objects);
    return {};
  }

  Context& context_;
  const client::Lister<QuotaView>& quotas_;
  mutable RecountPauses pauses_;
  mutable RecentChanges changes_;
};

}  // namespace

std::unique_ptr<Loop> make_resource_quota(Context& context) {
  return build_controller<ResourceQuotas>(
             context, {.name = "resourcequota", .workers = 2, .queue = {.backoff_max_ms = 10'000}})
      .watches<QuotaView>(&ResourceQuotas::after_change)
      .watches<PodView>(&ResourceQuotas::after_late_end)
      .loop();
}

}  // namespace coxswain::controllers
