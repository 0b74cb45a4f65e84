#include <chrono>
#include <cstdio>
#include <optional>
#include <thread>

#include "cli/command.h"
#include "cli/deletion.h"
#include "cli/objects.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

struct DeleteCommandOptions {
  std::vector<std::string> targets;
  std::vector<std::string> files;
  std::string label_selector;
  bool all = false;
  bool force = false;
  bool wait = true;
  bool ignore_not_found = false;
  bool now = false;
  std::int64_t grace_period = -1;
  std::string cascade = "background";
  std::string timeout = "300s";
};

Result<client::DeleteOptions> delete_options(const DeleteCommandOptions& options) {
  client::DeleteOptions out;
  if (options.cascade == "background")
    out.propagation_policy = "Background";
  else if (options.cascade == "foreground")
    out.propagation_policy = "Foreground";
  else if (options.cascade == "orphan")
    out.propagation_policy = "Orphan";
  else
    return make_error(ErrorCode::kInvalidArgument, "--cascade must be background, foreground or orphan");
  if (options.now && options.grace_period >= 0)
    return make_error(ErrorCode::kInvalidArgument, "--now cannot be combined with --grace-period");
  if (options.force && (options.now || options.grace_period > 0))
    return make_error(ErrorCode::kInvalidArgument,
                      "--force gives containers no time to stop: leave out --now and --grace-period");
  // Only --force kills containers at once. As in kubectl, --grace-period=0 alone means one second, so that no
  // data is lost by mistake.
  if (options.force)
    out.grace_period_seconds = 0;
  else if (options.now || options.grace_period >= 0)
    out.grace_period_seconds = std::max<std::int64_t>(1, options.now ? 1 : options.grace_period);
  return out;
}

// Says which arguments contradict each other; "" when none do. Called before anything is deleted.
std::string contradiction(const DeleteCommandOptions& options) {
  const bool named = options.targets.size() > 1 ||
                     (options.targets.size() == 1 && options.targets[0].find('/') != std::string::npos);
  if (options.targets.empty() && options.files.empty()) return "name the objects to delete, or use -f FILE";
  if (!options.targets.empty() && !options.files.empty())
    return "name the objects to delete or use -f FILE, not both";
  if (options.all && !options.label_selector.empty()) return "--all cannot be combined with --selector";
  if (named && (options.all || !options.label_selector.empty()))
    return "a name cannot be combined with --selector or --all; nothing was deleted";
  if (!options.files.empty() && (options.all || !options.label_selector.empty()))
    return "-f FILE cannot be combined with --selector or --all";
  return "";
}

// Finds the objects of a kind that the label selector matches; all of them without a selector.
api::ApiResult<void> add_collection(Session& session, const ObjectReference& all,
                                    const DeleteCommandOptions& options, std::vector<ObjectReference>& out) {
  client::ListOptions list;
  list.label_selector = options.label_selector;
  auto listed = session.api->for_each(all.kind->info(), all.ns, list, [&](json::Value item) {
    out.push_back({all.kind, all.ns, item.get_string_path({"metadata", "name"}),
                   item.get_string_path({"metadata", "uid"})});
  });
  if (!listed.ok()) return std::move(listed).error();
  return {};
}

// Returns the object while it exists, and an empty object while the server does not answer. An object that
// the user has no permission to read counts as deleted.
std::optional<json::Value> still_there(Session& session, const ObjectReference& object) {
  auto live = session.api->get_json(object.kind->info(), object.ns, object.name);
  if (!live.ok()) {
    if (client::is_connection_error(live.error())) return json::Value::object();
    return std::nullopt;
  }
  if (!object.uid.empty() && live->get_string_path({"metadata", "uid"}) != object.uid) return std::nullopt;
  return *std::move(live);
}

int wait_gone(Session& session, const std::vector<ObjectReference>& objects, std::int64_t timeout_ms) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(timeout_ms);
  for (const ObjectReference& object : objects) {
    while (const std::optional<json::Value> live = still_there(session, object)) {
      if (std::chrono::steady_clock::now() > deadline) {
        return fail(make_error(ErrorCode::kDeadlineExceeded,
                               object.kind->plural + " \"" + object.name +
                                   "\" was not deleted in time: " + why_still_there(*live)));
      }
      std::this_thread::sleep_for(std::chrono::milliseconds(200));
    }
  }
  return 0;
}

