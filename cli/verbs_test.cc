// The pure parts of the verbs. tests/parity compares the verbs as a whole with kubectl.
#include <catch2/catch.hpp>

#include "cli/change.h"
#include "cli/colour.h"
#include "cli/drain_plan.h"
#include "cli/wait_condition.h"
#include "cli/waiting.h"
#include "cli/warnings.h"
#include "libs/api/patch/difference.h"

namespace coxswain::cli {
namespace {

json::Value verb_json(const std::string& text) { return json::parse(text).value(); }

TEST_CASE("a merge patch has only the difference") {
  const char* rows[][3] = {{R"({"a":{"b":1,"c":2}})", R"({"a":{"b":1,"d":3}})", R"({"a":{"c":null,"d":3}})"},
                           {R"({"a":[1,2],"b":1})", R"({"a":[1],"b":1})", R"({"a":[1]})"},
                           {R"({"a":1})", R"({"a":{"b":1}})", R"({"a":{"b":1}})"},
                           {R"({"a":{"b":1}})", R"({"a":{"b":1}})", "{}"}};
  for (const auto& row : rows)
    CHECK(json::write(api::merge_patch_between(verb_json(row[0]), verb_json(row[1]))) == row[2]);
  json::Value odd = verb_json(R"({"metadata":"text"})");
  member_at(odd, {"metadata", "labels"}).set("a", "b");
  CHECK(json::write(odd) == R"({"metadata":{"labels":{"a":"b"}}})");
}

TEST_CASE("the texts of Warning headers") {
  using Texts = std::vector<std::string>;
  CHECK(warning_texts(R"(299 - "a \"b\", c", 299 - "d" "a date")") == Texts{"a \"b\", c", "d"});
  for (const char* other : {R"(110 proxy "stale")", R"(299 - "no end\)", "", "299"})
    CHECK(warning_texts(other).empty());
}

TEST_CASE("timeouts") {
  const std::pair<const char*, std::int64_t> rows[] = {
      {"0", 0},         {"30", 30'000}, {"1.5m", 90'000}, {"1h1s", 3'601'000}, {"250ms", 250},
      {"-1s", kWeekMs}, {"", -1},       {"s", -1},        {"1d", -1},          {"1..2s", -1}};
  for (const auto& [text, ms] : rows) {
    INFO(text);
    CHECK(parse_timeout("--timeout", text).value_or(-1) == ms);
  }
}

TEST_CASE("conditions of wait") {
  const json::Value live =
      verb_json(R"({"metadata":{"generation":2},"status":{"observedGeneration":2,"n":3,"conditions":[
      {"type":"Ready","status":"True"},{"type":"Old","status":"True","observedGeneration":1}]}})");
  const std::pair<const char*, std::string> rows[] = {
      {"condition=ready", "yes"},
      {"condition=Ready=false", "no"},
      {"condition=Old", "no"},
      {"condition=Other=false", "no"},
      {"jsonpath={.status.n}=3", "yes"},
      {"jsonpath=.status.n", "yes"},
      {"jsonpath={.status.m}", "no"},
      {"jsonpath={.status.conditions[5].type}", "no"},
      {R"(jsonpath={.status.conditions[?(@.type=="Ready")].status}='True')", "yes"},
      {"jsonpath={.status.conditions[*].type}=Ready", "error"},
      {"jsonpath={.status}=x", "error"},
      {"jsonpath={.status.n}=", "invalid"},
      {"jsonpath={.a[}", "invalid"},
      {"ready", "invalid"}};
  for (const auto& [text, wanted] : rows) {
    INFO(text);
    const Result<WaitCondition> condition = WaitCondition::parse(text);
    const Result<bool> holds = condition.ok() ? condition->holds_for(live) : false;
    CHECK((!condition.ok() ? "invalid" : !holds.ok() ? "error" : *holds ? "yes" : "no") == wanted);
  }
}

TEST_CASE("a drain removes only the pods that its flags allow") {
  const auto owned = [](const std::string& kind, const std::string& name) {
    return R"("metadata":{"ownerReferences":[{"controller":true,"apiVersion":"apps/v1","kind":")" + kind +
           R"(","name":")" + name + "\"}]}";
  };
  const std::string scratch = R"("spec":{"volumes":[{"emptyDir":{}}]})";
  const struct {
    std::string pod;
    DrainRules rules;
    std::string outcome;
  } rows[] = {
      {owned("ReplicaSet", "a"), {}, "removed"},
      {"", {}, "refused"},
      {"", {.force = true}, "removed"},
      {R"("status":{"phase":"Failed"},)" + scratch, {}, "removed"},
      {scratch, {.force = true}, "refused"},
      {owned("ReplicaSet", "a") + "," + scratch, {.delete_empty_dirs = true}, "removed"},
      {owned("DaemonSet", "there"), {.force = true}, "refused"},
      {owned("DaemonSet", "there"), {.ignore_daemon_sets = true}, "stays"},
      {owned("DaemonSet", "gone"), {.ignore_daemon_sets = true}, "refused"},
      {owned("DaemonSet", "gone"), {.force = true}, "removed"},
      {R"("metadata":{"annotations":{"kubernetes.io/config.mirror":"x"}})", {}, "stays"},
      {R"("metadata":{"deletionTimestamp":"1970-01-01T00:00:00Z"})", {.skip_deleted_after_s = 59}, "stays"},
      {R"("metadata":{"deletionTimestamp":"1970-01-01T00:00:00Z"})",
       {.force = true, .skip_deleted_after_s = 60},
       "removed"},
  };
  for (const auto& row : rows) {
    INFO(row.pod);
    const DrainPlan plan = plan_drain(
        {Item{{}, verb_json("{" + row.pod + "}"), ""}}, row.rules,
        [](const std::string&, const std::string& name) { return name == "there"; }, 60'000);
    CHECK((!plan.refusal.empty() ? "refused" : plan.pods.empty() ? "stays" : "removed") == row.outcome);
  }
}

TEST_CASE("colours mark keys and states, and change no text") {
  std::string& flag = *std::get<std::string*>(colour_argument().target);
  flag = "always";
  const auto marked = [](std::string text) {
    for (std::size_t at = 0; (at = text.find('\x1b')) != std::string::npos;)
      text.replace(at, text.find('m', at) + 1 - at, "|");
    return text;
  };
  CHECK(marked(painted_table("A   B\nx   1/2   Running   2/2\n", true)) ==
        "|A   B|\nx   |1/2|   |Running|   2/2\n");
  CHECK(marked(painted_document("a:\n- b: >\n    c: d\n  'e: f': g\n- 'h: i'\n")) ==
        "|a|:\n- |b|: >\n    c: d\n  |'e: f'|: g\n- 'h: i'\n");
  CHECK(marked(painted_document("{\n  \"a\": {\n    \"b\": 1\n  }\n}")) ==
        "{\n  |\"a\"|: {\n    |\"b\"|: 1\n  }\n}");
  flag = "auto";
}

}  // namespace
}  // namespace coxswain::cli
