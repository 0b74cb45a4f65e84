#include <catch2/catch.hpp>

#include "libs/registry/admission/test_admission.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

// A later plugin refuses all external addresses for the user of these tests.
bool leaves_servers_alone(const FindObject& find, const json::Value* old, json::Value& service) {
  return !run_admission(Context{}, find, {"", "services", "", old}, service).contains("api-server");
}

}  // namespace

TEST_CASE("a Service may not have the address and port of an api-server") {
  const FindObject find = [](std::string_view, std::string_view, std::string_view, const std::string&) {
    return std::optional(parsed(
        R"({"subsets":[{"addresses":[{"ip":"192.0.2.10"},{"ip":"192.0.2.11"}],"ports":[{"port":6443}]}]})"));
  };
  struct Case {
    const char* address;
    int port;
    bool admitted;
  };
  for (const Case& c : {Case{"192.0.2.11", 6443, false}, Case{"::ffff:192.0.2.11", 6443, false},
                        Case{"192.0.2.11", 80, true}, Case{"192.0.2.12", 6443, true}}) {
    INFO(c.address << " " << c.port);
    json::Value service = parsed(R"({"spec":{"externalIPs":[],"ports":[{"port":1}]}})");
    const json::Value old = service;
    service["spec"]["externalIPs"].push_back(c.address);
    service["spec"]["ports"].as_array()[0].set("port", c.port);
    CHECK(leaves_servers_alone(find, nullptr, service) == c.admitted);
    CHECK(leaves_servers_alone(find, &old, service) == c.admitted);
    CHECK(leaves_servers_alone(find, &service, service));  // an existing conflict may stay
  }
}

TEST_CASE("a Service's address and port are checked together, whichever of them an update changes") {
  const FindObject find = [](std::string_view, std::string_view, std::string_view, const std::string&) {
    return std::optional(parsed(
        R"({"subsets":[{"addresses":[{"ip":"192.0.2.10"}],"ports":[{"port":6443}]},
                       {"addresses":[{"ip":"192.0.2.11"}],"ports":[{"port":6443},{"port":6444}]}]})"));
  };
  struct Case {
    const char* old;  // addresses, then ports
    const char* now;
    bool admitted;
  };
  for (const Case& c : {
           Case{R"(["192.0.2.10"] [80])", R"(["192.0.2.10"] [6443])", false},
           Case{R"(["192.0.2.10"] [80])", R"(["192.0.2.10"] [80,6443])", false},
           Case{R"(["192.0.2.10"] [80])", R"(["192.0.2.10"] [81])", true},
           Case{R"(["192.0.2.10"] [80])", R"(["192.0.2.10"] [6444])", true},  // another server's port
           // An existing Service may drop its conflicts one by one, but may not add any.
           Case{R"(["192.0.2.10","192.0.2.11"] [6443])", R"(["192.0.2.11"] [6443])", true},
           Case{R"(["192.0.2.11"] [6443,80])", R"(["192.0.2.11"] [6443])", true},
           Case{R"(["192.0.2.11"] [6443])", R"(["192.0.2.11"] [6443,6444])", false},
           Case{R"(["192.0.2.11"] [6443])", R"(["192.0.2.11","192.0.2.10"] [6443])", false},
       }) {
    INFO(c.old << " to " << c.now);
    const auto service = [](const std::string& text) {
      json::Value ports = json::Value::array();
      const std::size_t space = text.find(' ');
      const json::Value numbers = parsed(text.substr(space + 1));
      for (const json::Value& port : numbers.as_array())
        ports.push_back(json::Value::object({{"port", port}}));
      json::Value out = parsed(R"({"spec":{}})");
      out["spec"].set("externalIPs", parsed(text.substr(0, space)));
      out["spec"].set("ports", std::move(ports));
      return out;
    };
    const json::Value old = service(c.old);
    json::Value now = service(c.now);
    CHECK(leaves_servers_alone(find, &old, now) == c.admitted);
  }
}
