// Empties a namespace that is being deleted, reports what blocks the deletion, and then finalizes it.
#include <algorithm>
#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <utility>

#include "api/types/core_v1.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/conditions.h"
#include "libs/controllers/own_writes.h"
#include "libs/controllers/pod_view.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/namespace_content.h"

namespace coxswain::controllers {
namespace {

using api::core::v1::Namespace;

api::core::v1::NamespaceCondition condition(const char* type, bool bad, const char* bad_reason,
                                            const char* good_reason, std::string message) {
  return {type, bad ? "True" : "False", {}, bad ? bad_reason : good_reason, std::move(message)};
}

std::string count_text(const std::map<std::string, int>& counts, const char* suffix) {
  std::string out;
  for (const auto& [name, count] : counts) {
    out += (out.empty() ? "" : ", ") + name + suffix + std::to_string(count) + " resource instances";
  }
  return out;
}

// Counting the remaining objects may take long, and other controllers may never remove their finalizers. So
// the pause grows with the duration of the count.
std::int64_t pause_ms(std::int64_t counted_ms, std::int64_t least_ms) {
  constexpr std::int64_t kTimes = 20, kMostMs = 60'000;
  return std::clamp(kTimes * counted_ms, least_ms, kMostMs);
}

// A fingerprint that changes whenever a pod of a namespace changes or is deleted.
struct PodsSeen {
  std::size_t count = 0;
  std::int64_t newest_version = 0;
  bool operator==(const PodsSeen&) const = default;
};

// The findings of earlier rounds for one namespace. Losing them only costs time and requests.
struct Progress {
  std::string uid;
  std::int64_t seen_deleted_ms = 0;
  EmptyResources known_empty = {};
  // The pods that the informer showed before the last round, if that round could only wait for deleted pods.
  std::optional<PodsSeen> waits_for = {};
  std::int64_t pause_ms = 0;  // the pause after the last round
};

class Namespaces {
 public:
  explicit Namespaces(Context& context)
      : context_(context),
        namespaces_(context.informers.get<Namespace>().lister()),
        pods_(context.informers.get<PodView>().lister()) {}

  ReconcileResult reconcile(const std::string& name) {
    Progress progress = take_progress(name);
    const auto shown = namespaces_.get("", name);
    if (!shown || !shown->metadata.deletionTimestamp) return Requeue::none();
    const std::int64_t now_ms = context_.clock.now_ms();
    if (progress.uid != shown->metadata.uid) progress = {shown->metadata.uid, now_ms};
    // Most manifests begin with their namespace. `kubectl delete -f` fails if their other objects are gone
    // before it reaches them.
    const std::int64_t delay_ms =
        progress.seen_deleted_ms + context_.settings.namespace_deletion_delay_ms - now_ms;
    const PodsSeen pods = pods_in(name);
    ReconcileResult result = Requeue::after(progress.pause_ms);
    if (delay_ms > 0)
      result = Requeue::after(delay_ms);
    else if (pods.count == 0 || progress.waits_for != pods)
      result = run_round(name, pods, progress);
    // Progress is dropped after a connection error, because the api-server may come back restored from a
    // snapshot.
    if (result.ok() || !client::is_connection_error(result.error())) {
      const std::lock_guard lock(mutex_);
      progress_[name] = std::move(progress);
    }
    return result;
  }

 private:
  Progress take_progress(const std::string& name) {
    const std::lock_guard lock(mutex_);
    auto found = progress_.extract(name);
    return found ? std::move(found.mapped()) : Progress();
  }

  PodsSeen pods_in(const std::string& name) const {
    PodsSeen seen;
    for (const PodPointer& pod : pods_.list(name)) {
      ++seen.count;
      seen.newest_version = std::max(seen.newest_version, version_number(pod->metadata.resourceVersion));
    }
    return seen;
  }

