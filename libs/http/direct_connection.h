// A TLS connection that OpenSSL makes without libcurl, for direct_client.h. Not thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "libs/common/base/result.h"
#include "libs/http/client.h"
#include "libs/http/tunnel.h"

namespace coxswain::http {

// Whether the server has an IP address and a CA of its own, and needs no proxy and no other rare option.
bool can_connect_directly(const ClientOptions& server);

// Call it only if can_connect_directly(). Returns null if TLS cannot be set up, for example because a
// certificate is refused. Errors are those of Client::send(). `until_ms` is a time of Clock::now_ms().
Result<std::unique_ptr<Tunnel>> connect_directly(const ClientOptions& server, std::int64_t until_ms);

Error too_late(const ClientOptions& server);
// Waits for `events` of poll(). Returns too_late() when `until_ms` has passed.
Result<void> wait_for_server(const ClientOptions& server, int fd, short events, std::int64_t until_ms);

}  // namespace coxswain::http
