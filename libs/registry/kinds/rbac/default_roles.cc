#include "libs/registry/kinds/rbac/default_roles.h"

#include <string>
#include <string_view>
#include <utility>

#include "libs/common/base/strings.h"
#include "libs/common/pki/identities.h"
#include "libs/common/pki/joining.h"
#include "libs/registry/kinds/rbac/controller_roles.h"

namespace coxswain::registry {
namespace {

constexpr const char* kRead = "get,list,watch";
constexpr const char* kWrite = "create,delete,deletecollection,patch,update";
constexpr const char* kReadWrite = "get,list,watch,create,delete,deletecollection,patch,update";
constexpr const char* kManagerRole = "system:kube-controller-manager";
constexpr const char* kNewNodeRole = "system:certificates.k8s.io:certificatesigningrequests:nodeclient";
constexpr const char* kOwnNodeRole = "system:certificates.k8s.io:certificatesigningrequests:selfnodeclient";

// Lists are separated by commas. The group "core" stands for "".
struct Line {
  const char* role;  // NAME, or NAMESPACE/NAME for a Role
  const char* verbs;
  const char* groups;  // "": the resources are paths
  const char* resources;
  const char* names = "";
};

constexpr Line kLines[] = {
    {"cluster-admin", "*", "*", "*"},
    {"cluster-admin", "*", "", "*"},
    {"cluster-admin", "*", "", "/store/*"},  // "*" does not match these paths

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
     "/metrics,/metrics/slis,/livez,/readyz,/healthz,/livez/*,/readyz/*,/healthz/*,/flagz,/statusz"},
    {"system:monitoring", "get", "core", "nodes/metrics"},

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
    {"system:cluster-ca-reader", "get", "", "/cacerts"},
    {kNewNodeRole, "create", "certificates.k8s.io", "certificatesigningrequests/nodeclient"},
    {kOwnNodeRole, "create", "certificates.k8s.io", "certificatesigningrequests/selfnodeclient"},

    {"system:node-proxier", kRead, "core", "nodes"},
    {"system:node-proxier", "list,watch", "core", "services,endpoints"},
    {"system:node-proxier", "list,watch", "discovery.k8s.io", "endpointslices"},
    {"system:node-proxier", "list,watch", "networking.k8s.io", "servicecidrs"},
    {"system:node-proxier", "create,patch,update", "core,events.k8s.io", "events"},

    {"system:kube-scheduler", "create,patch,update", "core,events.k8s.io", "events"},
    {"system:kube-scheduler", "create", "coordination.k8s.io", "leases"},
    {"system:kube-scheduler", "get,update,list,watch", "coordination.k8s.io", "leases", "kube-scheduler"},
    {"system:kube-scheduler", kRead, "core",
     "nodes,namespaces,services,replicationcontrollers,persistentvolumeclaims,persistentvolumes"},
    {"system:kube-scheduler", kReadWrite, "coordination.k8s.io", "leasecandidates"},
    {"system:kube-scheduler", "update", "core", "pods/finalizers"},
    {"system:kube-scheduler", kRead, "extensions", "replicasets"},
    {"system:kube-scheduler", "get,list,watch,delete", "core", "pods"},
    {"system:kube-scheduler", "create", "core", "pods/binding,bindings"},
    {"system:kube-scheduler", "patch,update", "core", "pods/status"},
    {"system:kube-scheduler", kRead, "apps", "replicasets,statefulsets"},
    {"system:kube-scheduler", kRead, "policy", "poddisruptionbudgets"},
    {"system:kube-scheduler", "create", "authentication.k8s.io", "tokenreviews"},
    {"system:kube-scheduler", "create", "authorization.k8s.io", "subjectaccessreviews"},
    {"system:kube-scheduler", kRead, "storage.k8s.io",
     "csinodes,csidrivers,csistoragecapacities,volumeattachments"},
    {"system:kube-scheduler", kRead, "resource.k8s.io", "deviceclasses,resourceclaims,resourceslices"},
    {"system:kube-scheduler", "create,delete,patch,update", "resource.k8s.io", "resourceclaims"},
    {"system:kube-scheduler", "patch,update", "resource.k8s.io", "resourceclaims/binding"},
    {"system:kube-scheduler", "get,list,watch,patch,update", "resource.k8s.io", "resourceclaims/status"},

