// Deletes objects whose owners are gone; carries out foreground and orphan deletion. Watches the metadata of
// every deletable kind that the server serves.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <optional>
#include <utility>

#include "libs/api/meta/group_version.h"
#include "libs/api/meta/names.h"
#include "libs/client/discovery.h"
#include "libs/client/without_managers.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/text_map.h"
#include "libs/common/base/token_bucket.h"
#include "libs/common/json/members.h"
#include "libs/common/log/log.h"
#include "libs/controllers/deletion.h"
#include "libs/controllers/turn.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/garbage_collector_graph.h"

namespace coxswain::controllers {
namespace {

using client::ServedKind;

constexpr std::int64_t kDiscoveryPeriodMs = 30'000;
constexpr std::int64_t kShortPauseMs = 100;
// After a CustomResourceDefinition changes, discovery is polled at this interval until kChangingMs pass
// without a change, because the responding api-server may lag behind.
constexpr std::int64_t kChangingPeriodMs = 500, kChangingMs = 3'000;
// A kind that is no longer served is watched a little longer, because deletion events may still arrive.
constexpr std::int64_t kLastEventsMs = 1'500;
// One kind that cannot be listed must not stop the collection of all others.
constexpr std::int64_t kFirstListMs = 30'000;
// Each owner that is not in the graph costs a request to the API. Most objects have one or two owners. An
// object with thousands waits for a dedicated worker, so that all other objects are collected meanwhile.
constexpr std::size_t kFewOwners = 4;

// Paces the requests for owners, because one write can name thousands of them. Thread-safe.
class LookupPace {
 public:
  explicit LookupPace(double per_second) : interval_ms_(1'000 / per_second), bucket_(kBurst * interval_ms_) {}
  // Waits for at most one interval for each worker, so it need not be interruptible.
  void wait() {
    std::unique_lock lock(mutex_);
    const std::int64_t now_ms = system_clock().now_ms();
    bucket_.take(interval_ms_, now_ms);
    const std::int64_t wait_ms = bucket_.debt_ms(now_ms);
    lock.unlock();
    if (wait_ms > 0) sleep_for_ms(wait_ms, {});
  }

 private:
  static constexpr double kBurst = 500;
  const double interval_ms_;
  std::mutex mutex_;
  TokenBucket bucket_;  // guarded by mutex_
};

// Only an owner's metadata is requested, because users can make a large object the owner of many objects.
api::ApiResult<json::Value> read_metadata(client::ApiClient& client, const client::ResourceInfo& resource,
                                          std::string_view ns, std::string_view name) {
  return client.raw("GET", resource.path(ns, name), {}, {}, client::kAcceptMetadata);
}

api::ApiResult<json::Value> patch_metadata(client::ApiClient& client, const client::ResourceInfo& resource,
                                           const GraphObject& object, const json::Value& body) {
  return client.raw("PATCH", resource.path(object.ns, object.name), json::write(body),
                    "application/merge-patch+json", client::kAcceptMetadata);
}

GraphObject to_graph(const json::Value& value, int resource) {
  GraphObject object;
  object.resource = resource;
  const auto* metadata = value.find("metadata");
  if (metadata == nullptr) return object;
  object.ns = metadata->get_string("namespace");
  object.name = metadata->get_string("name");
  object.uid = metadata->get_string("uid");
  object.resource_version = metadata->get_string("resourceVersion");
  object.deleting = metadata->find("deletionTimestamp") != nullptr;
  for (const json::Value& owner : json::list_at(*metadata, "ownerReferences")) {
    object.owners.push_back({owner.get_string("apiVersion"), owner.get_string("kind"),
                             owner.get_string("name"), owner.get_string("uid"), owner.get_bool("controller"),
                             owner.get_bool("blockOwnerDeletion")});
  }
  for (const json::Value& finalizer : json::list_at(*metadata, "finalizers")) {
    if (!finalizer.is_string()) continue;
    object.foreground |= finalizer.as_string() == "foregroundDeletion";
    object.orphan |= finalizer.as_string() == "orphan";
  }
  return object;
}

class Collector;

// Feeds one kind into the graph.
class Feed : public client::ReflectorSink {
 public:
  Feed(Collector& collector, int index, ServedKind resource, client::ApiClient& client)
      : collector_(collector),
        index_(index),
        resource_(std::move(resource)),
        reflector_(client, resource_.info(), {.metadata_only = true}, *this) {}
  ~Feed() override { stop(); }
  void start() { reflector_.start(); }
  void stop() { reflector_.stop(); }
  // Stops the watch, and removes this kind's objects from the graph.
  void retire();
  const ServedKind& resource() const { return resource_; }
  bool synced() const { return synced_; }

