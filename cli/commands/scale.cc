#include "cli/command.h"
#include "cli/objects.h"

namespace coxswain::cli {
namespace {

struct ScaleOptions {
  std::vector<std::string> targets;
  std::int64_t replicas = -1;
  std::int64_t current_replicas = -1;
};

int run_scale(const GlobalOptions& global, const ScaleOptions& options) {
  if (options.replicas < 0) return fail_usage("--replicas must be 0 or more");
  auto session = connect_and_discover(global);
  if (!session) return 1;
  auto targets = parse_targets(session->discovery, session->ns, options.targets);
  if (!targets.ok()) return fail(targets.error());
  int code = 0;
  for (const ObjectReference& target : *targets) {
    if (target.name.empty()) return fail_usage("name the object to scale, for example deployment/web");
    const std::string path = target.kind->info().path(target.ns, target.name, "scale");
    json::Value patch = json::Value::object();
    patch["spec"].set("replicas", options.replicas);
    if (options.current_replicas >= 0) {
      auto scale = session->api->raw("GET", path);
      if (!scale.ok()) return fail(scale.error());
      const json::Value* replicas = scale->find_path({"spec", "replicas"});
      const std::int64_t have = replicas != nullptr ? replicas->as_int() : 0;
      if (have != options.current_replicas) {
        return fail(make_error(ErrorCode::kConflict, "expected replicas to be " +
                                                         std::to_string(options.current_replicas) + ", was " +
                                                         std::to_string(have)));
      }
      patch["metadata"].set("resourceVersion", scale->get_string_path({"metadata", "resourceVersion"}));
    }
    auto done = session->api->raw("PATCH", path, json::write(patch), "application/merge-patch+json");
    if (!done.ok()) {
      code |= fail(done.error());
      continue;
    }
    say(target.kind->qualified_singular() + "/" + target.name + " scaled\n");
  }
  return code;
}

}  // namespace

Command scale_command() {
  auto o = std::make_shared<ScaleOptions>();
  return {
      .name = "scale",
      .summary = "Set the number of replicas",
      .examples = "Example:\n  coxctl scale deployment/web --replicas=5",
      .arguments =
          {{"target", &o->targets, "TYPE/NAME or TYPE NAME", {.required = true, .offer = Offer::kObjects}},
           {"--replicas", &o->replicas, "The new number of replicas", {.required = true}},
           {"--current-replicas", &o->current_replicas,
            "Scale only if this is the current number of replicas"}},
      .run = [o](const GlobalOptions& global) { return run_scale(global, *o); },
      .kubectl_flags =
          "--all --allow-missing-template-keys --dry-run --filename -f --kustomize -k --output -o "
          "--recursive -R --resource-version --selector -l --show-managed-fields --template --timeout",
  };
}

}  // namespace coxswain::cli
