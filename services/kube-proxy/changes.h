// Watches the cluster for kube-proxy: tracks the changed Services, and the settings that all Services share.
#pragma once

#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libs/api/rules/routed.h"
#include "libs/client/informer.h"
#include "services/kube-proxy/proxy.h"

namespace coxswain::proxy {

struct ClusterOptions {
  std::string node_name;
  std::string cluster_cidr = "10.244.0.0/16";
  std::string service_range = "10.96.0.0/16";
  std::vector<std::string> client_cidrs;  // the input of client_networks()
  std::vector<std::uint16_t> reserved_ports{kDaemonPorts.begin(), kDaemonPorts.end()};
};

// Parses --client-cidrs. nullopt: an entry is not an IPv4 network.
std::optional<std::vector<Range>> client_networks(const std::vector<std::string>& networks);

struct NodeView;
struct ServiceCidrView;

// Thread-safe.
class ClusterChanges {
 public:
  // Adds its informers to `informers`. `options` must outlive this object.
  ClusterChanges(const ClusterOptions& options, client::InformerSet& informers);

  // `notify` is called after each change, on an informer's thread. Call watch() before the informers start.
  void watch(const std::function<void()>& notify);
  std::vector<ServiceInput> take();  // the Services that have changed since the last call
  ProxySettings settings() const;

 private:
  void add(const std::string& name);

  const ClusterOptions& options_;
  client::Informer<NodeView>& nodes_;
  client::Informer<api::RoutedService>& services_;
  client::Informer<api::RoutedSlice>& slices_;
  client::Informer<ServiceCidrView>& cidrs_;
  std::mutex mutex_;
  std::set<std::string> names_;  // guarded by mutex_
};

}  // namespace coxswain::proxy
