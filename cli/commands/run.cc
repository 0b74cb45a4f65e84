#include <cstdio>

#include "cli/generate/creation.h"
#include "cli/generate/edits.h"
#include "cli/generate/exposure.h"
#include "cli/log_sources.h"
#include "cli/removal.h"
#include "cli/streams/arguments.h"
#include "cli/streams/failure.h"
#include "cli/streams/log_reader.h"
#include "cli/streams/pod_search.h"
#include "cli/waiting.h"
#include "libs/api/rules/image_name.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::cli {
namespace {

constexpr const char* kIgnored = "Has no effect, as in kubectl";

struct RunOptions {
  ChangeOptions change{.field_manager = "kubectl-run"};
  OutputOptions output;
  generate::Overrides overrides;
  streams::ShellOptions shell;
  RemovalOptions removal{.wait = false};
  std::string name, image, pull_policy, port, labels, restart = "Always", timeout = "1m";
  std::string attach;  // "true", "false", or "" if not given
  std::vector<std::string> words, rest, env, annotations;
  bool is_command = false, leaves_stdin_open = false, privileged = false, exposes = false, removes = false;
  std::vector<std::string> ignored_files;
  std::string ignored_folder;
  bool ignored_recursion = false;

  bool attaches() const { return attach.empty() ? shell.input : attach == "true"; }
};

Result<json::Value> pod_to_run(RunOptions o) {
  if (const char* problem = api::image_name_problem(o.image))
    return generate::invalid_input("Invalid image name \"" + o.image + "\": " + problem);
  if (o.shell.terminal && !o.shell.input) return generate::invalid_input("-t needs -i");
  if (o.exposes && o.port.empty()) return generate::invalid_input("--expose needs --port");
  if (o.removes && !o.attaches()) return generate::invalid_input("--rm needs -i or --attach");
  COX_RETURN_IF_ERROR(delete_options_of(o.removal, DryRun::kNone));
  COX_ASSIGN_OR_RETURN(const json::Value labels,
                       generate::map_of("--labels", generate::comma_separated(
                                                        {o.labels.empty() ? "run=" + o.name : o.labels})));
  COX_ASSIGN_OR_RETURN(const json::Value annotations, generate::map_of("--annotations", o.annotations));
  COX_ASSIGN_OR_RETURN(const json::Value port, generate::port_of("--port", o.port));
  generate::EnvChange env;
  for (const std::string& word : o.env) COX_RETURN_IF_ERROR(env.add(word));
  if (!env.removed.empty()) return generate::invalid_input("--env must be NAME=VALUE");
  json::Value container = generate::shaped(
      "{name: $0, image: $1, imagePullPolicy: $2, env: $3, stdin: $4, stdinOnce: $5, tty: $6, resources: {}}",
      {o.name, o.image, o.pull_policy, env.variables, o.shell.input, o.shell.input && !o.leaves_stdin_open,
       o.shell.terminal});
  o.words.insert(o.words.end(), o.rest.begin(), o.rest.end());
  if (!o.words.empty()) container.set(o.is_command ? "command" : "args", json::list_of_strings(o.words));
  if (!port.is_null()) container.set("ports", generate::shaped("[{containerPort: $0}]", {port}));
  if (o.privileged) container["securityContext"].set("privileged", true);
  return o.overrides.applied_to(generate::shaped(
      "{apiVersion: v1, kind: Pod, metadata: {name: $0, labels: $1, annotations: $2}, status: {},"
      " spec: {containers: [$3], dnsPolicy: ClusterFirst, restartPolicy: $4}}",
      {o.name, labels, annotations, container, o.restart}));
}

// An attached client sees only later output, so the earlier output comes from the log. Without input, the log
// is followed to its end, which loses nothing.
streams::Outcome<void> show_run(const Session& session, const json::Value& created, const RunOptions& o,
                                std::int64_t timeout_ms) {
  COX_ASSIGN_OR_RETURN(const ContainerChoice choice, choose_containers(created, "", false));
  const streams::LogSource source{session.ns, created.get_string_path({"metadata", "name"}),
                                  choice.names.front()};
  COX_ASSIGN_OR_RETURN(const json::Value pod, streams::wait_for_start(session, created, source.container,
                                                                      o.shell.quiet, timeout_ms));
  std::size_t shown = 0;
  const auto show_log = [&](bool follows) {
    streams::LogQuery query;
    query.follow = follows;
    return streams::read_log(session, source, query, [&, skip = shown](std::string_view bytes) mutable {
      const std::size_t known = std::min(skip, bytes.size());
      skip -= known;
      shown += bytes.size() - known;
      put(bytes.substr(known));
      return std::fflush(stdout) == 0;
    });
  };
  const bool runs = container_status(pod, source.container).find_path({"state", "running"}) != nullptr;
  if (!o.shell.input || !runs) {
    const streams::Outcome<void> followed = show_log(true);
    if (followed.ok() || shown > 0 || !runs) return followed;
  } else {
    static_cast<void>(show_log(false));  // the user may be allowed to attach, but not to read logs
  }
  const streams::Outcome<int> attached = streams::attach_to_pod(session, pod, o.shell);
  if (attached.ok()) return {};
  complain("warning: couldn't attach to pod/" + source.pod +
           ", falling back to streaming logs: " + attached.error().message + "\n");
  return show_log(true);
}

// Waits for the end of the pod, and returns the exit code of its first container.
int exit_code_of_run(const Session& session, const std::string& name, std::int64_t timeout_ms) {
  const ServedKind pods{.version = "v1", .kind = "Pod", .plural = "pods"};
  const std::string pod = "pod " + session.ns + "/" + name;
  json::Value status;
  const auto ended =
      wait_for(*session.api, {&pods, session.ns, name, ""}, Deadline(timeout_ms),
               [&](const json::Value* live) -> api::ApiResult<bool> {
                 if (live == nullptr) return own_error(pod + " was deleted before it ended");
                 if (const json::Value* found = live->find("status")) status = *found;
                 return status.get_string("phase") == "Succeeded" || status.get_string("phase") == "Failed";
               });
  if (!ended.ok()) return fail(ended.error());
  if (!*ended) return fail(own_error("timed out waiting for the end of " + pod));
  if (status.get_string("phase") == "Succeeded") return 0;
  const json::Array& containers = json::list_at(status, "containerStatuses");
  const json::Value* end = containers.empty() ? nullptr : containers[0].find_path({"state", "terminated"});
  const int code = end == nullptr ? 0 : static_cast<int>(end->get_int("exitCode") & 255);
  if (code == 0) return fail(own_error(pod + " failed with unknown exit code"));
  const std::string message = end->get_string("message");
  complain(pod + " terminated (" + end->get_string("reason") + ")\n" + message +
           (message.empty() ? "" : "\n"));
  return code;
}

// The uid protects an object that has meanwhile got the same name.
int remove_after_run(const Session& session, const json::Value& object, const RunOptions& o) {
  const std::string singular = to_lower(object.get_string("kind"));
  const ServedKind kind{.version = "v1", .kind = object.get_string("kind"), .plural = singular + "s"};
  const ObjectReference made{&kind, session.ns, object.get_string_path({"metadata", "name"}),
                             object.get_string_path({"metadata", "uid"})};
  json::Value how = delete_options_of(o.removal, DryRun::kNone).value();
  how["preconditions"].set("uid", made.uid);
  const auto removed = session.api->raw("DELETE", kind.info().path(made.ns, made.name), json::write(how));
  if (!removed.ok()) return client::is_not_found(removed.error()) ? 0 : fail(removed.error());
  if (!o.shell.quiet) say(singular + " \"" + made.name + "\" deleted from " + session.ns + " namespace\n");
  return wait_until_removed(*session.api, {made}, o.removal);
}

int run_pod(const GlobalOptions& global, const RunOptions& o) {
  Result<Change> change = Change::make(o.change, o.output);
  if (!change.ok()) return fail(change.error());
  if (o.attaches() && change->dry_run() != DryRun::kNone)
    return fail_usage("a dry run has no container to attach to: add --attach=false");
  const Result<std::int64_t> timeout_ms = streams::parse_pod_timeout(o.timeout);
  if (!timeout_ms.ok()) return fail(timeout_ms.error());
  const Result<json::Value> wanted = pod_to_run(o);
  if (!wanted.ok()) return fail(wanted.error());
  Result<json::Value> wanted_service =
      o.exposes ? generate::service_for(*wanted, {.port = o.port}) : json::Value();
  if (!wanted_service.ok()) return fail(wanted_service.error());
  const Result<Session> session = generate::connect_unless_dry(global, *change);
  if (!session.ok()) return fail(session.error());
  const Change::Answer pod =
      generate::create_built(*change, session->api.get(), global, session->ns, *wanted);
  if (!pod.ok()) return fail(pod.error());
  int code = 0;
  Change::Answer service = json::Value();
  if (o.exposes) {
    if (o.labels.empty()) (*wanted_service)["metadata"].erase("labels");
    service = generate::create_built(*change, session->api.get(), global, session->ns, *wanted_service);
    code = change->report(service, "created");
  }
  if (!o.attaches()) return code | change->report(pod, "created");
  if (const streams::Outcome<void> shown = show_run(*session, *pod, o, *timeout_ms); !shown.ok()) {
    code = streams::report(shown.error());
  } else if (!o.leaves_stdin_open && pod->get_string_path({"spec", "restartPolicy"}) != "Always") {
    code =
        std::max(code, exit_code_of_run(*session, pod->get_string_path({"metadata", "name"}), *timeout_ms));
  }
  if (o.removes) code = std::max(code, remove_after_run(*session, *pod, o));
  if (o.removes && o.exposes && service.ok()) code = std::max(code, remove_after_run(*session, *service, o));
  return code;
}

}  // namespace

