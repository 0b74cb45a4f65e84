#include "services/controller-manager/controllers/pod_gc_plan.h"

#include <catch2/catch.hpp>

#include "libs/client/codec.h"
#include "libs/common/json/json.h"

namespace coxswain::controllers {
namespace {

TEST_CASE(
    "pod garbage: pods of missing nodes, unscheduled terminating pods and surplus finished pods are "
    "removed") {
  const auto pod = [](const char* name, const char* node, const char* phase, bool deleting,
                      std::int64_t created) {
    auto p = std::make_shared<PodView>();
    p->metadata.name = name;
    p->node = node;
    p->phase = phase;
    p->metadata.deleting = deleting;
    p->metadata.created_ms = created;
    return PodPointer(p);
  };
  PodGcInput input;
  input.nodes = {"n", "out"};
  input.out_of_service = {"out"};
  input.terminated_threshold = 1;
  input.pods = {pod("lost", "gone", "Running", false, 1),    pod("unscheduled", "", "Pending", true, 1),
                pod("stuck", "out", "Running", true, 1),     pod("fine", "n", "Running", true, 1),
                pod("done-new", "n", "Succeeded", false, 9), pod("done-old", "n", "Failed", false, 2)};
  auto plan = plan_pod_gc(input);
  std::vector<std::string> names;
  for (const auto& p : plan.remove) names.push_back(p->metadata.name);
  CHECK(names == std::vector<std::string>{"unscheduled", "stuck", "done-old"});
  CHECK(plan.orphaned.empty());
  input.missing_since_ms = plan.missing_since_ms;
  input.now_ms = 40'000;
  CHECK(plan_pod_gc(input).orphaned.size() == 1);
}

TEST_CASE("pod garbage: a namespace with many finished pods does not displace those of others") {
  PodGcInput input{.nodes = {"n"}, .terminated_threshold = 5};
  for (const std::string name : {"a1", "b1", "b2", "b3", "c1", "c2", "c3", "c4", "c5"}) {
    auto pod = std::make_shared<PodView>();
    pod->metadata.namespace_ = name.substr(0, 1);
    pod->metadata.name = name;
    pod->metadata.created_ms = std::ssize(input.pods);
    pod->phase = "Failed";
    input.pods.push_back(pod);
  }
  std::set<std::string> removed;
  for (const PodPointer& pod : plan_pod_gc(input).remove) removed.insert(pod->metadata.name);
  CHECK(removed == std::set<std::string>{"b1", "c1", "c2", "c3"});
}

TEST_CASE("pod garbage: a pod that only waits for its finalizers is not deleted again and again") {
  struct Row {
    const char* what;
    const char* metadata;
    const char* node;
    const char* phase;
    bool at_once, in_a_round;
  };
  const char* const kWaits =
      R"("deletionTimestamp":"2026-01-01T00:00:00Z","deletionGracePeriodSeconds":0,"finalizers":["a/b"])";
  const char* const kGrace =
      R"("deletionTimestamp":"2026-01-01T00:00:00Z","deletionGracePeriodSeconds":30,"finalizers":["a/b"])";
  for (const Row& row : {
           Row{"not deleted", R"("finalizers":["a/b"])", "", "Pending", false, false},
           Row{"without a node: it counts as failed once", kWaits, "", "Pending", true, true},
           Row{"without a node, failed", kWaits, "", "Failed", false, false},
           Row{"without a node, with a grace period", kGrace, "", "Pending", true, true},
           Row{"on a node that is out of service: it counts as failed once", kWaits, "out", "Running", false,
               true},
           Row{"on a node that is out of service, failed", kWaits, "out", "Failed", false, false},
           Row{"there with a grace period", kGrace, "out", "Running", false, true},
           Row{"on a lost node: it counts as failed once", kWaits, "lost", "Running", false, true},
           Row{"on a lost node, failed", kWaits, "lost", "Failed", false, false},
       }) {
    INFO(row.what);
    const auto value = json::parse(std::string(R"({"metadata":{"namespace":"a","name":"p",)") + row.metadata +
                                   R"(},"spec":{"nodeName":")" + row.node + R"("},"status":{"phase":")" +
                                   row.phase + R"("}})");
    REQUIRE(value.ok());
    const auto pod = std::make_shared<const PodView>(client::decode<PodView>(*value));
    CHECK(ends_without_kubelet(*pod) == row.at_once);
    PodGcInput input;
    input.nodes = input.out_of_service = {"out"};
    input.pods = {pod};
    input.missing_since_ms = {{"lost", 0}};
    input.now_ms = 40'000;
    const PodGcPlan plan = plan_pod_gc(input);
    CHECK(plan.remove.size() + plan.orphaned.size() == (row.in_a_round ? 1 : 0));
  }
}

}  // namespace
}  // namespace coxswain::controllers
