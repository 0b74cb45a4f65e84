#include "services/kubelet/network/pod_network.h"

#include <catch2/catch.hpp>
#include <sys/mman.h>

#include "services/kubelet/node/test_pods.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

// A runtime that reports success without checking whether the bridge exists.
class CarelessRuntime : public Bridge {
 public:
  Result<void> make(const BridgeSpec&) override {
    ++asked;
    return {};
  }
  void accept_traffic(const std::string&, const std::string&) override {}
  int asked = 0;
};

// Whether connect() succeeds and logs a warning.
bool warns_about(PodNetwork& network, pid_t process) {
  ObservedContainer sandbox;
  sandbox.process = process;
  sandbox.hardware_address = "02:42:0a:f4:00:09";
  sandbox.ip = "10.244.0.9";
  sandbox.ip_prefix = 24;
  const Descriptor log(::memfd_create("log", MFD_CLOEXEC)), before(::dup(STDERR_FILENO));
  ::dup2(log.get(), STDERR_FILENO);
  const auto connected = network.connect(sandbox);
  ::dup2(before.get(), STDERR_FILENO);
  if (!connected.ok()) FAIL(connected.error().message);
  return ::lseek(log.get(), 0, SEEK_END) > 0;
}

}  // namespace

TEST_CASE("a runtime that does not recreate a missing bridge is asked only once") {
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

TEST_CASE("a sandbox that has just ended causes no warning about unprotected pods") {
  if (!own_network()) return;
  CarelessRuntime runtime;
  PodNetwork network(runtime, {"10.244.0.0/16", {6443}, ""});
  const pid_t ended = Pod("veth9", "02:42:0a:f4:00:09", "10.244.0.9").process();
  CHECK(warns_about(network, ended));  // the kubelet may not see the processes of the runtime
  const Pod running("veth9", "02:42:0a:f4:00:09", "10.244.0.9");
  CHECK_FALSE(warns_about(network, running.process()));
  CHECK_FALSE(warns_about(network, ended));
  CHECK(warns_about(network, ::getpid()));  // this process runs, but is not connected to the bridge
}
