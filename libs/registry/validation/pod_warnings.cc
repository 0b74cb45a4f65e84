// Warns about pod settings that are valid but probably mistakes.
#include <cstring>
#include <map>

#include "libs/common/base/utf8.h"
#include "libs/registry/validation/pod_annotations.h"
#include "libs/registry/validation/pod_parts.h"
#include "libs/registry/validation/warnings.h"

namespace coxswain::registry {
namespace {

// The pod is not validated yet, so these limit the comparisons of ports and paths, and the size of a warning.
constexpr std::size_t kMostCompared = 32, kMostQuotedBytes = 256;

std::string quoted_start(std::string_view text) {
  return json::write(utf8_repaired(text.substr(0, kMostQuotedBytes)));
}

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
    out.push_back(at + ": hides previous definition of " + quoted_start(name) +
                  ", which may be dropped when using apply");
  }
}

struct DeclaredPort {
  std::string path, host_ip;
  std::int64_t host_port;
};
using DeclaredPorts = std::map<std::pair<std::string, std::int64_t>, std::vector<DeclaredPort>>;

// Returns how two declarations of one container port conflict, or null.
const char* conflict_of(const DeclaredPort& one, const DeclaredPort& other) {
  if (one.host_ip == other.host_ip && one.host_port == other.host_port) return "duplicate";
  if (one.host_port == 0 || other.host_port == 0) return "overlapping";
  return one.host_port == other.host_port && one.host_ip.empty() != other.host_ip.empty()
             ? "dangerously ambiguous"
             : nullptr;
}

void warn_of_ports(const json::Value& container, const std::string& path, DeclaredPorts& declared,
                   Warnings& out) {
  for_items(&container, path, "ports", out, [&](const json::Value& port, const std::string& at) {
    const DeclaredPort own{at, port.get_string("hostIP"), port.get_int("hostPort")};
    if (!own.host_ip.empty() && own.host_port == 0) out.push_back(at + ": hostIP set without hostPort");
    auto& others = declared[{port.get_string("protocol"), port.get_int("containerPort")}];
    for (const DeclaredPort& other : others) {
      if (const char* conflict = conflict_of(own, other))
        out.push_back(at + ": " + conflict + " port definition with " + other.path);
    }
    if (others.size() < kMostCompared) others.push_back(own);
  });
}

// `first_paths` has the first field path of each name in the pod.
void warn_of_port_names(const json::Value& container, const std::string& path,
                        std::map<std::string, std::string>& first_paths, Warnings& out) {
  std::size_t index = 0;
  for (const json::Value& port : list_at(container, "ports")) {
    if (out.size() >= kEnoughWarnings) return;
    const std::string at = indexed(path + ".ports", index++), name = port.get_string("name");
    if (name.empty()) continue;
    const auto [first, fresh] = first_paths.emplace(name, at);
    if (fresh) continue;
    out.push_back(at + ": duplicate port name \"" + name + "\" with " + first->second +
                  ", services and probes that select ports by name will use " + first->second);
  }
}

void warn_of_fractions(const json::Value* resources, const std::string& path, const char* member,
                       Warnings& out) {
  const json::Value* list = resources == nullptr ? nullptr : resources->find(member);
  if (list == nullptr || out.size() >= kEnoughWarnings) return;
  for (const char* name : {"memory", "ephemeral-storage"}) {
    if (const json::Value* bytes = list->find(name);
        bytes != nullptr && bytes->is_string() && bytes->as_string().ends_with('m'))
      warn_of_fraction(bytes, keyed(path + "." + member, name), out);
  }
}

void warn_of_null_selector(const json::Value* holder, const std::string& path, Warnings& out) {
  if (holder != nullptr && object_at(*holder, "labelSelector") == nullptr)
    out.push_back(path + ".labelSelector: a null labelSelector results in matching no pod");
}

