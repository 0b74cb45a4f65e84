// Asynchronous HTTP calls: one thread runs any number of them. They are meant for watches, of which a daemon
// has many, mostly idle.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <stop_token>
#include <string_view>

#include "libs/http/client.h"

namespace coxswain::http {

// A thread that makes calls and runs tasks, one after another. A task or a callback must not wait: all others
// on this thread would wait with it. Thread-safe.
class CallLoop {
 public:
  using Task = std::function<void()>;

  CallLoop();
  ~CallLoop();  // joins the thread and drops pending tasks. All calls must have ended.
  CallLoop(const CallLoop&) = delete;
  CallLoop& operator=(const CallLoop&) = delete;

  void post(Task task);
  void post_after(std::int64_t ms, Task task);
  // How many connections stay open for later calls. The default is four per running call.
  void keep_connections(int count);
  // How many calls may set up their connections at the same time. The others are queued, and their time-outs
  // start only when they leave the queue. Use it for a loop whose calls all go to one server, where TLS
  // handshakes are expensive.
  void limit_new_connections(int count);

  // Clients call this on the loop's thread only. `easy_handle` is a libcurl handle; `done` gets its CURLcode.
  void add(void* easy_handle, std::function<void(int code)> done);
  void abort(void* easy_handle);  // does nothing if the call has ended
  // Like add(), for a handle with CURLOPT_CONNECT_ONLY. libcurl keeps its connection until remove().
  void connect(void* easy_handle, std::function<void(int code)> done);
  void remove(void* easy_handle);  // `done` is not called afterwards
  // For a socket that libcurl does not manage; also on the loop's thread only. `ready` runs whenever the
  // socket can be read, or, with `for_writing`, written. Returns false if the kernel refuses.
  bool watch_socket(int socket, bool for_writing, Task ready);
  void forget_socket(int socket);  // call it before the socket is closed

 private:
  class Impl;
  const std::unique_ptr<Impl> impl_;
};

class AsyncClient : public Client {
 public:
  using OnDone = std::function<void(Result<ClientResponse>)>;
  // Works like send() if `on_data` is empty, and like stream() otherwise. Call it on the thread of `loop`,
  // which also runs the callbacks. `on_done` is called once, after this function has returned, and as the
  // last callback. The client must live until then.
  virtual void begin(CallLoop& loop, ClientRequest request, OnData on_data, OnDone on_done,
                     std::stop_token stop) = 0;
};

Result<std::unique_ptr<AsyncClient>> make_async_client(const ClientOptions& options);

}  // namespace coxswain::http
