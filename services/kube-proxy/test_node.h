// A node for testing the rules of Services by their effect: they are loaded into a model of the kernel, and
// packets are sent through it.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "services/kube-proxy/fake_kernel.h"
#include "services/kube-proxy/plan.h"
#include "services/kube-proxy/proxy.h"
#include "services/kube-proxy/test_objects.h"

namespace coxswain::proxy::route_testing {

using Endpoints = std::set<std::pair<std::string, int>>;

inline constexpr const char* kPort = R"("ports":[{"name":"http","port":80,"protocol":"TCP"}])";
inline constexpr const char* kTwo =
    R"({"addresses":["10.244.0.2"],"nodeName":"n1","conditions":{"ready":true}},
  {"addresses":["10.244.1.3"],"nodeName":"n2","conditions":{"ready":true}})";

inline const Endpoints kBoth{{"10.244.0.2", 8080}, {"10.244.1.3", 8080}};

inline constexpr const char* kPod = "10.244.0.9";
inline constexpr const char* kOutside = "198.51.100.7";
inline constexpr const char* kNode = "192.0.2.10";

ProxySettings around(const std::string& node = "n1");

// One node with some Services.
struct Node {
  explicit Node(std::vector<ServiceInput> services, const ProxySettings& settings = around());
  Outcome send(const std::string& from, const std::string& to, int port, int protocol = 6) const;
  Endpoints ask(const std::string& from, const std::string& to, int port, int protocol = 6) const;
  FakeKernel kernel;
  Proxy proxy{kernel};
};

ServiceInput web(const std::string& spec, std::vector<EndpointSlicePtr> slices = {make_slice(kTwo)});

}  // namespace coxswain::proxy::route_testing
