#include "libs/registry/read/health.h"

#include <algorithm>

#include "libs/common/metrics/metrics.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/sealing/sealed_store.h"
#include "libs/store/health.h"

namespace coxswain::registry {
namespace {

// A store that has no quorum makes a server unready, not dead: a restart would not bring the quorum back.
std::string store_problem(const Core& core) {
  const store::Stats stats = core.store.stats();
  if (stats.serving) return {};
  return stats.not_serving_reason.empty() ? "the store does not accept requests" : stats.not_serving_reason;
}

// This check makes a rolling restart stop at the first api-server that cannot decrypt its data keys with the
// KMS.
std::string kms_problem(const Core& core) {
  auto* const sealed = dynamic_cast<sealing::SealedStore*>(&core.store);
  return sealed == nullptr ? "" : sealed->keeper().kms_problem();
}

std::string start_problem(const Core& core) { return core.bootstrapped ? "" : "the server is starting"; }

std::string system_objects_problem(const Core& core) {
  return core.has_system_objects ? "" : "the system objects are not created yet";
}

enum HealthEndpoints : unsigned { kLivez = 1, kReadyz = 2, kHealthz = 4, kAllHealth = 7 };
struct Check {
  std::string_view name;
  std::string (*problem)(const Core& core);  // returns "" if the check passes
  unsigned endpoints;
};
const Check kChecks[] = {
    {"ping", [](const Core&) { return std::string(); }, kAllHealth},
    // When /livez fails, ./dev or systemd starts the process again.
    {"restart", [](const Core& core) { return store::health_of(core.store).needs_restart; }, kAllHealth},
    {"store", store_problem, kReadyz},
    {"kms-providers", kms_problem, kReadyz},
    {"bootstrap",
     [](const Core& core) {
       return std::string(
           core.bootstrapped ? "" : "the system namespaces and the Service kubernetes are not created yet");
     },
     kReadyz},
    {"shutdown",
     [](const Core& core) { return std::string(core.stopping ? "the server is shutting down" : ""); },
     kReadyz},
    // These are the checks of Kubernetes that have a counterpart. They are not in /livez, because a restart
    // brings no quorum back. They are not in /readyz, because clients need a server to free space in a full
    // store.
    {"etcd", store_problem, kHealthz},
    {"poststarthook/bootstrap-controller", system_objects_problem, kHealthz},
    {"poststarthook/start-system-namespaces-controller", system_objects_problem, kHealthz},
    {"poststarthook/scheduling/bootstrap-system-priority-classes", system_objects_problem, kHealthz},
    // Registry::bootstrap() starts these controllers together.
    {"poststarthook/start-apiextensions-controllers", start_problem, kHealthz},
    {"poststarthook/start-service-ip-repair-controllers", start_problem, kHealthz},
    {"poststarthook/apiservice-registration-controller", start_problem, kHealthz},
};

bool is_excluded(const http::Request& request, std::string_view name) {
  return std::ranges::any_of(request.query,
                             [&](const auto& one) { return one.first == "exclude" && one.second == name; });
}

}  // namespace

bool handle_health(const CallPtr& call, std::string_view path) {
  const std::size_t slash = path.find('/', 1);
  const std::string_view endpoint = path.substr(0, slash);
  if (endpoint != "/livez" && endpoint != "/readyz" && endpoint != "/healthz") return false;
  const std::string_view only = slash == std::string_view::npos ? std::string_view() : path.substr(slash + 1);
  const unsigned asked = endpoint == "/livez" ? kLivez : endpoint == "/readyz" ? kReadyz : kHealthz;
  const bool may_know = !call->user.name.empty();  // reasons are hidden from unauthenticated clients
  std::string detail;
  bool all = true;
  bool found = only.empty();
  for (const Check& check : kChecks) {
    // Monitoring asks for /livez/etcd and /readyz/etcd, too.
    if ((check.endpoints & asked) == 0 && only != "etcd") continue;
    if (!only.empty() && check.name != only) continue;
    found = true;
    if (only.empty() && is_excluded(call->request(), check.name)) {
      detail += "[+]" + std::string(check.name) + " excluded: ok\n";
      continue;
    }
    const std::string problem = check.problem(call->core);
    call->core.health_results.add(check.name, endpoint.substr(1), problem.empty());
    all = all && problem.empty();
    detail += problem.empty() ? "[+]" : "[-]";
    detail += std::string(check.name) + (problem.empty() ? " ok" : " failed: ");
    if (!problem.empty()) detail += may_know ? problem : "reason withheld";
    detail += '\n';
  }
  if (!found) {
    respond_status(call, api::page_not_found());
    return true;
  }
  const std::string word(endpoint.substr(1));
  if (!all) {
    respond_text(call, 500, detail + word + " check failed\n");
  } else {
    respond_text(call, 200, call->request().has_query("verbose") ? detail + word + " check passed\n" : "ok");
  }
  return true;
}

std::string health_metrics_text(const Core& core) {
  std::string latest, totals;
  metrics::family(latest, "kubernetes_healthcheck", "gauge",
                  "The latest result of a health check: 1 if it has passed.");
  metrics::family(totals, "kubernetes_healthchecks_total", "counter", "The results of all health checks.");
  for (const auto& [check, result] : core.health_results.all()) {
    const std::string name = "name=\"" + check.first + "\",", type = "type=\"" + check.second + "\"";
    metrics::sample(latest, "kubernetes_healthcheck", name + type, result.has_passed ? 1 : 0);
    if (result.errors > 0)
      metrics::sample(totals, "kubernetes_healthchecks_total", name + "status=\"error\"," + type,
                      result.errors);
    if (result.successes > 0)
      metrics::sample(totals, "kubernetes_healthchecks_total", name + "status=\"success\"," + type,
                      result.successes);
  }
  return latest + totals;
}

}  // namespace coxswain::registry
