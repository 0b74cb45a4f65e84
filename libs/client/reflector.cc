#include "libs/client/reflector.h"

#include <algorithm>
#include <functional>
#include <semaphore>
#include <stop_token>
#include <utility>

#include "libs/client/api_client.h"
#include "libs/client/without_managers.h"
#include "libs/common/base/clock.h"
#include "libs/common/log/log.h"
#include "libs/http/async_client.h"

namespace coxswain::client {

const ReflectorOptions kAllObjects;

// This class is an asynchronous state machine. After a function has started an API call or a timer, its
// caller must do nothing more. The callback of that call or timer continues the work.
class Reflector::Impl {
 public:
  Impl(ApiClient& client, ResourceInfo resource, ReflectorOptions options, ReflectorSink& sink)
      : client_(client),
        resource_(resource),
        options_(std::move(options)),
        sink_(sink),
        random_(seeded_random(system_random().next())),
        backoff_ms_(options_.backoff_min_ms) {}

  void start() {
    loop_ = &client_.shared_loop();
    loop_->post([this] { begin_turn(); });
  }

  void stop() {
    if (loop_ == nullptr || stop_.stop_requested()) return;
    stop_.request_stop();  // ends the call, if there is one
    const std::shared_ptr<std::binary_semaphore> stopped = stopped_;
    loop_->post([this] {
      stopping_ = true;
      wait_ = nullptr;
      if (!calling_) say_stopped();
    });
    stopped->acquire();
  }

  bool started() const { return loop_ != nullptr; }

 private:
  // All below run on the loop's thread.

  void begin_turn() {
    if (stop_.stop_requested()) return;
    started_ms_ = system_clock().now_ms();
    if (!resource_version_.empty()) return watch();
    sink_.begin_replace();
    list({});
  }

  // Returns whether to continue after a call. After false, this reflector may already be destroyed.
  bool call_ended() {
    calling_ = false;
    if (!stopping_) return !stop_.stop_requested();
    say_stopped();
    return false;
  }

  // The owner of this reflector may destroy it at once, while release() still runs.
  void say_stopped() const {
    const std::shared_ptr<std::binary_semaphore> stopped = stopped_;
    stopped->release();
  }

  void list(std::string continue_token) {
    ListOptions options;
    options.label_selector = options_.label_selector;
    options.field_selector = options_.field_selector;
    options.limit = options_.page_size;
    options.metadata_only = options_.metadata_only;
    options.continue_token = std::move(continue_token);
    calling_ = true;
    client_.begin_list_page(
        *loop_, resource_, options_.ns, options,
        [this](ApiResult<ListPage> page) {
          if (call_ended()) take_page(std::move(page));
        },
        stop_.get_token());
  }

  void take_page(ApiResult<ListPage> page) {
    // An interrupted list must not make the unread objects look deleted.
    if (!page.ok()) return end_turn(std::move(page).error());
    for (const json::Value& item : page->items) sink_.upsert(item);
    if (!page->continue_token.empty()) return list(std::move(page->continue_token));
    sink_.end_replace();
    resource_version_ = page->resource_version;
    progressed_ = true;
    watch();
  }

  void watch() {
    const auto seconds =
        options_.watch_min_seconds +
        static_cast<std::int64_t>(random_->below(static_cast<std::uint64_t>(options_.watch_min_seconds)));
    std::string target =
        resource_.path(options_.ns) + make_query({{"watch", "true"},
                                                  {"allowWatchBookmarks", "true"},
                                                  {"resourceVersion", resource_version_},
                                                  {"timeoutSeconds", std::to_string(seconds)},
                                                  {"labelSelector", options_.label_selector},
                                                  {"fieldSelector", options_.field_selector}});
    const std::string_view accept = options_.metadata_only ? kAcceptMetadata : kAcceptObjects;
    event_failure_ = {};
    calling_ = true;
    client_.begin_lines(
        *loop_, std::move(target), accept, (seconds + 30) * 1000,
        [this](std::string_view line) {
          if (stop_.stop_requested()) return false;
          event_failure_ = on_event(line);
          return event_failure_.ok();
        },
        [this](ApiResult<void> streamed) {
          if (!call_ended()) return;
          ApiResult<void> result = event_failure_.ok() ? std::move(streamed) : event_failure_;
          if (!result.ok() && (is_expired(result.error()) || is_version_too_large(result.error()))) {
            resource_version_.clear();
            result = {};
          }
          end_turn(std::move(result));
        },
        stop_.get_token());
  }

