// The ClusterRoles system:controller:NAME of Kubernetes. Each is bound to the ServiceAccount NAME in
// kube-system. Coxswain's controllers do not use them, but cloud providers and other add-ons do.
#pragma once

#include <string_view>

namespace coxswain::registry {

// Each NAME is followed by its rules: verbs, groups, resources and optional names, as in default_roles.cc.
inline constexpr std::string_view kControllerRoles = R"(
attachdetach-controller
  list,watch core persistentvolumeclaims,persistentvolumes,pods
  get,list,watch core nodes
  patch,update core nodes/status
  create,patch,update core,events.k8s.io events
  get,list,watch,create,delete storage.k8s.io volumeattachments
  get,list,watch storage.k8s.io csidrivers,csinodes
certificate-controller
  get,list,watch,delete certificates.k8s.io certificatesigningrequests
  update certificates.k8s.io certificatesigningrequests/approval,certificatesigningrequests/status
  approve certificates.k8s.io signers kubernetes.io/kube-apiserver-client-kubelet
  sign certificates.k8s.io signers kubernetes.io/kube-apiserver-client
  sign certificates.k8s.io signers kubernetes.io/kube-apiserver-client-kubelet,kubernetes.io/kubelet-serving
  sign certificates.k8s.io signers kubernetes.io/legacy-unknown
  create authorization.k8s.io subjectaccessreviews
  create,patch,update core,events.k8s.io events
clusterrole-aggregation-controller
  get,list,watch,patch,update,escalate rbac.authorization.k8s.io clusterroles
cronjob-controller
  get,list,watch,update batch cronjobs
  get,list,watch,create,delete,patch,update batch jobs
  update batch cronjobs/status,cronjobs/finalizers
  list,watch,delete core pods
  create,patch,update core,events.k8s.io events
daemon-set-controller
  get,list,watch apps,extensions daemonsets
  update apps,extensions daemonsets/status,daemonsets/finalizers
  list,watch core nodes
  list,watch,create,delete,patch core pods
  create core pods/binding
  get,list,watch,create,delete,patch,update apps controllerrevisions
  create,patch,update core,events.k8s.io events
deployment-controller
  get,list,watch,update apps,extensions deployments
  update apps,extensions deployments/status,deployments/finalizers
  get,list,watch,create,delete,patch,update apps,extensions replicasets
  get,list,watch,update core pods
  create,patch,update core,events.k8s.io events
device-taint-eviction-controller
  get,list,watch,delete core pods
  patch,update core pods/status
  get,list,watch resource.k8s.io resourceclaims,resourceslices,deviceclasses
  create,patch,update core,events.k8s.io events
disruption-controller
  get,list,watch apps,extensions deployments,replicasets
  get,list,watch core replicationcontrollers
  get,list,watch policy poddisruptionbudgets
  get,list,watch apps statefulsets
  update policy poddisruptionbudgets/status
  patch,update core pods/status
  get * */scale
  create,patch,update core,events.k8s.io events
endpoint-controller
  get,list,watch core pods,services
  get,list,watch,create,delete,update core endpoints
  create core endpoints/restricted
  create,patch,update core,events.k8s.io events
endpointslice-controller
  get,list,watch core nodes,pods,services
  update core services/finalizers
  get,list,watch,create,delete,update discovery.k8s.io endpointslices
  create discovery.k8s.io endpointslices/restricted
  create,patch,update core,events.k8s.io events
endpointslicemirroring-controller
  get,list,watch core endpoints,services
  update core services/finalizers,endpoints/finalizers
  get,list,watch,create,delete,update discovery.k8s.io endpointslices
  create discovery.k8s.io endpointslices/restricted
  create,patch,update core,events.k8s.io events
ephemeral-volume-controller
  get,list,watch core pods
  update core pods/finalizers
  get,list,watch,create core persistentvolumeclaims
  create,patch,update core,events.k8s.io events
expand-controller
  get,list,watch,patch,update core persistentvolumes
  patch,update core persistentvolumeclaims/status
  get,list,watch core persistentvolumeclaims
  create,patch,update core,events.k8s.io events
generic-garbage-collector
  get,list,watch,delete,patch,update * *
  create,patch,update core,events.k8s.io events
horizontal-pod-autoscaler
  get,list,watch autoscaling horizontalpodautoscalers
  update autoscaling horizontalpodautoscalers/status
  get,update * */scale
  list,watch core,metrics.k8s.io pods
  get,list,watch custom.metrics.k8s.io,external.metrics.k8s.io *
  create,patch,update core,events.k8s.io events
job-controller
  get,list,watch,patch,update batch jobs
  update batch jobs/status,jobs/finalizers
  list,watch,create,delete,patch core pods
  create,patch,update core,events.k8s.io events
legacy-service-account-token-cleaner
  get core configmaps kube-apiserver-legacy-service-account-token-tracking
  delete,patch core secrets
namespace-controller
  get,list,watch,delete core namespaces
  update core namespaces/finalize,namespaces/status
  get,list,watch,delete,deletecollection * *
node-controller
  get,list,watch,delete,patch,update core nodes
  patch,update core nodes/status,pods/status
  get,list,watch,delete core pods
  create,patch,update core,events.k8s.io events
persistent-volume-binder
  get,list,watch,create,delete,update core persistentvolumes
  update core persistentvolumes/status,persistentvolumeclaims/status
  get,list,watch,update core persistentvolumeclaims
  get,list,watch,create,delete core pods
  get,list,watch storage.k8s.io storageclasses
  list,watch core nodes
  watch,create,patch,update core events
  create,patch,update events.k8s.io events
pod-garbage-collector
  list,watch,delete core pods
  get,list,watch core nodes
  patch core pods/status
pv-protection-controller
  get,list,watch,update core persistentvolumes
  create,patch,update core,events.k8s.io events
pvc-protection-controller
  get,list,watch,update core persistentvolumeclaims
  update core persistentvolumeclaims/status
  get,list,watch core pods
  create,patch,update core,events.k8s.io events
replicaset-controller
  get,list,watch,update apps,extensions replicasets
  update apps,extensions replicasets/status,replicasets/finalizers
  list,watch,create,delete,patch core pods
  create,patch,update core,events.k8s.io events
replication-controller
  get,list,watch,update core replicationcontrollers
  update core replicationcontrollers/status,replicationcontrollers/finalizers
  list,watch,create,delete,patch core pods
  create,patch,update core,events.k8s.io events
resource-claim-controller
  get,list,watch core pods
  update core pods/finalizers
  get,list,watch,create,delete,patch,update resource.k8s.io resourceclaims
  patch,update resource.k8s.io resourceclaims/status,resourceclaims/binding
  patch,update core pods/status
  create,patch,update core,events.k8s.io events
resourcequota-controller
  list,watch * *
  update core resourcequotas/status
  create,patch,update core,events.k8s.io events
root-ca-cert-publisher
  create,update core configmaps
  create,patch,update core,events.k8s.io events
route-controller
  list,watch core nodes
  patch core nodes/status
  create,patch,update core,events.k8s.io events
selinux-warning-controller
  create,patch,update core,events.k8s.io events
  get,list,watch core persistentvolumes,persistentvolumeclaims,pods
  get,list,watch storage.k8s.io csidrivers
service-account-controller
  create core serviceaccounts
  create,patch,update core,events.k8s.io events
service-cidrs-controller
  get,list,watch,patch,update networking.k8s.io servicecidrs
  patch,update networking.k8s.io servicecidrs/finalizers,servicecidrs/status
  get,list,watch networking.k8s.io ipaddresses
  create,patch,update core,events.k8s.io events
service-controller
  get,list,watch core services
  patch,update core services/status
  list,watch core nodes
  create,patch,update core,events.k8s.io events
statefulset-controller
  get,list,watch,create,delete,patch,update core pods
  get,list,watch apps statefulsets
  update apps statefulsets/status,statefulsets/finalizers
  get,list,watch,create,delete,patch,update apps controllerrevisions
  get,list,watch,create,delete,update core persistentvolumeclaims
  update core pods/finalizers
  create,patch,update core,events.k8s.io events
ttl-after-finished-controller
  get,list,watch,delete batch jobs
  create,patch,update core,events.k8s.io events
ttl-controller
  list,watch,patch,update core nodes
  create,patch,update core,events.k8s.io events
validatingadmissionpolicy-status-controller
  get,list,watch admissionregistration.k8s.io validatingadmissionpolicies
  get,patch,update admissionregistration.k8s.io validatingadmissionpolicies/status
  create,patch,update core,events.k8s.io events
volumeattributesclass-protection-controller
  get,list,watch core persistentvolumeclaims,persistentvolumes
  get,list,watch,update storage.k8s.io volumeattributesclasses
  create,patch,update core,events.k8s.io events
)";

}  // namespace coxswain::registry
