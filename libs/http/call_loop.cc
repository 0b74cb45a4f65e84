#include <curl/curl.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdint>
#include <deque>
#include <map>
#include <mutex>
#include <new>
#include <optional>
#include <thread>
#include <unordered_map>
#include <utility>
#include <vector>

#include "libs/common/base/check.h"
#include "libs/common/base/clock.h"
#include "libs/http/async_client.h"

namespace coxswain::http {

// libcurl says which sockets to watch and when its next timer expires. So an idle call costs nothing, and a
// call whose server stalls delays no other one.
class CallLoop::Impl {
 public:
  Impl()
      : multi_(make_multi()),
        epoll_(::epoll_create1(EPOLL_CLOEXEC)),
        wake_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
    if (multi_ == nullptr || epoll_ < 0 || wake_ < 0 || !watch(wake_, EPOLLIN)) {
      release();
      throw std::bad_alloc();  // callers treat a lack of descriptors like a lack of memory
    }
    curl_multi_setopt(multi_, CURLMOPT_SOCKETFUNCTION, on_socket);
    curl_multi_setopt(multi_, CURLMOPT_SOCKETDATA, this);
    curl_multi_setopt(multi_, CURLMOPT_TIMERFUNCTION, on_timer);
    curl_multi_setopt(multi_, CURLMOPT_TIMERDATA, this);
    try {
      thread_ = std::thread([this] { run(); });
    } catch (...) {
      release();
      throw;
    }
  }

  ~Impl() {
    stopping_ = true;
    wake();
    thread_.join();
    COX_CHECK(calls_.empty());
    release();
  }

  void release() {
    curl_multi_cleanup(multi_);
    ::close(wake_);
    ::close(epoll_);
  }

  void post_at(std::int64_t due_ms, Task task) {
    // The owner may destroy this object as soon as the task has run. So no member is used after the lock is
    // released.
    const std::lock_guard lock(mutex_);
    tasks_.emplace(due_ms, std::move(task));
    if (sleeps_.exchange(false)) wake();
  }

  void keep_connections(long count) {
    post_at(0, [this, count] { curl_multi_setopt(multi_, CURLMOPT_MAXCONNECTS, count); });
  }

  void limit_new_connections(std::size_t count) {
    post_at(0, [this, count] { most_connecting_ = count; });
  }

  void add(CURL* handle, std::function<void(int)> done, bool stays) {
    calls_.emplace(handle, Call{*this, std::move(done), stays});
    waiting_.push_back(handle);
    start_waiting_calls();
  }

  void finish(CURL* handle, CURLcode code) {
    const auto call = calls_.find(handle);
    if (call == calls_.end()) return;
    const std::function<void(int)> done = std::move(call->second.done);
    if (call->second.stays)
      forget(handle);
    else
      remove(handle);
    done(code);
  }

  void remove(CURL* handle) {
    forget(handle);
    curl_multi_remove_handle(multi_, handle);
  }

  bool watch_socket(int socket, bool for_writing, Task ready) {
    own_sockets_[socket] = std::move(ready);
    return watch(socket, EPOLLIN | (for_writing ? EPOLLOUT : 0U));
  }

  void forget_socket(int socket) {
    own_sockets_.erase(socket);
    ::epoll_ctl(epoll_, EPOLL_CTL_DEL, socket, nullptr);
  }

 private:
  struct Call {
    Impl& loop;
    std::function<void(int)> done;
    bool stays = false;  // in libcurl's multi handle, after it has ended
    bool is_connecting = false;

    void stop_connecting() {
      if (std::exchange(is_connecting, false)) --loop.connecting_;
    }
  };

  void forget(CURL* handle) {
    const auto call = calls_.find(handle);
    if (call == calls_.end()) return;
    call->second.stop_connecting();
    calls_.erase(call);
    std::erase(waiting_, handle);
    curl_easy_setopt(handle, CURLOPT_PREREQFUNCTION, nullptr);
  }

