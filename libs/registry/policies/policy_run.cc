#include "libs/registry/policies/policy_run.h"

#include <algorithm>
#include <string>
#include <utility>

#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"

namespace coxswain::registry {
namespace {

namespace cel = api::cel;

constexpr std::uint64_t kSmallBudget = 20'000;  // about a millisecond
constexpr std::uint64_t kCostOfRun = 50;        // the cost of preparing the inputs
constexpr std::size_t kMaxShownSourceBytes = 2048;

Error failure(std::string message) { return make_error(ErrorCode::kInvalidArgument, std::move(message)); }

std::uint64_t cost_of_copy(const json::Value& value) {
  constexpr std::size_t kBytesPerCost = 100;
  std::uint64_t cost = 1;
  if (value.is_string()) cost += value.as_string().size() / kBytesPerCost;
  if (value.is_array()) {
    for (const json::Value& item : value.as_array()) cost += cost_of_copy(item);
  }
  if (value.is_object()) {
    for (const auto& [key, member] : value.as_object())
      cost += key.size() / kBytesPerCost + cost_of_copy(member);
  }
  return cost;
}

}  // namespace

api::ApiResult<void> PolicyWork::check_budget(const AdmissionRequest& request, const Invocation& invocation) {
  if (std::exchange(binding_, invocation.binding) != invocation.binding) cost_before_binding_ = cost;
  if (invocation.params == nullptr || cost - cost_before_binding_ <= cel::kObjectBudget) return {};
  return forbidden_request(
      request,
      "policy " + invocation.names() +
          " has run out of its cost budget: select fewer parameters, or make its expressions simpler");
}

void PolicyWork::count_copies(const json::Value& value, std::uint64_t copies) {
  cost += copies * cost_of_copy(value);
}

PolicyRun::PolicyRun(PolicyWork& work, const AdmissionRequest& request, const CatalogueEntry& version,
                     const CompiledPolicy& policy, const json::Value* params)
    : work_(work), request_(request), policy_(policy), inputs_(kPolicyInputs) {
  work.cost += kCostOfRun;
  const bool needs_no_copy = &version == request.entry && !policy.names_managers;
  const auto shown = [&](json::Value object, std::string_view managers) {
    return with_managers(std::move(object), policy.names_managers ? managers : "");
  };
  if (policy.uses[kObjectInput]) {
    inputs_[kObjectInput].document = needs_no_copy && !request.is_new
                                         ? request.object
                                         : &(object_ = shown(object_as(request, version), request.managers));
  }
  if (policy.uses[kOldObjectInput]) {
    inputs_[kOldObjectInput].document =
        needs_no_copy ? request.old : &(old_ = shown(old_object_as(request, version), request.old_managers));
  }
  if (policy.uses[kRequestInput])
    inputs_[kRequestInput].document = &(description_ = describe_request(request, version));
  for (const json::Value* copy : {&object_, &old_, &description_}) work.count_copies(*copy, 1);
  const api::schema::Resource& resource = *request.entry->resource;
  if (policy.uses[kNamespaceInput] && resource.namespaced) {
    inputs_[kNamespaceInput].document = work.view.find("", "namespaces", "", request.ns);
  }
  inputs_[kParamsInput].document = params;
  authorizer_ = [this](const cel::AccessQuestion& question) { return authorize(question); };
  own_resource_ = {.group = resource.group,
                   .resource = resource.plural,
                   .subresource = request.subresource,
                   .namespace_name = request.ns,
                   .name = request.name};
  inputs_[kAuthorizerInput].authorizer = &authorizer_;
  inputs_[kRequestResourceInput] = {.authorizer = &authorizer_, .question = &own_resource_};
  for (const PolicyExpression& variable : policy.variables) {
    inputs_.push_back({.program = variable.program ? &*variable.program : nullptr});
  }
}

// RBAC ignores selectors, so they do not affect the decision.
cel::AccessAnswer PolicyRun::authorize(const cel::AccessQuestion& question) const {
  const Access access{.verb = question.verb,
                      .path = question.path,
                      .group = question.group,
                      .resource = question.resource,
                      .subresource = question.subresource,
                      .ns = question.namespace_name,
                      .name = question.name};
  const std::string ns(question.account_namespace);
  const UserInfo account{.name = "system:serviceaccount:" + ns + ":" + std::string(question.account_name),
                         .groups = {"system:serviceaccounts", "system:serviceaccounts:" + ns}};
  const AccessDecision decision =
      work_.view.decide(question.account_name.empty() ? *request_.user : account, access);
  return {.allowed = decision.allowed, .reason = decision.reason};
}

void PolicyRun::start(std::uint64_t budget) {
  has_small_budget_ = !work_.view.is_on_worker();
  evaluation_.emplace(inputs_,
                      has_small_budget_ ? kSmallBudget - std::min(kSmallBudget, work_.cost) : budget);
}

Result<json::Value> PolicyRun::run(const PolicyExpression& expression) {
  if (!expression.program) return failure("compilation error: " + expression.mistake);
  const std::uint64_t before = evaluation_->cost();
  Result<json::Value> result = evaluation_->run(*expression.program);
  work_.cost += evaluation_->cost() - before;
  if (out_of_budget()) {
    if (has_small_budget_ && !work_.starts_again) work_.view.continue_on_worker();
    work_.starts_again = has_small_budget_;
    return failure(
        "validation failed due to running out of cost budget, no further validation rules will be run");
  }
  if (result.ok()) return result;
  return failure("expression '" + std::string(utf8_start(expression.source, kMaxShownSourceBytes)) +
                 "' resulted in error: " + result.error().message);
}

Result<bool> PolicyRun::matches() {
  if (policy_.conditions.empty()) return true;
  start(cel::kMatchConditionsBudget);
  std::vector<std::string> errors;
  for (const PolicyExpression& condition : policy_.conditions) {
    const Result<json::Value> holds = run(condition);
    if (holds.ok() && *holds == json::Value(false)) return false;
    if (!holds.ok() && out_of_budget()) return holds.error();
    if (!holds.ok()) errors.push_back(holds.error().message);
  }
  if (errors.empty()) return true;
  return failure(errors.size() == 1 ? errors.front() : "[" + join(errors, ", ") + "]");
}

}  // namespace coxswain::registry
