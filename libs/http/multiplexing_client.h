// A client whose asynchronous GETs share HTTP/2 connections (decision 0061). It is meant for a daemon with
// many watches. All other calls use HTTP/1.1, and so do those to a server that does not speak HTTP/2.
#pragma once

#include <cstdint>
#include <memory>

#include "libs/http/async_client.h"

namespace coxswain::http {

// A connection that is silent for `ping_after_ms` gets a ping. If it stays silent for the same time again,
// its calls fail with kIo.
Result<std::unique_ptr<AsyncClient>> make_multiplexing_client(const ClientOptions& options,
                                                              std::int64_t ping_after_ms = 15'000);

}  // namespace coxswain::http
