// The ApplySet convention of Kubernetes, as far as both coxctl and the api-server need it (decision 0096).
#pragma once

namespace coxswain::api {

// The label with which a member names the ID of its set.
inline constexpr const char* kPartOfSet = "applyset.kubernetes.io/part-of";

}  // namespace coxswain::api
