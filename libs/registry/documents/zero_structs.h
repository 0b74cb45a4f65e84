// Empty structs that Kubernetes always shows.
//
// Upstream's types hold some structs by value (`resources` of a container, `lastState` of its status,
// `loadBalancer` of a Service's status): its responses always carry them, as `{}` when nothing is set, and
// clients in typed languages dereference them without a null check. Documents get the same members here.
// Pure.
#pragma once

#include <functional>

#include "libs/api/schema/schema.h"
#include "libs/common/json/json.h"

namespace coxswain::registry {

// Adds the missing by-value structs of `object`, at every depth; nothing that is there changes. Numbers,
// booleans and strings with `x-required` or `x-keeps-zero` get their zero value, because Python's client
// refuses a whole list in which one of them is missing. Idempotent.
void add_zero_structs(const api::schema::Type& type, json::Value& object);

// Removes the fields that Kubernetes does not store, as Go's `omitempty` does: optional fields with an empty
// string, list or map, `false` or 0. It keeps structs, pointers, and the content of custom objects.
// It also removes the fields of feature gates that are off, except for strings. Returns whether it has
// removed a field.
bool omit_empty_fields(const api::schema::Type& type, json::Value& object);

// Compares two documents without copying them. It ignores what a Go client omits or adds when it sends an
// object back: empty strings, lists, maps and by-value structs, `false` and 0, at every depth. A field counts
// if its absence means something other than its zero value.
using IgnoredField = std::function<bool(const api::schema::Type&, const api::schema::Field&)>;
bool same_but_for_zero_values(const api::schema::Type& type, const json::Value& a, const json::Value& b,
                              const IgnoredField& is_ignored);

}  // namespace coxswain::registry
