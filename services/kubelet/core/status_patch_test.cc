#include "services/kubelet/core/status_patch.h"

#include <catch2/catch.hpp>

#include "libs/api/patch/patch.h"

namespace coxswain::kubelet {

TEST_CASE("a status patch replaces the kubelet's fields, and keeps newer conditions of other writers") {
  v1::PodStatus status;
  from_json(*json::parse(R"({"podIPs":[{"ip":"10.0.0.2"}],"conditions":[{"type":"Ready","status":"True"},
    {"type":"gate","status":"False"}]})"),
            status);
  const auto stored = json::parse(R"({"status":{"message":"old","podIPs":[{"ip":"10.0.0.1"}],"conditions":[
    {"type":"gate","status":"True"},{"type":"Ready","status":"False","reason":"Old"},
    {"type":"PodResizePending","status":"True"},{"type":"DisruptionTarget","status":"True"}]}})");
  const auto patched = api::apply_strategic_merge_patch(status_patch("u", status), *stored,
                                                        api::schema::find_type("io.k8s.api.core.v1.Pod"));
  REQUIRE(patched.ok());
  v1::Pod pod;
  from_json(*patched, pod);
  std::string seen = pod.status.message;
  for (const auto& each : pod.status.podIPs) seen += each.ip;
  for (const auto& each : pod.status.conditions) seen += " " + each.type + "=" + each.status + each.reason;
  CHECK(seen == "10.0.0.2 Ready=True gate=True DisruptionTarget=True");
}

}  // namespace coxswain::kubelet
