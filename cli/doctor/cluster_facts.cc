// Asks the server for the facts about a cluster, and passes them to the checks.
#include <algorithm>
#include <ctime>
#include <set>

#include "cli/connection/access.h"
#include "cli/doctor/cluster.h"
#include "cli/store/members_table.h"
#include "libs/client/discovery.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/pki/validity.h"
#include "libs/http/async_client.h"

namespace coxswain::cli::doctor {
namespace {

constexpr std::int64_t kExaminationMs = 45'000;  // no request begins after this time

using client::ResourceInfo;
using Take = std::function<void(const json::Value& object)>;

// "deployments.apps"
std::string plural_of(const ResourceInfo& kind) {
  return api::GroupResource{std::string(kind.group), std::string(kind.plural)}.qualified();
}

std::optional<std::int64_t> end_of(const std::string& pem) {
  const std::optional<pki::Validity> validity = pki::validity_of(pem);
  return validity ? std::optional(validity->end_unix_ms) : std::nullopt;
}

class Examination {
 public:
  Examination(const Session& session, Findings& out) : session_(session), api_(*session.api), out_(out) {}

  void run() {
    out_.begin("access");
    read_connection();
    if (facts_.is_usable()) read_control_plane();
    check_server(facts_, out_);
    if (!facts_.is_usable()) return;
    std::set<std::string> done = {"events", "events.events.k8s.io",
                                  "secrets"};  // a list of Secrets alarms auditors
    for (const ObjectCheck& check : object_checks()) {
      run_check(check);
      done.insert(plural_of(check.kind));
    }
    if (!may_ask({}, "other kinds")) return;
    const auto served = client::discover_deletable(api_);
    if (!served.ok()) return note("other kinds", served.error());
    for (const client::ServedKind& kind : served->kinds) {
      // A list of Endpoints would begin each report with the server's warning that they are deprecated.
      if (done.contains(plural_of(kind.info())) || plural_of(kind.info()) == "endpoints") continue;
      list(kind.info(), {.metadata_only = true},
           [&](const json::Value& object) { check_deletion(object, kind.info(), facts_, out_); });
    }
  }

 private:
  // Records why something could not be read.
  void note(const std::string& subject, const api::Status& status) {
    out_.begin("access");
    if (status.code == 401 || status.code == 403)
      out_.skipped({"You may not read everything.", "",
                    "For all checks, use the kubeconfig of an administrator.", subject});
    else if (status.code != 404)
      out_.skipped({"Some requests have failed.", "",
                    "Solve the problems above, and run `coxctl doctor` again.", subject, status.message});
    // Each further request would probably wait for its time-out, too.
    if (status.code >= 500 && facts_.ready.status != 200 && facts_.ready.status / 100 != 4)
      has_given_up_ = true;
  }

  bool may_ask(std::string_view group, const std::string& subject) {
    if (has_given_up_ || silent_groups_.contains(std::string(group))) {
      note(subject, api::service_unavailable(""));
      return false;
    }
    if (system_clock().now_ms() < until_ms_) return true;
    out_.begin("access");
    out_.skipped({"The cluster is too large or too slow to read all objects.", "",
                  "Check one namespace: coxctl doctor -n NAMESPACE", subject});
    return false;
  }

  Answer get_text(const std::string& path) {
    const Result<http::ClientResponse> answer =
        api_.transport()->send({.target = path, .timeout_ms = kAskTimeoutMs, .max_body_bytes = 16 << 20});
    if (!answer.ok()) {
      const std::string& message = answer.error().message;
      return {0, message.substr(0, message.rfind(kUnreachableHint))};
    }
    std::tm date{};
    if (::strptime(std::string(http::find_header(answer->headers, "Date")).c_str(), "%a, %d %b %Y %T GMT",
                   &date) != nullptr) {
      facts_.now_ms = std::int64_t{::timegm(&date)} * 1000;
      facts_.own_ms = system_clock().unix_ms();
    }
    return {answer->status, answer->body};
  }

  client::ApiResult<json::Value> get(const std::string& path, const std::string& subject) {
    if (!may_ask({}, subject)) return api::service_unavailable("");
    auto answer = api_.raw("GET", path);
    if (!answer.ok()) note(subject, answer.error());
    return answer;
  }

  // Reads page after page, so that memory does not grow with the cluster. Returns true if it has read all.
  bool list(const ResourceInfo& kind, client::ListOptions options, const Take& take) {
    std::string ns = kind.namespaced && session_.ns_is_given ? session_.ns : "";
    while (may_ask(kind.group, plural_of(kind))) {
      const auto page = api_.list_page(kind, ns, options);
      if (page.ok()) {
        for (const json::Value& object : page->items) take(object);
        options.continue_token = page->continue_token;
        if (options.continue_token.empty()) return true;
        continue;
      }
      const bool tries_own_namespace = page.error().code == 403 && kind.namespaced && ns.empty();
      if (tries_own_namespace || !is_narrowed(ns))
        note(plural_of(kind) + (tries_own_namespace ? " of all namespaces" : ""), page.error());
      if (client::is_connection_error(page.error()) && !kind.group.empty())
        silent_groups_.emplace(kind.group);
      if (!tries_own_namespace) break;
      ns = session_.ns;
    }
    return false;
  }
  bool is_narrowed(const std::string& ns) const { return !ns.empty() && !session_.ns_is_given; }

