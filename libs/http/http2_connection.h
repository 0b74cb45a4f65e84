// One HTTP/2 connection of a client, and the calls that share it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "libs/http/async_client.h"
#include "libs/http/http2_client_session.h"
#include "libs/http/tunnel.h"

namespace coxswain::http {

// It keeps itself alive from its first call until it is closed. All functions except connect() run on the
// thread of its loop.
class Http2Connection : public std::enable_shared_from_this<Http2Connection> {
 public:
  static constexpr std::int64_t kNever = INT64_MAX;

  struct Call {
    ClientRequest request;  // its timeout_ms is not used
    Client::OnData on_data;
    AsyncClient::OnDone on_done;
    std::int64_t until_ms = kNever;
    std::stop_token stop{};
  };
  struct Rules {
    // A connection that is silent for this time gets a ping, and is closed if it stays silent for the same
    // time again. 0: it sends no pings.
    std::int64_t ping_after_ms = 0;
    std::int64_t idle_ms = 0;  // how long it stays open without calls
    // Gets the calls that the server has refused without an answer. If this is empty, they fail.
    std::function<void(Call)> repeat{};
    // `repeat` also gets the calls without an answer if a connection that has worked is lost.
    bool repeats_after_loss = false;
  };

  Http2Connection(CallLoop& loop, ClientOptions server, Rules rules);

  // Call one of these two, once.
  void connect();  // blocks, so it needs a thread of its own
  void start(std::unique_ptr<Tunnel> tunnel);

  const ClientOptions& server() const { return server_; }
  bool has_room(const ClientRequest& request) const;
  // Works like AsyncClient::begin(). Call check_text() first.
  void add(Call call);
  void close(const Error& error);  // the open calls get this error

 private:
  using CallId = std::uint64_t;
  struct OpenCall : Call {
    Http2ClientSession::StreamId stream = 0;  // 0: the request has not been sent
    std::size_t received_before = 0;          // received_bytes_ when the call was added
    ClientResponse response{};
    std::unique_ptr<std::stop_callback<CallLoop::Task>> on_stop{};
  };

  CallLoop::Task step(CallLoop::Task change);
  void send_later();
  void receive();
  void send();
  void open_streams();
  void handle_events();
  void take_data(CallId id, std::string_view data);
  void check_silence_later();
  void check_times_at(std::int64_t due_ms);
  void check_times();
  void rest_or_close();
  OpenCall take_call(CallId id);
  void finish(CallId id, Result<ClientResponse> outcome);
  void repeat(CallId id, const std::string& why);
  void lose(const std::string& why);
  Error lost(const std::string& why) const;

  CallLoop& loop_;
  const ClientOptions server_;
  const Rules rules_;
  std::shared_ptr<Http2Connection> self_;  // set until close()
  std::mutex closing_;                     // keeps close() waiting while connect() uses the loop
  std::stop_source closed_;
  std::unique_ptr<Tunnel> tunnel_;
  Http2ClientSession session_;
  std::string input_, output_;
  std::optional<bool> waits_to_write_;  // empty: the loop does not watch the socket yet
  bool will_send_ = false;              // a task that calls send() is pending
  bool will_receive_ = false;           // a task that calls receive() is pending
  bool has_received_ = false;           // bytes have arrived since the last check for silence
  bool has_pinged_ = false;             // that check has sent a ping
  bool has_answered_ = false;           // the server has answered a call
  bool may_hang_ = false;               // a call has timed out, and no byte has arrived since its beginning
  std::size_t received_bytes_ = 0, received_at_last_call_ = 0;
  std::size_t body_bytes_ = 0;  // of the open calls
  std::int64_t next_check_ms_ = kNever, idle_until_ms_ = kNever;
  CallId last_call_ = 0;
  std::map<CallId, OpenCall> calls_;
  std::vector<CallId> unsent_calls_;
  std::map<Http2ClientSession::StreamId, CallId> streams_;
};

}  // namespace coxswain::http
