#include "cli/node/node_machine.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <spawn.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <cstring>
#include <filesystem>

#include "libs/common/base/ipv4.h"
#include "libs/common/base/run_program.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/http/client.h"

namespace coxswain::cli {
namespace {

constexpr const char* kNodeUnit = "coxswain-node.service";
constexpr const char* kNodeUnitPath = "/etc/systemd/system/coxswain-node.service";

// Returns 0 if no supervisor runs. After a reboot, the pid in the file may belong to another process.
pid_t supervisor_process(const std::string& data_dir) {
  const std::string state = read_file(data_dir + "/run/supervisor.state").value_or("");
  if (!state.starts_with("pid=")) return 0;
  const std::int64_t pid = parse_int64(state.substr(4, state.find('\n') - 4)).value_or(0);
  const std::string command = read_file("/proc/" + std::to_string(pid) + "/cmdline").value_or("");
  const std::string end = std::string("/coxswain-supervisor") + '\0' + data_dir + "/run" + '\0';
  return command.ends_with(end) ? static_cast<pid_t>(pid) : 0;
}

void start_detached(std::vector<const char*> command, const std::string& log) {
  command.push_back(nullptr);
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_addopen(&files, 0, "/dev/null", O_RDONLY, 0);
  posix_spawn_file_actions_addopen(&files, 1, log.c_str(), O_WRONLY | O_CREAT | O_APPEND, 0600);
  posix_spawn_file_actions_adddup2(&files, 1, 2);
  posix_spawn_file_actions_addclosefrom_np(&files, 3);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID);
  pid_t pid = 0;
  ::posix_spawnp(&pid, command[0], &files, &attributes, const_cast<char* const*>(command.data()), environ);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
}

}  // namespace

bool wait_until(std::int64_t seconds, const std::function<bool()>& done) {
  const std::int64_t until_ms = system_clock().now_ms() + seconds * 1000;
  while (!done()) {
    if (system_clock().now_ms() >= until_ms) return false;
    sleep_for_ms(100, {});
  }
  return true;
}

Result<std::string> ask_socket(const std::string& socket, const char* method, const std::string& target,
                               std::int64_t timeout_ms) {
  COX_ASSIGN_OR_RETURN(const auto client,
                       http::make_client({.base_url = "http://localhost", .unix_socket = socket}));
  COX_ASSIGN_OR_RETURN(http::ClientResponse answer,
                       client->send({.method = method, .target = target, .timeout_ms = timeout_ms}));
  if (answer.status < 400) return std::move(answer.body);
  return make_error(answer.status == 404 ? ErrorCode::kNotFound : ErrorCode::kIo,
                    std::string(trim(answer.body)));
}

bool can_listen_at(const std::string& ip, std::uint16_t port) {
  const Descriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int yes = 1;
  ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(parse_ipv4(ip).value_or(0));
  return ::bind(socket.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) == 0;
}

bool a_kubelet_runs() { return !can_listen_at("0.0.0.0", 10250); }

std::string node_resolv_conf() {
  // Pods cannot reach the stub resolver of systemd-resolved.
  const std::string own = "/etc/resolv.conf", resolved = "/run/systemd/resolve/resolv.conf";
  const bool has_stub = read_file(own).value_or("").contains("127.0.0.53");
  return has_stub && read_file(resolved).ok() ? resolved : own;
}

Result<NodeMachine> find_node_machine() {
  NodeMachine out;
  std::error_code unknown;
  out.programs = std::filesystem::read_symlink("/proc/self/exe", unknown).parent_path();
  for (const char* program : {"kubelet", "kube-proxy", "coxswain-dns", "coxswain-supervisor", "coxctl"}) {
    const std::string path = out.programs + "/" + program;
    if (run_program({path.c_str(), "--version"}) != 0)
      return make_error(ErrorCode::kNotFound, path +
                                                  " is missing or does not start: copy all programs of "
                                                  "build/bin, and install tools/dev/packages-runtime.txt");
  }
  out.resolv_conf = node_resolv_conf();
  return out;
}

namespace {

// A user who can change a parent could replace the folder.
Result<void> check_parents(const std::string& data_dir) {
  std::error_code error;
  for (auto path = std::filesystem::canonical(data_dir, error); path.has_relative_path();) {
    path = path.parent_path();
    struct stat about {};
    if (::stat(path.c_str(), &about) != 0) continue;
    const bool is_open =
        (about.st_mode & S_IWOTH) != 0 || ((about.st_mode & S_IWGRP) != 0 && about.st_gid != ::getegid());
    if ((about.st_uid != 0 && about.st_uid != ::geteuid()) || (is_open && (about.st_mode & S_ISVTX) == 0))
      return make_error(
          ErrorCode::kPermissionDenied,
          "other users can change " + path.string() +
              ": make root its owner and run `chmod go-w` on it, or choose a --data-dir elsewhere");
  }
  return {};
}

}  // namespace

