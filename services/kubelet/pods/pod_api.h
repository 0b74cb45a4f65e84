// The part of the API that pod workers use. It is an interface, so tests can replace it. Thread-safe.
#pragma once

#include <memory>
#include <string>

#include "libs/api/meta/status.h"
#include "services/kubelet/core/env.h"
#include "services/kubelet/core/model.h"

namespace coxswain::kubelet {

class PodApi {
 public:
  virtual ~PodApi() = default;
  // Replaces the pod's status; blocks for the answer. NotFound and Conflict (another uid): the pod is gone.
  // Returns the size of the stored pod, with the managedFields that the kubelet's copy lacks.
  virtual api::ApiResult<std::size_t> write_status(const v1::Pod& pod, const v1::PodStatus& status) = 0;
  // Deletes the pod with grace period 0 and its uid as the precondition. Succeeds if the pod is gone already.
  virtual api::ApiResult<void> delete_pod(const v1::Pod& pod) = 0;
  // The Node object of this kubelet, as the API has it now; blocks for the answer.
  virtual api::ApiResult<v1::Node> node() = 0;
  // `container` may be empty. Never blocks.
  virtual void event(const v1::Pod& pod, const std::string& container, bool warning,
                     const std::string& reason, const std::string& message) = 0;
  // Objects that pods refer to; watch() keeps those of one pod fresh until unwatch().
  virtual ObjectSource objects() = 0;
  virtual void watch_references(const v1::Pod& pod) = 0;
  virtual void unwatch_references(const std::string& pod_uid) = 0;
};

}  // namespace coxswain::kubelet
