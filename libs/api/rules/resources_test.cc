#include "libs/api/rules/resources.h"

#include <catch2/catch.hpp>

using namespace coxswain;
using namespace coxswain::api;

namespace {

core::v1::PodSpec spec(const std::string& text) {
  core::v1::PodSpec out;
  from_json(*json::parse(text), out);
  return out;
}

std::string container(const char* cpu, const char* rest = "") {
  const std::string list = std::string(R"({"cpu":")") + cpu + R"("})";
  return R"({"resources":{"requests":)" + list + R"(,"limits":)" + list + "}" + rest + "}";
}

}  // namespace

TEST_CASE("a pod requests the sum of its running containers, or its init peak if that is larger") {
  const char* sidecar = R"(,"restartPolicy":"Always")";
  struct Row {
    std::string init, containers;
    std::int64_t cpu_milli;
  };
  for (const Row& row : {Row{"", container("1") + "," + container("200m"), 1200},
                         Row{container("3") + "," + container("2"), container("1"), 3000},
                         Row{container("1", sidecar), container("1"), 2000},
                         Row{container("1", sidecar) + "," + container("3"), container("1"), 4000},
                         Row{container("3") + "," + container("1", sidecar), container("1"), 3000}}) {
    const auto pod =
        spec(R"({"initContainers":[)" + row.init + R"(],"containers":[)" + row.containers + "]}");
    INFO(row.init << " / " << row.containers);
    CHECK(pod_requests(pod).cpu_milli == row.cpu_milli);
    CHECK(pod_limits(pod).cpu_milli == row.cpu_milli);
    CHECK(pod_requests(pod).pods == 1);
  }
}

TEST_CASE("pod-level requests apply, unless the containers request more") {
  const auto pod =
      spec(R"({"resources":{"requests":{"cpu":"-1","memory":"1Ki"}},"containers":[)" + container("1") + "]}");
  CHECK(pod_requests(pod).cpu_milli == 1000);
  CHECK(pod_requests(pod).memory_bytes == 1024);
}

TEST_CASE("overhead is added to requests, and to limits that are set") {
  const auto pod = spec(R"({"overhead":{"cpu":"1","memory":"1Ki"},"containers":[)" + container("1") + "]}");
  CHECK(pod_requests(pod).cpu_milli == 2000);
  CHECK(pod_requests(pod).memory_bytes == 1024);
  CHECK(pod_limits(pod).cpu_milli == 2000);
  CHECK(pod_limits(pod).memory_bytes == 0);
}

TEST_CASE("sums of huge amounts do not overflow") {
  std::string containers = container("9E");
  for (int i = 0; i < 100; ++i) containers += "," + container("9E");
  const auto pod = spec(R"({"containers":[)" + containers + "]}");
  CHECK(pod_requests(pod).cpu_milli == std::int64_t{1} << 50);
}

TEST_CASE("a pod that is resized holds the larger one of its old and its new requests") {
  struct Row {
    const char *wanted, *allocated, *in_effect, *pending;
    std::int64_t cpu_milli;
  };
  for (const Row& row :
       {Row{"1", "1", "1", "", 1000}, Row{"3", "1", "1", "Deferred", 3000}, Row{"1", "2", "1", "", 2000},
        Row{"1", "1", "2", "", 2000}, Row{"99", "1", "2", "Infeasible", 2000}}) {
    core::v1::Pod pod;
    pod.spec = spec(R"({"containers":[)" + container(row.wanted, R"(,"name":"c")") + "]}");
    auto& status = pod.status.containerStatuses.emplace_back();
    status.name = "c";
    status.allocatedResources = {{"cpu", row.allocated}};
    core::v1::ResourceRequirements in_effect;
    in_effect.requests = {{"cpu", row.in_effect}};
    status.resources = in_effect;
    auto& condition = pod.status.conditions.emplace_back();
    condition.type = "PodResizePending";
    condition.reason = row.pending;
    INFO(row.wanted << " " << row.allocated << " " << row.in_effect);
    CHECK(held_requests(pod).cpu_milli == row.cpu_milli);

    INFO("with pod-level requests");
    pod.spec.resources = std::exchange(pod.spec.containers[0].resources, {});
    pod.status.resources = in_effect;
    status.resources = core::v1::ResourceRequirements();
    CHECK(held_requests(pod).cpu_milli == row.cpu_milli);
  }
}
