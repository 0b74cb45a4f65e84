#include "services/controller-manager/controllers/garbage_collector_graph.h"

#include <catch2/catch.hpp>

#include <algorithm>

#include "libs/common/base/cpu_time.h"

namespace coxswain::controllers {
namespace {

using Action = CollectionPlan::Action;

GraphObject object(const std::string& uid, std::vector<std::string> owners = {},
                   const std::string& ns = "ns") {
  GraphObject o;
  o.uid = o.name = uid;
  o.ns = ns;
  for (auto& owner : owners) o.owners.push_back({"apps/v1", "ReplicaSet", owner, owner, false, true});
  return o;
}
bool has(const std::vector<std::string>& list, const std::string& item) {
  return std::ranges::contains(list, item);
}

TEST_CASE("an object is deleted only when its last owner is gone") {
  GarbageGraph graph;
  graph.upsert(object("a"));
  graph.upsert(object("b"));
  CHECK(graph.upsert(object("child", {"a", "b"})).empty());
  CHECK(graph.judge("child", {}).action == Action::kNone);
  CHECK(has(graph.erase("a"), "child"));
  CHECK(graph.judge("child", {}).action == Action::kCheckOwners);  // the server must confirm it
  CHECK(graph.judge("child", {{"a", true}}).action == Action::kNone);
  const auto drop = graph.judge("child", {{"a", false}});
  CHECK(drop.action == Action::kDropOwners);
  CHECK(drop.uids == std::vector<std::string>{"a"});
  graph.erase("b");
  const auto verdict = graph.judge("child", {{"a", false}, {"b", false}});
  CHECK(verdict.action == Action::kDelete);
  CHECK(verdict.policy == "Background");
  CHECK(graph.judge("unknown", {}).action == Action::kNone);
}

TEST_CASE("a dependent that arrives first, or names an owner of another namespace, is judged") {
  GarbageGraph graph;
  CHECK(has(graph.upsert(object("child", {"late"})), "child"));
  graph.upsert(object("late"));
  CHECK(graph.judge("child", {}).action == Action::kNone);
  graph.upsert(object("elsewhere", {}, "other"));
  CHECK(has(graph.upsert(object("stranger", {"elsewhere"})), "stranger"));
  CHECK(graph.judge("stranger", {}).action == Action::kCheckOwners);
  graph.upsert(object("cluster", {}, ""));
  CHECK(graph.upsert(object("inside", {"cluster"})).empty());
}

TEST_CASE("a change that affects neither owners nor deletion triggers no new verdict") {
  GarbageGraph graph;
  auto owner = object("owner", {"owner"});
  owner.deleting = owner.foreground = true;
  graph.upsert(owner);
  graph.upsert(object("child", {"owner"}));
  owner.resource_version = "2";
  CHECK(graph.upsert(owner).empty());
  CHECK(graph.find("owner")->resource_version == "2");
}

TEST_CASE("changes of an owner that waits for its dependents do not list them each time") {
  GarbageGraph graph;
  auto owner = object("owner");
  graph.upsert(owner);
  graph.upsert(object("child", {"owner"}));
  owner.deleting = true;
  for (const bool foreground : {true, false, true}) {
    owner.foreground = foreground;
    CHECK_FALSE(has(graph.upsert(owner), "child"));
  }
  CHECK(has(graph.take_newly_awaited("owner"), "child"));
  owner.owners = object("", {"other"}).owners;
  CHECK_FALSE(has(graph.upsert(owner), "child"));
  CHECK(graph.take_newly_awaited("owner").empty());
}

TEST_CASE("foreground: dependents first, then the owner") {
  GarbageGraph graph;
  graph.upsert(object("owner"));
  graph.upsert(object("child", {"owner"}));
  graph.upsert(object("grandchild", {"child"}));
  auto owner = object("owner");
  owner.deleting = owner.foreground = true;
  CHECK(has(graph.upsert(owner), "owner"));
  CHECK(has(graph.take_newly_awaited("owner"), "child"));
  CHECK(graph.judge("owner", {}).action == Action::kNone);  // blocked
  CHECK(graph.judge("child", {}).action == Action::kDelete);
  CHECK(graph.judge("child", {}).policy == "Foreground");
  CHECK(has(graph.erase("child"), "owner"));
  CHECK(graph.judge("owner", {}).action == Action::kFinishForeground);
  auto loose = object("loose", {"owner"});
  loose.owners[0].block_deletion = false;
  graph.upsert(loose);
  CHECK(graph.judge("owner", {}).action == Action::kFinishForeground);
}

// Applies verdicts until nothing changes, and returns the remaining objects.
std::vector<std::string> settle(GarbageGraph& graph, std::vector<std::string> all) {
  for (bool changed = true; changed;) {
    changed = false;
    for (const std::string& uid : std::vector<std::string>(all)) {
      const GraphObject* found = graph.find(uid);
      if (found == nullptr) continue;
      GraphObject changing = *found;
      const CollectionPlan verdict = graph.judge(uid, {});
      if (verdict.action == Action::kFinishForeground ||
          (verdict.action == Action::kDelete && verdict.policy == "Background")) {
        graph.erase(uid);
        std::erase(all, uid);
        changed = true;
      } else if (verdict.action == Action::kDelete) {
        changing.deleting = changing.foreground = true;
        graph.upsert(changing);
        changed = true;
      }
    }
  }
  return all;
}

TEST_CASE("foreground: an ownership cycle does not block deletion") {
  const auto deleted = [](GraphObject o) {
    o.deleting = o.foreground = true;
    return o;
  };
  GarbageGraph graph;
  graph.upsert(object("a", {"c"}));
  graph.upsert(object("b", {"a"}));
  graph.upsert(object("c", {"b"}));
  SECTION("one is deleted") {
    graph.upsert(deleted(object("a", {"c"})));
    CHECK(settle(graph, {"a", "b", "c"}).empty());
  }
  SECTION("all are deleted at once") {
    graph.upsert(deleted(object("a", {"c"})));
    graph.upsert(deleted(object("b", {"a"})));
    const auto affected = graph.upsert(deleted(object("c", {"b"})));
    CHECK(has(affected, "c"));
    CHECK(graph.judge("c", {}).action == Action::kFinishForeground);
    CHECK(settle(graph, {"a", "b", "c"}).empty());
  }
  SECTION("an object that owns itself") {
    graph.upsert(deleted(object("self", {"self"})));
    CHECK(graph.judge("self", {}).action == Action::kFinishForeground);
  }
  SECTION("what hangs on the circle still goes first") {
    graph.upsert(object("leaf", {"a"}));
    graph.upsert(deleted(object("a", {"c"})));
    graph.upsert(deleted(object("b", {"a"})));
    graph.upsert(deleted(object("c", {"b"})));
    CHECK(graph.judge("a", {}).action == Action::kNone);
    CHECK(settle(graph, {"a", "b", "c", "leaf"}).empty());
  }
}

TEST_CASE("foreground: dependents that do not block an owner do not make it slow to judge") {
  const bool is_foreign = GENERATE(false, true);
  const auto judging_us = [&](int dependents) {
    GarbageGraph graph;
    GraphObject owner = object("owner");
    owner.deleting = owner.foreground = true;
    graph.upsert(owner);
    for (int i = 0; i < dependents; ++i) {
      GraphObject dependent = object(std::to_string(i), {"owner"}, is_foreign ? "elsewhere" : "ns");
      dependent.owners[0].block_deletion = is_foreign;
      graph.upsert(dependent);
    }
    const std::int64_t began_us = thread_cpu_us();
    for (int i = 0; i < 1'000; ++i) REQUIRE(graph.judge("owner", {}).action == Action::kFinishForeground);
    return thread_cpu_us() - began_us;
  };
  CHECK(judging_us(10'000) < 20 * judging_us(1) + 20'000);
}

TEST_CASE("foreground: one blocking reference among several to the same owner blocks it") {
  GarbageGraph graph;
  GraphObject owner = object("owner"), child = object("child", {"owner", "owner"});
  owner.deleting = owner.foreground = true;
  child.owners[GENERATE(0, 1)].block_deletion = false;
  graph.upsert(owner);
  graph.upsert(child);
  CHECK(graph.dependents("owner").size() == 1);
  CHECK(graph.judge("owner", {}).action == Action::kNone);
  child.owners[0].block_deletion = child.owners[1].block_deletion = false;
  CHECK(has(graph.upsert(child), "owner"));
  CHECK(graph.judge("owner", {}).action == Action::kFinishForeground);
}

TEST_CASE("orphan: an object of another namespace is no dependent") {
  GarbageGraph graph;
  GraphObject owner = object("owner");
  owner.deleting = owner.orphan = true;
  graph.upsert(owner);
  graph.upsert(object("near", {"owner"}));
  graph.upsert(object("far", {"owner"}, "elsewhere"));
  CHECK(graph.judge("owner", {}).uids == std::vector<std::string>{"near"});
}

TEST_CASE("orphan: dependents lose their owner reference and are kept") {
  GarbageGraph graph;
  graph.upsert(object("owner"));
  graph.upsert(object("child", {"owner"}));
  auto owner = object("owner");
  owner.deleting = owner.orphan = true;
  CHECK(has(graph.upsert(owner), "owner"));
  const auto verdict = graph.judge("owner", {});
  CHECK(verdict.action == Action::kOrphan);
  CHECK(verdict.uids == std::vector<std::string>{"child"});
  CHECK(graph.judge("child", {}).action == Action::kNone);
  graph.upsert(object("child"));
  CHECK(graph.erase("owner").empty());
  CHECK(graph.dependents("owner").empty());
}

}  // namespace
}  // namespace coxswain::controllers
