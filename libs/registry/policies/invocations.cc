#include "libs/registry/policies/invocations.h"

#include <map>
#include <span>
#include <unordered_map>
#include <utility>

#include "libs/api/rules/selector.h"
#include "libs/common/json/members.h"
#include "libs/registry/admission/matching.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/documents/stored_object.h"

namespace coxswain::registry {
namespace {

Error failure(std::string message) { return make_error(ErrorCode::kInvalidArgument, std::move(message)); }

// The names under which a request matches. A POST to `bindings` has two (AdmissionRequest::alias).
struct Match {
  const CatalogueEntry* version = nullptr;  // the version of the request's own resource
  const CatalogueEntry* alias = nullptr;

  explicit operator bool() const { return version != nullptr || alias != nullptr; }
};

// Matches a MatchResources. Without rules, all resources match. An exclusion exempts a request only under the
// name that it matches.
Result<Match> match(AdmissionView& view, const json::Value* resources, const AdmissionRequest& request) {
  Match found{request.entry, request.alias};
  if (resources == nullptr) return found;
  const std::string policy = resources->get_string("matchPolicy");
  const auto match_both = [&](const json::Array& rules) {
    const CatalogueEntry* version = match_rules(rules, policy, request);
    return Match{version == request.alias ? nullptr : version,
                 matches_alias(rules, request) ? request.alias : nullptr};
  };
  if (const json::Array& rules = json::list_at(*resources, "resourceRules"); !rules.empty())
    found = match_both(rules);
  if (!found) return found;
  const Match excluded = match_both(json::list_at(*resources, "excludeResourceRules"));
  if (excluded.version != nullptr) found.version = nullptr;
  if (excluded.alias != nullptr) found.alias = nullptr;
  if (!found) return found;
  const api::ApiResult<bool> selected = match_selectors(view, *resources, request);
  if (!selected.ok()) return failure(selected.error().message);
  return *selected ? found : Match();
}

Result<std::vector<const json::Value*>> find_params(AdmissionView& view, const api::schema::Resource& kind,
                                                    const json::Value& reference,
                                                    const AdmissionRequest& request) {
  std::string ns = reference.get_string("namespace");
  if (!kind.namespaced && !ns.empty())
    return failure("paramRef.namespace must not be provided for a cluster-scoped `paramKind`");
  if (kind.namespaced && ns.empty()) ns = request.ns;
  if (kind.namespaced && ns.empty())
    return failure("cannot use namespaced paramRef in policy binding that matches cluster-scoped resources");
  std::vector<const json::Value*> found;
  if (const json::Value* wanted = json::object_at(reference, "selector")) {
    COX_ASSIGN_OR_RETURN(const api::LabelSelector selector, api::LabelSelector::from_json(*wanted));
    for (const auto& object : view.list(kind.group, kind.plural, ns)) {
      if (selector.matches(object->find_path({"metadata", "labels"}))) found.push_back(object.get());
    }
  } else if (const json::Value* object =
                 view.find(kind.group, kind.plural, ns, reference.get_string("name"))) {
    found.push_back(object);
  }
  if (found.empty() && reference.get_string("parameterNotFoundAction") == "Deny") {
    return failure("no params found for policy binding with `Deny` parameterNotFoundAction");
  }
  return found;
}

// `invocation` is complete except for its version and its parameters. `kind` is their kind, or null if the
// policy has no parameters.
Result<void> add_binding(AdmissionView& view, const AdmissionRequest& request, const Match& of_policy,
                         const CatalogueEntry* kind, Invocation invocation, std::vector<Invocation>& to) {
  COX_ASSIGN_OR_RETURN(const Match of_binding,
                       match(view, invocation.binding->find_path({"spec", "matchResources"}), request));
  // The policy and the binding must match the same name.
  if (of_binding.version != nullptr) invocation.version = of_policy.version;
  if (invocation.version == nullptr && of_binding.alias != nullptr) invocation.version = of_policy.alias;
  if (invocation.version == nullptr) return {};
  const json::Value* reference = invocation.binding->find_path({"spec", "paramRef"});
  if (kind == nullptr || reference == nullptr) {
    to.push_back(std::move(invocation));
    return {};
  }
  COX_ASSIGN_OR_RETURN(const std::vector<const json::Value*> all,
                       find_params(view, *kind->resource, *reference, request));
  for (const json::Value* params : all) {
    Invocation& added = to.emplace_back(invocation);
    added.params = params;
    if (kind->strategy->from_storage == nullptr && custom_kind(*kind->resource) == nullptr) continue;
    added.converted_params =
        std::make_shared<const json::Value>(served_with_defaults(*kind->resource, *kind->strategy, *params));
    added.params = added.converted_params.get();
  }
  return {};
}

// remembered_policy() compares the whole spec, which costs more than most expressions. But a parsed policy
// never changes, so each thread remembers the result by the policy's address.
std::shared_ptr<const CompiledPolicy> compiled_form(const ObjectList::value_type& policy,
                                                    const json::Value& spec) {
  struct Known {
    std::weak_ptr<const json::Value> policy;  // expires before the address can be reused
    std::weak_ptr<const CompiledPolicy> compiled;
  };
  constexpr std::size_t kMostKnown = 2048;
  thread_local std::unordered_map<const json::Value*, Known> all;
  if (all.size() >= kMostKnown) all.clear();
  Known& known = all[policy.get()];
  std::shared_ptr<const CompiledPolicy> compiled = known.compiled.lock();
  if (compiled != nullptr && !known.policy.expired()) return compiled;
  compiled = remembered_policy(policy->get_string_path({"metadata", "uid"}), spec);
  known = {policy, compiled};
  return compiled;
}

// The bindings by the name of their policy. Those of one policy keep their order.
class BindingsOfPolicies {
 public:
  explicit BindingsOfPolicies(const ObjectList& bindings) : unsorted_(bindings) {}

