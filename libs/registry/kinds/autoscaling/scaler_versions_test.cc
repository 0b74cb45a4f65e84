#include "libs/registry/kinds/autoscaling/scaler_versions.h"

#include <catch2/catch.hpp>

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

json::Value scaler(const char* spec, const char* status = "{}") {
  json::Value object = json::Value::object({{"apiVersion", "autoscaling/v2"}});
  object.set("metadata", json::Value::object({{"name", "x"}}));
  object.set("spec", json::parse(spec).value());
  object.set("status", json::parse(status).value());
  return object;
}

}  // namespace

TEST_CASE("a scaler that is read and written in autoscaling/v1 loses nothing") {
  const json::Value all[] = {
      scaler(R"({"maxReplicas":5,"metrics":[
        {"type":"Resource","resource":{"name":"cpu","target":{"type":"Utilization","averageUtilization":70}}}]})"),
      scaler(R"({"maxReplicas":5,"metrics":[
        {"type":"Pods","pods":{"metric":{"name":"m","selector":{"matchLabels":{"a":"b"}}},
          "target":{"type":"AverageValue","averageValue":"10"}}},
        {"type":"Object","object":{"describedObject":{"kind":"Service","name":"s"},"metric":{"name":"m"},
          "target":{"type":"Value","value":"1"}}},
        {"type":"External","external":{"metric":{"name":"m"},"target":{"type":"Value","value":"1"}}},
        {"type":"Resource","resource":{"name":"memory","target":{"type":"AverageValue","averageValue":"1Gi"}}},
        {"type":"ContainerResource","containerResource":{"name":"cpu","container":"c",
          "target":{"type":"Utilization","averageUtilization":1}}},
        {"type":"Resource","resource":{"name":"cpu","target":{"type":"Utilization","averageUtilization":70}}}],
        "behavior":{"scaleDown":{"selectPolicy":"Min","policies":[{"type":"Pods","value":4,"periodSeconds":15}]}}})"),
      scaler(R"({"maxReplicas":5,"metrics":[
        {"type":"Resource","resource":{"name":"cpu","target":{"type":"Utilization","averageUtilization":70}}}]})",
             R"({"currentReplicas":2,"desiredReplicas":3,
        "conditions":[{"type":"AbleToScale","status":"True","reason":"R","message":"m",
          "lastTransitionTime":"2026-01-02T03:04:05Z"}],
        "currentMetrics":[
          {"type":"Resource","resource":{"name":"cpu","current":{"averageUtilization":3,"averageValue":"1m"}}}]})"),
  };
  for (const json::Value& object : all) {
    const json::Value v1 = scaler_v1_of(object);
    INFO(json::write(v1));
    CHECK(v1.find("spec")->get_int("targetCPUUtilizationPercentage") == 70);
    CHECK(v1.find_path({"spec", "metrics"}) == nullptr);
    CHECK(v1.find_path({"status", "currentMetrics"}) == nullptr);
    CHECK(scaler_v2_of(v1) == object);
  }
}

TEST_CASE("annotations that do not contain valid metrics are dropped") {
  for (const char* text : {"", "no JSON", "7", R"([1,null,{"type":7}])"}) {
    json::Value object = scaler(R"({"maxReplicas":5})");
    object.set("apiVersion", "autoscaling/v1");
    json::Value& annotations = object["metadata"]["annotations"] = json::Value::object();
    annotations.set("autoscaling.alpha.kubernetes.io/metrics", text);
    annotations.set("autoscaling.alpha.kubernetes.io/behavior", text);
    annotations.set("autoscaling.alpha.kubernetes.io/conditions", text);
    const json::Value stored = scaler_v2_of(object);
    INFO(json::write(stored));
    CHECK(stored.find_path({"metadata", "annotations"}) == nullptr);
    CHECK(stored.find_path({"spec", "behavior"}) == nullptr);
    CHECK(stored.find_path({"status", "conditions"}) == nullptr);
  }
}
