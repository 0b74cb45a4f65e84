// Nodes, namespaces with their limits, and access.
#include <map>

#include "cli/describe/page.h"
#include "cli/template/go_format.h"
#include "cli/terminal.h"
#include "libs/api/rules/pod_amounts.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::describe {
namespace {

using api::Amounts;

api::Quantity amount_in(const Amounts& amounts, const std::string& name) {
  const auto found = amounts.find(name);
  return found == amounts.end() ? api::Quantity() : found->second;
}

// For example "250m (12%)": an amount, and its share of the node's allocatable amount.
std::string share(const Amounts& used, const std::string& name, const Amounts& allocatable) {
  const auto number = [&](const Amounts& amounts) {
    return static_cast<double>(name == "cpu" ? amount_in(amounts, name).milli_value()
                                             : amount_in(amounts, name).value());
  };
  const double percent =
      number(allocatable) > 0 ? std::clamp(number(used) / number(allocatable) * 100, 0.0, 1e18) : 0;
  return amount_in(used, name).to_string() + " (" + std::to_string(static_cast<std::int64_t>(percent)) + "%)";
}

void write_node_pods(Page& page) {
  const auto pods = page.read(
      {.plural = "pods",
       .fields = filled("spec.nodeName={metadata.name},status.phase!=Succeeded,status.phase!=Failed",
                        page.object)});
  if (!pods.ok()) return page.column("Non-terminated Pods", {"<unknown: " + pods.error().message + ">"});
  Amounts allocatable = api::amounts_of(&at(page.object, "status.allocatable"));
  if (allocatable.empty()) allocatable = api::amounts_of(&at(page.object, "status.capacity"));
  page.add(
      "Non-terminated Pods:\t({} in total)\n"
      "  Namespace\tName\t\tCPU Requests\tCPU Limits\tMemory Requests\tMemory Limits\tAge\n"
      "  ---------\t----\t\t------------\t----------\t---------------\t-------------\t---\n",
      pods->size());
  Amounts requests, limits;
  for (const Value& pod : *pods) {
    const Amounts wanted = api::pod_amounts_with_overhead(at(pod, "spec"), "requests", pod.find("status"));
    const Amounts most = api::pod_amounts_with_overhead(at(pod, "spec"), "limits", pod.find("status"));
    for (const auto& [name, amount] : wanted) requests[name].add(amount);
    for (const auto& [name, amount] : most) limits[name].add(amount);
    page.add("  {metadata.namespace}\t{metadata.name}\t\t", pod);
    for (const char* name : {"cpu", "memory"})
      page.text += share(wanted, name, allocatable) + "\t" + share(most, name, allocatable) + "\t";
    page.add("{metadata.creationTimestamp:age}\n", pod);
  }
  page.text +=
      "Allocated resources:\n  (Total limits may be over 100 percent, i.e., overcommitted.)\n"
      "  Resource\tRequests\tLimits\n  --------\t--------\t------\n";
  std::vector<std::string> names = {"cpu", "memory", "ephemeral-storage"};
  std::string extended;
  for (const auto& [name, amount] : allocatable) {
    if (name.starts_with("hugepages-")) {
      names.push_back(name);
    } else if (name != "pods" && std::find(names.begin(), names.begin() + 3, name) == names.begin() + 3) {
      extended += "  " + printable_line(name) + "\t" + amount_in(requests, name).to_string() + "\t" +
                  amount_in(limits, name).to_string() + "\n";
    }
  }
  for (const std::string& name : names)
    page.text += "  " + printable_line(name) + "\t" + share(requests, name, allocatable) + "\t" +
                 share(limits, name, allocatable) + "\n";
  page.text += extended;
}

void write_node(Page& page) {
  const Value& node = page.object;
  constexpr std::string_view kRole = "node-role.kubernetes.io/";
  Value roles;
  for (const json::Member* label : sorted_members(at(node, "metadata.labels"))) {
    if (label->first.starts_with(kRole)) roles.push_back(label->first.substr(kRole.size()));
    if (label->first == "kubernetes.io/role" && has(label->second, "")) roles.push_back(label->second);
  }
  page.add("Name:\t{metadata.name}\n");
  page.add("Roles:\t{:commas|<none>}\n", sorted_by(items_at(roles, ""), "{}"));
  page.add(kLabels);
  page.add(kCreated);
  std::vector<std::string> taints;
  for (const Value& taint : sorted_by(items_at(node, "spec.taints"), "{effect},{key}"))
    taints.push_back(filled("{:toleration}", taint));
  page.column("Taints", taints);
  page.add("Unschedulable:\t{spec.unschedulable|false}\n");
  const auto leases =
      page.read({"coordination.k8s.io", "leases", "kube-node-lease", text_at(node, "metadata.name")});
  if (!leases.ok()) page.column("Lease", {"Failed to get lease: " + leases.error().message});
  page.list("Lease:\n", leases.value_or({}),
            "  HolderIdentity:\t{spec.holderIdentity|<unset>}\n"
            "  AcquireTime:\t{spec.acquireTime:time|<unset>}\n"
            "  RenewTime:\t{spec.renewTime:time|<unset>}\n");
  page.list(
      "Conditions:\n  Type\tStatus\tLastHeartbeatTime\tLastTransitionTime\tReason\tMessage\n"
      "  ----\t------\t-----------------\t------------------\t------\t-------\n",
      items_at(node, "status.conditions"),
      "  {type} \t{status} \t{lastHeartbeatTime:time} \t{lastTransitionTime:time} \t{reason} \t{message}\n");
  page.list("Addresses:\n", items_at(node, "status.addresses"), "  {type}:\t{address}\n", "Addresses:\n");
  for (const auto& [title, path] :
       {std::pair{"Capacity:\n", "status.capacity"}, {"Allocatable:\n", "status.allocatable"}}) {
    if (has(node, path)) page.text += title;
    write_amounts(page, at(node, path), "  ");
  }
  page.add(
      "System Info:\n"
      "  Machine ID:\t{machineID}\n"
      "  System UUID:\t{systemUUID}\n"
      "  Boot ID:\t{bootID}\n"
      "  Kernel Version:\t{kernelVersion}\n"
      "  OS Image:\t{osImage}\n"
      "  Operating System:\t{operatingSystem}\n"
      "  Architecture:\t{architecture}\n"
      "  Container Runtime Version:\t{containerRuntimeVersion}\n"
      "  Kubelet Version:\t{kubeletVersion}\n",
      at(node, "status.nodeInfo"));
  page.add(
      "PodCIDR:\t{spec.podCIDR?}\nPodCIDRs:\t{spec.podCIDRs:commas?}\nProviderID:\t{spec.providerID?}\n");
  write_node_pods(page);
}

void write_usage(Page& page, const Value& quota, const std::string& indent) {
  page.add(indent + "Scopes:\t{:commas and spaces?}\n", sorted_by(items_at(quota, "spec.scopes"), "{}"));
  page.text += indent + "Resource\tUsed\tHard\n" +
               (indent.empty() ? "--------\t----\t----\n" : "  --------\t---\t---\n");
  const Amounts used = api::amounts_of(&at(quota, "status.used"));
  for (const auto& [name, hard] : api::amounts_of(&at(quota, "status.hard")))
    page.text += indent + printable_line(name) + "\t" + amount_in(used, name).to_string() + "\t" +
                 hard.to_string() + "\n";
}

void write_quota(Page& page) {
  page.add(kNames);
  write_usage(page, page.object, "");
}

void write_limits(Page& page, const json::Array& ranges, const std::string& indent) {
  page.text += indent +
               "Type\tResource\tMin\tMax\tDefault Request\tDefault Limit\tMax Limit/Request Ratio\n" +
               indent + "----\t--------\t---\t---\t---------------\t-------------\t-----------------------\n";
  for (const Value& range : ranges) {
    for (const Value& limit : items_at(range, "spec.limits")) {
      std::map<std::string, Value> rows;
      for (const json::Member* column : sorted_members(limit))
        for (const json::Member* cell : sorted_members(column->second))
          rows[cell->first].set(column->first, cell->second);
      for (const auto& [name, row] : rows) {
        page.text += indent + text_at(limit, "type") + "\t" + printable_line(name);
        page.add("\t{min|-}\t{max|-}\t{defaultRequest|-}\t{default|-}\t{maxLimitRequestRatio|-}\n", row);
      }
    }
  }
}

void write_limit_range(Page& page) {
  page.add(kNames);
  write_limits(page, {page.object}, "");
}

void write_namespace(Page& page) {
  page.add("Name:\t{metadata.name}\n");
  page.add(kLabels);
  write_phase(page, false);
  page.list(
      "Conditions:\n  Type\tStatus\tLastTransitionTime\tReason\tMessage\n  "
      "----\t------\t------------------\t------\t-------\n",
      items_at(page.object, "status.conditions"),
      "  {type}\t{status}\t{lastTransitionTime:time}\t{reason}\t{message}\n");
  const std::string name = text_at(page.object, "metadata.name");
  const auto quotas = page.read({.plural = "resourcequotas", .ns = name});
  page.text += !quotas.ok()      ? "\nResource Quotas:\t<unknown: " + quotas.error().message + ">\n"
               : quotas->empty() ? "\nNo resource quota.\n"
                                 : "\nResource Quotas\n";
  for (const Value& quota : quotas.value_or({})) {
    page.add("  Name:\t{metadata.name}\n", quota);
    write_usage(page, quota, "  ");
  }
  const auto ranges = page.read({.plural = "limitranges", .ns = name});
  page.text += !ranges.ok()      ? "\nResource Limits:\t<unknown: " + ranges.error().message + ">\n"
               : ranges->empty() ? "\nNo LimitRange resource.\n"
                                 : "\nResource Limits\n";
  if (ranges.ok() && !ranges->empty()) write_limits(page, *ranges, " ");
}

void write_service_account(Page& page) {
  page.add(kNames);
  page.add(kLabels);
  std::vector<std::string> names;
  for (const Value& secret : items_at(page.object, "imagePullSecrets"))
    names.push_back(text_at(secret, "name"));
  page.column("Image pull secrets", names);
}

// The verbs that a role allows on each resource, name and URL.
class Permissions {
 public:
  // A rule stands for the product of its lists, so a small role can have billions of rows.
  static constexpr std::size_t kMostEntries = 100'000;

