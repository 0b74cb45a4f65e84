#include "services/kubelet/pods/status_writer.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "libs/client/api_client.h"
#include "libs/common/json/json.h"
#include "libs/common/log/log.h"

namespace coxswain::kubelet {

namespace {

constexpr int kMostFailures = 5;  // that count

// The API will never take this status: another try does not help.
bool is_refused(const api::Status& answer) {
  return answer.code == 400 || answer.code == 413 || answer.code == 422;
}

}  // namespace

void StatusWriter::start() {
  thread_ = std::jthread([this](std::stop_token stop) { loop(stop); });
}

void StatusWriter::stop() {
  if (!thread_.joinable()) return;
  thread_.request_stop();
  thread_.join();
}

void StatusWriter::set(std::shared_ptr<const v1::Pod> pod, v1::PodStatus status) {
  std::string text = json::write(to_json(status));
  const std::lock_guard lock(mutex_);
  Item& item = items_[pod->metadata.uid];
  if (item.text == text) return;
  item.pod = std::move(pod);
  item.status = std::move(status);
  item.text = std::move(text);
  changed_.notify_all();
}

bool StatusWriter::flush(const std::string& uid, std::int64_t timeout_ms) {
  std::unique_lock lock(mutex_);
  return changed_.wait_for(lock, std::chrono::milliseconds(timeout_ms), [&] {
    const auto it = items_.find(uid);
    return it == items_.end() || it->second.text == it->second.sent;
  });
}

void StatusWriter::forget(const std::string& uid) {
  const std::lock_guard lock(mutex_);
  items_.erase(uid);
}

v1::PodStatus StatusWriter::latest(const std::string& uid) const {
  const std::lock_guard lock(mutex_);
  const auto it = items_.find(uid);
  return it == items_.end() ? v1::PodStatus() : it->second.status;
}

// Pods take turns: the status of one may change faster than it can be written.
std::string StatusWriter::next() const {
  const std::pair<const std::string, Item>* best = nullptr;
  for (const auto& entry : items_) {
    if (entry.second.text == entry.second.sent) continue;
    if (!best || entry.second.turn < best->second.turn) best = &entry;
  }
  return best ? best->first : "";
}

void StatusWriter::loop(std::stop_token stop) {
  std::unique_lock lock(mutex_);
  while (true) {
    const std::string uid = next();
    bool failing = false;
    if (uid.empty()) {
      if (stop.stop_requested()) return;
      changed_.wait(lock, stop, [&] {
        return std::any_of(items_.begin(), items_.end(),
                           [](const auto& i) { return i.second.text != i.second.sent; });
      });
      if (stop.stop_requested() && items_.empty()) return;
      continue;
    }
    const Item item = items_[uid];
    lock.unlock();
    const auto written = pod_api_.write_status(*item.pod, item.status);
    lock.lock();
    const auto it = items_.find(uid);
    if (it == items_.end()) continue;
    it->second.turn = ++turns_;
    if (written.ok() || written.error().code == 404 || written.error().code == 409 ||
        is_refused(written.error())) {
      if (!written.ok() && is_refused(written.error()) && !client::is_of_another_object(written.error())) {
        log_error("the api-server refused the status of a pod",
                  {{"pod", item.pod->metadata.name}, {"error", written.error().message}});
      }
      it->second.sent = item.text;
      it->second.failures = 0;
      changed_.notify_all();
    } else {
      failing = true;
      // Others go first, but not for ever.
      it->second.failures = std::min(it->second.failures + 1, kMostFailures);
      it->second.turn += std::uint64_t{8} << it->second.failures;
    }
    if (failing && stop.stop_requested()) return;
    if (failing) changed_.wait_for(lock, stop, std::chrono::milliseconds(500), [] { return false; });
  }
}

}  // namespace coxswain::kubelet
