#include "libs/api/rules/pod_amounts.h"

#include <catch2/catch.hpp>

using namespace coxswain;

TEST_CASE("a pod's amounts come from its containers or from its pod-level resources") {
  struct Row {
    const char* spec;
    const char* requests;  // the expected requests, including overhead
    const char* limits;
  };
  const Row rows[] = {
      {R"({"containers":[{},{}]})", "{}", "{}"},
      {R"({"containers":[{"resources":{"requests":{"cpu":"100m","a/b":1},"limits":{"cpu":"1"}}},
                         {"resources":{"requests":{"cpu":"200m"}}}]})",
       R"({"a/b":"1","cpu":"300m"})", R"({"cpu":"1"})"},
      {R"({"initContainers":[{"restartPolicy":"Always","resources":{"requests":{"memory":"1Gi"}}},
                             {"resources":{"requests":{"memory":"5Gi"}}}],
           "containers":[{"resources":{"requests":{"memory":"2Gi"}}}]})",
       R"({"memory":"6Gi"})", "{}"},
      {R"({"resources":{"requests":{"cpu":"2","a/b":"7"},"limits":{"memory":"1Gi"}},
           "containers":[{"resources":{"requests":{"cpu":"1"},"limits":{"memory":"2Gi"}}}]})",
       R"({"cpu":"2"})", R"({"memory":"1Gi"})"},
      {R"({"resources":{"requests":{"cpu":"0"},"limits":{"cpu":"-1"}},
           "containers":[{"resources":{"requests":{"cpu":"1"},"limits":{"cpu":"2"}}}]})",
       R"({"cpu":"1"})", R"({"cpu":"2"})"},
      {R"({"overhead":{"cpu":"1","memory":"1Gi"},"containers":[{"resources":{"limits":{"cpu":"1"}}}]})",
       R"({"cpu":"1","memory":"1Gi"})", R"({"cpu":"2"})"},
  };
  for (const Row& row : rows) {
    INFO(row.spec);
    const json::Value spec = json::parse(row.spec).value();
    CHECK(json::write(to_json(api::pod_amounts_with_overhead(spec, "requests"))) == row.requests);
    CHECK(json::write(to_json(api::pod_amounts_with_overhead(spec, "limits"))) == row.limits);
  }
  const json::Value spec = json::parse(R"({"overhead":{"cpu":"1"},"containers":[]})").value();
  CHECK(api::pod_amounts(spec, "requests").empty());
}

TEST_CASE("a pod that is being made smaller counts with its old limit") {
  const json::Value spec = json::parse(R"({"resources":{"limits":{"cpu":"1"}},
      "containers":[{"name":"a","resources":{"limits":{"cpu":"1"}}},{"resources":{"limits":{"cpu":"1"}}}]})")
                               .value();
  const std::pair<const char*, const char*> rows[] = {
      {"{}", "1"},
      {R"({"resources":{"limits":{"cpu":"1"}}})", "1"},
      {R"({"resources":{"limits":{"cpu":"8"}}})", "8"},
      {R"({"containerStatuses":[{"name":"a","resources":{"limits":{"cpu":"5"}}}]})", "6"},
  };
  for (const auto& [text, limit] : rows) {
    INFO(text);
    const json::Value status = json::parse(text).value();
    CHECK(api::pod_amounts(spec, "limits", &status)["cpu"].to_string() == limit);
  }
}
