// Tests that a pod either gets the security settings that it requests, or does not start.
#include <fstream>

#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

TEST_CASE("a container has the seccomp profile of the node that its pod names, or does not start") {
  Node node;
  std::filesystem::create_directories(node.root / "seccomp/team");
  std::ofstream(node.root / "seccomp/team/tight.json") << "{}";
  std::ofstream(node.root / "outside.json") << "{}";
  auto pod = pod_from(simple());
  auto& profile = pod->spec.securityContext.emplace().seccompProfile.emplace();
  profile.type = "Localhost";
  SECTION("it is there") {
    profile.localhostProfile = "team/tight.json";
    node.run(pod);
    REQUIRE(node.eventually([&] { return node.ready(); }));
    CHECK(node.runtime.spec_of(node.runtime.id_of("c")).seccomp == "{}");
  }
  SECTION("it is not") {
    profile.localhostProfile = GENERATE("team/none.json", "../outside.json", "");
    node.run(pod);
    CHECK(node.eventually([&] { return node.waiting() == "CreateContainerConfigError"; }));
    CHECK(node.runtime.calls("start") == std::vector<std::string>{"sandbox"});
  }
}

TEST_CASE("a pod that asks for an unsupported feature does not start") {
  Node node;
  auto pod = pod_from(simple());
  std::string why = "can't set `spec.hostUsers: false`";
  SECTION("its own user ids") { pod->spec.hostUsers = false; }
  SECTION("devices") {
    pod->spec.resourceClaims.emplace_back().name = "gpu";
    why = "the pod has `spec.resourceClaims`";
  }
  node.run(pod);
  CHECK(node.eventually([&] { return node.cluster.all_events().contains(why); }));
  CHECK(node.runtime.calls("start").empty());
}

TEST_CASE("a container does not start without an optional object that could not be read") {
  const std::string uses = GENERATE(
      R"("envFrom":[{"secretRef":{"name":"s","optional":true}}]}])",
      R"("env":[{"name":"A","valueFrom":{"configMapKeyRef":{"name":"m","key":"k","optional":true}}}]}])",
      R"("volumeMounts":[{"name":"v","mountPath":"/v"}]}],
         "volumes":[{"name":"v","configMap":{"name":"m","optional":true}}])");
  Node node;
  node.cluster.refuses = true;
  node.run(pod_from(R"({"containers":[{"name":"c",)" + std::string(kServe) + "," + uses + "}"));
  REQUIRE(node.eventually(
      [&] { return node.ready() || node.cluster.all_events().contains("could not be read"); }));
  REQUIRE_FALSE(node.ready());
  node.cluster.refuses = false;
  node.manager->references_changed("default");
  CHECK(node.eventually([&] { return node.ready(); }));
}
