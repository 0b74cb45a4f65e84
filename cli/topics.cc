#include "cli/topics.h"

#include <algorithm>

#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

struct HelpTopic {
  std::string_view title;
  std::string_view commands;
};
constexpr HelpTopic kHelpTopics[] = {
    {"Look at objects", "get describe find tree events top ui console explain api-resources api-versions"},
    {"Create, change and delete",
     "apply diff create run expose edit set patch replace label annotate delete kustomize"},
    {"Operate workloads", "rollout scale autoscale wait"},
    {"Find causes", "why logs exec attach debug cp port-forward proxy doctor"},
    {"Look back and undo", "history blame undo undelete audit"},
    {"Access", "auth who-can certificate"},
    {"Nodes", "node cordon uncordon drain taint"},
    {"The cluster", "cluster cluster-info store"},
    {"Settings", "use config kuberc plugin options completion manual version help"},
};

}  // namespace

std::string help_by_topic(const flags::Parsed& parsed) {
  if (parsed.path.size() > 1) return help_text(parsed);
  flags::Syntax program = *parsed.path[0];
  std::list<flags::Syntax> left = std::exchange(program.commands, {});
  std::string topics;
  const auto add = [&](std::string_view title, const std::vector<std::string>& names) {
    std::string rows;
    for (const std::string& name : names) {
      const auto command = std::ranges::find(left, name, &flags::Syntax::name);
      if (command == left.end()) continue;
      rows += "  " + name + std::string(16 - std::min<std::size_t>(name.size(), 14), ' ') + command->summary +
              "\n";
      left.erase(command);
    }
    if (!rows.empty()) topics += "\n" + std::string(title) + ":\n" + rows;
  };
  for (const HelpTopic& topic : kHelpTopics) add(topic.title, split(topic.commands, ' '));
  std::vector<std::string> others;
  for (const flags::Syntax& command : left) others.push_back(command.name);
  add("Other commands", others);
  std::string help = flags::help_text({.path = {&program}});
  return help.insert(help.find('\n', help.find("Usage: ")), " COMMAND").insert(help.find("\nFlags:"), topics);
}

}  // namespace coxswain::cli
