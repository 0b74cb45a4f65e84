#include "libs/registry/authorization/role_watch.h"

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/compact_text.h"
#include "libs/common/log/log.h"
#include "libs/registry/documents/stored_object.h"

namespace coxswain::registry {
namespace {

constexpr std::string_view kPrefix = "/registry/rbac.authorization.k8s.io/";
// The pause grows with the duration of the last scan, because users can create any number of roles.
constexpr std::int64_t kPauseTimes = 5, kMostPauseMs = 500;
// A tenant that keeps changing large objects must not delay the revocations of others.
constexpr std::size_t kLargeBytes = 64 << 10, kMostBytesAtOnce = 4 << 20;

// Returns "" for a cluster-wide object.
std::string_view namespace_of(std::string_view key) {
  key.remove_prefix(key.find('/', kPrefix.size()) + 1);
  return !key.contains('/') ? "" : key.substr(0, key.find('/'));
}

// Moves the entries that must wait to the result. Each namespace may use `most_bytes`, and so may all large
// entries together. The oldest changes stay.
std::vector<store::EntryPtr> take_surplus(std::vector<store::EntryPtr>& changed, std::size_t most_bytes) {
  std::ranges::sort(changed, {}, [](const store::EntryPtr& entry) { return entry->mod_revision; });
  std::vector<store::EntryPtr> kept, surplus;
  std::map<std::string_view, std::size_t> bytes_of_namespace;
  std::size_t large_bytes = 0;
  for (const store::EntryPtr& entry : changed) {
    const std::size_t size = entry->value.size();
    const bool fits = (bytes_of_namespace[namespace_of(entry->key)] += size) <= most_bytes &&
                      (size < kLargeBytes || (large_bytes += size) <= most_bytes);
    (fits ? kept : surplus).push_back(entry);
  }
  changed = std::move(kept);
  return surplus;
}

// Returns the stored text before and after the object's metadata. These parts decide what the object grants.
std::pair<std::string_view, std::string_view> outside_of_metadata(const store::Entry& entry) {
  const std::string_view text = entry.value;
  const std::size_t at = json::find_member(text, 0, "metadata");
  if (at == text.npos) return {text, ""};
  return {text.substr(0, at), text.substr(json::behind_value(text, at))};
}

// `key` is "/registry/GROUP/RESOURCE/[NAMESPACE/]NAME".
void add_change(RoleBindings::Changes& changes, std::string_view key, const json::Value* object) {
  const std::vector<std::string> parts = split(key.substr(kPrefix.size()), '/');
  if (parts.size() == 2) changes.add(parts[0], "", parts[1], object);
  if (parts.size() == 3) changes.add(parts[0], parts[1], parts[2], object);
}

}  // namespace

RoleWatch::RoleWatch(store::Store& store, RoleBindings& roles)
    : store_(store),
      roles_(roles),
      follower_(store, kPrefix, [this](const std::stop_token&) { return look(); }) {}

Result<void> RoleWatch::read() {
  COX_RETURN_IF_ERROR(read_some(SIZE_MAX));
  return {};
}

// Each key is added to `known_` before `roles_`, and gets its entry afterwards. So a later call can finish
// the work if an exception has interrupted this call.
Result<bool> RoleWatch::read_some(std::size_t most_bytes) {
  COX_ASSIGN_OR_RETURN(const store::RangeResult all, store_.range({.prefix = std::string(kPrefix)}));
  TextViewSet stored;
  std::vector<store::EntryPtr> changed;
  for (const store::EntryPtr& entry : all.entries) {
    stored.emplace(entry->key);
    auto known = known_.find(entry->key);
    if (known == known_.end()) known = known_.emplace(entry->key, nullptr).first;
    store::EntryPtr& indexed = known->second;
    if (indexed != nullptr && indexed->mod_revision == entry->mod_revision) continue;
    if (indexed != nullptr && outside_of_metadata(*indexed) == outside_of_metadata(*entry)) {
      indexed = entry;
    } else {
      indexed = nullptr;
      changed.push_back(entry);
    }
  }
  RoleBindings::Changes changes;
  const std::vector<store::EntryPtr> postponed = take_surplus(changed, most_bytes);
  for (const store::EntryPtr& entry : postponed)
    add_change(changes, entry->key, nullptr);  // its old version must not grant anything meanwhile
  for (const store::EntryPtr& entry : changed) {
    const api::ApiResult<json::Value> object = decode_stored(*entry);
    if (!object.ok())
      log_error("a stored role cannot be read",
                {{"key", std::string(entry->key)}, {"error", object.error().message}});
    add_change(changes, entry->key, object.ok() ? &*object : nullptr);
  }
  for (auto& [key, indexed] : known_) {
    if (stored.contains(key)) continue;
    indexed = nullptr;
    add_change(changes, key, nullptr);
  }
  roles_.apply(changes);
  for (const store::EntryPtr& entry : changed) known_.find(entry->key)->second = entry;
  std::erase_if(known_, [&](const auto& known) { return !stored.contains(known.first); });
  return postponed.empty();
}

Result<PrefixFollower::Next> RoleWatch::look() {
  const std::int64_t began_ms = system_clock().now_ms();
  COX_ASSIGN_OR_RETURN(const bool is_complete, read_some(kMostBytesAtOnce));
  const std::int64_t took_ms = system_clock().now_ms() - began_ms;
  PrefixFollower::Next next{.earliest_ms = std::clamp<std::int64_t>(kPauseTimes * took_ms, 1, kMostPauseMs)};
  if (!is_complete) next.latest_ms = next.earliest_ms;
  return next;
}

}  // namespace coxswain::registry
