// Events are stored as core/v1, and also served as events.k8s.io/v1, which renames most fields.
#pragma once

#include "libs/registry/kinds/kind.h"

namespace coxswain::registry {

json::Value core_event_of(json::Value event);  // converts from events.k8s.io/v1
json::Value new_event_of(json::Value event);   // converts to events.k8s.io/v1

// `event` is in its stored form, and `old` is null for a new event. `strict` selects the stricter rules of
// events.k8s.io. The messages use the field names of the stored form, as in Kubernetes.
void validate_event(const json::Value* old, const json::Value& event, bool strict, FieldErrors& errors);

// Strategy::table_cell and Strategy::selectable_fields for both API groups.
json::Value event_cell(const json::Value& object, std::string_view column, std::int64_t now_unix_ms);
void event_fields(const json::Value& object, FieldValues& out);

}  // namespace coxswain::registry
