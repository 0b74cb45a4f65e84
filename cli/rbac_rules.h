// The rules of RBAC for `coxctl auth`: the table of a user's permissions, and what a role or a binding lacks.
// Pure.
#pragma once

#include <string>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/json/json.h"

namespace coxswain::cli {

// The rows of `auth can-i --list` for the status of a SelfSubjectRulesReview: resource, URLs, names, verbs.
Result<std::vector<std::vector<std::string>>> permission_rows(const json::Value& status);

// RBAC allows any verb, so a typo would only lead to a misleading "no". Returns a line, or "" for a known
// verb.
std::string warning_about_verb(const std::string& verb, bool is_url);

struct ReconcileOptions {
  bool remove_extra_permissions = false, remove_extra_subjects = false;
};

struct Reconciliation {
  std::string operation;  // "", "create", "update" or "recreate"
  json::Value object;     // what the server should have
  bool has_opted_out = false;
  std::string report;  // for people; "" without an operation
};

// `wanted` is a Role, a ClusterRole or a binding of either. `existing` is null if the server has none.
Result<Reconciliation> reconcile_rbac(const json::Value& existing, const json::Value& wanted,
                                      ReconcileOptions options);

}  // namespace coxswain::cli
