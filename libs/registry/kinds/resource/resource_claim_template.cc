// ResourceClaimTemplates: each pod that names one gets a ResourceClaim of its own.
#include "libs/registry/kinds/resource/claim_rules.h"

namespace coxswain::registry {
namespace {

void default_object(json::Value& object) {
  json::Value* claim = object.find_path({"spec", "spec"});
  if (claim != nullptr && claim->is_object()) default_claim(*claim);
}

void rules(const json::Value& object, FieldErrors& errors) {
  const json::Value& spec = spec_of(object);
  if (const json::Value* metadata = object_at(spec, "metadata")) {
    validate_annotations(metadata->find("annotations"), "spec.metadata.annotations", errors);
    validate_labels(metadata->find("labels"), "spec.metadata.labels", errors);
    for (const char* member :
         {"name", "generateName", "namespace", "uid", "resourceVersion", "finalizers", "ownerReferences"}) {
      if (metadata->find(member) != nullptr)
        errors.forbidden(std::string("spec.metadata.") + member, "cannot be set");
    }
  }
  validate_claim(spec_of(spec), "spec.spec", errors);
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  // Earlier releases stored selectors without compiling them.
  if (!(spec_of(old) == spec_of(object))) rules(object, errors);
  errors.immutable("spec", old.find("spec"), object.find("spec"));
}

}  // namespace

Kind resource_resource_claim_template() {
  return {"resource.k8s.io",
          "ResourceClaimTemplate",
          {.default_object = default_object,
           .validate_create = validate<rules>,
           .validate_update = validate_update}};
}

}  // namespace coxswain::registry
