#include "services/kubelet/network/pod_network.h"

#include <net/if.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "libs/common/log/log.h"
#include "services/kubelet/network/outside_flows.h"

namespace coxswain::kubelet {
namespace {

// keep() reinstalls the accept rules on every 12th call, because a restarted runtime may have new rules.
constexpr int kAcceptEvery = 12;

std::unique_ptr<PodPorts> open_ports(const std::string& resolv_conf) {
  // If the node is itself a container, Docker's DNS server may be its only resolver, so pods must reach it.
  auto opened = PodPorts::open(kBridge, resolv_conf.contains("127.0.0.11"));
  if (opened.ok()) return *std::move(opened);
  log_error(
      "pods can take the addresses of other pods and read what is sent to them: use a kernel that has "
      "nftables for bridges (CONFIG_NF_TABLES_BRIDGE), such as Debian's, and restart the kubelet",
      {{"error", opened.error().message}});
  return nullptr;
}

void warn(const Error& error) {
  log_warning("cannot check the packet rules of the pods", {{"error", error.message}});
}

bool has_ended(const Descriptor& process) {
  pollfd end{process.get(), POLLIN, 0};
  return ::poll(&end, 1, 0) == 1;
}

// A process leaves its namespaces as soon as it starts to exit.
bool is_in_a_network(pid_t process) {
  return ::access(("/proc/" + std::to_string(process) + "/ns/net").c_str(), F_OK) == 0;
}

}  // namespace

HostPorts host_ports_of(const ObservedContainer& sandbox) {
  HostPorts out;
  const auto pod = parse_ipv4(sandbox.ip);
  for (const PortBinding& port : sandbox.ports) {
    const auto node = parse_ipv4(port.host_ip.empty() ? "0.0.0.0" : port.host_ip);
    const int protocol = port.protocol == "udp"    ? IPPROTO_UDP
                         : port.protocol == "sctp" ? IPPROTO_SCTP
                                                   : IPPROTO_TCP;
    if (pod && node)
      out[{*node, static_cast<std::uint8_t>(protocol), static_cast<std::uint16_t>(port.host_port)}] = {
          *pod, static_cast<std::uint16_t>(port.container_port)};
  }
  return out;
}

PodNetwork::PodNetwork(Bridge& bridge, PodNetworkOptions options)
    : bridge_(bridge), options_(std::move(options)), ports_(open_ports(options_.resolv_conf)) {}

Result<void> PodNetwork::set_up(const std::string& pod_cidr) {
  const auto gateway = first_address(pod_cidr);
  if (!gateway)
    return make_error(ErrorCode::kInvalidArgument, "podCIDR " + pod_cidr + " is not an IPv4 range");
  spec_ = BridgeSpec{kBridge, pod_cidr, *gateway, options_.mtu};
  COX_RETURN_IF_ERROR(bridge_.make(*spec_));
  COX_ASSIGN_OR_RETURN(Forwarding forwarding,
                       Forwarding::set_up(pod_cidr, options_.cluster_cidr, options_.daemon_ports));
  {
    const std::lock_guard lock(mutex_);
    forwarding_.emplace(std::move(forwarding));
    COX_RETURN_IF_ERROR(update_host_ports());
  }
  room_keeper_ = keep_room(netfilter::Range::parse(pod_cidr), conntrack_size, [this](std::uint8_t protocol) {
    const std::lock_guard lock(mutex_);
    if (const auto slowed = forwarding_->slow_down(protocol); !slowed.ok()) warn(slowed.error());
  });
  bridge_.accept_traffic(kBridge, options_.cluster_cidr);
  return {};
}

// `docker network prune` removes the bridge while no pod runs. A kubelet in another network namespace than
// the container runtime never sees the bridge, and does not notice.
void PodNetwork::keep_bridge() {
  const bool exists = ::if_nametoindex(kBridge) != 0;
  if (spec_ && seen_bridge_ && !exists) {
    log_warning("another program removed the pod network: restoring it");
    const auto made = bridge_.make(*spec_);
    const bool is_back = ::if_nametoindex(kBridge) != 0;
    if (!made.ok()) log_warning("cannot create the pod network", {{"error", made.error().message}});
    if (made.ok() && !is_back)
      log_error("the container runtime lists the pod network, but its bridge is missing: restart the runtime",
                {{"bridge", kBridge}});
    seen_bridge_ = is_back || !made.ok();  // do not retry a call that succeeded without effect
  }
  seen_bridge_ = seen_bridge_ || exists;
}

void PodNetwork::keep() {
  keep_bridge();
  if (const auto routes = options_.routes ? options_.routes() : std::nullopt) routes_.keep(*routes);
  if (std::unique_lock lock(mutex_); forwarding_) {
    if (const auto updated = update_host_ports(); !updated.ok()) warn(updated.error());
    const auto restored = forwarding_->keep();
    lock.unlock();
    if (!restored.ok()) warn(restored.error());
    if (++kept_ % kAcceptEvery == 0 || (restored.ok() && *restored))
      bridge_.accept_traffic(kBridge, options_.cluster_cidr);
  }
  if (!ports_) return;
  if (const auto kept = ports_->keep(); !kept.ok()) warn(kept.error());
}

Result<void> PodNetwork::connect(const ObservedContainer& sandbox) {
  if (sandbox.ip.empty()) return {};  // the pod uses the host network
  allow_hairpin(kBridge);
  filter_bridge(kBridge);
  publish(sandbox);
  if (!ports_) return {};
  if (sandbox.process == 0) {  // see --allow-hidden-sandboxes
    log_warning("this pod can take the addresses of other pods, because its sandbox has no visible process",
                {{"pod", sandbox.pod_uid}});
    return {};
  }
  auto bound = ports_->bind(static_cast<pid_t>(sandbox.process), sandbox.hardware_address,
                            sandbox.ip + "/" + std::to_string(sandbox.ip_prefix), sandbox.own_rules);
  if (bound.ok()) sees_sandboxes_ = true;
  if (bound.ok() || bound.error().code != ErrorCode::kNotFound) return bound;
  // The sandbox of a deleted pod is killed at once, and the runtime may still say that it runs.
  if (sees_sandboxes_ && !is_in_a_network(static_cast<pid_t>(sandbox.process))) return {};
  log_warning(
      "this pod can take the addresses of other pods: run the kubelet beside the container runtime, or in a "
      "container that shares the machine's network and processes (--net host --pid host)",
      {{"pod", sandbox.pod_uid}, {"error", bound.error().message}});
  return {};
}

void PodNetwork::publish(const ObservedContainer& sandbox) {
  HostPorts ports = host_ports_of(sandbox);
  if (ports.empty()) return;
  Descriptor process(static_cast<int>(::syscall(SYS_pidfd_open, static_cast<pid_t>(sandbox.process), 0)));
  if (!process && sandbox.process != 0) return;  // the sandbox has ended, or runs on another machine
  const std::lock_guard lock(mutex_);
  published_[sandbox.id] = {std::move(process), sandbox.ip, std::move(ports)};
  if (const auto updated = update_host_ports(); !updated.ok()) warn(updated.error());
}

// Needs mutex_.
Result<void> PodNetwork::update_host_ports() {
  std::erase_if(published_, [this](const auto& entry) {
    const auto& [id, sandbox] = entry;
    return sandbox.process ? has_ended(sandbox.process) : !bridge_.has_address(id, sandbox.ip);
  });
  if (!forwarding_) return {};
  HostPorts all;
  for (const auto& [id, published] : published_) all.insert(published.ports.begin(), published.ports.end());
  if (!bridge_.holds_host_ports()) held_ports_.set(all);
  return forwarding_->set_host_ports(all);
}

}  // namespace coxswain::kubelet