  bool add(const Value& rule) {
    const json::Array any_name = {""};
    const json::Array& names = has(rule, "resourceNames") ? items_at(rule, "resourceNames") : any_name;
    for (const Value& group : items_at(rule, "apiGroups"))
      for (const Value& resource : items_at(rule, "resources"))
        for (const Value& name : names)
          if (!allow({text_at(group, ""), text_at(resource, ""), text_at(name, ""), ""}, rule)) return false;
    for (const Value& url : items_at(rule, "nonResourceURLs"))
      for (const Value& verb : items_at(rule, "verbs"))
        if (!allow({"", "", "", text_at(url, ""), text_at(verb, "")},
                   Value::object({{"verbs", Value::array({verb})}})))
          return false;
    return true;
  }

  // kubectl's order: by verbs, group, resource, name and URL.
  std::string rows() const {
    std::map<std::string, std::string> sorted;
    for (const auto& [key, verbs] : verbs_) {
      std::string resource = key[1];
      if (!key[0].empty()) resource.insert(std::min(resource.find('/'), resource.size()), "." + key[0]);
      const std::string list = "[" + join(verbs, " ") + "]";
      const std::string order =
          list + (key[3].empty() ? "[" : "[]") + key[0] + "]" + key[1] + "]" + key[2] + "]" + key[3] + "]";
      sorted[order] += "  " + resource + "\t[" + key[3] + "]\t[" + key[2] + "]\t" + list + "\n";
    }
    std::string out;
    for (const auto& [order, row] : sorted) out += row;
    return out;
  }

