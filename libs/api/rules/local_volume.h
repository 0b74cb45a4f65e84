// PersistentVolumes that are folders on the disk of a node. The controller-manager provisions them for
// PersistentVolumeClaims of the StorageClass `standard`, and kubelets create and delete the folders.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::api {

inline constexpr const char* kLocalProvisioner = "coxswain.io/local";  // the StorageClass's provisioner
inline constexpr const char* kLocalDriver = "local.coxswain.io";  // the PersistentVolume's spec.csi.driver
// Keeps a deleted PersistentVolume until its node has deleted the folder.
inline constexpr const char* kLocalFinalizer = "coxswain.io/local-volume";
// These finalizers keep a deleted claim until no pod uses it, and a deleted volume until its claim is gone.
inline constexpr const char* kClaimProtection = "kubernetes.io/pvc-protection";
inline constexpr const char* kVolumeProtection = "kubernetes.io/pv-protection";
// Keeps a deleted VolumeAttributesClass until no claim or volume names it.
inline constexpr const char* kAttributesClassProtection = "kubernetes.io/vac-protection";
// The claim annotation that names the node which the scheduler has chosen for a pod that uses the claim.
inline constexpr const char* kSelectedNode = "volume.kubernetes.io/selected-node";
// A label of deleted local volumes, with the name of their node. A node may list these volumes only.
inline constexpr const char* kDeletedOnNode = "coxswain.io/deleted-on-node";
std::string deleted_on_node_selector(std::string_view node);

// Returns the nodes that the node affinity of a PersistentVolume selects by their host names.
std::vector<std::string> nodes_of_volume(const json::Value& volume);
// Whether the volume's files are on this node's disk. The controller-manager records the node in the volume.
bool is_on_disk_of(const json::Value& volume, std::string_view node);

}  // namespace coxswain::api
