#include "cli/streams/debug_plan.h"

#include <algorithm>

#include "cli/streams/failure.h"
#include "libs/api/patch/patch.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli::streams {
namespace {

using json::Value;

struct DebugProfile {
  std::string_view name;
  std::string_view security;      // a merge patch for the container's securityContext
  std::string_view capabilities;  // they are added to those that the container has
  bool clears_security = false;
  bool capabilities_on_node = true;
  bool node_namespaces = false, node_files = false;
  bool prepares_copy = true;  // removes probes and annotations, and shares the processes
};

constexpr DebugProfile kDebugProfiles[] = {
    {.name = "general",
     .capabilities = "SYS_PTRACE",
     .capabilities_on_node = false,
     .node_namespaces = true,
     .node_files = true},
    {.name = "baseline", .clears_security = true},
    {.name = "restricted",
     .security = R"({"runAsNonRoot":true,"allowPrivilegeEscalation":false,"capabilities":{"drop":["ALL"]},)"
                 R"("seccompProfile":{"type":"RuntimeDefault"}})",
     .clears_security = true},
    {.name = "netadmin", .capabilities = "NET_ADMIN NET_RAW", .node_namespaces = true},
    {.name = "sysadmin", .security = R"({"privileged":true})", .node_namespaces = true, .node_files = true},
    {.name = "legacy", .node_namespaces = true, .node_files = true, .prepares_copy = false},
};

// check_debug_wishes() has checked the name.
const DebugProfile& profile_of(const DebugWishes& wishes) {
  const auto* found = std::ranges::find(kDebugProfiles, wishes.profile, &DebugProfile::name);
  return found == std::end(kDebugProfiles) ? kDebugProfiles[1] : *found;
}

// A member of an object from the server may have any type.
Value& object_in(Value& parent, std::string_view key) {
  return parent[key].is_object() ? parent[key] : parent.set(key, Value::object());
}

std::pair<std::string, std::string> name_and_value(const std::string& pair) {
  const std::size_t equals = pair.find('=');
  return {pair.substr(0, equals), pair.substr(equals + 1)};
}

Value new_container(const std::string& name) {
  return Value::object({{"name", name}, {"terminationMessagePolicy", "File"}});
}

Result<void> apply_profile(const DebugProfile& profile, bool is_on_node, Value& container) {
  if (profile.clears_security) container.erase("securityContext");
  if (!profile.security.empty()) {
    COX_ASSIGN_OR_RETURN(const Value patch, json::parse(profile.security));
    Value& security = object_in(container, "securityContext");
    api::ApiResult<Value> patched = api::apply_merge_patch(patch, security);
    if (!patched.ok()) return refusal(patched.error().message);
    security = *std::move(patched);
  }
  if (profile.capabilities.empty() || (is_on_node && !profile.capabilities_on_node)) return {};
  Value& capabilities = object_in(object_in(container, "securityContext"), "capabilities");
  json::Array added = json::list_at(capabilities, "add");
  for (const std::string& name : split(profile.capabilities, ' ')) added.emplace_back(name);
  capabilities.set("add", std::move(added));
  return {};
}

// `container` is an object.
Result<Value> equipped(const DebugWishes& wishes, Value container, bool is_on_node) {
  if (!wishes.image.empty()) container.set("image", wishes.image);
  if (!wishes.pull_policy.empty()) container.set("imagePullPolicy", wishes.pull_policy);
  if (!wishes.command.empty()) {
    container.erase("args");
    container.set(wishes.arguments_only ? "args" : "command",
                  json::Array(wishes.command.begin(), wishes.command.end()));
  }
  if (!wishes.env.empty()) container.erase("env");
  for (const std::string& pair : wishes.env) {
    const auto [name, value] = name_and_value(pair);
    container["env"].push_back(Value::object({{"name", name}, {"value", value}}));
  }
  container.set("stdin", wishes.input);
  container.set("tty", wishes.terminal);
  COX_RETURN_IF_ERROR(apply_profile(profile_of(wishes), is_on_node, container));
  if (wishes.custom.is_null()) return container;
  auto patched = api::apply_strategic_merge_patch(wishes.custom, std::move(container),
                                                  api::schema::find_type("io.k8s.api.core.v1.Container"));
  if (!patched.ok())
    return refusal("the file of --custom does not fit the container: " + patched.error().message);
  return *std::move(patched);
}

Value pod_object(Value metadata, Value spec) {
  return Value::object(
      {{"apiVersion", "v1"}, {"kind", "Pod"}, {"metadata", std::move(metadata)}, {"spec", std::move(spec)}});
}

Result<void> set_images(const DebugWishes& wishes, json::Array& containers) {
  for (const bool is_for_all : {true, false}) {  // a name wins over "*"
    for (const std::string& pair : wishes.set_images) {
      const auto [name, image] = name_and_value(pair);
      if ((name == "*") != is_for_all) continue;
      bool is_found = false;
      for (Value& container : containers) {
        if (!is_for_all && container.get_string("name") != name) continue;
        container.set("image", image);
        is_found = true;
      }
      if (!is_found)
        return refusal("--set-image names the container " + name + ", which the pod does not have");
    }
  }
  return {};
}

void prepare_copy(const DebugWishes& wishes, Value& spec) {
  for (Value& container : spec["containers"].as_array()) {
    if (!wishes.keep_liveness) container.erase("livenessProbe");
    if (!wishes.keep_readiness) container.erase("readinessProbe");
    if (!wishes.keep_startup) container.erase("startupProbe");
  }
  if (!wishes.keep_init_containers) spec.erase("initContainers");
  // The server refuses a pod that shares the processes of both its containers and its node.
  if (spec.find("shareProcessNamespace") == nullptr && !spec.get_bool("hostPID"))
    spec.set("shareProcessNamespace", true);
}

}  // namespace

