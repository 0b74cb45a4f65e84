// The fields in which one object names another. They are exactly those that kustomize knows, and those of
// `configurations`.
#include <map>
#include <set>

#include "cli/kustomize/steps.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::kustomize {
namespace {

struct Reference {
  std::string_view kind;     // of the object that is named
  std::string_view holders;  // the kinds that have the fields
  std::string_view paths;    // "~" is the pod's spec
};

constexpr char kWithData[] = "Pod PodTemplate Deployment ReplicaSet DaemonSet StatefulSet Job CronJob";
constexpr char kWithPods[] = "Pod Deployment ReplicationController DaemonSet StatefulSet Job CronJob";

constexpr Reference kReferences[] = {
    {"Deployment", "HorizontalPodAutoscaler", "spec/scaleTargetRef/name"},
    {"ReplicationController", "HorizontalPodAutoscaler", "spec/scaleTargetRef/name"},
    {"ReplicaSet", "HorizontalPodAutoscaler", "spec/scaleTargetRef/name"},
    {"StatefulSet", "HorizontalPodAutoscaler", "spec/scaleTargetRef/name"},
    {"ConfigMap", kWithData,
     "~/volumes/configMap/name ~/volumes/projected/sources/configMap/name "
     "~/containers/env/valueFrom/configMapKeyRef/name ~/containers/envFrom/configMapRef/name "
     "~/initContainers/env/valueFrom/configMapKeyRef/name ~/initContainers/envFrom/configMapRef/name"},
    {"ConfigMap", "Role ClusterRole", "rules/resourceNames"},
    {"ConfigMap", "Node", "spec/configSource/configMap"},
    {"ConfigMap", "Ingress", "metadata/annotations/nginx.ingress.kubernetes.io\\/fastcgi-params-configmap"},
    {"Secret", kWithData,
     "~/volumes/secret/secretName ~/volumes/projected/sources/secret/name ~/imagePullSecrets/name "
     "~/containers/env/valueFrom/secretKeyRef/name ~/containers/envFrom/secretRef/name "
     "~/initContainers/env/valueFrom/secretKeyRef/name ~/initContainers/envFrom/secretRef/name"},
    {"Secret", "Ingress",
     "spec/tls/secretName metadata/annotations/ingress.kubernetes.io\\/auth-secret "
     "metadata/annotations/nginx.ingress.kubernetes.io\\/auth-secret "
     "metadata/annotations/nginx.ingress.kubernetes.io\\/auth-tls-secret"},
    {"Secret", "ServiceAccount", "imagePullSecrets/name"},
    {"Secret", "StorageClass",
     "parameters/secretName parameters/adminSecretName parameters/userSecretName parameters/secretRef"},
    {"Secret", "Role ClusterRole", "rules/resourceNames"},
    {"Secret", "Service", "~/containers/env/valueFrom/secretKeyRef/name"},  // of Knative
    {"Secret", "PersistentVolume", "spec/azureFile/secretName"},
    {"Service", "StatefulSet", "spec/serviceName"},
    {"Service", "Ingress",
     "spec/rules/http/paths/backend/service/name spec/defaultBackend/service/name "
     "spec/rules/http/paths/backend/serviceName spec/backend/serviceName"},
    {"Service", "APIService", "spec/service/name"},
    {"Service", "ValidatingWebhookConfiguration MutatingWebhookConfiguration",
     "webhooks/clientConfig/service"},
    {"Role", "RoleBinding", "roleRef/name"},
    {"ClusterRole", "RoleBinding ClusterRoleBinding", "roleRef/name"},
    {"ServiceAccount", "RoleBinding ClusterRoleBinding", "subjects"},
    {"ServiceAccount", kWithPods, "~/serviceAccountName"},
    {"PersistentVolumeClaim", kWithPods, "~/volumes/persistentVolumeClaim/claimName"},
    {"PersistentVolume", "PersistentVolumeClaim", "spec/volumeName"},
    {"PersistentVolume", "ClusterRole", "rules/resourceNames"},
    {"StorageClass", "PersistentVolume PersistentVolumeClaim", "spec/storageClassName"},
    {"StorageClass", "StatefulSet", "spec/volumeClaimTemplates/spec/storageClassName"},
    {"PriorityClass", kWithPods, "~/priorityClassName"},
    {"ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding", "spec/policyName"},
};

using Candidates = std::vector<const Resource*>;
using ByFormerName = std::map<std::pair<std::string, std::string>, Candidates>;  // by kind and name

// Whether the outermost kustomizations of both objects have added the same texts to their names.
bool end_alike(const std::vector<std::string>& a, const std::vector<std::string>& b, bool empty_fits) {
  if (a.empty() || b.empty()) return empty_fits || a == b;
  return std::equal(a.rbegin(), a.rbegin() + std::min(a.size(), b.size()), b.rbegin());
}

// Whether `holder` can mean this object with `field`, which is a name, or a map with a name and a namespace.
bool is_in_reach(const Resource& candidate, const Resource& holder, const Value& field) {
  const std::string ns = candidate.id().ns;
  const std::string own = holder.id().ns;
  const std::string named = field.get_string("namespace");
  if (!named.empty() && named != ns && named != candidate.former[0].ns) return false;
  return ns.empty() || own.empty() || ns == own || (ns == named && candidate.id().kind == "ServiceAccount");
}

// The state of the search through one object.
struct RenameSearch {
  const Kustomization& k;
  const ByFormerName& renamed;
  const Resource& resource;
  std::set<const Value*> followed = {};  // a new name may be the former name of another object
};

// `target` has the kind of the object that is named, and may have its group and version.
Result<void> follow(RenameSearch& search, const Value& target, Value& field) {
  const Resource& holder = search.resource;
  const std::string kind = target.get_string("kind");
  if (field.is_array())
    for (Value& item : field.as_array()) COX_RETURN_IF_ERROR(follow(search, target, item));
  const Value* place = field.is_object() ? field.find("name") : &field;
  if (place == nullptr || !place->is_string() || search.followed.contains(place)) return {};
  const std::string name = place->as_string();
  const auto found = search.renamed.find({kind, name});
  if (found == search.renamed.end() || (kind == "ServiceAccount" && field.get_string("kind", kind) != kind))
    return {};
  Candidates candidates = found->second;
  std::erase_if(candidates, [&](const Resource* r) {
    return !names_kind(target, r->former[0]) || !is_in_reach(*r, holder, field);
  });
  // A base that is used twice gives two objects of the same former name.
  for (const bool empty_fits : {true, false}) {
    if (candidates.size() < 2) break;
    std::erase_if(candidates, [&](const Resource* r) {
      return !end_alike(r->prefixes, holder.prefixes, empty_fits) ||
             !end_alike(r->suffixes, holder.suffixes, empty_fits);
    });
  }
  if (candidates.empty()) return {};
  const Id id = candidates[0]->id();
  for (const Resource* other : candidates) {
    if (other->id().name == id.name && (field.is_string() || other->id().ns == id.ns)) continue;
    return wrong(holder.id().text() + " names \"" + name + "\", which may be " + id.text() + " or " +
                 other->id().text() + ": rename one of them");
  }
  const std::string ns = candidates[0]->object.get_string_path({"metadata", "namespace"});
  if (field.is_object() && !ns.empty()) field.set("namespace", ns);
  Value& renamed = (field.is_string() ? field : field["name"]) = id.name;
  search.followed.insert(&renamed);
  return search.k.pay_for(id.name + ns);
}

}  // namespace

