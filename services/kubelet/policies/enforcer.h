// Enforces the NetworkPolicies of the cluster for the pods of this node (decision 0033).
#pragma once

#include <memory>

#include "api/types/core_v1.h"
#include "libs/client/api_client.h"
#include "libs/client/informer.h"
#include "libs/common/base/result.h"
#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet::policies {

struct EnforcerOptions {
  std::string node_name;
  std::vector<std::string> cluster_dns;
  std::uint16_t dns_port = 0;  // the port of coxswain-dns on this node
};

// The rules of an earlier kubelet stay until this one knows all policies, peers and running sandboxes.
class Enforcer {
 public:
  // `pods` is the informer for this node's pods. It must not have started yet, and must stop before this
  // object is destroyed.
  static Result<std::unique_ptr<Enforcer>> make(client::ApiClient& client, Runtime& runtime,
                                                client::Informer<api::core::v1::Pod>& pods,
                                                EnforcerOptions options);
  virtual ~Enforcer() = default;

  virtual void start() = 0;
  virtual bool synced() = 0;
  // Returns when the kernel has the rules for a running sandbox. After an error, no container of its pod may
  // start. Thread-safe.
  virtual Result<void> admit(const ObservedContainer& sandbox) = 0;
};

}  // namespace coxswain::kubelet::policies
