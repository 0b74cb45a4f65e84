#include "services/kubelet/policies/enforcer.h"

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <mutex>
#include <set>

#include "libs/client/event_recorder.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/log/log.h"
#include "libs/controllers/controller.h"
#include "libs/netfilter/conntrack.h"
#include "libs/netfilter/nftables.h"
#include "services/kubelet/network/forwarding.h"
#include "services/kubelet/policies/ruleset.h"

namespace coxswain::kubelet::policies {
namespace {

using api::core::v1::Pod;

constexpr std::int64_t kCoalesceMs = 20;     // a burst of changes becomes one transaction
constexpr std::int64_t kKeepMs = 5'000;      // how soon externally removed rules are restored
constexpr std::int64_t kCatchUpMs = 500;     // how long a new sandbox waits for the informers
constexpr std::int64_t kMostRestMs = 2'000;  // the longest pause between two plans of a namespace
constexpr std::size_t kMostComplaints = 10;  // the limit per namespace
// Special keys of the work queue. All other keys are names of namespaces.
constexpr const char *kPeersKey = "*peers", *kKeepKey = "*keep";

// After a failure of the api-server, these watches reconnect as quickly as the watch of the pods.
const client::ReflectorOptions kEager{.backoff_max_ms = 1000};
const client::ReflectorOptions kEagerMetadata{.metadata_only = true, .backoff_max_ms = 1000};

bool has_own_address(const ObservedContainer& seen) {
  return seen.sandbox && seen.state == RunState::kRunning && parse_ipv4(seen.ip);
}

// Without bridge filtering, packets between the pods of this node would pass no rule.
Result<void> check_bridge() {
  const auto setting = read_file(std::string("/sys/class/net/") + kBridge + "/bridge/nf_call_iptables");
  std::error_code error;
  if (setting.value_or("").starts_with('1') && std::filesystem::exists("/proc/sys/net/bridge", error))
    return {};
  return make_error(ErrorCode::kInternal,
                    "this node cannot enforce NetworkPolicies between its pods: run `modprobe br_netfilter` "
                    "on it, and run the kubelet in the network of the container runtime");
}

class NodeEnforcer final : public Enforcer {
 public:
  NodeEnforcer(client::ApiClient& client, Runtime& runtime, client::Informer<Pod>& pods,
               EnforcerOptions options, netfilter::Table table)
      : client_(client),
        runtime_(runtime),
        options_(std::move(options)),
        pods_(pods),
        events_(client, "kubelet", options_.node_name),
        table_(std::move(table)),
        policies_(client, kEager),
        addresses_(client, kEager),
        namespaces_(client, kEagerMetadata),
        controller_({.name = "network-policies"}, [this](const std::string& key) { return reconcile(key); }) {
    policies_.add_handler([this](const client::Change<StoredPolicy>& change) {
      controller_.enqueue_after(change.object->metadata.namespace_, kCoalesceMs);
    });
    addresses_.add_handler([this](const client::Change<Endpoint>&) { peers_changed(); });
    namespaces_.add_handler([this](const client::Change<NamespaceLabels>& change) {
      if (!change.old_object || change.old_object->labels != change.object->labels) peers_changed();
    });
    pods.add_handler([this](const client::Change<Pod>& change) {
      const auto& now = change.object->metadata;
      const auto* old = change.old_object ? &change.old_object->metadata : nullptr;
      if (old != nullptr && old->uid == now.uid && old->labels == now.labels) return;
      peers_changed();
      if (any_policy()) controller_.enqueue_after(now.namespace_, kCoalesceMs);
    });
  }

  ~NodeEnforcer() override {
    controller_.stop();
    policies_.stop();
    addresses_.stop();
    namespaces_.stop();
  }

  void start() override {
    policies_.start();
    controller_.enqueue(kKeepKey);
    controller_.start();
  }

  // Peers are not watched in a cluster without policies.
  bool synced() override {
    if (!policies_.synced() || !pods_.synced()) return false;
    if (!any_policy()) return true;
    std::call_once(peers_started_, [this] {
      addresses_.start();
      namespaces_.start();
    });
    return addresses_.synced() && namespaces_.synced();
  }

