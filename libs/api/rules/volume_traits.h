// Decides whether a PersistentVolume satisfies a claim. Pure.
#pragma once

#include <string>
#include <vector>

#include "libs/api/meta/quantity.h"
#include "libs/common/json/json.h"

namespace coxswain::api {

inline constexpr const char* kNoProvisioner = "kubernetes.io/no-provisioner";
// The annotation of a volume whose claim was chosen by the cluster, and not by an administrator.
inline constexpr const char* kBoundByController = "pv.kubernetes.io/bound-by-controller";

// What a claim asks for, or what a volume offers.
struct VolumeTraits {
  static VolumeTraits of(const json::Value& object, const std::string& size);
  bool satisfy(const VolumeTraits& wanted) const;

  std::string storage_class, mode;
  std::vector<std::string> access_modes;  // sorted, without duplicates
  Quantity size;
};

}  // namespace coxswain::api
