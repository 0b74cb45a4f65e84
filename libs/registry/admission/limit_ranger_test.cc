#include "libs/registry/admission/test_admission.h"
#include "libs/registry/test_cluster.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

// Other objects that the plugins look up exist and are empty, except for PriorityClasses.
std::string admit(const std::string& limit_ranges, const WrittenObject& written, json::Value& object) {
  const FindObject find = [&](std::string_view, std::string_view resource, std::string_view,
                              const std::string&) -> std::optional<json::Value> {
    if (resource == "limitranges") return parsed("[" + limit_ranges + "]");
    if (resource == "priorityclasses") return std::nullopt;
    return json::Value::object();
  };
  return run_admission(Context{}, find, written, object);
}

std::string range(const std::string& limits) {
  return R"({"metadata":{"name":"r"},"spec":{"limits":[)" + limits + "]}}";
}

}  // namespace

TEST_CASE("LimitRanger sets missing requests and limits of containers") {
  json::Value pod = parsed(
      R"({"metadata":{"name":"p"},"status":{"qosClass":"BestEffort"},"spec":{
          "containers":[{"name":"a"},{"name":"b","resources":{"requests":{"cpu":"1"},"limits":{"cpu":"2","memory":"1Gi"}}}],
          "initContainers":[{"name":"i","resources":{"requests":{"cpu":"1","memory":"1Mi"}}}]}})");
  const std::string limits = range(
      R"({"type":"Container","defaultRequest":{"memory":"100Mi","cpu":"100m"},"default":{"cpu":"500m"}},
         {"type":"Pod","max":{"cpu":"100"}})");
  REQUIRE(admit(limits, {"", "pods"}, pod).empty());
  CHECK(pod.get_string_path({"metadata", "annotations", "kubernetes.io/limit-ranger"}) ==
        "LimitRanger plugin set: cpu, memory request for container a; cpu limit for container a; "
        "memory request for container b; cpu limit for init container i");
  CHECK(pod.get_string_path({"status", "qosClass"}) == "Burstable");
  const json::Array& containers = pod.find_path({"spec", "containers"})->as_array();
  CHECK(*containers[0].find("resources") ==
        parsed(R"({"requests":{"cpu":"100m","memory":"100Mi"},"limits":{"cpu":"500m"}})"));
  CHECK(*containers[1].find("resources") ==
        parsed(R"({"requests":{"cpu":"1","memory":"100Mi"},"limits":{"cpu":"2","memory":"1Gi"}})"));

  json::Value later = parsed(R"({"metadata":{"name":"p"},"spec":{"containers":[{"name":"a"}]}})");
  const json::Value old = later;
  REQUIRE(admit(limits, {"", "pods", "", &old}, later).empty());
  CHECK(later.find_path({"metadata", "annotations"}) == nullptr);
}

