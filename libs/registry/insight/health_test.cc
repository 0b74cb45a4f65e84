#include "libs/registry/insight/health.h"

#include <catch2/catch.hpp>

namespace coxswain::registry::insight {

TEST_CASE("health follows from the status") {
  const struct {
    std::string version, kind, members, wanted;
  } cases[] = {
      {"v1", "ConfigMap", R"("data":{})", "none "},
      {"v1", "ConfigMap", R"("metadata":{"deletionTimestamp":"x"})", "progressing Terminating"},
      {"v1", "Pod", R"("status":{"phase":"Pending"})", "progressing Pending"},
      {"v1", "Pod", R"("status":{"phase":"Succeeded"})", "healthy Completed"},
      {"v1", "Pod", R"("status":{"phase":"Failed","reason":"Evicted"})", "failing Evicted"},
      {"v1", "Pod", R"("status":{"phase":"Running"})", "progressing NotReady"},
      {"v1", "Pod", R"("status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}]})",
       "healthy Running"},
      {"v1", "Pod", R"("status":{"conditions":[{"type":"PodScheduled","status":"False"}]})",
       "failing Unschedulable"},
      {"v1", "Pod", R"("status":{"initContainerStatuses":[{"state":{"waiting":{"reason":"ErrImagePull"}}}]})",
       "failing ErrImagePull"},
      {"v1", "Pod",
       R"("status":{"containerStatuses":[{"state":{"waiting":{"reason":"ContainerCreating"}}}]})",
       "progressing Pending"},
      {"v1", "Pod", R"("status":{"containerStatuses":[{"state":{"terminated":{"exitCode":1}}}]})",
       "failing Error"},
      {"v1", "Node", R"("status":{"conditions":[{"type":"Ready","status":"Unknown"}]})", "failing NotReady"},
      {"v1", "PersistentVolumeClaim", R"("status":{"phase":"Lost"})", "failing Lost"},
      {"v1", "Service", R"("spec":{"type":"LoadBalancer"})", "progressing Pending"},
      {"apps/v1", "Deployment", R"("spec":{"replicas":2},"status":{"readyReplicas":1})",
       "progressing NotReady"},
      {"apps/v1", "Deployment", R"("spec":{"replicas":2},"status":{"readyReplicas":2})",
       "progressing Updating"},
      {"apps/v1", "Deployment",
       R"("status":{"conditions":[{"type":"Progressing","status":"False","reason":"Late"}]})",
       "failing Late"},
      {"apps/v1", "Deployment", R"("status":{"replicas":2,"updatedReplicas":1,"readyReplicas":1})",
       "progressing Updating"},
      {"apps/v1", "Deployment", R"("status":{"replicas":1,"updatedReplicas":1,"readyReplicas":1})",
       "healthy Ready"},
      {"apps/v1", "ReplicaSet", R"("spec":{"replicas":2},"status":{"readyReplicas":2})", "healthy Ready"},
      {"apps/v1", "StatefulSet",
       R"("spec":{"updateStrategy":{"type":"OnDelete"}},"status":{"readyReplicas":1})", "healthy Ready"},
      {"batch/v1", "Job", R"("status":{"conditions":[{"type":"Failed","status":"True"}]})", "failing Failed"},
      {"a.io/v1", "Pod", R"("status":{"conditions":[{"type":"Ready","status":"False"}]})",
       "failing NotReady"},
      {"a.io/v1", "Odd", R"("status":{"conditions":[1,{"type":[]}]},"spec":7)", "none "},
  };
  for (const auto& one : cases) {
    INFO(one.kind << " " << one.members);
    const Health health = health_of(*json::parse(R"({"apiVersion":")" + one.version + R"(","kind":")" +
                                                 one.kind + "\"," + one.members + "}"));
    CHECK(std::string(name_of_level(health.level)) + " " + health.reason == one.wanted);
  }
}

}  // namespace coxswain::registry::insight
