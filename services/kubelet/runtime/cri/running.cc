#include "services/kubelet/runtime/cri/running.h"

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "libs/common/base/clock.h"
#include "services/kubelet/runtime/host/end_process.h"

namespace coxswain::kubelet::cri {
namespace {

constexpr std::size_t kMostWaitingEvents = 10'000;  // the next relist makes up for dropped events
constexpr std::int64_t kFirstAskMs = 10, kLongestAskMs = 1'000;

bool process_has_ended(const Descriptor& process) {
  pollfd end{process.get(), POLLIN, 0};
  return ::poll(&end, 1, 0) == 1;
}

}  // namespace

Running::Running() : wake_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {}

void Running::wake() const { ::eventfd_write(wake_.get(), 1); }

// Needs mutex_.
void Running::tell(RuntimeEvent event) {
  if (events_.size() < kMostWaitingEvents) events_.push_back(std::move(event));
  wake();
}

bool Running::follow(const ObservedContainer& container, const std::string& log_folder) {
  if (has_process(container.id)) return true;
  const auto pid = static_cast<pid_t>(container.process);
  auto process = std::make_shared<const Descriptor>(static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)));
  // The kernel may have reused the PID.
  if (!*process || !in_container(pid, container.id) || process_has_ended(*process)) process = nullptr;
  const std::lock_guard lock(mutex_);
  followed_[container.id] = {container.pod_uid, log_folder, process};
  wake();
  return process != nullptr;
}

void Running::started(const ObservedContainer& container) {
  const std::lock_guard lock(mutex_);
  tell({RuntimeEvent::Change::kStarted, container.id, container.pod_uid});
}

void Running::removed(const ObservedContainer& container) {
  const std::lock_guard lock(mutex_);
  if (followed_.erase(container.id) > 0)
    tell({RuntimeEvent::Change::kEnded, container.id, container.pod_uid});
  tell({RuntimeEvent::Change::kRemoved, container.id, container.pod_uid});
}

bool Running::has_process(const std::string& id) {
  const std::lock_guard lock(mutex_);
  const auto found = followed_.find(id);
  return found != followed_.end() && found->second.process && !process_has_ended(*found->second.process);
}

bool Running::send_signal(const std::string& id, int signal) {
  const std::lock_guard lock(mutex_);
  const auto found = followed_.find(id);
  return found != followed_.end() && found->second.process &&
         ::syscall(SYS_pidfd_send_signal, found->second.process->get(), signal, nullptr, 0) == 0;
}

std::map<std::string, std::string> Running::log_folders() {
  const std::lock_guard lock(mutex_);
  std::map<std::string, std::string> out;
  for (const auto& [id, one] : followed_)
    if (!one.log_folder.empty()) out[id] = one.log_folder;
  return out;
}

// Returns the containers about which the runtime has to be asked now.
std::vector<std::string> Running::wait_for_ends() {
  std::vector<pollfd> waits{{wake_.get(), POLLIN, 0}};
  std::vector<std::shared_ptr<const Descriptor>> held;  // keeps the descriptors open during the wait
  std::int64_t wait_ms = -1;
  std::unique_lock lock(mutex_);
  for (const auto& [id, one] : followed_) {
    if (one.process) {
      waits.push_back({held.emplace_back(one.process)->get(), POLLIN, 0});
      continue;
    }
    const std::int64_t left_ms = std::max<std::int64_t>(one.ask_at_ms - system_clock().now_ms(), 0);
    wait_ms = wait_ms < 0 ? left_ms : std::min(wait_ms, left_ms);
  }
  lock.unlock();
  ::poll(waits.data(), waits.size(), static_cast<int>(wait_ms));
  eventfd_t ignored = 0;
  ::eventfd_read(wake_.get(), &ignored);
  lock.lock();
  std::vector<std::string> out;
  for (auto& [id, one] : followed_) {
    if (one.process && process_has_ended(*one.process)) one.process = nullptr;
    if (!one.process && one.ask_at_ms <= system_clock().now_ms()) out.push_back(id);
  }
  return out;
}

void Running::note_answer(const std::string& id, bool ended) {
  const std::lock_guard lock(mutex_);
  const auto found = followed_.find(id);
  if (found == followed_.end()) return;
  Followed& one = found->second;
  one.pause_ms = std::clamp(one.pause_ms * 3 / 2, kFirstAskMs, kLongestAskMs);
  one.ask_at_ms = system_clock().now_ms() + one.pause_ms;
  if (!ended) return;
  tell({RuntimeEvent::Change::kEnded, id, one.pod_uid});
  followed_.erase(found);
}

Result<void> Running::watch(const HasEnded& has_ended,
                            const std::function<void(const RuntimeEvent&)>& on_event, std::stop_token stop) {
  if (!wake_) return make_error(ErrorCode::kResourceExhausted, "this process cannot open more files");
  const std::stop_callback on_stop(stop, [this] { wake(); });
  while (!stop.stop_requested()) {
    for (const std::string& id : wait_for_ends()) {
      const Result<bool> ended = has_ended(id);
      if (!ended.ok() && ended.error().code == ErrorCode::kUnavailable) return ended.error();
      note_answer(id, ended.value_or(false));
    }
    std::unique_lock lock(mutex_);
    const std::vector<RuntimeEvent> events = std::exchange(events_, {});
    lock.unlock();
    for (const RuntimeEvent& event : events) on_event(event);
  }
  return {};
}

}  // namespace coxswain::kubelet::cri
