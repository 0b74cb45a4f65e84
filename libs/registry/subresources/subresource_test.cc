// Tests that discovery is derived from the declarations of the subresources.
#include "libs/registry/subresources/subresource.h"

#include <map>

#include "libs/registry/test_cluster.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

TEST_CASE("every subresource that a kind names has a file, with verbs") {
  for (const api::schema::Resource* resource : Catalogue::built_in()->served()) {
    for (const std::string_view name : resource->subresources) {
      INFO(resource->plural << "/" << name);
      const Subresource* found = find_subresource(resource->plural, name);
      REQUIRE(found != nullptr);
      CHECK_FALSE(found->verbs.empty());
    }
  }
}

TEST_CASE("discovery describes subresources as Kubernetes does") {
  Cluster cluster;
  const std::map<std::string, std::string> expected = {
      {"pods/binding", R"("kind":"Binding","verbs":["create"])"},
      {"pods/ephemeralcontainers", R"("kind":"Pod","verbs":["get","patch","update"])"},
      {"pods/eviction", R"("group":"policy","version":"v1","kind":"Eviction","verbs":["create"])"},
      {"pods/exec", R"("kind":"PodExecOptions","verbs":["create","get"])"},
      {"pods/log", R"("kind":"Pod","verbs":["get"])"},
      {"pods/status", R"("kind":"Pod","verbs":["get","patch","update"])"},
      {"namespaces/finalize", R"("kind":"Namespace","verbs":["update"])"},
      {"deployments/scale",
       R"("group":"autoscaling","version":"v1","kind":"Scale","verbs":["get","patch","update"])"},
  };
  std::size_t found = 0;
  for (const char* path : {"/api/v1", "/apis/apps/v1"}) {
    const json::Value list = cluster.json("GET", path, 200);
    for (const json::Value& entry : list.find("resources")->as_array()) {
      const auto wanted = expected.find(entry.get_string("name"));
      if (wanted == expected.end()) continue;
      ++found;
      const std::string text = json::write(entry);
      INFO(text);
      CHECK(text.ends_with("," + wanted->second + "}"));
    }
  }
  CHECK(found == expected.size());
}

TEST_CASE("a review cannot be shown as a table") {
  Cluster cluster;
  const auto review = [&](const std::string& accept) {
    return cluster.send("POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
                        R"({"spec":{"nonResourceAttributes":{"path":"/","verb":"get"}}})", "application/json",
                        {{"Accept", accept}});
  };
  const std::string table = "application/json;as=Table;v=v1;g=meta.k8s.io";
  CHECK(review(table)->status() == 406);
  CHECK_THAT(review(table + ",application/json")->body(),
             Catch::Contains(R"("kind":"SelfSubjectAccessReview")"));
}

TEST_CASE("the declarations of subresources say which requests are long-running") {
  for (const std::string name : {"attach", "exec", "log", "portforward", "proxy"}) {
    CHECK(is_long_running_name(name));
    CHECK(is_connection_name(name) == (name != "log"));
  }
  for (const char* name : {"", "status", "binding", "unknown"}) CHECK_FALSE(is_long_running_name(name));
}