int delete_all(Session& session, const std::vector<ObjectReference>& objects,
               const DeleteCommandOptions& options, const client::DeleteOptions& how,
               std::int64_t timeout_ms) {
  const bool may_be_missing = options.ignore_not_found || options.all || !options.label_selector.empty();
  int code = 0;
  std::vector<ObjectReference> waiting;
  for (const ObjectReference& object : objects) {
    ObjectReference exact = object;
    if (auto live = session.api->get_json(object.kind->info(), object.ns, object.name); live.ok()) {
      exact.uid = live->get_string_path({"metadata", "uid"});
    }
    auto deleted = session.api->remove_json(object.kind->info(), object.ns, object.name, how);
    if (!deleted.ok()) {
      if (may_be_missing && client::is_not_found(deleted.error())) continue;
      code |= fail(deleted.error());
      continue;
    }
    say(object.kind->qualified_singular() + " \"" + object.name + "\" " +
        (options.force ? "force deleted\n" : "deleted\n"));
    std::fflush(stdout);
    waiting.push_back(exact);
  }
  if (objects.empty()) say("No resources found\n");
  if (options.wait && !options.force) code |= wait_gone(session, waiting, timeout_ms);
  return code;
}

int run_delete(const GlobalOptions& global, const DeleteCommandOptions& options) {
  if (const std::string wrong = contradiction(options); !wrong.empty()) return fail_usage(wrong);
  const auto how = delete_options(options);
  if (!how.ok()) return fail_usage(how.error().message);
  const auto seconds = parse_int64(options.timeout);
  const auto timeout_ms = seconds ? std::optional(*seconds * 1000) : parse_duration_ms(options.timeout);
  if (!timeout_ms || *timeout_ms < 0) return fail_usage("--timeout must be a duration such as 30s or 5m");
  auto session = connect_and_discover(global);
  if (!session) return 1;
  std::vector<ObjectReference> references;
  if (!options.files.empty()) {
    auto objects = read_objects(options.files);
    if (!objects.ok()) return fail(objects.error());
    // In reverse order: the last objects of a file often need the first ones, such as their Namespace.
    for (auto object = objects->rbegin(); object != objects->rend(); ++object) {
      auto reference = reference_to(*session, *object);
      if (!reference.ok()) return fail(reference.error());
      references.push_back(*std::move(reference));
    }
    return delete_all(*session, references, options, *how, *timeout_ms);
  }
  auto targets = parse_targets(session->discovery, session->ns, options.targets);
  if (!targets.ok()) return fail(targets.error());
  for (const ObjectReference& target : *targets) {
    if (!target.name.empty()) {
      references.push_back(target);
    } else if (options.all || !options.label_selector.empty()) {
      auto added = add_collection(*session, target, options, references);
      if (!added.ok()) return fail(added.error());
    } else {
      return fail_usage("name the objects to delete, or use -l SELECTOR or --all");
    }
  }
  return delete_all(*session, references, options, *how, *timeout_ms);
}

}  // namespace

Command delete_command() {
  auto o = std::make_shared<DeleteCommandOptions>();
  return {
      .name = "delete",
      .summary = "Delete objects by name, selector or file",
      .examples =
          "Examples:\n  coxctl delete pod web-abc12\n  coxctl delete -f app.yaml\n  coxctl delete pods -l "
          "app=web",
      .arguments = {{"target", &o->targets, "TYPE [NAME...] or TYPE/NAME...", {.offer = Offer::kObjects}},
                    {"-f,--filename",
                     &o->files,
                     "Take the objects from a file or folder; - is standard input",
                     {.offer = Offer::kFiles}},
                    {"-l,--selector", &o->label_selector, "Label selector"},
                    {"--all", &o->all, "Delete all objects of the type in the namespace"},
                    {"--force", &o->force, "Delete pods at once: their containers get no time to stop"},
                    {"--now", &o->now, "Give each pod one second to stop"},
                    {"--ignore-not-found", &o->ignore_not_found, "Do not treat missing objects as errors"},
                    {"--grace-period", &o->grace_period, "How many seconds each pod gets to stop"},
                    {"--cascade", &o->cascade,
                     "How to delete dependent objects: background, foreground or orphan"},
                    {"--wait,!--no-wait", &o->wait, "Wait until the objects are gone (default)"},
                    {"--timeout", &o->timeout, "How long to wait at most: 30s, 5m (default: 5m)"}},
      .run = [o](const GlobalOptions& global) { return run_delete(global, *o); },
      .kubectl_flags =
          "--all-namespaces -A --dry-run --field-selector --interactive -i --kustomize -k --output -o "
          "--raw --recursive -R",
  };
}

}  // namespace coxswain::cli
