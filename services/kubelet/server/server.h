// The kubelet's HTTPS server: container logs, commands in containers, ports of pods,
// health, the pods it knows, and their CPU and memory usage.
#pragma once

#include <memory>

#include "libs/http/server.h"
#include "services/kubelet/pods/pod_manager.h"
#include "services/kubelet/server/reviews.h"

namespace coxswain::kubelet {

struct ServerSettings {
  std::string node_name;
  std::string address = "0.0.0.0";
  std::uint16_t port = 10250;
  http::TlsConfig tls;
  CreateReview create_review;  // required
};

class KubeletServer {
 public:
  virtual ~KubeletServer() = default;
  virtual std::uint16_t port() const = 0;
  virtual void stop() = 0;  // ends streams
};

Result<std::unique_ptr<KubeletServer>> serve_kubelet(const ServerSettings& settings, PodManager& pods,
                                                     Runtime& runtime);

}  // namespace coxswain::kubelet
