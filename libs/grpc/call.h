// One gRPC call over a connection of its own: plain HTTP/2 with prior knowledge, as gRPC clients without TLS
// do.
#pragma once

#include <cstdint>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "libs/grpc/session.h"

namespace coxswain::grpc {

struct CallRequest {
  std::string address;  // an IP address
  int port = 0;
  std::string path;     // "/package.Service/Method"
  std::string message;  // protobuf
  std::string user_agent = "coxswain";
  std::int64_t timeout_ms = 1000;  // the timeout for the whole call
  std::size_t max_message_bytes = 4u << 20;
  std::string unix_socket{};  // when set, it is used instead of `address` and `port`
  std::vector<std::pair<std::string, std::string>> headers{};  // names in lower case
};

struct CallAnswer {
  bool connected = false;  // the server has spoken HTTP/2
  CallEnd end;             // kGrpcDeadlineExceeded: no answer in time, or `stop` was requested
  std::string message;     // the response, if end.code is kGrpcOk
};

// Blocks. Retries the connection until the time is up, except on a unix socket, where a failure shows at once
// that no server runs.
CallAnswer call_once(const CallRequest& request, std::stop_token stop = {});

}  // namespace coxswain::grpc
