#include "services/controller-manager/controllers/endpoints_write_pace.h"

#include <algorithm>

#include "libs/common/base/turns.h"

namespace coxswain::controllers {

void WritePace::forget_past(std::int64_t now_us) {
  while (!in_order_.empty() && in_order_.begin()->first <= now_us) {
    const std::string key = in_order_.extract(in_order_.begin()).value().second;
    until_us_.erase(key);
    // A namespace's entry expires together with its last key.
    const auto busy = busy_until_us_.find(namespace_of_key(key));
    if (busy != busy_until_us_.end() && busy->second <= now_us) busy_until_us_.erase(busy);
  }
}

std::int64_t WritePace::wait_ms(const std::string& key, std::int64_t now_ms) {
  const std::int64_t now_us = now_ms * 1000;
  forget_past(now_us);
  const auto until = until_us_.find(key);
  return until == until_us_.end() ? 0 : (until->second - now_us + 999) / 1000;
}

void WritePace::add(const std::string& key, const Written& written, std::int64_t now_ms) {
  if (written.objects == 0) return;
  const std::int64_t now_us = now_ms * 1000;
  forget_past(now_us);
  std::int64_t& busy_us = busy_until_us_[std::string(namespace_of_key(key))];
  busy_us = std::max(busy_us, now_us) + static_cast<std::int64_t>(written.objects) * kObjectUs +
            static_cast<std::int64_t>(written.endpoints) * kEndpointUs;
  const auto [until, fresh] = until_us_.try_emplace(key, busy_us);
  if (!fresh) {
    in_order_.erase({until->second, key});
    until->second = busy_us;
  }
  in_order_.insert({busy_us, key});
}

}  // namespace coxswain::controllers
