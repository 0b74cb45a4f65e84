// Why an admission policy refuses all requests, or has no effect.
#include <algorithm>

#include "libs/api/rules/selector.h"
#include "libs/why/rules.h"

namespace coxswain::why {
namespace {

// `object` is a policy or a binding. `ending` is "policies" or "policybindings".
std::string sibling_resource(const Value& object, const std::string& ending) {
  return (text(object, "kind").starts_with("Mutating") ? "mutatingadmission" : "validatingadmission") +
         ending + ".admissionregistration.k8s.io";
}

// `lack` ends the sentence that says why the policy cannot be evaluated.
Finding& add_unusable(Inquiry& q, std::string_view reason, const Value& policy, const std::string& lack) {
  const bool is_ignored = text(policy, "spec.failurePolicy") == "Ignore";
  return q.add(is_ignored ? Level::kWarning : Level::kCause, reason, policy,
               "The " + title_of(policy) +
                   (is_ignored ? " is skipped" : " refuses all requests that it matches") + ", because " +
                   lack + ".");
}

// Whether the paramRef of a binding finds no object. Returns false if the caller may not read them.
bool lacks_params(Inquiry& q, const std::string& resource, const Value& reference) {
  const std::string& ns = text(reference, "namespace");
  if (at(reference, "selector").is_null()) return q.get(resource, ns, text(reference, "name")).is_missing;
  const auto selector = api::LabelSelector::from_json(at(reference, "selector"));
  const std::size_t cost = json::write(reference).size();
  return selector.ok() &&
         std::ranges::none_of(
             q.list(resource, ns),
             [&](Item* item) {
               return !q.spend(cost) || selector->matches(q.open(*item).find_path({"metadata", "labels"}));
             }) &&
         q.may_list(resource, ns);
}

void check_params(Inquiry& q, const Value& policy, const Value& binding) {
  const Value &wanted = at(policy, "spec.paramKind"), &reference = at(binding, "spec.paramRef");
  if (wanted.is_null()) return;
  const std::string kind = text(wanted, "kind") + " (" + text(wanted, "apiVersion") + ")";
  const auto offer_deletion = [&](Finding& finding) {
    finding.step(
        "If the policy prevents the repair, save its binding and delete it. Requests then pass unchecked.",
        command_on(binding, "delete"));
  };
  const auto served = q.source.find_kind(text(wanted, "apiVersion"), text(wanted, "kind"));
  if (!served)
    return offer_deletion(
        add_unusable(q, "MissingParamKind", policy,
                     "its binding " + name_of(binding) + " needs the kind " + kind + ", which is not served")
            .step("Install the definition of that kind, or correct spec.paramKind.",
                  command_on(policy, "edit")));
  if (text(reference, "parameterNotFoundAction") != "Deny") return;
  if (served->is_namespaced && text(reference, "namespace").empty())
    return q.note("Parameters in the namespace of each request were not checked.");
  if (lacks_params(q, served->resource, reference))
    offer_deletion(
        add_unusable(q, "MissingParams", policy, "its binding " + name_of(binding) + " finds no " + kind)
            .because("Its paramRef is " + json::write(reference) + ".")
            .step("Create the parameters, or correct spec.paramRef.", command_on(binding, "edit")));
}

}  // namespace

void check_policy(Inquiry& q, const Value& policy) {
  const std::string resource = sibling_resource(policy, "policybindings");
  bool is_bound = false;
  for (Item* item : q.list(resource, "")) {
    if (!q.spend(50)) return;
    if (item->string("spec.policyName") != name_of(policy)) continue;
    is_bound = true;
    check_params(q, policy, q.open(*item));
  }
  if (!is_bound && q.may_list(resource, ""))
    q.add(Level::kNote, "PolicyNotBound", policy,
          "The " + title_of(policy) + " has no effect without a binding.")
        .step("Create a binding that has this name in spec.policyName.");
}

void check_policy_binding(Inquiry& q, const Value& binding) {
  const std::string& name = text(binding, "spec.policyName");
  const Lookup policy = q.get(sibling_resource(binding, "policies"), "", name);
  if (policy.object != nullptr) check_params(q, *policy.object, binding);
  if (policy.is_missing)
    q.add(Level::kWarning, "MissingPolicy", binding,
          "The " + title_of(binding) + " has no effect, because the policy " + name + " does not exist.")
        .step("Create the policy, or correct spec.policyName.", command_on(binding, "edit"));
}

}  // namespace coxswain::why
