#include "libs/registry/admission/matching.h"

#include <algorithm>
#include <utility>

#include "libs/api/rules/selector.h"
#include "libs/common/json/members.h"
#include "libs/registry/documents/stored_object.h"

namespace coxswain::registry {
namespace {

using api::schema::Resource;

bool lists(const json::Value& rule, std::string_view member, std::string_view wanted) {
  const json::Array& items = json::list_at(rule, member);
  return std::any_of(items.begin(), items.end(), [&](const json::Value& item) {
    return item.is_string() && (item.as_string() == "*" || item.as_string() == wanted);
  });
}

// "pods" matches only the resource, "pods/status" one subresource, and "pods/*" the resource and all its
// subresources.
bool lists_resource(const json::Value& rule, std::string_view resource, std::string_view subresource,
                    bool needs_name) {
  for (const json::Value& item : json::list_at(rule, "resources")) {
    if (!item.is_string()) continue;
    const std::string_view text = item.as_string();
    const std::size_t slash = text.find('/');
    const std::string_view first = text.substr(0, slash);
    const std::string_view second = slash == std::string_view::npos ? "" : text.substr(slash + 1);
    if ((first == resource || (first == "*" && !needs_name)) && (second == "*" || second == subresource))
      return true;
  }
  return false;
}

// Whether the rule matches the request, ignoring the group and the version.
bool fits(const json::Value& rule, const AdmissionRequest& request, const Resource& resource,
          std::string_view subresource) {
  if (!lists_resource(rule, resource.plural, subresource, request.is_review)) return false;
  if (!lists(rule, "operations", request.operation)) return false;
  const std::string scope = rule.get_string("scope", "*");
  if (scope != "*" && scope != (resource.namespaced ? "Namespaced" : "Cluster")) return false;
  const json::Array& names = json::list_at(rule, "resourceNames");
  return names.empty() || std::ranges::contains(names, json::Value(request.name));
}

bool names_version(const json::Value& rule, const Resource& resource) {
  return lists(rule, "apiGroups", resource.group) && lists(rule, "apiVersions", resource.version);
}

// Whether `other` and the request's resource name the same stored objects.
bool is_equivalent(const Resource& other, const AdmissionRequest& request) {
  const Resource& own = *request.entry->resource;
  if (!other.served || other.plural != own.plural || key_prefix(other, "") != key_prefix(own, ""))
    return false;
  return request.subresource.empty() || std::ranges::contains(other.subresources, request.subresource);
}

api::ApiResult<api::LabelSelector> selector_at(const json::Value& holder, std::string_view member) {
  const json::Value* given = json::object_at(holder, member);
  if (given == nullptr) return api::LabelSelector();
  Result<api::LabelSelector> selector = api::LabelSelector::from_json(*given);
  if (!selector.ok()) return api::internal_error(std::string(member) + ": " + selector.error().message);
  return *std::move(selector);
}

// The options of a CONNECT have no metadata, so only a selector for everything matches them.
bool selects(const api::LabelSelector& selector, const json::Value* object) {
  const json::Value* metadata = object == nullptr ? nullptr : object->find("metadata");
  return metadata != nullptr && selector.matches(metadata->find("labels"));
}

}  // namespace

const CatalogueEntry* match_rules(const json::Array& rules, std::string_view match_policy,
                                  const AdmissionRequest& request) {
  const CatalogueEntry* equivalent = nullptr;
  for (const json::Value& rule : rules) {
    if (!fits(rule, request, *request.entry->resource, request.subresource)) continue;
    if (names_version(rule, *request.entry->resource)) return request.entry;
    if (match_policy != "Equivalent" || equivalent != nullptr) continue;
    for (const CatalogueEntry& other : request.catalogue->entries()) {
      if (!is_equivalent(*other.resource, request) || !names_version(rule, *other.resource)) continue;
      equivalent = &other;
      break;
    }
  }
  return equivalent == nullptr && matches_alias(rules, request) ? request.alias : equivalent;
}

bool matches_alias(const json::Array& rules, const AdmissionRequest& request) {
  return request.alias != nullptr && std::ranges::any_of(rules, [&](const json::Value& rule) {
           return fits(rule, request, *request.alias->resource, "") &&
                  names_version(rule, *request.alias->resource);
         });
}

api::ApiResult<bool> match_selectors(AdmissionView& view, const json::Value& holder,
                                     const AdmissionRequest& request) {
  COX_ASSIGN_OR_RETURN(const api::LabelSelector objects, selector_at(holder, "objectSelector"));
  if (!objects.everything() && !selects(objects, request.object) && !selects(objects, request.old))
    return false;
  const Resource& resource = *request.entry->resource;
  const bool is_namespace = resource.group.empty() && resource.plural == "namespaces";
  if (!resource.namespaced && !is_namespace) return true;
  COX_ASSIGN_OR_RETURN(const api::LabelSelector namespaces, selector_at(holder, "namespaceSelector"));
  if (namespaces.everything()) return true;
  if (is_namespace && request.subresource.empty() && request.object != nullptr)
    return selects(namespaces, request.object);
  const json::Value* ns = view.find("", "namespaces", "", request.ns);
  if (ns == nullptr) return api::not_found({"", "namespaces"}, request.ns);
  return selects(namespaces, ns);
}

}  // namespace coxswain::registry
