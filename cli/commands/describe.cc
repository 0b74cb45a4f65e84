#include "cli/describe.h"

#include "cli/command.h"
#include "cli/objects.h"
#include "libs/client/core_kinds.h"
#include "libs/common/base/clock.h"

namespace coxswain::cli {
namespace {

struct DescribeOptions {
  std::vector<std::string> targets;
  std::string label_selector;
};

std::vector<json::Value> events_of(Session& session, const ServedKind& kind, const json::Value& object) {
  client::ListOptions options;
  options.field_selector = "involvedObject.kind=" + kind.kind +
                           ",involvedObject.name=" + object.get_string_path({"metadata", "name"});
  const std::string uid = object.get_string_path({"metadata", "uid"});
  if (!uid.empty() && kind.kind != "Node") options.field_selector += ",involvedObject.uid=" + uid;
  // A user of any namespace can write events that claim that a Node is in that namespace.
  if (!kind.namespaced) options.field_selector += ",involvedObject.namespace=";
  std::vector<json::Value> events;
  // Without permission to read events, the object is shown without them.
  (void)session.api->for_each(client::kEvents, object.get_string_path({"metadata", "namespace"}), options,
                              [&](json::Value event) { events.push_back(std::move(event)); });
  return events;
}

std::string node_pods(Session& session, const json::Value& node) {
  client::ListOptions options;
  options.field_selector = "spec.nodeName=" + node.get_string_path({"metadata", "name"}) +
                           ",status.phase!=Succeeded,status.phase!=Failed";
  std::vector<json::Value> pods;
  auto listed = session.api->for_each(client::kPods, "", options,
                                      [&](json::Value pod) { pods.push_back(std::move(pod)); });
  if (!listed.ok()) return "Non-terminated Pods: unknown: " + listed.error().message + "\n";
  return describe_node_pods(node, pods, system_clock().unix_ms());
}

void describe(Session& session, const ServedKind& kind, const json::Value& object) {
  const std::int64_t now_ms = system_clock().unix_ms();
  say(describe_object(kind, object, now_ms));
  if (kind.group.empty() && kind.kind == "Node") say(node_pods(session, object));
  say(describe_events(events_of(session, kind, object), now_ms));
}

int run_describe(const GlobalOptions& global, const DescribeOptions& options) {
  auto session = connect_and_discover(global);
  if (!session) return 1;
  auto targets = parse_targets(session->discovery, global.all_namespaces ? "" : session->ns, options.targets);
  if (!targets.ok()) return fail(targets.error());
  int code = 0;
  bool first = true;
  const auto show = [&](const ServedKind& kind, const json::Value& object) {
    if (!first) say("\n\n");
    first = false;
    describe(*session, kind, object);
  };
  for (const ObjectReference& target : *targets) {
    if (!target.name.empty()) {
      auto object = session->api->get_json(target.kind->info(), target.ns, target.name);
      if (object.ok())
        show(*target.kind, *object);
      else
        code |= fail(object.error());
      continue;
    }
    client::ListOptions list;
    list.label_selector = options.label_selector;
    auto listed = session->api->for_each(target.kind->info(), target.ns, list,
                                         [&](json::Value item) { show(*target.kind, item); });
    if (!listed.ok()) code |= fail(listed.error());
  }
  if (first && code == 0) complain("No resources found\n");
  return code;
}

}  // namespace

Command describe_command() {
  auto o = std::make_shared<DescribeOptions>();
  return {
      .name = "describe",
      .summary = "Show objects in full, with their events",
      .examples = "Examples:\n  coxctl describe pod web-abc12\n  coxctl describe node n1",
      .arguments = {{"target", &o->targets, "TYPE [NAME...] or TYPE/NAME...", {.offer = Offer::kObjects}},
                    {"-l,--selector", &o->label_selector, "Label selector"}},
      .run = [o](const GlobalOptions& global) { return run_describe(global, *o); },
      .all_namespaces = true,
      .kubectl_flags = "--chunk-size --filename -f --kustomize -k --recursive -R --show-events",
  };
}

}  // namespace coxswain::cli
