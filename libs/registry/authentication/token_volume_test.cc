#include "libs/registry/authentication/token_volume.h"

#include <catch2/catch.hpp>

#include "libs/registry/documents/schema_walk.h"
#include "libs/registry/validation/pod_parts.h"

namespace coxswain::registry {
namespace {

TEST_CASE("the token volume passes the checks that are skipped for it") {
  api::StatusCauses causes;
  FieldErrors errors(causes);
  check_schema(*api::schema::find_type("io.k8s.api.core.v1.ProjectedVolumeSource"), token_volume_source(),
               causes);
  validate_volume_source("projected", token_volume_source(), "projected", errors);
  CHECK(causes.empty());
}

TEST_CASE("a volume that only resembles the token volume is checked") {
  json::Value volume = json::Value::object({{"name", "v"}, {"projected", token_volume_source()}});
  SECTION("a second source") { volume.set("hostPath", json::Value::object({{"path", "/"}})); }
  SECTION("another mode") { volume["projected"].set("defaultMode", 04755); }
  api::StatusCauses causes;
  FieldErrors errors(causes);
  validate_volumes({&volume}, "spec", "pod", errors);
  CHECK_FALSE(causes.empty());
}

}  // namespace
}  // namespace coxswain::registry
