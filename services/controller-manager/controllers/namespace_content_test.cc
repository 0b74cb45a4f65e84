#include "services/controller-manager/controllers/namespace_content.h"

#include <catch2/catch.hpp>

#include "libs/client/fake_transport.h"

namespace coxswain::controllers {
namespace {

client::ServedKind served(const char* group, const char* kind, const char* plural, bool namespaced = true) {
  return {.group = group, .version = "v1", .kind = kind, .plural = plural, .namespaced = namespaced};
}
const std::vector<client::ServedKind> kServed = {
    served("", "ConfigMap", "configmaps"), served("", "Pod", "pods"),
    served("", "ResourceQuota", "resourcequotas"), served("apps", "Deployment", "deployments"),
    served("", "Node", "nodes", false)};

// One namespace whose objects have a name and maybe a finalizer.
struct Place {
  std::map<std::string, std::map<std::string, std::string>> objects;  // plural -> name -> finalizer
  std::string broken;                                                 // a plural that cannot be listed
  EmptyResources known_empty = {};

  NamespaceContent run_round(client::ApiClient& client, Clock& clock) {
    return empty_namespace(
        client, "ns",
        [] {
          return client::ServedKinds{kServed, {}};
        },
        known_empty, clock);
  }

  Result<http::ClientResponse> answer(const http::ClientRequest& request) {
    const std::string path = request.target.substr(0, request.target.find('?'));
    const std::string rest = path.substr(path.find("/namespaces/ns/") + 15);
    const std::size_t slash = rest.find('/');
    auto& all = objects[rest.substr(0, slash)];
    if (request.method == "DELETE") {
      if (slash == std::string::npos) return client::answer_of(403, "{}");  // deletecollection is forbidden
      const std::string name = rest.substr(slash + 1);
      if (all.at(name).empty()) all.erase(name);
      return client::answer_of(200, "{}");
    }
    if (rest == broken) return client::answer_of(500, "{}");
    json::Value items = json::Value::array();
    for (const auto& [name, finalizer] : all) {
      json::Value item = json::Value::object();
      item["metadata"].set("name", name);
      if (!finalizer.empty()) item["metadata"].set("finalizers", json::Value::array({finalizer}));
      items.push_back(std::move(item));
    }
    json::Value list = json::Value::object();
    list["metadata"] = json::Value::object({{"resourceVersion", "1"}});
    list.set("items", std::move(items));
    return client::answer_of(200, json::write(list));
  }
};

ManualClock stopped;  // the clock stands still, so a round never runs out of time

TEST_CASE("a namespace's pods are deleted first, and its other objects once the pods are gone") {
  Place place{{{"configmaps", {{"settings", ""}}}, {"pods", {{"held", "x.io/hold"}, {"free", ""}}}}, ""};
  client::ApiClient client(
      std::make_shared<client::FakeTransport>([&](const auto& request) { return place.answer(request); }),
      {});
  NamespaceContent content = place.run_round(client, stopped);
  CHECK(content.remaining == std::map<std::string, int>{{"pods.", 1}});
  CHECK(content.finalizers == std::map<std::string, int>{{"x.io/hold", 1}});
  CHECK(place.objects["configmaps"].size() == 1);
  place.objects["pods"]["held"].clear();  // remove the pod's finalizer
  content = place.run_round(client, stopped);
  CHECK(content.empty());
  CHECK(place.objects["pods"].empty());
  CHECK(place.objects["configmaps"].empty());
}

TEST_CASE("a namespace keeps its quotas until its other objects are gone") {
  Place place{{{"resourcequotas", {{"quota", ""}}}, {"deployments", {{"held", "x.io/hold"}}}}, ""};
  client::ApiClient client(
      std::make_shared<client::FakeTransport>([&](const auto& request) { return place.answer(request); }),
      {});
  CHECK_FALSE(place.run_round(client, stopped).empty());
  CHECK(place.objects["resourcequotas"].size() == 1);
  place.objects["deployments"].clear();
  CHECK(place.run_round(client, stopped).empty());
  CHECK(place.objects["resourcequotas"].empty());
}

TEST_CASE("only a limited number of finalizers is recorded for a namespace") {
  Place place;
  for (int i = 0; i < 1'000; ++i)
    place.objects["pods"]["p" + std::to_string(i)] = "x.io/" + std::to_string(i % 500);
  client::ApiClient client(
      std::make_shared<client::FakeTransport>([&](const auto& request) { return place.answer(request); }),
      {});
  const NamespaceContent content = place.run_round(client, stopped);
  CHECK(content.remaining == std::map<std::string, int>{{"pods.", 1'000}});
  CHECK(content.finalizers.size() == NamespaceContent::kMaxFinalizers);
  CHECK(content.finalizers.at("x.io/0") == 2);
  CHECK(content.more_finalizers);
}

TEST_CASE("while it is unknown whether pods are left, nothing else is deleted") {
  Place place{{{"configmaps", {{"settings", ""}}}}, "pods"};
  client::ApiClient client(
      std::make_shared<client::FakeTransport>([&](const auto& request) { return place.answer(request); }),
      {});
  const NamespaceContent content = place.run_round(client, stopped);
  CHECK(content.failures.size() == 1);
  CHECK(place.objects["configmaps"].size() == 1);
}

TEST_CASE("a namespace with very many objects is emptied in several turns") {
  Place place;
  for (int i = 0; i < 100; ++i) place.objects["pods"]["p" + std::to_string(i)] = "";
  ManualClock clock;
  client::ApiClient client(std::make_shared<client::FakeTransport>([&](const auto& request) {
                             clock.advance_ms(10);
                             return place.answer(request);
                           }),
                           {});
  NamespaceContent content = place.run_round(client, clock);
  CHECK(content.unfinished);
  CHECK_FALSE(content.empty());
  CHECK(place.objects["pods"].size() > 50);
  int turns = 1;
  for (; content.unfinished; ++turns) content = place.run_round(client, clock);
  CHECK(turns < 20);
  CHECK(content.empty());
  CHECK(place.objects["pods"].empty());
}

TEST_CASE("a namespace is emptied even if listing its objects is slow") {
  Place place;
  place.objects["pods"]["a"] = "x.io/hold";
  for (int i = 0; i < 20; ++i) place.objects["pods"]["p" + std::to_string(i)] = "";
  ManualClock clock;
  client::ApiClient client(std::make_shared<client::FakeTransport>([&](const auto& request) {
                             clock.advance_ms(request.method == "GET" ? 1'000 : 30);
                             return place.answer(request);
                           }),
                           {});
  for (int turns = 0; turns < 10; ++turns) place.run_round(client, clock);
  CHECK(place.objects["pods"].size() == 1);
}

}  // namespace
}  // namespace coxswain::controllers