 private:
  bool allow(const std::vector<std::string>& key, const Value& rule) {
    if ((entries_ += 1 + items_at(rule, "verbs").size()) > kMostEntries) return false;
    std::vector<std::string>& verbs = verbs_[key];
    for (const Value& item : items_at(rule, "verbs")) {
      const std::string verb = text_at(item, "");
      if (!std::ranges::contains(verbs, verb)) verbs.push_back(verb);
    }
    return true;
  }

  std::map<std::vector<std::string>, std::vector<std::string>> verbs_;  // by group, resource, name and URL
  std::size_t entries_ = 0;
};

void write_role(Page& page) {
  page.add("Name:\t{metadata.name}\n");
  page.add(kLabels);
  Permissions permissions;
  bool complete = true;
  for (const Value& rule : items_at(page.object, "rules")) complete = complete && permissions.add(rule);
  page.text +=
      "PolicyRule:\n  Resources\tNon-Resource URLs\tResource Names\tVerbs\n"
      "  ---------\t-----------------\t--------------\t-----\n" +
      permissions.rows();
  if (!complete) page.text += "  The role allows more than this. `coxctl get -o yaml` shows all its rules.\n";
}

void write_binding(Page& page) {
  page.add("Name:\t{metadata.name}\n");
  page.add(kLabels);
  page.add(
      "Role:\n  Kind:\t{roleRef.kind}\n  Name:\t{roleRef.name}\nSubjects:\n  Kind\tName\tNamespace\n  "
      "----\t----\t---------\n");
  page.list("", items_at(page.object, "subjects"), "  {kind}\t{name}\t{namespace}\n");
}

}  // namespace

std::vector<Layout> cluster_layouts() {
  return {{"v1/Node", write_node},
          {"v1/Namespace", write_namespace, false},
          {"v1/ResourceQuota", write_quota, false},
          {"v1/LimitRange", write_limit_range, false},
          {"v1/ServiceAccount", write_service_account},
          {"rbac.authorization.k8s.io/v1/Role", write_role, false},
          {"rbac.authorization.k8s.io/v1/ClusterRole", write_role, false},
          {"rbac.authorization.k8s.io/v1/RoleBinding", write_binding, false},
          {"rbac.authorization.k8s.io/v1/ClusterRoleBinding", write_binding, false}};
}

}  // namespace coxswain::cli::describe
