#include "services/kubelet/network/pod_network.h"

#include <catch2/catch.hpp>

#include "services/kubelet/node/test_pods.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

// A runtime that has the network of the pods, and does not look for its bridge.
class CarelessRuntime : public Bridge {
 public:
  Result<void> make(const BridgeSpec&) override {
    ++asked;
    return {};
  }
  void accept_traffic(const std::string&, const std::string&) override {}
  int asked = 0;
};

}  // namespace

TEST_CASE("the runtime is asked once for a bridge that it does not make again") {
  if (!own_network()) return;
  CarelessRuntime runtime;
  PodNetwork network(runtime, {"10.244.0.0/16", {6443}, ""});
  REQUIRE(network.set_up("10.244.0.0/24").ok());
  CHECK(runtime.asked == 1);
  for (const int asked : {2, 3}) {
    network.keep();
    REQUIRE(shell("ip link set cox0 down && ip link set cox0 name away"));
    for (int i = 0; i < 3; ++i) network.keep();
    CHECK(runtime.asked == asked);
    REQUIRE(shell("ip link set away name cox0 && ip link set cox0 up"));
  }
}
