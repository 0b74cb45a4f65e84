// Input: lines, each the JSON of a pod. Two managers apply them in turn, and a third one writes every third
// line as an update. A line that is a JSON list replaces the pod's managedFields. If the first line has the
// member openAPIV3Schema, the other lines are objects of a custom kind with that schema.
#include "libs/api/apply/managed_fields.h"
#include "libs/api/apply/merge.h"
#include "libs/common/base/strings.h"
#include "libs/registry/custom/apply_schema.h"
#include "libs/registry/custom/schema_rules.h"
#include "tests/fuzz/grow.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain;
  namespace apply = api::apply;
  static const api::schema::Type& pod = *api::schema::find_type("io.k8s.api.core.v1.Pod");
  namespace custom = registry::custom;
  apply::KindSchema kind = pod;
  json::Value schema;
  custom::SchemaNode root;
  json::Value object = json::Value::object();
  std::string list;
  std::size_t step = 0;
  for (const std::string& line : split({reinterpret_cast<const char*>(data), size}, '\n')) {
    const auto given = json::parse(grow(line));
    if (!given.ok() || ++step > 12) break;
    const apply::Writer writer{step % 2 == 0 ? "kubectl" : "other", "v1", "", "2026-01-01T00:00:00Z"};
    if (const json::Value* found = step == 1 ? given->find("openAPIV3Schema") : nullptr) {
      schema = *found;
      root = custom::compile(schema);
      api::StatusCauses causes;
      custom::DefinitionCost cost;
      custom::check_root_schema(schema, root, false, registry::DocumentPath(), cost, causes);
      if (!causes.empty()) break;
      kind = custom::apply_schema(root);
    } else if (given->is_array()) {
      list = apply::managed_fields_of(*given).value_or(list);
    } else if (given->is_object() && step % 3 == 0) {
      list = apply::record_update(kind, &object, *given, list, writer).text;
      object = *given;
    } else if (given->is_object() && apply::check_configuration(kind, *given).ok()) {
      (void)apply::apply_configuration(kind, &object, *given, list, writer, false);
      auto forced = apply::apply_configuration(kind, &object, *given, list, writer, true);
      COX_CHECK(forced.ok());
      object = std::move(forced->object);
      list = std::move(forced->managed_fields.text);
    }
    // The managedFields list is stored without another check, so it must be JSON that an object can contain.
    if (!list.empty()) COX_CHECK(json::parse(list, {.max_depth = json::kMaxObjectDepth - 2}).ok());
  }
  return 0;
}
