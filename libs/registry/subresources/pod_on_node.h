// For the subresources that a kubelet answers, such as pods/log: chooses the container, finds its kubelet,
// and translates the kubelet's errors.
#pragma once

#include <string>

#include "libs/http/client.h"
#include "libs/registry/request/call.h"

namespace coxswain::registry {

api::ApiResult<json::Value> read_pod(const Call& call);
// The name of the container that the query asks for, or of the only one in the pod.
api::ApiResult<std::string> choose_container(const Call& call, const json::Value& pod);
api::ApiResult<http::ClientOptions> find_kubelet(Core& core, const std::string& node_name);
// Takes a slot for a log, exec, attach or port-forward. A user gets four even if a few others have taken all
// ordinary slots. Returns null if there is none.
UserPlaces::Place take_place_for_stream(const Call& call);
api::Status refusal_of_kubelet(const Call& call, const http::ClientResponse& response);

}  // namespace coxswain::registry
