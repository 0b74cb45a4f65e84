// Tests a pod's path from the queue to its node: reserve, permit, pre_bind and bind.
#include <catch2/catch.hpp>

#include "libs/scheduling/test_objects.h"
#include "services/scheduler/test_framework.h"

namespace coxswain::scheduler::framework_testing {

TEST_CASE("permit: the pods of a group wait for each other, and are bound together") {
  Harness harness;
  harness.set(node("n1"));
  harness.set(gang_member("a"));
  CHECK(harness.after(0) == "");
  CHECK(harness.pods_on("n1") == 1);  // the waiting pod's resources are reserved
  harness.set(pod("other"));
  CHECK(harness.after(10'000) == "bind other to n1");
  harness.set(gang_member("b"));
  CHECK(harness.after(10'000) == "bind b to n1, bind a to n1");
}

TEST_CASE("permit: a pod that times out frees its node, and is retried after a helpful change") {
  Harness harness;
  harness.set(node("n1"));
  harness.set(gang_member("a"));
  CHECK(harness.after(0) == "");
  CHECK(harness.framework.next_due_ms(harness.now) == harness.now + 30'000);
  CHECK(harness.after(29'999) == "");
  CHECK(harness.after(1) ==
        "a: 0/1 nodes are available: 1 rejected due to timeout after waiting 30s at plugin Gang.");
  CHECK(harness.pods_on("n1") == 0);
  harness.set(pod("other"));
  CHECK(harness.after(10'000) == "bind other to n1");
  CHECK(harness.pods_on("n1") == 1);
  harness.set(gang_member("b"));
  CHECK(harness.after(0) == "bind a to n1, bind b to n1");
}

TEST_CASE("reserve and pre_bind: a pod gets a device that no other pod has") {
  Harness harness;
  harness.set(node_with_devices("n1", "2"));
  harness.set(device_user("a"));
  harness.set(device_user("b"));
  harness.set(device_user("c"));
  CHECK(harness.after(0) ==
        "patch a, patch b, c: 0/1 nodes are available: 1 node(s) had no free device. preemption: 0/1 nodes "
        "are available: 1 Preemption is not helpful for scheduling.");
  CHECK(harness.tasks[0].write.body == R"({"metadata":{"uid":"u-a","labels":{"device":"1"}}})");
  CHECK(harness.tasks[1].write.body == R"({"metadata":{"uid":"u-b","labels":{"device":"2"}}})");

  SECTION("it is bound when the API shows its device") {
    harness.answer(true);
    CHECK(harness.after(0) == "");
    PodInfo shown = device_user("a");
    shown.labels["device"] = "1";
    harness.set(shown);
    CHECK(harness.after(0) == "bind a to n1");
  }
  SECTION("the API may show the device before it answers") {
    PodInfo shown = device_user("a");
    shown.labels["device"] = "1";
    harness.set(shown);
    CHECK(harness.after(0) == "");
    harness.answer(true);
    CHECK(harness.after(0) == "bind a to n1");
  }
  SECTION("the request fails: the device is free until the pod is tried again") {
    harness.answer(false);
    CHECK(harness.pods_on("n1") == 1);
    CHECK(harness.after(999) == "");
    CHECK(harness.after(1).starts_with("patch a, c: 0/1 nodes are available: 1 node(s) had no free device."));
  }
  SECTION("the API never shows the device: another pod gets it") {
    harness.answer(true);
    CHECK(harness.after(20'000) ==
          "a: 0/1 nodes are available: 1 rejected due to timeout after waiting 20s at plugin Devices., "
          "patch c");
    CHECK(harness.tasks.back().write.body == R"({"metadata":{"uid":"u-c","labels":{"device":"1"}}})");
  }
  SECTION("it waits longer than it may for an answer: no second request overtakes the first") {
    CHECK(harness.after(100'000) == "");
    harness.answer(true);
    CHECK(harness.after(0).starts_with("a: 0/1 nodes are available: 1 rejected due to timeout"));
  }
  SECTION("it is deleted") {
    harness.framework.remove_pod("ns/a", harness.now);
    harness.answer(true);
    CHECK(harness.after(1'000) == "patch c");
  }
}

TEST_CASE("pre_bind: a pod goes on after the request when its plugin waits for nothing else") {
  Harness harness;
  harness.set(node_with_devices("n1", "1"));
  harness.set(pod("a", "{}", R"({"needs":"device","hasty":"yes"})"));
  CHECK(harness.after(0) == "patch a");
  harness.answer(true);
  CHECK(harness.after(0) == "bind a to n1");
}

TEST_CASE("bind: what happens to a pod while the request is under way") {
  Harness harness;
  harness.set(node("n1"));
  harness.set(pod("a"));
  CHECK(harness.after(0) == "bind a to n1");
  CHECK(harness.tasks[0].write.path == "/api/v1/namespaces/ns/pods/a/binding");
  CHECK(harness.tasks[0].write.body ==
        R"({"apiVersion":"v1","kind":"Binding","metadata":{"name":"a","namespace":"ns","uid":"u-a"},)"
        R"("target":{"apiVersion":"v1","kind":"Node","name":"n1"}})");

  SECTION("nothing") {
    harness.answer(true);
    CHECK(harness.framework.scheduled() == 1);
    harness.set(pod("a"));  // an older version
    CHECK(harness.after(30'000) == "");
    SECTION("the store is restored from a snapshot: the bind is lost") {
      harness.now += 60'000;
      harness.set(pod("a"));
      CHECK(harness.after(0) == "bind a to n1");
    }
  }
  SECTION("it fails, and the next attempt sees the newest version of the pod") {
    harness.set(pod("a", R"({"nodeSelector":{"zone":"b"}})"));
    harness.answer(false);
    CHECK(harness.pods_on("n1") == 0);
    CHECK(harness.after(999) == "");
    CHECK(harness.after(1).starts_with(
        "a: 0/1 nodes are available: 1 node(s) didn't match Pod's node affinity"));
  }
  SECTION("another scheduler has bound it") {
    PodInfo bound = pod("a");
    bound.node_name = "n2";
    harness.set(bound);
    harness.answer(false);
    CHECK(harness.after(1'000'000) == "");
    CHECK(harness.pods_on("n1") == 0);
  }
  SECTION("a new pod with its name is there") {
    PodInfo namesake = pod("a");
    namesake.uid = "another";
    harness.set(namesake);
    CHECK(harness.after(0) == "bind a to n1");
    harness.answer(false);  // the old pod's bind fails
    CHECK(harness.pods_on("n1") == 1);
    harness.answer(true);
    CHECK(harness.after(1'000'000) == "");
  }
}

TEST_CASE("a waiting pod gets another node when its node is deleted") {
  Harness harness;
  harness.set(node("n1"));
  harness.set(gang_member("a"));
  CHECK(harness.after(0) == "");
  harness.set(node("n2"));
  harness.framework.remove_node("n1", harness.now);
  CHECK(harness.after(0) == "");
  CHECK(harness.after(1'000) == "");
  CHECK(harness.pods_on("n2") == 1);
}

}  // namespace coxswain::scheduler::framework_testing
