#include "libs/registry/write/quota_charge.h"

#include <catch2/catch.hpp>

using namespace coxswain;
using namespace coxswain::registry;

TEST_CASE("a write is charged to a quota, or refused") {
  struct Row {
    const char* why;
    const char* kind;
    const char* before;  // "": a new object
    const char* after;   // "": the object is removed
    bool strict;
    const char* quota;
    const char* expected;  // the new status.used, why it is refused, or "": nothing changes
  };
  const char* const pod = R"({"spec":{"containers":[{"name":"c","resources":{"requests":{"cpu":"500m"}}}]}})";
  const char* const done =
      R"({"spec":{"containers":[{"name":"c","resources":{"requests":{"cpu":"500m"}}}]},"status":{"phase":"Succeeded"}})";
  const char* const quota =
      R"({"metadata":{"name":"q"},"status":{"hard":{"cpu":"1","pods":"2","secrets":"1"},
          "used":{"cpu":"500m","pods":"1","secrets":"0"}}})";
  const char* const full =
      R"({"metadata":{"name":"q"},"status":{"hard":{"cpu":"1","pods":"2","requests.cpu":"8"},
          "used":{"cpu":"750m","pods":"2","requests.cpu":"1"}}})";
  const char* const node_port = R"({"spec":{"type":"NodePort","ports":[{}]}})";
  const char* const cluster_ip = R"({"spec":{"type":"ClusterIP","ports":[{}]}})";
  const char* const ports =
      R"({"metadata":{"name":"q"},"status":{"hard":{"services":"1","services.nodeports":"1"},
          "used":{"services":"1","services.nodeports":"1"}}})";
  const Row rows[] = {
      {"a new pod", "pods", "", pod, true, quota, R"({"cpu":"1","pods":"2","secrets":"0"})"},
      {"no room", "pods", "", pod, true, full,
       "exceeded quota: q, requested: cpu=500m,pods=1, used: cpu=750m,pods=2, limited: cpu=1,pods=2"},
      {"a deletion gives back", "pods", pod, "", false, quota, R"({"cpu":"0","pods":"0","secrets":"0"})"},
      {"so does the end of a pod", "pods", pod, done, false, quota,
       R"({"cpu":"0","pods":"0","secrets":"0"})"},
      {"but only once", "pods", done, "", false, quota, ""},
      {"never less than nothing", "pods", pod, "", false,
       R"({"status":{"hard":{"cpu":"1"},"used":{"cpu":"100m"}}})", R"({"cpu":"0"})"},
      {"a status may exceed the quota", "pods", done, pod, false, full,
       R"({"cpu":"1250m","pods":"3","requests.cpu":"1500m"})"},
      {"a pod without cpu", "pods", "", R"({"spec":{"containers":[{"name":"c"}]}})", true, quota,
       "failed quota: q: must specify cpu for: c"},
      {"not counted yet", "pods", "", pod, true,
       R"({"metadata":{"name":"q"},"status":{"hard":{"pods":"2","cpu":"1"}}})",
       "status unknown for quota: q, resources: cpu,pods"},
      {"a deletion before it is counted", "pods", pod, "", false, R"({"status":{"hard":{"pods":"2"}}})", ""},
      {"not observed yet", "pods", "", pod, true, R"({"spec":{"hard":{"pods":"0"}}})", ""},
      {"another kind", "configmaps", "", "{}", true, quota, ""},
      {"a Service changes its type", "services", cluster_ip, node_port, true, ports,
       "exceeded quota: q, requested: services.nodeports=1, used: services.nodeports=1, limited: "
       "services.nodeports=1"},
      {"before its ports are counted", "services", cluster_ip, node_port, true,
       R"({"metadata":{"name":"q"},"status":{"hard":{"services.nodeports":"1"}}})",
       "status unknown for quota: q, resources: services.nodeports"},
      {"and back", "services", node_port, cluster_ip, true, ports,
       R"({"services":"1","services.nodeports":"0"})"},
      {"a change that uses nothing, in a full quota", "services", node_port, node_port, true, ports, ""},
      {"a pod leaves the scope", "pods", R"({"spec":{}})", R"({"spec":{"activeDeadlineSeconds":5}})", true,
       R"({"spec":{"scopes":["NotTerminating"]},"status":{"hard":{"pods":"5"},"used":{"pods":"3"}}})",
       R"({"pods":"2"})"},
      {"and comes into another one", "pods", R"({"spec":{}})", R"({"spec":{"activeDeadlineSeconds":5}})",
       true,
       R"({"metadata":{"name":"q"},"spec":{"scopes":["Terminating"]},"status":{"hard":{"pods":"3"},"used":{"pods":"3"}}})",
       "exceeded quota: q, requested: pods=1, used: pods=3, limited: pods=3"},
  };
  for (const Row& row : rows) {
    INFO(row.why);
    const auto document = [](const char* text) {
      return *text == '\0' ? json::Value() : json::parse(text).value();
    };
    const json::Value before = document(row.before), after = document(row.after);
    const CountedWrite write({"", row.kind}, before.is_null() ? nullptr : &before,
                             after.is_null() ? nullptr : &after, row.strict, 0);
    const QuotaCharge charge = write.charge(document(row.quota));
    const std::string used = charge.used.is_null() ? "" : json::write(charge.used);
    CHECK(charge.refused + used == row.expected);
  }
}
