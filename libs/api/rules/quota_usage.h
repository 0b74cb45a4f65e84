// Computes how much of a ResourceQuota an object uses. The api-server charges this usage on each write, and a
// controller sums it over all objects of a namespace. Both must get the same numbers. Pure. Source: the
// Kubernetes documentation, "Resource Quotas".
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "libs/api/rules/pod_amounts.h"
#include "libs/common/json/json.h"

namespace coxswain::api {

// Objects of one kind, by group and plural.
class QuotaKind {
 public:
  QuotaKind(std::string_view group, std::string_view resource);

  bool counted() const { return type_ != Type::kNever; }  // true for all kinds except events
  // Whether an update can change an object's usage. If not, quotas only count the objects.
  bool changes() const { return type_ > Type::kPlain; }
  // Whether this key of a quota's `spec.hard`, such as `pods`, limits objects of this kind.
  bool uses(std::string_view name) const;
  // The usage of an object, keyed by these names. A pod that has finished, or whose deletion is overdue, uses
  // only `count/pods`.
  Amounts usage(const json::Value& object, std::int64_t now_unix_ms) const;
  // Whether the object is in all scopes of a quota. Without scopes, the quota is for all objects.
  bool in_scopes(const json::Value& quota, const json::Value& object) const;
  // A quota for cpu or memory refuses pods with a container that does not say how much it needs. Returns a
  // message like "must specify cpu for: a,b", or "" if nothing is missing. `names` are the quota's names that
  // uses() accepts.
  std::string missing(const Amounts& names, const json::Value& object) const;

 private:
  enum class Type : std::uint8_t { kNever, kPlain, kPods, kServices, kVolumeClaims, kDeviceClaims };
  bool in_scope(std::string_view scope, const json::Value& term, const json::Value& object) const;

  Type type_ = Type::kPlain;
  std::string count_;             // "count/deployments.apps"
  std::string_view other_count_;  // the legacy name of count_, or ""
};

// Whether `hard` limits a resource that the status of `quota` does not limit yet. `hard` is the spec.hard or
// status.hard of a quota, or null.
bool adds_limits(const json::Value& quota, const json::Value* hard);

// Returns the time after which quotas stop counting a pod that is stuck terminating, for example because its
// node is lost. Returns 0 if the pod is not being deleted.
std::int64_t pod_overdue_ms(const json::Value& pod);

}  // namespace coxswain::api
