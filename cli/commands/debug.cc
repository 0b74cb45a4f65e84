#include "cli/log_sources.h"
#include "cli/selection.h"
#include "cli/streams/arguments.h"
#include "cli/streams/debug_plan.h"
#include "cli/streams/failure.h"
#include "cli/streams/pod_search.h"
#include "libs/api/yaml/yaml.h"
#include "libs/client/core_kinds.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

using namespace streams;

struct DebugOptions {
  std::vector<std::string> targets, files;
  DebugWishes wishes;
  ShellOptions shell;
  std::string custom_file, attach, share_processes;  // the last two: "true", "false", or "" if not given
};

// A pod that the server has accepted, and its container for debugging, if it has one.
struct DebugPod {
  json::Value pod;
  std::string container;
};

void tell_user(const DebugOptions& options, const std::string& text) {
  if (!options.shell.quiet) say(text + "\n");
}

std::string container_name(const DebugOptions& options) {
  if (!options.wishes.container.empty()) return options.wishes.container;
  const std::string name = "debugger-" + make_name_suffix(system_random());
  tell_user(options, "Defaulting debug container name to " + name + ".");
  return name;
}

Outcome<DebugPod> debug_node(const Session& session, const DebugOptions& options, const NamedObject& node) {
  const std::string container = options.wishes.container.empty() ? "debugger" : options.wishes.container;
  const std::string name = "node-debugger-" + node.name() + "-" + make_name_suffix(system_random());
  COX_ASSIGN_OR_RETURN(json::Value pod, pod_on_node(options.wishes, container, node.name(), name));
  tell_user(options, "Creating debugging pod " + name + " with container " + container + " on node " +
                         node.name() + ".");
  COX_ASSIGN_OR_RETURN(pod, or_error(session.api->create_json(client::kPods, session.ns, std::move(pod))));
  return DebugPod{std::move(pod), container};
}

Outcome<DebugPod> debug_copy(const Session& session, const DebugOptions& options,
                             const NamedObject& original) {
  const DebugWishes& wishes = options.wishes;
  const std::string container = wishes.image.empty() ? wishes.container : container_name(options);
  COX_ASSIGN_OR_RETURN(json::Value pod, copy_of_pod(wishes, container, original.value));
  COX_ASSIGN_OR_RETURN(pod, or_error(session.api->create_json(client::kPods, original.ns, std::move(pod))));
  if (wishes.replace) {
    const client::DeleteOptions at_once{
        .grace_period_seconds = 0, .precondition_uid = original.value.get_string_path({"metadata", "uid"})};
    const auto removed = session.api->remove_json(client::kPods, original.ns, original.name(), at_once);
    if (!removed.ok()) return server_error(removed.error());
  }
  return DebugPod{std::move(pod), container};
}

Outcome<DebugPod> debug_in_place(const Session& session, const DebugOptions& options,
                                 const NamedObject& pod) {
  if (!options.share_processes.empty())
    return refusal("--share-processes may only be used with --copy-to. Use --target instead.");
  if (!options.wishes.target.empty())
    tell_user(options, "Targeting container \"" + options.wishes.target +
                           "\". If its processes are missing, the container runtime cannot share them.");
  const std::string name = container_name(options);
  COX_ASSIGN_OR_RETURN(json::Value container, ephemeral_container(options.wishes, name));
  json::Value patch;
  patch["spec"]["ephemeralContainers"].push_back(std::move(container));
  COX_ASSIGN_OR_RETURN(
      json::Value changed,
      or_error(session.api->patch_json(client::kPods, pod.ns, pod.name(), client::PatchType::kStrategicMerge,
                                       patch, "ephemeralcontainers")));
  return DebugPod{std::move(changed), name};
}

Result<void> complete_wishes(DebugOptions& options) {
  DebugWishes& wishes = options.wishes;
  wishes.input = options.shell.input;
  wishes.terminal = options.shell.terminal;
  if (!options.share_processes.empty()) wishes.share_processes = options.share_processes == "true";
  // With one "=", the value may have commas.
  for (std::vector<std::string>* pairs : {&wishes.env, &wishes.set_images}) {
    for (const std::string& word : std::exchange(*pairs, {}))
      for (std::string& pair : std::ranges::count(word, '=') > 1 ? split(word, ',') : std::vector{word})
        pairs->push_back(std::move(pair));
  }
  if (!options.custom_file.empty()) {
    COX_ASSIGN_OR_RETURN(const std::string text, read_input(options.custom_file));
    COX_ASSIGN_OR_RETURN(wishes.custom, yaml::parse(text));
  }
  if (options.attach == "true" && wishes.image.empty() && wishes.container.empty())
    return refusal(
        "you must specify --container or create a new container using --image in order to attach.");
  COX_RETURN_IF_ERROR(check_debug_wishes(wishes));
  if (options.targets.empty() && options.files.empty())
    return refusal("NAME or filename is required for debug");
  return {};
}

