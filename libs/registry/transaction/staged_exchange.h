// The Exchange of one request of a transaction. Its answer goes to the transaction. Its tasks run on the
// connection of the transaction's client.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <utility>

#include "libs/registry/request/call.h"

namespace coxswain::registry {

class StagedExchange final : public http::Exchange {
 public:
  // Runs at most once, on any thread. The Call is null if the request has not answered through exit.h.
  using Answered = std::function<void(CallPtr, http::Response)>;

  StagedExchange(std::shared_ptr<http::Exchange> client, http::Request request, Answered answered)
      : client_(std::move(client)), request_(std::move(request)), answered_(std::move(answered)) {}

  const http::Exchange& client() const { return *client_; }
  // Drops the callback, which owns the transaction, because the transaction keeps the Call from now on.
  void answer(CallPtr call, http::Response response) {
    std::unique_lock lock(mutex_);
    const Answered answered = std::exchange(answered_, nullptr);
    lock.unlock();
    if (answered) answered(std::move(call), std::move(response));
  }

  const http::Request& request() const override { return request_; }
  http::Request& mutable_request() override { return request_; }
  void respond(http::Response response) override { answer(nullptr, std::move(response)); }
  bool hold_answer(std::size_t) override { return true; }  // the transaction pays when it gets the answer

  // A transaction has no requests that stream.
  void begin(int, http::Headers) override { respond({.status = 500}); }
  bool write(std::vector<http::Chunk>) override { return false; }
  void end() override {}
  std::size_t queued_bytes() const override { return 0; }
  void on_drained(std::function<void()>) override {}

  void on_closed(std::function<void()> closed) override { client_->on_closed(std::move(closed)); }
  bool closed() const override { return client_->closed(); }
  void post(std::int64_t delay_ms, std::function<void()> task) override {
    client_->post(delay_ms, std::move(task));
  }
  void take_turn(std::int64_t delay_ms, std::function<void()> task) override {
    client_->take_turn(delay_ms, std::move(task));
  }

 private:
  const std::shared_ptr<http::Exchange> client_;
  http::Request request_;
  std::mutex mutex_;
  Answered answered_;  // guarded by mutex_
};

// `call.staged` must be set.
inline StagedExchange& staged_exchange_of(const Call& call) {
  return static_cast<StagedExchange&>(*call.exchange);
}

}  // namespace coxswain::registry
