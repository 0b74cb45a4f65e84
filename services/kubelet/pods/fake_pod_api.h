// A PodApi in memory, for tests.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "services/kubelet/pods/pod_api.h"

namespace coxswain::kubelet {

class FakePodApi : public PodApi {
 public:
  api::ApiResult<void> write_status(const v1::Pod& pod, const v1::PodStatus& status) override {
    const std::lock_guard lock(mutex_);
    if (returns_from_its_end(pod.spec.restartPolicy, statuses[pod.metadata.uid], status))
      return api::bad_request("status.containerStatuses: may not be transitioned to non-terminated state");
    statuses[pod.metadata.uid] = status;
    for (const auto& c : status.conditions) {
      if (c.type == "Ready" && c.status == "True") once_ready.insert(pod.metadata.uid);
    }
    ++status_writes;
    return {};
  }
  api::ApiResult<void> delete_pod(const v1::Pod& pod) override {
    const std::lock_guard lock(mutex_);
    deleted.insert(pod.metadata.uid);
    return {};
  }
  api::ApiResult<v1::Node> node() override {
    const std::lock_guard lock(mutex_);
    return the_node;
  }
  void change_node(const std::function<void(v1::Node&)>& change) {
    const std::lock_guard lock(mutex_);
    change(the_node);
  }
  void event(const v1::Pod& pod, const std::string&, bool, const std::string& reason,
             const std::string& message) override {
    const std::lock_guard lock(mutex_);
    events.push_back(pod.metadata.name + " " + reason + ": " + message);
  }
  ObjectSource objects() override {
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
  void watch_references(const v1::Pod&) override {}
  void unwatch_references(const std::string&) override {}

  v1::PodStatus status(const std::string& uid) {
    const std::lock_guard lock(mutex_);
    return statuses[uid];
  }
  // Whether the pod has ever been ready.
  bool was_ready(const std::string& uid) {
    const std::lock_guard lock(mutex_);
    return once_ready.count(uid) > 0;
  }
  bool is_deleted(const std::string& uid) {
    const std::lock_guard lock(mutex_);
    return deleted.count(uid) > 0;
  }
  std::string all_events() {
    const std::lock_guard lock(mutex_);
    std::string out;
    for (const auto& e : events) out += e + "\n";
    return out;
  }
  void put_config_map(const std::string& name, std::map<std::string, std::string> data) {
    const std::lock_guard lock(mutex_);
    config_maps[name].data = std::move(data);
  }

  v1::Node the_node = roomy_node();
  std::map<std::string, v1::PodStatus> statuses;
  std::set<std::string> deleted;
  std::set<std::string> once_ready;
  std::vector<std::string> events;
  std::map<std::string, v1::ConfigMap> config_maps;
  std::map<std::string, v1::Secret> secrets;
  std::map<std::string, std::string> runtime_handlers;  // by RuntimeClass
  std::vector<std::shared_ptr<const v1::Service>> services;
  std::atomic<bool> refuses = false;  // the API refuses to say whether other objects exist
  int status_writes = 0;
  int secret_reads = 0;
  std::atomic<int> config_map_reads = 0;
  std::chrono::milliseconds config_map_takes{0};

 private:
  // Mirrors the api-server's rule: a terminated container stays terminated unless its policy restarts it.
  static bool returns_from_its_end(const std::string& policy, const v1::PodStatus& before,
                                   const v1::PodStatus& now) {
    if (policy == "Always") return false;
    for (const auto& old : before.containerStatuses) {
      if (!old.state.terminated || (policy == "OnFailure" && old.state.terminated->exitCode != 0)) continue;
      for (const auto& c : now.containerStatuses)
        if (c.name == old.name && !c.state.terminated) return true;
    }
    return false;
  }
  static v1::Node roomy_node() {
    v1::Node node;
    node.metadata.name = "test";
    node.status.allocatable = {{"cpu", "64"}, {"memory", "1Ti"}, {"pods", "110"}};
    return node;
  }
  std::mutex mutex_;
};

}  // namespace coxswain::kubelet
