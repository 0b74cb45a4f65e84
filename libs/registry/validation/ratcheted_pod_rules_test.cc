#include "libs/registry/validation/ratcheted_pod_rules.h"

#include <catch2/catch.hpp>

namespace coxswain::registry {
namespace {

std::size_t ratcheted_errors(const std::string& old_spec, const std::string& spec) {
  const auto old = json::parse(R"({"spec":{"template":{"spec":)" + old_spec + "}}}");
  const auto object = json::parse(R"({"spec":{"template":{"spec":)" + spec + "}}}");
  REQUIRE((old.ok() && object.ok()));
  api::StatusCauses causes;
  FieldErrors errors(causes);
  Warnings warnings;
  validate_ratcheted_pod_rules("Deployment", &*old, *object, errors, warnings);
  return errors.count();
}

TEST_CASE("a stored workload that breaks a ratcheted rule can be updated") {
  const std::string bad = R"({"os":{"name":"windows"},"hostPID":true})";
  CHECK(ratcheted_errors("{}", bad) == 1);
  CHECK(ratcheted_errors(bad, bad) == 0);
}

TEST_CASE("a stored ambiguous address may stay, but no other one may be added") {
  const std::string one = R"({"hostAliases":[{"ip":"::ffff:1.2.3.4"}]})";
  CHECK(ratcheted_errors("{}", one) == 1);
  CHECK(ratcheted_errors(one, one) == 0);
  CHECK(ratcheted_errors(one, R"({"hostAliases":[{"ip":"::ffff:1.2.3.5"},{"ip":"::ffff:1.2.3.4"}]})") == 1);
}

TEST_CASE("the paths of a podCertificate are unique and stay in their volume") {
  const auto errors_of = [](const std::string& certificate) {
    return ratcheted_errors("{}", R"({"volumes":[{"projected":{"sources":[{"podCertificate":)" + certificate +
                                      R"(},{"secret":{"items":[{"path":"taken"}]}}]}}]})");
  };
  CHECK(errors_of(R"({"keyPath":"a","certificateChainPath":"b"})") == 0);
  for (const char* bad : {"{}", R"({"keyPath":"/a"})", R"({"credentialBundlePath":"a/../../b"})",
                          R"({"keyPath":"taken"})", R"({"keyPath":"a","certificateChainPath":"a"})"}) {
    CAPTURE(bad);
    CHECK(errors_of(bad) == 1);
  }
}

}  // namespace
}  // namespace coxswain::registry
