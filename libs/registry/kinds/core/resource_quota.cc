// ResourceQuotas.
#include <map>
#include <set>

#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"
#include "libs/registry/validation/quantities.h"

namespace coxswain::registry {
namespace {

void validate_amounts(const json::Value& amounts, const std::string& path, FieldErrors& errors) {
  for (const json::Member& amount : amounts.as_object()) {
    const std::string at = keyed(path, amount.first);
    validate_quota_resource_name(amount.first, at, errors);
    validate_quantity(amount.first, amount.second, at, errors);
  }
}

// --- scopes ----------------------------------------------------------------------------------------

constexpr std::string_view kScopes[] = {
    "Terminating",           "NotTerminating",           "BestEffort", "NotBestEffort", "PriorityClass",
    "VolumeAttributesClass", "CrossNamespacePodAffinity"};

bool is_scope(std::string_view scope) {
  return std::find(std::begin(kScopes), std::end(kScopes), scope) != std::end(kScopes);
}

// Whether objects that a scope selects have this resource at all.
bool fits(std::string_view scope, const std::string& resource) {
  if (scope == "BestEffort") return resource == "pods";
  if (scope == "VolumeAttributesClass")
    return resource == "persistentvolumeclaims" || resource == "requests.storage";
  for (const char* other :
       {"pods", "cpu", "memory", "limits.cpu", "limits.memory", "requests.cpu", "requests.memory"}) {
    if (resource == other) return true;
  }
  return false;
}

// `shown` is the value that error messages quote.
void validate_scopes(const std::set<std::string>& scopes, const json::Value& spec, const std::string& path,
                     const json::Value& shown, FieldErrors& errors) {
  for (const std::string& scope : scopes) {
    if (!is_scope(scope)) continue;
    for (const json::Member& amount : part_of(spec, "hard").as_object()) {
      if (is_quota_resource(amount.first) && !fits(scope, amount.first))
        errors.invalid(path, shown, "unsupported scope applied to resource");
    }
  }
  for (const auto& [one, other] :
       {std::pair("BestEffort", "NotBestEffort"), std::pair("Terminating", "NotTerminating")}) {
    if (scopes.count(one) != 0 && scopes.count(other) != 0) errors.invalid(path, shown, "conflicting scopes");
  }
}

std::set<std::string> scopes_of(const json::Value& spec) {
  std::set<std::string> scopes;
  for (const json::Value& scope : list_at(spec, "scopes")) scopes.insert(scope.as_string());
  return scopes;
}

void validate_expression(const json::Value& expression, const std::string& path, FieldErrors& errors) {
  const std::string scope = expression.get_string("scopeName");
  const std::string op = expression.get_string("operator");
  const json::Array& values = list_at(expression, "values");
  if (!is_scope(scope)) errors.invalid(path + ".scopeName", scope, "unsupported scope");
  if (is_scope(scope) && scope != "PriorityClass" && scope != "VolumeAttributesClass" && op != "Exists") {
    errors.invalid(path + ".operator", op,
                   "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, "
                   "ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, "
                   "ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity");
  }
  if (op == "In" || op == "NotIn") {
    if (values.empty()) {
      errors.required(path + ".values",
                      "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector");
    }
  } else if (op == "Exists" || op == "DoesNotExist") {
    if (!values.empty()) {
      errors.invalid(path + ".values", json::Value(values),
                     "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector");
    }
  } else {
    errors.invalid(path + ".operator", op, "not a valid selector operator");
  }
}

void validate_selector(const json::Value& spec, FieldErrors& errors) {
  const json::Value* selector = object_at(spec, "scopeSelector");
  if (selector == nullptr) return;
  const std::string path = "spec.scopeSelector.matchExpressions";
  std::set<std::string> scopes;
  for (const json::Value& expression : list_at(*selector, "matchExpressions")) {
    validate_expression(expression, path, errors);
    scopes.insert(expression.get_string("scopeName"));
  }
  validate_scopes(scopes, spec, path, *selector, errors);
}

// --- whole object ----------------------------------------------------------------------------------

void rules(const json::Value& object, FieldErrors& errors) {
  const json::Value& spec = spec_of(object);
  validate_amounts(part_of(spec, "hard"), "spec.hard", errors);
  const json::Value scopes(list_at(spec, "scopes"));
  for (const json::Value& scope : scopes.as_array()) {
    if (!is_scope(scope.as_string())) errors.invalid("spec.scopes", scopes, "unsupported scope");
  }
  validate_scopes(scopes_of(spec), spec, "spec.scopes", scopes, errors);
  validate_selector(spec, errors);
}

void warn(const Context& context, const json::Value& object) {
  if (context.warnings == nullptr) return;
  const json::Value& hard = part_of(spec_of(object), "hard");
  for (const std::string name : {"cpu", "memory", "storage", "ephemeral-storage"}) {
    std::string request_name = "requests." + name;
    const std::string limit_name = "limits." + name;
    if (hard.find(request_name) == nullptr && (name == "cpu" || name == "memory")) request_name = name;
    const auto request = quantity_at(hard, request_name);
    const auto limit = quantity_at(hard, limit_name);
    if (!request || !limit || *request <= *limit) continue;
    context.warnings->push_back("ResourceQuota " + request_name + " (" + request->to_string() +
                                ") should be less than " + limit_name + " (" + limit->to_string() + ")");
  }
}

void validate_create(const Context& context, const json::Value& object, Causes& out) {
  warn(context, object);
  validate<rules>(context, object, out);
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  rules(object, errors);
  if (scopes_of(spec_of(old)) != scopes_of(spec_of(object)))
    errors.invalid("spec.scopes", json::Value(list_at(spec_of(object), "scopes")), "field is immutable");
}

void validate_status(const Context&, const json::Value&, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  const json::Value& status = part_of(object, "status");
  validate_amounts(part_of(status, "hard"), "status.hard", errors);
  validate_amounts(part_of(status, "used"), "status.used", errors);
}

// Returns a cell such as "pods: 1/10, ...". `limits` selects the "limits.*" resources or all others.
std::string usage_cell(const json::Value& object, bool limits) {
  const json::Value& status = part_of(object, "status");
  const json::Value& used = part_of(status, "used");
  std::map<std::string, std::string> sorted;
  for (const json::Member& amount : part_of(status, "hard").as_object()) {
    if (amount.first.starts_with("limits.") != limits) continue;
    const auto text = [](const std::optional<api::Quantity>& quantity) {
      return quantity.value_or(api::Quantity()).to_string();
    };
    sorted.emplace(amount.first,
                   text(quantity_at(used, amount.first)) + "/" + text(quantity_of(&amount.second)));
  }
  std::string cell;
  for (const auto& [name, text] : sorted) cell += (cell.empty() ? "" : ", ") + name + ": " + text;
  return cell;
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  if (column == "Request") return usage_cell(object, false);
  if (column == "Limit") return usage_cell(object, true);
  return nullptr;
}

}  // namespace

Kind core_resource_quota() {
  return {"",
          "ResourceQuota",
          {.prepare_create = clear_status,
           .validate_create = validate_create,
           .validate_update = validate_update,
           .validate_status_update = validate_status,
           .table_cell = table_cell}};
}

}  // namespace coxswain::registry
