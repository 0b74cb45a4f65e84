#include "cli/discovery.h"

#include <catch2/catch.hpp>

using namespace coxswain;

namespace {
cli::Discovery sample() {
  const char* core = R"({"items":[{"metadata":{"name":""},"versions":[{"version":"v1","resources":[
    {"resource":"pods","singularResource":"pod","scope":"Namespaced","shortNames":["po"],"categories":["all"],
     "responseKind":{"kind":"Pod"},"verbs":["get","list"]},
    {"resource":"nodes","singularResource":"node","scope":"Cluster","shortNames":["no"],
     "responseKind":{"kind":"Node"},"verbs":["get","list"]}]}]}]})";
  const char* groups = R"({"items":[{"metadata":{"name":"apps"},"versions":[{"version":"v1","resources":[
    {"resource":"deployments","singularResource":"deployment","scope":"Namespaced","shortNames":["deploy"],
     "categories":["all"],"responseKind":{"kind":"Deployment"},"verbs":["list"]}]}]}]})";
  client::ServedKinds served;
  for (const char* document : {core, groups}) served.add(*json::parse(document));
  return cli::Discovery(std::move(served.kinds));
}
}  // namespace

TEST_CASE("kinds are found by every name") {
  const cli::Discovery discovery = sample();
  for (const char* name : {"deployments", "deployment", "deploy", "Deployment", "deployments.apps",
                           "deploy.apps", "deployments.v1.apps"}) {
    INFO(name);
    REQUIRE(discovery.find(name) != nullptr);
    CHECK(discovery.find(name)->kind == "Deployment");
  }
  CHECK(discovery.find("pods.v1") != nullptr);
  CHECK(discovery.find("pods.apps") == nullptr);
  CHECK(discovery.find("nothing") == nullptr);
  CHECK(discovery.find_kind("apps/v1", "Deployment")->qualified_singular() == "deployment.apps");
  CHECK(discovery.category("all").size() == 2);
}

TEST_CASE("a mistyped kind gets a suggestion if a similar kind exists") {
  const cli::Discovery discovery = sample();
  const auto message = [&](const char* name) {
    return cli::parse_targets(discovery, "d", {name}).error().message;
  };
  CHECK(message("pdos").contains("did you mean \"pods\"?"));
  CHECK(message("deploymnet/web").contains("did you mean \"deployment\"?"));
  CHECK(message("Depoyments").contains("did you mean \"deployments\"?"));
  for (const char* far : {"zz", "certificates", ""}) {
    INFO(far);
    CHECK(!message(far).contains("did you mean"));
  }
}

TEST_CASE("the server says why it lacks a kind of Kubernetes") {
  cli::Discovery discovery = sample();
  std::string asked;
  discovery.set_ask([&](const std::string& path) {
    asked = path;
    return "the server could not find the requested resource: " + std::string("not built yet");
  });
  for (const char* name :
       {"validatingadmissionpolicies", "validatingadmissionpolicy", "ValidatingAdmissionPolicy",
        "validatingadmissionpolicies.admissionregistration.k8s.io", "validatingadmissionpolicy/a"}) {
    INFO(name);
    CHECK(cli::parse_targets(discovery, "d", {name}).error().message.ends_with(": not built yet"));
    CHECK(asked == "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies");
  }
  CHECK(discovery.why_missing("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicy") ==
        "not built yet");
  asked.clear();
  CHECK(discovery.why_missing("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolice").empty());
  CHECK(cli::parse_targets(discovery, "d", {"validatingadmissionpolices"})
            .error()
            .message.contains("api-resources"));
  CHECK(asked.empty());
  discovery.set_ask([](const std::string&) { return "the server could not find the requested resource"; });
  CHECK(cli::parse_targets(discovery, "d", {"validatingadmissionpolicies"})
            .error()
            .message.contains("api-resources"));
}

TEST_CASE("command-line targets are parsed into object references") {
  const cli::Discovery discovery = sample();
  CHECK(cli::parse_targets(discovery, "d", {"pods"})->size() == 1);
  CHECK(cli::parse_targets(discovery, "d", {"po,deploy"})->size() == 2);
  CHECK(cli::parse_targets(discovery, "d", {"all"})->size() == 2);
  CHECK(cli::parse_targets(discovery, "d", {"pod", "a", "b"})->at(1).name == "b");
  CHECK(cli::parse_targets(discovery, "d", {"pod/a", "deploy/b"})->at(1).kind->kind == "Deployment");
  for (const std::vector<std::string>& bad :
       std::vector<std::vector<std::string>>{{}, {"x"}, {"pod/a", "b"}, {"pod/"}, {"x/a"}}) {
    CHECK_FALSE(cli::parse_targets(discovery, "d", bad).ok());
  }
}
