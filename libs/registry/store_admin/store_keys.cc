#include "libs/registry/store_admin/store_keys.h"

#include "libs/common/json/string_list.h"
#include "libs/registry/history/history.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/sealing/sealed_store.h"
#include "libs/registry/store_admin/store_streams.h"

namespace coxswain::registry {
namespace {

Result<json::Value> keys_json(const Core& core, sealing::KeyKeeper& keeper) {
  COX_ASSIGN_OR_RETURN(sealing::KeyStatus status, keeper.status());
  const History* history = history_of(core.store);
  if (history != nullptr && core.options.store_admin != nullptr && history->is_resealing()) {
    const std::string self = std::to_string(core.options.store_admin->status().member);
    if (std::ranges::count(status.erasing, self) == 0) status.erasing.push_back(self);
  }
  json::Value keys = json::Value::array(), servers = json::Value::array();
  for (const sealing::WrappedKey& key : status.ring.keys) {
    keys.push_back(json::Value::object({{"number", key.number},
                                        {"created", format_rfc3339(key.created_unix_ms)},
                                        {"secrets", status.values.sealed[key.number]}}));
    status.values.sealed.erase(key.number);
  }
  std::int64_t without_key = 0;
  for (const auto& [number, count] : status.values.sealed) without_key += count;
  for (const sealing::LiveServer& server : status.others) {
    json::Value& shown = servers.push_back(json::Value::object({{"address", server.address}}));
    if (server.masters) shown.set("masterKeys", json::list_of_strings(*server.masters));
  }
  return json::Value::object({{"masterKey", status.ring.master},
                              {"dataKeys", std::move(keys)},
                              {"plainSecrets", status.values.plain},
                              {"secretsWithoutKey", without_key},
                              {"resources", json::list_of_strings(status.resources)},
                              {"dataKeyOfTokens", status.values.of_signing_key},
                              {"erasingMembers", json::list_of_strings(status.erasing)},
                              {"keyFile", status.place},
                              {"masterKeys", json::list_of_strings(status.masters)},
                              {"otherServers", std::move(servers)},
                              {"problem", status.problem}});
}

using KeysTask = std::function<Result<json::Value>(sealing::KeyKeeper&, const std::stop_token&)>;

void run_keys_task(const CallPtr& call, KeysTask task) {
  auto* const sealed = dynamic_cast<sealing::SealedStore*>(&call->core.store);
  if (sealed == nullptr)
    return respond_status(call, {501, "NotImplemented", "this store does not encrypt Secrets"});
  run_store_task(call, [call, sealed, task = std::move(task)](const std::stop_token& stop) {
    const Result<json::Value> answer = task(sealed->keeper(), stop);
    if (answer.ok()) return respond_json(call, 200, *answer);
    if (answer.error().code == ErrorCode::kConflict)
      return respond_status(call, {409, "Conflict", answer.error().message});
    respond_status(call, status_of_store_error(answer.error()));
  });
}

}  // namespace

void handle_keys_status(const CallPtr& call) {
  run_keys_task(call, [call](sealing::KeyKeeper& keeper, const std::stop_token&) {
    return keys_json(call->core, keeper);
  });
}

void handle_keys_rotate(const CallPtr& call) {
  run_keys_task(call, [call](sealing::KeyKeeper& keeper, const std::stop_token& stop) -> Result<json::Value> {
    COX_RETURN_IF_ERROR(keeper.rotate(stop));
    return keys_json(call->core, keeper);
  });
}

void handle_keys_reset(const CallPtr& call, bool dry_run) {
  run_keys_task(call,
                [dry_run](sealing::KeyKeeper& keeper, const std::stop_token& stop) -> Result<json::Value> {
                  COX_ASSIGN_OR_RETURN(const std::int64_t count, keeper.reset(dry_run, stop));
                  return json::Value::object({{"unreadableSecrets", count}, {"deleted", !dry_run}});
                });
}

}  // namespace coxswain::registry