  // Only the discovery thread changes these fields. It holds the collector's mutex to change `retired`.
  bool retired = false;
  std::optional<std::int64_t> missing_since_ms;

 private:
  void tell_change();
  void begin_replace() override {
    seen_.clear();
    replacing_ = true;
  }
  void upsert(const json::Value& object) override;
  void erase(const json::Value& object) override;
  void end_replace() override;

  Collector& collector_;
  const int index_;
  const ServedKind resource_;
  client::Reflector reflector_;
  // Used only in the reflector's callbacks:
  TextSet seen_;                // the objects seen during the current list
  TextMap<std::string> known_;  // the uid of each object, by "namespace/name"
  bool replacing_ = false;
  std::atomic<bool> synced_{false};
};

class Collector : public Loop {
 public:
  explicit Collector(Context& context)
      : context_(context),
        controller_({.name = "garbage-collector",
                     .workers = 2,
                     .queue = {.backoff_min_ms = 50, .backoff_max_ms = 30'000}},
                    [this](const std::string& key) { return reconcile(key, kFewOwners, pace_); }),
        many_owners_({.name = "garbage-collector-many-owners",
                      .workers = 1,
                      .queue = {.backoff_min_ms = 50, .backoff_max_ms = 30'000}},
                     [this](const std::string& key) { return reconcile(key, SIZE_MAX, many_owners_pace_); }) {
  }
  ~Collector() override { stop(); }

  void start() override {
    thread_ = std::jthread([this](std::stop_token stop) { follow_discovery(stop); });
  }
  void stop() override {
    stopping_ = true;
    thread_.request_stop();
    if (thread_.joinable()) thread_.join();
    controller_.stop();
    many_owners_.stop();
    for (auto& feed : feeds_) feed->stop();
  }
  void upsert(GraphObject object) {
    std::lock_guard lock(mutex_);
    object.seen = ++seen_;
    absent_.erase(object.uid);
    enqueue(graph_.upsert(std::move(object)));
  }
  // `deleted` means that the server has reported the deletion. Otherwise the object may still exist.
  void erase(const std::string& uid, bool deleted = false) {
    constexpr std::size_t kMostDeleted = 100'000;
    std::lock_guard lock(mutex_);
    if (deleted && !graph_.dependents(uid).empty()) {
      if (deleted_.size() >= kMostDeleted) deleted_.clear();
      deleted_.insert(uid);
    }
    of_unknown_kinds_.erase(uid);
    absent_.erase(uid);
    enqueue(graph_.erase(uid));
  }
  void kinds_change() {
    std::lock_guard lock(mutex_);
    kinds_changed_ = true;
    wake_.notify_all();
  }

 private:
  void follow_discovery(std::stop_token stop);
  void follow(const client::ServedKinds& served);
  void retire(Feed& feed);
  void add_feed(const ServedKind& kind);
  // A queue key is the namespace followed by the uid, because the queue serves namespaces round-robin.
  // Requires mutex_.
  void enqueue(const std::vector<std::string>& uids) {
    for (const std::string& uid : uids) {
      const GraphObject* object = graph_.find(uid);
      if (object != nullptr) controller_.enqueue(client::object_key(object->ns, uid));
    }
  }
  // The cached result of a GET for an owner. An owner with this name but another uid was already deleted at
  // that time, and uids are never reused. So the result is valid for all dependents that were in the graph
  // before the request.
  struct Known {
    std::uint64_t asked = 0;  // seen_ before the request
    std::string uid;          // empty: there was no such object
  };
  // An object that needs more than `most_owners` owner lookups is left to `many_owners_`.
  ReconcileResult reconcile(const std::string& key, std::size_t most_owners, LookupPace& pace);
  api::ApiResult<bool> owner_present(const OwnerLink& owner, const GraphObject& object, LookupPace& pace);
  bool is_in_graph(const std::string& uid) {
    std::lock_guard lock(mutex_);
    return graph_.find(uid) != nullptr;
  }
  ReconcileResult drop_owners(const GraphObject& object, const std::vector<std::string>& uids);
  ReconcileResult remove_finalizer(const GraphObject& object, std::string_view finalizer);
  ReconcileResult orphan(const GraphObject& object, const std::vector<std::string>& dependents);
  ServedKind resource_of(int index) {
    std::lock_guard lock(mutex_);
    return feeds_[static_cast<std::size_t>(index)]->resource();
  }

  Context& context_;
  LookupPace pace_{200}, many_owners_pace_{100};
  Controller controller_;
  Controller many_owners_;
  std::atomic<bool> stopping_{false};
  std::mutex mutex_;
  GarbageGraph graph_;      // guarded by mutex_
  std::uint64_t seen_ = 0;  // objects that came into the graph; guarded by mutex_
  TextMap<Known> known_;    // by the path of an owner; guarded by mutex_
  // By the uid of a dependent: the "path/uid" of each owner that was found missing since the dependent last
  // changed. A retry does not ask for them again, even if they do not fit into known_. Guarded by mutex_.
  TextMap<TextSet> absent_;
  // The uids of deleted custom objects that had dependents. They are kept because the server cannot confirm
  // their deletion once their CustomResourceDefinition is gone. Guarded by mutex_.
  TextSet deleted_;
  TextSet of_unknown_kinds_;    // objects with an owner whose kind is not served; guarded by mutex_
  bool kinds_changed_ = false;  // guarded by mutex_
  std::condition_variable_any wake_;
  // Modified only under mutex_. A new feed reuses the slot of a retired one. If a write goes to the wrong
  // kind because of that, it fails, since every write names a uid or a resourceVersion.
  std::vector<std::unique_ptr<Feed>> feeds_;
  std::jthread thread_;
};

void Feed::upsert(const json::Value& value) {
  GraphObject object = to_graph(value, index_);
  if (object.uid.empty()) return;
  if (replacing_) seen_.insert(object.uid);
  // An object may be replaced by another one with its name, without a deletion event in the watch.
  std::string& uid = known_[client::object_key(object.ns, object.name)];
  if (!uid.empty() && uid != object.uid) collector_.erase(uid);
  uid = object.uid;
  collector_.upsert(std::move(object));
  tell_change();
}

void Feed::tell_change() {
  if (resource_.group == "apiextensions.k8s.io") collector_.kinds_change();
}

void Feed::retire() {
  stop();
  for (const auto& [key, uid] : known_) collector_.erase(uid);
  known_ = {};
}

void Feed::erase(const json::Value& value) {
  const std::string uid = value.get_string_path({"metadata", "uid"});
  known_.erase(client::object_key(value.get_string_path({"metadata", "namespace"}),
                                  value.get_string_path({"metadata", "name"})));
  collector_.erase(uid, resource_.group.contains('.'));
  tell_change();
}

void Feed::end_replace() {
  std::erase_if(known_, [this](const auto& known) {
    if (seen_.contains(known.second)) return false;
    collector_.erase(known.second);
    return true;
  });
  seen_ = {};
  replacing_ = false;
  synced_ = true;
}

void Collector::retire(Feed& feed) {
  {
    std::lock_guard lock(mutex_);
    feed.retired = true;
  }
  feed.retire();
}

void Collector::add_feed(const ServedKind& kind) {
  const auto free =
      std::find_if(feeds_.begin(), feeds_.end(), [](const auto& feed) { return feed->retired; });
  const auto index = static_cast<std::size_t>(free - feeds_.begin());
  auto feed = std::make_unique<Feed>(*this, static_cast<int>(index), kind, context_.client);
  {
    std::lock_guard lock(mutex_);
    feeds_.resize(std::max(feeds_.size(), index + 1));
    feeds_[index].swap(feed);
    enqueue({of_unknown_kinds_.begin(), of_unknown_kinds_.end()});
    of_unknown_kinds_.clear();
  }
  feeds_[index]->start();
}

void Collector::follow(const client::ServedKinds& served) {
  TextMap<const ServedKind*> wanted;
  for (const ServedKind& kind : served.kinds) {
    const bool is_event = kind.kind == "Event" && (kind.group.empty() || kind.group == "events.k8s.io");
    if (!is_event) wanted.emplace(kind.plural + "." + kind.group, &kind);  // events own nothing and expire
  }
  const std::int64_t now_ms = system_clock().now_ms();
  for (const auto& feed : feeds_) {
    if (feed->retired) continue;
    const ServedKind& followed = feed->resource();
    const auto found = wanted.find(followed.plural + "." + followed.group);
    if (found == wanted.end()) {
      // The objects of an APIService still exist while its server is down.
      if (std::ranges::count(served.unknown, followed.info().api_version()) != 0) continue;
      if (!feed->missing_since_ms) feed->missing_since_ms = now_ms;
      if (now_ms - *feed->missing_since_ms >= kLastEventsMs) retire(*feed);
    } else if (const ServedKind& kind = *found->second; kind.version != followed.version ||
                                                        kind.kind != followed.kind ||
                                                        kind.namespaced != followed.namespaced) {
      retire(*feed);
    } else {
      feed->missing_since_ms.reset();
      wanted.erase(found);
    }
  }
  for (const auto& [name, kind] : wanted) add_feed(*kind);
}

// The served kinds change over time. Collection starts when every known kind is in the graph.
void Collector::follow_discovery(std::stop_token stop) {
  Clock& clock = system_clock();
  std::int64_t changing_until_ms = 0;
  bool judging = false;
  while (!stop.stop_requested()) {
    const auto kinds = client::discover_deletable(context_.client);
    if (!kinds.ok()) {
      log_warning("garbage collector cannot read discovery", {{"error", kinds.error().message}});
      sleep_for_ms(1'000, stop);
      continue;
    }
    follow(*kinds);
    if (!std::exchange(judging, true)) {
      const std::int64_t until_ms = clock.now_ms() + kFirstListMs;
      for (const auto& feed : feeds_) {
        while (!feed->synced() && clock.now_ms() < until_ms && sleep_for_ms(5, stop)) {
        }
      }
      if (stop.stop_requested()) return;
      controller_.start();
      many_owners_.start();
    }
    const bool changing = clock.now_ms() < changing_until_ms;
    sleep_for_ms(changing ? kChangingPeriodMs : 0, stop);
    std::unique_lock lock(mutex_);
    wake_.wait_for(lock, stop, std::chrono::milliseconds(changing ? 0 : kDiscoveryPeriodMs),
                   [this] { return kinds_changed_; });
    if (std::exchange(kinds_changed_, false)) changing_until_ms = clock.now_ms() + kChangingMs;
  }
}

// The cache may lag behind: an owner is absent only when the server says so.
api::ApiResult<bool> Collector::owner_present(const OwnerLink& owner, const GraphObject& object,
                                              LookupPace& pace) {
  constexpr std::size_t kMostKnown = 1'000;
  std::optional<ServedKind> resource;
  std::string path;
  Known known;
  {
    std::lock_guard lock(mutex_);
    for (const auto& feed : feeds_) {
      const ServedKind& served = feed->resource();
      if (!feed->retired && served.kind == owner.kind &&
          served.group == api::split_api_version(owner.api_version).group)
        resource = served;
    }
    // A cluster-scoped object cannot have a namespaced owner. As in Kubernetes, it is then never collected.
    if (resource && resource->namespaced && object.ns.empty()) return true;
    if (deleted_.contains(owner.uid)) return false;
    if (!resource) {
      if (graph_.find(object.uid) != nullptr) of_unknown_kinds_.insert(object.uid);
      return true;  // assume that the owner exists until its kind is served
    }
    // A request with such a name would fail for ever, or address something else. But the server of an
    // APIService may allow the name, so the owner is not known to be absent.
    if (owner.name.empty() || !api::check_path_segment(owner.name).empty()) return true;
    path = resource->info().path(resource->namespaced ? object.ns : "", owner.name);
    const auto found = known_.find(path);
    const bool is_gone =
        found != known_.end() && found->second.asked >= object.seen && found->second.uid != owner.uid;
    if (is_gone) return false;
    const auto absent = absent_.find(object.uid);
    if (absent != absent_.end() && absent->second.contains(path + "/" + owner.uid)) return false;
    known.asked = seen_;
  }
  pace.wait();
  const auto live = context_.client.raw("GET", path, {}, {}, client::kAcceptMetadata);
  if (!live.ok() && (!client::is_not_found(live.error()) || client::is_kind_not_served(live.error())))
    return live.error();
  if (live.ok()) known.uid = live->get_string_path({"metadata", "uid"});
  const bool present = known.uid == owner.uid;
  std::lock_guard lock(mutex_);
  if (const GraphObject* now = graph_.find(object.uid);
      !present && now != nullptr && now->seen == object.seen)
    absent_[object.uid].insert(path + "/" + owner.uid);
  if (known_.size() >= kMostKnown) known_.clear();
  // Longer paths are not cached, to keep the cache small.
  constexpr std::size_t kLongestKnownPath = 1024;
  if (path.size() <= kLongestKnownPath) known_[path] = std::move(known);
  return present;
}

ReconcileResult Collector::drop_owners(const GraphObject& object, const std::vector<std::string>& uids) {
  auto owners = json::Value::array();
  std::vector<std::string_view> dropped(uids.begin(), uids.end());
  std::sort(dropped.begin(), dropped.end());
  for (const auto& owner : object.owners) {
    if (std::binary_search(dropped.begin(), dropped.end(), owner.uid)) continue;
    auto kept = json::Value::object(
        {{"apiVersion", owner.api_version}, {"kind", owner.kind}, {"name", owner.name}, {"uid", owner.uid}});
    if (owner.controller) kept.set("controller", true);
    if (owner.block_deletion) kept.set("blockOwnerDeletion", true);
    owners.push_back(std::move(kept));
  }
  auto body = json::Value::object();
  body["metadata"].set("resourceVersion", object.resource_version);
  body["metadata"].set("ownerReferences", owners.as_array().empty() ? json::Value() : std::move(owners));
  auto done = patch_metadata(context_.client, resource_of(object.resource).info(), object, body);
  if (!done.ok()) return ignore_not_found(done.error());
  return Requeue::none();
}

ReconcileResult Collector::remove_finalizer(const GraphObject& object, std::string_view finalizer) {
  const ServedKind resource = resource_of(object.resource);
  const auto live = read_metadata(context_.client, resource.info(), object.ns, object.name);
  if (!live.ok()) return ignore_not_found(live.error());
  if (live->get_string_path({"metadata", "uid"}) != object.uid) return Requeue::none();
  auto kept = json::Value::array();
  for (const json::Value& other : json::list_at_path(*live, {"metadata", "finalizers"})) {
    if (!(other == json::Value(finalizer))) kept.push_back(other);
  }
  auto body = json::Value::object();
  body["metadata"].set("resourceVersion", live->get_string_path({"metadata", "resourceVersion"}));
  body["metadata"].set("finalizers", kept.as_array().empty() ? json::Value() : std::move(kept));
  auto done = patch_metadata(context_.client, resource.info(), object, body);
  if (!done.ok()) return ignore_not_found(done.error());
  return Requeue::none();
}

ReconcileResult Collector::orphan(const GraphObject& object, const std::vector<std::string>& dependents) {
  ReconcileResult result = Requeue::none();
  const Turn turn(context_.clock);
  for (const auto& uid : dependents) {
    if (turn.over() && !result.ok()) return result;
    if (turn.over()) return Requeue::after(kShortPauseMs);  // wait for the graph to catch up
    GraphObject dependent;
    {
      std::lock_guard lock(mutex_);
      const GraphObject* found = graph_.find(uid);
      if (found == nullptr) continue;
      dependent = *found;
    }
    auto dropped = drop_owners(dependent, {object.uid});
    if (!dropped.ok()) result = std::move(dropped);
  }
  if (!result.ok()) return result;  // the finalizer stays until every dependent is orphaned
  return remove_finalizer(object, "orphan");
}

ReconcileResult Collector::reconcile(const std::string& key, std::size_t most_owners, LookupPace& pace) {
  const std::string uid = client::split_key(key).name;
  std::map<std::string, bool> presence;
  GraphObject object;
  CollectionPlan verdict;
  for (int round = 0; round < 2; ++round) {
    {
      std::lock_guard lock(mutex_);
      const GraphObject* found = graph_.find(uid);
      if (found == nullptr) return Requeue::none();
      if (found->owners != object.owners) presence.clear();  // these answers are for other references
      object = *found;
      enqueue(graph_.take_newly_awaited(uid));
      verdict = graph_.judge(uid, presence);
    }
    if (verdict.action != CollectionPlan::Action::kCheckOwners) break;
    if (verdict.owners.size() > most_owners) {
      many_owners_.enqueue(key);
      return Requeue::none();
    }
    for (const auto& owner : verdict.owners) {
      if (stopping_ || !is_in_graph(uid)) return Requeue::none();
      auto present = owner_present(owner, object, pace);
      if (!present.ok()) return std::move(present).error();
      presence[owner.uid] |= *present;  // several references may have the same uid
    }
  }
  switch (verdict.action) {
    case CollectionPlan::Action::kNone:
      return Requeue::none();
    case CollectionPlan::Action::kCheckOwners:
      return Requeue::after(kShortPauseMs);  // the owners changed meanwhile
    case CollectionPlan::Action::kDropOwners:
      return drop_owners(object, verdict.uids);
    case CollectionPlan::Action::kFinishForeground:
      return remove_finalizer(object, "foregroundDeletion");
    case CollectionPlan::Action::kOrphan:
      return orphan(object, verdict.uids);
    case CollectionPlan::Action::kDelete:
      break;
  }
  auto removed = remove_if_unchanged(context_.client, resource_of(object.resource).info(),
                                     {object.ns, object.name, uid, object.resource_version}, verdict.policy);
  if (!removed.ok()) return ignore_not_found(removed.error());
  return Requeue::none();
}

}  // namespace

std::unique_ptr<Loop> make_garbage_collector(Context& context) {
  return std::make_unique<Collector>(context);
}

}  // namespace coxswain::controllers
