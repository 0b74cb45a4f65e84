// Rules that StorageClasses and VolumeAttributesClasses have in common: a driver, and settings for it.
#pragma once

#include "libs/registry/kinds/kind.h"

namespace coxswain::registry {

void validate_provisioner(const json::Value& object, const char* member, FieldErrors& errors);
void validate_parameters(const json::Value& object, bool may_be_empty, FieldErrors& errors);

}  // namespace coxswain::registry
