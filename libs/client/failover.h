// One http::AsyncClient for several api-servers of one cluster. It keeps using a server that works, and moves
// to the next one in the list when that server is unreachable, silent or not ready.
//
// A request is tried at each server at most once, within its own time-out. A write that may have been
// executed is never sent again: it goes to another server only if nothing of it was sent, or if the answer
// says that nothing happened (503 with Retry-After). All other results are returned unchanged.
//
// A thread probes /readyz of the server in use, and of servers that still feed a watch. So watches also leave
// a server that hangs or has lost its quorum: they end with kUnavailable, and resume from their
// resourceVersion at the next server.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "libs/http/async_client.h"

namespace coxswain::client {

struct ApiServer {
  std::string url;  // for messages
  std::shared_ptr<http::AsyncClient> transport;
};

struct FailoverOptions {
  std::int64_t probe_period_ms = 3'000;  // 0 disables probing
  std::int64_t probe_timeout_ms = 2'000;
};

// `servers`: at least one, in the order in which they are tried.
std::shared_ptr<http::AsyncClient> make_failover_client(std::vector<ApiServer> servers,
                                                        FailoverOptions options = {});

// Decides what the result of one attempt means for the server and for the request. Pure.
struct Judgement {
  enum class Server { kGood, kNotReady, kGone };
  Server server = Server::kGood;
  bool repeat = false;  // the same request may be tried at another server
  bool operator==(const Judgement&) const = default;
};
Judgement judge(const http::ClientRequest& request, const Result<http::ClientResponse>& outcome);

// "https://HOST:PORT", without a path; a slash at the end is dropped. kInvalidArgument says what is wrong.
Result<std::vector<std::string>> parse_server_urls(const std::vector<std::string>& urls);

}  // namespace coxswain::client
