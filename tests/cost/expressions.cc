// Measures the cost of compiling the expressions of a policy.
#include <memory>
#include <string>
#include <utility>

#include "libs/registry/policies/compiled_policy.h"
#include "tests/cost/requests.h"

namespace coxswain::cost {
namespace {

Work compile(json::Value spec) {
  const auto shared = std::make_shared<const json::Value>(std::move(spec));
  return {json::write(*shared).size(), [shared] { (void)registry::compile_new_policy(*shared); }};
}

// Each of 32 expressions has `head`, and then `part` as often as it fits.
Row long_expressions(std::string_view name, const std::string& head, const std::string& part,
                     const std::string& tail) {
  return {name, [=](std::size_t bytes) {
            const std::string source = fill(
                bytes / 32, head, [&](std::size_t) { return part; }, tail);
            const json::Value variable = json::Value::object({{"name", "v"}, {"expression", source}});
            return compile(json::Value::object({{"variables", json::Array(32, variable)}}));
          }};
}

// Each variable refers to the previous variable.
Work many_variables(std::size_t bytes) {
  json::Value spec;
  for (std::size_t i = 0; i < bytes / 56; ++i) {
    spec["variables"].push_back(json::Value::object(
        {{"name", "v" + number(i + 1)}, {"expression", i == 0 ? "1" : "variables.v" + number(i)}}));
  }
  return compile(std::move(spec));
}

}  // namespace

void add_expressions(std::vector<Row>& rows) {
  rows.push_back(long_expressions("CEL: long lists", "[", "1", "]"));
  rows.push_back(long_expressions("CEL: many calls", "[", "object.a+object.b", "]"));
  rows.push_back({"CEL: many variables", many_variables});
}

}  // namespace coxswain::cost
