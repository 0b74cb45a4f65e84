#include <algorithm>
#include <map>

#include "cli/colour.h"
#include "cli/errors.h"
#include "cli/printer.h"
#include "libs/api/meta/quantity.h"
#include "libs/api/rules/pod_amounts.h"
#include "libs/client/discovery.h"
#include "libs/common/json/members.h"
#include "libs/common/json/paths.h"

namespace coxswain::cli {
namespace {

using TopRow = std::vector<std::string>;

struct TopOptions {
  std::string kind;
  std::string name;
  std::string selector;
  std::string field_selector;
  std::string sort_by;
  bool containers = false;
  bool sum = false;
  bool requests = false;
  bool show_capacity = false;
  bool show_swap = false;
  bool no_headers = false;
  bool protocol_buffers = true;
};

struct TopAmounts {
  api::Quantity cpu, memory, swap;

  // `list`: {"cpu":"5m","memory":"1Mi"}, or null.
  void add(const json::Value* list) {
    if (list == nullptr) return;
    cpu.add(api::Quantity::parse(list->get_string("cpu")).value_or({}));
    memory.add(api::Quantity::parse(list->get_string("memory")).value_or({}));
    swap.add(api::Quantity::parse(list->get_string("swap")).value_or({}));
  }
};

// A node, a pod or a container.
struct TopLine {
  TopRow names;
  TopAmounts used;
  std::vector<TopLine> containers;
  TopAmounts requested = {};
};

using TopRequests = std::map<TopRow, TopAmounts>;  // by the names of a line

// Reads the requests of the pods in `ns`, or in all namespaces: for each pod and container, or as a sum for
// each node.
api::ApiResult<TopRequests> read_requests(client::ApiClient& api, const std::string& ns, bool by_node,
                                          const TopOptions& options) {
  client::ListOptions which;
  which.field_selector = "status.phase!=Succeeded,status.phase!=Failed";
  if (!options.name.empty())
    which.field_selector += (by_node ? ",spec.nodeName=" : ",metadata.name=") + options.name;
  if (!by_node) which.label_selector = options.selector;
  TopRequests requests;
  COX_RETURN_IF_ERROR(api.for_each({"", "v1", "Pod", "pods", true}, ns, which, [&](json::Value pod) {
    TopRow names = {pod.get_string_path({by_node ? "spec" : "metadata", by_node ? "nodeName" : "name"})};
    if (!by_node && ns.empty()) names.insert(names.begin(), pod.get_string_path({"metadata", "namespace"}));
    auto amounts = api::pod_amounts_with_overhead(json::at(pod, "spec"), "requests", pod.find("status"));
    requests[names].cpu.add(amounts["cpu"]);
    requests[names].memory.add(amounts["memory"]);
    if (by_node) return;
    names.emplace_back();
    for (const char* list : {"initContainers", "containers"}) {
      for (const json::Value& container : json::list_at_path(pod, {"spec", list})) {
        names.back() = container.get_string("name");
        requests[names].add(container.find_path({"resources", "requests"}));
      }
    }
  }));
  return requests;
}

void add_requests(std::vector<TopLine>& lines, TopRequests& requests) {
  for (TopLine& line : lines) {
    line.requested = requests[line.names];
    add_requests(line.containers, requests);
  }
}

void sort_top_lines(std::vector<TopLine>& lines, const std::string& by) {
  std::stable_sort(lines.begin(), lines.end(), [&](const TopLine& a, const TopLine& b) {
    if (by.empty()) return a.names < b.names;
    return by == "cpu" ? a.used.cpu > b.used.cpu : a.used.memory > b.used.memory;
  });
}

std::vector<TopLine> top_lines(const json::Array& items, bool with_namespace, const std::string& sort_by) {
  std::vector<TopLine> lines;
  for (const json::Value& item : items) {
    TopLine& whole = lines.emplace_back();
    if (with_namespace) whole.names.push_back(item.get_string_path({"metadata", "namespace"}));
    whole.names.push_back(item.get_string_path({"metadata", "name"}));
    whole.used.add(item.find("usage"));
    for (const json::Value& container : json::list_at(item, "containers")) {
      whole.used.add(container.find("usage"));
      TopLine& line = whole.containers.emplace_back(TopLine{whole.names, {}, {}});
      line.names.push_back(container.get_string("name"));
      line.used.add(container.find("usage"));
    }
    sort_top_lines(whole.containers, sort_by);
  }
  sort_top_lines(lines, sort_by);
  return lines;
}

using TopResource = api::Quantity TopAmounts::*;

std::int64_t number_of(const TopAmounts& amounts, TopResource resource) {
  return resource == &TopAmounts::cpu ? amounts.cpu.milli_value() : (amounts.*resource).value();
}

std::string amount_cell(const TopAmounts& amounts, TopResource resource) {
  const std::int64_t number = number_of(amounts, resource);
  return resource == &TopAmounts::cpu ? std::to_string(number) + "m" : std::to_string(number >> 20) + "Mi";
}

std::string share_cell(const TopAmounts& part, const TopAmounts& whole, TopResource resource,
                       const char* without_whole) {
  if (number_of(whole, resource) <= 0) return without_whole;
  const double share = 100.0 * static_cast<double>(number_of(part, resource)) /
                       static_cast<double>(number_of(whole, resource));
  return std::to_string(static_cast<std::int64_t>(std::clamp(share, 0.0, 1e9))) + "%";
}

// With `size`, which a node has, each amount is followed by its share of that size. The request of a pod or a
// container is followed by the share of it that is used.
TopRow top_row(const TopLine& line, const TopAmounts* size, const TopOptions& options) {
  TopRow row = line.names;
  for (const TopResource resource : {&TopAmounts::cpu, &TopAmounts::memory, &TopAmounts::swap}) {
    if (resource == &TopAmounts::swap && !options.show_swap) break;
    row.push_back(amount_cell(line.used, resource));
    if (size != nullptr) row.push_back(share_cell(line.used, *size, resource, "<unknown>"));
  }
  if (!options.requests) return row;
  for (const TopResource resource : {&TopAmounts::cpu, &TopAmounts::memory}) {
    row.push_back(amount_cell(line.requested, resource));
    row.push_back(size != nullptr ? share_cell(line.requested, *size, resource, "<unknown>")
                                  : share_cell(line.used, line.requested, resource, "<none>"));
  }
  return row;
}

std::vector<TopRow> top_pod_rows(const std::vector<TopLine>& pods, const TopOptions& options,
                                 bool everywhere) {
  std::vector<TopRow> rows = {{"NAME", "CPU(cores)", "MEMORY(bytes)"}};
  if (options.containers) rows[0].insert(rows[0].begin(), "POD");
  if (everywhere) rows[0].insert(rows[0].begin(), "NAMESPACE");
  TopLine total{TopRow(rows[0].size() - 2), {}, {}};
  if (options.show_swap) rows[0].push_back("SWAP(bytes)");
  if (options.requests)
    rows[0].append_range(TopRow{"CPU-REQUESTS", "CPU-USED(%)", "MEMORY-REQUESTS", "MEMORY-USED(%)"});
  for (const TopLine& pod : pods) {
    for (const auto amount : {&TopAmounts::cpu, &TopAmounts::memory, &TopAmounts::swap}) {
      (total.used.*amount).add(pod.used.*amount);
      (total.requested.*amount).add(pod.requested.*amount);
    }
    for (const TopLine& line : options.containers ? pod.containers : std::vector{pod})
      rows.push_back(top_row(line, nullptr, options));
  }
  if (!options.sum) return rows;
  TopRow rule = total.names;
  rule.resize(rows[0].size(), "________");
  rows.push_back(std::move(rule));
  rows.push_back(top_row(total, nullptr, options));
  return rows;
}

// Nodes without metrics come last.
api::ApiResult<std::vector<TopRow>> top_node_rows(client::ApiClient& api, const std::vector<TopLine>& nodes,
                                                  const TopOptions& options) {
  std::map<std::string, TopAmounts> sizes;
  client::ListOptions which;
  which.label_selector = options.selector;
  if (!options.name.empty()) which.field_selector = "metadata.name=" + options.name;
  COX_RETURN_IF_ERROR(api.for_each({"", "v1", "Node", "nodes", false}, "", which, [&](json::Value node) {
    TopAmounts& size = sizes[node.get_string_path({"metadata", "name"})];
    size.add(node.find_path({"status", options.show_capacity ? "capacity" : "allocatable"}));
    if (const json::Value* swap = node.find_path({"status", "nodeInfo", "swap"}))
      size.swap = api::Quantity::parse(std::to_string(swap->get_int("capacity"))).value_or({});
  }));
  std::vector<TopRow> rows = {
      {"NAME", "CPU(cores)", "CPU(%)", "MEMORY(bytes)", "MEMORY(%)", "SWAP(bytes)", "SWAP(%)"}};
  rows[0].resize(options.show_swap ? 7 : 5);
  if (options.requests)
    rows[0].append_range(TopRow{"CPU-REQUESTS", "CPU-REQUESTS(%)", "MEMORY-REQUESTS", "MEMORY-REQUESTS(%)"});
  for (const TopLine& node : nodes) {
    rows.push_back(top_row(node, &sizes[node.names[0]], options));
    sizes.erase(node.names[0]);
  }
  for (const auto& [name, size] : sizes) {
    rows.push_back({name});
    rows.back().resize(rows[0].size(), "<unknown>");
  }
  return rows;
}

int run_top(const GlobalOptions& global, const TopOptions& options) {
  const bool of_pods = options.kind.starts_with("po");
  const bool everywhere = of_pods && global.all_namespaces;
  if (!options.name.empty() && (everywhere || !(options.selector + options.field_selector).empty()))
    return fail_usage("a name cannot be combined with a selector or --all-namespaces");
  if (!of_pods && (options.containers || options.sum || !options.field_selector.empty()))
    return fail_usage("--containers, --sum and --field-selector are for pods");
  if (of_pods && options.show_capacity) return fail_usage("--show-capacity is for nodes");
  auto session = connect(global);
  if (!session.ok()) return fail(session.error());
  const client::ResourceInfo kind{"metrics.k8s.io", "v1beta1", "", of_pods ? "pods" : "nodes", of_pods};
  const auto answer =
      session->api->raw("GET", kind.path(everywhere ? "" : session->ns, options.name) +
                                   client::make_query({{"labelSelector", options.selector},
                                                       {"fieldSelector", options.field_selector}}));
  if (!answer.ok() && client::is_kind_not_served(answer.error()))
    return fail(own_error("Metrics API not available: this cluster needs metrics-server"));
  if (!answer.ok()) return fail(answer.error());
  std::vector<TopLine> lines =
      top_lines(options.name.empty() ? json::list_at(*answer, "items") : json::Array{*answer}, everywhere,
                options.sort_by);
  if (lines.empty()) {
    complain("No metrics found: no matching " + std::string(kind.plural) +
             " are running, or their kubelets do not answer.\n");
    return of_pods ? 0 : 1;
  }
  if (options.requests) {
    auto requests =
        read_requests(*session->api, everywhere || !of_pods ? "" : session->ns, !of_pods, options);
    if (!requests.ok()) return fail(requests.error());
    add_requests(lines, *requests);
  }
  auto rows =
      of_pods ? top_pod_rows(lines, options, everywhere) : top_node_rows(*session->api, lines, options);
  if (!rows.ok()) return fail(rows.error());
  if (options.no_headers) rows->erase(rows->begin());
  for (TopRow& row : *rows) row.emplace_back();  // kubectl pads the last column, too
  put(painted_table(align(*rows), !options.no_headers));
  return 0;
}

}  // namespace

Command top_command() {
  auto o = std::make_shared<TopOptions>();
  return {
      .name = "top",
      .summary = "Show the CPU and memory usage of nodes or pods",
      .examples =
          "Examples:\n  coxctl top nodes\n  coxctl top pods -A --sort-by=memory\n  coxctl top pods "
          "--requests",
      .arguments =
          {{"kind",
            &o->kind,
            "nodes or pods",
            {.required = true, .one_of = {"nodes", "node", "no", "pods", "pod", "po"}}},
           {"name", &o->name, "Show only the pod or node with this name"},
           {"-l,--selector", &o->selector, "Label selector, for example app=web"},
           {"--field-selector", &o->field_selector,
            "Field selector for pods, for example metadata.name!=web"},
           {"--containers", &o->containers, "Show a line for each container of a pod"},
           {"--requests", &o->requests,
            "Add the requests: how much of them each pod uses, or how much of each node they reserve"},
           {"--sum", &o->sum, "Add a line with the sum of all pods"},
           {"--show-capacity", &o->show_capacity,
            "Give shares of the whole node, instead of the part that pods may use"},
           {"--show-swap", &o->show_swap, "Add the usage of swap"},
           {"--sort-by",
            &o->sort_by,
            "Sort by the usage of this resource, highest first",
            {.one_of = {"cpu", "memory"}}},
           {"--no-headers", &o->no_headers, "Print no header line"},
           {"--use-protocol-buffers", &o->protocol_buffers,
            "For scripts written for kubectl; coxctl always asks for JSON"},
           colour_argument()},
      .run = [o](const GlobalOptions& global) { return run_top(global, *o); },
      .all_namespaces = true,
  };
}

}  // namespace coxswain::cli
