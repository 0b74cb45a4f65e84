// Defaults and checks of pod specs, shared by pods and the kinds that carry pod templates.
#pragma once

#include <string>

#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

void default_pod_spec(json::Value& spec);
// The `spec` of a PersistentVolumeClaim or of a template for one.
void default_claim_spec(json::Value* claim);
// Appends a warning to the request's warnings. Skips duplicates, because a request may be
// planned more than once.
void add_warning(const Context& context, std::string warning);
// `prefix` is "" for a pod, and the path of a template with a dot, such as "spec.template.".
void warn_of_pod(const Context& context, const json::Value* pod, const std::string& prefix);
// Returns the containers' names or images, separated by commas.
std::string container_list(const json::Value* spec, const char* member);
// A LabelSelector as text, "k=v,k2 in (a,b)"; "<none>" when it selects everything.
std::string selector_cell(const json::Value* selector);
// A map of labels as text, sorted by key; "<none>" when empty.
std::string map_cell(const json::Value* labels);

}  // namespace coxswain::registry
