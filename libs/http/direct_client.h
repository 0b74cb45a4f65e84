// A client for a program that starts often and ends soon. It makes ordinary calls without libcurl, which
// takes longer to load than a call takes (decision 0121).
#pragma once

#include <memory>

#include "libs/http/async_client.h"

namespace coxswain::http {

// Works like make_async_client(), whose client gets all calls that need more than direct_connection.h offers,
// and those that can be stopped.
Result<std::unique_ptr<AsyncClient>> make_direct_client(const ClientOptions& options);

}  // namespace coxswain::http
