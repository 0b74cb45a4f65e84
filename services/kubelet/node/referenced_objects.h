// Copies of the ConfigMaps or Secrets that pods of this node name. A node asks only for these, which is all
// that a node authoriser lets it read. One thread and one connection keep all copies fresh, however many
// there are.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "libs/client/api_client.h"
#include "libs/client/codec.h"
#include "libs/common/base/sleep.h"

namespace coxswain::kubelet {

// Thread-safe.
template <typename T>
class ReferencedObjects {
 public:
  using Pointer = std::shared_ptr<const T>;
  // A copy is read again when it is older than this.
  static constexpr std::int64_t kRefreshMs = 10'000;
  // A container that starts never gets a copy that is older than this.
  static constexpr std::int64_t kFreshMs = 1'000;
  // After the API refuses to return an object, all reads for the pods that refer to it pause for this long. A
  // refusal means that the API knows none of these pods on this node, so it would refuse their other objects,
  // too. Each refusal makes the api-server search the pods of the node.
  static constexpr std::int64_t kRefusedMs = 30'000;
  // The limit for all copies together. Pods can name more objects than fit into the memory of a node.
  static constexpr std::size_t kMostBytes = 64 << 20;

  // `changed` is called after the copy of an object in namespace `ns` has changed.
  ReferencedObjects(client::ApiClient& client, std::function<void(const std::string& ns)> changed,
                    Clock& clock = system_clock())
      : client_(client), changed_(std::move(changed)), clock_(clock) {}
  ~ReferencedObjects() { stop(); }

  void start() {
    thread_ = std::jthread([this](const std::stop_token& stop) {
      for (std::int64_t rest = 0; sleep_for_ms(std::max(kTurnMs, rest), stop);) {
        const std::int64_t began = system_clock().now_ms();
        refresh(stop);
        rest = (system_clock().now_ms() - began) * kRestFactor;
      }
    });
  }
  void stop() { thread_ = {}; }

  void add(const std::string& ns, const std::vector<std::string>& names, const std::string& pod_uid) {
    const std::lock_guard lock(mutex_);
    if (names.empty() || pods_.contains(pod_uid)) return;
    User& user = pods_[pod_uid];
    for (const std::string& name : names) {
      ItemPtr& item = items_[client::object_key(ns, name)];
      if (!item) item = std::make_shared<Item>(Item{ns, name});
      item->users.insert(&user);
      ++item->additions;
      item->fresh = false;  // a new pod must get the current version
      user.items.push_back(item);
    }
  }
  void remove(const std::string& pod_uid) {
    const std::lock_guard lock(mutex_);
    const auto user = pods_.find(pod_uid);
    if (user == pods_.end()) return;
    for (const ItemPtr& item : user->second.items) {
      if (item->users.erase(&user->second) == 0 || !item->users.empty()) continue;
      drop(item);
      items_.erase(client::object_key(item->ns, item->name));
    }
    pods_.erase(user);
  }

  // Returns null if the object does not exist, if no pod has named it, or if is_unread(). Returns the last
  // copy if the API does not answer.
  Pointer get(const std::string& ns, const std::string& name) {
    ItemPtr item;
    {
      const std::lock_guard lock(mutex_);
      const auto it = items_.find(client::object_key(ns, name));
      if (it == items_.end()) return nullptr;
      item = it->second;
      const std::int64_t now = clock_.now_ms();
      if (item->known && ((item->fresh && now - item->read_ms < kFreshMs) || now < silent_until_ms_))
        return item->object;
    }
    Pointer object;
    for (int i = 0; i < kFirstTries && !is_refused(*item); ++i) {
      if (i > 0) sleep_for_ms(kFirstRetryMs, {});
      // The read of an uncached object is retried, because a container would start without it.
      if (read(item, object, i > 0 || is_known(*item)) || is_known(*item)) break;
    }
    const std::lock_guard lock(mutex_);
    item->missed = !item->known && !object;
    return object ? object : item->object;
  }

  // Whether the object may exist although get() has returned null.
  bool is_unread(const std::string& ns, const std::string& name) {
    const std::lock_guard lock(mutex_);
    const auto it = items_.find(client::object_key(ns, name));
    return it != items_.end() && (!it->second->asked || !it->second->version.empty());
  }

  // Refreshes one old copy for each pod, so a pod that names many objects delays only its own updates. Called
  // by the thread, and by tests.
  void refresh(const std::stop_token& stop = {}) {
    std::set<ItemPtr> old;
    {
      const std::lock_guard lock(mutex_);
      const std::int64_t now = clock_.now_ms();
      for (auto& [uid, user] : pods_) {
        if (now < user.refused_until_ms) continue;
        for (std::size_t i = 0; i < user.items.size(); ++i) {
          const ItemPtr& item = user.items[user.next++ % user.items.size()];
          if (item->asked && now - item->read_ms < kRefreshMs) continue;
          old.insert(item);
          break;
        }
      }
    }
    for (const ItemPtr& item : old) {
      if (stop.stop_requested() || api_is_silent()) return;
      Pointer object;
      read(item, object, true);
    }
  }

