#include "libs/registry/aggregation/extension_apis.h"

#include <algorithm>
#include <charconv>
#include <tuple>
#include <utility>

#include "libs/api/openapi/discovery.h"
#include "libs/common/base/text_map.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/aggregation/local_api_services.h"

namespace coxswain::registry {
namespace {

using json::Value;

constexpr std::size_t kMostResources = 50'000;

Value strings_at(const Value& object, std::string_view member) {
  return json::list_of_strings(json::strings_in(json::list_at(object, member)));
}

void copy_other_names(const Value& resource, Value& entry) {
  for (const char* member : {"shortNames", "categories"}) {
    if (!json::list_at(resource, member).empty()) entry.set(member, strings_at(resource, member));
  }
}

Value response_kind(const Value& resource, const std::string& group, const std::string& version) {
  const std::string own_version = resource.get_string("version");
  return Value::object({{"group", own_version.empty() ? group : resource.get_string("group")},
                        {"version", own_version.empty() ? version : own_version},
                        {"kind", resource.get_string("kind")}});
}

std::string name_of(const Value& group, bool is_aggregated) {
  return is_aggregated ? group.get_string_path({"metadata", "name"}) : group.get_string("name");
}

Value& group_in(json::Array& groups, const std::string& name, bool is_aggregated) {
  for (Value& group : groups) {
    if (name_of(group, is_aggregated) == name) return group;
  }
  Value named = Value::object({{"name", name}});
  return groups.emplace_back(is_aggregated ? Value::object({{"metadata", std::move(named)}})
                                           : std::move(named));
}

// kubectl takes the first group that has a resource with the name that the user has typed.
void sort_groups(const TextMap<std::int64_t>& priorities, bool is_aggregated, json::Array& groups) {
  std::ranges::sort(groups, {}, [&](const Value& group) {
    std::string name = name_of(group, is_aggregated);
    const std::int64_t priority = priorities.find(name)->second;
    const bool is_first = name == "apiregistration.k8s.io";  // as in Kubernetes, whatever the priorities are
    return std::tuple(!is_first, -priority, std::move(name));
  });
}

Value resources_of_list(const Value& list, const std::string& group, const std::string& version) {
  if (json::list_at(list, "resources").size() > kMostResources) return nullptr;
  json::Array out;
  TextMap<std::size_t> places;  // maps each name to its index in `out`
  for (const Value& resource : json::list_at(list, "resources")) {
    const std::string name = resource.get_string("name");
    const std::size_t slash = name.find('/');
    if (name.empty() || slash == 0) continue;
    const auto [place, is_new] = places.try_emplace(name.substr(0, slash), out.size());
    // Some extension servers list a subresource without listing its parent resource.
    if (is_new) {
      out.push_back(Value::object({{"resource", place->first},
                                   {"responseKind", Value::object()},
                                   {"scope", resource.get_bool("namespaced") ? "Namespaced" : "Cluster"},
                                   {"singularResource", ""},
                                   {"verbs", Value::array()}}));
    }
    Value& entry = out[place->second];
    Value& described =
        slash == std::string::npos
            ? entry
            : entry["subresources"].push_back(Value::object({{"subresource", name.substr(slash + 1)}}));
    described.set("responseKind", response_kind(resource, group, version));
    described.set("verbs", strings_at(resource, "verbs"));
    if (slash != std::string::npos) continue;
    entry.set("singularResource", resource.get_string("singularName"));
    copy_other_names(resource, entry);
  }
  return out;
}

// The members that resources and subresources have in common in aggregated discovery.
Value known_members(const Value& given, const char* name) {
  Value kind = Value::object();
  for (const char* member : {"group", "version", "kind"})
    kind.set(member, given.get_string_path({"responseKind", member}));
  return Value::object({{name, given.get_string(name)},
                        {"responseKind", std::move(kind)},
                        {"verbs", strings_at(given, "verbs")}});
}

Value resources_of_version(const Value& version) {
  json::Array out;
  std::size_t count = 0;
  for (const Value& resource : json::list_at(version, "resources")) {
    count += 1 + json::list_at(resource, "subresources").size();
    if (count > kMostResources) return nullptr;
    if (resource.get_string("resource").empty()) continue;
    Value& entry = out.emplace_back(known_members(resource, "resource"));
    for (const char* member : {"scope", "singularResource"}) entry.set(member, resource.get_string(member));
    copy_other_names(resource, entry);
    for (const Value& subresource : json::list_at(resource, "subresources"))
      entry["subresources"].push_back(known_members(subresource, "subresource"));
  }
  return out;
}

}  // namespace

Value resources_for_discovery(const Value& document, const std::string& group, const std::string& version) {
  if (document.get_string("kind") == "APIResourceList" || document.find("resources") != nullptr)
    return resources_of_list(document, group, version);
  for (const Value& one : json::list_at(document, "items")) {
    if (name_of(one, true) != group) continue;
    for (const Value& described : json::list_at(one, "versions")) {
      if (described.get_string("version") == version && described.get_string("freshness") != "Stale")
        return resources_of_version(described);
    }
  }
  return nullptr;
}

void add_to_discovery(const std::vector<ExtensionApi>& apis, Value& document) {
  const bool is_aggregated = document.get_string("kind") == "APIGroupDiscoveryList";
  json::Array& groups = document[is_aggregated ? "items" : "groups"].as_array();
  TextMap<std::int64_t> priorities;
  for (const Value& group : groups) {
    const std::string name = name_of(group, is_aggregated);
    priorities[name] = priority_of_local_group(name);
  }
  for (const ExtensionApi& api : apis) {
    priorities[api.group] = std::max(priorities[api.group], api.spec.get_int("groupPriorityMinimum"));
    Value& group = group_in(groups, api.group, is_aggregated);
    Value version = Value::object({{"version", api.version}});
    if (is_aggregated) {
      if (api.resources != nullptr) version.set("resources", std::int64_t{&api - apis.data()});
      version.set("freshness", api.resources == nullptr ? "Stale" : "Current");
    } else {
      version.set("groupVersion", api.group + "/" + api.version);
      if (group.find("preferredVersion") == nullptr) group.set("preferredVersion", version);
    }
    const json::Array& known = json::list_at(group, "versions");
    const auto same =
        std::ranges::find(known, api.version, [](const Value& one) { return one.get_string("version"); });
    // An APIService takes the place of the CustomResourceDefinitions of its version.
    if (same != known.end())
      group["versions"].as_array()[static_cast<std::size_t>(same - known.begin())] = std::move(version);
    else
      group["versions"].push_back(std::move(version));
  }
  sort_groups(priorities, is_aggregated, groups);
}

std::string write_discovery(const std::vector<ExtensionApi>& apis, const Value& document) {
  constexpr std::string_view kMember = R"("resources":)";  // cannot occur in a string, which escapes quotes
  const std::string text = json::write(document);
  std::string out;
  std::string_view rest = text;
  for (std::size_t at = rest.find(kMember); at != std::string_view::npos; at = rest.find(kMember)) {
    out.append(rest.substr(0, at + kMember.size()));
    rest.remove_prefix(at + kMember.size());
    std::size_t index = 0;
    const auto [end, error] = std::from_chars(rest.data(), rest.data() + rest.size(), index);
    if (error != std::errc() || index >= apis.size()) continue;
    out.append(*apis[index].resources);
    rest.remove_prefix(static_cast<std::size_t>(end - rest.data()));
  }
  out.append(rest).push_back('\n');
  return out;
}

const ExtensionApi* ExtensionApis::Snapshot::find(std::string_view group, std::string_view version) const {
  for (const ExtensionApi& api : apis) {
    if (api.group == group && api.version == version) return &api;
  }
  return nullptr;
}

bool ExtensionApis::Snapshot::has_group(std::string_view group) const {
  return std::any_of(apis.begin(), apis.end(), [&](const ExtensionApi& api) { return api.group == group; });
}

std::shared_ptr<const ExtensionApis::Snapshot> ExtensionApis::get() const {
  const std::lock_guard lock(mutex_);
  return snapshot_;
}

void ExtensionApis::publish(std::vector<ExtensionApi> apis) {
  // A group has the highest priority of its versions.
  TextMap<std::int64_t> of_group;
  for (const ExtensionApi& api : apis)
    of_group[api.group] = std::max(of_group[api.group], api.spec.get_int("groupPriorityMinimum"));
  const auto rank = [&](const ExtensionApi& api) {
    return std::tuple(-of_group[api.group], std::string_view(api.group),
                      -api.spec.get_int("versionPriority"));
  };
  std::sort(apis.begin(), apis.end(), [&](const auto& a, const auto& b) {
    return rank(a) == rank(b) ? api::openapi::is_preferred(a.version, b.version) : rank(a) < rank(b);
  });
  const std::lock_guard lock(mutex_);
  if (snapshot_ != nullptr && snapshot_->apis == apis) return;
  snapshot_ = apis.empty() ? nullptr : std::make_shared<const Snapshot>(Snapshot{std::move(apis)});
  documents_ = nullptr;
}

std::shared_ptr<DocumentCache> ExtensionApis::documents(const std::shared_ptr<const Snapshot>& snapshot,
                                                        const std::shared_ptr<const Catalogue>& catalogue) {
  const std::lock_guard lock(mutex_);
  if (documents_ == nullptr || documents_snapshot_.lock() != snapshot ||
      documents_catalogue_.lock() != catalogue) {
    documents_ = std::make_shared<DocumentCache>();
    documents_snapshot_ = snapshot;
    documents_catalogue_ = catalogue;
  }
  return documents_;
}

}  // namespace coxswain::registry
