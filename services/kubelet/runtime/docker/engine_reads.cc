#include "services/kubelet/runtime/docker/engine_reads.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/fanotify.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <system_error>

#include "libs/common/files/mounts.h"

namespace coxswain::kubelet {
namespace {

constexpr std::uint64_t kQuestions = FAN_OPEN_PERM | FAN_ACCESS_PERM;

Error failed(const std::string& what) {
  return make_error(ErrorCode::kIo, what + ": " + std::strerror(errno));
}

bool allowed(int file) {
  struct stat seen {};
  return ::fstat(file, &seen) == 0 && S_ISREG(seen.st_mode) && seen.st_size <= kMostEngineFileBytes;
}

// Allows or forbids following symlinks, for this mount only.
bool follow_links(const std::string& mount, bool wanted) {
  mount_attr change{};
  (wanted ? change.attr_clr : change.attr_set) = MOUNT_ATTR_NOSYMFOLLOW;
  return ::mount_setattr(AT_FDCWD, mount.c_str(), 0, &change, sizeof change) == 0;
}

// Must not open anything in a container: the kernel would ask this thread about it.
void answer(int questions, int end) {
  pollfd both[] = {{questions, POLLIN, 0}, {end, POLLIN, 0}};
  alignas(fanotify_event_metadata) char buffer[4096];
  for (;;) {
    if (::poll(both, 2, -1) < 0 && errno != EINTR) return;
    if (both[1].revents != 0) return;
    // A read error concerns one file that the kernel could not open for this check. The kernel has then
    // denied the access itself.
    ssize_t left = ::read(questions, buffer, sizeof buffer);
    for (auto* asked = reinterpret_cast<fanotify_event_metadata*>(buffer); FAN_EVENT_OK(asked, left);
         asked = FAN_EVENT_NEXT(asked, left)) {
      const Descriptor file(asked->fd);
      if (!file) continue;
      fanotify_response said{file.get(), FAN_DENY};
      if (allowed(file.get())) said.response = FAN_ALLOW;
      (void)!::write(questions, &said, sizeof said);
    }
  }
}

}  // namespace

EngineReads::~EngineReads() {
  if (answers_.joinable()) ::eventfd_write(end_.get(), 1);
}

Result<EngineReads::Limit> EngineReads::limit(const std::string& mount) {
  const std::lock_guard lock(mutex_);
  // The kernel accepts any path and uses the mount that contains it, which could be the machine's root.
  if (!is_mount_point(mount)) return make_error(ErrorCode::kNotFound, "nothing is mounted at " + mount);
  if (!answers_.joinable()) COX_RETURN_IF_ERROR(begin());
  if (!follow_links(mount, false)) return failed("cannot keep links from being followed at " + mount);
  if (::fanotify_mark(questions_.get(), FAN_MARK_ADD | FAN_MARK_MOUNT, kQuestions, AT_FDCWD, mount.c_str()) !=
      0) {
    const Error error = failed("cannot limit what is read through " + mount);
    if (!limits_.contains(mount)) (void)follow_links(mount, true);
    return error;
  }
  ++limits_[mount];
  return Limit(this, mount);
}

Result<void> EngineReads::begin() {
  questions_ = Descriptor(::fanotify_init(FAN_CLASS_CONTENT | FAN_CLOEXEC | FAN_NONBLOCK,
                                          O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_LARGEFILE));
  if (!questions_) return failed("the kernel does not give the kubelet fanotify permission events");
  end_ = Descriptor(::eventfd(0, EFD_CLOEXEC));
  if (!end_) return failed("cannot make an event");
  try {
    answers_ = std::jthread(answer, questions_.get(), end_.get());
  } catch (const std::system_error& error) {
    return make_error(ErrorCode::kIo, std::string("cannot start a thread: ") + error.what());
  }
  return {};
}

void EngineReads::release(const std::string& mount) {
  const std::lock_guard lock(mutex_);
  const auto found = limits_.find(mount);
  if (found == limits_.end() || --found->second > 0) return;
  limits_.erase(found);
  // Fails when the container has ended, and its mount with it.
  (void)::fanotify_mark(questions_.get(), FAN_MARK_REMOVE | FAN_MARK_MOUNT, kQuestions, AT_FDCWD,
                        mount.c_str());
  (void)follow_links(mount, true);
}

}  // namespace coxswain::kubelet