  Result<void> admit(const ObservedContainer& sandbox) override {
    if (!has_own_address(sandbox)) return {};
    const Address address = *parse_ipv4(sandbox.ip);
    if (const std::lock_guard lock(mutex_); is_admitted(address, sandbox.id)) return {};
    COX_RETURN_IF_ERROR(catch_up(sandbox.pod_namespace));
    {
      const std::lock_guard lock(mutex_);
      COX_RETURN_IF_ERROR(begin());
      const auto holder = sandboxes_.find(address);
      const bool may_have_programs = holder != sandboxes_.end() && holder->second.id == sandbox.id;
      // The sandbox may have ended while this call waited, and a newer one may have its address.
      if (holder != sandboxes_.end() && holder->second.started_ms > sandbox.started_ms) {
        COX_ASSIGN_OR_RETURN(const ObservedContainer again, runtime_.inspect(sandbox.id));
        if (!has_own_address(again)) return {};
      }
      if (!may_have_programs) COX_RETURN_IF_ERROR(hand_over(address, sandbox));
      if (begun_) COX_RETURN_IF_ERROR(update(sandbox.pod_namespace));
      if (rules_.has(sandbox.pod_namespace)) COX_RETURN_IF_ERROR(check_bridge());
      sandboxes_[address].admitted = true;
      if (!std::exchange(sandboxes_[address].has_old_flows, false) || rules_.empty()) return {};
    }
    // Delete the conntrack entries of the previous pod with this address. Otherwise its connections would
    // still count as established.
    const auto forgotten = netfilter::forget_flows(
        [address](const netfilter::Flow& flow) { return flow.source == address || flow.answers == address; });
    if (!forgotten.ok())
      log_warning("cannot delete the conntrack entries of a removed pod",
                  {{"error", forgotten.error().message}});
    return {};
  }

 private:
  struct Sandbox {
    std::string id, ns, name, uid;  // the sandbox's id; the pod's namespace, name and uid
    std::int64_t started_ms = 0;
    bool admitted = false;
    EndpointPointer endpoint{};
    bool has_old_flows = false;  // the kernel may know connections of the previous pod with this address
  };
  struct NamespaceState {
    std::int64_t rests_until_ms = 0;
    std::set<std::string> complaints;  // the versions of the policies that have got an event
    std::vector<PolicyPointer> policies;
  };

  bool any_policy() const { return policies_.lister().size() > 0; }

  void peers_changed() {
    cluster_is_old_ = true;
    if (any_policy()) controller_.enqueue_after(kPeersKey, kCoalesceMs);
  }

  // Watches of different kinds are not ordered, so the kubelet can see a pod before a policy that was created
  // earlier. If the api-server does not answer, the known policies are used.
  Result<void> catch_up(const std::string& ns) {
    std::map<std::string, std::uint64_t> versions;
    const auto number = [](const std::string& version) { return parse_uint64(version).value_or(0); };
    (void)client_.for_each(client::resource_of<Policy>(), ns, {.metadata_only = true}, [&](json::Value item) {
      versions[item.get_string_path({"metadata", "name"})] =
          number(item.get_string_path({"metadata", "resourceVersion"}));
    });
    for (std::int64_t waited_ms = 0; waited_ms <= kCatchUpMs; waited_ms += 10) {
      std::erase_if(versions, [&](const auto& wanted) {
        const auto known = policies_.lister().get(ns, wanted.first);
        return known && number(known->metadata.resourceVersion) >= wanted.second;
      });
      if (versions.empty() && synced()) return {};
      sleep_for_ms(10, {});
    }
    return make_error(ErrorCode::kDeadlineExceeded,
                      "the kubelet does not know the latest NetworkPolicies yet, and will try again");
  }

