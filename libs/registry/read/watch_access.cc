#include "libs/registry/read/watch_access.h"

#include <memory>
#include <string>
#include <utility>

#include "libs/registry/authorization/node_access.h"
#include "libs/registry/authorization/node_relations.h"
#include "libs/registry/request/authorization.h"
#include "libs/registry/request/identity.h"
#include "libs/registry/request/recent_access.h"

namespace coxswain::registry {
namespace {

using AccessChecked = std::function<void(WatchAccess)>;

WatchAccess access_after(const api::Status& refusal) {
  return {refusal.code == 429 ? WatchAccess::kUnknown : WatchAccess::kLost};
}

void report_access(const Call& probe, const AccessChecked& done, WatchAccess access) {
  probe.exchange->take_turn(0, [done, access] { done(access); });
}

WatchAccess remembered_access(const Call& probe, const std::string& name) {
  const store::Revision since =
      probe.core.node_relations->related_since(*node_of(probe.user), access_to(probe.info, name));
  if (since == 0) return {WatchAccess::kLost};
  return {WatchAccess::kKept, hides_history_from_nodes(probe.info.resource) ? since : 0};
}

void check_relation(const CallPtr& probe, const AccessChecked& done) {
  const std::string name = selected_name(probe->info, probe->request());
  if (const WatchAccess known = remembered_access(*probe, name); known.verdict == WatchAccess::kKept)
    return done(known);
  const auto search = [probe, name, done] {
    if (!probe->core.node_relations->find(*probe->catalogue, *node_of(probe->user),
                                          access_to(probe->info, name)))
      return report_access(*probe, done, {WatchAccess::kLost});
    if (!hides_history_from_nodes(probe->info.resource))
      return report_access(*probe, done, {WatchAccess::kKept});
    // The pod must still exist in the watch's turn, because a node can delay its own turns.
    probe->exchange->take_turn(0, [probe, name, done] { done(remembered_access(*probe, name)); });
  };
  // The watch does not wait for room, because a node can keep its own queue full.
  if (!probe->core.workers.submit(Lane::kOrdinary, probe->payer, search)) done({WatchAccess::kLost});
}

}  // namespace

void check_access_again(const CallPtr& watch, std::function<void(WatchAccess)> done) {
  const CallPtr probe = probe_of(*watch);
  authorize_probe(probe, [probe, done](const api::ApiResult<void>& passed) {
    if (!passed.ok()) return done(access_after(passed.error()));
    if (probe->needs_relation) return check_relation(probe, done);
    done({WatchAccess::kKept});
  });
}

bool has_newer_namespace(const Call& watch, store::Revision revision) {
  if (watch.info.ns.empty()) return false;
  const Result<store::EntryPtr> ns = watch.core.store.get("/registry/core/namespaces/" + watch.info.ns);
  return ns.ok() && (*ns)->create_revision > revision;
}

bool may_watch_any_namespace(const Call& watch) {
  const CallPtr probe = probe_of(watch);
  probe->info.ns.clear();  // a constrained impersonation must hold in all namespaces, too
  if (!identify(*probe, probe->request()).ok()) return false;
  const std::string name = selected_name(probe->info, probe->request());
  Access access = access_to(probe->info, name);
  access.ns = {};
  return may(*probe, probe->user, access);
}

}  // namespace coxswain::registry