  ReconcileResult run_round(const std::string& name, const PodsSeen& pods, Progress& progress) {
    progress.waits_for.reset();
    // The informer may be behind: the namespace may be gone, and a new one may have its name.
    const auto ns = context_.client.get<Namespace>("", name);
    if (!ns.ok()) return ignore_not_found(ns.error());
    if (ns->metadata.uid != progress.uid || !ns->metadata.deletionTimestamp) return Requeue::none();
    const auto discover = [this] { return client::discover_deletable(context_.client); };
    const NamespaceContent content =
        empty_namespace(context_.client, name, discover, progress.known_empty, context_.clock);
    if (content.unfinished && content.failures.empty())
      return Requeue::after(0);  // let the other namespaces go first
    if (content.empty()) return finalize(*ns);
    auto status = write_conditions(*ns, content);
    if (!status.ok()) return ignore_not_found(status.error());
    if (!content.discovery_failure.empty()) return api::service_unavailable(content.discovery_failure);
    if (content.unfinished) return Requeue::after(500);  // more objects can be deleted
    if (content.waits_for_pods && content.failures.empty()) progress.waits_for = pods;
    progress.pause_ms = pause_ms(content.listed_ms, content.finalizers.empty() ? 500 : 2'000);
    return Requeue::after(progress.pause_ms);
  }

  ReconcileResult finalize(const Namespace& ns) {
    Namespace update = ns;
    std::erase(update.spec.finalizers, "kubernetes");
    const client::ResourceInfo info = client::resource_of<Namespace>();
    auto body = to_json(update);
    body.set("apiVersion", "v1");
    body.set("kind", "Namespace");
    auto done = context_.client.raw("PUT", info.path("", ns.metadata.name, "finalize"), json::write(body));
    if (!done.ok()) return ignore_not_found(done.error());
    return Requeue::none();
  }

  ReconcileResult write_conditions(const Namespace& ns, const NamespaceContent& content) {
    std::string failures;
    for (const auto& failure : content.failures) failures += (failures.empty() ? "" : "; ") + failure;
    if (content.more_failures > 0) failures += "; and " + std::to_string(content.more_failures) + " others";
    const api::core::v1::NamespaceCondition wanted[] = {
        condition("NamespaceDeletionDiscoveryFailure", !content.discovery_failure.empty(), "DiscoveryFailed",
                  "ResourcesDiscovered",
                  content.discovery_failure.empty()
                      ? "All resources successfully discovered"
                      : "Discovery failed for some groups: " + content.discovery_failure),
        condition("NamespaceDeletionGroupVersionParsingFailure", false, "GroupVersionParsingFailed",
                  "ParsedGroupVersions", "All legacy kube types successfully parsed"),
        condition("NamespaceDeletionContentFailure", !content.failures.empty(), "ContentDeletionFailed",
                  "ContentDeleted",
                  content.failures.empty()
                      ? "All content successfully deleted, may be waiting on finalization"
                      : "Failed to delete all resource types: " + failures),
        condition("NamespaceContentRemaining", !content.remaining.empty(), "SomeResourcesRemain",
                  "ContentRemoved",
                  content.remaining.empty()
                      ? "All content successfully removed"
                      : "Some resources are remaining: " + count_text(content.remaining, " has ")),
        condition("NamespaceFinalizersRemaining", !content.finalizers.empty(), "SomeFinalizersRemain",
                  "ContentHasNoFinalizers",
                  content.finalizers.empty() ? "All content-preserving finalizers finished"
                                             : "Some content in the namespace has finalizers remaining: " +
                                                   count_text(content.finalizers, " in ") +
                                                   (content.more_finalizers ? ", and others" : ""))};
    auto conditions = ns.status.conditions;
    // The first two conditions are about discovery, which is not queried while there are pods.
    for (const auto& one : std::span(wanted).subspan(content.waits_for_pods ? 2 : 0))
      set_condition(conditions, one, context_.clock.unix_ms());
    auto list = json::Value::array();
    for (const auto& one : conditions) list.push_back(to_json(one));
    auto before = json::Value::array();
    for (const auto& one : ns.status.conditions) before.push_back(to_json(one));
    if (list == before) return Requeue::none();
    auto body = json::Value::object(
        {{"status", json::Value::object({{"phase", "Terminating"}, {"conditions", std::move(list)}})}});
    auto done =
        context_.client.patch<Namespace>("", ns.metadata.name, client::PatchType::kMerge, body, "status");
    if (!done.ok()) return std::move(done).error();
    return Requeue::none();
  }

  Context& context_;
  const client::Lister<Namespace>& namespaces_;
  const client::Lister<PodView>& pods_;
  std::mutex mutex_;
  std::map<std::string, Progress> progress_;  // by name; guarded by mutex_
};

}  // namespace

// A round makes its requests one after the other, and mostly waits for them. So there are many workers.
std::unique_ptr<Loop> make_namespace(Context& context) {
  return build_controller<Namespaces>(
             context,
             {.name = "namespace", .workers = 8, .queue = {.backoff_min_ms = 100, .backoff_max_ms = 10'000}})
      .reconciles<Namespace>()
      .loop();
}

}  // namespace coxswain::controllers
