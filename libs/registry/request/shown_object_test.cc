#include "libs/registry/request/shown_object.h"

#include <catch2/catch.hpp>

#include "libs/registry/test_cluster.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const std::string kDropParameter = ";drop=metadata.managedFields";

// In protobuf, too, each entry of managedFields has the text "FieldsV1".
bool shows_managers(const std::string& body) { return body.contains("FieldsV1"); }

std::vector<std::string> forms_of_answers(bool is_list) {
  const std::string metadata =
      std::string(";g=meta.k8s.io;v=v1;as=PartialObjectMetadata") + (is_list ? "List" : "");
  return {"application/json",
          "application/yaml",
          "application/vnd.kubernetes.protobuf",
          "application/json" + metadata,
          "application/yaml" + metadata,
          "application/vnd.kubernetes.protobuf" + metadata,
          "application/json;g=meta.k8s.io;v=v1;as=Table"};
}

const std::string kShownMaps = "/api/v1/namespaces/default/configmaps";
const std::string kShownMap = R"({"metadata":{"name":"shown","labels":{"a":"b"}},"data":{"k":"v"}})";

}  // namespace

TEST_CASE("the parameter drop belongs to one alternative of Accept, and unknown fields are ignored") {
  CHECK(negotiate("application/json; drop=metadata.managedFields")->drops_managers);
  CHECK(negotiate("application/json;drop=spec+metadata.managedFields")->drops_managers);
  CHECK_FALSE(negotiate("application/json;drop=spec")->drops_managers);
  CHECK_FALSE(negotiate("text/html;drop=metadata.managedFields,application/json")->drops_managers);
}

TEST_CASE("an object without its managedFields points into the stored text") {
  const std::string head = R"({"kind":"A","metadata":{"resourceVersion":"1")";
  const std::string tail = R"(},"spec":{"managedFields":[{}]}})";
  const http::Chunk stored = http::Chunk::of(head + R"(,"managedFields":[{"manager":"]"}])" + tail);
  std::vector<http::Chunk> out;
  append_shown({.drops_managers = true}, stored, 1, out);
  REQUIRE(out.size() == 2);
  CHECK(out[0].bytes == head.substr(1));
  CHECK(out[1].bytes == tail);
  CHECK(out[0].bytes.data() - stored.bytes.data() == 1);
  CHECK(out[1].owner == stored.owner);
  out.clear();
  append_shown({.drops_managers = true}, http::Chunk::of(head + tail), 0, out);
  REQUIRE(out.size() == 1);
  CHECK(out[0].bytes == head + tail);
}

// Budgets and the queues of watches count only the bytes that are shown.
TEST_CASE("a small object does not keep its large managedFields alive") {
  const std::string head = R"({"kind":"A","metadata":{"resourceVersion":"1")", tail = R"(},"spec":{}})";
  const http::Chunk stored =
      http::Chunk::of(head + R"(,"managedFields":[{"manager":")" + std::string(1'000, 'x') + "\"}]" + tail);
  std::vector<http::Chunk> out;
  append_shown({.drops_managers = true}, stored, 1, out);
  CHECK(stored.owner.use_count() == 1);
  REQUIRE(out.size() == 1);
  CHECK(out[0].bytes == head.substr(1) + tail);
}

TEST_CASE("reads and writes answer without managedFields in every format, if the client asks for that") {
  Cluster cluster;
  cluster.json("POST", kShownMaps, 201, kShownMap);
  const struct {
    std::string method, target, body;
    bool is_list = false;
  } requests[] = {{"GET", "/shown?", ""},
                  {"GET", "?", "", true},
                  {"GET", "?pretty=true&", "", true},
                  {"PUT", "/shown?", kShownMap},
                  {"PUT", "/shown?dryRun=All&", R"({"metadata":{"name":"shown"},"data":{"k":"w"}})"},
                  {"POST", "?dryRun=All&", R"({"metadata":{"name":"shown2"},"data":{"k":"w"}})"},
                  {"DELETE", "?dryRun=All&", "", true}};
  for (const auto& request : requests) {
    for (const std::string& form : forms_of_answers(request.is_list)) {
      if (request.method == "DELETE" && form.ends_with("Table")) continue;
      for (const bool drops : {false, true}) {
        CAPTURE(request.method, request.target, form, drops);
        const auto answer =
            cluster.send(request.method, kShownMaps + request.target + "includeObject=Object", request.body,
                         "application/json", {{"Accept", drops ? form + kDropParameter : form}});
        REQUIRE(answer->status() / 100 == 2);
        CHECK(answer->body().contains("shown"));
        CHECK(shows_managers(answer->body()) == !drops);
      }
    }
  }
  json::Value whole = cluster.json("GET", kShownMaps + "/shown", 200);
  whole["metadata"].erase("managedFields");
  CHECK(cluster.send("GET", kShownMaps + "/shown", "", "", {{"Accept", "*/*" + kDropParameter}})->body() ==
        json::write(whole));
}

TEST_CASE("watches with and without managedFields do not get each other's events") {
  for (const std::string& form : forms_of_answers(false)) {
    Cluster cluster;
    cluster.json("POST", kShownMaps, 201, kShownMap);
    std::shared_ptr<LocalExchange> watches[2];
    const auto wait_for = [&](std::string_view type) {
      for (const auto& watch : watches) {
        watch->wait_body([type](const std::string& all) { return all.contains(type); });
        REQUIRE(watch->body().contains(type));
      }
    };
    CAPTURE(form);
    for (const bool drops : {false, true}) {
      http::Request request =
          make_request("GET", kShownMaps + "?watch=1&includeObject=Object&labelSelector=a");
      request.headers.emplace_back("Accept", drops ? form + kDropParameter : form);
      watches[drops] = std::make_shared<LocalExchange>(std::move(request));
      cluster.registry->handle(watches[drops]);
    }
    wait_for("ADDED");
    cluster.json("PATCH", kShownMaps + "/shown", 200, R"({"data":{"k":"w"}})",
                 "application/merge-patch+json");
    wait_for("MODIFIED");
    cluster.json("PUT", kShownMaps + "/shown", 200, R"({"metadata":{"name":"shown"}})");
    wait_for("DELETED");
    CHECK(shows_managers(watches[0]->body()));
    CHECK_FALSE(shows_managers(watches[1]->body()));
    for (const auto& watch : watches) watch->close();
  }
}
