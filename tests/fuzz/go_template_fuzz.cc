// Any template ends within its limits, and one that runs has no syntax error.
#include "cli/template/go_template.h"
#include "tests/fuzz/grow.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain;
  static const json::Value kDocument = *json::parse(
      R"({"s":"aGk=","n":-3,"u":18446744073709551615,"f":1.5,"t":true,"z":null,"l":[1,"a",[],{"a":null}],"m":{"b":{},"a":"é"}})");
  const std::string text = grow({reinterpret_cast<const char*>(data), size});
  const cli::TemplateOptions options{
      .allow_missing_keys = size % 2 == 0, .max_steps = 100'000, .max_bytes = 200'000};
  const auto output = cli::eval_go_template(text, kDocument, options);
  COX_CHECK(!output.ok() || (output->size() <= options.max_bytes && cli::check_go_template(text).ok()));
  return 0;
}
