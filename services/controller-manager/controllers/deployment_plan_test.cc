#include "services/controller-manager/controllers/deployment_plan.h"

#include <catch2/catch.hpp>

#include "libs/controllers/conditions.h"
#include "services/controller-manager/controllers/deployment_template_digests.h"

namespace coxswain::controllers {
namespace {

constexpr std::int64_t kNow = 1'700'000'000'000;

Deployment deployment(int replicas) {
  Deployment d;
  d.metadata.name = "d";
  d.metadata.uid = "du";
  d.metadata.generation = 1;
  d.spec.replicas = replicas;
  d.spec.selector.emplace().matchLabels = {{"a", "b"}};
  d.spec.template_.metadata.labels = {{"a", "b"}};
  d.spec.template_.spec.containers.resize(1);
  d.spec.template_.spec.containers[0].image = "new";
  return d;
}
ReplicaSet set_of(const Deployment& d, const std::string& name, const std::string& image, int size,
                  int available) {
  ReplicaSet set;
  set.metadata.name = name;
  set.metadata.creationTimestamp = {kNow - (image == "new" ? 1000 : 5000)};
  set.metadata.annotations[std::string(kRevisionAnnotation)] = image == "new" ? "2" : "1";
  set.metadata.annotations[std::string(kDesiredAnnotation)] = std::to_string(*d.spec.replicas);
  set.metadata.annotations[std::string(kMaxAnnotation)] =
      std::to_string(*d.spec.replicas + rolling_limits(d).surge);
  set.spec.replicas = size;
  set.spec.template_ = d.spec.template_;
  set.spec.template_.metadata.labels[std::string(kHashLabel)] = name;
  set.spec.template_.spec.containers[0].image = image;
  set.status.replicas = size;
  set.status.readyReplicas = set.status.availableReplicas = available;
  return set;
}
const api::apps::v1::DeploymentCondition* progressing(const DeploymentPlan& plan) {
  for (const auto& c : plan.status.conditions) {
    if (c.type == "Progressing") return &c;
  }
  return nullptr;
}

TEST_CASE("rolling limits: surge rounds up, unavailable down, never both zero") {
  Deployment d = deployment(10);
  CHECK(rolling_limits(d).surge == 3);
  CHECK(rolling_limits(d).unavailable == 2);
  d.spec.strategy.rollingUpdate.emplace();
  d.spec.strategy.rollingUpdate->maxSurge = api::IntOrString::of(0);
  d.spec.strategy.rollingUpdate->maxUnavailable = api::IntOrString::of(std::string("1%"));
  CHECK(rolling_limits(d).unavailable == 1);
}

TEST_CASE("deployment: first rollout, recreate, pause, deadline, history, proportional scaling") {
  Deployment d = deployment(3);
  auto plan = plan_deployment(d, {}, false, kNow);
  REQUIRE(plan.create);
  CHECK(*plan.create->spec.replicas == 3);
  CHECK(plan.revision == "1");
  CHECK(progressing(plan)->reason == "NewReplicaSetCreated");
  const auto hash = plan.create->metadata.labels.at(std::string(kHashLabel));
  CHECK(plan.create->metadata.name == "d-" + hash);
  CHECK(plan.create->spec.selector->matchLabels.at(std::string(kHashLabel)) == hash);
  CHECK(template_hash(d.spec.template_, 1) != hash);

  SECTION("Recreate: old pods go first, and the new set waits for the last") {
    d.spec.strategy.type = "Recreate";
    plan = plan_deployment(d, {set_of(d, "old", "old", 3, 3)}, true, kNow);
    REQUIRE(plan.changes.size() == 1);
    CHECK(plan.changes[0].replicas == 0);
    CHECK_FALSE(plan.create);
    CHECK_FALSE(plan_deployment(d, {set_of(d, "old", "old", 0, 0)}, true, kNow).create);
    CHECK(*plan_deployment(d, {set_of(d, "old", "old", 0, 0)}, false, kNow).create->spec.replicas == 3);
  }
  SECTION("paused: no rollout, but a new size is applied") {
    d.spec.paused = true;
    auto old = set_of(d, "old", "old", 3, 3);
    plan = plan_deployment(d, {old}, false, kNow);
    CHECK_FALSE(plan.create);
    CHECK(plan.changes.empty());
    CHECK(progressing(plan)->reason == "DeploymentPaused");
    d.spec.replicas = 5;
    plan = plan_deployment(d, {old}, false, kNow);
    REQUIRE(plan.changes.size() == 1);
    CHECK(plan.changes[0].replicas == 5);
  }
  SECTION("the progress deadline strikes once, and says so") {
    d.spec.progressDeadlineSeconds = 60;
    auto fresh = set_of(d, "new", "new", 3, 0);
    d.status = plan_deployment(d, {fresh}, false, kNow).status;
    plan = plan_deployment(d, {fresh}, false, kNow + 30'000);
    CHECK(progressing(plan)->status == "True");
    CHECK(plan.recheck_ms == 31'000);
    plan = plan_deployment(d, {fresh}, false, kNow + 60'000);
    CHECK(progressing(plan)->status == "False");
    CHECK(progressing(plan)->reason == "ProgressDeadlineExceeded");
    d.status = plan.status;
    fresh.status.availableReplicas = fresh.status.readyReplicas = 3;
    CHECK(progressing(plan_deployment(d, {fresh}, false, kNow + 90'000))->reason == "NewReplicaSetAvailable");
  }
  SECTION("a ReplicaSet that cannot create its pods says why at the Deployment") {
    auto old = set_of(d, "old", "old", 3, 3), fresh = set_of(d, "new", "new", 1, 0);
    const auto failure = [](const DeploymentPlan& p) {
      const auto* found = find_condition(p.status.conditions, "ReplicaFailure");
      return found == nullptr ? "" : found->status + " " + found->reason + ": " + found->message;
    };
    CHECK(failure(plan_deployment(d, {old, fresh}, false, kNow)).empty());
    old.status.conditions = {{"ReplicaFailure", "True", {}, "FailedCreate", "no quota"}};
    CHECK(failure(plan_deployment(d, {old, fresh}, false, kNow)) == "True FailedCreate: no quota");
    fresh.status.conditions = {{"ReplicaFailure", "True", {}, "FailedCreate", "no such account"}};
    plan = plan_deployment(d, {old, fresh}, false, kNow);
    CHECK(failure(plan) == "True FailedCreate: no such account");
    d.status = plan.status;
    old.status.conditions = fresh.status.conditions = {};
    CHECK(failure(plan_deployment(d, {old, fresh}, false, kNow)).empty());
  }
  SECTION("history: the oldest empty sets beyond the limit go") {
    d.spec.revisionHistoryLimit = 1;
    auto a = set_of(d, "a", "a", 0, 0), b = set_of(d, "b", "b", 0, 0);
    b.metadata.annotations[std::string(kRevisionAnnotation)] = "2";
    auto fresh = set_of(d, "new", "new", 3, 3);
    fresh.metadata.annotations[std::string(kRevisionAnnotation)] = "3";
    CHECK(plan_deployment(d, {b, a, fresh}, false, kNow).remove == std::vector<std::string>{"a"});
  }
  SECTION("history: never more than a hundred sets, also while a rollout is not complete") {
    d.spec.revisionHistoryLimit = 1'000'000'000;
    for (const int available : {3, 0}) {
      std::vector<ReplicaSet> sets{set_of(d, "new", "new", 3, available)};
      for (int i = 0; i < 150; ++i) {
        sets.push_back(set_of(d, "old" + std::to_string(i), "old", 0, 0));
        sets.back().metadata.annotations[std::string(kRevisionAnnotation)] = std::to_string(i + 1);
      }
      sets[0].metadata.annotations[std::string(kRevisionAnnotation)] = "151";
      const auto removed = plan_deployment(d, sets, false, kNow).remove;
      REQUIRE(removed.size() == 50);
      CHECK(removed.front() == "old0");
      CHECK(removed.back() == "old49");
    }
  }
  SECTION("a new size in the middle of a rollout is shared out") {
    d = deployment(10);
    auto old = set_of(d, "old", "old", 8, 8), fresh = set_of(d, "new", "new", 5, 1);
    d.spec.replicas = 20;
    plan = plan_deployment(d, {old, fresh}, false, kNow);
    int total = 0;
    for (const auto& change : plan.changes) {
      total += change.replicas;
      CHECK(change.replicas > change.from);
    }
    CHECK(plan.changes.size() == 2);
    CHECK(total == 25);
  }
}

// `kubectl rollout undo` writes the template of the old ReplicaSet in Go's encoding.
TEST_CASE("a rollback finds its ReplicaSet even if the client has added divisors of 0") {
  Deployment d = deployment(3);
  api::core::v1::EnvVar variable;
  variable.name = "CPU";
  variable.valueFrom.emplace().resourceFieldRef.emplace().resource = "limits.cpu";
  d.spec.template_.spec.containers[0].env = {variable};
  const ReplicaSet before = set_of(d, "a", "new", 3, 3);
  auto& divisor = d.spec.template_.spec.containers[0].env[0].valueFrom->resourceFieldRef->divisor;
  divisor = "0";
  CHECK_FALSE(plan_deployment(d, {before}, false, kNow).create);
  divisor = "1m";
  CHECK(plan_deployment(d, {before}, false, kNow).create);
}

// A release that did not ignore these divisors created a second ReplicaSet at a rollback.
TEST_CASE("if two ReplicaSets have the same template, the ReplicaSet with running pods stays current") {
  const Deployment d = deployment(3);
  ReplicaSet first = set_of(d, "first", "new", 0, 0), second = set_of(d, "second", "new", 3, 3);
  first.metadata.creationTimestamp = {kNow - 9000};
  second.metadata.annotations[std::string(kRevisionAnnotation)] = "3";
  for (const auto& sets : {std::vector{first, second}, std::vector{second, first}}) {
    const DeploymentPlan plan = plan_deployment(d, sets, false, kNow);
    CHECK_FALSE(plan.create);
    CHECK(plan.changes.empty());
    CHECK(plan.revision == "3");
  }
}

TEST_CASE("the template of a ReplicaSet is read once, and compared without its hash label") {
  const Deployment d = deployment(1);
  const auto same = std::make_shared<ReplicaSet>(set_of(d, "a", "new", 1, 1));
  const auto other = std::make_shared<ReplicaSet>(set_of(d, "b", "old", 1, 1));
  same->metadata.uid = "a";
  other->metadata.uid = "b";
  const std::size_t wanted = template_digest(d.spec.template_);
  TemplateDigests digests;
  CHECK(digests.of(same, 2) == wanted);
  CHECK(digests.of(other, 2) != wanted);
  same->spec.template_.spec.containers[0].image = "changed";  // real cached objects never change
  CHECK(digests.of(same, 2) == wanted);
  CHECK(digests.of(std::make_shared<ReplicaSet>(*same), 2) != wanted);  // a new version
  for (int i = 0; i < 100; ++i) {
    same->metadata.uid = std::to_string(i);
    digests.of(std::make_shared<ReplicaSet>(*same), 2);
    CHECK(digests.size() <= 5);
  }
}

TEST_CASE("a pause does not count for the progress deadline") {
  Deployment d = deployment(4);
  const std::vector<ReplicaSet> sets = {set_of(d, "old", "old", 3, 3), set_of(d, "new", "new", 2, 0)};
  d.spec.paused = true;
  d.status = plan_deployment(d, sets, false, kNow).status;
  d.spec.paused = false;
  CHECK(progressing(plan_deployment(d, sets, false, kNow + 3'600'000))->status == "True");
}

}  // namespace
}  // namespace coxswain::controllers