Outcome<int> run_debug(const GlobalOptions& global, DebugOptions options) {
  COX_RETURN_IF_ERROR(complete_wishes(options));
  COX_ASSIGN_OR_RETURN(const Session session, connect(global));
  COX_ASSIGN_OR_RETURN(const auto targets, get_all_named(session, options.targets, options.files));
  for (const NamedObject& target : targets) {
    if (!target.is("Node") && !target.is("Pod"))
      return refusal(target.value.get_string("kind") + " is not supported by debug: name a pod or a node");
    const auto create = target.is("Node")                ? debug_node
                        : options.wishes.copy_to.empty() ? debug_in_place
                                                         : debug_copy;
    COX_ASSIGN_OR_RETURN(const DebugPod made, create(session, options, target));
    if (powers_have_no_effect(container_spec(made.pod, made.container), made.pod)) {
      complain(
          "Warning: the pod does not run as root, so the capabilities of the profile may have no effect. "
          "A file for --custom can set securityContext.runAsUser to 0.\n");
    }
    const bool attaches = options.attach.empty() ? options.shell.input : options.attach == "true";
    if (!attaches || made.container.empty()) continue;
    options.shell.container = made.container;
    COX_RETURN_IF_ERROR(attach_when_started(session, made.pod, options.shell));
  }
  return 0;
}

std::vector<Argument> copy_arguments(DebugOptions& o) {
  DebugWishes& w = o.wishes;
  return {{"--copy-to", &w.copy_to, "Leave the pod as it is, and debug a copy with this name"},
          {"--set-image",
           &w.set_images,
           "CONTAINER=IMAGE for the copy; * means all containers",
           {.one_value = true}},
          {"--replace", &w.replace, "Delete the original of the copy"},
          {"--same-node", &w.same_node, "Run the copy on the node of the original"},
          {"--share-processes",
           &o.share_processes,
           "Let the containers of the copy see each other's processes (default: true)",
           {.one_of = {"true", "false"}, .without_value = "true"}},
          {"--keep-labels", &w.keep_labels, "The copy keeps the labels, so Services send traffic to it"},
          {"--keep-annotations", &w.keep_annotations, "The copy keeps the annotations"},
          {"--keep-init-containers",
           &w.keep_init_containers,
           "The copy keeps the init containers",
           {.show_default = true}},
          {"--keep-liveness", &w.keep_liveness, "The copy keeps the liveness probes"},
          {"--keep-readiness", &w.keep_readiness, "The copy keeps the readiness probes"},
          {"--keep-startup", &w.keep_startup, "The copy keeps the startup probes"}};
}

}  // namespace

Command debug_command() {
  auto o = std::make_shared<DebugOptions>();
  DebugWishes& w = o->wishes;
  return {.name = "debug",
          .summary = "Start a container with tools in a pod, in a copy of a pod, or on a node",
          .examples =
              "Examples:\n"
              "  coxctl debug web-abc12 -it --image=busybox --target=app\n"
              "  coxctl debug web-abc12 -it --copy-to=web-debug -c app -- sh\n"
              "  coxctl debug node/worker-1 -it --image=busybox --profile=sysadmin",
          .arguments = joined(
              {{{"targets", &o->targets, "POD or node/NAME", {.offer = Offer::kPods}},
                {"--", &w.command, "The command of the container"},
                {"-f,--filename",
                 &o->files,
                 "A file that names the pod or node",
                 {.one_value = true, .offer = Offer::kFiles}},
                {"--image", &w.image, "The image of the container"},
                {"--image-pull-policy",
                 &w.pull_policy,
                 "When the image is pulled",
                 {.one_of = {"Always", "IfNotPresent", "Never"}}},
                {"-c,--container", &w.container, "The name of the container"},
                {"--env", &w.env, "NAME=VALUE for the environment of the container", {.one_value = true}},
                {"--arguments-only", &w.arguments_only,
                 "The words after -- are arguments for the command of the image"},
                {"--target", &w.target, "Let the container see the processes of this one"},
                {"--profile",
                 &w.profile,
                 "The powers of the container",
                 {.show_default = true, .one_of = debug_profiles()}},
                {"--custom",
                 &o->custom_file,
                 "A YAML or JSON file with further fields of the container",
                 {.offer = Offer::kFiles}},
                {"--attach",
                 &o->attach,
                 "Attach to the container (default: with -i)",
                 {.one_of = {"true", "false"}, .without_value = "true"}}},
               shell_arguments(o->shell),
               copy_arguments(*o)}),
          .run = [o](const GlobalOptions& global) { return report(run_debug(global, *o)); }};
}

}  // namespace coxswain::cli
