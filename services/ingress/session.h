// The proxy's logic for one client connection, without sockets or a clock. server.cc fills and empties the
// four buffers, and calls advance().
//
// A connection to a backend serves one client only. So a backend that parses a request differently from the
// proxy cannot send one client's response to another client.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "services/ingress/body.h"
#include "services/ingress/head.h"
#include "services/ingress/table.h"

namespace coxswain::ingress {

// No more is read or passed on while a buffer holds this much, so a slow receiver slows the sender.
inline constexpr std::size_t kBufferBytes = 16 * 1024;

class Session {
 public:
  // `seed` seeds the random choice of endpoints.
  Session(Client client, std::uint64_t seed) : client_(std::move(client)), random_(seed) {}

  std::string from_client, to_client, from_backend, to_backend;
  // With TLS: the namespace whose certificate the client has seen. The client cannot reach hosts of other
  // namespaces.
  std::optional<std::string> certified_ns;

  void advance(const Table& table);
  bool wants_client_bytes() const;
  bool wants_backend_bytes() const;
  // Identifies the backend connection that the session needs. Each connection has a new number; 0 means none.
  std::uint64_t link() const { return link_; }
  const Endpoint& endpoint() const { return endpoint_; }
  bool finished() const { return phase_ == Phase::kFinished; }  // if true, send to_client and then close

  void client_ended() { client_ended_ = true; }
  void backend_ended(bool in_order);
  void backend_unreachable();  // none of to_backend was sent

  // The idle timeout. A whole message head must arrive within this time.
  std::int64_t patience_ms() const;
  std::uint64_t awaited_head() const;  // the number of the request whose head is due; 0: none
  void time_out();

 private:
  enum class Phase { kRequestHead, kAnswerHead, kAnswerBody, kTunnel, kFinished };

  // Each returns whether the next step may do more.
  bool read_request(const Table& table);
  bool pass_request_body();
  bool read_answer();
  bool pass_answer_body();
  bool pass_tunnel();
  bool refuse(const Refusal& refusal);
  bool end_exchange(bool keep_alive);
  bool finish();

  void forward(const RequestHead& request, Backend backend);
  void open_link(std::size_t index);
  void drop_link();

  const Client client_;
  std::uint64_t random_;
  Phase phase_ = Phase::kRequestHead;
  std::uint64_t requests_ = 0, links_ = 0, link_ = 0;
  std::size_t looked_at_ = 0;  // bytes already searched for the end of a head
  bool client_ended_ = false, backend_ended_ = false, backend_in_order_ = false;
  Endpoint endpoint_;

  // The state of the current request.
  struct Exchange {
    bool is_head = false, http_1_0 = false, websocket = false, keep_alive = false, keep_link = false;
    Backend backend;
    std::size_t index = 0, attempts = 0;
    std::string repeat;  // the request, kept for a retry if the backend closes a reused connection
    Body request, answer;
  } now_;
};

}  // namespace coxswain::ingress
