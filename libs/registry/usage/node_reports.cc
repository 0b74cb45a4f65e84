#include "libs/registry/usage/node_reports.h"

#include <utility>

#include "libs/common/log/contain.h"
#include "libs/common/log/log.h"
#include "libs/registry/subresources/pod_on_node.h"
#include "libs/registry/usage/node_report.h"

namespace coxswain::registry {

// Connections to kubelets are reused, because an autoscaler requests metrics every 15 s, and a TLS handshake
// costs far more than a report.
struct KeptKubeletClient {
  std::unique_ptr<http::Client> client;
  std::string address;
  std::int64_t until_ms = 0;
};

namespace {

constexpr std::int64_t kReportFreshMs = 5'000;
constexpr std::int64_t kReportKeptMs = 60'000;
constexpr std::int64_t kReportTimeoutMs = 10'000;
constexpr std::size_t kMostSummaryBytes = 4 << 20;  // enough for 110 pods with 100 containers each
constexpr std::size_t kMostAskedAtOnce = 64;
constexpr std::size_t kMostNodesForReuse = 32;  // with more nodes, connections are closed to save descriptors
// A client is replaced after this time, so that the certificates of both sides are checked again.
constexpr std::int64_t kClientKeptMs = 300'000;

Result<NodeReport> ask_for_report(Core& core, const std::string& node, KeptKubeletClient& kept,
                                  std::stop_token stop) {
  const api::ApiResult<http::ClientOptions> kubelet = find_kubelet(core, node);
  if (!kubelet.ok()) return make_error(ErrorCode::kUnavailable, kubelet.error().message);
  const std::int64_t now_ms = system_clock().now_ms();
  if (kept.address != kubelet->connect_to || now_ms >= kept.until_ms) {
    COX_ASSIGN_OR_RETURN(kept.client, http::make_client(*kubelet));
    kept.address = kubelet->connect_to;
    kept.until_ms = now_ms + kClientKeptMs;
  }
  http::ClientRequest request;
  request.target = "/stats/summary?only_cpu_and_memory=true";
  request.timeout_ms = kReportTimeoutMs;
  request.max_body_bytes = kMostSummaryBytes;
  COX_ASSIGN_OR_RETURN(const http::ClientResponse response, kept.client->send(request, std::move(stop)));
  if (response.status != 200)
    return make_error(ErrorCode::kIo,
                      "its kubelet responded with HTTP status " + std::to_string(response.status));
  return read_node_report(response.body, core.clock.unix_ms());
}

}  // namespace

void NodeReports::refresh(Core& core, const std::set<std::string>& nodes,
                          const std::shared_ptr<void>& waiter) {
  const std::int64_t now_ms = system_clock().now_ms();
  const std::lock_guard lock(mutex_);
  if (now_ms - swept_ms_ >= kReportKeptMs) {
    swept_ms_ = now_ms;
    std::erase_if(known_, [&](const auto& node) {
      return !node.second.is_asked && now_ms - node.second.next_ms > kReportKeptMs;
    });
  }
  std::size_t added = 0;
  for (const std::string& node : nodes) {
    Known& known = known_[node];
    if (!known.is_asked && now_ms >= known.next_ms) {
      (known.is_slow ? slow_queue_ : queue_).push_back(node);
      known.is_asked = true;
      ++added;
    }
    if (known.is_asked && !known.is_slow) known.waiters.push_back(waiter);
  }
  for (; added > 0 && threads_ < kMostAskedAtOnce; --added, ++threads_)
    core.log_threads.run([this, &core] { work(core); }, [this] { stop_.request_stop(); });
}

std::shared_ptr<const NodeReport> NodeReports::find(const std::string& node) const {
  const std::lock_guard lock(mutex_);
  const auto known = known_.find(node);
  if (known == known_.end() || system_clock().now_ms() - known->second.report_ms > kReportKeptMs)
    return nullptr;
  return known->second.report;
}

void NodeReports::work(Core& core) {
  std::unique_lock lock(mutex_);
  while (!queue_.empty() || !slow_queue_.empty()) {
    std::deque<std::string>& queue = queue_.empty() ? slow_queue_ : queue_;
    const std::string node = std::move(queue.front());
    queue.pop_front();
    std::shared_ptr<KeptKubeletClient> kept = std::move(known_[node].kept);
    lock.unlock();
    const std::int64_t began_ms = system_clock().now_ms();
    std::shared_ptr<const NodeReport> report;
    std::string error;
    contain("metrics of a node", [&] {
      if (stop_.stop_requested()) return;
      if (kept == nullptr) kept = std::make_shared<KeptKubeletClient>();
      Result<NodeReport> answer = ask_for_report(core, node, *kept, stop_.get_token());
      if (answer.ok())
        report = std::make_shared<const NodeReport>(*std::move(answer));
      else
        error = answer.error().message;
    });
    const std::int64_t now_ms = system_clock().now_ms();
    lock.lock();
    Known& known = known_[node];
    const bool had_failed = std::exchange(known.has_failed, report == nullptr);
    if (report != nullptr) {
      known.report = std::move(report);
      known.report_ms = now_ms;
      if (known_.size() <= kMostNodesForReuse) known.kept = kept;
    }
    known.next_ms = now_ms + kReportFreshMs;
    known.is_asked = false;
    known.is_slow = now_ms - began_ms >= kPatienceMs;
    std::vector<std::shared_ptr<void>> waiters = std::exchange(known.waiters, {});
    lock.unlock();
    waiters.clear();
    kept.reset();  // closes the connection while the lock is not held
    if (!error.empty() && !had_failed)
      log_warning("cannot get the metrics of a node", {{"node", node}, {"error", error}});
    lock.lock();
  }
  --threads_;
}

}  // namespace coxswain::registry
