#include "libs/api/rules/creation_order.h"

namespace coxswain::api {
namespace {

struct CreationPlace {
  std::string_view group_kind;
  Stage stage = Stage::kOrdinary;
  int rank = 3;
};

constexpr CreationPlace kCreationPlaces[] = {
    {"Namespace", Stage::kContainer, 0},
    {"CustomResourceDefinition.apiextensions.k8s.io", Stage::kContainer, 0},
    {"ServiceAccount", Stage::kPrerequisite, 1},
    {"Role.rbac.authorization.k8s.io", Stage::kPrerequisite, 1},
    {"ClusterRole.rbac.authorization.k8s.io", Stage::kPrerequisite, 1},
    {"ConfigMap", Stage::kSetting, 1},
    {"LimitRange", Stage::kSetting, 1},
    {"NetworkPolicy.networking.k8s.io", Stage::kSetting, 1},
    {"Secret", Stage::kSetting, 2},
    {"Service", Stage::kSetting, 2},
    {"RoleBinding.rbac.authorization.k8s.io", Stage::kSetting, 2},
    {"ClusterRoleBinding.rbac.authorization.k8s.io", Stage::kSetting, 2},
    // An undeleted operator must find its old claims, or it would create empty ones.
    {"PersistentVolumeClaim", Stage::kOrdinary, 2},
    // Undeleted pods start after everything that they may use.
    {"Pod", Stage::kOrdinary, 4},
    // A quota must exist before the workloads that it limits, and before its users get their roles back.
    {"ResourceQuota", Stage::kSetting, 1},
    // The other kinds have no namespace and seldom an owner, so undelete hardly meets them in a cascade.
    {"PriorityClass.scheduling.k8s.io", Stage::kPrerequisite},
    {"RuntimeClass.node.k8s.io", Stage::kPrerequisite},
    {"StorageClass.storage.k8s.io", Stage::kSetting},
    {"IngressClass.networking.k8s.io", Stage::kSetting},
    {"APIService.apiregistration.k8s.io", Stage::kInterceptor},
    {"MutatingWebhookConfiguration.admissionregistration.k8s.io", Stage::kInterceptor},
    {"ValidatingWebhookConfiguration.admissionregistration.k8s.io", Stage::kInterceptor}};

CreationPlace creation_place_of(std::string_view group_kind) {
  for (const CreationPlace& place : kCreationPlaces)
    if (place.group_kind == group_kind) return place;
  return {group_kind};
}

}  // namespace

Stage stage_in_apply(std::string_view group_kind) { return creation_place_of(group_kind).stage; }

int rank_in_undelete(std::string_view group_kind) { return creation_place_of(group_kind).rank; }

}  // namespace coxswain::api