  // The first call builds the index, because most requests match no policy.
  auto of(std::string_view policy) {
    for (const auto& binding : std::exchange(unsorted_, {})) {
      const json::Value* name = binding->find_path({"spec", "policyName"});
      if (name != nullptr && name->is_string()) by_policy_.emplace(name->as_string(), binding.get());
    }
    return by_policy_.equal_range(policy);
  }

 private:
  std::span<const ObjectList::value_type> unsorted_;
  std::multimap<std::string_view, const json::Value*> by_policy_;
};

void add_policy(AdmissionView& view, const AdmissionRequest& request, const ObjectList::value_type& stored,
                BindingsOfPolicies& bindings, std::vector<Invocation>& to) {
  const json::Value& policy = *stored;
  const Result<Match> matched = match(view, policy.find_path({"spec", "matchConstraints"}), request);
  if (matched.ok() && !*matched) return;
  Invocation invocation{.policy = &policy};
  const auto [first, end] = bindings.of(policy.get_string_path({"metadata", "name"}));
  if (policy.find("spec") == nullptr || first == end) return;
  const json::Value* param_kind = json::object_at(invocation.spec(), "paramKind");
  const CatalogueEntry* kind =
      param_kind == nullptr ? nullptr : find_param_kind(*request.catalogue, *param_kind);
  if (!matched.ok() || (param_kind != nullptr && kind == nullptr)) {
    invocation.failure = "failed to configure policy: " +
                         (matched.ok() ? "failed to find resource referenced by paramKind: '" +
                                             param_kind->get_string("apiVersion") +
                                             ", Kind=" + param_kind->get_string("kind") + "'"
                                       : matched.error().message);
    return to.push_back(std::move(invocation));
  }
  invocation.compiled = compiled_form(stored, invocation.spec());
  for (auto bound = first; bound != end; ++bound) {
    invocation.binding = bound->second;
    if (const Result<void> added = add_binding(view, request, *matched, kind, invocation, to); !added.ok()) {
      to.push_back({.policy = &policy,
                    .binding = invocation.binding,
                    .failure = "failed to configure binding: " + added.error().message});
    }
  }
}

}  // namespace

std::string Invocation::names() const {
  return "'" + policy_name() +
         (binding == nullptr ? "" : "' with binding '" + binding->get_string_path({"metadata", "name"})) +
         "'";
}

std::vector<Invocation> find_invocations(AdmissionView& view, const AdmissionRequest& request,
                                         std::string_view policies, std::string_view bindings) {
  std::vector<Invocation> found;
  if (request.is_review) return found;
  const ObjectList& all_bindings = view.list(kAdmissionGroup, bindings, "");
  if (all_bindings.empty()) return found;
  BindingsOfPolicies by_policy(all_bindings);
  for (const auto& policy : view.list(kAdmissionGroup, policies, ""))
    add_policy(view, request, policy, by_policy, found);
  return found;
}

const CatalogueEntry* find_param_kind(const Catalogue& catalogue, const json::Value& param_kind) {
  const CatalogueEntry* kind =
      catalogue.find_kind(param_kind.get_string("apiVersion"), param_kind.get_string("kind"));
  return kind != nullptr && kind->resource->served ? kind : nullptr;
}

api::Status forbidden_request(const AdmissionRequest& request, const std::string& why) {
  std::string name = request.name;
  if (name.empty() && request.object != nullptr)
    name = request.object->get_string_path({"metadata", "generateName"});
  const api::schema::Resource& resource =
      *(request.alias != nullptr ? request.alias : request.entry)->resource;
  return api::forbidden({std::string(resource.group), std::string(resource.plural)},
                        name.empty() ? "Unknown" : name, why);
}

}  // namespace coxswain::registry