std::vector<std::string> debug_profiles() {
  std::vector<std::string> names;
  for (const DebugProfile& profile : kDebugProfiles) names.emplace_back(profile.name);
  return names;
}

Result<void> check_debug_wishes(const DebugWishes& w) {
  const bool copies = !w.copy_to.empty();
  const bool keeps = w.keep_labels || w.keep_annotations || w.keep_liveness || w.keep_readiness ||
                     w.keep_startup || !w.keep_init_containers;
  const auto is_no_pair = [](const std::string& text) {
    return !text.contains('=') || text.starts_with('=');
  };
  const auto is_fixed = [&](const char* key) { return w.custom.find(key) != nullptr; };
  const std::pair<bool, const char*> mistakes[] = {
      {copies && w.image.empty() && w.set_images.empty() && w.command.empty(),
       "you must specify --image, --set-image or command arguments."},
      {copies && !w.command.empty() && w.container.empty() && w.image.empty(),
       "you must specify an existing container or a new image when specifying args."},
      {!copies && w.replace, "--replace may only be used with --copy-to."},
      {!copies && w.same_node, "--same-node may only be used with --copy-to."},
      {!copies && !w.set_images.empty(), "--set-image may only be used with --copy-to."},
      {!copies && w.image.empty(), "you must specify --image when not using --copy-to."},
      {!copies && keeps, "the flags --keep-... may only be used with --copy-to."},
      {copies && !w.target.empty(),
       "--target is incompatible with --copy-to. Use --share-processes instead."},
      {w.terminal && !w.input, "-i/--stdin is required for containers with -t/--tty=true"},
      {std::ranges::any_of(w.env, is_no_pair) || std::ranges::any_of(w.set_images, is_no_pair),
       "the values of --env and --set-image must have the form NAME=VALUE"},
      {std::ranges::count(kDebugProfiles, w.profile, &DebugProfile::name) == 0,
       "unknown profile: `coxctl debug --help` lists all"},
      {!w.custom.is_null() && !w.custom.is_object(),
       "the file of --custom must have a part of a container's spec"},
      {is_fixed("name") || is_fixed("command") || is_fixed("image") || is_fixed("lifecycle") ||
           is_fixed("volumeDevices"),
       "name, command, image, lifecycle and volume devices are not modifiable via custom profile"}};
  for (const auto& [is_made, message] : mistakes)
    if (is_made) return refusal(message);
  return {};
}

