#include "libs/registry/policies/compiled_policy.h"

#include <catch2/catch.hpp>

namespace coxswain::registry {
namespace {

TEST_CASE("a stored policy that only earlier releases accepted still compiles") {
  const json::Value spec = *json::parse(R"({"variables": [{"name": "v", "expression": "object.a + ['b']"}],
                                            "validations": [{"expression": "1 in variables.v"}]})");
  CHECK_FALSE(compile_new_policy(spec).validations[0].program.has_value());
  CHECK(remembered_policy("stored", spec)->validations[0].program.has_value());
}

}  // namespace
}  // namespace coxswain::registry