  ApiResult<void> on_event(std::string_view line) {
    std::string buffer;
    auto event = json::parse(without_managers(line, buffer));
    if (!event.ok()) return api::internal_error("a watch event is not JSON: " + event.error().message);
    const json::Value* object = event->find("object");
    if (object == nullptr) return api::internal_error("a watch event has no object");
    const std::string type = event->get_string("type");
    if (type == "ERROR") return Status::from_json(*object);
    if (type == "DELETED")
      sink_.erase(*object);
    else if (type == "ADDED" || type == "MODIFIED")
      sink_.upsert(*object);
    const std::string version = object->get_string_path({"metadata", "resourceVersion"});
    if (!version.empty()) resource_version_ = version;
    progressed_ = true;
    return {};
  }

  void end_turn(const ApiResult<void>& result) {
    if (std::exchange(progressed_, false) || result.ok()) backoff_ms_ = options_.backoff_min_ms;
    if (result.ok()) {
      // A server that ends watches at once must not be hammered.
      const bool lasted = system_clock().now_ms() - started_ms_ > 1000;
      return wait(lasted ? 0 : static_cast<std::int64_t>(100 + random_->below(100)));
    }
    log_warning("watch interrupted", {{"resource", std::string(resource_.plural)},
                                      {"error", result.error().message},
                                      {"retry_ms", std::to_string(backoff_ms_)}});
    // Jitter only shortens the wait, so the wait never exceeds the cap.
    const auto early_ms = static_cast<std::int64_t>(
        random_->below(static_cast<std::uint64_t>(std::max<std::int64_t>(1, backoff_ms_ / 2))));
    const std::int64_t wait_ms = backoff_ms_ - early_ms;
    backoff_ms_ = std::min(backoff_ms_ * 2, options_.backoff_max_ms);
    wait(wait_ms);
  }

  // The task may run after this reflector is destroyed. Then `held` has expired, and the task does nothing.
  void wait(std::int64_t ms) {
    wait_ = std::make_shared<Wait>();
    loop_->post_after(ms, [this, held = std::weak_ptr(wait_)] {
      if (!held.expired()) begin_turn();
    });
  }
  struct Wait {};

  ApiClient& client_;
  const ResourceInfo resource_;
  const ReflectorOptions options_;
  ReflectorSink& sink_;
  http::CallLoop* loop_ = nullptr;  // set by start()
  std::stop_source stop_;
  const std::shared_ptr<std::binary_semaphore> stopped_ = std::make_shared<std::binary_semaphore>(0);
  // Used only by the loop's thread:
  const std::unique_ptr<Random> random_;
  std::string resource_version_;   // "" means: list first
  bool progressed_ = false;        // data has arrived in this list or watch attempt
  bool calling_ = false;           // a call has begun, and has not ended
  bool stopping_ = false;          // stop() waits for the call to end
  std::int64_t started_ms_ = 0;    // the start time of this attempt
  std::int64_t backoff_ms_;        // the wait after the next failure
  ApiResult<void> event_failure_;  // why the watch was ended here
  std::shared_ptr<Wait> wait_;     // the pending wait before the next attempt
};

Reflector::Reflector(ApiClient& client, ResourceInfo resource, ReflectorOptions options, ReflectorSink& sink)
    : impl_(std::make_unique<Impl>(client, resource, std::move(options), sink)) {}
Reflector::~Reflector() { stop(); }
void Reflector::start() { impl_->start(); }
void Reflector::stop() { impl_->stop(); }
bool Reflector::started() const { return impl_->started(); }

}  // namespace coxswain::client
