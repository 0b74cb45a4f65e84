#include "libs/why/remedies.h"

#include <algorithm>

#include "libs/api/meta/quantity.h"
#include "libs/common/base/strings.h"

namespace coxswain::why {
namespace {

using api::core::v1::Taint;
using scheduler::NodeInfo;

constexpr const char* kRequired = "requiredDuringSchedulingIgnoredDuringExecution";
constexpr const char* kCordon = "node.kubernetes.io/unschedulable";
// Administrators give labels with this prefix to the nodes that they trust.
constexpr const char* kTrustPrefix = "node-restriction.kubernetes.io/";

void for_each_in(Value& parent, const char* list, const std::function<void(Value&)>& change) {
  if (items(parent, list).empty()) return;
  for (Value& one : parent[list].as_array()) change(one);
}

void for_each_container(Value& spec, const std::function<void(Value&)>& change) {
  for_each_in(spec, "initContainers", change);
  for_each_in(spec, "containers", change);
}

bool is_bytes(const std::string& resource) { return resource == "memory" || resource == "ephemeral-storage"; }

// Lowers the request of a container or a pod by the factor that the whole pod must shrink.
void shrink(Value& holder, const Shortage& shortage) {
  const std::string& name = shortage.resource;
  const std::string limit = at(holder, "resources.limits").get_string(name);
  const auto request = api::Quantity::parse(at(holder, "resources.requests").get_string(name, limit));
  if (!request.ok()) return;
  const std::int64_t old = name == "cpu" ? request->milli_value() : request->value();
  auto amount = static_cast<std::int64_t>(static_cast<__int128>(old) * shortage.free / shortage.wanted);
  if (is_bytes(name) && amount >= 1 << 20) amount -= amount % (1 << 20);
  holder["resources"]["requests"].set(name, amount_text(name, amount));
  // The request of a device must equal its limit.
  if (has(name, "/")) holder["resources"]["limits"].set(name, amount_text(name, amount));
}

std::optional<Remedy> request_less(const Misfit& misfit, const std::string& resource) {
  for (Shortage shortage : shortages(misfit.info, misfit.node)) {
    if (shortage.resource != resource || resource.starts_with("hugepages-")) continue;
    if (is_bytes(resource)) shortage.free -= shortage.free % (1 << 20);
    const std::string advice = "lower the request for " + resource + " from " +
                               amount_text(resource, shortage.wanted) + " to " +
                               amount_text(resource, shortage.free);
    const double cost = 2 - static_cast<double>(shortage.free) / static_cast<double>(shortage.wanted);
    const api::Quantity overhead =
        api::Quantity::parse(at(misfit.pod, "spec.overhead").get_string(resource)).value_or(api::Quantity());
    for (std::int64_t* amount : {&shortage.free, &shortage.wanted})
      *amount -= resource == "cpu" ? overhead.milli_value() : overhead.value();
    if (shortage.free <= 0) return std::nullopt;
    const auto change = [shortage](Value& spec) {
      shrink(spec, shortage);
      for_each_container(spec, [&](Value& container) { shrink(container, shortage); });
    };
    return Remedy{.advice = advice, .change_spec = change, .cost = cost};
  }
  return std::nullopt;
}

std::optional<Remedy> tolerate(const Misfit& misfit) {
  std::vector<Taint> taints = untolerated_taints(misfit.info, misfit.node);
  // Uncordoning removes this taint.
  if (misfit.node.unschedulable &&
      std::erase_if(taints, [](const Taint& taint) { return taint.key == kCordon; }) > 0 && taints.empty())
    return Remedy{.cost = 0};
  Strings names;
  for (const Taint& taint : taints) {
    if (taint.key.starts_with("node.kubernetes.io/") || names.size() == 10)
      return std::nullopt;  // such a node must be repaired
    names.push_back(taint_text(taint));
  }
  const auto change = [taints](Value& spec) {
    for (const Taint& taint : taints) {
      Value& added =
          spec["tolerations"].push_back(Value::object({{"key", taint.key}, {"effect", taint.effect}}));
      if (!taint.value.empty()) added.set("value", taint.value);
    }
  };
  return Remedy{.advice = "tolerate the taint " + listed(names), .change_spec = change, .cost = 1.5};
}

Remedy uncordon(const NodeInfo& node) {
  const auto change = [](NodeInfo& changed) {
    changed.unschedulable = false;
    std::erase_if(changed.taints, [](const Taint& taint) { return taint.key == kCordon; });
  };
  return {.advice = "uncordon the node " + node.name,
          .change_node = change,
          .node_command = command({"uncordon", node.name})};
}

// If the selector differs from the node's labels only by typing errors, it returns the corrected selector.
std::optional<api::Labels> without_typos(const api::Labels& selector, const api::Labels& labels) {
  api::Labels corrected;
  for (const auto& [key, value] : selector) {
    auto meant = labels.find(key);
    // A node cannot give itself most labels of Kubernetes, but it can choose one that looks similar.
    if (meant == labels.end() && !has(key, "kubernetes.io/") && !has(key, "k8s.io/"))
      meant = std::ranges::find_if(labels, [&, &k = key, &v = value](const auto& label) {
        return label.second == v && is_similar(label.first, k);
      });
    if (meant == labels.end() || (meant->second != value && !is_similar(meant->second, value)))
      return std::nullopt;
    corrected.insert(*meant);
  }
  return corrected;
}

Remedy select_instead(const api::Labels& labels, double cost) {
  Value selector = Value::object();
  for (const auto& [key, value] : labels) selector.set(key, value);
  return {.advice = "change the nodeSelector to " + labels_text(selector.as_object()),
          .change_spec = [selector](Value& spec) { spec.set("nodeSelector", selector); },
          .cost = cost};
}

Remedy drop_rule(const char* affinity) {
  const auto change = [affinity](Value& spec) {
    if (Value* rules = spec.find_path({"affinity", affinity})) rules->erase(kRequired);
  };
  return {.advice = std::string("remove the required ") + affinity, .change_spec = change, .cost = 3};
}

// Whether a change of labels or selectors could bring the pod to a node that was meant not to get it.
bool may_lack_trust(const Misfit& misfit) {
  return has(json::write(at(at(misfit.pod, "spec.affinity.nodeAffinity"), kRequired)), kTrustPrefix) ||
         std::ranges::any_of(misfit.info.node_selector, [&](const auto& wanted) {
           const auto own = misfit.node.labels.find(wanted.first);
           return has(wanted.first, kTrustPrefix) &&
                  (own == misfit.node.labels.end() || own->second != wanted.second);
         });
}

std::optional<Remedy> match_labels(const Misfit& misfit) {
  const api::Labels &labels = misfit.node.labels, &selector = misfit.info.node_selector;
  if (selector.size() > 20 || may_lack_trust(misfit)) return std::nullopt;
  if (const auto corrected = without_typos(selector, labels); corrected && *corrected != selector)
    return select_instead(*corrected, 0.5);
  api::Labels wanted = selector, own = selector, missing;
  const json::Array& terms =
      items(at(at(misfit.pod, "spec.affinity.nodeAffinity"), kRequired), "nodeSelectorTerms");
  if (!terms.empty()) {
    for (const Value& rule : items(terms[0], "matchExpressions")) {
      const std::string &key = text(rule, "key"), &op = text(rule, "operator");
      if (!labels.contains(key) && (op == "In" || op == "Exists"))
        wanted.emplace(key, items(rule, "values").empty() ? "true" : plain(items(rule, "values")[0]));
    }
  }
  // A label that the node has already says something about it, such as its zone, and is never overwritten.
  Strings words{"label", "node/" + misfit.node.name};
  for (const auto& [key, value] : wanted) {
    if (labels.contains(key)) {
      own[key] = labels.at(key);
    } else {
      missing.emplace(key, value);
      words.push_back(key + "=" + value);
    }
  }
  if (own != selector) return select_instead(own, 2.5);
  // The author of the pod chooses these labels, and those of Kubernetes change what the node does for all.
  if (std::ranges::any_of(missing, [](const auto& label) {
        return has(label.first, "kubernetes.io/") || has(label.first, "k8s.io/");
      }))
    return std::nullopt;
  if (missing.empty())
    return terms.empty() || !items(terms[0], "matchFields").empty()
               ? std::nullopt
               : std::optional(drop_rule("nodeAffinity"));
  return Remedy{
      .advice =
          "give the node " + misfit.node.name + " the label " + listed({words.begin() + 2, words.end()}),
      .change_node = [missing](NodeInfo& node) { node.labels.insert(missing.begin(), missing.end()); },
      .node_command = command(words),
      .cost = 1.2};
}

void drop_host_ports(Value& spec) {
  for_each_container(spec, [](Value& container) {
    for_each_in(container, "ports", [](Value& port) { port.erase("hostPort"); });
  });
}

void spread_if_possible(Value& spec) {
  for_each_in(spec, "topologySpreadConstraints", [](Value& constraint) {
    constraint.set("whenUnsatisfiable", "ScheduleAnyway");
    constraint.erase("minDomains");
  });
}

Remedy use_claim(const std::string& missing, const std::string& existing) {
  const auto change = [missing, existing](Value& spec) {
    for_each_in(spec, "volumes", [&](Value& volume) {
      if (text(volume, "persistentVolumeClaim.claimName") == missing)
        volume["persistentVolumeClaim"].set("claimName", existing);
    });
  };
  return {
      .advice = "use the claim " + existing + " instead of " + missing, .change_spec = change, .cost = 0.5};
}

}  // namespace

std::optional<Remedy> remedy_for(const scheduler::Objection& objection, const Misfit& misfit) {
  const std::string_view plugin = objection.plugin->name;
  if (plugin == "NodeResourcesFit")
    return request_less(misfit, between(objection.reason, "Insufficient ", " "));
  if (plugin == "TaintToleration") return tolerate(misfit);
  if (plugin == "NodeUnschedulable") return uncordon(misfit.node);
  if (plugin == "NodeAffinity") return match_labels(misfit);
  if (plugin == "NodePorts" && !at(misfit.pod, "spec").get_bool("hostNetwork"))
    return Remedy{.advice = "remove the hostPort, and reach the pod through a Service",
                  .change_spec = drop_host_ports,
                  .cost = 3};
  if (plugin == "PodTopologySpread")
    return Remedy{.advice = "set whenUnsatisfiable of the topologySpreadConstraints to ScheduleAnyway",
                  .change_spec = spread_if_possible,
                  .cost = 2.5};
  if (has(objection.reason, "match pod affinity")) return drop_rule("podAffinity");
  if (has(objection.reason, "match pod anti-affinity")) return drop_rule("podAntiAffinity");
  if (plugin == "VolumeBinding" && !misfit.similar_claim.empty())
    return use_claim(misfit.missing_claim, misfit.similar_claim);
  return std::nullopt;
}

std::vector<Shortage> shortages(const scheduler::PodInfo& pod, const NodeInfo& node) {
  api::Resources free = node.allocatable;
  free.sub(node.requested);
  std::vector<Shortage> all{{"cpu", pod.requests.cpu_milli, free.cpu_milli},
                            {"memory", pod.requests.memory_bytes, free.memory_bytes},
                            {"ephemeral-storage", pod.requests.ephemeral_bytes, free.ephemeral_bytes}};
  for (const auto& [name, amount] : pod.requests.extended) all.push_back({name, amount, free.extended[name]});
  for (Shortage& one : all) one.free = std::max<std::int64_t>(0, one.free);
  std::erase_if(all, [](const Shortage& one) { return one.wanted <= one.free; });
  return all;
}

std::string amount_text(const std::string& resource, std::int64_t amount) {
  using api::Quantity;
  if (resource == "cpu") return Quantity::from_milli(amount).to_string();
  const bool is_binary = (is_bytes(resource) || resource.starts_with("hugepages-")) && amount % 1024 == 0;
  return Quantity::from_int(amount, is_binary ? Quantity::Format::kBinarySi : Quantity::Format::kDecimalSi)
      .to_string();
}

std::string taint_text(const Taint& taint) {
  return taint.key + (taint.value.empty() ? "" : "=" + taint.value) + ":" + taint.effect;
}

std::vector<Taint> untolerated_taints(const scheduler::PodInfo& pod, const NodeInfo& node) {
  std::vector<Taint> taints;
  for (const Taint& taint : node.taints) {
    if (taint.effect != "PreferNoSchedule" && !pod.tolerations.tolerate(taint)) taints.push_back(taint);
  }
  return taints;
}

}  // namespace coxswain::why
