#include "services/supervisor/supervisor.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

#include "libs/common/base/clock.h"
#include "libs/common/base/signals.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/log/log.h"

namespace coxswain::supervisor {
namespace {

constexpr std::int64_t kRescanMs = 10'000, kRescanWithoutNoticeMs = 200;
constexpr std::int64_t kLockPatienceMs = 2'000;
constexpr std::int64_t kMaxLog = 64 << 20;
constexpr std::int64_t kLastLog = 64 << 10;  // how much of a log's end is searched for the cause of a failure

std::int64_t now_ms() { return system_clock().now_ms(); }

// Overwrites the file in place, reusing its disk space. A crash can leave a mixture of old and new text.
bool overwrite(const std::string& path, const std::string& text) {
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_CLOEXEC));
  return file && ::pwrite(file.get(), text.data(), text.size(), 0) == static_cast<ssize_t>(text.size()) &&
         ::ftruncate(file.get(), static_cast<off_t>(text.size())) == 0;
}

// Returns false, for example, when the disk is full. Readers then see the old file.
bool write_file(const std::string& path, const std::string& text) {
  const auto written = write_file_atomic(path, text, 0600, Durability::kRemade);
  // Daemons must be restarted even when the disk is full, because only a running api-server can delete
  // objects to free disk space.
  if (!written.ok() && written.error().code == ErrorCode::kResourceExhausted && overwrite(path, text))
    return true;
  if (!written.ok()) log_warning(written.error().message);
  return written.ok();
}

std::string tail_of(const std::string& path, std::int64_t from) {
  std::ifstream in(path, std::ios::binary | std::ios::ate);
  const std::int64_t size = in.tellg();
  if (size < from) from = 0;  // the log was emptied meanwhile
  in.seekg(std::max(from, size - kLastLog));
  std::ostringstream text;
  text << in.rdbuf();
  return text.str();
}

std::int64_t size_of(const std::string& path) {
  struct stat about {};
  return stat(path.c_str(), &about) == 0 ? about.st_size : 0;
}

// Rotates a large log: copies it to FILE.1 and truncates it. Lines written in between are lost.
void bound_log(const std::string& path) {
  if (size_of(path) < kMaxLog) return;
  std::error_code error;
  std::filesystem::copy_file(path, path + ".1", std::filesystem::copy_options::overwrite_existing, error);
  if (error) unlink((path + ".1").c_str());  // the disk is full, so the partial copy is removed
  std::filesystem::resize_file(path, 0, error);
}

bool readable(int fd) {
  pollfd poll_fd{fd, POLLIN, 0};
  return poll(&poll_fd, 1, 0) == 1;
}

}  // namespace

Result<Supervisor> Supervisor::open(const std::string& dir) {
  Supervisor out(dir);
  std::error_code ignored;
  std::filesystem::create_directories(dir + "/wanted", ignored);
  out.lock_ = Descriptor(::open((dir + "/supervisor.lock").c_str(), O_CREAT | O_RDWR | O_CLOEXEC, 0600));
  // A child of a supervisor that has just died may hold the lock for a moment longer.
  const std::int64_t until = now_ms() + kLockPatienceMs;
  while (flock(out.lock_.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK) {
      return make_error(ErrorCode::kIo, "cannot lock " + dir + "/supervisor.lock: " + std::strerror(errno));
    }
    if (now_ms() >= until)
      return make_error(ErrorCode::kAlreadyExists, "another supervisor already manages " + dir);
    poll(nullptr, 0, 20);
  }
  const sigset_t stop_signals = block_stop_signals();
  out.signals_ = Descriptor(signalfd(-1, &stop_signals, SFD_CLOEXEC));
  out.changes_ = Descriptor(inotify_init1(IN_CLOEXEC | IN_NONBLOCK));
  const std::uint32_t events = IN_CLOSE_WRITE | IN_MOVED_TO | IN_MOVED_FROM | IN_DELETE;
  if (!out.changes_ || inotify_add_watch(out.changes_.get(), (dir + "/wanted").c_str(), events) < 0) {
    log_warning("cannot watch the folder of wanted daemons; reading it several times a second instead",
                {{"error", std::strerror(errno)}});
    out.changes_ = Descriptor();
  }
  return out;
}

void Supervisor::run() {
  adopt_running();
  write_file(path("supervisor", "state"), write_identity(identity_of(getpid())));
  log_info("supervising", {{"folder", dir_}, {"running", std::to_string(daemons_.size())}});
  while (!readable(signals_.get())) {
    read_wanted();
    for (auto entry = daemons_.begin(); entry != daemons_.end();) {
      auto& [name, daemon] = *entry++;
      look_at(name, daemon);
      if (!act(name, daemon)) forget(std::string(name));
    }
    wait();
  }
  log_info("the supervisor stops; the daemons continue to run");
}

