#include "libs/registry/authorization/controller_access.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include "libs/api/rules/followed_config.h"
#include "libs/api/rules/join_token.h"
#include "libs/common/base/utf8.h"

namespace coxswain::registry {
namespace {

// The names that lead to a field. The last ones may be empty.
using Path = std::array<std::string_view, 5>;

// A field that a controller patches, with everything below it.
struct Field {
  std::string_view group, resource, subresource;
  Path path;
  std::string_view secret_type = {};  // "": any object of the kind
};

// The uid and the resourceVersion are preconditions.
constexpr Path kOfEveryKind[] = {{"metadata", "ownerReferences"},
                                 {"metadata", "finalizers"},
                                 {"metadata", "$deleteFromPrimitiveList/finalizers"},
                                 {"metadata", "uid"},
                                 {"metadata", "resourceVersion"}};

constexpr std::string_view kAccountToken = "kubernetes.io/service-account-token";
constexpr std::string_view kJoinToken = "bootstrap.kubernetes.io/token";
constexpr Path kFollowed = {"metadata", "annotations", api::kFollowedConfig};
constexpr Path kRollout = {"spec", "template", "metadata", "annotations", api::kConfigChangedAt};

// What the role lets the controller-manager `update` needs no line here (kinds/rbac/default_roles.cc).
constexpr Field kFields[] = {
    {"", "events", "", {"count"}},
    {"", "events", "", {"lastTimestamp"}},
    {"", "events", "", {"message"}},
    {"", "namespaces", "status", {"status"}},
    {"", "nodes", "", {"spec", "podCIDR"}},
    {"", "nodes", "", {"spec", "podCIDRs"}},
    {"", "nodes", "", {"spec", "taints"}},
    {"", "nodes", "status", {"status", "conditions"}},
    {"", "persistentvolumeclaims", "", {"metadata", "annotations"}},
    {"", "persistentvolumeclaims", "", {"spec", "volumeName"}},
    {"", "persistentvolumeclaims", "status", {"status"}},
    {"", "persistentvolumes", "", {"metadata", "annotations"}},
    {"", "persistentvolumes", "", {"metadata", "labels"}},
    {"", "persistentvolumes", "", {"spec", "claimRef"}},
    {"", "persistentvolumes", "status", {"status"}},
    {"", "pods", "", {"metadata", "labels"}},
    {"", "pods", "status", {"status", "conditions"}},
    {"", "pods", "status", {"status", "phase"}},
    {"", "replicationcontrollers", "status", {"status"}},
    // The annotation with the name of the account is left out, because it decides which token is issued.
    {"", "secrets", "", {"metadata", "annotations", "kubernetes.io/service-account.uid"}, kAccountToken},
    {"", "secrets", "", {"data"}, kAccountToken},
    {"", "secrets", "", {"metadata", "annotations", api::kNodesLeftAnnotation}, kJoinToken},
    {"", "secrets", "", {"metadata", "annotations", api::kLastNodeAnnotation}, kJoinToken},
    {"apps", "controllerrevisions", "", {"revision"}},
    {"apps", "daemonsets", "", kFollowed},
    {"apps", "daemonsets", "", kRollout},
    {"apps", "daemonsets", "status", {"status"}},
    {"apps", "deployments", "", kFollowed},
    {"apps", "deployments", "", kRollout},
    {"apps", "replicasets", "", {"metadata", "annotations"}},
    {"apps", "replicasets", "", {"spec", "minReadySeconds"}},
    {"apps", "replicasets", "", {"spec", "replicas"}},
    {"apps", "replicasets", "status", {"status"}},
    {"apps", "statefulsets", "", kFollowed},
    {"apps", "statefulsets", "", kRollout},
    {"apps", "statefulsets", "status", {"status"}},
    {"autoscaling", "horizontalpodautoscalers", "status", {"status"}},
    {"networking.k8s.io", "servicecidrs", "status", {"status"}},
    {"rbac.authorization.k8s.io", "clusterroles", "", {"rules"}},  // see admission/role_escalation.cc
};

// `allowed` has the paths whose first `depth` names lead to `part`. Above an allowed field, a patch must
// have plain objects: null, or a directive such as `$patch`, would remove other fields.
std::optional<std::string> first_other_field(const json::Value& part, const std::vector<const Path*>& allowed,
                                             std::size_t depth) {
  const auto ends_here = [&](const Path* path) { return depth == path->size() || (*path)[depth].empty(); };
  if (std::ranges::any_of(allowed, ends_here)) return std::nullopt;
  if (allowed.empty() || !part.is_object()) return "";
  for (const auto& [name, value] : part.as_object()) {
    std::vector<const Path*> below;
    for (const Path* path : allowed)
      if ((*path)[depth] == std::string_view(name)) below.push_back(path);
    if (const std::optional<std::string> rest = first_other_field(value, below, depth + 1))
      return std::string(utf8_start(name, 256)) + (rest->empty() ? "" : "." + *rest);
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> field_beyond_controllers(const Access& access, const json::Value& stored,
                                                    const json::Value& patch) {
  std::vector<const Path*> allowed;
  for (const Path& path : kOfEveryKind) allowed.push_back(&path);
  for (const Field& field : kFields) {
    if (field.resource == access.resource && field.group == access.group &&
        field.subresource == access.subresource &&
        (field.secret_type.empty() || field.secret_type == stored.get_string("type")))
      allowed.push_back(&field.path);
  }
  return first_other_field(patch, allowed, 0);
}

}  // namespace coxswain::registry
