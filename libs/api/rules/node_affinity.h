// Matches a pod's node selector and node affinity against nodes. Pure.
#pragma once

#include <string>

#include "api/types/core_v1.h"
#include "libs/api/rules/selector.h"

namespace coxswain::api {

bool term_matches(const core::v1::NodeSelectorTerm& term, const std::string& node, const Labels& labels);
// Whether a node matches the Pod's nodeSelector and required node affinity.
bool node_matches(const Labels& selector, const Box<core::v1::NodeAffinity>& affinity,
                  const std::string& node, const Labels& labels);
// The nodes that can use a PersistentVolume. Without terms, all nodes can.
struct VolumeAffinity {
  static VolumeAffinity of(const json::Value& volume);
  bool allows(const std::string& node, const Labels& labels) const;

  std::vector<core::v1::NodeSelectorTerm> terms;
};

// Whether it would take too long to compare this affinity with every node. Such a pod is never scheduled.
bool is_too_large(const Box<core::v1::NodeAffinity>& affinity);

}  // namespace coxswain::api
