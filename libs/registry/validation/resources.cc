// Validates resource requests and limits.
#include "libs/api/meta/quantity.h"
#include "libs/registry/validation/pod_parts.h"

namespace coxswain::registry {
namespace {

bool starts_with(const std::string& text, std::string_view prefix) { return text.rfind(prefix, 0) == 0; }
bool huge_pages(const std::string& name) { return starts_with(name, "hugepages-"); }
bool qualified(const std::string& name) { return name.contains('/'); }
// Whether Kubernetes defines the resource: its name has no prefix, or a kubernetes.io prefix.
bool native(const std::string& name) { return !qualified(name) || name.contains("kubernetes.io/"); }
bool extended(const std::string& name) {
  return !native(name) && !starts_with(name, "requests.") &&
         api::check_qualified_name("requests." + name).empty();
}
// Object counts and extended resources must be integers.
bool is_counted(const std::string& name) {
  if (name == "cpu" || name == "memory") return false;
  for (const char* other :
       {"pods", "resourcequotas", "services", "replicationcontrollers", "secrets", "configmaps",
        "persistentvolumeclaims", "services.nodeports", "services.loadbalancers"}) {
    if (name == other) return true;
  }
  return extended(name);
}

bool for_containers(const std::string& name) {
  return name == "cpu" || name == "memory" || name == "ephemeral-storage" || huge_pages(name);
}
bool standard(const std::string& name) {
  if (for_containers(name)) return true;
  for (const char* other :
       {"storage", "pods", "resourcequotas", "services", "replicationcontrollers", "secrets", "configmaps",
        "persistentvolumeclaims", "services.nodeports", "services.loadbalancers", "requests.cpu",
        "requests.memory", "requests.storage", "requests.ephemeral-storage", "limits.cpu", "limits.memory",
        "limits.ephemeral-storage"}) {
    if (name == other) return true;
  }
  return starts_with(name, "requests.hugepages-");
}

Result<api::Quantity> parse(const json::Value& value) {
  return api::Quantity::parse(value.is_string() ? value.as_string() : json::write(value));
}

void validate_pages(const std::string& name, const api::Quantity& amount, const std::string& path,
                    FieldErrors& errors) {
  const auto page = api::Quantity::parse(name.substr(std::string_view("hugepages-").size()));
  if (page.ok() && page->value() > 0 && amount.value() % page->value() == 0) return;
  errors.invalid(path, amount.to_string(),
                 amount.to_string() + " is not positive integer multiple of " + name);
}

void validate_amounts(const json::Value* amounts, const std::string& path, FieldErrors& errors) {
  if (amounts == nullptr || !amounts->is_object()) return;
  for (const json::Member& amount : amounts->as_object()) {
    const std::string at = keyed(path, amount.first);
    validate_container_resource_name(amount.first, at, errors);
    validate_quantity(amount.first, amount.second, at, errors);
    if (!huge_pages(amount.first)) continue;
    if (const auto quantity = parse(amount.second); quantity.ok())
      validate_pages(amount.first, *quantity, at, errors);
  }
}

// A request must not exceed its limit, and must equal it for resources that cannot be overcommitted.
void compare(const json::Value* requests, const json::Value* limits, const std::string& path,
             FieldErrors& errors) {
  if (requests == nullptr || !requests->is_object()) return;
  for (const json::Member& request : requests->as_object()) {
    const std::string& name = request.first;
    const json::Value* limit = limits == nullptr ? nullptr : limits->find(name);
    if (limit == nullptr) {
      if (!is_overcommit_allowed(name))
        errors.required(path + ".limits", "Limit must be set for non overcommitable resources");
      continue;
    }
    const auto wanted = parse(request.second);
    const auto most = parse(*limit);
    if (!wanted.ok() || !most.ok()) continue;
    if (!is_overcommit_allowed(name) && !(*wanted == *most)) {
      errors.invalid(path + ".requests", wanted->to_string(),
                     "must be equal to " + name + " limit of " + most->to_string());
    } else if (*wanted > *most) {
      errors.invalid(path + ".requests", wanted->to_string(),
                     "must be less than or equal to " + name + " limit of " + most->to_string());
    }
  }
}

void count_kinds(const json::Value* amounts, bool& compute, bool& pages) {
  if (amounts == nullptr || !amounts->is_object()) return;
  for (const json::Member& amount : amounts->as_object()) {
    compute = compute || amount.first == "cpu" || amount.first == "memory";
    pages = pages || huge_pages(amount.first);
  }
}

void validate_claims(const json::Value& resources, const std::string& path,
                     const std::set<std::string>& claims, FieldErrors& errors) {
  std::set<std::string> seen, with_request;
  std::size_t index = 0;
  for (const json::Value& claim : list_at(resources, "claims")) {
    const std::string at = indexed(path + ".claims", index++);
    const std::string name = claim.get_string("name");
    const std::string request = claim.get_string("request");
    if (name.empty()) {
      errors.required(at);
      continue;
    }
    if (!request.empty()) errors.invalid_each(at + ".request", request, api::check_dns1123_label(request));
    const std::string key = request.empty() ? name : name + "/" + request;
    if (seen.contains(name) || (request.empty() && with_request.contains(name)))
      errors.duplicate(at, name);
    else if (!seen.insert(key).second)
      errors.duplicate(at, key);
    if (!request.empty()) with_request.insert(name);
    if (claims.count(name) == 0) errors.not_found(at, name);
  }
}

}  // namespace

void validate_resource_name(const std::string& name, const std::string& path, FieldErrors& errors) {
  const api::NameErrors wrong = api::check_qualified_name(name);
  errors.invalid_each(path, name, wrong);
  if (wrong.empty() && !qualified(name) && !standard(name))
    errors.invalid(path, name, "must be a standard resource type or fully qualified");
}

void validate_container_resource_name(const std::string& name, const std::string& path, FieldErrors& errors) {
  validate_resource_name(name, path, errors);
  if (!qualified(name)) {
    if (!for_containers(name)) errors.invalid(path, name, "must be a standard resource for containers");
  } else if (!native(name) && !extended(name)) {
    errors.invalid(path, name, "doesn't follow extended resource name standard");
  }
}

void validate_quota_resource_name(const std::string& name, const std::string& path, FieldErrors& errors) {
  validate_resource_name(name, path, errors);
  if (!qualified(name) && !is_quota_resource(name))
    errors.invalid(path, name, "must be a standard resource for quota");
}

bool is_quota_resource(const std::string& name) { return standard(name) && name != "storage"; }

bool is_extended_resource(const std::string& name) { return extended(name); }

bool is_overcommit_allowed(const std::string& name) { return native(name) && !huge_pages(name); }

void validate_quantity(const std::string& resource, const json::Value& value, const std::string& path,
                       FieldErrors& errors) {
  const auto quantity = parse(value);
  if (!quantity.ok()) return errors.invalid(path, value, quantity.error().message);
  if (quantity->sign() < 0) errors.invalid(path, quantity->to_string(), "must be greater than or equal to 0");
  if (is_counted(resource) && !quantity->is_whole())
    errors.invalid(path, quantity->to_string(), "must be an integer");
}

void validate_resources(const json::Value& resources, const std::string& path,
                        const std::set<std::string>& claims, FieldErrors& errors) {
  const json::Value* limits = resources.find("limits");
  const json::Value* requests = resources.find("requests");
  validate_amounts(limits, path + ".limits", errors);
  validate_amounts(requests, path + ".requests", errors);
  compare(requests, limits, path, errors);
  bool compute = false;
  bool pages = false;
  count_kinds(limits, compute, pages);
  count_kinds(requests, compute, pages);
  if (pages && !compute) errors.forbidden(path, "HugePages require cpu or memory");
  validate_claims(resources, path, claims, errors);
}

}  // namespace coxswain::registry
