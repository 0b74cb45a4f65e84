#include "libs/controllers/round_writes.h"

#include "libs/client/api_client.h"

namespace coxswain::controllers {

void RoundWrites::begin_round() {
  for (auto& [key, failed] : failed_) failed.write = nullptr;
}

bool RoundWrites::waits(const std::string& key, const std::string& version) const {
  const auto found = failed_.find(key);
  return found != failed_.end() && found->second.version == version;
}

bool RoundWrites::write(const std::string& key, const std::string& version, Write write) {
  if (!waits(key, version)) {
    const api::ApiResult<void> written = write();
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
