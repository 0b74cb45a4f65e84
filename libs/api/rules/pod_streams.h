// The limits for open logs, exec, attach and port-forward. A kubelet cannot tell the users apart, so it must
// take all streams that an api-server admits. Otherwise a few users could take all slots of one node.
// The kubelet also gives each namespace only a share of its slots.
#pragma once

namespace coxswain::api {

inline constexpr int kPodStreams = 256;       // of an api-server
inline constexpr int kSparePodStreams = 256;  // a user gets only a few of these
inline constexpr int kPodStreamsOfKubelet = kPodStreams + kSparePodStreams;

}  // namespace coxswain::api
