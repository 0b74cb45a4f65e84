// Input: lines, each the JSON of a pod. Two managers apply them in turn, and a third one writes every third
// line as an update. A line that is a JSON list replaces the pod's managedFields.
#include "libs/api/apply/managed_fields.h"
#include "libs/api/apply/merge.h"
#include "libs/common/base/strings.h"
#include "tests/fuzz/grow.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain;
  namespace apply = api::apply;
  static const api::schema::Type& pod = *api::schema::find_type("io.k8s.api.core.v1.Pod");
  json::Value object = json::Value::object();
  std::string list;
  std::size_t step = 0;
  for (const std::string& line : split({reinterpret_cast<const char*>(data), size}, '\n')) {
    const auto given = json::parse(grow(line));
    if (!given.ok() || ++step > 12) break;
    const apply::Writer writer{step % 2 == 0 ? "kubectl" : "other", "v1", "", "2026-01-01T00:00:00Z"};
    if (given->is_array()) {
      list = apply::managed_fields_of(*given).value_or(list);
    } else if (given->is_object() && step % 3 == 0) {
      list = apply::record_update(pod, &object, *given, list, writer).text;
      object = *given;
    } else if (given->is_object() && apply::check_configuration(pod, *given).ok()) {
      (void)apply::apply_configuration(pod, &object, *given, list, writer, false);
      auto forced = apply::apply_configuration(pod, &object, *given, list, writer, true);
      COX_CHECK(forced.ok());
      object = std::move(forced->object);
      list = std::move(forced->managed_fields.text);
    }
    // The managedFields list is stored without another check, so it must be JSON that an object can contain.
    if (!list.empty()) COX_CHECK(json::parse(list, {.max_depth = json::kMaxObjectDepth - 2}).ok());
  }
  return 0;
}