Result<Descriptor> take_node_dir(const std::string& data_dir) {
  std::error_code error;
  std::filesystem::create_directories(std::filesystem::path(data_dir).parent_path(), error);
  ::mkdir(data_dir.c_str(), 0700);
  COX_RETURN_IF_ERROR(check_parents(data_dir));
  Descriptor dir(::open(data_dir.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  struct stat about {};
  if (!dir || ::fstat(dir.get(), &about) != 0)
    return make_error(ErrorCode::kIo, "cannot open " + data_dir + ": " + std::strerror(errno) +
                                          "; run this as root, or choose another --data-dir");
  // The files in this folder decide which programs run as root.
  if (about.st_uid != ::geteuid() || (about.st_mode & 022) != 0)
    return make_error(ErrorCode::kPermissionDenied,
                      "other users can change " + data_dir + ": choose a --data-dir that does not exist yet");
  if (::flock(dir.get(), LOCK_EX | LOCK_NB) != 0)
    return make_error(ErrorCode::kConflict,
                      "another join or leave uses " + data_dir + ": wait until it has finished");
  if (!std::filesystem::exists(data_dir + kNodeMarker, error)) {
    for (const auto& entry : std::filesystem::directory_iterator(data_dir, error)) {
      if (entry.path().filename() == "lost+found") continue;
      return make_error(ErrorCode::kConflict,
                        data_dir + " has other files in it: choose a --data-dir that does not exist yet");
    }
    COX_RETURN_IF_ERROR(write_file_atomic(data_dir + kNodeMarker, "", 0644));
  }
  for (const char* folder : {"/pki", "/kubeconfig", "/logs", "/run", "/run/wanted"})
    ::mkdir((data_dir + folder).c_str(), 0700);
  return dir;
}

bool supervisor_runs(const std::string& data_dir) { return supervisor_process(data_dir) != 0; }

Result<void> start_supervisor(const std::string& programs, const std::string& data_dir) {
  if (supervisor_runs(data_dir)) return {};
  const std::string program = programs + "/coxswain-supervisor", run = data_dir + "/run";
  const std::string log = data_dir + "/logs/supervisor.log";
  // systemd may kill the processes of a user who logs out, but not processes in a separate scope.
  std::vector<const char*> command{"systemd-run",
                                   "--quiet",
                                   "--scope",
                                   "--slice=system.slice",
                                   "--property=TasksMax=infinity",
                                   "--property=Delegate=yes",
                                   "--",
                                   "true"};
  command.resize(run_program(command) == 0 ? command.size() - 1 : 0);
  command.insert(command.end(), {program.c_str(), run.c_str()});
  start_detached(std::move(command), log);
  if (wait_until(30, [&] { return supervisor_runs(data_dir); })) return {};
  return make_error(ErrorCode::kUnavailable, "the supervisor did not start; its log is " + log);
}

Result<void> stop_supervisor(const std::string& data_dir) {
  if (const pid_t pid = supervisor_process(data_dir); pid > 0) ::kill(pid, SIGTERM);
  if (wait_until(30, [&] { return !supervisor_runs(data_dir); })) return {};
  return make_error(ErrorCode::kUnavailable, "the supervisor does not stop; see " + data_dir + "/logs");
}

Result<void> install_node_unit(const std::string& programs, const std::string& data_dir) {
  COX_RETURN_IF_ERROR(write_file_atomic(kNodeUnitPath, node_unit(programs, data_dir), 0644));
  if (run_program({"systemctl", "enable", kNodeUnit}) == 0) return {};
  return make_error(ErrorCode::kUnavailable,
                    std::string("`systemctl enable ") + kNodeUnit + "` has failed: run it to see why");
}

void remove_node_unit(const std::string& data_dir) {
  if (!read_file(kNodeUnitPath).value_or("").contains(" \"" + data_dir + "/run\"\n")) return;
  run_program({"systemctl", "disable", kNodeUnit});
  ::unlink(kNodeUnitPath);
  run_program({"systemctl", "daemon-reload"});
}

}  // namespace coxswain::cli
