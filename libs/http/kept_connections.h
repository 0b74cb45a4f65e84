// Makes many short calls to changing servers, and keeps their connections for later calls. libcurl
// only opens the connections, because its transfers cost more than the system calls for them (decision 0111).
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>

#include "libs/http/async_client.h"
#include "libs/http/protocols.h"

namespace coxswain::http {

// Call its functions only on the thread of its loop. Destroy it after close() has run and the loop has ended.
class KeptConnections {
 public:
  struct Limits {
    std::size_t idle_connections = 64;  // of all servers together, for each version of HTTP
    std::int64_t idle_ms = 90'000;
  };

  KeptConnections(CallLoop& loop, Limits limits);
  ~KeptConnections();

  // Works like AsyncClient::begin() with `on_data`. The request needs a time-out, which also limits
  // connecting. If a kept connection ends before the first byte of the answer, the request is sent once more
  // on a new one. If the server chooses HTTP/2, calls share a connection, and a call whose stream ends
  // without an answer is repeated in the same way.
  void begin(ClientOptions server, Protocols offered, ClientRequest request, Client::OnData on_data,
             AsyncClient::OnDone on_done);
  // Ends the open calls with kCancelled, and closes all connections. Do not begin a call afterwards.
  void close();

 private:
  class Impl;
  const std::unique_ptr<Impl> impl_;
};

}  // namespace coxswain::http
