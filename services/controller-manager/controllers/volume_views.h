// The controllers' views of PersistentVolumeClaims, PersistentVolumes and their classes.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libs/api/rules/selector.h"
#include "libs/api/rules/volume_traits.h"
#include "libs/controllers/meta_view.h"

namespace coxswain::controllers {

// The claim annotation that tells an external provisioner to create the volume.
inline constexpr const char* kStorageProvisioner = "volume.kubernetes.io/storage-provisioner";

struct ClaimView {
  static constexpr std::string_view kGroup = "", kVersion = "v1", kKind = "PersistentVolumeClaim",
                                    kPlural = "persistentvolumeclaims";
  static constexpr bool kNamespaced = true;
  MetaView metadata;
  std::string phase;
  std::string volume;         // spec.volumeName
  std::string selected_node;  // the node that the scheduler has selected
  api::VolumeTraits traits;
  std::string size;  // "1Gi"
  api::LabelSelector selector;
  std::string provisioner;                      // the value of kStorageProvisioner
  bool has_source = false;                      // the volume must begin as a copy of other data
  bool is_protected = false;                    // the claim has the protection finalizer
  std::vector<std::string> attributes_classes;  // the wanted, the current and the next VolumeAttributesClass
};
void from_json(const json::Value& value, ClaimView& claim);

struct VolumeView {
  static constexpr std::string_view kGroup = "", kVersion = "v1", kKind = "PersistentVolume",
                                    kPlural = "persistentvolumes";
  static constexpr bool kNamespaced = false;
  MetaView metadata;
  std::string phase;
  std::string claim;      // "NAMESPACE/NAME"; "": the volume is free
  std::string claim_uid;  // "": the volume is only reserved for a claim of that name
  api::VolumeTraits traits;
  std::string reclaim_policy, driver;
  std::string size;
  bool has_affinity = false, is_bound_by_controller = false;
  std::vector<std::string> nodes;               // the host names in the node affinity
  bool is_protected = false;                    // the volume has the protection finalizer
  std::vector<std::string> attributes_classes;  // at most one
};
void from_json(const json::Value& value, VolumeView& volume);

struct StorageClassView {
  static constexpr std::string_view kGroup = "storage.k8s.io", kVersion = "v1", kKind = "StorageClass",
                                    kPlural = "storageclasses";
  static constexpr bool kNamespaced = false;
  MetaView metadata;
  std::string provisioner, reclaim_policy;
  bool waits = false;  // volumeBindingMode: WaitForFirstConsumer
};
void from_json(const json::Value& value, StorageClassView& storage_class);

struct AttributesClassView {
  static constexpr std::string_view kGroup = "storage.k8s.io", kVersion = "v1",
                                    kKind = "VolumeAttributesClass", kPlural = "volumeattributesclasses";
  static constexpr bool kNamespaced = false;
  MetaView metadata;
  bool is_protected = false;  // the class has the protection finalizer
};
void from_json(const json::Value& value, AttributesClassView& attributes_class);

}  // namespace coxswain::controllers
