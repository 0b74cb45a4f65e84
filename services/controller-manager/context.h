// The context that the controllers of this process receive.
#pragma once

#include <cstdint>
#include <string>

#include "libs/controllers/loop.h"

namespace coxswain::controllers {

struct Settings {
  std::string cluster_cidr = "10.244.0.0/16";
  int node_cidr_mask_size = 24;
  std::int64_t node_monitor_grace_ms = 50'000;
  std::int64_t node_monitor_period_ms = 5'000;
  std::int64_t terminated_pod_threshold = 12'500;
  std::int64_t namespace_deletion_delay_ms = 5'000;
  std::string root_ca_pem = {};  // published as kube-root-ca.crt; "" publishes nothing
  // The CA that signs approved CertificateSigningRequests; "": none is signed.
  std::string signing_certificate_file = {};
  std::string signing_key_file = {};
};

struct Context : Tools {
  const Settings& settings;
};

}  // namespace coxswain::controllers
