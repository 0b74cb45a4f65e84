// Registers the Node object of this machine, reports its status, and renews its Lease. Sets up the pod
// network when the node has a podCIDR.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "libs/client/api_client.h"
#include "services/kubelet/network/pod_network.h"
#include "services/kubelet/node/machine.h"
#include "services/kubelet/node/pressure.h"
#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet {

struct NodeAgentOptions {
  std::string node_name;
  std::string node_ip;
  std::string root_dir;
  int port = 10250;
  int max_pods = 110;
  EvictionHard eviction_hard;
  std::int64_t lease_seconds = 40;
  std::int64_t heartbeat_ms = 10'000;
  std::int64_t full_report_ms = 300'000;
};

class NodeAgent {
 public:
  using OnNetwork = std::function<void(bool ready, const std::string& why_not)>;
  // `runtime_ok` says whether the pod workers can reach the runtime.
  NodeAgent(client::ApiClient& client, Runtime& runtime, PodNetwork& network, NodeAgentOptions options,
            std::function<bool()> runtime_ok, OnNetwork on_network);
  ~NodeAgent() { stop(); }
  void start();
  void stop();
  // Measures the machine without using the API or the runtime. Each shortage appears in the node's
  // conditions, even if an eviction ends it before the next report. Thread-safe.
  std::vector<Shortage> shortages();

  // Pure: the Node to register. `pod_cidr`: the address range of this node's pods; empty: not known yet.
  static v1::Node make_node(const NodeAgentOptions& options, const std::string& pod_cidr);
  // Pure: the status to report.
  static v1::NodeStatus make_status(const NodeAgentOptions& options, const Machine& machine,
                                    const Pressure& pressure, const RuntimeInfo* runtime,
                                    const std::string& not_ready, const std::vector<ImageInfo>& images,
                                    const v1::NodeStatus& old, std::int64_t now_ms);

 private:
  void loop(std::stop_token stop);
  void lease_loop(std::stop_token stop);
  bool ensure_registered();
  void report();
  Pressure note_pressure(const Machine& machine);
  void beat();
  const std::vector<ImageInfo>& list_images();  // cached, so it may be stale
  std::string image_folder(bool has_images);
  void set_up_network(const std::string& pod_cidr);
  // Waits until the next heartbeat is due, and maintains the packet rules meanwhile. Returns false on a stop
  // request.
  bool rest(std::int64_t ms, std::stop_token stop);

  client::ApiClient& client_;
  Runtime& runtime_;
  PodNetwork& network_;
  const NodeAgentOptions options_;
  const std::function<bool()> runtime_ok_;
  const OnNetwork on_network_;
  std::mutex mutex_;
  LastingPressure pressure_;  // guarded by mutex_
  // Only the node thread writes this, under mutex_, so that thread may read it without the lock.
  std::optional<std::string> image_folder_;
  // Node thread only.
  std::vector<ImageInfo> images_;
  std::int64_t images_rest_until_ms_ = 0;
  bool registered_ = false;
  bool is_shown_ready_ = false;  // the Node in the API is Ready; otherwise the next report comes soon
  bool network_ready_ = false;
  std::string pod_cidr_;  // empty until the network is ready
  std::string network_problem_ = "the node has no podCIDR yet";
  std::string reported_;          // last status without heartbeat times
  std::string reported_version_;  // another resourceVersion means that the status may have been changed
  std::int64_t reported_ms_ = 0;
  bool complained_ = false;
  std::jthread thread_;
  std::jthread lease_thread_;
};

}  // namespace coxswain::kubelet
