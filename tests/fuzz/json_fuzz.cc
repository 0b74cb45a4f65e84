// Any parsed value must survive a round trip through text. The functions for compact text must agree with the
// parser, and must survive any other text.
#include "libs/common/json/compact_text.h"
#include "libs/common/json/json.h"
#include "libs/common/json/projection.h"
#include "libs/common/json/series_projection.h"
#include "tests/fuzz/grow.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain;
  std::vector<std::string> duplicates;
  json::ParseOptions options;
  options.duplicate_keys = &duplicates;
  const auto value = json::parse(grow({reinterpret_cast<const char*>(data), size}), options);
  COX_CHECK(duplicates.size() <= json::kMaxDuplicateKeys);
  json::Projection projection;
  for (const char* path : {"a", "b.a", "b.b.a"}) projection.add(path);
  std::string chosen;
  projection.copy({reinterpret_cast<const char*>(data), size}, chosen);
  // The second half of the input is compared with the first one.
  json::SeriesProjection series({"a", "b.a", "b.b.a"});
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  series.copy(input.substr(0, size / 2));
  series.copy(input.substr(size / 2));
  if (!value.ok()) return 0;
  const std::string text = json::write(*value);
  COX_CHECK(json::behind_value(text + ",[]]", 0) == text.size());
  chosen.clear();
  projection.copy(text, chosen);
  COX_CHECK(series.copy(text) == chosen && series.copy(text) == chosen);
  const auto part = json::parse(chosen);
  COX_CHECK(part.ok());
  if (const json::Value* a = value->find("a"))
    COX_CHECK(part->find("a") != nullptr && *part->find("a") == *a);
  const auto again = json::parse(text);
  COX_CHECK(again.ok());
  COX_CHECK(*again == *value);
  return 0;
}
