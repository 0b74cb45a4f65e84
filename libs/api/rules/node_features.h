// The names in `status.declaredFeatures` of a Node, by which its kubelet says what it can do.
#pragma once

namespace coxswain::api {

inline constexpr const char* kPodResizeFeature = "InPlacePodLevelResourcesVerticalScaling";
inline constexpr const char* kInitContainerResizeFeature = "InPlacePodVerticalScalingInitContainers";
inline constexpr const char* kRestartAllContainersFeature = "RestartAllContainersOnContainerExits";

}  // namespace coxswain::api
