// The HTTP request of a probe or hook, built from a pod's spec. Every part is validated as a host, a port or
// a header, so none of them can smuggle in another request. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libs/common/base/result.h"
#include "services/kubelet/core/model.h"

namespace coxswain::kubelet {

struct HttpProbe {
  bool tls = false;
  std::string host;  // an address or a DNS name
  int port = 0;
  std::string target;  // path and query
  std::vector<std::pair<std::string, std::string>> headers;

  std::string server() const;  // "http://10.1.2.3:80"
};

Result<int> container_port(const api::IntOrString& port, const v1::Container& container);
// `ip` is the pod's address.
Result<HttpProbe> http_probe(const v1::HTTPGetAction& action, const v1::Container& container,
                             const std::string& ip);
// Returns the target of a redirect, or nullopt if it is on another host. As in Kubernetes, probes do not
// follow such redirects. A very long location is not followed either.
std::optional<HttpProbe> redirected(const HttpProbe& from, std::string_view location);

}  // namespace coxswain::kubelet
