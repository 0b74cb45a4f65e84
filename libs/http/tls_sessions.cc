#include "libs/http/tls_sessions.h"

#include <utility>

namespace coxswain::http {

void TlsSessions::add(TlsSession session) {
  std::size_t bytes = session.client.identity.common_name.size();
  for (const std::string& group : session.client.identity.organizations)
    bytes += sizeof(group) + group.size();
  if (bytes > kMostIdentityBytes) return;
  Queue added;  // a failed allocation must leave the table unchanged
  added.push_back(std::move(session));
  const std::lock_guard lock(mutex_);
  if (!by_ticket_.emplace(added.front().ticket, added.begin()).second) return;
  Queue& queue = queue_of(added.front());
  queue.splice(queue.end(), added);
  if (queue.size() <= kMostSessions) return;
  by_ticket_.erase(queue.front().ticket);
  queue.pop_front();
}

std::optional<TlsSession> TlsSessions::find(std::string_view ticket, std::time_t now) const {
  const std::lock_guard lock(mutex_);
  const auto found = by_ticket_.find(ticket);
  if (found == by_ticket_.end()) return std::nullopt;
  const VerifiedClient& client = found->second->client;
  const std::time_t age = now - client.verified_at;
  if (age < 0 || age >= kLifetimeSeconds || now >= client.expires_at) return std::nullopt;
  return *found->second;
}

void TlsSessions::remove(std::string_view ticket) {
  const std::lock_guard lock(mutex_);
  const auto found = by_ticket_.find(ticket);
  if (found == by_ticket_.end()) return;
  const Queue::iterator session = found->second;
  by_ticket_.erase(found);
  queue_of(*session).erase(session);
}

}  // namespace coxswain::http
