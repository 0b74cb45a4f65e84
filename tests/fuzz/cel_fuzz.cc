// A CEL expression must be refused, fail, or evaluate to valid JSON. It must stay within its cost budget.
#include "libs/api/cel/cel.h"
#include "tests/fuzz/grow.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain;
  namespace cel = api::cel;
  static const json::Value object = *json::parse(R"({"n":1,"s":"é a","l":[1,"b",[2.5]],"m":{"k":null}})");
  cel::Environment environment;
  environment.builds_patches = true;
  environment.has_bind = true;
  environment.declare("object", cel::simple_type(cel::Kind::kDyn));
  const auto program = cel::Program::compile(grow({reinterpret_cast<const char*>(data), size}), environment);
  if (!program.ok()) {
    COX_CHECK(json::is_utf8(program.error().message));
    return 0;
  }
  const cel::Input inputs[] = {{.document = &object}};
  cel::Evaluation evaluation(inputs, 20'000);
  const Result<json::Value> result = evaluation.run(*program);
  COX_CHECK(!result.ok() || !evaluation.out_of_budget());
  COX_CHECK(json::is_utf8(result.ok() ? json::write(*result) : result.error().message));
  return 0;
}
