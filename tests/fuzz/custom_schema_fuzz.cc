// Input: the schema of a custom kind and an object, split by the first line feed.
#include "libs/registry/custom/cel_rules.h"
#include "libs/registry/custom/pruning.h"
#include "libs/registry/custom/schema_rules.h"
#include "libs/registry/custom/value_rules.h"
#include "tests/fuzz/grow.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain;
  using namespace coxswain::registry;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const std::size_t cut = text.find('\n');
  if (cut == std::string_view::npos) return 0;
  const auto schema = json::parse(grow(text.substr(0, cut)));
  const auto old = json::parse(grow(text.substr(cut + 1)));
  if (!schema.ok() || !old.ok()) return 0;
  const custom::SchemaNode root = custom::compile(*schema);
  api::StatusCauses of_schema, causes;
  custom::DefinitionCost checked, served;
  custom::check_root_schema(*schema, root, false, DocumentPath(), checked, of_schema);

  json::Value object = *old;
  custom::prune(root, object);
  COX_CHECK(custom::prune(root, object).unknown.empty());
  custom::set_defaults(root, object, 1 << 20);
  custom::check_value(root, object, &*old, DocumentPath(), causes);
  std::vector<std::string> warnings;
  if (of_schema.empty()) custom::CelRules(*schema, root, served).check(object, &*old, causes, warnings);
  return 0;
}
