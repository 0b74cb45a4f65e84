#include "cli/node/node_plan.h"

#include <algorithm>
#include <set>

#include "libs/api/meta/names.h"
#include "libs/api/rules/host_ports.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

// "system:node:NAME" must fit into the 64 characters of a certificate's common name.
constexpr std::size_t kLongestNodeName = 52;
// The data directory contains Unix sockets, whose paths must be short.
constexpr std::size_t kLongestDataDir = 80;
constexpr const char* kNameServer = "10.96.0.10";

Error wrong_option(std::string message) {
  return make_error(ErrorCode::kInvalidArgument, std::move(message));
}

bool has_control_character(std::string_view text) {
  return std::ranges::any_of(text, [](char c) { return static_cast<unsigned char>(c) < 0x20; });
}

// Each flag is "name=value". A flag in `given` replaces the default of the same name.
std::string command_lines(const std::vector<std::string>& defaults, const std::vector<std::string>& given) {
  const auto name_of = [](const std::string& flag) { return flag.substr(0, flag.find('=')); };
  std::set<std::string> replaced;
  for (const std::string& flag : given) replaced.insert(name_of(flag));
  std::string out;
  const auto add = [&out](const std::string& flag) {
    // An empty value is passed as a separate argument, because daemons of earlier builds would take the
    // argument after "--name=" as the value.
    out +=
        "command=--" + (flag.ends_with('=') ? flag.substr(0, flag.size() - 1) + "\ncommand=" : flag) + "\n";
  };
  for (const std::string& flag : defaults)
    if (!replaced.contains(name_of(flag))) add(flag);
  for (const std::string& flag : given) add(flag);
  return out;
}

std::string reserved_ports_flag(const std::string& server) {
  std::set<std::uint16_t> ports = api::kDaemonPorts;
  // Port 443 is not reserved, because Services commonly use it on their external addresses.
  if (const Result<ServerUrl> url = parse_server_url(server); url.ok() && url->port != 443)
    ports.insert(url->port);
  std::vector<std::string> words;
  for (const std::uint16_t port : ports) words.push_back(std::to_string(port));
  return "reserved-ports=" + join(words, ",");
}

// systemd expands % and $ even between quotes, but it expands $ only in arguments.
std::string unit_word(std::string_view word, bool is_program) {
  std::string out = "\"";
  for (const char c : word) {
    if (c == '"' || c == '\\') out += '\\';
    if (c == '%' || (c == '$' && !is_program)) out += c;
    out += c;
  }
  return out + "\"";
}

}  // namespace

Result<ServerUrl> parse_server_url(std::string_view url) {
  constexpr std::string_view kScheme = "https://";
  const std::string_view rest = url.starts_with(kScheme) ? url.substr(kScheme.size()) : "";
  const std::size_t colon = rest.find(':');
  const std::string host(rest.substr(0, colon));
  const std::uint64_t port =
      colon == std::string_view::npos ? 443 : parse_uint64(rest.substr(colon + 1)).value_or(0);
  if (!api::check_dns1123_subdomain(host).empty() || port < 1 || port > 65535)
    return wrong_option("the server must be https://HOST:PORT with an IPv4 address or a DNS name, not \"" +
                        std::string(url) + "\"");
  return ServerUrl{host, static_cast<std::uint16_t>(port)};
}

Result<void> check_join_options(const NodeOptions& options) {
  COX_RETURN_IF_ERROR(parse_server_url(options.server));
  if (!options.ca_hash.starts_with("sha256:") || options.ca_hash.size() != 71)
    return wrong_option(
        "--ca-cert-hash must be `sha256:` followed by 64 hex digits: copy it from `coxctl node token`");
  if (!api::check_dns1123_subdomain(options.name).empty() || options.name.size() > kLongestNodeName)
    return wrong_option(
        "\"" + options.name +
        "\" cannot be the name of a node: --node-name takes up to 52 lower-case letters, digits, "
        "'-' and '.'");
  if (!options.ip.empty() && !api::is_ipv4(options.ip))
    return wrong_option("--node-ip must be an IPv4 address of this machine");
  if (has_control_character(options.data_dir + options.docker_socket) || options.data_dir.contains(','))
    return wrong_option("choose --data-dir and --docker-socket without commas and line breaks");
  if (!options.credentials_only && options.data_dir.size() > kLongestDataDir)
    return wrong_option("choose a --data-dir with at most 80 characters, because socket paths must be short");
  if (options.credentials_only && options.boot)
    return wrong_option("--credentials-only starts nothing: leave --boot out");
  for (const auto* flags : {&options.kubelet_flags, &options.proxy_flags, &options.dns_flags}) {
    for (const std::string& flag : *flags) {
      if (flag.empty() || flag.starts_with('-') || has_control_character(flag))
        return wrong_option("write the flags of daemons as NAME=VALUE without dashes, like max-pods=50");
    }
  }
  // `leave` finds the pods by these three flags, so --kubelet-arg must not override them.
  for (const std::string& flag : options.kubelet_flags) {
    const std::string name = flag.substr(0, flag.find('='));
    if (name == "root-dir" || name == "node-name" || name == "docker-socket")
      return wrong_option("use --" + (name == "root-dir" ? "data-dir" : name) + " instead of --kubelet-arg " +
                          name);
  }
  return {};
}

