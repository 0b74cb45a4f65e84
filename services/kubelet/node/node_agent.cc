#include "services/kubelet/node/node_agent.h"

#include <algorithm>

#include "api/types/coordination_v1.h"
#include "libs/api/rules/node_features.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/version.h"
#include "libs/common/log/log.h"
#include "services/kubelet/core/rest.h"

namespace coxswain::kubelet {
namespace {

constexpr std::size_t kImagesReported = 50;
constexpr std::int64_t kMostImagesRestMs = 600'000;
constexpr std::int64_t kFastMs = 1'000;       // the interval until the node is ready
constexpr std::int64_t kKeepRulesMs = 5'000;  // how soon externally removed packet rules are restored
constexpr const char* kLeaseNamespace = "kube-node-lease";

std::string kib(std::int64_t bytes) { return std::to_string(bytes / 1024) + "Ki"; }

void condition(v1::NodeStatus& out, const v1::NodeStatus& old, const char* type, bool value,
               const char* reason, const std::string& message, std::int64_t now_ms) {
  v1::NodeCondition c;
  c.type = type;
  c.status = value ? "True" : "False";
  c.reason = reason;
  c.message = message;
  c.lastHeartbeatTime.unix_ms = now_ms;
  c.lastTransitionTime.unix_ms = now_ms;
  for (const auto& before : old.conditions) {
    if (before.type == type && before.status == c.status) c.lastTransitionTime = before.lastTransitionTime;
  }
  out.conditions.push_back(std::move(c));
}

bool is_ready(const v1::NodeStatus& status) {
  return std::ranges::any_of(status.conditions,
                             [](const auto& c) { return c.type == "Ready" && c.status == "True"; });
}

// When a machine joins the cluster, its Node is created before its kubelet starts, and so can lack the
// kubelet's labels.
void add_missing_labels(client::ApiClient& client, const v1::Node& node, const v1::Node& wanted) {
  json::Value patch;
  for (const auto& [name, value] : wanted.metadata.labels)
    if (!node.metadata.labels.contains(name)) patch["metadata"]["labels"].set(name, value);
  if (patch.is_null()) return;
  const auto written = client.patch_json(client::resource_of<v1::Node>(), "", node.metadata.name,
                                         client::PatchType::kMerge, patch);
  if (!written.ok()) log_warning("cannot label the node", {{"error", written.error().message}});
}

}  // namespace

v1::NodeStatus NodeAgent::make_status(const NodeAgentOptions& options, const Machine& machine,
                                      const Pressure& pressure, const RuntimeInfo* runtime,
                                      const std::string& not_ready, const std::vector<ImageInfo>& images,
                                      const v1::NodeStatus& old, std::int64_t now_ms) {
  v1::NodeStatus out;
  out.capacity = {{"cpu", std::to_string(machine.capacity.milli_cpu / 1000)},
                  {"memory", kib(machine.capacity.memory_bytes)},
                  {"ephemeral-storage", kib(machine.disk.bytes)},
                  {"pods", std::to_string(options.max_pods)}};
  out.allocatable = allocatable(machine, options.eviction_hard, options.max_pods);
  out.allocatable.insert(old.capacity.begin(),
                         old.capacity.end());  // the extended resources that an administrator has added
  condition(out, old, "MemoryPressure", pressure.memory,
            pressure.memory ? "KubeletHasInsufficientMemory" : "KubeletHasSufficientMemory",
            pressure.memory ? "kubelet has insufficient memory available"
                            : "kubelet has sufficient memory available",
            now_ms);
  condition(out, old, "DiskPressure", pressure.disk,
            pressure.disk ? "KubeletHasDiskPressure" : "KubeletHasNoDiskPressure",
            pressure.disk ? "kubelet has disk pressure" : "kubelet has no disk pressure", now_ms);
  condition(
      out, old, "PIDPressure", pressure.processes,
      pressure.processes ? "KubeletHasInsufficientPID" : "KubeletHasSufficientPID",
      pressure.processes ? "kubelet has insufficient PID available" : "kubelet has sufficient PID available",
      now_ms);
  condition(out, old, "Ready", not_ready.empty(), not_ready.empty() ? "KubeletReady" : "KubeletNotReady",
            not_ready.empty() ? "kubelet is posting ready status" : not_ready, now_ms);
  out.addresses = {{"InternalIP", options.node_ip}, {"Hostname", options.node_name}};
  out.daemonEndpoints.kubeletEndpoint.Port = options.port;
  out.nodeInfo.machineID = machine.machine_id;
  out.nodeInfo.systemUUID = machine.system_uuid;
  out.nodeInfo.bootID = machine.boot_id;
  out.nodeInfo.kernelVersion = machine.kernel;
  out.nodeInfo.osImage = machine.os_image;
  out.nodeInfo.containerRuntimeVersion =
      runtime ? runtime->name + "://" + runtime->version : old.nodeInfo.containerRuntimeVersion;
  out.nodeInfo.kubeletVersion = kKubernetesVersion;
  out.nodeInfo.operatingSystem = "linux";
  out.nodeInfo.architecture = machine.architecture;
  out.declaredFeatures = {api::kPodResizeFeature, api::kInitContainerResizeFeature,
                          api::kRestartAllContainersFeature};
  // The image list is limited: users choose the image names, and an oversized Node could no longer report its
  // conditions.
  constexpr std::ptrdiff_t kNamesReported = 5;
  for (const auto& image : images) {
    const auto end = image.names.begin() + std::min(std::ssize(image.names), kNamesReported);
    if (!image.names.empty())
      out.images.push_back({std::vector<std::string>(image.names.begin(), end), image.size_bytes});
  }
  std::ranges::sort(out.images, [](const auto& a, const auto& b) {
    return std::tie(b.sizeBytes, a.names) < std::tie(a.sizeBytes, b.names);
  });
  if (out.images.size() > kImagesReported) out.images.resize(kImagesReported);
  return out;
}

NodeAgent::NodeAgent(client::ApiClient& client, Runtime& runtime, PodNetwork& network,
                     NodeAgentOptions options, std::function<bool()> runtime_ok, OnNetwork on_network)
    : client_(client),
      runtime_(runtime),
      network_(network),
      options_(std::move(options)),
      runtime_ok_(std::move(runtime_ok)),
      on_network_(std::move(on_network)) {}

void NodeAgent::start() {
  thread_ = std::jthread([this](std::stop_token stop) { loop(stop); });
  lease_thread_ = std::jthread([this](std::stop_token stop) { lease_loop(stop); });
}

void NodeAgent::stop() {
  for (auto* t : {&thread_, &lease_thread_}) {
    if (!t->joinable()) continue;
    t->request_stop();
    t->join();
  }
}

void NodeAgent::loop(std::stop_token stop) {
  while (!stop.stop_requested()) {
    if (ensure_registered()) report();
    const bool settled = registered_ && is_shown_ready_ && network_ready_ && runtime_ok_();
    if (!rest(settled ? options_.heartbeat_ms : kFastMs, stop)) return;
  }
}

bool NodeAgent::rest(std::int64_t ms, std::stop_token stop) {
  while (ms > 0) {
    const std::int64_t step_ms = std::min(ms, kKeepRulesMs);
    if (!sleep_for_ms(step_ms, stop)) return false;
    ms -= step_ms;
    network_.keep();
  }
  return true;
}

// When a user deletes the Node, its pods keep their addresses. So the new Node keeps the podCIDR; otherwise
// other nodes could no longer reach these pods.
v1::Node NodeAgent::make_node(const NodeAgentOptions& options, const std::string& pod_cidr) {
  v1::Node out;
  out.metadata.name = options.node_name;
  out.metadata.labels = {{"kubernetes.io/hostname", options.node_name},
                         {"kubernetes.io/os", "linux"},
                         {"kubernetes.io/arch", go_architecture()},
                         {"beta.kubernetes.io/os", "linux"},
                         {"beta.kubernetes.io/arch", go_architecture()}};
  out.spec.podCIDR = pod_cidr;
  return out;
}

// An existing Node is only read. A webhook can refuse any write, and its server may be one of the pods that
// wait for this node's network.
bool NodeAgent::ensure_registered() {
  if (registered_) return true;
  auto node = client_.get<v1::Node>("", options_.node_name);
  if (!node.ok() && client::is_not_found(node.error())) node = client_.create(make_node(options_, pod_cidr_));
  if (node.ok() || client::is_already_exists(node.error())) {
    registered_ = true;
    complained_ = false;
    return true;
  }
  if (!complained_) log_error("cannot register the node yet", {{"error", node.error().message}});
  complained_ = true;
  if (!network_ready_ && !client::is_connection_error(node.error()))
    on_network_(false, "the node cannot register: " + node.error().message);
  return false;
}

void NodeAgent::report() {
  auto node = client_.get<v1::Node>("", options_.node_name);
  if (!node.ok()) {
    if (client::is_not_found(node.error()))
      registered_ = false;  // the Node object was deleted: register again
    return;
  }
  is_shown_ready_ = is_ready(node->status);
  if (!network_ready_ && node->spec.podCIDR.empty()) on_network_(false, network_problem_);
  auto info = runtime_.info();
  if (info.ok() && !node->spec.podCIDR.empty() && !network_ready_) set_up_network(node->spec.podCIDR);
  // All writes come after the network is set up, because each of them may wait for a webhook.
  add_missing_labels(client_, *node, make_node(options_, pod_cidr_));
  std::string problem;
  if (!info.ok()) {
    problem = "container runtime is down: " + info.error().message;
  } else if (!network_ready_) {
    problem = "container runtime network not ready: " + network_problem_;
  }
  std::vector<ImageInfo> images;
  if (info.ok()) images = list_images();
  const std::int64_t now = system_clock().now_ms();  // monotonic, because the wall clock may be set back
  const Machine machine = read_machine(options_.root_dir, image_folder(!images.empty()));
  const Pressure pressure = note_pressure(machine);
  v1::NodeStatus status = make_status(options_, machine, pressure, info.ok() ? &*info : nullptr, problem,
                                      images, node->status, system_clock().unix_ms());
  v1::NodeStatus timeless = status;
  for (auto& c : timeless.conditions) c.lastHeartbeatTime = c.lastTransitionTime = {};
  const std::string text = json::write(to_json(timeless));
  if (text == reported_ && node->metadata.resourceVersion == reported_version_ &&
      now - reported_ms_ < options_.full_report_ms)
    return;
  json::Value body = json::Value::object({{"status", to_json(status)}});
  for (const auto& [name, amount] : node->status.allocatable)
    if (!status.allocatable.contains(name)) body["status"]["allocatable"].set(name, nullptr);
  // Conditions of other writers, such as a network plug-in, are kept: the strategic merge is by type.
  auto written = client_.patch_json(client::resource_of<v1::Node>(), "", options_.node_name,
                                    client::PatchType::kStrategicMerge, body, "status");
  if (!written.ok()) {
    log_warning("cannot report the node's status", {{"error", written.error().message}});
    return;
  }
  is_shown_ready_ = problem.empty();
  reported_ = text;
  reported_version_ = written->get_string_path({"metadata", "resourceVersion"});
  reported_ms_ = now;
}

std::vector<Shortage> NodeAgent::shortages() {
  std::string images;
  {
    const std::lock_guard lock(mutex_);
    images = image_folder_.value_or("");
  }
  const Machine machine = read_machine(options_.root_dir, images);
  note_pressure(machine);
  return shortages_of(options_.eviction_hard, machine);
}

Pressure NodeAgent::note_pressure(const Machine& machine) {
  const std::lock_guard lock(mutex_);
  return pressure_.update(pressure_of(options_.eviction_hard, machine), system_clock().now_ms());
}

// Listing is slow, because the list has all labels of all images, and it delays the check of the packet
// rules.
const std::vector<ImageInfo>& NodeAgent::list_images() {
  const std::int64_t began = system_clock().now_ms();
  if (began < images_rest_until_ms_) return images_;
  auto listed = runtime_.images();
  const std::int64_t ended = system_clock().now_ms();
  images_rest_until_ms_ = ended + rest_ms(ended - began, kMostImagesRestMs);
  if (listed.ok()) images_ = *std::move(listed);
  return images_;
}

// Asks the runtime once, when there are images, because some runtimes never name the folder. A runtime that
// does not answer must not delay the report that it is down.
std::string NodeAgent::image_folder(bool has_images) {
  if (!image_folder_ && has_images) {
    auto found = runtime_.image_folder();
    const std::lock_guard lock(mutex_);
    if (found.ok()) image_folder_ = *std::move(found);
  }
  return image_folder_.value_or("");
}

void NodeAgent::set_up_network(const std::string& pod_cidr) {
  if (const auto made = network_.set_up(pod_cidr); !made.ok()) {
    if (network_problem_ != made.error().message)
      log_error("cannot set up the pod network", {{"error", made.error().message}});
    network_problem_ = made.error().message;
    on_network_(false, network_problem_);
    return;
  }
  log_info("pod network ready", {{"podCIDR", pod_cidr}, {"bridge", kBridge}});
  network_ready_ = true;
  pod_cidr_ = pod_cidr;
  on_network_(true, "");
}

void NodeAgent::lease_loop(std::stop_token stop) {
  do {
    beat();
  } while (sleep_for_ms(options_.heartbeat_ms, stop));
}

void NodeAgent::beat() {
  using api::coordination::v1::Lease;
  const std::string time = format_rfc3339_micro(system_clock().unix_ms());
  const json::Value spec =
      json::Value::object({{"holderIdentity", options_.node_name},
                           {"leaseDurationSeconds", static_cast<long long>(options_.lease_seconds)},
                           {"renewTime", time}});
  auto renewed = client_.patch_json(client::resource_of<Lease>(), kLeaseNamespace, options_.node_name,
                                    client::PatchType::kMerge, json::Value::object({{"spec", spec}}));
  if (!renewed.ok() && !client::is_not_found(renewed.error())) return;
  if (renewed.ok() && renewed->find_path({"metadata", "ownerReferences"}) != nullptr) return;
  // The first Lease may be older than its Node, and a Node gets a new uid when it registers again.
  const auto node = client_.get<v1::Node>("", options_.node_name);
  json::Value metadata = json::Value::object({{"name", options_.node_name}, {"namespace", kLeaseNamespace}});
  if (node.ok())
    metadata["ownerReferences"].push_back(json::Value::object(
        {{"apiVersion", "v1"}, {"kind", "Node"}, {"name", options_.node_name}, {"uid", node->metadata.uid}}));
  const json::Value lease = json::Value::object({{"metadata", metadata}, {"spec", spec}});
  const auto written = renewed.ok()
                           ? client_.patch_json(client::resource_of<Lease>(), kLeaseNamespace,
                                                options_.node_name, client::PatchType::kMerge, lease)
                           : client_.create_json(client::resource_of<Lease>(), kLeaseNamespace, lease);
  if (!written.ok()) log_debug("cannot write the node's Lease yet", {{"error", written.error().message}});
}

}  // namespace coxswain::kubelet
