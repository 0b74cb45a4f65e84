// Judges the facts about this machine. Pure.
#include <arpa/inet.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cstdio>

#include "cli/doctor/machine.h"
#include "cli/node/node_plan.h"
#include "cli/store/members_table.h"
#include "libs/common/base/ipv4.h"
#include "libs/common/base/shell_word.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::doctor {
namespace {

using State = DaemonFacts::State;

constexpr std::int64_t kRecentCrashMs = 10 * 60'000;
constexpr std::uint64_t kMiB = 1 << 20;

constexpr const char *kCgroupsV1 = "/proc/cgroups", *kCgroupsV2 = "/sys/fs/cgroup/cgroup.controllers",
                     *kMemory = "/proc/meminfo", *kRoutes = "/proc/net/route",
                     *kForwarding = "/proc/sys/net/ipv4/ip_forward",
                     *kConnections = "/proc/sys/net/netfilter/nf_conntrack_count",
                     *kMostConnections = "/proc/sys/net/netfilter/nf_conntrack_max",
                     *kInotifyInstances = "/proc/sys/fs/inotify/max_user_instances",
                     *kInotifyWatches = "/proc/sys/fs/inotify/max_user_watches", *kUfw = "/etc/ufw/ufw.conf",
                     *kUfwRules = "/etc/ufw/user.rules",
                     *kFirewalldRules = "/etc/firewalld/zones/trusted.xml";

using Words = std::vector<std::string>;

// The words of each line of a file that is not empty.
std::vector<Words> table_in(const MachineFacts& facts, const std::string& path) {
  std::vector<Words> out;
  if (!facts.files.contains(path)) return out;
  for (std::string line : split(facts.files.at(path), '\n')) {
    std::ranges::replace(line, '\t', ' ');
    Words words = split(line, ' ');
    std::erase(words, "");
    if (!words.empty()) out.push_back(std::move(words));
  }
  return out;
}

std::optional<std::uint64_t> number_in(const MachineFacts& facts, const std::string& path) {
  return facts.files.contains(path) ? parse_uint64(trim(facts.files.at(path))) : std::nullopt;
}

bool file_has(const MachineFacts& facts, const std::string& path, const std::string& text) {
  return facts.files.contains(path) && facts.files.at(path).contains(text);
}

bool kubelet_runs(const MachineFacts& facts) {
  return facts.daemons.contains("kubelet") && facts.daemons.at("kubelet").state == State::kRunning;
}

std::string pod_range(const MachineFacts& facts) { return facts.flag("kubelet", "cluster-cidr", kPodRange); }
std::string size_text(std::uint64_t bytes) { return human_bytes(static_cast<std::int64_t>(bytes)); }

void needs_root(Findings& out, const std::string& subject) {
  out.skipped({"Some checks need root.", "", "Run `sudo coxctl doctor --machine`.", subject});
}

void check_docker(const MachineFacts& facts, Findings& out) {
  using Docker = MachineFacts::Docker;
  if (!facts.flag("kubelet", "container-runtime-endpoint").empty()) return;
  const std::string effect = "No pods can start or stop on this machine.";
  if (facts.docker == Docker::kForbidden) needs_root(out, "Docker");
  if (facts.docker == Docker::kNotInstalled)
    out.problem({"Docker is not installed.", effect, "Run `sudo apt-get install docker.io`."});
  if (facts.docker == Docker::kSilent)
    out.problem({"Docker does not answer.", effect,
                 "Run `sudo systemctl restart docker`. This restarts all containers.", facts.docker_socket});
  if (facts.docker != Docker::kStopped) return;
  const Finding stopped{"Docker is not running.", effect,
                        "Run `sudo systemctl start docker`, or " + facts.start_step + ".",
                        facts.docker_socket};
  // Without a kubelet nothing needs Docker yet, and `./dev up` starts its own.
  facts.daemons.contains("kubelet") ? out.problem(stopped) : out.warning(stopped);
}

// docs/security.md names the escapes.
void check_runc(const MachineFacts& facts, Findings& out) {
  using Version = std::array<unsigned, 3>;
  Version v{};
  if (std::sscanf(facts.runc.c_str(), "runc version %9u.%9u.%9u", &v[0], &v[1], &v[2]) != 3) return;
  if (v >= Version{1, 3, 3} || (v >= Version{1, 2, 8} && v < Version{1, 3, 0})) return;
  out.warning({"runc has known container escapes.", "A hostile pod may take over this machine.",
               "Before you run pods that you do not trust, install runc 1.2.8, or 1.3.3 or later, from "
               "https://github.com/opencontainers/runc/releases",
               "", split(facts.runc, '\n')[0]});
}

void check_cgroups(const MachineFacts& facts, Findings& out) {
  Words enabled;
  if (facts.files.contains(kCgroupsV2)) {
    for (const Words& line : table_in(facts, kCgroupsV2)) enabled = line;
  } else {
    for (const Words& line : table_in(facts, kCgroupsV1))
      if (line.back() == "1") enabled.push_back(line[0]);
  }
  for (const std::string name : {"cpu", "memory", "pids"}) {
    if (std::ranges::count(enabled, name) > 0) continue;
    out.problem({"The kernel lacks cgroup controllers.",
                 "Pods with limits fail to start, or their limits have no effect.",
                 "Add cgroup_enable=" + name +
                     " to the command line of the kernel, and reboot. In a container, "
                     "let the host delegate the controller.",
                 name});
  }
}

void check_modules(const MachineFacts& facts, Findings& out) {
  static const std::map<std::string, std::string> effects = {
      {"br_netfilter", "Pods cannot reach Services whose pods are on the same node."},
      {"nf_tables", "Services and NetworkPolicies do not work."},
      {"overlay", "Docker copies a whole image for each container, which is slow and fills the disk."}};
  for (const std::string& name : facts.missing_modules) {
    // A module that is installed is loaded when it is needed.
    if (!facts.module_list) {
      out.skipped({"/lib/modules does not list the modules of this kernel.", "",
                   "Check that `sudo modprobe " + name + "` succeeds.", name});
    } else if (!facts.module_list->contains("/" + name + ".ko")) {
      out.problem({"The kernel lacks the module " + name + ".", effects.at(name),
                   "Install a kernel that has it, such as Debian's, and reboot."});
    }
  }
}

// The kubelet changes these settings when it starts, so they matter only while it runs.
void check_settings(const MachineFacts& facts, Findings& out) {
  if (!kubelet_runs(facts)) return;
  if (number_in(facts, kForwarding) == 0u)
    out.problem(
        {"IP forwarding is off.", "Pods cannot reach other machines.",
         "Run `sudo sysctl net.ipv4.ip_forward=1`, and remove the opposite setting from /etc/sysctl.d."});
  if (number_in(facts, kInotifyInstances).value_or(1024) < 1024 ||
      number_in(facts, kInotifyWatches).value_or(65536) < 65536)
    out.warning(
        {"The limits of inotify are low.", "Pods that watch files may fail with \"too many open files\".",
         "Run `sudo sysctl fs.inotify.max_user_instances=8192 fs.inotify.max_user_watches=1048576`."});
}

void check_conntrack(const MachineFacts& facts, Findings& out) {
  const std::uint64_t used = number_in(facts, kConnections).value_or(0),
                      most = number_in(facts, kMostConnections).value_or(0);
  if (most == 0 || used * 100 < most * 80) return;
  const Finding full{"The conntrack table is nearly full: " + std::to_string(used) + " of " +
                         std::to_string(most) + " entries are used.",
                     "When it is full, the kernel drops new connections.",
                     "Run `sudo sysctl net.netfilter.nf_conntrack_max=" + std::to_string(2 * most) + "`."};
  used * 100 >= most * 95 ? out.problem(full) : out.warning(full);
}

void check_disk(const MachineFacts& facts, Findings& out) {
  const std::string disk = "The disk of " + facts.data_dir;
  const Finding full{
      disk + " has only " + size_text(facts.free_bytes) + " free.",
      "When it is nearly full, the kubelet evicts pods and starts no new ones.",
      "Delete files. `sudo docker image prune --all` deletes the images that no container uses."};
  // A cluster on one machine sets the kubelet's threshold to 1 GiB. The default is 15 %.
  const bool has_defaults = kubelet_runs(facts) && facts.flag("kubelet", "eviction-hard").empty();
  if (facts.free_bytes < 1100 * kMiB)
    out.problem(full);
  else if (facts.free_bytes < 2048 * kMiB || (has_defaults && facts.free_bytes < facts.bytes / 100 * 15))
    out.warning(full);
  if (facts.free_inodes < facts.inodes / 20)
    out.problem({disk + " has less than 5 % of its inodes free.", full.effect,
                 "Delete small files. `sudo du --inodes -x / | sort -n | tail` shows where they are."});
}

void check_memory(const MachineFacts& facts, Findings& out) {
  for (const Words& line : table_in(facts, kMemory)) {
    if (line.size() < 2 || line[0] != "MemAvailable:") continue;
    const std::uint64_t available = parse_uint64(line[1]).value_or(0) * 1024;
    if (available >= 300 * kMiB) return;
    const Finding low{"Only " + size_text(available) + " of memory are available.",
                      "Below 100 MiB, the kubelet evicts pods.",
                      "Stop programs or pods. `ps -eo rss,comm --sort=-rss | head` shows the largest."};
    available < 100 * kMiB ? out.problem(low) : out.warning(low);
  }
}

void check_ports(const MachineFacts& facts, Findings& out) {
  for (const auto& [port, daemon] : ports_of_daemons(facts)) {
    if (!facts.listeners.contains(port)) continue;
    const std::string& holder = facts.listeners.at(port);
    const bool is_expected = facts.daemons.contains(daemon);
    if (holder.empty() && (is_expected || !facts.data_is_readable)) {
      needs_root(out, "port " + std::to_string(port));
      continue;
    }
    // The kernel keeps 15 characters of a name. The supervisor and systemd hold ports for their daemons.
    if (is_expected && (holder == daemon.substr(0, 15) || holder == "coxswain-superv" || holder == "systemd"))
      continue;
    if (!is_expected && !facts.daemons.empty()) continue;  // a node that has joined has no api-server
    const bool is_ingress = daemon == "coxswain-ingress";
    const Finding taken{
        (holder.empty() ? "Another program" : "The program " + holder) + " uses port " +
            std::to_string(port) + ".",
        is_ingress ? "Ingresses cannot use this port." : "Coxswain's " + daemon + " cannot start.",
        "Stop that program. `sudo ss -ltnp sport = :" + std::to_string(port) + "` shows its process."};
    is_ingress ? out.warning(taken) : out.problem(taken);
  }
}

void check_routes(const MachineFacts& facts, Findings& out) {
  const std::pair<std::string, std::string> ranges[] = {
      {"pods", pod_range(facts)},
      {"Services", facts.flag("kube-proxy", "service-cluster-ip-range", "10.96.0.0/16")}};
  for (const Words& line : table_in(facts, kRoutes)) {
    // The kubelet's own routes use its bridge, or have this metric.
    if (line.size() < 8 || line[0] == "Iface" || line[0] == "cox0" || line[6] == "10244") continue;
    const auto address = [](const std::string& hex) {
      return ntohl(static_cast<Ipv4Address>(std::strtoul(hex.c_str(), nullptr, 16)));
    };
    const Ipv4Range route{address(line[1]), std::popcount(address(line[7]))};
    if (route.length < 8) continue;  // a default route, which a VPN may split in halves
    for (const auto& [users, text] : ranges) {
      const Ipv4Range range = Ipv4Range::parse(text);
      if (!route.contains(range.network) && !range.contains(route.network)) continue;
      const Finding overlap{
          "A route " + std::string(route.length < range.length ? "includes" : "uses") + " the addresses of " +
              users + ", " + text + ".",
          "Packets for these addresses may go to the wrong network.",
          "Move that network or VPN to other addresses, or give the daemons another " +
              std::string(users == "pods" ? "--cluster-cidr." : "--service-cluster-ip-range."),
          ipv4_text(route.network) + "/" + std::to_string(route.length) + " on " + line[0]};
      route.length < range.length ? out.warning(overlap) : out.problem(overlap);
    }
  }
}

void check_name_servers(const MachineFacts& facts, Findings& out) {
  for (const Words& line : table_in(facts, facts.resolv_conf))
    if (line.size() > 1 && line[0] == "nameserver" && parse_ipv4(line[1]) && !line[1].starts_with("127."))
      return;
  out.warning({facts.resolv_conf + " names no DNS server that pods can reach.",
               "Pods cannot resolve names outside the cluster.",
               "Add a server with an IPv4 address other than 127.x.x.x, and " + facts.start_step + "."});
}

void check_firewall(const MachineFacts& facts, Findings& out) {
  const std::string pods = pod_range(facts),
                    effect = "It may drop the packets of pods, including their DNS queries.";
  if (file_has(facts, kUfw, "\nENABLED=yes") && !file_has(facts, kUfwRules, pods)) {
    if (!facts.files.contains(kUfwRules)) return needs_root(out, "the rules of ufw");
    out.warning({"The firewall ufw has no rule for pods.", effect,
                 "Run `sudo ufw allow from " + pods + " && sudo ufw route allow from " + pods + "`."});
  }
  if (facts.firewalld_runs && !file_has(facts, kFirewalldRules, pods))
    out.warning({"The firewall firewalld may have no rule for pods.", effect,
                 "Run `sudo firewall-cmd --permanent --zone=trusted --add-source=" + pods +
                     " && sudo firewall-cmd --reload`."});
}

void check_address(const MachineFacts& facts, Findings& out) {
  const std::string address = facts.flag("kubelet", "node-ip");
  if (address.empty() || facts.addresses.empty() || facts.addresses.contains(address)) return;
  out.problem({"This machine no longer has the address of its node, " + address + ".",
               "Logs, exec, DNS for pods and traffic from other nodes fail.",
               "To use the new address, " + facts.start_step + "."});
}

void check_daemons(const MachineFacts& facts, Findings& out) {
  if (!facts.data_is_readable) needs_root(out, "the health of the daemons");
  for (const auto& [name, daemon] : facts.daemons) {
    const std::string effect = "A part of the cluster does not work.",
                      next = "Read its log: " + daemon.log_command;
    if (daemon.state == State::kStopped)
      out.problem({"Daemons are stopped.", effect, "To start them, " + facts.start_step + ".", name});
    else if (daemon.state == State::kFailed)
      out.problem({"The daemon " + name + " keeps failing.", effect, next, "", daemon.failure});
    else if (!daemon.health.empty())
      out.problem({"The daemon " + name + " is not healthy.", effect, next, "", daemon.health});
    else if (daemon.has_crashed)
      out.warning({"The daemon " + name + " has crashed recently.", "It runs again, but may crash again.",
                   next, "", daemon.failure});
  }
}

struct MachineCheck {
  const char* name;
  void (*judge)(const MachineFacts& facts, Findings& out);
  std::vector<std::string> files = {};  // it finds those that are readable in MachineFacts::files
};

// Causes come before their effects.
std::vector<MachineCheck> machine_checks() {
  return {{"disk", check_disk},
          {"memory", check_memory, {kMemory}},
          {"cgroups", check_cgroups, {kCgroupsV1, kCgroupsV2}},
          {"kernel-modules", check_modules},
          {"kernel-settings", check_settings, {kForwarding, kInotifyInstances, kInotifyWatches}},
          {"conntrack", check_conntrack, {kConnections, kMostConnections}},
          {"docker", check_docker},
          {"runc", check_runc},
          {"ports", check_ports},
          {"routes", check_routes, {kRoutes}},
          {"name-servers", check_name_servers},
          {"firewall", check_firewall, {kUfw, kUfwRules, kFirewalldRules}},
          {"node-address", check_address},
          {"daemons", check_daemons}};
}

}  // namespace

