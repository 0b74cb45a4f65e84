#include "services/kubelet/runtime/docker/docker_json.h"

#include <algorithm>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "services/kubelet/runtime/docker/docker_logs.h"
#include "services/kubelet/runtime/host/protected_paths.h"

namespace coxswain::kubelet {
namespace {

constexpr std::size_t kDockerIdBytes = 64;
constexpr std::size_t kMostReportBytes = 64 << 10;  // the size limit per line
constexpr std::size_t kMostMessageBytes = 2'000;
constexpr std::int64_t kLeastMemoryBytes = 6 << 20;  // Docker refuses a lower limit
// A container that shares its pod's PID namespace may be able to run code in the sandbox. pause needs next to
// nothing; these limits are high enough for the process that starts it. The long CPU quota period lets the
// sandbox start quickly.
constexpr ContainerSize kSandboxSize{
    .cpu_shares = 2, .cpu_quota_us = 250'000, .cpu_period_us = 1'000'000, .memory_bytes = 32 << 20};
constexpr int kSandboxProcesses = 64;

json::Value string_map(const std::map<std::string, std::string>& map) {
  json::Value out = json::Value::object();
  for (const auto& [key, value] : map) out.set(key, value);
  return out;
}

std::int64_t time_ms(const json::Value& object, std::string_view key) {
  std::int64_t ms = 0;
  if (!parse_rfc3339(object.get_string(key), &ms)) return 0;
  return std::max<std::int64_t>(ms, 0);  // Docker writes year 1 for "never"
}

std::string label(const json::Value* labels, std::string_view name) {
  return labels ? labels->get_string(std::string(kLabelPrefix) + std::string(name)) : std::string();
}

json::Value labels_of(const ContainerRecord& record, bool sandbox) {
  json::Value out = json::Value::object();
  const auto set = [&](std::string_view name, const std::string& value) {
    out.set(std::string(kLabelPrefix) + std::string(name), value);
  };
  set("kind", sandbox ? "sandbox" : "container");
  set("pod-uid", record.pod_uid);
  set("pod-name", record.pod_name);
  set("pod-namespace", record.pod_namespace);
  set("attempt", std::to_string(record.attempt));
  if (record.own_rules) set("own-rules", "true");
  if (!record.runtime_handler.empty()) set("runtime-handler", record.runtime_handler);
  if (sandbox) return out;
  set("container", record.name);
  set("backoff-ms", std::to_string(record.backoff_ms));
  set("round", std::to_string(record.round));
  set("sandbox-id", record.sandbox_id);
  set("spec-hash", record.spec_hash);
  set("image-digest", record.image_digest);
  set("termination-message", record.termination_message_path);
  return out;
}

void read_labels(const json::Value* labels, ObservedContainer& out) {
  out.runtime = kDocker;
  out.pod_uid = label(labels, "pod-uid");
  out.pod_name = label(labels, "pod-name");
  out.pod_namespace = label(labels, "pod-namespace");
  out.name = label(labels, "container");
  out.sandbox = label(labels, "kind") == "sandbox";
  out.attempt = static_cast<int>(parse_int64(label(labels, "attempt")).value_or(0));
  out.backoff_ms = parse_int64(label(labels, "backoff-ms")).value_or(0);
  out.round = static_cast<int>(parse_int64(label(labels, "round")).value_or(0));
  out.sandbox_id = label(labels, "sandbox-id");
  out.own_rules = label(labels, "own-rules") == "true";
  out.spec_hash = label(labels, "spec-hash");
  out.image_digest = label(labels, "image-digest");
  out.runtime_handler = label(labels, "runtime-handler");
  out.termination_message_path = label(labels, "termination-message");
}

RunState run_state(const std::string& status) {
  if (status == "running" || status == "paused" || status == "restarting") return RunState::kRunning;
  return status == "created" ? RunState::kCreated : RunState::kExited;
}

// The form that other Docker kubelets use: by digest where the image was pulled.
std::string shown_image_id(const ObservedContainer& container, const std::string& id) {
  if (!container.image_digest.empty()) return "docker-pullable://" + container.image_digest;
  return id.empty() ? "" : "docker://" + id;
}

// Without an address, Docker would also listen on IPv6, which pods do not have. It forwards that traffic
// through a helper process, which takes memory and a port of the node for each sender.
void add_ports(const std::vector<PortBinding>& ports, json::Value& body, json::Value& host) {
  for (const auto& p : ports) {
    const std::string key = std::to_string(p.container_port) + "/" + p.protocol;
    body["ExposedPorts"].set(key, json::Value::object());
    host["PortBindings"][key].push_back(json::Value::object(
        {{"HostIp", p.host_ip.empty() ? "0.0.0.0" : p.host_ip}, {"HostPort", std::to_string(p.host_port)}}));
  }
}

std::vector<PortBinding> read_ports(const json::Value* bindings) {
  std::vector<PortBinding> out;
  if (!bindings || !bindings->is_object()) return out;
  for (const auto& [key, hosts] : bindings->as_object()) {
    const std::vector<std::string> parts = split(key, '/');  // "80/tcp"
    if (parts.size() != 2 || !hosts.is_array()) continue;
    for (const json::Value& host : hosts.as_array()) {
      out.push_back({static_cast<int>(parse_int64(parts[0]).value_or(0)),
                     static_cast<int>(parse_int64(host.get_string("HostPort")).value_or(0)), parts[1],
                     host.get_string("HostIp")});
    }
  }
  return out;
}

// Logs are bounded on the node, as upstream's kubelet does by rotation. The kubelet reads these files, so
// Docker must not compress them.
json::Value log_config() {
  return json::Value::object({{"Type", "json-file"},
                              {"Config", json::Value::object({{"max-size", "10m"},
                                                              {"max-file", std::to_string(kDockerLogFiles)},
                                                              {"compress", "false"}})}});
}

// The API's probes decide about health, not the image.
json::Value no_health_check() { return json::Value::object({{"Test", json::Value::array({"NONE"})}}); }

// These limits apply per uid, not per container: other processes with the same uid count, too.
json::Value user_limits(std::int64_t most) {
  constexpr long long kQueueBytes = 400 << 10;  // POSIX message queues get half of the node's default
  json::Value out = json::Value::array();
  for (const auto& [name, limit] :
       {std::pair{"nproc", static_cast<long long>(most)}, {"sigpending", most}, {"msgqueue", kQueueBytes}})
    out.push_back(json::Value::object({{"Name", name}, {"Soft", limit}, {"Hard", limit}}));
  return out;
}

void add_size(const ContainerSize& size, json::Value& out) {
  out.set("CpuShares", static_cast<long long>(size.cpu_shares));
  if (size.cpu_quota_us > 0) {
    out.set("CpuQuota", static_cast<long long>(size.cpu_quota_us));
    out.set("CpuPeriod", static_cast<long long>(size.cpu_period_us));
  }
  if (size.memory_bytes > 0) {
    const auto bytes = static_cast<long long>(std::max(size.memory_bytes, kLeastMemoryBytes));
    out.set("Memory", bytes);
    out.set("MemorySwap", bytes);  // no swap beyond the limit
  }
}

json::Value host_config(const ContainerSpec& spec) {
  const std::string sandbox = "container:" + spec.sandbox_id;
  json::Value host = json::Value::object({
      {"NetworkMode", sandbox},
      {"IpcMode", spec.namespaces.node_ipc ? "host" : sandbox},
      {"OomScoreAdj", spec.oom_score_adj},
      {"Privileged", spec.privileged},
      {"ReadonlyRootfs", spec.read_only_root},
      {"CapAdd", json::list_of_strings(spec.cap_add)},
      {"CapDrop", json::list_of_strings(spec.cap_drop)},
      {"GroupAdd", json::list_of_strings(spec.groups)},
      {"LogConfig", log_config()},
  });
  if (spec.namespaces.processes == Namespaces::Processes::kNode) host.set("PidMode", "host");
  if (spec.namespaces.processes == Namespaces::Processes::kPod) host.set("PidMode", sandbox);
  if (spec.namespaces.processes == Namespaces::Processes::kTarget)
    host.set("PidMode", "container:" + spec.namespaces.target_id);
  if (!spec.runtime_handler.empty()) host.set("Runtime", spec.runtime_handler);
  if (!spec.privileged) {
    host.set("MaskedPaths", json::list_of_strings(masked_paths()));
    host.set("ReadonlyPaths", json::list_of_strings(read_only_paths()));
  }
  add_size(spec, host);
  if (spec.pids_limit > 0) host.set("PidsLimit", static_cast<long long>(spec.pids_limit));
  if (spec.user_limit > 0) host.set("Ulimits", user_limits(spec.user_limit));
  json::Value security = json::Value::array();
  if (spec.no_new_privileges) security.push_back("no-new-privileges");
  if (!spec.seccomp.empty()) security.push_back("seccomp=" + spec.seccomp);
  if (!spec.app_armor.empty()) security.push_back("apparmor=" + spec.app_armor);
  for (const std::string& part : spec.selinux) security.push_back("label=" + part);
  host.set("SecurityOpt", security);
  json::Value mounts = json::Value::array();
  for (const auto& m : spec.mounts) {
    json::Value mount = json::Value::object(
        {{"Type", "bind"}, {"Source", m.source}, {"Target", m.target}, {"ReadOnly", m.read_only}});
    // From API v1.44 on, mounts below a read-only one would be read-only, too.
    json::Value options = json::Value::object({{"ReadOnlyNonRecursive", m.read_only}});
    if (!m.propagation.empty()) options.set("Propagation", m.propagation);
    mount.set("BindOptions", std::move(options));
    mounts.push_back(std::move(mount));
  }
  host.set("Mounts", mounts);
  return host;
}

}  // namespace

json::Value docker_create_body(const ContainerSpec& spec) {
  json::Value body = json::Value::object({
      {"Image", spec.image},
      {"Env", json::list_of_strings(spec.env)},
      {"Labels", labels_of(spec, false)},
      {"Tty", spec.tty},
      {"OpenStdin", spec.stdin_open},
      {"StdinOnce", spec.stdin_once},
      {"Healthcheck", no_health_check()},
  });
  if (!spec.command.empty()) {
    body.set("Entrypoint", json::list_of_strings(spec.command));
    body.set("Cmd", json::list_of_strings(spec.args));
  } else if (!spec.args.empty()) {
    body.set("Cmd", json::list_of_strings(spec.args));
  }
  if (!spec.working_dir.empty()) body.set("WorkingDir", spec.working_dir);
  if (!spec.user.empty()) body.set("User", spec.user);
  if (!spec.stop_signal.empty()) body.set("StopSignal", spec.stop_signal);
  body.set("HostConfig", host_config(spec));
  return body;
}

json::Value docker_create_body(const SandboxSpec& spec, const std::string& image) {
  json::Value body = json::Value::object(
      {{"Image", image}, {"Labels", labels_of(spec, true)}, {"Healthcheck", no_health_check()}});
  if (!spec.hostname.empty()) body.set("Hostname", spec.hostname);
  // spec.runtime_handler is not used: the sandbox only holds the namespaces, which other runtimes may not
  // share.
  json::Value host = json::Value::object({
      {"NetworkMode", spec.namespaces.node_network ? "host" : kPodNetwork},
      {"IpcMode", spec.namespaces.node_ipc ? "host" : "shareable"},
      {"OomScoreAdj", spec.oom_score_adj},
      {"PidsLimit", kSandboxProcesses},
      {"SecurityOpt", json::Value::array({"no-new-privileges"})},
      {"LogConfig", log_config()},
  });
  add_size(kSandboxSize, host);
  if (spec.namespaces.processes == Namespaces::Processes::kNode) host.set("PidMode", "host");
  if (!spec.sysctls.empty()) host.set("Sysctls", string_map(spec.sysctls));
  add_ports(spec.ports, body, host);
  body.set("HostConfig", std::move(host));
  return body;
}

json::Value docker_update_body(const ContainerSize& size) {
  json::Value body = json::Value::object();
  add_size(size, body);
  return body;
}

void note_created_bytes(json::Value& body) {
  const std::size_t bytes = json::write(body).size();
  body["Labels"].set(std::string(kLabelPrefix) + "bytes", std::to_string(bytes));
}

// A container of an earlier build may have this label from its image.
std::size_t created_bytes(const json::Value& summary) {
  const std::int64_t bytes = parse_int64(label(summary.find("Labels"), "bytes")).value_or(0);
  return static_cast<std::size_t>(std::clamp<std::int64_t>(bytes, 0, 1 << 30));
}

ObservedContainer from_docker_inspect(const json::Value& body) {
  ObservedContainer out;
  out.id = body.get_string("Id");
  read_labels(body.find_path({"Config", "Labels"}), out);
  out.image = body.get_string_path({"Config", "Image"});
  out.image_id = shown_image_id(out, body.get_string("Image"));
  out.created_ms = time_ms(body, "Created");
  if (const json::Value* state = body.find("State")) {
    out.state = run_state(state->get_string("Status"));
    out.process = state->get_int("Pid");
    out.exit_code = static_cast<int>(state->get_int("ExitCode"));
    out.oom_killed = state->get_bool("OOMKilled");
    out.started_ms = time_ms(*state, "StartedAt");
    out.finished_ms = time_ms(*state, "FinishedAt");
    // Docker records the start time late, so a short-lived program can appear to finish before it started.
    if (out.state == RunState::kExited) out.finished_ms = std::max(out.finished_ms, out.started_ms);
    // Docker leaves a container that it could not start as "created" with an error.
    const std::string error = state->get_string("Error");
    if (out.state == RunState::kCreated && !error.empty()) {
      out.state = RunState::kExited;
      out.error = error;
      out.finished_ms = out.created_ms;
    }
  }
  for (WrittenFolder& folder : written_folders(body)) out.folders.push_back(std::move(folder.path));
  if (const std::string log = body.get_string("LogPath");
      log.ends_with("/" + out.id + "/" + out.id + "-json.log"))
    out.folders.push_back(log.substr(0, log.rfind('/')));
  out.ports = read_ports(body.find_path({"HostConfig", "PortBindings"}));
  if (const json::Value* networks = body.find_path({"NetworkSettings", "Networks"});
      networks && networks->is_object()) {
    for (const auto& [name, network] : networks->as_object()) {
      if (!out.ip.empty()) continue;
      out.ip = network.get_string("IPAddress");
      out.ip_prefix = static_cast<int>(network.get_int("IPPrefixLen"));
      out.hardware_address = network.get_string("MacAddress");
    }
  }
  return out;
}

bool has_terminal(const json::Value& inspected) {
  const json::Value* config = json::object_at(inspected, "Config");
  return config && config->get_bool("Tty");
}

ObservedContainer from_docker_summary(const json::Value& body) {
  ObservedContainer out;
  out.id = body.get_string("Id");
  read_labels(body.find("Labels"), out);
  out.image = body.get_string("Image");
  out.image_id = shown_image_id(out, body.get_string("ImageID"));
  out.created_ms = body.get_int("Created") * 1000;
  out.state = run_state(body.get_string("State"));
  return out;
}

std::vector<WrittenFolder> written_folders(const json::Value& body) {
  std::vector<WrittenFolder> out;
  const auto add = [&](const std::string& path, std::string_view end, const std::string& volume) {
    if (path.starts_with('/') && path.ends_with(end)) out.push_back({path, volume});
  };
  add(body.get_string_path({"GraphDriver", "Data", "UpperDir"}), "/diff", "");
  const json::Value* mounts = body.find("Mounts");
  if (!mounts || !mounts->is_array()) return out;
  for (const json::Value& mount : mounts->as_array()) {
    const std::string name = mount.get_string("Name");  // user-created volumes have non-generated names
    const bool made_by_docker =
        name.size() == kDockerIdBytes && name.find_first_not_of("0123456789abcdef") == std::string::npos;
    if (mount.get_string("Type") == "volume" && mount.get_string("Driver") == "local" && made_by_docker)
      add(mount.get_string("Source"), "/" + name + "/_data", name);
  }
  return out;
}

std::string upper_folder(std::string_view mountinfo, const std::string& container) {
  constexpr std::string_view kOption = ",upperdir=";
  const std::size_t point = mountinfo.find("/" + container + " ");
  if (point == std::string_view::npos) return "";
  const std::string_view line = mountinfo.substr(point, mountinfo.find('\n', point) - point);
  const std::size_t option = line.find(kOption);
  if (option == std::string_view::npos) return "";
  const std::string_view rest = line.substr(option + kOption.size());
  return rest.starts_with('/') ? std::string(rest.substr(0, rest.find(','))) : "";
}

RuntimeEvent from_docker_event(const json::Value& body) {
  using Change = RuntimeEvent::Change;
  RuntimeEvent out;
  const std::string action = body.get_string("Action");
  out.change = action == "start"     ? Change::kStarted
               : action == "die"     ? Change::kEnded
               : action == "destroy" ? Change::kRemoved
                                     : Change::kOther;
  out.id = body.get_string_path({"Actor", "ID"});
  out.pod_uid = label(body.find_path({"Actor", "Attributes"}), "pod-uid");
  return out;
}

std::string registry_auth_header(const Credentials& credentials) {
  std::string out =
      base64url_encode(json::write(json::Value::object({{"username", credentials.user},
                                                        {"password", credentials.password},
                                                        {"serveraddress", credentials.server}})));
  out.append((4 - out.size() % 4) % 4, '=');  // the Engine ignores credentials in unpadded base64
  return out;
}

std::string docker_name(const ContainerRecord& record) {
  return "k8s_" + (record.name.empty() ? "POD" : record.name) + "_" + record.pod_name + "_" +
         record.pod_namespace + "_" + record.pod_uid + "_" + std::to_string(record.attempt);
}

bool named_by_kubelet(std::string_view name, const std::string& pod_uid) {
  if (name.substr(0, 1) == "/") name.remove_prefix(1);
  return !pod_uid.empty() && name.substr(0, 4) == "k8s_" && name.contains("_" + pod_uid + "_");
}

ImageInfo from_docker_image(const json::Value& body) {
  ImageInfo out;
  out.id = body.get_string("Id");
  out.size_bytes = body.get_int("Size");
  out.user = body.get_string_path({"Config", "User"});
  out.env = json::strings_in(json::list_at_path(body, {"Config", "Env"}));
  for (const char* key : {"Entrypoint", "Cmd"}) {
    for (std::string& word : json::strings_in(json::list_at_path(body, {"Config", key})))
      out.command.push_back(std::move(word));
  }
  for (const char* key : {"StopSignal", "User", "WorkingDir"})
    out.other_settings.push_back(body.get_string_path({"Config", key}));
  for (const char* key : {"Labels", "ExposedPorts", "Volumes"}) {
    const json::Value* settings = body.find_path({"Config", key});
    if (!settings || !settings->is_object()) continue;
    for (const auto& [name, value] : settings->as_object()) {
      out.other_settings.push_back(name);
      if (value.is_string()) out.other_settings.push_back(value.as_string());
    }
  }
  for (const char* key : {"RepoDigests", "RepoTags"}) {
    const json::Value* names = body.find(key);
    if (!names || !names->is_array()) continue;
    for (const auto& name : names->as_array()) {
      if (name.is_string() && !name.as_string().contains("<none>")) {
        out.names.push_back(name.as_string());
      }
    }
  }
  return out;
}

std::vector<std::string> image_layers(const json::Value& body) {
  if (body.get_string_path({"GraphDriver", "Name"}) != "overlay2") return {};
  std::vector<std::string> out = {body.get_string_path({"GraphDriver", "Data", "UpperDir"})};
  const std::string lower = body.get_string_path({"GraphDriver", "Data", "LowerDir"});
  if (!lower.empty())
    for (std::string& folder : split(lower, ':')) out.push_back(std::move(folder));
  const auto is_layer = [](const std::string& path) {
    return path.starts_with('/') && path.ends_with("/diff");
  };
  if (!std::all_of(out.begin(), out.end(), is_layer)) out.clear();
  return out;
}

void PullReport::feed(std::string_view bytes) {
  for (const char c : bytes) {
    if (c == '\n') {
      end_line();
    } else if (line_.size() < kMostReportBytes) {
      line_ += c;
    }
  }
}

// A line that cannot be parsed is an error, too: it may have been too long.
void PullReport::end_line() {
  if (!trim(line_).empty()) {
    const auto step = json::parse(line_);
    if (!step.ok() || step->find("error"))
      error_ = utf8_start(step.ok() ? step->get_string("error", line_) : line_, kMostMessageBytes);
    else
      count_download(*step);
  }
  line_.clear();
}

void PullReport::count_download(const json::Value& step) {
  constexpr std::size_t kMostLayers = 1'000, kLongestId = 64;
  constexpr std::int64_t kLargestLayer = std::int64_t{1} << 40;
  const json::Value* progress = step.find("progressDetail");
  if (progress == nullptr || step.get_string("status") != "Downloading" || layer_bytes_.size() == kMostLayers)
    return;
  // Docker reports the announced total even for a download that has broken off.
  const std::int64_t total = progress->get_int("total");
  if (progress->get_int("current") == total) return;
  // A resumed download counts from 0 again, with a smaller total.
  std::int64_t& known =
      layer_bytes_[step.get_string("id").substr(0, kLongestId) + " " + std::to_string(total)];
  const std::int64_t now = std::clamp<std::int64_t>(progress->get_int("current"), known, kLargestLayer);
  bytes_ += now - known;
  known = now;
}

bool PullReport::is_too_slow(std::int64_t elapsed_ms) const {
  constexpr std::int64_t kFreeS = 15 * 60, kBytesPerSecond = 32 * 1024;
  return elapsed_ms / 1000 > kFreeS + bytes_ / kBytesPerSecond;
}

Result<void> PullReport::result() {
  end_line();
  if (!error_.empty()) return make_error(ErrorCode::kUnavailable, error_);
  return {};
}

std::string docker_message(std::string_view body) {
  auto parsed = json::parse(body);
  std::string text = parsed.ok() ? parsed->get_string("message") : std::string(body.substr(0, 500));
  std::replace(text.begin(), text.end(), '\n', ' ');
  return std::string(trim(text));
}

}  // namespace coxswain::kubelet