    // The controller-manager has one role for all of its controllers (decision 0069). The garbage collector
    // and the namespace controller need the first rule. request/authorization.cc limits its subresources,
    // authorization/controller_access.cc its patches, and subresources/serviceaccounts/token.cc its tokens.
    {kManagerRole, "get,list,watch,patch,delete,deletecollection", "*", "*"},
    {kManagerRole, "update", "*", "*/scale"},
    {kManagerRole, "create", "core", "pods,nodes,endpoints,events,configmaps"},
    {kManagerRole, "create", "core", "persistentvolumeclaims,persistentvolumes"},
    {kManagerRole, "create", "core", "serviceaccounts,serviceaccounts/token"},
    {kManagerRole, "update", "core", "endpoints,namespaces/finalize,resourcequotas/status"},
    {kManagerRole, "update", "core", "configmaps", "kube-root-ca.crt"},
    {kManagerRole, "create", "apps", "replicasets,controllerrevisions"},
    {kManagerRole, "update", "apps", "deployments/status"},
    {kManagerRole, "create", "batch", "jobs"},
    {kManagerRole, "update", "batch", "jobs/status,cronjobs/status"},
    {kManagerRole, "update", "policy", "poddisruptionbudgets/status"},
    {kManagerRole, "create,update", "discovery.k8s.io", "endpointslices"},
    {kManagerRole, "create,update", "networking.k8s.io", "ipaddresses"},
    {kManagerRole, "create", "coordination.k8s.io", "leases"},
    {kManagerRole, "update", "coordination.k8s.io", "leases", "kube-controller-manager"},
    {kManagerRole, "escalate", "rbac.authorization.k8s.io", "clusterroles"},  // for aggregated roles
    {kManagerRole, "create", "authorization.k8s.io", "subjectaccessreviews"},
    {kManagerRole, "update", "certificates.k8s.io",
     "certificatesigningrequests/approval,certificatesigningrequests/status"},
    {kManagerRole, "approve,sign", "certificates.k8s.io", "signers",
     "kubernetes.io/kube-apiserver-client,kubernetes.io/kube-apiserver-client-kubelet,"
     "kubernetes.io/kubelet-serving"},

