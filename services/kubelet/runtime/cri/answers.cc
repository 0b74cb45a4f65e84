#include "services/kubelet/runtime/cri/answers.h"

#include <algorithm>

#include "libs/common/base/ipv4.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/json.h"
#include "services/kubelet/runtime/cri/requests.h"

namespace coxswain::kubelet::cri {
namespace {

constexpr std::int64_t kNanosInMs = 1'000'000;

int small_number(std::string_view text) { return static_cast<int>(parse_int64(text).value_or(0)); }

Described read_record(const Reader& item, std::uint32_t labels_field, std::uint32_t annotations_field) {
  TextMap labels = item.map(labels_field), annotations = item.map(annotations_field);
  const auto note = [&](const std::string& name) { return annotations[kNotePrefix + name]; };
  const auto number = [&](const std::string& name) { return parse_int64(note(name)).value_or(0); };
  Described out;
  out.id = item.text(1);
  out.owner = labels[kOwnerLabel];
  out.pod_uid = labels[kPodUidLabel];
  out.pod_name = labels["io.kubernetes.pod.name"];
  out.pod_namespace = labels["io.kubernetes.pod.namespace"];
  out.name = labels["io.kubernetes.container.name"];
  out.attempt = small_number(note("attempt"));
  out.backoff_ms = number("backoff-ms");
  out.round = small_number(note("round"));
  out.sandbox_id = note("sandbox-id");
  out.own_rules = note("own-rules") == "true";
  out.spec_hash = note("spec-hash");
  out.image_digest = note("image-digest");
  out.termination_message_path = note("termination-message");
  out.runtime_handler = note("runtime-handler");
  out.hostname = note("hostname");
  out.stop_signal = note("stop-signal");
  out.terminal = note("terminal") == "true";
  out.pids_limit = number("pids-limit");
  out.user_limit = number("user-limit");
  out.listed_bytes =
      item.bytes().size() + static_cast<std::size_t>(std::clamp<std::int64_t>(number("bytes"), 0, 1 << 30));
  for (const std::string& port : split(note("ports"), ' ')) {
    const std::vector<std::string> parts = split(port, '/');
    if (parts.size() == 4)
      out.ports.push_back({small_number(parts[0]), small_number(parts[1]), parts[2], parts[3]});
  }
  return out;
}

// PodSandbox and PodSandboxStatus have the same first fields.
Described read_sandbox(const Reader& item, std::uint32_t labels_field) {
  Described out = read_record(item, labels_field, labels_field + 1);
  out.sandbox = true;
  out.sandbox_number = static_cast<int>(item.child(2).number(4));
  out.state = item.number(3) == 0 ? RunState::kRunning : RunState::kExited;
  out.started_ms = out.created_ms = item.number(4) / kNanosInMs;
  return out;
}

void set_state(std::int64_t state, Described& out) {
  out.state = state == 0 ? RunState::kCreated : state == 1 ? RunState::kRunning : RunState::kExited;
  out.lost = state > 2;
}

// The image's current names are not used: another registry can add one.
void set_image(const Reader& spec, const std::string& reference, Described& out) {
  out.image = spec.text(1);
  out.image_id = out.image_digest.empty() ? reference : out.image_digest;
}

json::Value verbose_part(const Reader& answer, const char* name) {
  return json::parse(answer.map(2)[name]).value_or(json::Value());
}

void read_containerd_settings(const json::Value& config, Settings& out) {
  out.sandbox_image = config.get_string("sandboxImage");
  out.default_handler = config.get_string_path({"containerd", "defaultRuntimeName"});
  out.snapshotter = config.get_string_path({"containerd", "snapshotter"});
  out.ignores_selinux = !config.get_bool("enableSelinux", true);
  const json::Value* handlers = config.find_path({"containerd", "runtimes"});
  if (!handlers || !handlers->is_object()) return;
  for (const auto& [name, handler] : handlers->as_object()) {
    const json::Value* options = handler.find("options");
    out.handlers[name] = options && options->get_bool("SystemdCgroup");
  }
}

std::string runtime_label_in(const json::Value* labels) {
  if (!labels || !labels->is_object()) return "";
  for (const auto& [key, value] : labels->as_object())
    if (key.starts_with("containerd.io/") || key.starts_with("io.cri-containerd")) return std::string(key);
  return "";
}

// Source: containerd's api/types/mount.proto.
std::string mount_option(const Reader& answer, std::string_view prefix) {
  for (const Reader& option : answer.child(1).all(4))
    if (option.bytes().starts_with(prefix)) return std::string(option.bytes().substr(prefix.size()));
  return "";
}

}  // namespace

std::vector<Described> read_sandbox_list(const Reader& answer) {
  std::vector<Described> out;
  for (const Reader& item : answer.all(1)) out.push_back(read_sandbox(item, 5));
  return out;
}

std::vector<Described> read_container_list(const Reader& answer) {
  std::vector<Described> out;
  for (const Reader& item : answer.all(1)) {
    Described& seen = out.emplace_back(read_record(item, 8, 9));
    set_image(item.child(4), item.text(5), seen);
    set_state(item.number(6), seen);
    seen.created_ms = item.number(7) / kNanosInMs;
  }
  return out;
}

Described read_sandbox_status(const Reader& answer) {
  const Reader status = answer.child(1);
  Described out = read_sandbox(status, 7);
  if (out.state != RunState::kRunning) return out;
  out.ip = status.child(5).text(1);
  const json::Value info = verbose_part(answer, "info");
  out.process = info.get_int("pid");
  out.image = info.get_string("image");
  out.hardware_address = info.get_string_path({"cniResult", "Interfaces", "eth0", "Mac"});
  return out;
}

Described read_container_status(const Reader& answer) {
  const Reader status = answer.child(1);
  Described out = read_record(status, 12, 13);
  set_state(status.number(3), out);
  out.created_ms = status.number(4) / kNanosInMs;
  out.started_ms = status.number(5) / kNanosInMs;
  // The runtime records the start time late, so a short-lived program can appear to finish before it started.
  if (out.state == RunState::kExited)
    out.finished_ms = std::max(status.number(6) / kNanosInMs, out.started_ms);
  out.exit_code = static_cast<int>(status.number(7));
  set_image(status.child(8), status.text(9), out);
  const std::string reason = status.text(10);
  out.oom_killed = reason == "OOMKilled";
  if (reason == "StartError") out.error = status.has(11) ? status.text(11) : reason;
  const json::Value info = verbose_part(answer, "info");
  if (out.state != RunState::kExited) out.process = info.get_int("pid");
  const json::Value* mounts = info.find_path({"runtimeSpec", "mounts"});
  if (!mounts || !mounts->is_array()) return out;
  for (const json::Value& mount : mounts->as_array()) {
    std::string source = mount.get_string("source");
    if (source.contains("/" + out.id + "/volumes/")) out.folders.push_back(std::move(source));
  }
  return out;
}

DescribedImage read_image(const Reader& image) {
  DescribedImage out;
  out.id = image.text(1);
  for (const std::uint32_t field : {3u, 2u})  // the digests, and then the tags
    for (const Reader& name : image.all(field)) out.names.emplace_back(name.bytes());
  out.size_bytes = image.number(4);
  out.user = image.has(5) ? std::to_string(image.child(5).number(1)) : image.text(6);
  return out;
}

std::optional<DescribedImage> read_image_status(const Reader& answer) {
  if (!answer.has(1)) return std::nullopt;
  DescribedImage out = read_image(answer.child(1));
  const json::Value info = verbose_part(answer, "info");
  out.unreadable = !info.is_object() && !answer.map(2)["info"].empty();
  out.top_layer = info.get_string("chainID");
  if (const json::Value* config = info.find_path({"imageSpec", "config"})) {
    out.user = config->get_string("User", out.user);  // the config's value includes the group
    const json::Value* volumes = config->find("Volumes");
    if (volumes && volumes->is_object()) out.volumes = volumes->as_object().size();
    out.runtime_label = runtime_label_in(config->find("Labels"));
  }
  return out;
}

Settings read_settings(const Reader& answer) {
  Settings out;
  for (const Reader& condition : answer.child(1).all(1)) {
    if (condition.text(1) == "NetworkReady" && condition.number(2) == 0)
      out.network_problem = condition.text(3) + ": " + condition.text(4);
  }
  for (const Reader& handler : answer.all(3))
    if (handler.has(1)) out.handlers[handler.text(1)] = false;
  read_containerd_settings(verbose_part(answer, "config"), out);
  return out;
}

std::string read_snapshotter(const Reader& answer) {
  constexpr std::string_view kPlugin = "/io.containerd.snapshotter.v1.";
  const std::string folder = answer.child(1).child(2).text(1);
  const std::size_t at = folder.rfind(kPlugin);
  return at == std::string::npos ? "" : folder.substr(at + kPlugin.size());
}

// An image of one layer needs no overlay.
std::vector<std::string> read_layers(const Reader& answer) {
  if (answer.child(1).text(1) == "bind") return {answer.child(1).text(2)};
  const std::string lower = mount_option(answer, "lowerdir=");
  return lower.empty() ? std::vector<std::string>() : split(lower, ':');
}

std::string read_upper_layer(const Reader& answer) { return mount_option(answer, "upperdir="); }

Result<StreamAddress> read_stream_url(std::string url) {
  if (url.starts_with("//")) url.insert(0, "http:");  // cri-dockerd leaves out the scheme
  const std::size_t begin = url.find("//") + 2, path = url.find('/', begin);
  if ((!url.starts_with("http://") && !url.starts_with("https://")) || path == std::string::npos)
    return make_error(ErrorCode::kIo,
                      "the container runtime gave no HTTP address for the streams of this command: check the "
                      "settings of its streaming server");
  const std::string authority = url.substr(begin, path - begin),
                    host = authority.substr(0, authority.rfind(':'));
  const bool is_local =
      host == "localhost" || host == "[::1]" || (parse_ipv4(host) && host.starts_with("127."));
  return StreamAddress{url.substr(0, path), url.substr(path), is_local && !authority.contains('@')};
}

std::optional<Result<int>> read_command_status(std::string_view text) {
  const auto status = json::parse(text);
  if (!status.ok()) return std::nullopt;
  if (status->get_string("status") == "Success") return Result<int>(0);
  if (const json::Value* causes = status->find_path({"details", "causes"}); causes && causes->is_array()) {
    for (const json::Value& cause : causes->as_array()) {
      const auto code = parse_int64(cause.get_string("message"));
      if (cause.get_string("reason") == "ExitCode" && code) return Result<int>(static_cast<int>(*code));
    }
  }
  // The prefix is removed, so that the client does not see it twice.
  constexpr std::string_view kPrefix = "Internal error occurred: ";
  const std::string message = status->get_string("message", "the command has failed");
  return Result<int>(
      make_error(ErrorCode::kIo, message.substr(message.starts_with(kPrefix) ? kPrefix.size() : 0)));
}

}  // namespace coxswain::kubelet::cri