const char* pod_spec_of(const std::string& kind) {
  return kind == "Pod"           ? "spec"
         : kind == "PodTemplate" ? "template/spec"
         : kind == "CronJob"     ? "spec/jobTemplate/spec/template/spec"
                                 : "spec/template/spec";
}

Result<void> follow_renames(const Kustomization& k, Resources& resources) {
  ByFormerName renamed;
  for (const Resource& resource : resources) {
    for (const Id& id : resource.former) {
      Candidates& candidates = renamed[{id.kind, id.name}];
      if (candidates.empty() || candidates.back() != &resource) candidates.push_back(&resource);
    }
  }
  Result<void> result;
  for (Resource& holder : resources) {
    const std::string kind = holder.id().kind;
    RenameSearch search{k, renamed, holder};
    for (const Reference& reference : kReferences) {
      if (!is_one_of(kind, reference.holders)) continue;
      for (std::string path : split(reference.paths, ' ')) {
        if (path[0] == '~') path.replace(0, 1, pod_spec_of(kind));
        if (path == "roleRef/name" && holder.object.get_string_path({"roleRef", "kind"}) != reference.kind)
          continue;
        visit(holder.object, path, false, [&](Value& field) {
          if (result.ok()) result = follow(search, Value::object({{"kind", reference.kind}}), field);
        });
      }
    }
    for (const Value& target : json::list_at(k.configuration, "nameReference")) {
      if (target.get_string("kind").empty())
        return wrong("each `nameReference` of `configurations` needs a kind");
      visit_specs(holder, json::list_at(target, "fieldSpecs"), [&](Value& field) {
        if (result.ok()) result = follow(search, target, field);
      });
    }
  }
  return result;
}

}  // namespace coxswain::cli::kustomize