// Takes over the daemons that an earlier supervisor started.
void Supervisor::adopt_running() {
  std::error_code ignored;
  for (const auto& file : std::filesystem::directory_iterator(dir_, ignored)) {
    const std::string name = file.path().stem();
    if (file.path().extension() != ".state" || name == "supervisor" || !valid_name(name)) continue;
    auto process = adopt(parse_identity(read_file(file.path()).value_or("")));
    Daemon& daemon = daemons_[name];
    daemon.started_with = read_file(path(name, "started")).value_or("");
    if (!process.ok()) continue;
    on_started(daemon.life, now_ms());
    daemon.process = *std::move(process);
    if (const auto started = parse_wanted(daemon.started_with); started.ok()) {
      daemon.log_size = size_of(started->log);
      sockets_.take_back(*daemon.process, started->listen);
    }
  }
}

void Supervisor::read_wanted() {
  if (changes_) {
    char events[4096];
    while (read(changes_.get(), events, sizeof(events)) > 0) {
    }
  }
  std::error_code error;
  const std::filesystem::directory_iterator files(dir_ + "/wanted", error);
  if (error) return;  // running daemons continue
  std::map<std::string, Wanted> found;
  for (const auto& file : files) {
    const std::string name = file.path().filename();
    if (!valid_name(name)) continue;  // skips temporary files
    const auto text = read_file(file.path());
    auto wanted = parse_wanted(text.value_or(""));
    if (wanted.ok()) {
      found.emplace(name, *std::move(wanted));
    } else if (const auto known = daemons_.find(name); known != daemons_.end() && known->second.wanted) {
      found.emplace(name, *known->second.wanted);  // keep the daemon's previous settings
    } else {
      log_error("cannot load the settings file of a daemon",
                {{"path", file.path()}, {"error", wanted.error().message}});
    }
  }
  for (auto& [name, daemon] : daemons_) daemon.wanted.reset();
  std::set<std::string> addresses;
  for (auto& [name, wanted] : found) {
    addresses.insert(wanted.listen.begin(), wanted.listen.end());
    daemons_[name].wanted = std::move(wanted);
  }
  sockets_.keep(addresses);
}

// Checks whether the daemon's log has grown, and whether the daemon or its health check has exited.
void Supervisor::look_at(const std::string& name, Daemon& daemon) {
  if (daemon.wanted) bound_log(daemon.wanted->log);
  if (daemon.process && readable(daemon.process->end.get())) ended(name, daemon);
  if (daemon.check) {
    const bool late = now_ms() - daemon.check_since_ms >= kCheckTimeoutMs;
    if (late) send_signal(*daemon.check, SIGKILL);
    if (late || readable(daemon.check->end.get())) {
      on_checked(daemon.life, reap(*daemon.check) == "exit code 0", now_ms());
      daemon.check.reset();
    }
  }
}

// Returns false if the daemon has no file in DIR/wanted and is not running.
bool Supervisor::act(const std::string& name, Daemon& daemon) {
  const bool changed = daemon.wanted && daemon.wanted->text != daemon.started_with;
  switch (next_step(daemon.life, daemon.wanted.has_value(), changed, now_ms())) {
    case Step::kStart:
      start(name, daemon);
      break;
    case Step::kTerminate:
      log_info("stopping a daemon", {{"name", name},
                                     {"why", !daemon.wanted ? "it is not wanted any more"
                                             : changed      ? "its settings have changed"
                                                            : "it does not answer"}});
      send_signal(*daemon.process, SIGTERM);
      on_terminated(daemon.life, now_ms());
      write_state(name, daemon);
      break;
    case Step::kKill:
      log_warning("killing a daemon that does not stop", {{"name", name}});
      send_signal(*daemon.process, SIGKILL);
      daemon.life.killed = true;
      break;
    case Step::kForget:
      return false;
    case Step::kNone:
      if (daemon.life.phase == Phase::kUp) check(daemon);
      break;
  }
  return true;
}