// In a required term, such a value is an error.
void warn_of_label_values(const json::Value* term, const std::string& path, Warnings& out) {
  for_items(term, path, "matchExpressions", out, [&](const json::Value& expression, const std::string& at) {
    for_items(&expression, at, "values", out, [&](const json::Value& value, const std::string& place) {
      if (!value.is_string()) return;
      const std::string text = utf8_repaired(value.as_string().substr(0, kMostQuotedBytes));
      for (const std::string& why : api::check_label_value(text))
        out.push_back(place + ": " + text + " is invalid, " + why);
    });
  });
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
  const std::string nodes = path + ".affinity.nodeAffinity";
  for_items(affinity->find_path({"nodeAffinity", kRequired}), nodes + "." + kRequired, "nodeSelectorTerms",
            out, [&](const json::Value& term, const std::string& at) { warn_of_node_term(&term, at, out); });
  for_items(affinity->find("nodeAffinity"), nodes, kPreferred, out,
            [&](const json::Value& term, const std::string& at) {
              warn_of_node_term(term.find("preference"), at + ".preference", out);
              warn_of_label_values(term.find("preference"), at + ".preference", out);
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

// Finds files of one volume that have the same path, or of which one is inside the other.
class OverlappingPaths {
 public:
  OverlappingPaths(std::string volume, Warnings& out) : volume_(std::move(volume)), out_(out) {}
  void add_items(const json::Value& holder, const std::string& source) {
    for (const json::Value& item : list_at(holder, "items")) add(item.get_string("path"), source);
  }
  void add(std::string path, const std::string& source) {
    path.erase(path.find_last_not_of('/') + 1);
    if (path.empty() || out_.size() >= kEnoughWarnings) return;
    std::string shown = quoted_start(path) + (source.empty() ? "" : " (" + source + ")");
    path += '/';
    for (const auto& [other, other_shown] : files_) {
      if (path.starts_with(other) || other.starts_with(path))
        out_.push_back(volume_ + ": overlapping paths: " + shown + " with " + other_shown);
    }
    if (files_.size() < kMostCompared) files_.emplace_back(std::move(path), std::move(shown));
  }

 private:
  const std::string volume_;
  Warnings& out_;
  std::vector<std::pair<std::string, std::string>> files_;  // the path with a slash, and its text in warnings
};

// Calls `visit` with each member of a volume or of a projection that has `items`, and with its description.
template <typename Visit>
void for_sources_with_items(const json::Value& holder, const char* name_of_secret, Visit visit) {
  const auto has_items = [&](const char* member) {
    return !json::list_at_path(holder, {member, "items"}).empty();
  };
  if (has_items("configMap"))
    visit(*holder.find("configMap"),
          "ConfigMap " + quoted_start(holder.get_string_path({"configMap", "name"})));
  if (has_items("secret"))
    visit(*holder.find("secret"),
          "Secret " + quoted_start(holder.get_string_path({"secret", name_of_secret})));
  if (has_items("downwardAPI")) visit(*holder.find("downwardAPI"), "DownwardAPI");
}

void warn_of_volume(const json::Value& volume, const std::string& path, Warnings& out) {
  warn_of_volume_source(volume, path, out);
  if (const json::Value* claim = volume.find_path({"ephemeral", "volumeClaimTemplate", "spec"}))
    warn_of_claim_spec(claim, path + ".ephemeral.volumeClaimTemplate.spec", out);
  const std::string name = "volume " + quoted_start(volume.get_string("name"));
  for_sources_with_items(volume, "secretName",
                         [&](const json::Value& source, const std::string& description) {
                           OverlappingPaths(name + " (" + description + ")", out).add_items(source, "");
                         });
  OverlappingPaths projected(name + " (Projected)", out);
  for (const json::Value& source : json::list_at_path(volume, {"projected", "sources"})) {
    if (source.is_object() && source.as_object().empty() && out.size() < kEnoughWarnings)
      out.push_back(name + " (Projected) has no sources provided");
    for_sources_with_items(source, "name", [&](const json::Value& holder, const std::string& description) {
      projected.add_items(holder, description);
    });
    projected.add(source.get_string_path({"serviceAccountToken", "path"}), "ServiceAccountToken");
  }
}

void warn_of_annotations(const json::Value& pod, const json::Value& spec, const std::string& prefix,
                         Warnings& out) {
  constexpr const char* kOfSysctls = R"(non-functional in v1.11+; use the "sysctls" field instead)";
  constexpr const char* kOfSeccomp = R"(non-functional in v1.27+; use the "seccompProfile" field instead)";
  if (pod.find_path({"metadata", "annotations"}) == nullptr) return;
  warn_of_annotation(pod, prefix, "scheduler.alpha.kubernetes.io/critical-pod",
                     R"(non-functional in v1.16+; use the "priorityClassName" field instead)", out);
  warn_of_annotation(pod, prefix, "security.alpha.kubernetes.io/sysctls", kOfSysctls, out);
  warn_of_annotation(pod, prefix, "security.alpha.kubernetes.io/unsafe-sysctls", kOfSysctls, out);
  if (own_profile(spec, "seccompProfile") == nullptr)
    warn_of_annotation(pod, prefix, kPodSeccompAnnotation, kOfSeccomp, out);
  auto seccomp = annotations_by_container(pod, kSeccompAnnotation),
       app_armor = annotations_by_container(pod, kAppArmorAnnotation);
  const json::Value* of_pod = own_profile(spec, "appArmorProfile");
  for (const char* list : {"initContainers", "containers"}) {
    for (const json::Value& container : list_at(spec, list)) {
      if (out.size() >= kEnoughWarnings || (seccomp.empty() && app_armor.empty())) return;
      const std::string name = container.get_string("name");
      if (seccomp.erase(name) != 0 && own_profile(container, "seccompProfile") == nullptr)
        warn_of_annotation(pod, prefix, std::string(kSeccompAnnotation) + name, kOfSeccomp, out);
      // A pod gets this warning when its annotation is copied into the field.
      const auto found = app_armor.extract(name);
      if (found && !prefix.empty() && own_profile(container, "appArmorProfile") == nullptr &&
          (of_pod == nullptr || *of_pod != app_armor_field_of(found.mapped())))
        warn_of_annotation(pod, prefix, std::string(kAppArmorAnnotation) + name,
                           R"(deprecated since v1.30; use the "appArmorProfile" field instead)", out);
    }
  }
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

void pod_warnings(const json::Value& pod, const std::string& prefix, Warnings& out) {
  if (pod.find("spec") == nullptr) return;
  const json::Value& spec = *pod.find("spec");
  const std::string path = prefix + "spec";
  warn_of_placement(spec, path, out);
  warn_of_annotations(pod, spec, prefix, out);
  for_items(&spec, path, "volumes", out,
            [&](const json::Value& volume, const std::string& at) { warn_of_volume(volume, at, out); });
  warn_of_duplicates(spec, path, "hostAliases", "ip", out);
  warn_of_duplicates(spec, path, "imagePullSecrets", "name", out);
  for_items(&spec, path, "imagePullSecrets", out, [&](const json::Value& secret, const std::string& at) {
    if (secret.get_string("name").empty()) out.push_back(at + R"(.name: invalid empty name "")");
  });
  warn_of_fractions(&spec, path, "overhead", out);
  std::map<std::string, std::string> port_names;
  DeclaredPorts ports;
  for (const char* list : {"initContainers", "containers"}) {
    std::size_t index = 0;
    for (const json::Value& container : list_at(spec, list)) {
      const std::string at = indexed(path + "." + list, index++);
      for (const char* side : {"limits", "requests"})
        warn_of_fractions(container.find("resources"), at + ".resources", side, out);
      warn_of_variables(container, at, out);
      warn_of_ports(container, at, ports, out);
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
