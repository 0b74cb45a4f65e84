// Judges the connection to a cluster, and its control plane. Pure.
#include <cstdlib>

#include "cli/doctor/cluster.h"
#include "cli/store/members_table.h"
#include "libs/api/meta/human_duration.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli::doctor {
namespace {

constexpr std::int64_t kDayMs = 86'400'000;
// Coxswain renews certificates 30 days before they expire, so with fewer days left the renewal has failed.
constexpr std::int64_t kLeastDays = 14;

constexpr const char* kSeeServerMachine =
    "Run `sudo coxctl doctor --machine` on the machine of the api-server.";
constexpr const char* kCopyKubeconfig =
    "Get a new kubeconfig. Coxswain keeps a current one in /var/lib/coxswain/kubeconfig/admin.conf.";

// The cause of a failed connection, by words in the message of libcurl. The first row that matches wins.
struct Cause {
  const char* words;
  const char* what;
  const char* next;
};
constexpr Cause kCauses[] = {
    {"resolve host", "The name of the server is unknown.",
     "Check `server` in the kubeconfig, your DNS servers and your VPN."},
    {" in time", "The server does not answer in time.",
     "Check that its machine is on, that your VPN is connected, and that no firewall drops its port."},
    {"certificate has expired", "The certificate of the server has expired.",
     "Check the clock of this machine. If it is right, renew the certificate: Coxswain's api-server does so "
     "when it starts."},
    {"not yet valid", "The certificate of the server is not valid yet.",
     "Set the clocks of this machine and of the server."},
    {"subject name", "The certificate of the server is not valid for this address.",
     "Use an address in the kubeconfig that the certificate has, or add this one with the api-server's "
     "--control-plane-endpoint."},
    {"SSL certificate problem", "The CA in the kubeconfig has not signed the certificate of the server.",
     "The cluster was probably created again. Get its new kubeconfig."},
    {"because of a certificate", "A certificate or key in the kubeconfig cannot be used.", kCopyKubeconfig},
    {" alert ", "The server refuses the TLS connection, probably because of your certificate.",
     kCopyKubeconfig},
    {"connect to server", "No server accepts connections at this address.", kSeeServerMachine},
    {"", "The connection to the server fails.",
     "Check `server` in the kubeconfig: another program may use that port."},
};

void check_connection(const ClusterFacts& facts, Findings& out) {
  if (facts.is_usable()) return;
  const std::string effect = "You cannot use the cluster, so nothing else in it was checked.";
  const Answer& answer = facts.api;
  if (answer.status == 0) {
    for (const Cause& cause : kCauses)
      if (answer.body.contains(cause.words))
        return out.problem({cause.what, effect, cause.next, "", answer.body});
  } else if (answer.status != 401 && answer.status != 403) {
    out.problem({"The server is not a Kubernetes API server: it answers /api with " +
                     std::to_string(answer.status) + ".",
                 effect, "Check `server` in the kubeconfig."});
  } else if (!facts.has_credentials) {
    out.problem({"The kubeconfig has no certificate and no token.", effect,
                 "Add one of them to its user. Unlike kubectl, coxctl does not run `exec` plugins."});
  } else {
    out.problem(
        {"The server does not accept your credentials: they have expired, or belong to another cluster.",
         effect, kCopyKubeconfig});
  }
}

void check_expiry(const std::string& certificate, std::int64_t left_ms, const std::string& next,
                  const std::string& name, Findings& out) {
  if (left_ms < 0)
    out.problem({certificate + " has expired.", "Connections that use it fail.", next, name});
  else if (left_ms < kLeastDays * kDayMs)
    out.warning({certificate + " expires within " + std::to_string(left_ms / kDayMs + 1) +
                     (left_ms < kDayMs ? " day." : " days."),
                 "After that, connections that use it fail.", next, name});
}

void check_certificates(const ClusterFacts& facts, Findings& out) {
  if (facts.client_end_ms)
    check_expiry("Your client certificate", *facts.client_end_ms - facts.now_ms, kCopyKubeconfig, "", out);
  if (facts.ca_end_ms)
    check_expiry("The CA in the kubeconfig", *facts.ca_end_ms - facts.now_ms,
                 "Give the cluster a new CA, and get a new kubeconfig.", "", out);
  for (const std::string& line : split(facts.metrics, '\n')) {
    if (!line.starts_with("certificate_days_left{")) continue;
    const std::vector<std::string> parts = split(line, '"');  // certificate_days_left{name="ca"} 3649
    const std::optional<std::int64_t> days = parse_int64(line.substr(line.rfind(' ') + 1));
    if (parts.size() != 3 || !days || *days >= kLeastDays) continue;
    check_expiry("A certificate of the api-server", std::max<std::int64_t>(*days, -1) * kDayMs,
                 "The api-server should have renewed it: its log says why it could not.", parts[1], out);
  }
}

void check_clock(const ClusterFacts& facts, Findings& out) {
  const std::int64_t ahead_ms = facts.own_ms - facts.now_ms;
  if (std::abs(ahead_ms) < 30'000) return;
  out.warning({"The clock of this machine is " + api::human_duration(std::abs(ahead_ms)) +
                   (ahead_ms > 0 ? " ahead of" : " behind") + " the server's.",
               "New certificates and tokens may be refused, and the ages of objects are wrong.",
               "Run `sudo timedatectl set-ntp true` on both machines."});
}

void check_readiness(const ClusterFacts& facts, Findings& out) {
  if (!facts.is_usable() || (facts.ready.status != 0 && facts.ready.status < 500)) return;
  std::vector<std::string> failed = split(facts.ready.body, '\n');
  std::erase_if(failed, [](const std::string& line) { return line.empty() || line.starts_with("[+]"); });
  out.problem({"The api-server is not ready.", "Requests fail, and load balancers send none to it.",
               kSeeServerMachine, "", join(failed, "; ")});
}

void check_member(const json::Value& member, Findings& out) {
  const std::string name = "member " + member.get_string("id"), health = member.get_string("health");
  const std::string reason = member.get_string("reason"), next = "Run `coxctl store status`.";
  const std::string free_space = "Delete objects or free disk space. `coxctl store status` shows the sizes.";
  const json::Value* status = member.find("status");
  const std::int64_t most = status == nullptr ? 0 : status->get_int("maxDataBytes");
  // A firewall may hide a healthy member from this machine.
  if (health == "unreachable")
    out.warning({"Members of the store cannot be reached from here.",
                 "If they are down, the next failure may stop the cluster.",
                 "Start their api-servers. If a machine is lost, see `coxctl store member replace --help`.",
                 name, reason});
  else if (health == "read-only")
    out.problem({"The store refuses new data.", "Objects can be read and deleted, but not created.",
                 free_space, name, reason});
  else if (health == "not-serving" || health == "no-leader")
    out.problem({"Members of the store cannot serve requests.",
                 "Without a majority of the members, nothing can be read or written.",
                 "Start the members that are down. `coxctl store status` shows them.", name, reason});
  else if (health != "ok")
    out.problem({"The store has an alarm for " + name + ".", "Its data may be at risk.",
                 "Follow the message. " + next, "", reason});
  else if (most > 0 && status->get_int("dataBytes") > most / 10 * 8)
    out.warning({"The store has used more than 80 % of its " + human_bytes(most) + ".",
                 "When it is full, it refuses new data.",
                 "Delete objects, or raise the api-server's --store-memory-quota-bytes.", name});
}

void check_store(const ClusterFacts& facts, Findings& out) {
  int voters = 0;
  for (const json::Value& member : json::list_at(facts.store, "members")) {
    check_member(member, out);
    const std::string role = member.get_string("role");
    voters += role != "learner" && role != "none" ? 1 : 0;
  }
  if (voters > 0 && voters % 2 == 0)
    out.warning({"The store has an even number of voters: " + std::to_string(voters) + ".",
                 "It survives no more failures than with one voter less.",
                 "Add a member: see `coxctl store member add --help`."});
}

// A missing Lease means nothing, because a daemon may run without leader election.
void check_leaders(const ClusterFacts& facts, Findings& out) {
  for (const auto& [name, lease] : facts.leases) {
    const json::Value* spec = lease.find("spec");
    if (spec == nullptr) continue;
    const std::int64_t age_ms = ms_since(spec->get_string("renewTime"), facts);
    if (age_ms / 1000 - 30 <= spec->get_int("leaseDurationSeconds")) continue;
    out.problem({"No " + name + " has renewed its Lease for " + api::human_duration(age_ms) + ".",
                 name == "scheduler" ? "New pods stay Pending."
                                     : "Workloads get no new pods, and Services get no new endpoints.",
                 "Run `sudo coxctl doctor --machine` on the machine of the " + name + "."});
  }
}

void check_cluster_dns(const ClusterFacts& facts, Findings& out) {
  const auto found = facts.services.find(kDnsService);
  if (found == facts.services.end()) return;
  const std::string next =
      "Start the DNS server. Coxswain has one on each node: run `sudo coxctl doctor --machine` there.";
  if (found->second == ServiceState::kNoEndpoints)
    out.problem({"The Service kube-dns has no ready endpoints.", "Pods cannot resolve names.", next});
  if (found->second == ServiceState::kMissing)  // some distributions use another name
    out.warning({"There is no Service kube-dns.",
                 "Pods cannot resolve names, unless the cluster has another DNS Service.", next});
}

constexpr std::pair<const char*, void (*)(const ClusterFacts&, Findings&)> kServerChecks[] = {
    {"certificates", check_certificates}, {"connection", check_connection}, {"clock", check_clock},
    {"readiness", check_readiness},       {"store", check_store},           {"leaders", check_leaders},
    {"dns", check_cluster_dns},
};

}  // namespace

void check_server(const ClusterFacts& facts, Findings& out) {
  for (const auto& [name, judge] : kServerChecks) {
    out.begin(name);
    judge(facts, out);
  }
}

std::int64_t ms_since(const std::string& timestamp, const ClusterFacts& facts) {
  std::int64_t then_ms = 0;
  return parse_rfc3339(timestamp, &then_ms) ? facts.now_ms - then_ms : 0;
}

}  // namespace coxswain::cli::doctor
