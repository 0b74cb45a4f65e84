#include "cli/connection/config_disk.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstdlib>
#include <cstring>

#include "cli/streams/sockets.h"
#include "libs/api/yaml/yaml.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/descriptor.h"
#include "libs/common/files/whole_file.h"

namespace coxswain::cli {
namespace {

constexpr std::int64_t kLockPatienceMs = 2'000;  // counted from the last change of the lock's owner

std::vector<std::string> config_paths(const std::string& named) {
  if (!named.empty()) return {named};
  std::vector<std::string> paths;
  for (const std::string& path : split(environment_value("KUBECONFIG"), ':'))
    if (!path.empty() && !std::ranges::contains(paths, path)) paths.push_back(path);
  if (paths.empty()) paths.push_back(environment_value("HOME") + "/.kube/config");
  return paths;
}

// The lock of a kubeconfig is the file PATH.lock. Signals wait, so that Ctrl-C leaves no lock behind.
class ConfigLocks {
 public:
  ConfigLocks() {
    sigset_t all;
    ::sigfillset(&all);
    ::pthread_sigmask(SIG_BLOCK, &all, &signals_before_);
  }
  ~ConfigLocks() {
    for (const std::string& path : held_) ::unlink(path.c_str());
    ::pthread_sigmask(SIG_SETMASK, &signals_before_, nullptr);
  }

  Result<void> take(const std::string& path) {
    const std::string lock = path + ".lock";
    std::int64_t until_ms = system_clock().now_ms() + kLockPatienceMs;
    struct stat seen {
    }, now{};
    while (!Descriptor(::open(lock.c_str(), O_CREAT | O_EXCL | O_CLOEXEC, 0))) {
      if (errno != EEXIST) return {};  // the folder cannot be written, so the file cannot be replaced either
      if (::lstat(lock.c_str(), &now) == 0 && now.st_ctim.tv_nsec != seen.st_ctim.tv_nsec) {
        seen = now;
        until_ms = system_clock().now_ms() + kLockPatienceMs;
      }
      if (system_clock().now_ms() > until_ms)
        return make_error(ErrorCode::kConflict,
                          "another program is changing " + path + ". If none is running, remove " + lock);
      ::usleep(5'000);
    }
    held_.push_back(lock);
    return {};
  }
  // Two paths of the list may lead to the same file.
  bool holds(const std::string& path) const {
    struct stat wanted {
    }, held{};
    return ::lstat((path + ".lock").c_str(), &wanted) == 0 &&
           std::ranges::any_of(held_, [&](const std::string& lock) {
             return ::lstat(lock.c_str(), &held) == 0 && held.st_ino == wanted.st_ino &&
                    held.st_dev == wanted.st_dev;
           });
  }

 private:
  sigset_t signals_before_;
  std::vector<std::string> held_;
};

void make_folders_of(const std::string& path) {
  for (std::size_t end = path.find('/', 1); end != std::string::npos; end = path.find('/', end + 1))
    ::mkdir(path.substr(0, end).c_str(), 0755);
}

// A file that was made with `cat a b` has each key twice. Writing it back would drop the first half.
Result<void> check_no_key_is_lost(const std::string& path) {
  std::vector<std::string> duplicates;
  static_cast<void>(yaml::parse(read_file(path).value_or(""), {.duplicate_keys = &duplicates}));
  if (duplicates.empty()) return {};
  return make_error(ErrorCode::kInvalidArgument, path + " has the key " + duplicates[0] +
                                                     " twice, and a change would lose one: join them first");
}

Result<void> replace_config_file(const ConfigFile& file) {
  struct stat before {};
  char target[PATH_MAX];  // a symbolic link stays a link
  const std::string path = ::realpath(file.path.c_str(), target) != nullptr ? target : file.path;
  const bool exists = ::stat(path.c_str(), &before) == 0;
  if (exists && (!S_ISREG(before.st_mode) || ::access(path.c_str(), W_OK) != 0))
    return make_error(ErrorCode::kPermissionDenied,
                      file.path + " is not a file that you may change: name another one with --kubeconfig");
  COX_RETURN_IF_ERROR(check_no_key_is_lost(path));
  // The name is new. A fixed one such as config.tmp may be a file of the user, or a trap of another user.
  std::string temporary = path + ".XXXXXX";
  const Descriptor out(::mkostemp(temporary.data(), O_CLOEXEC));  // has the mode 0600
  // Under sudo, the file must stay readable for its owner.
  const bool keeps_owner = exists && ::geteuid() == 0;
  if (out && streams::write_all(out.get(), format_config_file(file)).ok() &&
      (!keeps_owner || ::fchown(out.get(), before.st_uid, before.st_gid) == 0) && ::fsync(out.get()) == 0 &&
      ::rename(temporary.c_str(), path.c_str()) == 0)
    return sync_file(path);
  const Error error = make_error(ErrorCode::kIo, "cannot write " + path + ": " + std::strerror(errno));
  if (out) ::unlink(temporary.c_str());
  return error;
}

}  // namespace

std::string environment_value(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

Result<ConfigFiles> read_config_files(const std::string& named) {
  ConfigFiles out;
  for (const std::string& path : config_paths(named)) {
    if (::access(path.c_str(), F_OK) != 0 && errno == ENOENT) {
      out.files.push_back({path});
      continue;
    }
    COX_ASSIGN_OR_RETURN(const std::string text, read_file(path));
    COX_ASSIGN_OR_RETURN(out.files.emplace_back(), parse_config_file(path, text));
  }
  return out;
}

Result<void> change_config_files(const std::string& named,
                                 const std::function<Result<void>(ConfigFiles&)>& change) {
  std::vector<std::string> paths = config_paths(named);
  if (std::ranges::none_of(paths, [](const std::string& path) { return ::access(path.c_str(), F_OK) == 0; }))
    make_folders_of(paths.back());
  std::ranges::sort(paths);  // all programs lock in this order, so that none waits in a circle
  ConfigLocks locks;
  for (const std::string& path : paths)
    if (!locks.holds(path)) COX_RETURN_IF_ERROR(locks.take(path));
  COX_ASSIGN_OR_RETURN(const ConfigFiles before, read_config_files(named));
  ConfigFiles after = before;
  COX_RETURN_IF_ERROR(change(after));
  for (std::size_t i = 0; i < after.files.size(); ++i)
    if (after.files[i].root != before.files[i].root) COX_RETURN_IF_ERROR(replace_config_file(after.files[i]));
  return {};
}

}  // namespace coxswain::cli
