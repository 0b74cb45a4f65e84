// No input may cause a crash or unbounded expansion. Any parsed document must survive a round trip.
#include "libs/api/yaml/yaml.h"
#include "tests/fuzz/grow.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain;
  yaml::ParseOptions options;
  options.max_values = 20'000;
  const std::string text = grow({reinterpret_cast<const char*>(data), size});
  (void)yaml::parse_manifests(text, options);
  const auto documents = yaml::parse_all(text, options);
  if (!documents.ok()) return 0;
  for (const json::Value& document : *documents) {
    // Invalid UTF-8 is refused on the way to JSON; skip it here as the API server does.
    if (!json::parse(json::write(document)).ok()) continue;
    for (const std::string& written : {yaml::write(document), yaml::write_kyaml(document)}) {
      const auto again = yaml::parse(written);
      COX_CHECK(again.ok());
      COX_CHECK(*again == document);
    }
  }
  return 0;
}