 private:
  static constexpr std::int64_t kTurnMs = 1'000;
  static constexpr std::int64_t kRestFactor = 9;  // the pause is this many times as long as the last refresh
  static constexpr std::int64_t kSilenceMs = 5'000;  // how long copies are used after a connection error
  static constexpr int kFirstTries = 4;
  static constexpr std::int64_t kFirstRetryMs = 500;

  struct User;
  struct Item {
    std::string ns, name;
    std::set<User*> users{};
    std::size_t additions = 0;  // how many pods have been added to `users` so far
    bool asked = false;         // the API has answered
    bool known = false;         // the answer is still cached
    bool fresh = false;         // no pod that names the object was added since the answer
    bool missed = false;        // get() returned null because the API had not answered
    std::int64_t read_ms = 0;
    std::string version{};  // the last resourceVersion seen, or ""
    Pointer object{};       // null: there is none
    std::size_t bytes = 0;  // the size of the copy
  };
  using ItemPtr = std::shared_ptr<Item>;
  struct User {
    std::vector<ItemPtr> items;
    std::size_t next = 0;  // the index of the item to refresh next
    std::int64_t refused_until_ms = 0;
  };

  bool is_known(const Item& item) {
    const std::lock_guard lock(mutex_);
    return item.known;
  }
  bool is_refused(const Item& item) {
    const std::lock_guard lock(mutex_);
    const std::int64_t now = clock_.now_ms();
    return std::all_of(item.users.begin(), item.users.end(),
                       [&](const User* user) { return now < user->refused_until_ms; });
  }
  bool api_is_silent() {
    const std::lock_guard lock(mutex_);
    return clock_.now_ms() < silent_until_ms_;
  }

  // Returns false if the API did not say whether the object exists.
  bool read(const ItemPtr& item, Pointer& object, bool refusal_counts) {
    std::size_t additions = 0;
    {
      const std::lock_guard lock(mutex_);
      additions = item->additions;
    }
    auto answer = client_.get<T>(item->ns, item->name);
    const std::int64_t now = clock_.now_ms();
    if (answer.ok()) object = std::make_shared<const T>(*std::move(answer));
    const std::size_t bytes = object ? json::write(client::encode(*object)).size() : 0;
    bool changed = false;
    {
      const std::lock_guard lock(mutex_);
      if (!object && !client::is_not_found(answer.error())) {
        if (client::is_connection_error(answer.error())) silent_until_ms_ = now + kSilenceMs;
        // A refusal does not apply to a pod that was added during the request.
        if (answer.error().code == 403 && refusal_counts && additions == item->additions)
          for (User* user : item->users) user->refused_until_ms = now + kRefusedMs;
        return false;
      }
      std::string version = object ? object->metadata.uid + "/" + object->metadata.resourceVersion : "";
      changed = (item->asked || item->missed) && version != item->version;
      item->version = std::move(version);
      item->asked = item->known = item->fresh = true;
      item->read_ms = now;
      keep(item, object, bytes);
    }
    if (changed) changed_(item->ns);
    return true;
  }

  // Needs mutex_. The largest copies are evicted from a full cache: they are read again when they are needed.
  void keep(const ItemPtr& item, const Pointer& object, std::size_t bytes) {
    drop(item);
    if (item->users.empty()) return;  // its last pod has gone meanwhile
    item->object = object;
    item->bytes = bytes;
    bytes_ += bytes;
    by_size_.emplace(bytes, item);
    while (bytes_ > kMostBytes) {
      const ItemPtr largest = by_size_.rbegin()->second;
      drop(largest);
      largest->known = false;
    }
  }
  void drop(const ItemPtr& item) {
    by_size_.erase({item->bytes, item});
    bytes_ -= std::exchange(item->bytes, 0);
    item->object = nullptr;
  }

  client::ApiClient& client_;
  const std::function<void(const std::string&)> changed_;
  Clock& clock_;
  std::mutex mutex_;
  // mutex_ guards the members below, and all fields of the items except their names.
  std::map<std::string, ItemPtr> items_;               // by namespace and name
  std::map<std::string, User> pods_;                   // by uid
  std::set<std::pair<std::size_t, ItemPtr>> by_size_;  // the items that have a copy
  std::size_t bytes_ = 0;                              // the size of all copies
  std::int64_t silent_until_ms_ = 0;
  std::jthread thread_;  // not guarded
};

}  // namespace coxswain::kubelet
