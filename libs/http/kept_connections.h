// Makes many short HTTP/1.1 calls to changing servers, and keeps their connections for later calls. libcurl
// only opens the connections, because its transfers cost more than the system calls for them (decision 0111).
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>

#include "libs/http/async_client.h"

namespace coxswain::http {

// Call its functions only on the thread of its loop. Destroy it after close() has run and the loop has ended.
class KeptConnections {
 public:
  struct Limits {
    std::size_t idle_connections = 64;  // of all servers together
    std::int64_t idle_ms = 90'000;
  };

  KeptConnections(CallLoop& loop, Limits limits);
  ~KeptConnections();

  // Works like AsyncClient::begin() with `on_data`. The request needs a time-out, which also limits
  // connecting. If a kept connection ends before the first byte of the answer, the request is sent once more
  // on a new one.
  void begin(ClientOptions server, ClientRequest request, Client::OnData on_data,
             AsyncClient::OnDone on_done);
  // Ends the open calls with kCancelled, and closes all connections. Do not begin a call afterwards.
  void close();

 private:
  class Impl;
  const std::unique_ptr<Impl> impl_;
};

}  // namespace coxswain::http