    {"system:heapster", kRead, "core", "events,namespaces,nodes,pods"},
    {"system:heapster", kRead, "extensions", "deployments"},
    {"system:kube-aggregator", kRead, "core", "endpoints,services"},
    {"system:kube-dns", "list,watch", "core", "endpoints,services"},
    {"system:coxswain-dns", "get,list,watch,create", "core", "services"},
    {"system:coxswain-dns", "get,list,watch,create,update", "discovery.k8s.io", "endpointslices"},
    {"system:cloud-controller-manager", "list,watch", "core", "nodes"},
    // The controller needs `patch` for its finalizer. admission/cloud_controller.cc protects the rest.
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
    {"system:persistent-volume-provisioner", "watch", "core", "events"},
    {"system:persistent-volume-provisioner", "create,patch,update", "core,events.k8s.io", "events"},
    {"system:node-problem-detector", "get", "core", "nodes"},
    {"system:node-problem-detector", "patch", "core", "nodes/status"},
    {"system:node-problem-detector", "create,patch,update", "core,events.k8s.io", "events"},
    {"system:volume-scheduler", "get,list,watch,update,patch", "core",
     "persistentvolumes,persistentvolumeclaims"},
    {"system:volume-scheduler", kRead, "storage.k8s.io", "storageclasses"},
    {"system:audit-log-reader", "get", "", "/audit/v1/events"},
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

constexpr Line kNamespacedLines[] = {
    {"kube-public/system:controller:bootstrap-signer", kRead, "core", "configmaps"},
    {"kube-public/system:controller:bootstrap-signer", "update", "core", "configmaps", "cluster-info"},
    {"kube-public/system:controller:bootstrap-signer", "create,patch,update", "core,events.k8s.io", "events"},
    {"kube-system/extension-apiserver-authentication-reader", kRead, "core", "configmaps",
     "extension-apiserver-authentication"},
    {"kube-system/system::leader-locking-kube-controller-manager", "get,list,watch,create,update",
     "coordination.k8s.io", "leases,leasecandidates"},
    {"kube-system/system::leader-locking-kube-scheduler", "get,list,watch,create,update",
     "coordination.k8s.io", "leases,leasecandidates"},
    {"kube-system/system:controller:bootstrap-signer", kRead, "core", "secrets"},
    {"kube-system/system:controller:cloud-provider", "get,list,watch,create", "core", "configmaps"},
    {"kube-system/system:controller:token-cleaner", "get,list,watch,delete", "core", "secrets"},
    {"kube-system/system:controller:token-cleaner", "create,patch,update", "core,events.k8s.io", "events"},
};

// These lines must stay exactly as earlier releases had them.
constexpr Line kRetiredLines[] = {
    {kManagerRole, kReadWrite, "*", "*"},
    {kManagerRole, "escalate,bind", "rbac.authorization.k8s.io", "clusterroles,roles"},
    {kManagerRole, "sign", "certificates.k8s.io", "signers"},
};

// Aggregated roles. A controller collects their rules from all ClusterRoles with the label.
struct Collected {
  const char* role;
  const char* into;  // the role that contains this one; "": none
};
constexpr Collected kCollected[] = {{"admin", ""}, {"edit", "admin"}, {"view", "edit"}};

struct Subject {
  const char* binding;  // NAME, or NAMESPACE/NAME for a RoleBinding
  const char* kind;     // "": the binding has no subjects
  const char* name;
  const char* role = nullptr;  // null: the role has the name of the binding
};
constexpr Subject kSubjects[] = {
    {"cluster-admin", "Group", "system:masters"},
    {"system:monitoring", "Group", "system:monitoring"},
    {"system:discovery", "Group", "system:authenticated"},
    {"system:basic-user", "Group", "system:authenticated"},
    {"system:public-info-viewer", "Group", "system:authenticated"},
    {"system:public-info-viewer", "Group", "system:unauthenticated"},
    {"system:node-bootstrapper", "Group", pki::kJoiningGroup},
    {"system:cluster-ca-reader", "Group", pki::kJoiningGroup},
    {"system:cluster-ca-reader", "Group", "system:nodes"},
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
    {"system:volume-scheduler", "User", "system:kube-scheduler"},
    {"system:apiserver-kubelet-client", "User", pki::kKubeletClientUser, "system:kubelet-api-admin"},
    {"system:audit-log-reader", "User", pki::kAuditClientUser},
    {"system:node", "", ""},
};
constexpr Subject kNamespacedSubjects[] = {
    {"kube-public/system:controller:bootstrap-signer", "ServiceAccount", "bootstrap-signer"},
    {"kube-system/system::extension-apiserver-authentication-reader", "User",
     "system:kube-controller-manager", "extension-apiserver-authentication-reader"},
    {"kube-system/system::extension-apiserver-authentication-reader", "User", "system:kube-scheduler",
     "extension-apiserver-authentication-reader"},
    {"kube-system/system::leader-locking-kube-controller-manager", "User", "system:kube-controller-manager"},
    {"kube-system/system::leader-locking-kube-controller-manager", "ServiceAccount",
     "kube-controller-manager"},
    {"kube-system/system::leader-locking-kube-controller-manager", "ServiceAccount",
     "leader-election-controller"},
    {"kube-system/system::leader-locking-kube-scheduler", "User", "system:kube-scheduler"},
    {"kube-system/system::leader-locking-kube-scheduler", "ServiceAccount", "kube-scheduler"},
    {"kube-system/system:controller:bootstrap-signer", "ServiceAccount", "bootstrap-signer"},
    {"kube-system/system:controller:cloud-provider", "ServiceAccount", "cloud-provider"},
    {"kube-system/system:controller:token-cleaner", "ServiceAccount", "token-cleaner"},
};

constexpr const char* kControllerRolePrefix = "system:controller:";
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
json::Value& object_at_end(std::vector<json::Value>& objects, const std::string& full_name) {
  const std::size_t slash = full_name.find('/');
  const std::string ns = slash == std::string::npos ? "" : full_name.substr(0, slash);
  const std::string name = ns.empty() ? full_name : full_name.substr(slash + 1);
  if (objects.empty() || objects.back().get_string_path({"metadata", "name"}) != name ||
      objects.back().get_string_path({"metadata", "namespace"}) != ns) {
    objects.push_back(object_named(name));
    if (!ns.empty()) objects.back()["metadata"].set("namespace", ns);
  }
  return objects.back();
}

void add_controller_roles(std::vector<json::Value>& roles) {
  for (const std::string& text : split(trim(kControllerRoles), '\n')) {
    if (!text.starts_with(' ')) {
      roles.push_back(object_named(kControllerRolePrefix + text));
      continue;
    }
    std::vector<std::string> words = split(trim(text), ' ');
    words.resize(4);
    const Line line{"", words[0].c_str(), words[1].c_str(), words[2].c_str(), words[3].c_str()};
    roles.back()["rules"].push_back(to_json(rule_of(line)));
  }
}

void add_subject(std::vector<json::Value>& bindings, const char* role_kind, const Subject& subject) {
  json::Value& binding = object_at_end(bindings, subject.binding);
  const std::string role =
      subject.role != nullptr ? subject.role : binding.get_string_path({"metadata", "name"});
  binding.set("roleRef", json::Value::object({{"apiGroup", kGroup}, {"kind", role_kind}, {"name", role}}));
  if (*subject.kind == '\0') return;
  json::Value one = json::Value::object({{"kind", subject.kind}, {"name", subject.name}});
  if (std::string_view(subject.kind) == "ServiceAccount")
    one.set("namespace", "kube-system");
  else
    one.set("apiGroup", kGroup);
  binding["subjects"].push_back(std::move(one));
}

}  // namespace

std::vector<json::Value> default_cluster_roles() {
  std::vector<json::Value> out;
  add_controller_roles(out);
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
  for (const Subject& subject : kSubjects) add_subject(out, "ClusterRole", subject);
  for (const std::string& text : split(trim(kControllerRoles), '\n')) {
    if (text.starts_with(' ')) continue;
    const std::string role = kControllerRolePrefix + text;
    add_subject(out, "ClusterRole", {role.c_str(), "ServiceAccount", text.c_str()});
  }
  return out;
}

std::vector<json::Value> default_roles() {
  std::vector<json::Value> out;
  for (const Line& line : kNamespacedLines)
    object_at_end(out, line.role)["rules"].push_back(to_json(rule_of(line)));
  return out;
}

std::vector<json::Value> default_role_bindings() {
  std::vector<json::Value> out;
  for (const Subject& subject : kNamespacedSubjects) add_subject(out, "Role", subject);
  return out;
}

std::vector<json::Value> retired_rules(std::string_view role) {
  std::vector<json::Value> out;
  for (const Line& line : kRetiredLines)
    if (line.role == role) out.push_back(to_json(rule_of(line)));
  return out;
}

std::vector<PolicyRule> node_rules() {
  std::vector<PolicyRule> out;
  for (const Line& line : kLines)
    if (std::string_view(line.role) == "system:node") out.push_back(rule_of(line));
  return out;
}

}  // namespace coxswain::registry