void Supervisor::start(const std::string& name, Daemon& daemon) {
  const std::string& log = daemon.wanted->log;
  const Descriptor out(::open(log.c_str(), O_CREAT | O_WRONLY | O_APPEND | O_CLOEXEC, 0600));
  if (!out) log_warning("cannot open a log", {{"path", log}, {"error", std::strerror(errno)}});
  daemon.log_size = size_of(log);
  if (daemon.started_with != daemon.wanted->text) daemon.life.failures = 0;
  daemon.started_with = daemon.wanted->text;
  auto child =
      prepare(daemon.wanted->command, out ? out.get() : STDERR_FILENO, sockets_.open(daemon.wanted->listen));
  on_started(daemon.life, now_ms());
  if (!child.ok()) {
    log_error("cannot start a daemon", {{"name", name}, {"error", child.error().message}});
    on_exited(daemon.life, now_ms());
    write_state(name, daemon);
    return;
  }
  daemon.process = std::move(child->process);
  daemon.check_since_ms = now_ms();
  // The file `started` is written last: without it, the next supervisor starts the daemon again.
  if (!write_state(name, daemon) ||
      !write_file(path(name, "pid"), std::to_string(daemon.process->identity.pid)) ||
      !write_file(path(name, "started"), daemon.started_with)) {
    // Without a record, neither the next supervisor nor ./dev would find the process, and the daemon would
    // run twice.
    log_error("not starting a daemon whose process cannot be recorded; trying again", {{"name", name}});
    child->gate = Descriptor();  // the process ends without running the command
    reap(*daemon.process);
    daemon.process.reset();
    on_exited(daemon.life, now_ms());
    return;
  }
  child->go();
  log_info("started", {{"name", name}, {"pid", std::to_string(daemon.process->identity.pid)}});
}

void Supervisor::ended(const std::string& name, Daemon& daemon) {
  const bool silent = is_silent(daemon.life, now_ms());
  const std::string how = reap(*daemon.process) + (silent ? ", after it had not answered for a while" : "");
  daemon.process.reset();
  if (daemon.check) {  // the running check belongs to the process that has ended
    send_signal(*daemon.check, SIGKILL);
    reap(*daemon.check);
    daemon.check.reset();
  }
  if (on_exited(daemon.life, now_ms())) {
    log_warning("a daemon has stopped", {{"name", name}, {"how", how}});
    const std::string log = daemon.wanted ? tail_of(daemon.wanted->log, daemon.log_size) : "";
    write_file(path(name, "failure"),
               format_rfc3339(system_clock().unix_ms()) + " " + how + "\n" + log_tail(log));
  }
  write_state(name, daemon);
}

void Supervisor::check(Daemon& daemon) {
  if (daemon.check || daemon.wanted->check.empty() ||
      now_ms() - daemon.check_since_ms < check_every_ms(daemon.life))
    return;
  daemon.check_since_ms = now_ms();
  const Descriptor nothing(::open("/dev/null", O_WRONLY | O_CLOEXEC));
  auto child = prepare(daemon.wanted->check, nothing.get());
  if (!child.ok()) return;  // a check that cannot start does not count as failed
  child->go();
  daemon.check = std::move(child->process);
}

void Supervisor::forget(const std::string& name) {
  for (const char* kind : {"pid", "started", "failure", "state"}) unlink(path(name, kind).c_str());
  daemons_.erase(name);
  log_info("stopped", {{"name", name}});
}

bool Supervisor::write_state(const std::string& name, const Daemon& daemon) const {
  return write_file(path(name, "state"),
                    write_identity(daemon.process ? daemon.process->identity : ProcessIdentity()) + "phase=" +
                        to_string(daemon.life.phase) + "\nfailures=" + std::to_string(daemon.life.failures) +
                        "\nrestarts=" + std::to_string(daemon.life.restarts) + "\n");
}

// Waits until a process ends, a file changes, or something is due.
void Supervisor::wait() {
  std::int64_t until = now_ms() + (changes_ ? kRescanMs : kRescanWithoutNoticeMs);
  std::vector<pollfd> ends{{signals_.get(), POLLIN, 0}, {changes_.get(), POLLIN, 0}};
  for (const auto& [name, daemon] : daemons_) {
    until = std::min(until, next_time_ms(daemon.life, daemon.wanted.has_value()));
    if (daemon.process) ends.push_back({daemon.process->end.get(), POLLIN, 0});
    if (daemon.check) ends.push_back({daemon.check->end.get(), POLLIN, 0});
    const bool checked = daemon.life.phase == Phase::kUp && daemon.wanted && !daemon.wanted->check.empty();
    if (checked)
      until = std::min(
          until, daemon.check_since_ms + (daemon.check ? kCheckTimeoutMs : check_every_ms(daemon.life)));
  }
  const std::int64_t left = std::clamp<std::int64_t>(until - now_ms(), 0, kRescanMs);
  poll(ends.data(), ends.size(), static_cast<int>(left));
}

}  // namespace coxswain::supervisor
