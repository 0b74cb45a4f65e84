#include "cli/command.h"
#include "cli/insight.h"
#include "cli/json_text.h"
#include "cli/printer.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

struct TreeOptions {
  std::vector<std::string> target;
  std::string output;
  std::int64_t children = 20;
};

using TreeRows = std::vector<std::vector<std::string>>;

std::vector<std::string> tree_row(const json::Value& node, const std::string& branch, const std::string& ns) {
  const std::string level = node.get_string_path({"health", "level"}),
                    worst = node.get_string("worst", level);
  const std::string message = node.get_string_path({"health", "message"}),
                    home = node.get_string("namespace");
  std::string health = level == "none" ? "" : level;
  if (worst != level && worst != "healthy") health += (health.empty() ? "" : ", ") + worst + " below";
  return {branch + label_of_reference(node) + (home.empty() || home == ns ? "" : " -n " + home),
          node.get_string("relation"), health,
          node.get_string_path({"health", "reason"}) + (message.empty() ? "" : ": " + message)};
}

void add_tree_children(const json::Value& node, const std::string& indent, const std::string& ns,
                       TreeRows& rows) {
  const json::Array& children = json::list_at(node, "children");
  const std::int64_t omitted = node.get_int("omitted");
  for (const json::Value& child : children) {
    const bool is_last = &child == &children.back() && omitted == 0;
    rows.push_back(tree_row(child, indent + (is_last ? "└─ " : "├─ "), ns));
    add_tree_children(child, indent + (is_last ? "   " : "│  "), ns, rows);
  }
  if (omitted != 0) rows.push_back({indent + "└─ and " + std::to_string(omitted) + " more", "", "", ""});
}

void print_tree(const json::Value& answer) {
  const json::Value* root = json::object_at(answer, "root");
  if (root == nullptr) return;
  const std::string ns = root->get_string("namespace");
  TreeRows rows = {{"OBJECT", "RELATION", "HEALTH", "STATUS"}};
  const json::Array& owners = json::list_at(answer, "owners");
  for (auto owner = owners.rbegin(); owner != owners.rend(); ++owner)
    rows.push_back(tree_row(*owner, "↑ ", ns));
  rows.push_back(tree_row(*root, "", ns));
  add_tree_children(*root, "", ns, rows);
  say(align(rows));
}

int run_tree(const GlobalOptions& global, const TreeOptions& options) {
  const std::vector<std::string> words =
      options.target.size() == 1 ? split(options.target[0], '/') : options.target;
  if (words.size() != 2) return fail_usage("name one object, for example deployment/web");
  const Result<Session> session = connect(global);
  if (!session.ok()) return fail(session.error());
  const auto answer = ask_insight(*session, "tree",
                                  {{"kind", words[0]},
                                   {"name", words[1]},
                                   {"namespace", session->ns},
                                   {"children", std::to_string(options.children)}});
  if (!answer.ok()) return fail(answer.error());
  if (options.output == "json") {
    put(pretty_json(*answer) + "\n");
    return 0;
  }
  print_tree(*answer);
  print_insight_notes(*answer, "Raise --children, or begin at an object further down.");
  return 0;
}

}  // namespace

Command tree_command() {
  auto o = std::make_shared<TreeOptions>();
  return {.name = "tree",
          .summary = "Show what an object owns, selects and uses, with the health of each",
          .examples = "Examples:\n  coxctl tree deployment/web\n  coxctl tree ingress shop -n shop",
          .arguments =
              {{"target", &o->target, "TYPE/NAME or TYPE NAME", {.required = true, .offer = Offer::kObjects}},
               {"--children",
                &o->children,
                "How many objects to show below each object, the least healthy first",
                {.positive = true, .show_default = true}},
               {"-o,--output", &o->output, "Print the answer instead of a tree", {.one_of = {"json"}}}},
          .run = [o](const GlobalOptions& global) { return run_tree(global, *o); }};
}

}  // namespace coxswain::cli
