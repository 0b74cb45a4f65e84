// Runs the expressions of a policy for one request.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "libs/registry/admission/plugin.h"
#include "libs/registry/admission/request.h"
#include "libs/registry/catalogue/catalogue.h"
#include "libs/registry/policies/compiled_policy.h"
#include "libs/registry/policies/invocations.h"

namespace coxswain::registry {

// The state that all expressions of one plugin share. On an I/O thread they get a small budget. When it is
// spent, the request starts again on a worker, and the remaining results of this run are meaningless.
struct PolicyWork {
  explicit PolicyWork(AdmissionView& s) : view(s) {}
  AdmissionView& view;
  std::uint64_t cost = 0;
  bool starts_again = false;

  // Call it before each run of a binding. All parameters of a binding share one budget, because the users of
  // a namespace may be able to create many parameter objects. The error goes to the client regardless of the
  // failurePolicy. Otherwise such users could keep the policy from running with an administrator's
  // parameters.
  api::ApiResult<void> check_budget(const AdmissionRequest& request, const Invocation& invocation);
  // Adds the cost of making `copies` copies of `value`.
  void count_copies(const json::Value& value, std::uint64_t copies);

 private:
  const json::Value* binding_ = nullptr;  // the binding that is running
  std::uint64_t cost_before_binding_ = 0;
};

class PolicyRun {
 public:
  // All arguments must outlive this object, and the object of the request must not change. `params` may be
  // null.
  PolicyRun(PolicyWork& work, const AdmissionRequest& request, const CatalogueEntry& version,
            const CompiledPolicy& policy, const json::Value* params);
  PolicyRun(const PolicyRun&) = delete;  // the inputs refer to its members
  PolicyRun& operator=(const PolicyRun&) = delete;

  // Whether all match conditions hold. A false condition takes precedence over the errors of the others.
  Result<bool> matches();

  // All expressions that run after this call share `budget` and the values of the policy's variables.
  void start(std::uint64_t budget);
  // Errors have the same wording as in Kubernetes.
  Result<json::Value> run(const PolicyExpression& expression);
  bool out_of_budget() const { return evaluation_->out_of_budget(); }

 private:
  api::cel::AccessAnswer authorize(const api::cel::AccessQuestion& question) const;

  PolicyWork& work_;
  const AdmissionRequest& request_;
  const CompiledPolicy& policy_;
  json::Value object_, old_, description_;  // storage for inputs that had to be built or converted
  api::cel::Authorizer authorizer_;
  api::cel::AccessQuestion own_resource_;
  std::vector<api::cel::Input> inputs_;
  std::optional<api::cel::Evaluation> evaluation_;
  bool has_small_budget_ = false;
};

}  // namespace coxswain::registry
