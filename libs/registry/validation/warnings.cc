// Warns about pod settings that are valid but probably mistakes.
#include <cstring>
#include <map>

#include "libs/api/meta/quantity.h"
#include "libs/registry/validation/pod_parts.h"

namespace coxswain::registry {
namespace {

using Warnings = std::vector<std::string>;
constexpr std::size_t kMostWarnings = 100;  // only the first ones are sent

void warn_of_variables(const json::Value& container, const std::string& path, Warnings& out) {
  std::set<std::string> seen;
  std::size_t index = 0;
  for (const json::Value& variable : list_at(container, "env")) {
    const std::string at = indexed(path + ".env", index++);
    const std::string name = variable.get_string("name");
    if (name.empty() || seen.insert(name).second) continue;
    const std::string value = variable.get_string("value"), reference = "$(" + name + ")";
    if (value != reference &&
        ::memmem(value.data(), value.size(), reference.data(), reference.size()) != nullptr)
      continue;  // it extends the earlier value
    out.push_back(at + ": hides previous definition of \"" + name +
                  "\", which may be dropped when using apply");
  }
}

void warn_of_ports(const json::Value& container, const std::string& path, Warnings& out) {
  std::map<std::string, std::string> seen;  // the first field path of each port
  std::size_t index = 0;
  for (const json::Value& port : list_at(container, "ports")) {
    const std::string at = indexed(path + ".ports", index++);
    const std::string key = port.get_string("protocol") + "/" + port.get_string("hostIP") + "/" +
                            std::to_string(port.get_int("hostPort")) + "/" +
                            std::to_string(port.get_int("containerPort"));
    const auto [first, fresh] = seen.emplace(key, at);
    if (!fresh) out.push_back(at + ": duplicate port definition with " + first->second);
  }
}

// `first_paths` has the first field path of each name in the pod.
void warn_of_port_names(const json::Value& container, const std::string& path,
                        std::map<std::string, std::string>& first_paths, Warnings& out) {
  std::size_t index = 0;
  for (const json::Value& port : list_at(container, "ports")) {
    if (out.size() >= kMostWarnings) return;
    const std::string at = indexed(path + ".ports", index++), name = port.get_string("name");
    if (name.empty()) continue;
    const auto [first, fresh] = first_paths.emplace(name, at);
    if (fresh) continue;
    out.push_back(at + ": duplicate port name \"" + name + "\" with " + first->second +
                  ", services and probes that select ports by name will use " + first->second);
  }
}

// `memory: 100m` is a tenth of a byte, and usually a typo for `100M`.
void warn_of_fractions(const json::Value& container, const std::string& path, Warnings& out) {
  for (const char* side : {"limits", "requests"}) {
    for (const char* name : {"memory", "ephemeral-storage"}) {
      const json::Value* text = container.find_path({"resources", side, name});
      if (text == nullptr || !text->is_string() || !text->as_string().ends_with('m')) continue;
      const Result<api::Quantity> bytes = api::Quantity::parse(text->as_string());
      if (!bytes.ok() || bytes->milli_value() % 1000 == 0) continue;
      out.push_back(keyed(path + ".resources." + side, name) + ": fractional byte value \"" +
                    bytes->to_string() + "\" is invalid, must be an integer");
    }
  }
}

// Returns why a label of nodes should no longer be used, or "".
std::string deprecation_of_label(std::string_view label) {
  struct Replacement {
    const char *label, *since, *successor;
  };
  static constexpr Replacement kReplacements[] = {
      {"beta.kubernetes.io/arch", "v1.14", "kubernetes.io/arch"},
      {"beta.kubernetes.io/os", "v1.14", "kubernetes.io/os"},
      {"beta.kubernetes.io/instance-type", "v1.17", "node.kubernetes.io/instance-type"},
      {"failure-domain.beta.kubernetes.io/region", "v1.17", "topology.kubernetes.io/region"},
      {"failure-domain.beta.kubernetes.io/zone", "v1.17", "topology.kubernetes.io/zone"},
      {"node-role.kubernetes.io/master", nullptr, "node-role.kubernetes.io/control-plane"}};
  for (const Replacement& each : kReplacements) {
    if (label != each.label) continue;
    const std::string since =
        each.since == nullptr ? "" : std::string("deprecated since ") + each.since + "; ";
    return since + "use \"" + each.successor + "\" instead";
  }
  return {};
}

// Calls `warn` with each item of a list and its field path, until there are enough warnings.
template <typename Warn>
void for_items(const json::Value* holder, const std::string& path, const char* list, Warnings& out,
               Warn warn) {
  if (holder == nullptr) return;
  std::size_t index = 0;
  for (const json::Value& item : list_at(*holder, list)) {
    if (out.size() < kMostWarnings) warn(item, indexed(path + "." + list, index++));
  }
}

void warn_of_label_field(const json::Value& holder, const std::string& path, const char* field,
                         Warnings& out) {
  const std::string label = holder.get_string(field), why = deprecation_of_label(label);
  if (!why.empty()) out.push_back(path + "." + field + ": " + label + " is " + why);
}

void warn_of_null_selector(const json::Value* holder, const std::string& path, Warnings& out) {
  if (holder != nullptr && object_at(*holder, "labelSelector") == nullptr)
    out.push_back(path + ".labelSelector: a null labelSelector results in matching no pod");
}

void warn_of_placement(const json::Value& spec, const std::string& path, Warnings& out) {
  constexpr const char* kRequired = "requiredDuringSchedulingIgnoredDuringExecution";
  constexpr const char* kPreferred = "preferredDuringSchedulingIgnoredDuringExecution";
  if (const json::Value* selector = object_at(spec, "nodeSelector")) {
    for (const json::Member& label : selector->as_object()) {
      if (const std::string why = deprecation_of_label(label.first); !why.empty())
        out.push_back(keyed(path + ".nodeSelector", label.first) + ": " + why);
    }
  }
  for_items(&spec, path, "topologySpreadConstraints", out,
            [&](const json::Value& rule, const std::string& at) {
              warn_of_label_field(rule, at, "topologyKey", out);
              warn_of_null_selector(&rule, at, out);
            });
  const json::Value* affinity = object_at(spec, "affinity");
  if (affinity == nullptr) return;
  const auto node_term = [&](const json::Value* term, const std::string& at) {
    for_items(term, at, "matchExpressions", out,
              [&](const json::Value& expression, const std::string& where) {
                warn_of_label_field(expression, where, "key", out);
              });
  };
  const std::string nodes = path + ".affinity.nodeAffinity";
  for_items(affinity->find_path({"nodeAffinity", kRequired}), nodes + "." + kRequired, "nodeSelectorTerms",
            out, [&](const json::Value& term, const std::string& at) { node_term(&term, at); });
  for_items(affinity->find("nodeAffinity"), nodes, kPreferred, out,
            [&](const json::Value& term, const std::string& at) {
              node_term(term.find("preference"), at + ".preference");
            });
  for (const char* name : {"podAffinity", "podAntiAffinity"}) {
    for_items(affinity->find(name), path + ".affinity." + name, kRequired, out,
              [&](const json::Value& term, const std::string& at) { warn_of_null_selector(&term, at, out); });
    for_items(affinity->find(name), path + ".affinity." + name, kPreferred, out,
              [&](const json::Value& term, const std::string& at) {
                warn_of_null_selector(term.find("podAffinityTerm"), at + ".podAffinityTerm", out);
              });
  }
}

void warn_of_volumes(const json::Value& spec, const std::string& path, Warnings& out) {
  static constexpr std::pair<const char*, const char*> kRemoved[] = {
      {"gitRepo", "v1.11, and disabled by default in v1.33+"},
      {"glusterfs", "v1.25, non-functional in v1.26+"},
      {"cephfs", "v1.28, non-functional in v1.31+"},
      {"rbd", "v1.28, non-functional in v1.31+"}};
  for_items(&spec, path, "volumes", out, [&](const json::Value& volume, const std::string& at) {
    for (const auto& [source, when] : kRemoved) {
      if (object_at(volume, source) != nullptr) out.push_back(at + "." + source + ": deprecated in " + when);
    }
  });
}

void warn_of_duplicates(const json::Value& spec, const std::string& path, const char* list, const char* field,
                        Warnings& out) {
  std::set<std::string> seen;
  for_items(&spec, path, list, out, [&](const json::Value& item, const std::string& at) {
    const std::string value = item.get_string(field);
    if (!seen.insert(value).second)
      out.push_back(at + "." + field + ": duplicate " + field + " \"" + value + "\"");
  });
}

}  // namespace

void pod_spec_warnings(const json::Value& spec, const std::string& path, Warnings& out) {
  warn_of_placement(spec, path, out);
  warn_of_volumes(spec, path, out);
  warn_of_duplicates(spec, path, "hostAliases", "ip", out);
  warn_of_duplicates(spec, path, "imagePullSecrets", "name", out);
  std::map<std::string, std::string> port_names;
  for (const char* list : {"initContainers", "containers"}) {
    std::size_t index = 0;
    for (const json::Value& container : list_at(spec, list)) {
      const std::string at = indexed(path + "." + list, index++);
      if (out.size() < kMostWarnings) warn_of_fractions(container, at, out);
      warn_of_variables(container, at, out);
      warn_of_ports(container, at, out);
      warn_of_port_names(container, at, port_names, out);
    }
  }
  const std::optional<std::int64_t> grace = int_at(spec, "terminationGracePeriodSeconds");
  if (grace && *grace < 0) {
    out.push_back(path +
                  ".terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be "
                  "treated as 1");
  }
}

}  // namespace coxswain::registry
