#include "services/kubelet/pods/fake_pod_api.h"

namespace coxswain::kubelet {

FakePodApi::FakePodApi() = default;
FakePodApi::~FakePodApi() = default;

api::ApiResult<std::size_t> FakePodApi::write_status(const v1::Pod& pod, const v1::PodStatus& status) {
  if (!takes_statuses) return api::internal_error("a webhook does not answer");
  const std::lock_guard lock(mutex_);
  if (returns_from_its_end(pod.spec.restartPolicy, statuses[pod.metadata.uid], status))
    return api::bad_request("status.containerStatuses: may not be transitioned to non-terminated state");
  statuses[pod.metadata.uid] = status;
  for (const auto& c : status.conditions) {
    if (c.type == "Ready" && c.status == "True") once_ready.insert(pod.metadata.uid);
  }
  ++status_writes;
  return std::size_t{0};
}

api::ApiResult<void> FakePodApi::delete_pod(const v1::Pod& pod) {
  const std::lock_guard lock(mutex_);
  deleted.insert(pod.metadata.uid);
  return {};
}

api::ApiResult<v1::Node> FakePodApi::node() {
  const std::lock_guard lock(mutex_);
  return the_node;
}

void FakePodApi::change_node(const std::function<void(v1::Node&)>& change) {
  const std::lock_guard lock(mutex_);
  change(the_node);
}

void FakePodApi::event(const v1::Pod& pod, const std::string&, bool, const std::string& reason,
                       const std::string& message) {
  const std::lock_guard lock(mutex_);
  events.push_back(pod.metadata.name + " " + reason + ": " + message);
}

ObjectSource FakePodApi::objects() {
  ObjectSource out;
  out.config_map = [this](const std::string&, const std::string& name) {
    std::this_thread::sleep_for(config_map_takes);
    const std::lock_guard lock(mutex_);
    ++config_map_reads;
    const auto it = config_maps.find(name);
    return it == config_maps.end() ? nullptr : std::make_shared<const v1::ConfigMap>(it->second);
  };
  out.secret = [this](const std::string&, const std::string& name) {
    const std::lock_guard lock(mutex_);
    ++secret_reads;
    const auto it = secrets.find(name);
    return it == secrets.end() ? nullptr : std::make_shared<const v1::Secret>(it->second);
  };
  out.is_unread = [this](const std::string&, const std::string&, const std::string&) {
    return refuses.load();
  };
  out.services = [this] {
    const std::lock_guard lock(mutex_);
    return services;
  };
  out.token = [](const v1::Pod& pod, const v1::ServiceAccountTokenProjection&) -> Result<std::string> {
    return "token of " + pod.metadata.name;
  };
  out.runtime_handler = [this](const std::string& name) -> std::optional<std::string> {
    const std::lock_guard lock(mutex_);
    const auto it = runtime_handlers.find(name);
    return it == runtime_handlers.end() ? std::nullopt : std::optional(it->second);
  };
  return out;
}

v1::PodStatus FakePodApi::status(const std::string& uid) {
  const std::lock_guard lock(mutex_);
  return statuses[uid];
}

bool FakePodApi::was_ready(const std::string& uid) {
  const std::lock_guard lock(mutex_);
  return once_ready.count(uid) > 0;
}

bool FakePodApi::is_deleted(const std::string& uid) {
  const std::lock_guard lock(mutex_);
  return deleted.count(uid) > 0;
}

std::string FakePodApi::all_events() {
  const std::lock_guard lock(mutex_);
  std::string out;
  for (const auto& e : events) out += e + "\n";
  return out;
}

void FakePodApi::put_config_map(const std::string& name, std::map<std::string, std::string> data) {
  const std::lock_guard lock(mutex_);
  config_maps[name].data = std::move(data);
}

bool FakePodApi::returns_from_its_end(const std::string& policy, const v1::PodStatus& before,
                                      const v1::PodStatus& now) {
  if (policy == "Always") return false;
  for (const auto& old : before.containerStatuses) {
    if (!old.state.terminated || (policy == "OnFailure" && old.state.terminated->exitCode != 0)) continue;
    for (const auto& c : now.containerStatuses)
      if (c.name == old.name && !c.state.terminated) return true;
  }
  return false;
}

v1::Node FakePodApi::roomy_node() {
  v1::Node node;
  node.metadata.name = "test";
  node.status.allocatable = {{"cpu", "64"}, {"memory", "1Ti"}, {"pods", "110"}};
  return node;
}

}  // namespace coxswain::kubelet
