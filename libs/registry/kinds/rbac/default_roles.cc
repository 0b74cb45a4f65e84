#include "libs/registry/kinds/rbac/default_roles.h"

#include <string>
#include <string_view>
#include <utility>

#include "libs/common/base/strings.h"
#include "libs/common/pki/joining.h"

namespace coxswain::registry {
namespace {

constexpr const char* kRead = "get,list,watch";
constexpr const char* kWrite = "create,delete,deletecollection,patch,update";
constexpr const char* kReadWrite = "get,list,watch,create,delete,deletecollection,patch,update";
constexpr const char* kNewNodeRole = "system:certificates.k8s.io:certificatesigningrequests:nodeclient";
constexpr const char* kOwnNodeRole = "system:certificates.k8s.io:certificatesigningrequests:selfnodeclient";

// Lists are separated by commas. The group "core" stands for "".
struct Line {
  const char* role;
  const char* verbs;
  const char* groups;  // "": the resources are paths
  const char* resources;
  const char* names = "";
};

constexpr Line kLines[] = {
    {"cluster-admin", "*", "*", "*"},
    {"cluster-admin", "*", "", "*"},

    // Roles for every user.
    {"system:discovery", "get", "",
     "/livez,/readyz,/healthz,/version,/version/,/openapi,/openapi/*,/api,/api/*,/apis,/apis/*"},
    {"system:public-info-viewer", "get", "", "/livez,/readyz,/healthz,/version,/version/"},
    {"system:basic-user", "create", "authorization.k8s.io",
     "selfsubjectaccessreviews,selfsubjectrulesreviews"},
    {"system:basic-user", "create", "authentication.k8s.io", "selfsubjectreviews"},
    {"system:service-account-issuer-discovery", "get", "",
     "/.well-known/openid-configuration,/.well-known/openid-configuration/,/openid/v1/jwks,/openid/v1/jwks/"},
    {"system:monitoring", "get", "",
     "/metrics,/metrics/slis,/livez,/readyz,/healthz,/livez/*,/readyz/*,/healthz/*"},

    // Roles for users of a namespace.
    {"system:aggregate-to-view", kRead, "core",
     "pods,pods/log,pods/status,replicationcontrollers,replicationcontrollers/scale,replicationcontrollers/"
     "status,"
     "serviceaccounts,services,services/status,endpoints,persistentvolumeclaims,persistentvolumeclaims/"
     "status,"
     "configmaps,limitranges,resourcequotas,resourcequotas/status,bindings,namespaces,namespaces/status"},
    {"system:aggregate-to-view", kRead, "core,events.k8s.io", "events"},
    {"system:aggregate-to-view", kRead, "discovery.k8s.io", "endpointslices"},
    {"system:aggregate-to-view", kRead, "apps",
     "controllerrevisions,statefulsets,statefulsets/status,statefulsets/scale,daemonsets,daemonsets/status,"
     "deployments,deployments/status,deployments/scale,replicasets,replicasets/status,replicasets/scale"},
    {"system:aggregate-to-view", kRead, "autoscaling",
     "horizontalpodautoscalers,horizontalpodautoscalers/status"},
    {"system:aggregate-to-view", kRead, "batch", "jobs,jobs/status,cronjobs,cronjobs/status"},
    {"system:aggregate-to-view", kRead, "policy", "poddisruptionbudgets,poddisruptionbudgets/status"},
    {"system:aggregate-to-view", kRead, "networking.k8s.io", "networkpolicies,ingresses,ingresses/status"},
    {"system:aggregate-to-view", kRead, "resource.k8s.io",
     "resourceclaims,resourceclaims/status,resourceclaimtemplates"},
    // This group is not served any more. But the Roles of many charts name it, and users can grant only the
    // permissions that they have themselves.
    {"system:aggregate-to-view", kRead, "extensions",
     "daemonsets,daemonsets/status,deployments,deployments/scale,deployments/status,ingresses,"
     "ingresses/status,replicasets,replicasets/scale,replicasets/status,replicationcontrollers/scale,"
     "networkpolicies"},
    {"system:aggregate-to-view", kRead, "metrics.k8s.io", "pods,nodes"},

    {"system:aggregate-to-edit", kRead, "core",
     "pods/attach,pods/proxy,pods/exec,pods/portforward,secrets,services/proxy"},
    {"system:aggregate-to-edit", "impersonate", "core", "serviceaccounts"},
    {"system:aggregate-to-edit", kWrite, "core",
     "pods,pods/attach,pods/proxy,pods/exec,pods/portforward,replicationcontrollers,replicationcontrollers/"
     "scale,"
     "serviceaccounts,services,services/proxy,persistentvolumeclaims,configmaps,secrets"},
    {"system:aggregate-to-edit", "create", "core", "pods/eviction,serviceaccounts/token"},
    {"system:aggregate-to-edit", kWrite, "core,events.k8s.io", "events"},
    {"system:aggregate-to-edit", kWrite, "apps",
     "statefulsets,statefulsets/scale,daemonsets,deployments,deployments/scale,deployments/"
     "rollback,replicasets,"
     "replicasets/scale"},
    {"system:aggregate-to-edit", kWrite, "autoscaling", "horizontalpodautoscalers"},
    {"system:aggregate-to-edit", kWrite, "batch", "jobs,cronjobs"},
    {"system:aggregate-to-edit", kWrite, "extensions",
     "daemonsets,deployments,deployments/scale,deployments/rollback,ingresses,replicasets,"
     "replicasets/scale,replicationcontrollers/scale,networkpolicies"},
    {"system:aggregate-to-edit", kWrite, "policy", "poddisruptionbudgets"},
    {"system:aggregate-to-edit", kWrite, "networking.k8s.io", "networkpolicies,ingresses"},
    {"system:aggregate-to-edit", kReadWrite, "coordination.k8s.io", "leases"},
    {"system:aggregate-to-edit", kWrite, "resource.k8s.io", "resourceclaims,resourceclaimtemplates"},

    {"system:aggregate-to-admin", "create", "authorization.k8s.io", "localsubjectaccessreviews"},
    {"system:aggregate-to-admin", kReadWrite, "rbac.authorization.k8s.io", "roles,rolebindings"},

    // The role for kubelets. authorization/node_access.cc restricts it further.
    {"system:node", "create", "authentication.k8s.io", "tokenreviews"},
    {"system:node", "create", "authorization.k8s.io", "subjectaccessreviews,localsubjectaccessreviews"},
    {"system:node", kRead, "core", "services,pods,secrets,configmaps"},
    {"system:node", "create,get,list,watch,update,patch", "core", "nodes"},
    {"system:node", "update,patch", "core", "nodes/status,pods/status"},
    {"system:node", "create,update,patch", "core,events.k8s.io", "events"},
    {"system:node", "create,delete", "core", "pods"},
    {"system:node", "create", "core", "pods/eviction,serviceaccounts/token"},
    {"system:node", "get", "core", "persistentvolumeclaims,persistentvolumes,endpoints,serviceaccounts"},
    {"system:node", "get,update,patch", "core", "persistentvolumeclaims/status"},
    // Kubelets delete the directories of local volumes.
    {"system:node", "list,patch", "core", "persistentvolumes"},
    {"system:node", "create,get,list,watch", "certificates.k8s.io", "certificatesigningrequests"},
    {"system:node", "get,create,update,patch,delete", "coordination.k8s.io", "leases"},
    {"system:node", "get", "storage.k8s.io", "volumeattachments"},
    {"system:node", kRead, "storage.k8s.io", "csidrivers"},
    {"system:node", "get,create,update,patch,delete", "storage.k8s.io", "csinodes"},
    {"system:node", kRead, "node.k8s.io", "runtimeclasses"},
    {"system:node", "get", "resource.k8s.io", "resourceclaims"},
    // Kubelets enforce NetworkPolicies. The IPAddresses represent the pods of other nodes.
    {"system:node", "list,watch", "networking.k8s.io", "networkpolicies,ipaddresses"},
    {"system:node", "list,watch", "core", "namespaces"},

    // Roles for nodes that join the cluster. The controller-manager approves the CertificateSigningRequests
    // of users with the last two roles.
    {"system:node-bootstrapper", "create,get,list,watch", "certificates.k8s.io",
     "certificatesigningrequests"},
    {kNewNodeRole, "create", "certificates.k8s.io", "certificatesigningrequests/nodeclient"},
    {kOwnNodeRole, "create", "certificates.k8s.io", "certificatesigningrequests/selfnodeclient"},

    {"system:node-proxier", kRead, "core", "services,endpoints,nodes"},
    {"system:node-proxier", kRead, "discovery.k8s.io", "endpointslices"},
    {"system:node-proxier", "list,watch", "networking.k8s.io", "servicecidrs"},
    {"system:node-proxier", "create,patch,update", "core,events.k8s.io", "events"},

    {"system:kube-scheduler", "create,patch,update", "core,events.k8s.io", "events"},
    {"system:kube-scheduler", "create", "coordination.k8s.io", "leases"},
    {"system:kube-scheduler", "get,update,list,watch", "coordination.k8s.io", "leases", "kube-scheduler"},
    {"system:kube-scheduler", kRead, "core",
     "nodes,namespaces,services,replicationcontrollers,persistentvolumeclaims,persistentvolumes"},
    {"system:kube-scheduler", "update,patch", "core", "persistentvolumeclaims"},
    {"system:kube-scheduler", "patch", "core", "persistentvolumes"},
    {"system:kube-scheduler", "get,list,watch,delete", "core", "pods"},
    {"system:kube-scheduler", "create", "core", "pods/binding,bindings"},
    {"system:kube-scheduler", "patch,update", "core", "pods/status"},
    {"system:kube-scheduler", kRead, "apps", "replicasets,statefulsets"},
    {"system:kube-scheduler", kRead, "policy", "poddisruptionbudgets"},
    {"system:kube-scheduler", "create", "authentication.k8s.io", "tokenreviews"},
    {"system:kube-scheduler", "create", "authorization.k8s.io", "subjectaccessreviews"},
    {"system:kube-scheduler", kRead, "storage.k8s.io",
     "storageclasses,csinodes,csidrivers,csistoragecapacities,volumeattachments"},
    {"system:kube-scheduler", kRead, "resource.k8s.io", "deviceclasses,resourceclaims,resourceslices"},

    // The controller-manager has one role for all of its controllers, which delete and change objects of
    // every kind.
    {"system:kube-controller-manager", kReadWrite, "*", "*"},
    {"system:kube-controller-manager", "escalate,bind", "rbac.authorization.k8s.io", "clusterroles,roles"},
    {"system:kube-controller-manager", "sign", "certificates.k8s.io", "signers"},
    {"system:kube-controller-manager", "approve", "certificates.k8s.io", "signers",
     "kubernetes.io/kube-apiserver-client,kubernetes.io/kube-apiserver-client-kubelet,kubernetes.io/"
     "kubelet-serving"},

    {"system:kube-dns", "list,watch", "core", "endpoints,services"},
    {"system:kube-dns", "list,watch", "discovery.k8s.io", "endpointslices"},
    {"system:coxswain-dns", "get,list,watch,create", "core", "services"},
    {"system:coxswain-dns", "get,list,watch,create,update", "discovery.k8s.io", "endpointslices"},
    {"system:cloud-controller-manager", "list,watch", "core", "nodes"},
    // The controller needs `patch` for its finalizer.
    {"system:cloud-controller-manager", "list,watch,patch", "core", "services"},
    {"system:cloud-controller-manager", "patch", "core", "services/status"},
    {"system:cloud-controller-manager", "list,watch", "discovery.k8s.io", "endpointslices"},
    {"system:cloud-controller-manager", "list,watch", "networking.k8s.io", "ingresses"},
    {"system:cloud-controller-manager", "create,patch,update", "core", "events"},
    {"system:cloud-controller-manager", "create", "coordination.k8s.io", "leases"},
    {"system:cloud-controller-manager", "get,update", "coordination.k8s.io", "leases",
     "cloud-controller-manager"},
    // admission/ingress_controller.cc limits which objects this role creates, and request/authorization.cc
    // limits which Secrets it reads.
    {"system:coxswain-ingress", "list,watch", "core", "nodes,services,secrets"},
    {"system:coxswain-ingress", "list,watch", "discovery.k8s.io", "endpointslices"},
    {"system:coxswain-ingress", "list,watch", "networking.k8s.io", "ingresses"},
    {"system:coxswain-ingress", "patch", "networking.k8s.io", "ingresses/status"},
    {"system:coxswain-ingress", "list,watch,create", "networking.k8s.io", "ingressclasses"},
    {"system:coxswain-ingress", "create", "core", "configmaps"},
    {"system:coxswain-ingress", "list,watch,update", "core", "configmaps", "coxswain-ingress-hosts"},
    {"system:coxswain-ingress", "create,patch,update", "core", "events"},
    {"system:auth-delegator", "create", "authentication.k8s.io", "tokenreviews"},
    {"system:auth-delegator", "create", "authorization.k8s.io", "subjectaccessreviews"},
    {"system:persistent-volume-provisioner", "get,list,watch,create,delete", "core", "persistentvolumes"},
    {"system:persistent-volume-provisioner", "get,list,watch,update", "core", "persistentvolumeclaims"},
    {"system:persistent-volume-provisioner", kRead, "storage.k8s.io", "storageclasses"},
    {"system:persistent-volume-provisioner", "watch,create,patch,update", "core", "events"},
    {"system:node-problem-detector", "get", "core", "nodes"},
    {"system:node-problem-detector", "patch", "core", "nodes/status"},
    {"system:node-problem-detector", "create,patch,update", "core,events.k8s.io", "events"},
    {"system:volume-scheduler", "get,list,watch,update,patch", "core",
     "persistentvolumes,persistentvolumeclaims"},
    {"system:volume-scheduler", kRead, "storage.k8s.io", "storageclasses"},
    {"system:kubelet-api-admin", "get,list,watch,proxy", "core", "nodes"},
    {"system:kubelet-api-admin", "*", "core",
     "nodes/proxy,nodes/metrics,nodes/stats,nodes/log,nodes/pods,nodes/healthz,nodes/configz"},
    {"system:certificates.k8s.io:legacy-unknown-approver", "approve", "certificates.k8s.io", "signers",
     "kubernetes.io/legacy-unknown"},
    {"system:certificates.k8s.io:kubelet-serving-approver", "approve", "certificates.k8s.io", "signers",
     "kubernetes.io/kubelet-serving"},
    {"system:certificates.k8s.io:kube-apiserver-client-approver", "approve", "certificates.k8s.io", "signers",
     "kubernetes.io/kube-apiserver-client"},
    {"system:certificates.k8s.io:kube-apiserver-client-kubelet-approver", "approve", "certificates.k8s.io",
     "signers", "kubernetes.io/kube-apiserver-client-kubelet"},
};

// Aggregated roles. A controller collects their rules from all ClusterRoles with the label.
struct Collected {
  const char* role;
  const char* into;  // the role that contains this one; "": none
};
constexpr Collected kCollected[] = {{"admin", ""}, {"edit", "admin"}, {"view", "edit"}};

struct Subject {
  const char* role;
  const char* kind;
  const char* name;
};
constexpr Subject kSubjects[] = {
    {"cluster-admin", "Group", "system:masters"},
    {"system:monitoring", "Group", "system:monitoring"},
    {"system:discovery", "Group", "system:authenticated"},
    {"system:basic-user", "Group", "system:authenticated"},
    {"system:public-info-viewer", "Group", "system:authenticated"},
    {"system:public-info-viewer", "Group", "system:unauthenticated"},
    {"system:node-bootstrapper", "Group", pki::kJoiningGroup},
    {kNewNodeRole, "Group", pki::kJoiningGroup},
    {kOwnNodeRole, "Group", "system:nodes"},
    {"system:node-proxier", "User", "system:kube-proxy"},
    {"system:kube-scheduler", "User", "system:kube-scheduler"},
    {"system:kube-controller-manager", "User", "system:kube-controller-manager"},
    {"system:kube-dns", "ServiceAccount", "kube-dns"},
    {"system:coxswain-dns", "User", "system:coxswain-dns"},
    {"system:cloud-controller-manager", "User", "system:cloud-controller-manager"},
    {"system:coxswain-ingress", "User", "system:coxswain-ingress"},
    {"system:service-account-issuer-discovery", "Group", "system:serviceaccounts"},
};

constexpr const char* kAggregateTo = "rbac.authorization.k8s.io/aggregate-to-";
constexpr const char* kGroup = "rbac.authorization.k8s.io";

std::vector<std::string> list_of(const char* text) {
  if (*text == '\0') return {};
  std::vector<std::string> out = split(text, ',');
  for (std::string& one : out)
    if (one == "core") one.clear();
  return out;
}

PolicyRule rule_of(const Line& line) {
  PolicyRule rule;
  rule.verbs = list_of(line.verbs);
  rule.groups = list_of(line.groups);
  (rule.groups.empty() ? rule.paths : rule.resources) = list_of(line.resources);
  rule.names = list_of(line.names);
  return rule;
}

json::Value object_named(const std::string& name) {
  return json::Value::object(
      {{"metadata", json::Value::object(
                        {{"name", name},
                         {"labels", json::Value::object({{"kubernetes.io/bootstrapping", "rbac-defaults"}})},
                         {"annotations", json::Value::object(
                                             {{"rbac.authorization.kubernetes.io/autoupdate", "true"}})}})}});
}

// Returns the last object if it has this name, and otherwise appends a new one.
json::Value& object_at_end(std::vector<json::Value>& objects, const std::string& name) {
  if (objects.empty() || objects.back().get_string_path({"metadata", "name"}) != name)
    objects.push_back(object_named(name));
  return objects.back();
}

}  // namespace

std::vector<json::Value> default_cluster_roles() {
  std::vector<json::Value> out;
  for (const Line& line : kLines) {
    json::Value& role = object_at_end(out, line.role);
    const std::string_view name = line.role;
    constexpr std::string_view kPart = "system:aggregate-to-";
    if (name.starts_with(kPart))
      role["metadata"]["labels"].set(kAggregateTo + std::string(name.substr(kPart.size())), "true");
    role["rules"].push_back(to_json(rule_of(line)));
  }
  for (const Collected& collected : kCollected) {
    json::Value& role = object_at_end(out, collected.role);
    if (*collected.into != '\0')
      role["metadata"]["labels"].set(kAggregateTo + std::string(collected.into), "true");
    const json::Value selector = json::Value::object(
        {{"matchLabels", json::Value::object({{kAggregateTo + std::string(collected.role), "true"}})}});
    role.set("aggregationRule",
             json::Value::object({{"clusterRoleSelectors", json::Value::array({selector})}}));
  }
  return out;
}

std::vector<json::Value> default_cluster_role_bindings() {
  std::vector<json::Value> out;
  for (const Subject& subject : kSubjects) {
    json::Value& binding = object_at_end(out, subject.role);
    binding.set("roleRef",
                json::Value::object({{"apiGroup", kGroup}, {"kind", "ClusterRole"}, {"name", subject.role}}));
    json::Value one = json::Value::object({{"kind", subject.kind}, {"name", subject.name}});
    if (std::string_view(subject.kind) == "ServiceAccount")
      one.set("namespace", "kube-system");
    else
      one.set("apiGroup", kGroup);
    binding["subjects"].push_back(std::move(one));
  }
  return out;
}

std::vector<PolicyRule> node_rules() {
  std::vector<PolicyRule> out;
  for (const Line& line : kLines)
    if (std::string_view(line.role) == "system:node") out.push_back(rule_of(line));
  return out;
}

}  // namespace coxswain::registry
