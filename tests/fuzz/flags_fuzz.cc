// Parses any words as a command line. An accepted command line must satisfy the rules of its flags.
#include <cstdint>

#include "libs/common/base/check.h"
#include "libs/common/base/strings.h"
#include "libs/common/flags/test_program.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain;
  flags::TestProgram program;
  const flags::Parsed parsed = parse(program.syntax, split({reinterpret_cast<const char*>(data), size}, ' '));
  COX_CHECK(!help_text(parsed).empty());
  if (parsed.outcome != flags::Parsed::Outcome::kRun) return 0;
  COX_CHECK(program.workers >= 1 && program.workers <= 64 && program.id > 0);
  COX_CHECK(!parsed.path.back()->needs_command);
  return 0;
}
