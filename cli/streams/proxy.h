// A local HTTP server that passes requests on to the api-server, with the identity of the session. Watches,
// logs and upgrades pass, too. Each client has a thread.
//
//   COX_ASSIGN_OR_RETURN(const Listening listening, listen_on_port("127.0.0.1", 0));
//   serve_proxy(session, listening, {.check = [](http::Request& request) -> std::optional<http::Response> {
//     if (!has_secret(request)) return text_response(403, "Forbidden");
//     return std::nullopt;
//   }});
#pragma once

#include <functional>
#include <optional>
#include <stop_token>

#include "cli/session.h"
#include "cli/streams/proxy_rules.h"
#include "cli/streams/sockets.h"

namespace coxswain::cli::streams {

struct ProxyOptions {
  // Sees each request before its body is read, on the thread of its client. It may change the request. If it
  // returns a response, the client gets that, and the api-server gets nothing. The proxy itself refuses no
  // sender, so this function is required: ProxyFilter has the checks of `coxctl proxy`.
  std::function<std::optional<http::Response>(http::Request& head)> check;
  int keep_alive_seconds = 0;  // TCP keep-alive of upgraded connections to the api-server; 0: none
};

// Returns when `stop` is requested and all clients are disconnected. SIGPIPE is ignored from then on.
Result<void> serve_proxy(const Session& session, const Listening& listening, const ProxyOptions& options,
                         std::stop_token stop = {});

}  // namespace coxswain::cli::streams
