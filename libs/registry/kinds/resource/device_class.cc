// DeviceClasses.
#include "libs/registry/kinds/resource/device_rules.h"

namespace coxswain::registry {
namespace {

void rules(const json::Value& object, FieldErrors& errors) {
  const json::Value& spec = spec_of(object);
  std::size_t compiled_bytes = 0;
  validate_device_selectors(spec, "spec.selectors", compiled_bytes, errors);
  const json::Array& configs = bounded_list(spec, "config", kMostDeviceParts, "spec.config", errors);
  for (std::size_t i = 0; i < configs.size(); ++i)
    validate_opaque_config(configs[i], indexed("spec.config", i), errors);
  const json::Value* name = spec.find("extendedResourceName");
  if (name != nullptr && name->is_string() && !is_extended_resource(name->as_string()))
    errors.invalid("spec.extendedResourceName", *name, "must be a valid extended resource name");
}

// Earlier releases stored selectors without compiling them.
void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  if (!(spec_of(old) == spec_of(object))) rules(object, errors);
}

}  // namespace

Kind resource_device_class() {
  return {"resource.k8s.io",
          "DeviceClass",
          {.has_generation = true, .validate_create = validate<rules>, .validate_update = validate_update}};
}

}  // namespace coxswain::registry
