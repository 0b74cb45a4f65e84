#include "cli/store/enclosure.h"

#include <fcntl.h>
#include <net/if.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sched.h>
#include <spawn.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <list>

#include "cli/streams/failure.h"
#include "libs/common/base/sleep.h"
#include "libs/common/files/whole_file.h"

namespace coxswain::cli {
namespace {

constexpr std::size_t kMostRelayed = 200, kShownLogBytes = 2'000;

// Only root may create a network namespace, but every user may do so in a user namespace of their own.
Result<void> leave_network() {
  const std::string user = std::to_string(::geteuid()), group = std::to_string(::getegid());
  const bool is_root = ::geteuid() == 0;
  if (::unshare(CLONE_NEWNET | (is_root ? 0 : CLONE_NEWUSER)) != 0) {
    Error error = streams::system_error("create a network namespace");
    error.message += ". A clone never runs without one: use sudo, on a machine or in a privileged container";
    return error;
  }
  if (!is_root) {
    COX_RETURN_IF_ERROR(write_setting("/proc/self/setgroups", "deny"));
    COX_RETURN_IF_ERROR(write_setting("/proc/self/uid_map", user + " " + user + " 1"));
    COX_RETURN_IF_ERROR(write_setting("/proc/self/gid_map", group + " " + group + " 1"));
  }
  const Descriptor control(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  ifreq loopback{};
  std::ranges::copy(std::string_view("lo"), loopback.ifr_name);
  loopback.ifr_flags = IFF_UP;
  if (::ioctl(control.get(), SIOCSIFFLAGS, &loopback) != 0)
    return streams::system_error("switch on the loopback interface of the clone");
  return {};
}

void pass_bytes(const Descriptor& from, const Descriptor& to) {
  const int on = 1;
  ::setsockopt(to.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  char buffer[32 << 10];
  for (ssize_t size = 0; (size = ::read(from.get(), buffer, sizeof buffer)) > 0;) {
    if (!streams::write_all(to.get(), {buffer, static_cast<std::size_t>(size)}).ok()) break;
  }
  ::shutdown(to.get(), SHUT_RDWR);  // this also ends the other direction
}

// One connection. Each direction has a thread, so its sockets block.
struct Relayed {
  Relayed(Descriptor outer, Descriptor inner) : client(std::move(outer)), server(std::move(inner)) {}
  ~Relayed() {
    for (const Descriptor* end : {&client, &server}) ::shutdown(end->get(), SHUT_RDWR);
  }
  const Descriptor client, server;
  std::atomic<int> ended = 0;
  std::jthread requests{[this] { pass_bytes(client, server), ++ended; }};
  std::jthread answers{[this] { pass_bytes(server, client), ++ended; }};
};

void relay_connections(const streams::Listening& outside, const std::stop_token& stop) {
  std::list<Relayed> open;
  for (pollfd ready{outside.socket.get(), POLLIN, 0}; !stop.stop_requested();) {
    open.remove_if([](const Relayed& one) { return one.ended == 2; });
    if (::poll(&ready, 1, 100) <= 0) continue;
    Descriptor client(::accept4(outside.socket.get(), nullptr, nullptr, SOCK_CLOEXEC));
    if (!client) sleep_for_ms(10, stop);  // the process may be out of descriptors
    if (!client || open.size() >= kMostRelayed) continue;
    Descriptor server(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    sockaddr_in inside{};
    inside.sin_family = AF_INET;
    inside.sin_port = htons(outside.port);
    inside.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    if (::connect(server.get(), reinterpret_cast<const sockaddr*>(&inside), sizeof inside) == 0)
      open.emplace_back(std::move(client), std::move(server));
  }
}

}  // namespace

Result<std::unique_ptr<Enclosure>> Enclosure::enter(streams::Listening outside) {
  COX_RETURN_IF_ERROR(leave_network());
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return streams::system_error("create a pipe");
  const Descriptor guards_end(ends[0]);
  Descriptor lifeline(ends[1]);
  // PR_SET_PDEATHSIG would not do, because a daemon loses that setting when it leaves root.
  const pid_t guard = ::fork();
  if (guard < 0) return streams::system_error("start a process");
  if (guard == 0) {
    ::setpgid(0, 0);
    ::close(lifeline.get());
    for (char byte = 0; ::read(guards_end.get(), &byte, 1) < 0 && errno == EINTR;) continue;
    ::kill(-::getpid(), SIGKILL);
    ::_exit(1);
  }
  ::setpgid(guard, guard);
  std::unique_ptr<Enclosure> self(new Enclosure());
  self->guard_ = guard;
  self->lifeline_ = std::move(lifeline);
  self->acceptor_ = std::jthread(
      [outside = std::move(outside)](const std::stop_token& stop) { relay_connections(outside, stop); });
  return self;
}

Enclosure::~Enclosure() {
  ::kill(-guard_, SIGKILL);
  for (const auto& [daemon, log] : logs_) ::waitpid(daemon, nullptr, 0);
  ::waitpid(guard_, nullptr, 0);
}

Result<void> Enclosure::start(const std::vector<std::string>& command, const std::string& log) {
  std::vector<char*> words;
  for (const std::string& word : command) words.push_back(const_cast<char*>(word.c_str()));
  words.push_back(nullptr);
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_addopen(&files, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  ::posix_spawn_file_actions_addopen(&files, STDOUT_FILENO, log.c_str(), O_WRONLY | O_CREAT | O_APPEND, 0600);
  ::posix_spawn_file_actions_adddup2(&files, STDOUT_FILENO, STDERR_FILENO);
  ::posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
  ::posix_spawnattr_setpgroup(&attributes, guard_);
  char* const no_variables[] = {nullptr};  // they could name a proxy, or the kubeconfig of the original
  pid_t daemon = 0;
  const int failure = ::posix_spawn(&daemon, words[0], &files, &attributes, words.data(), no_variables);
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&files);
  errno = failure;
  if (failure != 0) return streams::system_error("run " + command[0]);
  logs_[daemon] = log;
  return {};
}

Result<void> Enclosure::check_daemons() {
  const auto ended = std::ranges::find_if(
      logs_, [](const auto& daemon) { return ::waitpid(daemon.first, nullptr, WNOHANG) != 0; });
  if (ended == logs_.end()) return {};
  const std::string text = read_file(logs_.extract(ended).mapped()).value_or("");
  return make_error(ErrorCode::kIo, "a daemon of the clone has ended. Remove the cause, and try again:\n" +
                                        text.substr(text.size() - std::min(text.size(), kShownLogBytes)));
}

}  // namespace coxswain::cli
