#include "libs/registry/validation/warnings.h"

#include "libs/api/meta/quantity.h"

namespace coxswain::registry {

namespace {

struct RenamedLabel {
  std::string_view before, now, since;
};
constexpr RenamedLabel kRenamedLabels[] = {
    {"beta.kubernetes.io/arch", "kubernetes.io/arch", "v1.14"},
    {"beta.kubernetes.io/os", "kubernetes.io/os", "v1.14"},
    {"beta.kubernetes.io/instance-type", "node.kubernetes.io/instance-type", "v1.17"},
    {"failure-domain.beta.kubernetes.io/region", "topology.kubernetes.io/region", "v1.17"},
    {"failure-domain.beta.kubernetes.io/zone", "topology.kubernetes.io/zone", "v1.17"}};

}  // namespace

std::string_view successor_of_label(std::string_view label) {
  for (const RenamedLabel& renamed : kRenamedLabels) {
    if (label == renamed.before) return renamed.now;
  }
  return label;
}

std::string deprecation_of_label(std::string_view label) {
  for (const auto& [before, now, since] : kRenamedLabels) {
    if (label == before)
      return "deprecated since " + std::string(since) + "; use \"" + std::string(now) + "\" instead";
  }
  if (label == "app.kubernetes.io/created-by") return "deprecated since v1.9";
  if (label == "scheduler.alpha.kubernetes.io/preferAvoidPods")
    return "deprecated since v1.22; use Taints and Tolerations instead";
  if (label == "node-role.kubernetes.io/master")
    return R"(use "node-role.kubernetes.io/control-plane" instead)";
  return {};
}

void warn_of_label_field(const json::Value& holder, const std::string& path, const char* field,
                         Warnings& out) {
  const std::string label = holder.get_string(field), why = deprecation_of_label(label);
  if (!why.empty()) out.push_back(path + "." + field + ": " + label + " is " + why);
}

void warn_of_node_term(const json::Value* term, const std::string& path, Warnings& out) {
  for_items(term, path, "matchExpressions", out, [&](const json::Value& expression, const std::string& at) {
    warn_of_label_field(expression, at, "key", out);
  });
}

void warn_of_annotation(const json::Value& object, const std::string& prefix, const std::string& key,
                        const char* why, Warnings& out) {
  if (object.find_path({"metadata", "annotations", key}) != nullptr)
    out.push_back(keyed(prefix + "metadata.annotations", key) + ": " + why);
}

// `memory: 100m` is a tenth of a byte, and usually a typo for `100M`.
void warn_of_fraction(const json::Value* quantity, const std::string& path, Warnings& out) {
  if (quantity == nullptr || !quantity->is_string() || !quantity->as_string().ends_with('m')) return;
  const Result<api::Quantity> bytes = api::Quantity::parse(quantity->as_string());
  if (bytes.ok() && bytes->milli_value() % 1000 != 0)
    out.push_back(path + ": fractional byte value \"" + bytes->to_string() +
                  "\" is invalid, must be an integer");
}

void warn_of_claim_spec(const json::Value* spec, const std::string& path, Warnings& out) {
  if (spec == nullptr) return;
  for (const char* side : {"requests", "limits"})
    warn_of_fraction(spec->find_path({"resources", side, "storage"}),
                     path + ".resources." + side + "[storage]", out);
}

void warn_of_volume_source(const json::Value& holder, const std::string& path, Warnings& out) {
  struct Source {
    const char *member, *shown, *when;
  };
  static constexpr Source kRemoved[] = {
      {"gitRepo", "gitRepo", "v1.11, and disabled by default in v1.33+"},
      {"photonPersistentDisk", "photonPersistentDisk", "v1.11, non-functional in v1.16+"},
      {"scaleIO", "scaleIO", "v1.16, non-functional in v1.22+"},
      {"flocker", "flocker", "v1.22, non-functional in v1.25+"},
      {"storageos", "storageOS", "v1.22, non-functional in v1.25+"},
      {"quobyte", "quobyte", "v1.22, non-functional in v1.25+"},
      {"glusterfs", "glusterfs", "v1.25, non-functional in v1.26+"},
      {"cephfs", "cephfs", "v1.28, non-functional in v1.31+"},
      {"rbd", "rbd", "v1.28, non-functional in v1.31+"}};
  for (const Source& source : kRemoved) {
    if (object_at(holder, source.member) != nullptr)
      out.push_back(path + "." + source.shown + ": deprecated in " + source.when);
  }
}

}  // namespace coxswain::registry
