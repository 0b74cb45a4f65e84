#include "libs/controllers/round_writes.h"

#include "libs/client/api_client.h"

namespace coxswain::controllers {
namespace {

constexpr std::int64_t kMostMsOfNamespace = 100;

std::string namespace_of(const std::string& key) { return key.substr(0, key.find('/')); }

}  // namespace

void RoundWrites::begin_round(std::string round_key) {
  round_key_ = std::move(round_key);
  spent_ms_.clear();
  for (auto& [key, failed] : failed_) failed.write = nullptr;
}

bool RoundWrites::waits(const std::string& key, const std::string& version) const {
  return has_failed(key, version) || is_out_of_time(key);
}

bool RoundWrites::is_out_of_time(const std::string& key) const {
  const auto found = spent_ms_.find(namespace_of(key));
  return found != spent_ms_.end() && found->second >= kMostMsOfNamespace;
}

bool RoundWrites::has_failed(const std::string& key, const std::string& version) const {
  const auto found = failed_.find(key);
  return found != failed_.end() && found->second.version == version;
}

bool RoundWrites::write(const std::string& key, const std::string& version, Write write) {
  if (!has_failed(key, version)) {
    if (is_out_of_time(key)) {
      request_round(round_key_);
      return false;
    }
    const std::int64_t began_ms = clock_->now_ms();
    const api::ApiResult<void> written = write();
    spent_ms_[namespace_of(key)] += clock_->now_ms() - began_ms;
    if (written.ok() || client::is_not_found(written.error())) {
      failed_.erase(key);
      queue_->forget(key);
      return written.ok();
    }
    queue_->add_backoff(key);
  }
  failed_[key] = {version, std::move(write)};
  return false;
}

// The controller gives the key its next back-off after an error, and forgets its failures otherwise.
ReconcileResult RoundWrites::retry(const std::string& key) {
  const auto found = failed_.find(key);
  if (found == failed_.end()) return Requeue::none();
  if (found->second.write) {
    const api::ApiResult<void> written = found->second.write();
    if (!written.ok() && !client::is_not_found(written.error())) return written.error();
  }
  failed_.erase(found);
  return Requeue::none();
}

}  // namespace coxswain::controllers
