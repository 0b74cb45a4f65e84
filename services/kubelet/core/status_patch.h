// The strategic merge patch with which the kubelet writes a pod's status. Pure.
#pragma once

#include "services/kubelet/core/status.h"

namespace coxswain::kubelet {

bool is_kubelet_condition(std::string_view type);

// Leaves out the conditions of other writers, such as readiness gates, because the kubelet's copies of them
// may be out of date.
json::Value status_patch(const std::string& pod_uid, const v1::PodStatus& status);

}  // namespace coxswain::kubelet
