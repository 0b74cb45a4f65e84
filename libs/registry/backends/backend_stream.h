// A request that is passed on to another server, such as a kubelet or a pod. It has a thread of its own,
// which may wait for that server and for the client.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "libs/common/threads/byte_queue.h"
#include "libs/http/blocking_stream.h"
#include "libs/http/tunnel.h"
#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Shared between that thread and the connection of the client.
struct BackendStream : http::BlockingStream {
  explicit BackendStream(CallPtr c) : BlockingStream(c->exchange), call(std::move(c)) {}
  const CallPtr call;
  std::shared_ptr<ByteQueue> sent;  // the client's bytes after an upgrade; null without an upgrade

  // Answers 101 with these headers, and passes bytes on in both directions until one side ends the
  // connection.
  void join(http::Tunnel& backend, http::Headers headers);
};

// Starts the thread, which holds the slot `place` until it ends. `speak` answers the request.
void run_backend_stream(const CallPtr& call, UserPlaces::Place place,
                        std::function<void(BackendStream&)> speak);

}  // namespace coxswain::registry