void check_machine(const MachineFacts& facts, Findings& out) {
  for (const MachineCheck& check : machine_checks()) {
    out.begin(check.name);
    check.judge(facts, out);
  }
}

std::vector<std::string> files_of_checks() {
  std::vector<std::string> out;
  for (const MachineCheck& check : machine_checks())
    out.insert(out.end(), check.files.begin(), check.files.end());
  return out;
}

std::map<std::uint16_t, std::string> ports_of_daemons(const MachineFacts& facts) {
  std::map<std::uint16_t, std::string> out;
  const auto add = [&](const char* daemon, const char* flag, std::uint64_t usual) {
    out[static_cast<std::uint16_t>(parse_uint64(facts.flag(daemon, flag)).value_or(usual))] = daemon;
  };
  add("api-server", "secure-port", 6443);
  add("kubelet", "port", 10250);
  add("coxswain-ingress", "http-port", 80);
  add("coxswain-ingress", "https-port", 443);
  return out;
}

std::string MachineFacts::flag(const std::string& daemon, const std::string& name,
                               const std::string& fallback) const {
  if (!daemons.contains(daemon)) return fallback;
  const Words& words = daemons.at(daemon).arguments;
  std::string value = fallback;
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (words[i] == "--" + name && i + 1 < words.size()) value = words[i + 1];
    if (words[i].starts_with("--" + name + "=")) value = words[i].substr(name.size() + 3);
  }
  return value;
}

