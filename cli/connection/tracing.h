// What -v prints about requests. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "libs/http/client.h"

namespace coxswain::cli {

// From level 6 on there is a line for each answer. 7 adds the requests with their headers, and 8 the headers
// of answers and the beginnings of bodies. 9 and 10 show more of the bodies. No level shows credentials, or
// bodies that may have Secrets or tokens.
std::string trace_request(std::int64_t level, const http::ClientOptions& server,
                          const http::ClientRequest& request);
std::string trace_answer(std::int64_t level, const http::ClientOptions& server,
                         const http::ClientRequest& request, const Result<http::ClientResponse>& answer,
                         std::int64_t elapsed_ms);

}  // namespace coxswain::cli
