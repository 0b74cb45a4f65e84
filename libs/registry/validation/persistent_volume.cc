// Validates the spec of a PersistentVolume. It has mostly the same sources as a pod's volume, but their
// references to Secrets include a namespace.
#include "libs/common/base/strings.h"
#include "libs/registry/validation/pod_parts.h"
#include "libs/registry/validation/quantities.h"

namespace coxswain::registry {
namespace {

// The volume sources, in the order in which Kubernetes checks them.
struct Source {
  const char* name;               // the field name
  const char* second = nullptr;   // the error path when another source is set, too; null: `name`
  const char* checked = nullptr;  // the path for errors inside this source; null: `name`
};
constexpr Source kSources[] = {{"hostPath"},
                               {"gcePersistentDisk", nullptr, "persistentDisk"},
                               {"awsElasticBlockStore"},
                               {"glusterfs"},
                               {"flocker"},
                               {"nfs"},
                               {"rbd"},
                               {"quobyte"},
                               {"cephfs", "cephFS"},
                               {"iscsi"},
                               {"cinder"},
                               {"fc"},
                               {"flexVolume"},
                               {"azureFile"},
                               {"vsphereVolume"},
                               {"photonPersistentDisk"},
                               {"portworxVolume"},
                               {"azureDisk"},
                               {"scaleIO"},
                               {"local"},
                               {"storageos"},
                               {"csi"}};

void validate_secret(const json::Value& source, const char* member, const std::string& path,
                     FieldErrors& errors) {
  const json::Value* secret = object_at(source, member);
  if (secret == nullptr) return;
  const std::string at = path + "." + member;
  const std::string name = secret->get_string("name");
  const std::string ns = secret->get_string("namespace");
  if (name.empty())
    errors.required(at + ".name");
  else
    errors.invalid_each(at + ".name", name, api::check_dns1123_subdomain(name));
  if (ns.empty())
    errors.required(at + ".namespace");
  else
    errors.invalid_each(at + ".namespace", ns, api::check_dns1123_label(ns));
}

void validate_csi(const json::Value& source, const std::string& path, FieldErrors& errors) {
  validate_csi_driver_name(source.get_string("driver"), path + ".driver", errors);
  if (source.get_string("volumeHandle").empty()) errors.required(path + ".volumeHandle");
  for (const char* member : {"controllerPublishSecretRef", "controllerExpandSecretRef",
                             "nodePublishSecretRef", "nodeExpandSecretRef"}) {
    validate_secret(source, member, path, errors);
  }
}

void validate_local(const json::Value& source, const std::string& path, FieldErrors& errors) {
  const std::string target = source.get_string("path");
  if (target.empty()) return errors.required(path + ".path");
  validate_file_name(target, path + ".path", errors);
  validate_no_backsteps(target, path + ".path", errors);
}

void validate_storage(std::string_view name, const json::Value& source, const std::string& path,
                      FieldErrors& errors) {
  if (name == "csi") return validate_csi(source, path, errors);
  if (name == "local") return validate_local(source, path, errors);
  validate_volume_source(name, source, path, errors);
  const json::Value* secret = object_at(source, "secretRef");
  if (secret != nullptr && (name == "cinder" || name == "storageos") &&
      secret->get_string("namespace").empty())
    errors.required(path + ".secretRef.namespace");
  const json::Value* ns = source.find("secretNamespace");
  if (name == "azureFile" && ns != nullptr && source.get_string("secretNamespace").empty())
    errors.required(path + ".secretNamespace");
}

void validate_sources(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  std::size_t sources = 0;
  for (const Source& row : kSources) {
    const json::Value* source = object_at(spec, row.name);
    if (source == nullptr) continue;
    if (++sources > 1) {
      errors.forbidden(path + "." + (row.second == nullptr ? row.name : row.second),
                       "may not specify more than 1 volume type");
    } else {
      validate_storage(row.name, *source, path + "." + (row.checked == nullptr ? row.name : row.checked),
                       errors);
      if (row.name == std::string_view("local") && object_at(spec, "nodeAffinity") == nullptr)
        errors.required(path + ".nodeAffinity", "Local volume requires node affinity");
    }
  }
  if (sources == 0) errors.required(path, "must specify a volume type");
}

void validate_capacity(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  static const json::Value empty = json::Value::object();
  const json::Value* found = object_at(spec, "capacity");
  const json::Value& capacity = found == nullptr ? empty : *found;
  const std::string at = path + ".capacity";
  if (capacity.as_object().empty()) errors.required(at);
  if (capacity.find("storage") == nullptr || capacity.as_object().size() > 1)
    errors.not_supported(at, capacity, {"storage"});
  for (const json::Member& amount : capacity.as_object()) {
    if (const auto quantity = quantity_of(&amount.second))
      validate_positive(*quantity, keyed(at, amount.first), errors);
  }
}

// A VolumeAttachment can contain an inline volume of a driver. Such a volume has no claim and no size.
void validate_inline(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  for (const char* member : {"claimRef", "capacity", "nodeAffinity", "storageClassName"}) {
    const json::Value* value = spec.find(member);
    if (value != nullptr && !(value->is_string() && value->as_string().empty()))
      errors.forbidden(path + "." + member, "may not be specified in the context of inline volumes");
  }
  if (object_at(spec, "csi") == nullptr)
    errors.required(path + ".csi", "has to be specified in the context of inline volumes");
  const std::string policy = spec.get_string("persistentVolumeReclaimPolicy");
  if (!policy.empty() && policy != "Retain") {
    errors.forbidden(path + ".persistentVolumeReclaimPolicy",
                     "may only be Retain in the context of inline volumes");
  }
  if (spec.get_string("volumeMode", "Filesystem") != "Filesystem") {
    errors.forbidden(path + ".volumeMode",
                     "may not specify volumeMode other than Filesystem in the context of inline volumes");
  }
}

void validate_class(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  if (spec.find("volumeAttributesClassName") == nullptr) return;
  const std::string name = spec.get_string("volumeAttributesClassName");
  const std::string at = path + ".volumeAttributesClassName";
  if (name.empty())
    errors.required(at, "an empty string is disallowed");
  else
    errors.invalid_each(at, name, api::check_dns1123_subdomain(name));
  if (object_at(spec, "csi") == nullptr)
    errors.required(path + ".csi", "has to be specified when using volumeAttributesClassName");
}

void validate_policy(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  const std::string at = path + ".persistentVolumeReclaimPolicy";
  const std::string policy = spec.get_string("persistentVolumeReclaimPolicy");
  if (!policy.empty() && policy != "Delete" && policy != "Recycle" && policy != "Retain")
    errors.not_supported(at, policy, {"Delete", "Recycle", "Retain"});
  const std::string target = spec.get_string_path({"hostPath", "path"});
  if (policy == "Recycle" && !target.empty() && target.find_first_not_of("/.") == std::string::npos)
    errors.forbidden(at, "may not be 'recycle' for a hostPath mount of '/'");
}

}  // namespace

void validate_persistent_volume(const json::Value& spec, const std::string& name, bool is_inline,
                                const std::string& path, FieldErrors& errors) {
  if (list_at(spec, "accessModes").empty()) errors.required(path + ".accessModes");
  validate_access_modes(spec, path, errors);
  if (is_inline) {
    validate_inline(spec, path, errors);
    return validate_sources(spec, path, errors);
  }
  validate_capacity(spec, path, errors);
  validate_policy(spec, path, errors);
  if (const json::Value* affinity = object_at(spec, "nodeAffinity")) {
    if (const json::Value* required = object_at(*affinity, "required"))
      validate_node_selector(*required, path + ".nodeAffinity.required", errors);
    else
      errors.required(path + ".nodeAffinity.required", "must specify required node constraints");
  }
  validate_sources(spec, path, errors);
  const json::Value* iscsi = object_at(spec, "iscsi");
  const std::string portal = iscsi == nullptr ? std::string() : iscsi->get_string("targetPortal");
  if (iscsi != nullptr && iscsi->find("initiatorName") != nullptr && name.size() + 1 + portal.size() > 64) {
    errors.invalid(path + ".iscsi.targetportal", portal,
                   "Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if "
                   "iscsi.initiatorName is specified.");
  }
  if (const std::string storage = spec.get_string("storageClassName"); !storage.empty())
    errors.invalid_each(path + ".storageClassName", storage, api::check_dns1123_subdomain(storage));
  validate_volume_mode(spec, path, errors);
  validate_class(spec, path, errors);
}

}  // namespace coxswain::registry
