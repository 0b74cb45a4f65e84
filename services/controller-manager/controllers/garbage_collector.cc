// Deletes what has lost its owners; carries out foreground and orphan deletion. Watches the metadata
// of every deletable kind that the server serves.
#include <algorithm>
#include <atomic>
#include <cstdint>
#include <mutex>

#include "libs/api/meta/group_version.h"
#include "libs/client/discovery.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/text_map.h"
#include "libs/common/json/members.h"
#include "libs/common/log/log.h"
#include "libs/controllers/turn.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/garbage_collector_graph.h"

namespace coxswain::controllers {
namespace {

using client::ServedKind;

constexpr std::int64_t kDiscoveryPeriodMs = 30'000;
constexpr std::int64_t kShortPauseMs = 100;
// Each owner that is not in the graph costs a request to the API. Objects have one or two owners. One that
// names thousands waits for a worker that does nothing else, so that all others are collected meanwhile.
constexpr std::size_t kFewOwners = 4;

// Users decide how large an object is, and how many others name it as their owner. So the server is asked for
// its metadata only.
constexpr std::string_view kMetadata =
    "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1,application/json";

api::ApiResult<json::Value> read_metadata(client::ApiClient& client, const client::ResourceInfo& resource,
                                          std::string_view ns, std::string_view name) {
  return client.raw("GET", resource.path(ns, name), {}, {}, kMetadata);
}

api::ApiResult<json::Value> patch_metadata(client::ApiClient& client, const client::ResourceInfo& resource,
                                           const GraphObject& object, const json::Value& body) {
  return client.raw("PATCH", resource.path(object.ns, object.name), json::write(body),
                    "application/merge-patch+json", kMetadata);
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
  const ServedKind& resource() const { return resource_; }
  bool synced() const { return synced_; }

 private:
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
  // Of the reflector's calls only:
  TextSet seen_;                // during a list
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
                    [this](const std::string& key) { return reconcile(key, kFewOwners); }),
        many_owners_({.name = "garbage-collector-many-owners",
                      .workers = 1,
                      .queue = {.backoff_min_ms = 50, .backoff_max_ms = 30'000}},
                     [this](const std::string& key) { return reconcile(key, SIZE_MAX); }) {}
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
    enqueue(graph_.upsert(std::move(object)));
  }
  void erase(const std::string& uid) {
    std::lock_guard lock(mutex_);
    enqueue(graph_.erase(uid));
  }

 private:
  void follow_discovery(std::stop_token stop);
  // Keys have the namespace in front of the uid, because the queue lets namespaces take turns. Needs mutex_.
  void enqueue(const std::vector<std::string>& uids) {
    for (const std::string& uid : uids) {
      const GraphObject* object = graph_.find(uid);
      if (object != nullptr) controller_.enqueue(client::object_key(object->ns, uid));
    }
  }
  // The server's answer about the object at a path. No object with another uid existed there at that time,
  // and none ever will. So one request is enough for all dependents that were in the graph before it.
  struct Known {
    std::uint64_t asked = 0;  // seen_ before the request
    std::string uid;          // empty: there was no such object
  };
  // An object with more than `most_owners` to ask for is left to `many_owners_`.
  ReconcileResult reconcile(const std::string& key, std::size_t most_owners);
  api::ApiResult<bool> owner_present(const OwnerLink& owner, const GraphObject& object);
  ReconcileResult drop_owners(const GraphObject& object, const std::vector<std::string>& uids);
  ReconcileResult remove_finalizer(const GraphObject& object, std::string_view finalizer);
  ReconcileResult orphan(const GraphObject& object, const std::vector<std::string>& dependents);
  ServedKind resource_of(int index) {
    std::lock_guard lock(mutex_);
    return feeds_[static_cast<std::size_t>(index)]->resource();
  }

  Context& context_;
  Controller controller_;
  Controller many_owners_;
  std::atomic<bool> stopping_{false};
  std::mutex mutex_;
  GarbageGraph graph_;                        // guarded by mutex_
  std::uint64_t seen_ = 0;                    // objects that came into the graph; guarded by mutex_
  TextMap<Known> known_;                      // by the path of an owner; guarded by mutex_
  std::vector<std::unique_ptr<Feed>> feeds_;  // grows under mutex_, never shrinks before stop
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
}

void Feed::erase(const json::Value& value) {
  const std::string uid = value.get_string_path({"metadata", "uid"});
  known_.erase(client::object_key(value.get_string_path({"metadata", "namespace"}),
                                  value.get_string_path({"metadata", "name"})));
  collector_.erase(uid);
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

// New kinds may come to be served; judging starts when every known one is in the graph.
void Collector::follow_discovery(std::stop_token stop) {
  bool judging = false;
  while (!stop.stop_requested()) {
    const auto resources = client::discover_deletable(context_.client);
    if (!resources.ok()) {
      log_warning("garbage collector cannot read discovery", {{"error", resources.error().message}});
      sleep_for_ms(1'000, stop);
      continue;
    }
    for (const auto& resource : *resources) {
      if (resource.kind == "Event") continue;  // events own nothing and expire
      bool followed = false;
      for (const auto& feed : feeds_) {
        followed |= feed->resource().group == resource.group && feed->resource().plural == resource.plural;
      }
      if (followed) continue;
      auto feed = std::make_unique<Feed>(*this, static_cast<int>(feeds_.size()), resource, context_.client);
      Feed* added = feed.get();
      {
        std::lock_guard lock(mutex_);
        feeds_.push_back(std::move(feed));
      }
      added->start();
    }
    for (const auto& feed : feeds_) {
      while (!feed->synced() && sleep_for_ms(5, stop)) {
      }
    }
    if (!judging && !stop.stop_requested()) {
      controller_.start();
      many_owners_.start();
    }
    judging = true;
    sleep_for_ms(kDiscoveryPeriodMs, stop);
  }
}

// The cache may lag behind: an owner is absent only when the server says so.
api::ApiResult<bool> Collector::owner_present(const OwnerLink& owner, const GraphObject& object) {
  constexpr std::size_t kMostKnown = 1'000;
  std::optional<ServedKind> resource;
  std::string path;
  Known known;
  {
    std::lock_guard lock(mutex_);
    for (const auto& feed : feeds_) {
      const ServedKind& served = feed->resource();
      if (served.kind == owner.kind && served.group == api::split_api_version(owner.api_version).group)
        resource = served;
    }
    if (!resource) return true;  // a kind that is not served: nothing is known, nothing is done
    if (resource->namespaced && object.ns.empty())
      return false;  // a cluster object cannot have such an owner
    path = resource->info().path(resource->namespaced ? object.ns : "", owner.name);
    const auto found = known_.find(path);
    const bool is_gone =
        found != known_.end() && found->second.asked >= object.seen && found->second.uid != owner.uid;
    if (is_gone) return false;
    known.asked = seen_;
  }
  const auto live = context_.client.raw("GET", path, {}, {}, kMetadata);
  if (!live.ok() && !client::is_not_found(live.error())) return live.error();
  if (live.ok()) known.uid = live->get_string_path({"metadata", "uid"});
  const bool present = known.uid == owner.uid;
  std::lock_guard lock(mutex_);
  if (known_.size() >= kMostKnown) known_.clear();
  known_[path] = std::move(known);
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
    if (turn.over()) return Requeue::after(kShortPauseMs);  // until the graph shows what has changed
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
  if (!result.ok()) return result;  // the finalizer stays until every dependent is free
  return remove_finalizer(object, "orphan");
}

ReconcileResult Collector::reconcile(const std::string& key, std::size_t most_owners) {
  const std::string uid = client::split_key(key).name;
  std::map<std::string, bool> presence;
  GraphObject object;
  Verdict verdict;
  for (int round = 0; round < 2; ++round) {
    {
      std::lock_guard lock(mutex_);
      const GraphObject* found = graph_.find(uid);
      if (found == nullptr) return Requeue::none();
      object = *found;
      verdict = graph_.judge(uid, presence);
    }
    if (verdict.action != Verdict::Action::kCheckOwners) break;
    if (verdict.owners.size() > most_owners) {
      many_owners_.enqueue(key);
      return Requeue::none();
    }
    for (const auto& owner : verdict.owners) {
      if (stopping_) return Requeue::none();
      auto present = owner_present(owner, object);
      if (!present.ok()) return std::move(present).error();
      presence[owner.uid] = *present;
    }
  }
  switch (verdict.action) {
    case Verdict::Action::kNone:
      return Requeue::none();
    case Verdict::Action::kCheckOwners:
      return Requeue::after(kShortPauseMs);  // the owners changed meanwhile
    case Verdict::Action::kDropOwners:
      return drop_owners(object, verdict.uids);
    case Verdict::Action::kFinishForeground:
      return remove_finalizer(object, "foregroundDeletion");
    case Verdict::Action::kOrphan:
      return orphan(object, verdict.uids);
    case Verdict::Action::kDelete:
      break;
  }
  client::DeleteOptions options;
  options.propagation_policy = verdict.policy;
  options.precondition_uid = uid;
  options.precondition_resource_version = object.resource_version;
  auto removed =
      context_.client.remove_json(resource_of(object.resource).info(), object.ns, object.name, options);
  if (!removed.ok()) return ignore_not_found(removed.error());
  return Requeue::none();
}

}  // namespace

std::unique_ptr<Loop> make_garbage_collector(Context& context) {
  return std::make_unique<Collector>(context);
}

}  // namespace coxswain::controllers