  void start_waiting_calls() {
    while (!waiting_.empty() && connecting_ < most_connecting_) {
      CURL* const handle = waiting_.front();
      waiting_.pop_front();
      Call& call = calls_.at(handle);
      call.is_connecting = true;
      ++connecting_;
      curl_easy_setopt(handle, CURLOPT_PREREQFUNCTION, on_connected);
      curl_easy_setopt(handle, CURLOPT_PREREQDATA, &call);
      const CURLMcode added = curl_multi_add_handle(multi_, handle);
      // The error is reported asynchronously, like the result of every call.
      if (added != CURLM_OK) post_at(0, [this, handle] { finish(handle, CURLE_OUT_OF_MEMORY); });
    }
  }

  // libcurl calls this function before it sends the request, even on a connection that was already open.
  static int on_connected(void* call, char*, char*, int, int) {
    static_cast<Call*>(call)->stop_connecting();
    return CURL_PREREQFUNC_OK;
  }

  static CURLM* make_multi() {
    curl_global_init(CURL_GLOBAL_DEFAULT);  // does nothing after the first time
    return curl_multi_init();
  }

  static int on_socket(CURL* call, curl_socket_t socket, int what, void* user, void*) {
    auto& self = *static_cast<Impl*>(user);
    if (what == CURL_POLL_REMOVE) {
      ::epoll_ctl(self.epoll_, EPOLL_CTL_DEL, socket, nullptr);
    } else if (!self.watch(socket, ((what & CURL_POLL_IN) != 0 ? EPOLLIN : 0U) |
                                       ((what & CURL_POLL_OUT) != 0 ? EPOLLOUT : 0U))) {
      // Other programs of this user may have used up the epoll watches (fs.epoll.max_user_watches).
      self.post_at(0, [&self, call] { self.finish(call, CURLE_OUT_OF_MEMORY); });
    }
    return 0;
  }

  static int on_timer(CURLM*, long timeout_ms, void* user) {
    auto& self = *static_cast<Impl*>(user);
    self.curl_due_ms_.reset();
    if (timeout_ms >= 0) self.curl_due_ms_ = system_clock().now_ms() + timeout_ms;
    return 0;
  }

  // Returns false if the kernel refuses.
  bool watch(int socket, std::uint32_t events) const {
    epoll_event event{};
    event.events = events;
    event.data.fd = socket;
    return ::epoll_ctl(epoll_, EPOLL_CTL_MOD, socket, &event) == 0 ||
           ::epoll_ctl(epoll_, EPOLL_CTL_ADD, socket, &event) == 0;
  }

  void wake() const {
    const std::uint64_t one = 1;
    // If the write fails, a wake-up is already pending.
    [[maybe_unused]] const ssize_t written = ::write(wake_, &one, sizeof one);
  }

