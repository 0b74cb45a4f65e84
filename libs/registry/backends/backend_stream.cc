#include "libs/registry/backends/backend_stream.h"

#include <linux/sockios.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <string>
#include <string_view>

#include "libs/common/base/sleep.h"
#include "libs/http/pauses.h"
#include "libs/registry/request/respond.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostUnsentBytes = 256 * 1024;  // the limit of the queue to the backend
constexpr int kStopCheckMs = 1'000;                   // the poll timeout while the backend does not read

// Forwards bytes until the client or the backend closes the connection.
void pass_bytes(http::Tunnel& backend, BackendStream& client) {
  std::string unsent;
  while (!client.token().stop_requested()) {
    std::string received;
    const http::Tunnel::Outcome outcome = backend.read(received);
    if (!received.empty() && !client.push(std::move(received))) return;
    if (outcome == http::Tunnel::Outcome::kEnd) return;
    if (unsent.empty()) unsent = client.sent->take().bytes;
    if (!unsent.empty()) {
      const Result<std::size_t> written = backend.write(unsent);
      if (!written.ok()) return;
      unsent.erase(0, *written);
    }
    if (outcome == http::Tunnel::Outcome::kSome) continue;
    // Further data from the client waits until the backend has read the unsent bytes.
    const bool is_stuck = !unsent.empty();
    pollfd waits[2] = {{backend.fd(), static_cast<short>(is_stuck ? POLLIN | POLLOUT : POLLIN), 0},
                       {client.sent->fd(), POLLIN, 0}};
    ::poll(waits, is_stuck ? 1 : 2, is_stuck ? kStopCheckMs : -1);
  }
}

// TCP sends the FIN only after all unsent bytes. A backend that does not read would therefore keep its
// session open, and the session would count against no user's limit. So such a backend gets a TCP reset when
// the socket is closed.
void hang_up(int socket) {
  constexpr int kPatienceMs = 5'000, kPauseMs = 20;
  if (::shutdown(socket, SHUT_WR) != 0) return;
  for (int waited_ms = 0; waited_ms < kPatienceMs; waited_ms += kPauseMs) {
    if (int unsent = 0; ::ioctl(socket, SIOCOUTQNSD, &unsent) != 0 || unsent == 0) return;
    sleep_for_ms(kPauseMs, {});
  }
  const linger at_once{1, 0};
  ::setsockopt(socket, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
}

}  // namespace

void BackendStream::join(http::Tunnel& backend, http::Headers headers) {
  http::allow_pauses(*call->exchange, http::kLongestPauseMs);
  const bool upgraded = begin_upgrade(call, std::move(headers),
                                      [queue = sent](std::string_view bytes) { return queue->push(bytes); });
  if (!upgraded) return respond_status(call, api::bad_request("this connection cannot be upgraded"));
  pass_bytes(backend, *this);
  end_stream(call);
  hang_up(backend.fd());
}

void run_backend_stream(const CallPtr& call, UserPlaces::Place place,
                        std::function<void(BackendStream&)> speak) {
  const auto stream = std::make_shared<BackendStream>(call);
  if (!http::find_header(call->request().headers, "Upgrade").empty()) {
    const Result<std::shared_ptr<ByteQueue>> queue = ByteQueue::make(kMostUnsentBytes);
    if (!queue.ok()) return respond_status(call, api::service_unavailable(queue.error().message, 1));
    stream->sent = *queue;
    // A weak pointer avoids a cycle, because the exchange owns the queue.
    stream->sent->on_room = [weak = std::weak_ptr(call->exchange)] {
      if (const auto exchange = weak.lock()) http::read_on(*exchange);
    };
  }
  const auto leave = [weak = std::weak_ptr(stream)] {
    const auto alive = weak.lock();
    if (alive == nullptr) return;
    alive->cancel();
    if (alive->sent != nullptr) alive->sent->close();
  };
  call->exchange->on_closed(leave);
  call->core.log_threads.run([stream, place = std::move(place), speak = std::move(speak)] { speak(*stream); },
                             leave);
}

}  // namespace coxswain::registry
