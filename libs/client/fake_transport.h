// For tests: an in-process http::AsyncClient that gets its answers from a function.
#pragma once

#include <functional>
#include <mutex>
#include <semaphore>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "libs/http/async_client.h"

namespace coxswain::client {

// Implements begin() for blocking clients, with a thread for each call.
class WaitingClient : public http::AsyncClient {
 public:
  void begin(http::CallLoop& loop, http::ClientRequest request, OnData on_data, OnDone on_done,
             std::stop_token stop) override {
    const std::lock_guard lock(threads_mutex_);
    threads_.emplace_back([this, &loop, request = std::move(request), on_data = std::move(on_data),
                           on_done = std::move(on_done), stop = std::move(stop)] {
      const auto hand_over = [&](std::string_view data) {
        bool wants_more = false;
        std::binary_semaphore taken{0};
        loop.post([&] {
          wants_more = on_data(data);
          taken.release();
        });
        taken.acquire();
        return wants_more;
      };
      const auto ignore_headers = [](int, const http::Headers&) {};
      auto outcome = on_data ? stream(request, ignore_headers, hand_over, stop) : send(request, stop);
      loop.post([on_done, outcome = std::move(outcome)] { on_done(outcome); });
    });
  }

 private:
  std::mutex threads_mutex_;
  std::vector<std::jthread> threads_;  // guarded by threads_mutex_
};

class FakeTransport : public WaitingClient {
 public:
  using Handler = std::function<Result<http::ClientResponse>(const http::ClientRequest&)>;
  // Handles a watch: calls on_data, and returns when the stream ends.
  using StreamHandler =
      std::function<Result<http::ClientResponse>(const http::ClientRequest&, const OnData&, std::stop_token)>;

  explicit FakeTransport(Handler handler, StreamHandler stream_handler = nullptr)
      : handler_(std::move(handler)), stream_handler_(std::move(stream_handler)) {}

  Result<http::ClientResponse> send(const http::ClientRequest& request, std::stop_token = {}) override {
    remember(request);
    return handler_(request);
  }
  Result<http::ClientResponse> stream(const http::ClientRequest& request, OnHeaders on_headers,
                                      OnData on_data, std::stop_token stop) override {
    remember(request);
    on_headers(200, {});
    return stream_handler_(request, on_data, stop);
  }
  std::vector<http::ClientRequest> requests() const {
    std::lock_guard lock(mutex_);
    return requests_;
  }

 private:
  void remember(const http::ClientRequest& request) {
    std::lock_guard lock(mutex_);
    requests_.push_back(request);
  }
  const Handler handler_;
  const StreamHandler stream_handler_;
  mutable std::mutex mutex_;
  std::vector<http::ClientRequest> requests_;  // guarded by mutex_
};

inline http::ClientResponse answer_of(int status, std::string body) { return {status, {}, std::move(body)}; }

}  // namespace coxswain::client
