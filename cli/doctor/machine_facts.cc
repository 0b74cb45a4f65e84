// Reads the facts about this machine. Nothing here decides whether they are good or bad.
#include <netinet/in.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <memory>

#include "cli/doctor/machine.h"
#include "cli/node/node_machine.h"
#include "libs/common/base/own_addresses.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/netfilter/listeners.h"

namespace coxswain::cli::doctor {
namespace {

constexpr const char* kClusterDir = "/var/lib/coxswain";
constexpr const char* kPackagedKubelet = "/usr/lib/coxswain/bin/kubelet";
constexpr const char* kHomeOfDev = "/run/coxswain/home";  // names the data directory while `./dev up` runs
constexpr std::int64_t kSocketTimeoutMs = 3'000;

bool is_there(const std::string& path) { return ::access(path.c_str(), F_OK) == 0; }
bool is_forbidden(const std::string& path) { return ::access(path.c_str(), R_OK) != 0 && errno == EACCES; }
std::string text_in(const std::string& path) { return read_file(path).value_or(""); }

// A shell runs `command`, so it must not contain text of others.
std::string output_of(const std::string& command) {
  const std::string line =
      "PATH=$PATH:/usr/sbin:/sbin timeout -s KILL 5 " + command + " 2>/dev/null </dev/null";
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> pipe(::popen(line.c_str(), "r"), &::pclose);
  std::string out(1 << 16, '\0');
  out.resize(pipe == nullptr ? 0 : std::fread(out.data(), 1, out.size(), pipe.get()));
  return out;
}

std::string find_data_dir() {
  if (const std::string home = text_in(kHomeOfDev); !home.empty()) return home;
  const std::string node_dir = NodeOptions().data_dir;
  const bool has_joined =
      is_there(node_dir + "/run/wanted/kubelet") || (is_there(node_dir) && !is_there(kClusterDir));
  return has_joined ? node_dir : kClusterDir;
}

void read_units(MachineFacts& facts) {
  if (!is_there("/run/systemd/system")) return;
  facts.firewalld_runs = output_of("systemctl is-active firewalld") == "active\n";
  const std::string units = output_of(
                                "systemctl show --all 'coxswain-*.service' --property="
                                "Id,Type,ActiveState,SubState,UnitFileState,Result,NRestarts,MainPID,"
                                "ExecMainStartTimestampMonotonic") +
                            "\n";
  const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::steady_clock::now().time_since_epoch());
  std::string unit;
  for (const std::string& line : split(units, '\n')) {
    unit += line + "\n";
    if (!line.empty()) continue;  // an empty line ends each unit
    if (std::optional<DaemonFacts> daemon = daemon_of_unit(unit, now.count())) {
      daemon->arguments = split(text_in("/proc/" + value_in(unit, "MainPID") + "/cmdline"), '\0');
      const std::string name = std::filesystem::path(value_in(unit, "Id")).stem();
      const bool has_prefix = name == "coxswain-dns" || name == "coxswain-ingress";
      facts.daemons[has_prefix ? name : name.substr(name.find('-') + 1)] = *std::move(daemon);
    }
    unit.clear();
  }
}

void read_supervised(MachineFacts& facts) {
  const std::string run = facts.data_dir + "/run/";
  const bool is_supervised = supervisor_runs(facts.data_dir);
  std::error_code error;
  for (std::filesystem::directory_iterator file(run + "wanted", error), end; !error && file != end;
       file.increment(error)) {
    const std::string name = file->path().filename();
    if (name.starts_with('.')) continue;
    facts.daemons.emplace(
        name, supervised_daemon(text_in(file->path()), text_in(run + name + ".state"),
                                text_in(run + name + ".failure"), is_supervised, system_clock().unix_ms()));
  }
}

// A start that has failed halfway has left no trace of the later daemons.
void add_missing_daemons(MachineFacts& facts) {
  if (!is_there(facts.data_dir + "/run/wanted/api-server")) return;
  for (const char* name : {"controller-manager", "scheduler", "kubelet", "kube-proxy", "coxswain-dns",
                           "cloud-controller-manager", "coxswain-ingress"})
    facts.daemons.emplace(name, DaemonFacts{.state = DaemonFacts::State::kStopped});
}

void read_health(MachineFacts& facts) {
  for (auto& [name, daemon] : facts.daemons) {
    if (daemon.state != DaemonFacts::State::kRunning) continue;
    for (const std::string& place : split(facts.flag(name, "healthz-bind-address"), ',')) {
      if (!place.starts_with("unix:") || is_forbidden(place.substr(5))) continue;
      const Result<std::string> answer = ask_socket(place.substr(5), "GET", "/healthz", kSocketTimeoutMs);
      if (!answer.ok()) daemon.health = answer.error().message;
    }
  }
}

void read_docker(MachineFacts& facts) {
  using Docker = MachineFacts::Docker;
  const std::string own = facts.data_dir + "/run/docker.sock";
  facts.docker_socket =
      facts.flag("kubelet", "docker-socket", is_there(own) ? own : NodeOptions().docker_socket);
  const Result<std::string> answer = ask_socket(facts.docker_socket, "GET", "/_ping", kSocketTimeoutMs);
  if (answer.ok())
    facts.docker = Docker::kAnswers;
  else if (is_forbidden(facts.docker_socket) || is_forbidden(own))
    facts.docker = Docker::kForbidden;
  else if (answer.error().code != ErrorCode::kUnavailable)
    facts.docker = Docker::kSilent;
  else
    facts.docker = output_of("dockerd --version").empty() ? Docker::kNotInstalled : Docker::kStopped;
  facts.runc = output_of("runc --version");
}

void read_disk(MachineFacts& facts) {
  struct statvfs disk {};
  std::filesystem::path path = facts.data_dir;  // it may not exist yet
  while (::statvfs(path.c_str(), &disk) != 0 && path.has_relative_path()) path = path.parent_path();
  facts.free_bytes = disk.f_bavail * disk.f_frsize;
  facts.bytes = disk.f_blocks * disk.f_frsize;
  facts.free_inodes = disk.f_favail;
  facts.inodes = disk.f_files;
}

void read_network(MachineFacts& facts) {
  for (const InterfaceAddress& address : own_addresses().value_or({})) facts.addresses.insert(address.text);
  const std::map<std::uint16_t, std::string> ports = ports_of_daemons(facts);
  for (const netfilter::Listener& listener : netfilter::read_listeners()) {
    if (listener.protocol != IPPROTO_TCP || !ports.contains(listener.port)) continue;
    // The line ends with: users:(("nginx",pid=7,fd=6))
    const std::vector<std::string> parts =
        split(output_of("ss -Hltnp sport = :" + std::to_string(listener.port)), '"');
    facts.listeners[listener.port] = parts.size() > 2 ? parts[1] : "";
  }
  facts.resolv_conf = facts.flag("kubelet", "resolv-conf", node_resolv_conf());
  facts.files[facts.resolv_conf] = text_in(facts.resolv_conf);
}

void read_modules(MachineFacts& facts) {
  if (!is_there("/proc/sys/net/bridge")) facts.missing_modules.insert("br_netfilter");
  if (!is_there("/sys/module/nf_tables")) facts.missing_modules.insert("nf_tables");
  if (!text_in("/proc/filesystems").contains("\toverlay\n")) facts.missing_modules.insert("overlay");
  const std::string folder = "/lib/modules/" + std::string(trim(text_in("/proc/sys/kernel/osrelease")));
  if (const Result<std::string> list = read_file(folder + "/modules.dep"); list.ok())
    facts.module_list = *list + text_in(folder + "/modules.builtin");
}

}  // namespace

bool is_meant_as_node() { return is_there(kPackagedKubelet) || is_there(find_data_dir()); }

MachineFacts read_machine(const std::string& data_dir) {
  MachineFacts facts;
  facts.data_dir = data_dir.empty() ? find_data_dir() : data_dir;
  facts.data_is_readable = !is_forbidden(facts.data_dir);
  if (is_there(facts.data_dir + kNodeMarker))
    facts.start_step = "run `sudo coxctl node join` again, with the same arguments";
  else if (is_there(facts.data_dir + "/releases") ||
           (is_there(kPackagedKubelet) && !is_there(facts.data_dir + "/run/wanted/kubelet")))
    facts.start_step = "run `sudo coxctl cluster up`";
  else
    facts.start_step = "run `sudo ./dev up`";
  for (const std::string& path : files_of_checks())
    if (const Result<std::string> text = read_file(path); text.ok()) facts.files[path] = *text;
  for (const auto read : {read_units, read_supervised, add_missing_daemons, read_health, read_docker,
                          read_disk, read_network, read_modules})
    read(facts);
  return facts;
}

}  // namespace coxswain::cli::doctor
