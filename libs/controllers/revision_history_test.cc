#include "libs/controllers/revision_history.h"

#include <catch2/catch.hpp>

#include "libs/client/codec.h"

namespace coxswain::controllers {
namespace {

RevisionPointer revision(std::int64_t number, std::size_t digest) {
  auto out = std::make_shared<RevisionView>();
  out->metadata.name = "r" + std::to_string(number);
  out->revision = number;
  out->digest = digest;
  return out;
}

TEST_CASE("a ControllerRevision has the bytes that clients in Go expect") {
  api::core::v1::PodTemplateSpec pod_template;
  const auto value = json::parse(R"({"spec":{"restartPolicy":"Always","hostNetwork":false,"containers":[
    {"name":"c","image":"i","env":[{"name":"E","valueFrom":{"resourceFieldRef":{"resource":"limits.cpu"}}}]}],
    "securityContext":{}},"metadata":{"labels":{"b":"2","a":"1"},"creationTimestamp":null}})");
  REQUIRE(value.ok());
  api::from_json(*value, pod_template);
  CHECK(
      json::write(template_patch(pod_template)) ==
      R"({"spec":{"template":{"$patch":"replace","metadata":{"labels":{"a":"1","b":"2"}},"spec":{"containers":[)"
      R"({"env":[{"name":"E","valueFrom":{"resourceFieldRef":{"divisor":"0","resource":"limits.cpu"}}}],)"
      R"("image":"i","name":"c","resources":{}}],"restartPolicy":"Always","securityContext":{}}}}})");
}

TEST_CASE("a huge revision is recognized without being decoded, and odd keys do no harm") {
  api::core::v1::PodTemplateSpec pod_template;
  pod_template.spec.nodeSelector = {{"resourceFieldRef", "x"}};
  pod_template.spec.containers.emplace_back().args.assign(5000, "a");
  const std::size_t digest = revision_digest(template_patch(pod_template));
  json::Value object = json::Value::object({{"data", template_patch(pod_template)}});
  RevisionView view;
  from_json(object, view);
  CHECK(view.digest == digest);
  object["data"]["spec"]["template"].set("unknown", 1);  // decoding would drop it
  from_json(object, view);
  CHECK(view.digest != digest);
}

TEST_CASE("a ControllerRevision is recognized even if another client wrote it") {
  api::core::v1::PodTemplateSpec pod_template;
  pod_template.metadata.labels = {{"a", "b"}};
  pod_template.spec.containers.emplace_back().name = "c";
  const std::size_t digest = revision_digest(template_patch(pod_template));
  struct Row {
    const char* data;
    bool same;
  };
  for (
      const Row& row : {
          Row{R"({"spec":{"template":{"$patch":"replace","metadata":{"labels":{"a":"b"}},
                "spec":{"containers":[{"name":"c","resources":{}}]}}}})",
              true},
          Row{R"({"spec":{"template":{"spec":{"containers":[{"resources":{},"name":"c"}]},
                "metadata":{"creationTimestamp":null,"labels":{"a":"b"}},"$patch":"replace"}}})",
              true},
          Row{R"({"spec":{"template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"d"}]}}}})",
              false},
          Row{R"({"spec":{"template":5}})", false},
          Row{R"("text")", false},
          Row{"null", false},
      }) {
    INFO(row.data);
    const auto object = json::parse(std::string(R"({"revision":3,"data":)") + row.data + "}");
    REQUIRE(object.ok());
    const auto view = client::decode<RevisionView>(*object);
    CHECK(view.revision == 3);
    CHECK((view.digest == digest) == row.same);
  }
}

TEST_CASE("the current revision is the newest one") {
  struct Row {
    const char* what;
    std::vector<RevisionPointer> revisions;  // the present template has the digest 7
    const char* current;                     // "" means that a new revision is needed
    std::int64_t number;
  };
  for (const Row& row : {
           Row{"the first one", {}, "", 1},
           Row{"a new template", {revision(1, 1), revision(4, 2)}, "", 5},
           Row{"no change", {revision(1, 1), revision(2, 7)}, "r2", 2},
           Row{"a rollback", {revision(1, 7), revision(2, 1), revision(3, 2)}, "r1", 4},
           Row{"two with the same template", {revision(5, 7), revision(1, 7), revision(2, 1)}, "r5", 3},
       }) {
    INFO(row.what);
    const RevisionPlan plan = plan_revisions(row.revisions, 7);
    CHECK((plan.current ? plan.current->metadata.name : "") == row.current);
    CHECK(plan.number == row.number);
  }
}

TEST_CASE("old revisions are deleted beyond the limit, the oldest ones first") {
  std::vector<RevisionPointer> old;
  for (const int number : {3, 1, 5, 2, 4}) old.push_back(revision(number, 0));
  const auto names = [&](std::int32_t limit, const std::string& used) {
    std::string out;
    for (const auto& surplus :
         surplus_revisions(old, limit, [&](const RevisionView& view) { return view.metadata.name == used; }))
      out += surplus->metadata.name;
    return out;
  };
  CHECK(names(10, "") == "");
  CHECK(names(3, "") == "r1r2");
  CHECK(names(3, "r1") == "r2");
  CHECK(names(0, "r4") == "r1r2r3r5");
  CHECK(names(-1, "") == "");
  for (int number = 6; number <= 150; ++number) old.push_back(revision(number, 0));
  CHECK(surplus_revisions(old, -1, [](const auto&) { return false; }).size() == 50);
  CHECK(surplus_revisions(old, 1'000'000, [](const auto&) { return false; }).size() == 50);
}

}  // namespace
}  // namespace coxswain::controllers
