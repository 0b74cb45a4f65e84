// The annotations that chose a container's AppArmor profile before Kubernetes 1.30 added a field for it.
#pragma once

#include "libs/registry/kinds/kind.h"
#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {

// Copies each annotation of a new pod into the `appArmorProfile` of its container, which the kubelet reads.
void copy_app_armor_annotations(const Context& context, json::Value& pod);
void validate_app_armor_annotation_update(const json::Value& old, const json::Value& pod,
                                          FieldErrors& errors);

}  // namespace coxswain::registry
