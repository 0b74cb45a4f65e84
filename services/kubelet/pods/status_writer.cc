#include "services/kubelet/pods/status_writer.h"

#include <algorithm>
#include <chrono>
#include <string_view>
#include <tuple>
#include <utility>

#include "libs/client/api_client.h"
#include "libs/common/json/json.h"
#include "libs/common/log/log.h"
#include "services/kubelet/core/short_status.h"
#include "services/kubelet/core/status.h"

namespace coxswain::kubelet {

namespace {

constexpr int kMostFailures = 5;                      // further failures do not lengthen the delay
constexpr std::size_t kMostStatusBytes = 1536 << 10;  // the size limit of an API object

constexpr std::uint64_t kWritesWithoutPause = 20;  // enough for a pod to start
constexpr std::size_t kMostBytesWithoutPause = 128 << 10;
constexpr std::size_t kBytesPerSecond = 32 << 10;

// Each write makes the api-server and all watchers process the whole pod, and the pod's user does not pay for
// that.
std::chrono::seconds pause_after_write(std::size_t bytes, std::uint64_t writes) {
  if (writes < kWritesWithoutPause) return {};
  return std::chrono::seconds(bytes <= kMostBytesWithoutPause ? 0 : bytes / kBytesPerSecond);
}

bool reports_ready(const v1::PodStatus& status) {
  return std::ranges::any_of(status.conditions,
                             [](const auto& c) { return c.type == "Ready" && c.status == "True"; });
}

// Services, proxies and NetworkPolicies ignore the address of a finished pod.
std::string used_address(const v1::PodStatus& status) { return is_over(status) ? "" : status.podIP; }

// Whether the API has rejected the status permanently, so that a retry would not help.
bool is_refused(const api::Status& answer) {
  return answer.code == 400 || answer.code == 413 || answer.code == 422;
}

// Writes the longest form of the status that fits into the Pod object. `bytes` is the size of the full
// status.
api::ApiResult<std::size_t> write_what_fits(PodApi& pod_api, const v1::Pod& pod, const v1::PodStatus& status,
                                            std::size_t bytes) {
  const auto is_too_large = [](const auto& r) { return !r.ok() && r.error().code == 413; };
  if (bytes <= kMostStatusBytes) {
    if (auto whole = pod_api.write_status(pod, status); !is_too_large(whole)) return whole;
  }
  auto written = pod_api.write_status(pod, with_short_texts(status));
  if (is_too_large(written)) written = pod_api.write_status(pod, without_containers(status));
  if (written.ok()) {
    pod_api.event(pod, "", true, "StatusShortened",
                  "Parts of the status are left out, because the Pod object would become too large");
  }
  return written;
}

// If the API refuses a part of the status, the cluster must still learn the phase, the readiness and the
// address. Otherwise Services would keep an address that may soon belong to another pod.
api::ApiResult<std::size_t> write_what_is_accepted(PodApi& pod_api, const v1::Pod& pod,
                                                   const v1::PodStatus& status, std::size_t bytes) {
  const auto written = write_what_fits(pod_api, pod, status, bytes);
  if (written.ok() || (written.error().code != 400 && written.error().code != 422) ||
      client::is_of_another_object(written.error()))
    return written;
  v1::PodStatus reduced = status;
  reduced.initContainerStatuses = pod.status.initContainerStatuses;
  reduced.containerStatuses = pod.status.containerStatuses;
  reduced.ephemeralContainerStatuses = pod.status.ephemeralContainerStatuses;
  COX_RETURN_IF_ERROR(pod_api.write_status(pod, with_short_texts(std::move(reduced))));
  return written;  // the refusal is still logged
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
  const auto [place, is_new] = items_.try_emplace(pod->metadata.uid);
  Item& item = place->second;
  if (is_new) item.turn = turns_;
  item.pod = std::move(pod);  // frees the old version, even if the status is unchanged
  if (item.text == text) return;
  // Services must not send traffic to a pod that has failed or has lost its address.
  item.is_urgent |= status.phase != item.status.phase || status.podIP != item.status.podIP ||
                    (item.was_sent_ready && !reports_ready(status));
  item.addresses.insert(used_address(status));
  item.status = std::move(status);
  item.text = std::move(text);
  changed_.notify_all();
}

bool StatusWriter::flush(const std::string& uid, std::int64_t timeout_ms) {
  std::unique_lock lock(mutex_);
  if (const auto it = items_.find(uid); it != items_.end() && it->second.text != it->second.sent) {
    it->second.is_urgent = true;
    changed_.notify_all();
  }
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

bool StatusWriter::may_show_address(const v1::Pod& pod, const std::string& ip) const {
  const std::lock_guard lock(mutex_);
  const auto it = items_.find(pod.metadata.uid);
  return used_address(pod.status) == ip || (it != items_.end() && it->second.addresses.contains(ip));
}

// Serves the namespaces round-robin in name order, and the pods of each namespace round-robin, because new
// statuses may arrive faster than they can be written. A namespace with large pods yields to the others, so
// that it cannot take nearly all of the time. Pods whose write has just failed come last.
std::string StatusWriter::next(Clock::time_point now) const {
  const auto rank = [this](const Item& item) {
    const std::string_view ns = item.pod->metadata.namespace_;
    const bool has_failed = item.turn > turns_;
    if (has_failed) return std::tuple(Clock::time_point::max(), 0, std::string_view(), item.turn);
    const auto yields = yields_until_.find(ns);
    return std::tuple(yields == yields_until_.end() ? Clock::time_point() : yields->second,
                      ns > last_namespace_ ? 0 : 1, ns, item.turn);
  };
  const std::pair<const std::string, Item>* best = nullptr;
  for (const auto& entry : items_) {
    if (entry.second.text == entry.second.sent) continue;
    if (!entry.second.is_urgent && now < entry.second.paused_until) continue;
    if (!best || rank(entry.second) < rank(best->second)) best = &entry;
  }
  return best ? best->first : "";
}

void StatusWriter::loop(std::stop_token stop) {
  std::unique_lock lock(mutex_);
  while (true) {
    const bool is_stopping = stop.stop_requested();
    const std::string uid = next(is_stopping ? Clock::time_point::max() : Clock::now());
    bool failing = false;
    if (uid.empty()) {
      if (is_stopping) return;
      changed_.wait(lock, stop, [&] {
        return std::ranges::any_of(items_, [](const auto& i) { return i.second.text != i.second.sent; });
      });
      changed_.wait_for(lock, stop, std::chrono::seconds(1), [&] { return !next(Clock::now()).empty(); });
      continue;
    }
    const Item item = items_[uid];
    items_[uid].is_urgent = false;
    items_[uid].was_sent_ready = reports_ready(item.status);
    last_namespace_ = item.pod->metadata.namespace_;
    lock.unlock();
    const Clock::time_point began = Clock::now();
    const auto written = write_what_is_accepted(pod_api_, *item.pod, item.status, item.text.size());
    const std::chrono::seconds pause = pause_after_write(written.ok() ? *written : 0, item.writes);
    const Clock::time_point ended = Clock::now();
    lock.lock();
    std::erase_if(yields_until_, [ended](const auto& entry) { return entry.second <= ended; });
    yields_until_[item.pod->metadata.namespace_] = ended + (ended - began);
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
      it->second.addresses = {used_address(item.status), used_address(it->second.status)};
      it->second.failures = 0;
      ++it->second.writes;
      it->second.paused_until = Clock::now() + pause;
      if (it->second.text == item.text) it->second.is_urgent = false;  // flush() may have set it again
      changed_.notify_all();
    } else {
      failing = true;
      it->second.paused_until = {};
      // Other pods are written first, but this pod's delay is bounded.
      it->second.failures = std::min(it->second.failures + 1, kMostFailures);
      it->second.turn += std::uint64_t{8} << it->second.failures;
    }
    if (failing && stop.stop_requested()) return;
    if (failing) changed_.wait_for(lock, stop, std::chrono::milliseconds(500), [] { return false; });
  }
}

}  // namespace coxswain::kubelet
