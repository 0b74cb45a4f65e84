// Tests which pods reserve room on a node, and how preemption makes room.
#include <string>

#include <catch2/catch.hpp>

#include "libs/scheduling/test_objects.h"
#include "services/scheduler/test_framework.h"

namespace coxswain::scheduler::framework_testing {

namespace {

// Returns a pod that needs a whole node.
PodInfo large(const std::string& name, int priority) {
  return pod(name, R"({"priority":)" + std::to_string(priority) +
                       R"(,"containers":[{"name":"c","image":"i","resources":{"requests":{"cpu":"4"}}}]})");
}

}  // namespace

TEST_CASE("a pod created with spec.nodeName uses no resources until its kubelet accepts it") {
  struct Row {
    std::string status;
    bool counts;
  };
  const std::string scheduled = R"("conditions":[{"type":"PodScheduled","status":")";
  const auto row = GENERATE_COPY(
      Row{R"("phase":"Pending")", false}, Row{R"("phase":"Pending",)" + scheduled + R"(False"}])", false},
      Row{R"("phase":"Pending",)" + scheduled + R"(True"}])", true},  // bound, perhaps by another scheduler
      Row{R"("phase":"Pending","startTime":"2026-01-01T00:00:00Z")", true}, Row{R"("phase":"Running")", true},
      Row{R"("phase":"Failed","startTime":"2026-01-01T00:00:00Z")", false});
  INFO(row.status);
  Harness harness;
  harness.set(node("n1"));
  const auto chosen = [](const std::string& name, const std::string& status) {
    api::core::v1::Pod object = pod_object(
        name,
        R"({"nodeName":"n1","containers":[{"name":"c","image":"i","resources":{"requests":{"cpu":"4"}}}]})");
    api::from_json(*json::parse("{" + status + "}"), object.status);
    return pod_info(object);
  };
  harness.set(chosen("chosen", row.status));
  harness.set(large("other", 0));
  CHECK(harness.after(0).starts_with(row.counts ? "other: 0/1 nodes are available: 1 Insufficient cpu."
                                                : "bind other to n1"));
  if (row.counts) {
    // The pod keeps its resources, whatever its status says later.
    harness.set(chosen("chosen", R"("phase":"Pending")"));
    CHECK(harness.after(10'000) == "");
  }
}

TEST_CASE("a gated pod reserves no resources, whatever its status says") {
  Harness harness;
  harness.set(node("n1"));
  PodInfo gated = pod("gated", R"({"schedulingGates":[{"name":"wait"}],
      "containers":[{"name":"c","image":"i","resources":{"requests":{"cpu":"4"}}}]})");
  gated.nominated_node = "n1";
  harness.set(gated);
  harness.set(large("other", 0));
  CHECK(harness.after(0) == "bind other to n1");
}

TEST_CASE("a pod that fits no node reserves no resources, whatever its status says later") {
  Harness harness;
  harness.set(node("n1"));
  const std::string spec = R"({"nodeSelector":{"a":"nowhere"},
      "containers":[{"name":"c","image":"i","resources":{"requests":{"cpu":"4"}}}]})";
  harness.set(pod("stuck", spec));
  CHECK(harness.after(0).starts_with("stuck: 0/1 nodes are available"));
  PodInfo patched = pod("stuck", spec);
  patched.nominated_node = "n1";
  harness.set(patched);
  harness.set(large("other", 0));
  CHECK(harness.after(0) == "bind other to n1");
}

TEST_CASE("preemption: a pod gets its victim's node once the victim is gone") {
  Harness harness;
  harness.set(node("n1"));
  PodInfo low = large("low", 1);
  low.node_name = "n1";
  harness.set(low);
  harness.set(large("high", 2));
  CHECK(harness.after(0) ==
        "high: 0/1 nodes are available: 1 Insufficient cpu. It waits for n1., delete low for high");
  CHECK(harness.tasks[0].pod->uid == "u-low");

  SECTION("the API shows the nomination and the deletion, and another pod comes too late") {
    harness.answer(true);
    PodInfo high = large("high", 2);
    high.nominated_node = "n1";
    harness.set(high);
    low.deleting = low.preempted = true;
    harness.set(low);
    CHECK(harness.after(10'000) == "");
    harness.set(large("late", 1));
    CHECK(harness.after(0).starts_with("late: 0/1 nodes are available: 1 Insufficient cpu."));
    harness.framework.remove_pod("ns/low", harness.now);
    CHECK(harness.after(0) == "bind high to n1");
  }
  SECTION("it is tried again too early: it does not make room twice") {
    harness.set(node("n2", R"("spec":{"unschedulable":true})"));
    NodeInfo changed = node("n1");
    changed.allocatable.cpu_milli += 1;
    harness.now += 1'000;
    harness.set(changed);
    CHECK(harness.after(0).ends_with(
        "preemption: not eligible due to a terminating pod on the nominated node. It waits for n1."));
  }
  SECTION("the API does not show yet that the victim leaves: no other one has to") {
    NodeInfo second = node("n2");
    harness.set(second);
    PodInfo other = large("other", 1);
    other.node_name = "n2";
    harness.set(other);
    harness.answer(true);
    for (const bool marked : {true, false}) {  // the kubelet overwrites the conditions
      low.preempted = marked;
      harness.set(low);
      harness.now += 10'000;
      second.allocatable.cpu_milli += 1;
      harness.set(second);
      CHECK(!harness.after(0).contains("delete"));
    }
  }
  SECTION("the victim cannot be deleted: the pod tries again") {
    harness.answer(false);
    CHECK(harness.after(1'000).ends_with("delete low for high"));
  }
  SECTION("the pod is deleted: its room is free for others") {
    harness.framework.remove_pod("ns/high", harness.now);
    harness.framework.remove_pod("ns/low", harness.now);
    harness.set(large("late", 1));
    CHECK(harness.after(0) == "bind late to n1");
  }
  SECTION("the pod does not need its room any more: others that were refused get it") {
    harness.answer(true);
    harness.framework.remove_pod("ns/low", harness.now);
    harness.set(large("late", 1));
    CHECK(harness.after(0).starts_with("late: 0/1 nodes are available"));
    SECTION("it is deleted") { harness.framework.remove_pod("ns/high", harness.now); }
    SECTION("its user has chosen another node") {
      PodInfo high = large("high", 2);
      high.node_name = "n2";
      harness.set(high);
    }
    SECTION("it is not to be scheduled any more") {
      PodInfo high = large("high", 2);
      high.deleting = true;
      harness.set(high);
    }
    CHECK(harness.after(1'000) == "bind late to n1");
  }
}

TEST_CASE("preemption: a victim that is not bound yet goes back to the queue") {
  Harness harness;
  harness.set(node("n1"));
  PodInfo waiting = large("waiting", 1);
  waiting.labels = {{"group", "g"}, {"members", "2"}};
  harness.set(waiting);
  CHECK(harness.after(0) == "");
  harness.set(large("high", 2));
  CHECK(harness.after(0) == "high: 0/1 nodes are available: 1 Insufficient cpu. It waits for n1.");
  CHECK(harness.after(1'000).starts_with("bind high to n1"));
}

}  // namespace coxswain::scheduler::framework_testing
