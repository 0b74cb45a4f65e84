#include "libs/registry/authorization/role_watch.h"

#include <algorithm>
#include <string>
#include <vector>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/log/log.h"
#include "libs/registry/documents/stored_object.h"

namespace coxswain::registry {
namespace {

constexpr std::string_view kPrefix = "/registry/rbac.authorization.k8s.io/";
// The pause grows with the duration of the last scan, because users can create any number of roles.
constexpr std::int64_t kPauseTimes = 5, kMostPauseMs = 500;

// `key` is "/registry/GROUP/RESOURCE/[NAMESPACE/]NAME".
void tell(RoleBindings& roles, std::string_view key, const json::Value* object) {
  const std::vector<std::string> parts = split(key.substr(kPrefix.size()), '/');
  if (parts.size() == 2) roles.set(parts[0], "", parts[1], object);
  if (parts.size() == 3) roles.set(parts[0], parts[1], parts[2], object);
}

}  // namespace

RoleWatch::RoleWatch(store::Store& store, RoleBindings& roles)
    : store_(store),
      roles_(roles),
      follower_(store, kPrefix, [this](const std::stop_token&) { return look(); }) {}

// Each key is added to `known_` before `roles_`. So a later call can still remove the key if an exception has
// interrupted this call.
Result<void> RoleWatch::read() {
  COX_ASSIGN_OR_RETURN(const store::RangeResult all, store_.range({.prefix = std::string(kPrefix)}));
  TextViewSet stored;
  for (const store::EntryPtr& entry : all.entries) {
    stored.emplace(entry->key);
    auto known = known_.find(entry->key);
    if (known == known_.end()) known = known_.emplace(entry->key, 0).first;
    if (known->second == entry->mod_revision) continue;
    const api::ApiResult<json::Value> object = decode_stored(*entry);
    if (!object.ok())
      log_error("a stored role cannot be read",
                {{"key", std::string(entry->key)}, {"error", object.error().message}});
    tell(roles_, entry->key, object.ok() ? &*object : nullptr);
    known->second = entry->mod_revision;
  }
  std::erase_if(known_, [&](const auto& known) {
    if (stored.contains(known.first)) return false;
    tell(roles_, known.first, nullptr);
    return true;
  });
  return {};
}

Result<PrefixFollower::Next> RoleWatch::look() {
  const std::int64_t began_ms = system_clock().now_ms();
  COX_RETURN_IF_ERROR(read());
  const std::int64_t took_ms = system_clock().now_ms() - began_ms;
  return PrefixFollower::Next{.earliest_ms =
                                  std::clamp<std::int64_t>(kPauseTimes * took_ms, 1, kMostPauseMs)};
}

}  // namespace coxswain::registry