TEST_CASE("LimitRanger refuses pods that violate a LimitRange") {
  struct Row {
    const char* limits;
    const char* resources;  // the resources of the only container
    const char* refused;    // the expected error, or "" if the pod is admitted
  };
  const Row rows[] = {
      {R"({"type":"Container","min":{"cpu":"50m"},"max":{"cpu":"2"}})",
       R"({"requests":{"cpu":"100m"},"limits":{"cpu":"2"}})", ""},
      {R"({"type":"Container","min":{"cpu":"50m"}})", R"({"requests":{"cpu":"40m"}})",
       "minimum cpu usage per Container is 50m, but request is 40m"},
      {R"({"type":"Container","min":{"cpu":"50m"}})", "{}",
       "minimum cpu usage per Container is 50m.  No request is specified"},
      {R"({"type":"Container","min":{"cpu":"50m"}})", R"({"requests":{"cpu":"60m"},"limits":{"cpu":"40m"}})",
       "minimum cpu usage per Container is 50m, but limit is 40m"},
      {R"({"type":"Container","max":{"memory":"1Gi"}})", R"({"limits":{"memory":"2Gi"}})",
       "maximum memory usage per Container is 1Gi, but limit is 2Gi"},
      {R"({"type":"Container","max":{"memory":"1Gi"}})", "{}",
       "maximum memory usage per Container is 1Gi.  No limit is specified"},
      {R"({"type":"Container","maxLimitRequestRatio":{"cpu":"1500m"}})",
       R"({"requests":{"cpu":"1"},"limits":{"cpu":"2"}})",
       "cpu max limit to request ratio per Container is 1500m, but provided ratio is 2.000000"},
      {R"({"type":"Container","maxLimitRequestRatio":{"cpu":"2"}})",
       R"({"requests":{"cpu":"1"},"limits":{"cpu":"2"}})", ""},
      {R"({"type":"Container","maxLimitRequestRatio":{"cpu":"2"}})", R"({"limits":{"cpu":"2"}})",
       "cpu max limit to request ratio per Container is 2, but no request is specified or request is 0"},
      {R"({"type":"Pod","max":{"cpu":"1"}})", R"({"requests":{"cpu":"1"},"limits":{"cpu":"1500m"}})",
       "maximum cpu usage per Pod is 1, but limit is 1500m"},
      {R"({"type":"Container","min":{"cpu":"1","memory":"1Gi"}})", "{}",
       "[minimum cpu usage per Container is 1.  No request is specified, "
       "minimum memory usage per Container is 1Gi.  No request is specified]"},
      {R"({"type":"PersistentVolumeClaim","max":{"storage":"1Gi"}})", "{}", ""},
  };
  for (const Row& row : rows) {
    INFO(row.limits << " " << row.resources);
    json::Value pod = parsed(R"({"metadata":{"name":"p"},"spec":{"containers":[{"name":"c"}]}})");
    pod.find_path({"spec", "containers"})->as_array()[0].set("resources", parsed(row.resources));
    CHECK(admit(range(row.limits), {"", "pods"}, pod) == row.refused);
  }
}

TEST_CASE("LimitRanger limits the storage of PersistentVolumeClaims") {
  const std::string limits =
      range(R"({"type":"PersistentVolumeClaim","min":{"storage":"1Gi"},"max":{"storage":"10Gi"}})");
  for (const auto& [size, refused] :
       {std::pair("5Gi", ""),
        std::pair("1Mi", "minimum storage usage per PersistentVolumeClaim is 1Gi, but request is 1Mi"),
        std::pair("11Gi", "maximum storage usage per PersistentVolumeClaim is 10Gi, but request is 11Gi")}) {
    json::Value claim = parsed(R"({"metadata":{"name":"p"}})");
    claim["spec"]["resources"]["requests"].set("storage", size);
    CHECK(admit(limits, {"", "persistentvolumeclaims"}, claim) == refused);
  }
}

TEST_CASE("LimitRanger limits how much its defaults can enlarge a pod") {
  json::Value pod = parsed(R"({"metadata":{"name":"p"},"spec":{"containers":[]}})");
  for (int i = 0; i < 100; ++i)
    pod.find_path({"spec", "containers"})
        ->push_back(json::Value::object({{"name", "c" + std::to_string(i)}}));
  json::Value item = parsed(R"({"type":"Container"})");
  for (int i = 0; i < 1'000; ++i) item["default"].set("example.com/r" + std::to_string(i), "1");
  json::Value copy = pod;
  CHECK(admit(range(json::write(item)), {"", "pods"}, copy).contains("too many defaults"));
  std::string ranges;
  for (int i = 0; i < 1'000; ++i) {
    ranges += (i == 0 ? "" : ",") +
              range(R"({"type":"Container","default":{"example.com/r)" + std::to_string(i) + R"(":"1"}})");
  }
  CHECK(admit(ranges, {"", "pods"}, pod).contains("too many defaults"));
}

TEST_CASE("a list of a LimitRange has at most 10,000 resources") {
  Cluster cluster;
  const auto create = [&](int resources, int status) {
    std::string amounts;
    for (int i = 0; i < resources; ++i)
      amounts += (i == 0 ? "\"a/r" : ",\"a/r") + std::to_string(i) + "\":\"1\"";
    return cluster.json("POST", "/api/v1/namespaces/default/limitranges", status,
                        range(R"({"type":"Container","max":{)" + amounts + "}}"));
  };
  CHECK(create(10'001, 422).get_string("message").contains("spec.limits[0].max: Too many: 10001"));
  const json::Value stored = create(10'000, 201);
  CHECK(stored.find_path({"spec", "limits"})->as_array().front().find_path({"defaultRequest", "a/r9999"}) !=
        nullptr);
}
