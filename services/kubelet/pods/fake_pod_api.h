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
  FakePodApi();
  ~FakePodApi() override;
  api::ApiResult<std::size_t> write_status(const v1::Pod& pod, const v1::PodStatus& status) override;
  api::ApiResult<void> delete_pod(const v1::Pod& pod) override;
  api::ApiResult<v1::Node> node() override;
  void change_node(const std::function<void(v1::Node&)>& change);
  void event(const v1::Pod& pod, const std::string&, bool, const std::string& reason,
             const std::string& message) override;
  ObjectSource objects() override;
  void watch_references(const v1::Pod&) override {}
  void unwatch_references(const std::string&) override {}

  v1::PodStatus status(const std::string& uid);
  // Whether the pod has ever been ready.
  bool was_ready(const std::string& uid);
  bool is_deleted(const std::string& uid);
  std::string all_events();
  void put_config_map(const std::string& name, std::map<std::string, std::string> data);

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
  std::atomic<bool> takes_statuses = true;
  int status_writes = 0;
  int secret_reads = 0;
  std::atomic<int> config_map_reads = 0;
  std::chrono::milliseconds config_map_takes{0};

 private:
  // Mirrors the api-server's rule: a terminated container stays terminated unless its policy restarts it.
  static bool returns_from_its_end(const std::string& policy, const v1::PodStatus& before,
                                   const v1::PodStatus& now);
  static v1::Node roomy_node();
  std::mutex mutex_;
};

}  // namespace coxswain::kubelet