Command run_command() {
  auto o = std::make_shared<RunOptions>();
  return {
      .name = "run",
      .summary = "Run an image in a new pod",
      .examples =
          "Examples:\n"
          "  coxctl run web --image=nginx --port=80 --expose\n"
          "  coxctl run test -it --rm --restart=Never --image=busybox -- sh",
      .arguments = joined(
          {{{"name", &o->name, "The name of the pod", {.required = true}},
            {"arguments", &o->words, "The arguments of the container"},
            {"--", &o->rest, "Further arguments, which may begin with -"},
            {"--image", &o->image, "The image", {.required = true}},
            {"--image-pull-policy",
             &o->pull_policy,
             "When the image is pulled",
             {.one_of = {"Always", "IfNotPresent", "Never"}}},
            {"--command", &o->is_command, "The arguments replace the command of the image"},
            {"--env", &o->env, "NAME=VALUE for the environment of the container", {.one_value = true}},
            {"--port", &o->port, "The port of the container"},
            {"--expose", &o->exposes, "Also create a Service for that port"},
            {"-l,--labels", &o->labels, "The labels of the pod, as KEY=VALUE,... (default: run=NAME)"},
            {"--annotations", &o->annotations, "KEY=VALUE for the pod", {.one_value = true}},
            {"--restart",
             &o->restart,
             "The restart policy. Unless it is Always, an attached coxctl ends with the container's exit "
             "code",
             {.show_default = true, .one_of = {"Always", "OnFailure", "Never"}}},
            {"--privileged", &o->privileged, "Give the container all powers over its node"},
            {"--attach",
             &o->attach,
             "Show the output of the container (default: with -i)",
             {.one_of = {"true", "false"}, .without_value = "true"}},
            {"--rm", &o->removes, "Delete the pod when the attached session ends"},
            {"--force", &o->removal.force, "With --rm: give the container no time to stop"},
            {"--wait", &o->removal.wait, "With --rm: wait until the pod is gone"},
            {"--leave-stdin-open", &o->leaves_stdin_open,
             "Keep the container's input open after the first session"},
            {"--detach-keys", &o->shell.detach_keys, "The keys that end the session", {.show_default = true}},
            {"-f,--filename", &o->ignored_files, kIgnored, {.one_value = true}},
            {"-k,--kustomize", &o->ignored_folder, kIgnored},
            {"-R,--recursive", &o->ignored_recursion, kIgnored},
            streams::pod_timeout_argument(o->timeout)},
           streams::shell_arguments(o->shell),
           removal_arguments(o->removal),
           o->overrides.arguments(),
           change_arguments(o->change, kDryRunFlag | kFieldManagerFlag | kSaveConfigFlag | kRecordFlag),
           output_arguments(o->output)}),
      .run = [o](const GlobalOptions& global) { return run_pod(global, *o); }};
}

}  // namespace coxswain::cli
