#include "libs/http/places.h"

#include <boost/asio/post.hpp>

namespace coxswain::http {

void Places::close(ConnectionId id) {
  const auto seat = seats_.find(id);
  if (seat == seats_.end()) return;
  if (seat->second.io != nullptr) {
    boost::asio::post(*seat->second.io, [weak = std::move(seat->second.guest), mark = mark_] {
      if (const auto guest = weak.lock()) guest->close();
    });
  }
  seats_.erase(seat);
}

ConnectionId Places::arrive(const std::string& address) {
  const std::lock_guard lock(mutex_);
  if (mark_.use_count() > kManyUnclosed && table_.would_evict_its_own(address)) return 0;
  const ConnectionId id = ++last_;
  seats_.emplace(id, Seat{});
  if (const ConnectionId gone = table_.arrive(id, address); gone != 0) {
    close(gone);
    if (gone == id) return 0;
  }
  return id;
}

bool Places::settle(ConnectionId id, std::weak_ptr<Guest> guest, boost::asio::io_context& io) {
  const std::lock_guard lock(mutex_);
  const auto seat = seats_.find(id);
  if (seat == seats_.end()) return false;
  seat->second = {std::move(guest), &io};
  return true;
}

ConnectionId Places::add(const Payer& payer, std::weak_ptr<Guest> guest, boost::asio::io_context& io) {
  const std::lock_guard lock(mutex_);
  const ConnectionId id = ++last_;
  const ConnectionId gone = table_.add(id, payer);
  if (gone == id) return 0;
  close(gone);
  seats_.emplace(id, Seat{std::move(guest), &io});
  return id;
}

bool Places::identify(ConnectionId id, const Payer& payer) {
  const std::lock_guard lock(mutex_);
  if (!seats_.contains(id)) return false;
  const ConnectionId gone = table_.identify(id, payer);
  if (gone != 0 && gone != id) close(gone);
  return gone != id;
}

void Places::heard_from(ConnectionId id) {
  const std::lock_guard lock(mutex_);
  table_.heard_from(id);
}

void Places::leave(ConnectionId id) noexcept {
  const std::lock_guard lock(mutex_);
  table_.leave(id);
  seats_.erase(id);
}

}  // namespace coxswain::http
