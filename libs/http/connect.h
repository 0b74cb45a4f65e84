// Checks whether a server accepts TCP connections.
#pragma once

#include <cstdint>
#include <stop_token>
#include <string>

#include "libs/common/base/result.h"

namespace coxswain::http {

// Connects to "http://HOST:PORT" and hangs up at once. HOST is a name or an address (IPv6 in brackets).
Result<void> try_connect(const std::string& server, std::int64_t timeout_ms, std::stop_token stop = {});

}  // namespace coxswain::http