  void read_connection() {
    http::ClientRequest request{.target = "/api"};
    const http::ClientOptions config = session_.prepare(request).value_or({});
    facts_.now_ms = facts_.own_ms = system_clock().unix_ms();
    facts_.has_credentials = !config.certificate_pem.empty() || !config.bearer_token.empty() ||
                             !http::find_header(request.headers, "Authorization").empty();
    facts_.client_end_ms = end_of(config.certificate_pem);
    // In a bundle of several CAs, an old one may expire without harm.
    if (config.ca_pem.find("-----BEGIN") == config.ca_pem.rfind("-----BEGIN"))
      facts_.ca_end_ms = end_of(config.ca_pem);
    facts_.api = get_text("/api");
  }

  void read_control_plane() {
    facts_.ready = get_text("/readyz?verbose");
    facts_.version = get("/version", "/version").value_or({}).get_string("gitVersion");
    if (facts_.version.contains("+coxswain")) {
      const Answer metrics = get_text("/metrics");
      if (metrics.status == 200)
        facts_.metrics = metrics.body;
      else
        note("the certificates and the webhook calls of the server",
             api::Status(metrics.status, "", metrics.body));
      facts_.failed_webhooks = failed_webhooks(facts_.metrics);
      const auto members =
          ask_members(api_, session_.config.server, connector(session_.config, kAskTimeoutMs));
      if (members.ok())
        facts_.store = status_document(*members);
      else if (members.error().code != 501)  // the store is an external etcd
        note("the status of the store", members.error());
    }
    for (const std::string name : {"scheduler", "controller-manager"}) {
      const auto lease = get("/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-" + name,
                             "the Lease of the " + name);
      if (lease.ok()) facts_.leases[name] = *lease;
    }
    read_service(kDnsService);
    std::map<std::string, std::string> modes;
    const auto add = [&](const json::Value& c) {
      modes[c.get_string_path({"metadata", "name"})] = c.get_string("volumeBindingMode");
    };
    if (list({"storage.k8s.io", "v1", "StorageClass", "storageclasses", false}, {}, add))
      facts_.binding_modes = modes;
    read_policy_bindings();
  }

  void read_policy_bindings() {
    for (const std::string kind : {"MutatingAdmissionPolicy", "ValidatingAdmissionPolicy"}) {
      const std::string binding = kind + "Binding", plural = to_lower(binding) + "s";
      list({"admissionregistration.k8s.io", "v1", binding, plural, false}, {}, [&](const json::Value& b) {
        facts_.policy_bindings.emplace(kind + "/" + b.get_string_path({"spec", "policyName"}),
                                       b.get_string_path({"metadata", "name"}));
      });
    }
    if (facts_.policy_bindings.empty() || !may_ask({}, "the kinds of policies' parameters")) return;
    const auto served = client::discover(api_);
    if (!served.ok()) return note("the kinds of policies' parameters", served.error());
    facts_.kinds.emplace();
    for (const client::ServedKind& kind : served->kinds)
      facts_.kinds->insert((kind.group.empty() ? "" : kind.group + "/") + kind.version + "/" + kind.kind);
  }

  void read_service(const std::string& key) {
    if (key.empty() || facts_.services.contains(key)) return;
    ServiceState& state = facts_.services[key];
    const auto [ns, name] = client::split_key(key);
    const auto service =
        get(ResourceInfo{"", "v1", "Service", "services"}.path(ns, name), "the Service " + key);
    if (!service.ok() && client::is_not_found(service.error())) state = ServiceState::kMissing;
    if (!service.ok() || service->get_string_path({"spec", "type"}) == "ExternalName") return;
    const auto slices =
        get(ResourceInfo{"discovery.k8s.io", "v1", "EndpointSlice", "endpointslices"}.path(ns) +
                client::make_query({{"labelSelector", "kubernetes.io/service-name=" + name}}),
            "the endpoints of " + key);
    if (!slices.ok()) return;
    state = ServiceState::kNoEndpoints;
    for (const json::Value& slice : json::list_at(*slices, "items")) {
      for (const json::Value& endpoint : json::list_at(slice, "endpoints")) {
        const json::Value* conditions = endpoint.find("conditions");
        if (conditions == nullptr || conditions->get_bool("ready", true)) state = ServiceState::kServes;
      }
    }
  }

  void run_check(const ObjectCheck& check) {
    bool is_empty = true;
    const bool is_complete = list(check.kind, {.limit = check.page_size}, [&](const json::Value& object) {
      is_empty = false;
      for (const json::Value& webhook : json::list_at(object, "webhooks"))
        read_service(required_service(webhook));
      if (const json::Value* webhook = conversion_webhook(object)) read_service(required_service(*webhook));
      out_.begin(check.name);
      if (check.judge != nullptr) check.judge(object, facts_, out_);
      check_deletion(object, check.kind, facts_, out_);
    });
    out_.begin(check.name);
    if (is_complete && is_empty && check.without_objects != nullptr) check.without_objects(out_);
  }

  const Session& session_;
  client::ApiClient& api_;
  Findings& out_;
  ClusterFacts facts_;
  const std::int64_t until_ms_ = system_clock().now_ms() + kExaminationMs;
  bool has_given_up_ = false;
  std::set<std::string> silent_groups_;  // API groups whose server has not answered
};

}  // namespace

void examine_cluster(const Session& session, Findings& out) { Examination(session, out).run(); }

}  // namespace coxswain::cli::doctor
