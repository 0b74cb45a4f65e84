#include "cli/describe.h"

#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"

using namespace coxswain;

namespace {
std::int64_t now() {
  std::int64_t ms = 0;
  REQUIRE(parse_rfc3339("2026-01-02T00:05:00Z", &ms));
  return ms;
}
cli::ServedKind kind_of(const char* name) {
  cli::ServedKind kind;
  kind.version = "v1";
  kind.kind = name;
  return kind;
}
json::Value doc(const char* text) {
  auto parsed = json::parse(text);
  REQUIRE(parsed.ok());
  return *parsed;
}
bool has(const std::string& text, std::string_view part) { return text.find(part) != std::string::npos; }
}  // namespace

TEST_CASE("describe shows no secret") {
  const json::Value secret = doc(R"({"kind":"Secret","metadata":{"name":"s","namespace":"d",
    "annotations":{"a":"b","kubectl.kubernetes.io/last-applied-configuration":"{\"stringData\":{\"p\":\"hunter3\"}}"}},
    "data":{"p":"aHVudGVyMw=="},"stringData":{"q":"hunter4"},"type":"Opaque"})");
  const std::string text = cli::describe_object(kind_of("Secret"), secret, now());
  INFO(text);
  CHECK(has(text, "p: 7 bytes"));
  CHECK(has(text, "Annotations:  a: b\n"));
  for (const char* hidden : {"hunter", "aHVudGVyMw", "last-applied"}) CHECK_FALSE(has(text, hidden));
  // The annotation is hidden for every kind: an operator's object may hold a password, too.
  CHECK_FALSE(has(cli::describe_object(kind_of("ConfigMap"), secret, now()), "last-applied"));
}

TEST_CASE("describe shows everything else, status first, and escapes control characters") {
  const json::Value pod =
      doc(R"({"kind":"Pod","metadata":{"name":"web","creationTimestamp":"2026-01-02T00:00:00Z"},
    "spec":{"nodeName":"n1"},"status":{"message":"a\u001b[2Jb\u009b31m"}})");
  const std::string text = cli::describe_object(kind_of("Pod"), pod, now());
  INFO(text);
  CHECK(has(text, "(5m ago)"));
  CHECK(text.find("Status:") < text.find("Spec:\n  nodeName: n1"));
  CHECK_FALSE(has(text, "\x1b"));
  CHECK_FALSE(has(text, "\xc2\x9b"));
}

TEST_CASE("events: oldest first, one line each") {
  const std::string text = cli::describe_events(
      {doc(R"({"type":"Normal","reason":"B","message":"second","lastTimestamp":"2026-01-02T00:04:00Z","count":3})"),
       doc(R"({"type":"Warning","reason":"A","message":"x\u001b[31m\nfake line","eventTime":"2026-01-02T00:03:00Z"})")},
      now());
  INFO(text);
  CHECK(text.find("Warning") < text.find("second"));
  CHECK(has(text, "x^[[31m\\nfake line"));
  CHECK(has(text, "60s (x3)"));
  CHECK(cli::describe_events({}, now()) == "Events:       <none>\n");
}

TEST_CASE("a node's pods and what they request") {
  const json::Value node = doc(R"({"status":{"allocatable":{"cpu":"2","memory":"1Gi","pods":"110"}}})");
  const json::Value pod = doc(R"({"metadata":{"namespace":"d","name":"web"},"spec":{
    "initContainers":[{"restartPolicy":"Always","resources":{"requests":{"cpu":"100m"}}},
                      {"resources":{"requests":{"cpu":"900m"}}}],
    "containers":[{"resources":{"requests":{"cpu":"250m","memory":"128Mi"},"limits":{"cpu":"1"}}},
                  {"resources":{"requests":{"cpu":"250m"}}}]}})");
  const std::string text = cli::describe_node_pods(node, {pod, pod}, now());
  INFO(text);
  CHECK(has(text, "(2 in total)"));
  CHECK(has(text, "1 (50%)"));                       // the init container plus the sidecar is the peak
  CHECK(has(text, "128Mi (12%)"));                   // the row of one pod
  CHECK(has(text, "cpu                 2 (100%)"));  // the sum of both pods
  CHECK(has(text, "256Mi (25%)"));
  CHECK_FALSE(has(text, "pods  "));
}
