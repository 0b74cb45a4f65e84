// Events of events.k8s.io, which are stored as core/v1 Events.
#include "libs/registry/kinds/event_rules.h"

namespace coxswain::registry {
namespace {

void rules(const json::Value& object, FieldErrors& errors) {
  validate_event(nullptr, core_event_of(object), true, errors);
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  const json::Value before = core_event_of(old);
  validate_event(&before, core_event_of(object), true, errors);
}

}  // namespace

Kind events_event() {
  return {"events.k8s.io",
          "Event",
          {.name_rule = NameRule::kPathSegment,
           .allow_create_on_update = true,
           .validate_create = validate<rules>,
           .validate_update = validate_update,
           .selectable_fields = event_fields,
           .table_cell = event_cell,
           .to_storage = core_event_of,
           .from_storage = new_event_of}};
}

}  // namespace coxswain::registry
