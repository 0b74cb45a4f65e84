#include "libs/registry/backends/service_address.h"

#include <cstdint>
#include <string>
#include <catch2/catch.hpp>

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

TEST_CASE("a Service is reached at one of its ready endpoints") {
  const std::string ports =
      R"("ports":[{"name":"dns","port":443,"protocol":"UDP"},{"name":"web","port":443}])";
  const std::string selects = R"({"selector":{"a":"b"},"clusterIP":"10.96.0.9",)" + ports + "}";
  const char* const endpoints =
      R"({"subsets":[{"addresses":[{"ip":"10.0.0.1"}],"ports":[{"name":"other","port":1}]},)"
      R"({"addresses":[{"ip":"10.0.0.2"},{"ip":"fd00::3"}],"notReadyAddresses":[{"ip":"10.0.0.4"}],)"
      R"("ports":[{"name":"web","port":8443}]}]})";
  struct Row {
    std::string spec;
    const char* endpoints;
    std::int64_t port;
    std::uint64_t choice;
    const char* outcome;
  };
  const Row rows[] = {
      {selects, endpoints, 443, 0, "10.0.0.2:8443"},
      {selects, endpoints, 443, 1, "[fd00::3]:8443"},
      {selects, endpoints, 443, 2, "10.0.0.2:8443"},
      {selects, endpoints, 80, 0, R"(no service port 80 found for service "s")"},
      {selects, "{}", 443, 0, R"(no endpoints available for service "s")"},
      {selects, nullptr, 443, 0, R"(no endpoints available for service "s")"},
      {R"({"clusterIP":"10.96.0.9",)" + ports + "}", nullptr, 443, 0, "10.96.0.9:443"},
      {R"({"type":"ExternalName","externalName":"example.com"})", nullptr, 8443, 0, "example.com:8443"},
  };
  for (const Row& row : rows) {
    const json::Value service = json::parse(R"({"metadata":{"name":"s"},"spec":)" + row.spec + "}").value();
    const json::Value listed = json::parse(row.endpoints == nullptr ? "null" : row.endpoints).value();
    const Result<std::string> address =
        address_of_service(service, listed.is_null() ? nullptr : &listed, row.port, row.choice);
    CHECK((address.ok() ? *address : address.error().message) == row.outcome);
  }
}
