// spec.volumes: names, and exactly one source each. The sources are in volume_sources.cc.
#include "libs/registry/authentication/token_volume.h"
#include "libs/registry/validation/pod_parts.h"

namespace coxswain::registry {
namespace {

// The sources in the order in which Kubernetes checks them. The second source of a volume gets the error.
struct Source {
  std::string_view name;          // the field name
  const char* path;               // the error path when another source is set, too
  const char* checked = nullptr;  // the path for errors inside this source; null: `name`
};
constexpr Source kSources[] = {{"emptyDir", "emptyDir"},
                               {"hostPath", "hostPath"},
                               {"gitRepo", "gitRepo"},
                               {"gcePersistentDisk", "gcePersistentDisk", "persistentDisk"},
                               {"awsElasticBlockStore", "awsElasticBlockStore"},
                               {"secret", "secret"},
                               {"nfs", "nfs"},
                               {"iscsi", "iscsi"},
                               {"glusterfs", "glusterfs"},
                               {"flocker", "flocker"},
                               {"persistentVolumeClaim", "persistentVolumeClaim"},
                               {"rbd", "rbd"},
                               {"cinder", "cinder"},
                               {"cephfs", "cephFS"},
                               {"quobyte", "quobyte"},
                               {"downwardAPI", "downwarAPI"},  // Kubernetes has the same typo
                               {"fc", "fc"},
                               {"flexVolume", "flexVolume"},
                               {"configMap", "configMap"},
                               {"azureFile", "azureFile"},
                               {"vsphereVolume", "vsphereVolume"},
                               {"photonPersistentDisk", "photonPersistentDisk"},
                               {"portworxVolume", "portworxVolume"},
                               {"azureDisk", "azureDisk"},
                               {"storageos", "storageos"},
                               {"projected", "projected"},
                               {"scaleIO", "scaleIO"},
                               {"csi", "csi"},
                               {"ephemeral", "ephemeral"},
                               {"image", "image"}};

// The token volume that the api-server adds is known to be valid. Recognising it is much cheaper than
// validating it on each write of a pod.
bool is_token_volume(const json::Value& volume) {
  const json::Value* source = volume.find("projected");
  return source != nullptr && volume.as_object().size() == 2 && volume.find("name") != nullptr &&
         *source == token_volume_source();
}

void validate_sources(const json::Value& volume, const std::string& path, FieldErrors& errors) {
  if (is_token_volume(volume)) return;
  int sources = 0;
  for (const Source& source : kSources) {
    const json::Value* value = object_at(volume, source.name);
    if (value == nullptr) continue;
    if (++sources > 1)
      errors.forbidden(path + "." + source.path, "may not specify more than 1 volume type");
    else
      validate_volume_source(source.name, *value,
                             (path + ".").append(source.checked == nullptr ? source.name : source.checked),
                             errors);
  }
  if (sources == 0) errors.required(path, "must specify a volume type");
}

void validate_ephemeral_claim(const json::Value& volume, const std::string& path, const std::string& pod_name,
                              FieldErrors& errors) {
  const std::string name = volume.get_string("name");
  if (volume.find("ephemeral") == nullptr || pod_name.empty() || name.empty()) return;
  const std::string claim = pod_name + "-" + name;
  for (const std::string& error : api::check_dns1123_subdomain(claim))
    errors.invalid(path + ".name", name, "PVC name \"" + claim + "\": " + error);
}

}  // namespace

VolumeList volumes_of(const json::Value& spec, const ControllerFields& added) {
  VolumeList volumes;
  std::set<std::string> replaced;
  for (const json::Value& volume : added.volumes) {
    volumes.push_back(&volume);
    replaced.insert(volume.get_string("name"));
  }
  for (const json::Value& volume : list_at(spec, "volumes")) {
    if (replaced.empty() || !replaced.contains(volume.get_string("name"))) volumes.push_back(&volume);
  }
  return volumes;
}

Volumes validate_volumes(const VolumeList& volumes, const std::string& path, const std::string& name_of_pod,
                         FieldErrors& errors) {
  // A pod name that is too long is reported once elsewhere, and not again for every volume.
  constexpr std::size_t kMaxNameBytes = 253;
  const std::string pod_name = name_of_pod.size() > kMaxNameBytes ? std::string() : name_of_pod;
  Volumes good;
  std::set<std::string> created_claims;
  for (const json::Value* volume : volumes) {
    if (volume->find("ephemeral") != nullptr && !pod_name.empty())
      created_claims.insert(pod_name + "-" + volume->get_string("name"));
  }
  std::size_t index = 0;
  for (const json::Value* each : volumes) {
    const json::Value& volume = *each;
    const std::string at = indexed(path + ".volumes", index++);
    const std::string name = volume.get_string("name");
    const std::size_t before = errors.count();
    validate_sources(volume, at, errors);
    validate_ephemeral_claim(volume, at, pod_name, errors);
    // A template may leave the image reference to the controller that creates the pods.
    if (const json::Value* image = object_at(volume, "image");
        image != nullptr && !name_of_pod.empty() && image->get_string("reference").empty())
      errors.required(at + ".image.reference");
    if (name.empty())
      errors.required(at + ".name");
    else
      errors.invalid_each(at + ".name", name, api::check_dns1123_label(name));
    if (good.count(name) != 0) errors.duplicate(at + ".name", name);
    if (errors.count() == before) good.emplace(name, &volume);
    const std::string claim = volume.get_string_path({"persistentVolumeClaim", "claimName"});
    if (!claim.empty() && created_claims.count(claim) != 0) {
      errors.invalid(at + ".persistentVolumeClaim.claimName", claim,
                     "must not reference a PVC that gets created for an ephemeral volume");
    }
  }
  return good;
}

}  // namespace coxswain::registry