std::string value_in(const std::string& lines, const std::string& key) {
  for (const std::string& line : split(lines, '\n'))
    if (line.starts_with(key + "=")) return line.substr(key.size() + 1);
  return "";
}

std::optional<DaemonFacts> daemon_of_unit(const std::string& properties, std::int64_t monotonic_ms) {
  const auto value = [&](const char* key) { return value_in(properties, key); };
  const auto number = [&](const char* key) { return parse_int64(value(key)).value_or(0); };
  const std::string state = value("ActiveState");
  const bool should_run = value("UnitFileState") == "enabled" && value("Type") != "oneshot";
  if (state.empty() || (state == "inactive" && !should_run)) return std::nullopt;
  DaemonFacts out;
  if (state == "inactive") out.state = State::kStopped;
  if (state == "failed" || value("SubState").starts_with("auto-restart")) out.state = State::kFailed;
  out.has_crashed = number("NRestarts") > 0 &&
                    monotonic_ms - number("ExecMainStartTimestampMonotonic") / 1000 < kRecentCrashMs;
  out.failure =
      "systemd reports the result \"" + value("Result") + "\" after " + value("NRestarts") + " restarts";
  out.log_command = "sudo journalctl -n 50 -u " + shell_word(value("Id"));
  return out;
}

DaemonFacts supervised_daemon(const std::string& wanted, const std::string& state, const std::string& failure,
                              bool supervisor_runs, std::int64_t unix_ms) {
  DaemonFacts out;
  for (const std::string& line : split(wanted, '\n'))
    if (line.starts_with("command=")) out.arguments.push_back(value_in(line, "command"));
  out.log_command = "sudo tail -n 50 " + shell_word(value_in(wanted, "log"));
  // The first line has the time and the exit code. The last line of the log usually has the reason.
  const Words lines = split(trim(failure), '\n');
  if (!failure.empty()) out.failure = lines.front() + (lines.size() > 1 ? ": " + lines.back() : "");
  std::int64_t failed_ms = 0;
  out.has_crashed =
      parse_rfc3339(failure.substr(0, failure.find(' ')), &failed_ms) && unix_ms - failed_ms < kRecentCrashMs;
  if (!supervisor_runs)
    out.state = State::kStopped;
  else if (value_in(state, "phase") == "down" && out.has_crashed)
    out.state = State::kFailed;
  return out;
}

}  // namespace coxswain::cli::doctor
