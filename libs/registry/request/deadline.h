// How long a request may wait for other servers.
#pragma once

#include <cstdint>
#include <optional>

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Whether the request is a stream to or from another server. Watches do not count.
bool is_long_running(const RequestInfo& info);

// As in Kubernetes, a request has one minute, or less if its parameter `timeout` says so. Returns nullopt for
// watches and other streams, which have no limit.
std::optional<std::int64_t> time_left_ms(const Call& call);

// The timeout for a call to a webhook, from 1 to `most`. It is rounded up, so that the deadline has passed
// when the call times out.
int seconds_until_deadline(const Call& call, int most);

api::Status deadline_exceeded();  // 504

}  // namespace coxswain::registry
