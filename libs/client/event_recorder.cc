#include "libs/client/event_recorder.h"

#include <condition_variable>
#include <mutex>
#include <thread>

#include "libs/client/api_client.h"
#include "libs/client/core_kinds.h"
#include "libs/client/event_correlator.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/turns.h"
#include "libs/common/base/utf8.h"
#include "libs/common/log/log.h"

namespace coxswain::client {
namespace {

constexpr std::size_t kMaxQueued = 1000;
constexpr std::size_t kFewQueued = 20;  // a namespace may always queue this many events
constexpr std::size_t kMaxMessage = 1024;
// An event is sent again if there is no answer, so that events are not lost while an api-server restarts.
constexpr int kTries = 12;
constexpr std::int64_t kRetryAfterMs = 2'000;

const char* to_string(EventType type) { return type == EventType::kNormal ? "Normal" : "Warning"; }

}  // namespace

ObjectRef ref_to(const ResourceInfo& kind, const std::string& ns, const std::string& name,
                 const std::string& uid, const std::string& resource_version, std::string field_path) {
  return {kind.api_version(), std::string(kind.kind), ns, name, uid, resource_version, std::move(field_path)};
}

class EventRecorder::Impl {
 public:
  Impl(ApiClient& client, std::string component, std::string host, Clock& clock)
      : client_(client), component_(std::move(component)), host_(std::move(host)), clock_(clock) {}
  ~Impl();
  const std::string& component() const { return component_; }
  void record_as(const std::string& component, EventRecord event);

 private:
  struct Item {
    std::uint64_t number;
    std::string component;
    EventRecord event;
    std::int64_t unix_ms;
    bool operator<(const Item& other) const { return number < other.number; }
  };
  void loop(std::stop_token stop);
  void publish(const Item& item, std::stop_token stop);
  ApiResult<void> send(const Item& item, const EventCorrelator::Decision& decision);
  json::Value body_of(const Item& item, const EventCorrelator::Decision& decision) const;

  ApiClient& client_;
  const std::string component_;
  const std::string host_;
  Clock& clock_;
  EventCorrelator correlator_;  // writer thread only
  std::mutex mutex_;
  std::condition_variable_any ready_;
  // mutex_ guards all fields below. It guards thread_ only until that thread has started.
  Turns<Item> queue_;
  std::uint64_t recorded_ = 0;
  bool publishing_ = false;
  std::jthread thread_;
};

EventRecorder::EventRecorder(ApiClient& client, std::string component, std::string host, Clock& clock)
    : impl_(std::make_unique<Impl>(client, std::move(component), std::move(host), clock)) {}
EventRecorder::~EventRecorder() = default;
void EventRecorder::record(EventRecord event) { impl_->record_as(impl_->component(), std::move(event)); }
void EventRecorder::record_as(const std::string& component, EventRecord event) {
  impl_->record_as(component, std::move(event));
}

EventRecorder::Impl::~Impl() {
  std::unique_lock lock(mutex_);
  if (!thread_.joinable()) return;
  ready_.wait_for(lock, std::chrono::seconds(1), [this] { return queue_.empty() && !publishing_; });
  lock.unlock();
  thread_.request_stop();
  ready_.notify_all();
  thread_.join();
}

void EventRecorder::Impl::record_as(const std::string& component, EventRecord event) {
  event.message.resize(utf8_start(event.message, kMaxMessage).size());
  std::lock_guard lock(mutex_);
  const std::string ns = event.object.ns;
  if (queue_.size() >= kMaxQueued && queue_.size(ns) >= kFewQueued) return;
  queue_.insert(ns, {++recorded_, component, std::move(event), clock_.unix_ms()});
  if (!thread_.joinable()) thread_ = std::jthread([this](std::stop_token stop) { loop(stop); });
  ready_.notify_all();
}

void EventRecorder::Impl::loop(std::stop_token stop) {
  std::unique_lock lock(mutex_);
  while (ready_.wait(lock, stop, [this] { return !queue_.empty(); })) {
    const Item item = queue_.pop();
    publishing_ = true;  // the destructor waits for the request in flight
    lock.unlock();
    publish(item, stop);
    lock.lock();
    publishing_ = false;
    ready_.notify_all();
  }
}

void EventRecorder::Impl::publish(const Item& item, std::stop_token stop) {
  const auto decision = correlator_.decide(item.event, item.unix_ms, item.component);
  if (decision.action == EventCorrelator::Decision::Action::kDrop) return;
  for (int attempt = 1;; ++attempt) {
    const ApiResult<void> sent = send(item, decision);
    if (sent.ok()) return;
    const Status& why = sent.error();
    if (!is_connection_error(why)) {
      if (!is_namespace_terminating(why) && !is_not_found(why) && !is_already_exists(why)) {
        log_debug("cannot record an event", {{"reason", item.event.reason}, {"error", why.message}});
      }
      return;
    }
    if (attempt == kTries || !sleep_for_ms(kRetryAfterMs, stop)) return;
  }
}

ApiResult<void> EventRecorder::Impl::send(const Item& item, const EventCorrelator::Decision& decision) {
  if (decision.action == EventCorrelator::Decision::Action::kBump) {
    const json::Value patch = json::Value::object({{"count", json::Value(static_cast<long>(decision.count))},
                                                   {"lastTimestamp", format_rfc3339(item.unix_ms)},
                                                   {"message", decision.message}});
    auto patched = client_.patch_json(kEvents, decision.ns, decision.name, PatchType::kMerge, patch);
    if (patched.ok()) return {};
    if (!is_not_found(patched.error())) return std::move(patched).error();  // else expired: create it again
  }
  auto created = client_.create_json(kEvents, decision.ns, body_of(item, decision));
  if (!created.ok()) return std::move(created).error();
  return {};
}

json::Value EventRecorder::Impl::body_of(const Item& item, const EventCorrelator::Decision& decision) const {
  const EventRecord& event = item.event;
  json::Value body = json::Value::object({{"apiVersion", "v1"}, {"kind", "Event"}});
  body["metadata"] = json::Value::object({{"name", decision.name}, {"namespace", decision.ns}});
  json::Value involved = json::Value::object(
      {{"apiVersion", event.object.api_version}, {"kind", event.object.kind}, {"name", event.object.name}});
  if (!event.object.ns.empty()) involved.set("namespace", event.object.ns);
  if (!event.object.uid.empty()) involved.set("uid", event.object.uid);
  if (!event.object.resource_version.empty()) involved.set("resourceVersion", event.object.resource_version);
  if (!event.object.field_path.empty()) involved.set("fieldPath", event.object.field_path);
  body.set("involvedObject", std::move(involved));
  body.set("reason", event.reason);
  body.set("message", decision.message);
  body.set("type", to_string(event.type));
  json::Value source = json::Value::object({{"component", item.component}});
  if (!host_.empty()) source.set("host", host_);
  body.set("source", std::move(source));
  body.set("firstTimestamp", format_rfc3339(decision.first_unix_ms));
  body.set("lastTimestamp", format_rfc3339(item.unix_ms));
  body.set("count", json::Value(static_cast<long>(decision.count)));
  body.set("reportingComponent", item.component);
  body.set("reportingInstance", host_);
  return body;
}

}  // namespace coxswain::client
