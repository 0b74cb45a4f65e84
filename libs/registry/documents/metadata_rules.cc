#include "libs/registry/documents/metadata_rules.h"

#include "libs/api/rules/addresses.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/validation/validation.h"

namespace coxswain::registry {
namespace {

NameCheck check_of(NameRule rule) {
  switch (rule) {
    case NameRule::kDnsSubdomain:
      return api::check_dns1123_subdomain;
    case NameRule::kDnsLabel:
      return api::check_dns1123_label;
    case NameRule::kPathSegment:
      return api::check_path_segment;
    case NameRule::kIpAddress:
      return api::check_canonical_ip;
  }
  return api::check_dns1123_subdomain;
}

// Kubernetes requires a slash in finalizer names only for its oldest kinds. Operators rely on that, with
// names such as "resources-finalizer.argocd.argoproj.io".
bool takes_any_finalizer(const api::schema::Resource& resource) {
  for (const char* group : {"admissionregistration.k8s.io", "apiextensions.k8s.io", "apiregistration.k8s.io",
                            "coordination.k8s.io", "node.k8s.io", "policy"})
    if (resource.group == group) return true;
  return custom_kind(resource) != nullptr;
}

json::Value without_plain_finalizers(json::Value metadata) {
  std::erase_if(metadata["finalizers"].as_array(), [](const json::Value& name) {
    return name.is_string() && name.as_string() != "orphan" && name.as_string() != "foregroundDeletion" &&
           api::check_qualified_name(name.as_string()).empty();
  });
  return metadata;
}

}  // namespace

void check_metadata(const api::schema::Resource& resource, const Strategy& strategy,
                    const json::Value& object, Causes& out) {
  static const json::Value empty = json::Value::object();
  const json::Value* metadata = object.find("metadata");
  json::Value changed;
  if (metadata != nullptr && !list_at(*metadata, "finalizers").empty() && takes_any_finalizer(resource)) {
    changed = without_plain_finalizers(*metadata);
    metadata = &changed;
  }
  FieldErrors errors(out);
  validate_object_meta(metadata == nullptr ? empty : *metadata, check_of(strategy.name_rule),
                       resource.namespaced, errors);
}

}  // namespace coxswain::registry