Result<Value> ephemeral_container(const DebugWishes& wishes, const std::string& name) {
  Value container = new_container(name);
  if (!wishes.target.empty()) container.set("targetContainerName", wishes.target);
  return equipped(wishes, std::move(container), false);
}

Result<Value> pod_on_node(const DebugWishes& wishes, const std::string& name, const std::string& node,
                          const std::string& pod) {
  if (!wishes.copy_to.empty() || !wishes.target.empty())
    return refusal("--copy-to and --target need a pod, not a node");
  const DebugProfile& profile = profile_of(wishes);
  Value container = new_container(name);
  Value spec = Value::object({{"nodeName", node}, {"restartPolicy", "Never"}});
  spec["tolerations"].push_back(Value::object({{"operator", "Exists"}}));
  for (const char* key : {"hostNetwork", "hostPID", "hostIPC"})
    if (profile.node_namespaces) spec.set(key, true);
  if (profile.node_files) {
    spec["volumes"].push_back(
        Value::object({{"name", "host-root"}, {"hostPath", Value::object({{"path", "/"}})}}));
    container["volumeMounts"].push_back(Value::object({{"name", "host-root"}, {"mountPath", "/host"}}));
  }
  COX_ASSIGN_OR_RETURN(container, equipped(wishes, std::move(container), true));
  spec["containers"].push_back(std::move(container));
  // Scripts find and remove these pods by kubectl's label.
  const Value labels = Value::object({{"app.kubernetes.io/managed-by", "kubectl-debug"}});
  return pod_object(Value::object({{"name", pod}, {"labels", labels}}), std::move(spec));
}

Result<Value> copy_of_pod(const DebugWishes& wishes, const std::string& name, const Value& pod) {
  json::Array containers = json::list_at_path(pod, {"spec", "containers"});
  if (containers.empty() || !std::ranges::all_of(containers, &Value::is_object))
    return refusal("the server has sent a pod without valid containers");
  COX_RETURN_IF_ERROR(set_images(wishes, containers));
  Value spec = *pod.find("spec");
  spec.set("containers", std::move(containers));
  spec.erase("ephemeralContainers");
  if (!wishes.same_node) spec.erase("nodeName");
  if (wishes.share_processes) spec.set("shareProcessNamespace", *wishes.share_processes);
  const bool prepares = profile_of(wishes).prepares_copy;
  if (prepares && !name.empty()) prepare_copy(wishes, spec);
  Value* chosen = nullptr;
  for (const char* list : {"containers", "initContainers"}) {
    if (json::list_at(spec, list).empty()) continue;
    for (Value& container : spec[list].as_array())
      if (!name.empty() && container.get_string("name") == name) chosen = &container;
  }
  if (chosen == nullptr && !name.empty()) {
    if (wishes.image.empty()) return refusal("you must specify image when creating new container");
    chosen = &spec["containers"].as_array().emplace_back(new_container(name));
  }
  if (chosen != nullptr) {
    COX_ASSIGN_OR_RETURN(*chosen, equipped(wishes, *chosen, false));
  }
  Value metadata = Value::object({{"name", wishes.copy_to}});
  // With its labels, the copy would get the traffic of Services, and a ReplicaSet would adopt it.
  for (const auto& [key, keeps] :
       {std::pair("labels", wishes.keep_labels), {"annotations", wishes.keep_annotations || !prepares}}) {
    if (const Value* values = pod.find_path({"metadata", key}); keeps && values != nullptr)
      metadata.set(key, *values);
  }
  return pod_object(std::move(metadata), std::move(spec));
}

bool powers_have_no_effect(const Value& container, const Value& pod) {
  const Value* of_pod = pod.find_path({"spec", "securityContext"});
  const Value* own = container.find("securityContext");
  if (of_pod == nullptr || own == nullptr || own->get_int("runAsUser", of_pod->get_int("runAsUser")) == 0)
    return false;
  return own->get_bool("privileged") || !json::list_at_path(*own, {"capabilities", "add"}).empty();
}

}  // namespace coxswain::cli::streams
