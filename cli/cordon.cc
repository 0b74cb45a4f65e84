#include "cli/cordon.h"

namespace coxswain::cli {

std::vector<Argument> node_arguments(Selection& nodes, ChangeOptions& change) {
  nodes.implied_type = "nodes";
  return joined({{{"node", &nodes.words, "The names of the nodes"}},
                 selection_arguments(nodes, kByLabel),
                 change_arguments(change, kDryRunFlag)});
}

Result<std::string> set_unschedulable(Item& node, bool unschedulable) {
  const std::string done = unschedulable ? "cordoned" : "uncordoned";
  json::Value& spec = member_at(node.object, {"spec"});
  if (spec.get_bool("unschedulable") == unschedulable) return "already " + done;
  if (unschedulable)
    spec.set("unschedulable", true);
  else
    spec.erase("unschedulable");
  return done;
}

Command cordoning_command(bool unschedulable, Command command) {
  const auto nodes = std::make_shared<Selection>();
  const auto change = std::make_shared<ChangeOptions>();
  command.arguments = node_arguments(*nodes, *change);
  command.run = [=](const GlobalOptions& global) {
    return edit_objects(global, *nodes, *change, {},
                        [=](Item& node) { return set_unschedulable(node, unschedulable); });
  };
  return command;
}

}  // namespace coxswain::cli