  ReconcileResult reconcile(const std::string& key) {
    if (!synced()) return Requeue::after(policies_.synced() ? kCoalesceMs : 250);
    if (key == kKeepKey) forget_ended_sandboxes();
    const std::lock_guard lock(mutex_);
    Result<void> done = begin();
    if (done.ok() && begun_) {
      const auto state = states_.find(key);
      const std::int64_t rest_ms =
          state == states_.end() ? 0 : state->second.rests_until_ms - system_clock().now_ms();
      if (rest_ms > 0) return Requeue::after(rest_ms);
      if (key == kPeersKey)
        for (const std::string& ns : rules_.namespaces()) controller_.enqueue(ns);
      else
        done = key == kKeepKey ? keep() : update(key);
    }
    if (done.ok()) return Requeue::none();
    log_error("cannot enforce the latest NetworkPolicies; trying again", {{"error", done.error().message}});
    return Requeue::after(2'000);
  }

  // An address stays isolated until the runtime says that its sandbox has ended.
  void forget_ended_sandboxes() {
    std::map<Address, std::string> unused;
    if (const std::lock_guard lock(mutex_); !rules_.empty()) {
      for (const auto& [address, sandbox] : sandboxes_) {
        const auto pod = pod_of(sandbox);
        if (!pod || pod->status.phase == "Succeeded" || pod->status.phase == "Failed")
          unused[address] = sandbox.id;
      }
    }
    for (const auto& [address, id] : unused) {
      const auto seen = runtime_.inspect(id);
      if (seen.ok() ? seen->state == RunState::kRunning : seen.error().code != ErrorCode::kNotFound) continue;
      const std::lock_guard lock(mutex_);
      const auto found = sandboxes_.find(address);
      if (found == sandboxes_.end() || found->second.id != id) continue;
      controller_.enqueue(found->second.ns);
      sandboxes_.erase(found);
      peers_changed();
    }
  }

  // The functions from here on need mutex_.

  bool is_admitted(Address address, const std::string& id) const {
    const auto found = sandboxes_.find(address);
    return found != sandboxes_.end() && found->second.id == id && found->second.admitted;
  }

  std::shared_ptr<const Pod> pod_of(const Sandbox& sandbox) const {
    auto pod = pods_.lister().get(sandbox.ns, sandbox.name);
    return pod && pod->metadata.uid == sandbox.uid ? pod : nullptr;
  }

  bool has_sandbox_in(const std::string& ns) const {
    return std::ranges::any_of(sandboxes_, [&](const auto& entry) { return entry.second.ns == ns; });
  }

  void record(const ObservedContainer& seen) {
    sandboxes_[*parse_ipv4(seen.ip)] = {seen.id, seen.pod_namespace, seen.pod_name, seen.pod_uid,
                                        seen.started_ms};
    range_ = netfilter::Range::parse(seen.ip + "/" + std::to_string(seen.ip_prefix));
    peers_changed();
  }

  // The new pod inherits no permissions from the previous pod with its address. A pod has one sandbox at a
  // time.
  Result<void> hand_over(Address address, const ObservedContainer& seen) {
    if (const auto old = sandboxes_.find(address); old != sandboxes_.end() && begun_)
      controller_.enqueue(old->second.ns);
    std::erase_if(sandboxes_, [&](const auto& entry) { return entry.second.uid == seen.pod_uid; });
    record(seen);
    sandboxes_[address].has_old_flows = true;
    if (!begun_) return {};
    return range_ == rules_.pods() ? commit(rules_.withdraw(address)) : replace_all();
  }

  // Takes over from an earlier kubelet. The status of a pod may not have its address yet, so this asks the
  // runtime.
  Result<void> begin() {
    if (begun_) return {};
    if (!any_policy()) {
      if (std::exchange(cleared_, true)) return {};
      if (const auto removed = table_.remove(); !removed.ok())
        log_warning("cannot remove the rules of earlier NetworkPolicies",
                    {{"error", removed.error().message}});
      return {};
    }
    COX_ASSIGN_OR_RETURN(const std::vector<ObservedContainer> all, runtime_.list());
    for (const ObservedContainer& listed : all) {
      if (!listed.sandbox || listed.state != RunState::kRunning) continue;
      const auto seen = runtime_.inspect(listed.id);
      if (!seen.ok() && seen.error().code != ErrorCode::kNotFound) return seen.error();
      if (seen.ok() && has_own_address(*seen) && !is_admitted(*parse_ipv4(seen->ip), seen->id)) record(*seen);
    }
    begun_ = true;
    return replace_all();
  }

  Result<void> replace_all() {
    rules_ = Ruleset(range_);
    std::set<std::string> used;
    for (const auto& [address, sandbox] : sandboxes_) used.insert(sandbox.ns);
    for (const std::string& ns : used) plan(ns);
    kernel_differs_ = true;
    return commit({});
  }

  // A namespace's next plan is postponed in proportion to how long its last plan delayed other namespaces.
  // Policies that select no pod take time, too.
  Result<void> update(const std::string& ns) {
    const std::int64_t began_ms = system_clock().now_ms();
    const Result<void> done = commit(plan(ns));
    const std::int64_t now_ms = system_clock().now_ms();
    if (rules_.has(ns) || has_sandbox_in(ns))
      states_[ns].rests_until_ms = now_ms + std::min(9 * (now_ms - began_ms), kMostRestMs);
    else
      states_.erase(ns);
    return done;
  }

  netfilter::Transaction plan(const std::string& ns) {
    const std::uint16_t number = rules_.number_for(ns);
    PlanInput input{ns, number, {}, {}};
    if (has_sandbox_in(ns)) {
      std::vector<PolicyPointer>& known = states_[ns].policies;
      input.policies = known = read_policies(policies_.lister().list(ns), known);
    }
    if (input.policies.empty()) return rules_.set(ns, number, {});
    if (cluster_is_old_.exchange(false)) cluster_ = read_cluster();
    for (auto& entry : sandboxes_)
      if (entry.second.ns == ns) input.pods.push_back(endpoint(entry.first, entry.second));
    Plan made = make_plan(std::move(input), cluster_);
    complain(ns, made.too_large);
    return rules_.set(ns, number, std::move(made));
  }

  const EndpointPointer& endpoint(Address address, Sandbox& sandbox) const {
    const auto pod = pod_of(sandbox);
    if (!pod)
      sandbox.endpoint = std::make_shared<Endpoint>(Endpoint{.address = address, .ns = sandbox.ns});
    else if (!sandbox.endpoint || sandbox.endpoint->metadata.resourceVersion != pod->metadata.resourceVersion)
      sandbox.endpoint = std::make_shared<Endpoint>(endpoint_of(*pod, address));
    return sandbox.endpoint;
  }

  // For addresses in this node's range, the node's sandboxes are more reliable than the API.
  Cluster read_cluster() {
    Cluster out;
    out.namespaces[kNameServerNamespace];
    for (const EndpointPointer& pod : addresses_.lister().list())
      if (pod->known && !range_.contains(pod->address)) out.namespaces[pod->ns].pods.push_back(pod);
    for (auto& [address, sandbox] : sandboxes_)
      if (const auto& pod = endpoint(address, sandbox); pod->known)
        out.namespaces[pod->ns].pods.push_back(pod);
    for (auto& [name, ns] : out.namespaces) ns.object = namespaces_.lister().get(name);
    // The bridge address serves as the pod IP of coxswain-dns, so that an ipBlock for all pods matches it.
    out.name_server = {{range_.network + 1}, options_.dns_port};
    for (const std::string& text : options_.cluster_dns)
      if (const auto address = parse_ipv4(text)) out.name_server.addresses.push_back(*address);
    return out;
  }

  void complain(const std::string& ns, const std::vector<PolicyPointer>& too_large) {
    std::set<std::string>& known = states_[ns].complaints;
    std::set<std::string> now;
    for (const PolicyPointer& policy : too_large) {
      if (now.size() == kMostComplaints) break;
      now.insert(policy->metadata.resourceVersion);
      if (known.contains(policy->metadata.resourceVersion)) continue;
      events_.warning(*policy, "TooLarge",
                      "On the node " + options_.node_name +
                          ", this policy isolates pods but allows nothing, because the policies of its "
                          "namespace are too large together. Use fewer rules, selectors and ranges.");
    }
    known = std::move(now);
  }

  Result<void> commit(const netfilter::Transaction& changes) {
    if (!kernel_differs_ && changes.empty()) return {};
    if (kernel_differs_ || !table_.commit(changes).ok()) {  // another program may have removed the table
      kernel_differs_ = true;
      controller_.enqueue_after(kKeepKey, kKeepMs);
      COX_RETURN_IF_ERROR(table_.commit(rules_.whole()));
      kernel_differs_ = false;
    }
    if (!rules_.empty()) controller_.enqueue_after(kKeepKey, kKeepMs);
    return {};
  }

  Result<void> keep() {
    if (!rules_.empty() && !kernel_differs_) {
      controller_.enqueue_after(kKeepKey, kKeepMs);
      COX_ASSIGN_OR_RETURN(const bool intact, table_.intact());
      kernel_differs_ = !intact;
      if (!intact) log_warning("another program removed the rules of NetworkPolicies: restoring them");
    }
    COX_RETURN_IF_ERROR(commit({}));
    return rules_.empty() ? Result<void>() : check_bridge();
  }

  client::ApiClient& client_;
  Runtime& runtime_;
  const EnforcerOptions options_;
  const client::Informer<Pod>& pods_;
  client::EventRecorder events_;
  std::atomic<bool> cluster_is_old_{true};
  std::once_flag peers_started_;

  std::mutex mutex_;  // guards the members down to the informers
  netfilter::Table table_;
  Ruleset rules_;
  Cluster cluster_;
  netfilter::Range range_;  // this node's pod CIDR
  std::map<Address, Sandbox> sandboxes_;
  std::map<std::string, NamespaceState> states_;
  bool begun_ = false;    // the running sandboxes are known, and rules_ is what the kernel should have
  bool cleared_ = false;  // no policies exist, and an earlier kubelet's table has been removed
  bool kernel_differs_ = false;

  client::Informer<StoredPolicy> policies_;
  client::Informer<Endpoint> addresses_;
  client::Informer<NamespaceLabels> namespaces_;
  Controller controller_;
};

}  // namespace

Result<std::unique_ptr<Enforcer>> Enforcer::make(client::ApiClient& client, Runtime& runtime,
                                                 client::Informer<Pod>& pods, EnforcerOptions options) {
  COX_ASSIGN_OR_RETURN(netfilter::Table table, netfilter::Table::open(kTable));
  return std::unique_ptr<Enforcer>(
      std::make_unique<NodeEnforcer>(client, runtime, pods, std::move(options), std::move(table)));
}

}  // namespace coxswain::kubelet::policies
