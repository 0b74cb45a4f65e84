// Reusable validation rules for API objects, with Kubernetes' error messages. They expect defaulted objects
// whose types the schema has checked; wrong types are skipped, never fatal. Pure.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {

inline constexpr std::size_t kMaxAnnotationBytes = 256 * 1024;

using NameCheck = api::NameErrors (*)(std::string_view);

void validate_labels(const json::Value* labels, const std::string& path, FieldErrors& errors);
// One name of a finalizer: qualified, or one of the standard ones.
void validate_finalizer(const std::string& name, const std::string& path, const std::string& element_path,
                        FieldErrors& errors);
// "domain/path", such as the name of a controller.
void validate_domain_prefixed_path(const std::string& text, const std::string& path, FieldErrors& errors);
void validate_annotations(const json::Value* annotations, const std::string& path, FieldErrors& errors);
// Checks that a requirement of a selector has values if its operator needs them. Returns false if the
// operator is unknown.
bool validate_operator(const json::Value& requirement, const std::string& path, FieldErrors& errors);
// The key and the values of a requirement for labels.
void validate_label_operands(const json::Value& requirement, const std::string& path, FieldErrors& errors);
// A metav1.LabelSelector.
void validate_label_selector(const json::Value& selector, const std::string& path, FieldErrors& errors);
// metadata of a new or changed object.
void validate_object_meta(const json::Value& metadata, NameCheck name, bool namespaced, FieldErrors& errors);

// What a controller sets in the pods that it makes from a template. The template is validated with these
// fields.
struct ControllerFields {
  json::Array volumes = {};     // they come first, and replace the template's volumes of the same names
  bool sets_host_name = false;  // the template's hostname and subdomain have no effect
};

// Validate a whole pod, the additional rules for a new pod, and a pod template.
void validate_pod(const json::Value& pod, FieldErrors& errors);
void validate_new_pod(const json::Value& pod, FieldErrors& errors);
void validate_pod_template(const json::Value& pod_template, const std::string& path, FieldErrors& errors,
                           const ControllerFields& added = {});
// The names of a pod's sidecars: init containers that keep running.
std::set<std::string> sidecars_of(const json::Value& pod);

// These validate a resource name, such as "cpu": in general, in a container, and in a quota.
void validate_resource_name(const std::string& name, const std::string& path, FieldErrors& errors);
void validate_container_resource_name(const std::string& name, const std::string& path, FieldErrors& errors);
void validate_quota_resource_name(const std::string& name, const std::string& path, FieldErrors& errors);
bool is_quota_resource(const std::string& name);     // true for Kubernetes' standard quota resources
bool is_extended_resource(const std::string& name);  // true for names such as "example.com/gpu"
// Whether the pods of a node may together have higher limits than the node has.
bool is_overcommit_allowed(const std::string& name);
// Validates that a quantity is not negative, and is an integer for extended resources.
void validate_quantity(const std::string& resource, const json::Value& value, const std::string& path,
                       FieldErrors& errors);
// Validates ResourceRequirements or `overhead`. `claims` has the names of the pod's resourceClaims.
void validate_resources(const json::Value& resources, const std::string& path,
                        const std::set<std::string>& claims, FieldErrors& errors);
// The member `tolerations` of a pod's spec, or of another object.
void validate_tolerations(const json::Value& object, const std::string& path, FieldErrors& errors);
void validate_taint_effect(const std::string& effect, bool allow_empty, const std::string& path,
                           FieldErrors& errors);

// A NodeSelector: which nodes, by label.
void validate_node_selector(const json::Value& selector, const std::string& path, FieldErrors& errors);

// The member `conditions` of a status whose conditions have the form of metav1.Condition.
void validate_conditions(const json::Value& status, const std::string& path, FieldErrors& errors);

// The spec of a PersistentVolumeClaim, and the parts that a PersistentVolume also has.
void validate_claim_spec(const json::Value& spec, const std::string& path, FieldErrors& errors);
void validate_access_modes(const json::Value& spec, const std::string& path, FieldErrors& errors);
void validate_volume_mode(const json::Value& spec, const std::string& path, FieldErrors& errors);

void validate_csi_driver_name(const std::string& name, const std::string& path, FieldErrors& errors);
// Validates the spec of the PersistentVolume `name`. `is_inline` is true inside a VolumeAttachment.
void validate_persistent_volume(const json::Value& spec, const std::string& name, bool is_inline,
                                const std::string& path, FieldErrors& errors);

// An address that can belong to a host: not unspecified, loopback or link-local.
void validate_non_special_ip(const std::string& ip, const std::string& path, FieldErrors& errors);
void validate_cidr(const std::string& cidr, const std::string& path, FieldErrors& errors);

}  // namespace coxswain::registry
