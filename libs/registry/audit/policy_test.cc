#include <catch2/catch.hpp>

#include "libs/registry/audit/policy.h"

namespace coxswain::registry {
namespace {

Result<AuditPolicy> policy_with(const std::string& rule) {
  return AuditPolicy::parse("{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{" + rule + "}]}");
}

TEST_CASE("audit rules match as in Kubernetes") {
  const Access requests[] = {
      {.verb = "get", .resource = "pods", .ns = "a", .name = "p"},
      {.verb = "get", .resource = "pods", .subresource = "log", .ns = "b", .name = "q"},
      {.verb = "list", .group = "apps", .resource = "deployments"},
      {.verb = "get", .resource = "secrets", .ns = "a"},
      {.verb = "get", .path = "/healthz/ping"}};
  // The first letter of the level of each request.
  const std::pair<std::string, std::string> rows[] = {
      {"users: [u]", "RRRMM"},
      {"users: [v]", "NNNNN"},
      {"userGroups: [f, g]", "RRRMM"},
      {"userGroups: [f]", "NNNNN"},
      {"verbs: [list]", "NNRNN"},
      {"namespaces: [a]", "RNNMN"},
      {"namespaces: ['']", "NNRNN"},
      {"resources: [{group: apps}]", "NNRNN"},
      {"resources: [{group: '*'}]", "RRRMN"},
      {"resources: [{resources: [pods, secretstores]}]", "RNNNN"},
      {"resources: [{resources: [pods/log]}]", "NRNNN"},
      {"resources: [{resources: ['*/log']}]", "NRNNN"},
      {"resources: [{resources: [pods/*]}]", "RRNNN"},
      {"resources: [{resources: ['*'], resourceNames: [q]}]", "NRNNN"},
      {"nonResourceURLs: [/healthz]", "NNNNN"},
      {"nonResourceURLs: [/healthz*]", "NNNNM"}};
  for (const auto& [conditions, expected] : rows) {
    CAPTURE(conditions);
    const AuditPolicy policy = policy_with("level: Request, " + conditions).value();
    std::string levels;
    for (const Access& access : requests) levels += name_of(policy.decide({"u", {"g"}}, access).level)[0];
    CHECK(levels == expected);
  }
}

TEST_CASE("a mistake in an audit policy is named") {
  const std::pair<std::string, std::string> rows[] = {
      {"level: All", "rules[0]: \"All\" is not one of None"},
      {"level: None, user: [u]", "unknown field \"user\""},
      {"level: None, users: u", "rules[0].users must have the type"},
      {"level: None, omitStages: [End]", "\"End\""},
      {"level: None, namespaces: [a], nonResourceURLs: [/a]", "both"},
      {"level: None, nonResourceURLs: [/*/a]", "only at its end"},
      {"level: None, resources: [{resourceNames: [a]}]", "at least one resource"}};
  for (const auto& [rule, text] : rows) {
    const Result<AuditPolicy> policy = policy_with(rule);
    REQUIRE_FALSE(policy.ok());
    CHECK_THAT(policy.error().message, Catch::Contains(text));
  }
}

}  // namespace
}  // namespace coxswain::registry
