#include "libs/registry/catalogue/catalogue.h"

#include <array>

#include "libs/registry/test_cluster.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

namespace schema = api::schema;

// A kind that is created while the server runs, as a CustomResourceDefinition would: it owns all of its
// memory.
struct ShirtKind {
  const std::string group = "example.com";
  const std::array<schema::Field, 1> spec_fields{{{.name = "color"}}};
  const schema::Type spec{.name = "com.example.v1.ShirtSpec", .fields = spec_fields};
  const std::array<schema::Field, 2> fields{
      {{.name = "metadata",
        .kind = schema::Kind::kStruct,
        .type = schema::find_type("io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta")},
       {.name = "spec", .kind = schema::Kind::kStruct, .type = &spec}}};
  const schema::Type type{.name = "com.example.v1.Shirt", .fields = fields};
  const std::array<std::string_view, 5> verbs{"create", "delete", "get", "list", "patch"};
  const schema::Resource resource{.group = group,
                                  .version = "v1",
                                  .kind = "Shirt",
                                  .list_kind = "ShirtList",
                                  .plural = "shirts",
                                  .singular = "shirt",
                                  .verbs = verbs,
                                  .served = true,
                                  .type = &type};
  const Strategy strategy;
};

std::shared_ptr<const Catalogue> with_shirts() {
  std::vector<CatalogueEntry> entries = Catalogue::built_in()->entries();
  const auto shirts = std::make_shared<const ShirtKind>();
  entries.push_back({&shirts->resource, &shirts->strategy, shirts});
  return std::make_shared<const Catalogue>(std::move(entries));
}

const std::string kPath = "/apis/example.com/v1/namespaces/default/shirts";

}  // namespace

TEST_CASE("a kind that is published while the server runs is served like the others") {
  Cluster cluster;
  CHECK(cluster.send("GET", kPath)->status() == 404);
  CHECK(cluster.send("GET", "/apis/example.com/v1")->status() == 404);
  cluster.registry->catalogue().publish(with_shirts());

  const json::Value resources = cluster.json("GET", "/apis/example.com/v1", 200);
  CHECK(resources.find("resources")->as_array().at(0).get_string("name") == "shirts");
  const std::string red =
      R"({"kind":"Shirt","apiVersion":"example.com/v1","metadata":{"name":"a"},"spec":{"color":"red"}})";
  const json::Value made = cluster.json("POST", kPath, 201, red);
  CHECK_FALSE(made.get_string_path({"metadata", "uid"}).empty());
  const json::Value wrong =
      cluster.json("POST", kPath, 400, R"({"kind":"Shirt","metadata":{"name":"b"},"spec":{"color":5}})");
  CHECK(wrong.get_string("message").contains("color"));
  const json::Value patched = cluster.json("PATCH", kPath + "/a", 200, R"({"spec":{"color":"blue"}})",
                                           "application/merge-patch+json");
  CHECK(patched.get_string_path({"spec", "color"}) == "blue");
  CHECK(cluster.json("GET", kPath, 200).find("items")->as_array().size() == 1);
  cluster.json("DELETE", kPath + "/a", 200);

  cluster.registry->catalogue().publish(Catalogue::built_in());
  CHECK(cluster.send("GET", kPath)->status() == 404);
}

TEST_CASE("a request keeps the catalogue that it began with") {
  CurrentCatalogue current;
  std::shared_ptr<const Catalogue> older = with_shirts();
  current.publish(older);
  const std::shared_ptr<const Catalogue> held = current.get();
  current.publish(Catalogue::built_in());
  older.reset();
  const CatalogueEntry* shirts = held->find("example.com", "v1", "shirts");
  REQUIRE(shirts != nullptr);
  CHECK(shirts->resource->kind == "Shirt");
  CHECK(current.get()->find("example.com", "v1", "shirts") == nullptr);
}

TEST_CASE("kinds are found by group, version and name") {
  const Catalogue& catalogue = *Catalogue::built_in();
  REQUIRE(catalogue.find("", "v1", "pods") != nullptr);
  CHECK(catalogue.find("", "v1", "pods") == catalogue.find_kind("v1", "Pod"));
  CHECK(catalogue.find("events.k8s.io", "v1", "events") == catalogue.find_kind("events.k8s.io/v1", "Event"));
  CHECK(catalogue.find("", "v1", "events") == catalogue.find_kind("v1", "Event"));
  CHECK(catalogue.find("apps", "v1", "pods") == nullptr);
  CHECK(catalogue.find("", "v2", "pods") == nullptr);
  CHECK(catalogue.find_kind("v1", "Deployment") == nullptr);
}
