#include <algorithm>
#include <map>

#include "cli/command.h"
#include "cli/printer.h"
#include "libs/api/meta/quantity.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

struct TopOptions {
  std::string kind;
  std::string name;
  std::string selector;
  std::string sort_by;
  bool containers = false;
  bool no_headers = false;
};

struct TopAmounts {
  api::Quantity cpu, memory;

  // `list`: {"cpu":"5m","memory":"1Mi"}, or null.
  void add(const json::Value* list) {
    if (list == nullptr) return;
    cpu.add(api::Quantity::parse(list->get_string("cpu")).value_or({}));
    memory.add(api::Quantity::parse(list->get_string("memory")).value_or({}));
  }
};

struct TopLine {
  std::vector<std::string> names;
  TopAmounts used;
};

std::vector<TopLine> top_lines(const json::Array& items, bool with_namespace, bool by_container) {
  std::vector<TopLine> lines;
  for (const json::Value& item : items) {
    TopLine whole;
    if (with_namespace) whole.names.push_back(item.get_string_path({"metadata", "namespace"}));
    whole.names.push_back(item.get_string_path({"metadata", "name"}));
    whole.used.add(item.find("usage"));
    for (const json::Value& container : json::list_at(item, "containers")) {
      whole.used.add(container.find("usage"));
      if (!by_container) continue;
      TopLine& line = lines.emplace_back(TopLine{whole.names, {}});
      line.names.push_back(container.get_string("name"));
      line.used.add(container.find("usage"));
    }
    if (!by_container) lines.push_back(std::move(whole));
  }
  return lines;
}

std::string percent_of(std::int64_t used, std::int64_t all) {
  if (all <= 0) return "<unknown>";
  return std::to_string(
             static_cast<std::int64_t>(100.0 * static_cast<double>(used) / static_cast<double>(all))) +
         "%";
}

// The allocatable resources of each node, by node name.
using NodeSizes = std::map<std::string, TopAmounts>;

std::vector<std::string> top_row(const TopLine& line, const NodeSizes* nodes) {
  const std::int64_t cpu = line.used.cpu.milli_value(), memory = line.used.memory.value();
  TopAmounts size;
  if (nodes != nullptr && nodes->contains(line.names[0])) size = nodes->at(line.names[0]);
  std::vector<std::string> row = line.names;
  row.push_back(std::to_string(cpu) + "m");
  if (nodes != nullptr) row.push_back(percent_of(cpu, size.cpu.milli_value()));
  row.push_back(std::to_string(memory >> 20) + "Mi");
  if (nodes != nullptr) row.push_back(percent_of(memory, size.memory.value()));
  return row;
}

int run_top(const GlobalOptions& global, const TopOptions& options) {
  const bool of_pods = options.kind.starts_with("po");
  const bool everywhere = of_pods && global.all_namespaces;
  if (!options.name.empty() && (everywhere || !options.selector.empty()))
    return fail_usage("a name cannot be combined with --selector or --all-namespaces");
  if (options.containers && !of_pods) return fail_usage("--containers is for pods");
  auto session = connect(global);
  if (!session.ok()) return fail(session.error());
  const client::ResourceInfo kind{"metrics.k8s.io", "v1beta1", "", of_pods ? "pods" : "nodes", of_pods};
  const auto answer =
      session->api->raw("GET", kind.path(of_pods && !everywhere ? session->ns : "", options.name) +
                                   client::make_query({{"labelSelector", options.selector}}));
  if (!answer.ok()) return fail(answer.error());
  std::vector<TopLine> lines =
      top_lines(options.name.empty() ? json::list_at(*answer, "items") : json::Array{*answer}, everywhere,
                options.containers);
  if (lines.empty()) {
    complain("No metrics found: no matching " + std::string(kind.plural) +
             " are running, or their kubelets do not answer.\n");
    return 0;
  }
  std::stable_sort(lines.begin(), lines.end(), [&](const TopLine& a, const TopLine& b) {
    if (options.sort_by.empty()) return a.names < b.names;
    return options.sort_by == "cpu" ? a.used.cpu > b.used.cpu : a.used.memory > b.used.memory;
  });
  NodeSizes nodes;
  std::vector<std::string> header{"NAME", "CPU(cores)", "MEMORY(bytes)"};
  if (!of_pods) {
    header = {"NAME", "CPU(cores)", "CPU(%)", "MEMORY(bytes)", "MEMORY(%)"};
    const auto listed =
        session->api->for_each({"", "v1", "Node", "nodes", false}, "", {}, [&](json::Value node) {
          nodes[node.get_string_path({"metadata", "name"})].add(node.find_path({"status", "allocatable"}));
        });
    if (!listed.ok()) return fail(listed.error());
  }
  if (options.containers) header.insert(header.begin(), "POD");
  if (everywhere) header.insert(header.begin(), "NAMESPACE");
  std::vector<std::vector<std::string>> rows;
  if (!options.no_headers) rows.push_back(std::move(header));
  for (const TopLine& line : lines) rows.push_back(top_row(line, of_pods ? nullptr : &nodes));
  say(align(rows));
  return 0;
}

}  // namespace

Command top_command() {
  auto o = std::make_shared<TopOptions>();
  return {
      .name = "top",
      .summary = "Show the CPU and memory usage of nodes or pods",
      .examples = "Examples:\n  coxctl top nodes\n  coxctl top pods -A --sort-by=memory",
      .arguments = {{"kind",
                     &o->kind,
                     "nodes or pods",
                     {.required = true, .one_of = {"nodes", "node", "no", "pods", "pod", "po"}}},
                    {"name", &o->name, "Show only the pod or node with this name"},
                    {"-l,--selector", &o->selector, "Label selector, for example app=web"},
                    {"--containers", &o->containers, "Show a line for each container of a pod"},
                    {"--sort-by",
                     &o->sort_by,
                     "Sort by the usage of this resource, highest first",
                     {.one_of = {"cpu", "memory"}}},
                    {"--no-headers", &o->no_headers, "Print no header line"}},
      .run = [o](const GlobalOptions& global) { return run_top(global, *o); },
      .all_namespaces = true,
      .kubectl_flags = "--field-selector --show-capacity --show-swap --sum --use-protocol-buffers",
  };
}

}  // namespace coxswain::cli