std::string disk_warning(const NodeOptions& options, std::uint64_t free_bytes, std::uint64_t total_bytes) {
  const auto sets_thresholds = [](const std::string& flag) { return flag.contains("eviction-hard"); };
  if (free_bytes >= total_bytes / 100 * 15 || std::ranges::any_of(options.kubelet_flags, sets_thresholds))
    return {};
  return "warning: less than 15 % of the disk is free, so the kubelet may refuse pods. Free disk space, or "
         "run this command again with --kubelet-arg 'eviction-hard="
         "memory.available<100Mi,nodefs.available<1Gi,imagefs.available<1Gi,pid.available<10%'";
}

std::vector<NodeDaemon> plan_node_daemons(const NodeOptions& options, const NodeMachine& machine) {
  const std::string& dir = options.data_dir;
  std::vector<NodeDaemon> out;
  const auto add = [&](const std::string& name, const std::string& program, const std::string& rest) {
    const std::string path = machine.programs + "/" + program;
    out.push_back({name, path, "", "log=" + dir + "/logs/" + name + ".log\ncommand=" + path + "\n" + rest});
  };
  const auto add_daemon = [&](const std::string& name, const char* health_port,
                              std::vector<std::string> flags, const std::vector<std::string>& given) {
    const std::string socket = dir + "/run/" + name + ".health";
    flags.push_back("kubeconfig=" + dir + "/kubeconfig/" + name + ".conf");
    flags.push_back("node-name=" + options.name);
    flags.push_back(std::string("healthz-bind-address=127.0.0.1:") + health_port + ",unix:" + socket);
    add(name, name, command_lines(flags, given));
    out.back().health_socket = socket;
    out.back().wanted += "check=" + machine.programs +
                         "/coxswain-supervisor\ncheck=ask\ncheck=--any-status\ncheck=" + socket + "\n";
  };
  const std::string ports = reserved_ports_flag(options.server), ip = "node-ip=" + options.ip;
  const std::string resolv_conf = "resolv-conf=" + machine.resolv_conf;
  const std::string dns = std::string("cluster-dns=") + kNameServer;
  add_daemon("kubelet", "10248",
             {ip, ports, resolv_conf, dns, "root-dir=" + dir + "/kubelet",
              "docker-socket=" + options.docker_socket, "tls-cert-file=" + dir + "/pki/kubelet-serving.crt",
              "tls-private-key-file=" + dir + "/pki/kubelet-serving.key",
              "client-ca-file=" + dir + "/pki/client-ca.crt"},
             options.kubelet_flags);
  // Machines that are not nodes reach pods through node ports only.
  add_daemon("kube-proxy", "10256", {ports, "client-cidrs=none"}, options.proxy_flags);
  add_daemon("coxswain-dns", "10254", {ip, resolv_conf, dns, std::string("client-cidrs=") + kPodRange},
             options.dns_flags);
  add("renewal", "coxctl",
      "command=node\ncommand=renew\ncommand=--forever\ncommand=--data-dir=" + dir + "\n");
  return out;
}

std::string node_unit(const std::string& programs, const std::string& data_dir) {
  return "# `coxctl node join --boot` has written this file, and `coxctl node leave` removes it.\n"
         "[Unit]\n"
         "Description=Coxswain node\n"
         "Wants=network-online.target\n"
         "After=network-online.target docker.service\n"
         "RequiresMountsFor=" +
         unit_word(data_dir, true) + " " + unit_word(programs, true) +
         "\n\n[Service]\nExecStart=" + unit_word(programs + "/coxswain-supervisor", true) + " " +
         unit_word(data_dir + "/run", false) +
         "\nRestart=on-failure\n"
         "RestartSec=5\n"
         "# The daemons go on when the supervisor stops, and the next one takes them over.\n"
         "KillMode=process\n"
         "Delegate=yes\n"
         "TasksMax=infinity\n"
         "\n[Install]\n"
         "WantedBy=multi-user.target\n";
}

}  // namespace coxswain::cli
