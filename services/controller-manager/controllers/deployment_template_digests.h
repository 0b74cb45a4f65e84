// Caches a digest of the pod template of each ReplicaSet, so that templates are compared without reading them
// again and again: a Deployment can have many ReplicaSets with large templates. Thread-safe.
#pragma once

#include <cstddef>
#include <memory>
#include <mutex>

#include "libs/common/base/text_map.h"
#include "services/controller-manager/controllers/deployment_plan.h"

namespace coxswain::controllers {

// Equal digests mean equal templates, because users cannot find a collision (hash_text).
std::size_t template_digest(const api::core::v1::PodTemplateSpec& pod_template);

class TemplateDigests {
 public:
  // `known` is the total number of ReplicaSets. If the cache has more than twice as many entries, most of
  // them are stale.
  std::size_t of(const std::shared_ptr<const ReplicaSet>& set, std::size_t known);
  std::size_t size() const;

 private:
  struct Digest {
    std::shared_ptr<const ReplicaSet> set;
    std::size_t number = 0;
  };
  mutable std::mutex mutex_;
  TextMap<Digest> digests_;  // by uid; guarded by mutex_
};

}  // namespace coxswain::controllers
