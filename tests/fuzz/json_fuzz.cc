// Any parsed value must survive a round trip through text.
#include "libs/common/json/json.h"
#include "tests/fuzz/grow.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain;
  std::vector<std::string> duplicates;
  json::ParseOptions options;
  options.duplicate_keys = &duplicates;
  const auto value = json::parse(grow({reinterpret_cast<const char*>(data), size}), options);
  COX_CHECK(duplicates.size() <= json::kMaxDuplicateKeys);
  if (!value.ok()) return 0;
  const auto again = json::parse(json::write(*value));
  COX_CHECK(again.ok());
  COX_CHECK(*again == *value);
  return 0;
}
