#include "libs/api/rules/qos.h"

#include <catch2/catch.hpp>

#include "api/types/core_v1.h"

using namespace coxswain;
using namespace coxswain::api;

TEST_CASE("the quality of service class follows from cpu and memory") {
  const std::string both = R"({"cpu":"1","memory":"1Gi"})";
  const std::string equal = R"({"resources":{"requests":)" + both + R"(,"limits":)" + both + "}}";
  struct Row {
    std::string containers;
    std::string_view name;
  };
  for (const Row& row : {
           Row{"{}", "BestEffort"},
           Row{R"({"resources":{"requests":{"cpu":"0","example.com/gpu":"1"}}})", "BestEffort"},
           Row{R"({"resources":{"requests":{"cpu":"1"}}})", "Burstable"},
           Row{R"({"resources":{"limits":{"cpu":"1"}}})", "Burstable"},
           Row{equal, "Guaranteed"},
           Row{equal + ",{}", "Burstable"},
           Row{R"({"resources":{"limits":)" + both + "}}", "Guaranteed"},  // requests default to the limits
           Row{R"({"resources":{"requests":{"cpu":"0"},"limits":)" + both + "}}", "Burstable"},
           Row{R"({"resources":{"requests":{"cpu":"500m"},"limits":)" + both + "}}", "Burstable"},
           // Quantities are compared as numbers, not as text.
           Row{R"({"resources":{"requests":{"cpu":"1000m","memory":"1024Mi"},"limits":)" + both + "}}",
               "Guaranteed"},
       }) {
    INFO(row.containers);
    for (const char* list : {"containers", "initContainers"}) {
      const auto spec = json::parse(std::string("{\"") + list + "\":[" + row.containers + "]}");
      REQUIRE(spec.ok());
      core::v1::PodSpec typed;
      from_json(*spec, typed);
      CHECK(qos_class(*spec) == row.name);
      CHECK(qos_class(typed) == row.name);
    }
  }
}