  // Returns how many milliseconds the thread may sleep; -1 means forever.
  int patience() {
    const std::lock_guard lock(mutex_);
    sleeps_ = true;
    std::optional<std::int64_t> due_ms = curl_due_ms_;
    if (!tasks_.empty()) due_ms = std::min(due_ms.value_or(INT64_MAX), tasks_.begin()->first);
    if (!due_ms) return -1;
    return static_cast<int>(std::clamp<std::int64_t>(*due_ms - system_clock().now_ms(), 0, 60'000));
  }

  void run() {
    std::array<epoll_event, 64> events;
    while (!stopping_) {
      const int ready = ::epoll_wait(epoll_, events.data(), static_cast<int>(events.size()), patience());
      sleeps_ = false;
      int running = 0;
      for (int i = 0; i < ready; ++i) {
        const epoll_event& event = events[static_cast<std::size_t>(i)];
        if (event.data.fd == wake_) {
          std::uint64_t count = 0;
          [[maybe_unused]] const ssize_t got = ::read(wake_, &count, sizeof count);
          continue;
        }
        if (const auto own = own_sockets_.find(event.data.fd); own != own_sockets_.end()) {
          const Task task = own->second;  // a copy, because the task may forget its socket
          task();
          continue;
        }
        const int what = ((event.events & EPOLLIN) != 0 ? CURL_CSELECT_IN : 0) |
                         ((event.events & EPOLLOUT) != 0 ? CURL_CSELECT_OUT : 0) |
                         ((event.events & (EPOLLERR | EPOLLHUP)) != 0 ? CURL_CSELECT_ERR : 0);
        curl_multi_socket_action(multi_, event.data.fd, what, &running);
        finish_ended();
      }
      if (curl_due_ms_ && *curl_due_ms_ <= system_clock().now_ms()) {
        curl_due_ms_.reset();
        curl_multi_socket_action(multi_, CURL_SOCKET_TIMEOUT, 0, &running);
        finish_ended();
      }
      run_due_tasks();
      start_waiting_calls();
    }
  }

  void finish_ended() {
    int left = 0;
    while (const CURLMsg* message = curl_multi_info_read(multi_, &left)) {
      if (message->msg == CURLMSG_DONE) finish(message->easy_handle, message->data.result);
    }
  }

  // Runs the tasks that are due; tasks that they post run after the sockets have been served.
  void run_due_tasks() {
    std::vector<Task> due;
    {
      const std::lock_guard lock(mutex_);
      const auto end = tasks_.upper_bound(system_clock().now_ms());
      for (auto it = tasks_.begin(); it != end; ++it) due.push_back(std::move(it->second));
      tasks_.erase(tasks_.begin(), end);
    }
    for (const Task& task : due) task();
  }

  CURLM* const multi_;
  const int epoll_;
  const int wake_;
  std::atomic<bool> stopping_{false};
  std::atomic<bool> sleeps_{false};  // the thread has not seen later tasks, so they must wake it
  std::mutex mutex_;
  std::multimap<std::int64_t, Task> tasks_;  // guarded by mutex_; by the time when they are due
  // Used only by the loop's thread:
  std::unordered_map<CURL*, Call> calls_;
  std::unordered_map<int, Task> own_sockets_;
  std::deque<CURL*> waiting_;  // calls not yet passed to libcurl
  std::size_t connecting_ = 0;
  std::size_t most_connecting_ = SIZE_MAX;
  std::optional<std::int64_t> curl_due_ms_;
  std::thread thread_;  // declared last, because it uses the other members
};

CallLoop::CallLoop() : impl_(std::make_unique<Impl>()) {}
CallLoop::~CallLoop() = default;
void CallLoop::post(Task task) { impl_->post_at(0, std::move(task)); }
void CallLoop::post_after(std::int64_t ms, Task task) {
  impl_->post_at(system_clock().now_ms() + ms, std::move(task));
}
void CallLoop::keep_connections(int count) { impl_->keep_connections(count); }
void CallLoop::limit_new_connections(int count) {
  impl_->limit_new_connections(static_cast<std::size_t>(count));
}
void CallLoop::add(void* easy_handle, std::function<void(int code)> done) {
  impl_->add(easy_handle, std::move(done), /*stays=*/false);
}
void CallLoop::connect(void* easy_handle, std::function<void(int code)> done) {
  impl_->add(easy_handle, std::move(done), /*stays=*/true);
}
void CallLoop::remove(void* easy_handle) { impl_->remove(easy_handle); }
void CallLoop::abort(void* easy_handle) { impl_->finish(easy_handle, CURLE_ABORTED_BY_CALLBACK); }
bool CallLoop::watch_socket(int socket, bool for_writing, Task ready) {
  return impl_->watch_socket(socket, for_writing, std::move(ready));
}
void CallLoop::forget_socket(int socket) { impl_->forget_socket(socket); }

}  // namespace coxswain::http
