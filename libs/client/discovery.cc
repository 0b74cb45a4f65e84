#include "libs/client/discovery.h"

#include <algorithm>
#include <set>
#include <utility>

#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::client {
namespace {

constexpr std::string_view kAggregated =
    "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

ServedKind read_kind(const std::string& group, const std::string& version, const json::Value& resource) {
  ServedKind kind;
  kind.group = group;
  kind.version = version;
  kind.kind = resource.get_string_path({"responseKind", "kind"});
  kind.plural = resource.get_string("resource");
  kind.singular = resource.get_string("singularResource");
  kind.short_names = json::strings_in(json::list_at(resource, "shortNames"));
  kind.categories = json::strings_in(json::list_at(resource, "categories"));
  kind.verbs = json::strings_in(json::list_at(resource, "verbs"));
  kind.namespaced = resource.get_string("scope") == "Namespaced";
  return kind;
}

}  // namespace

bool ServedKind::has_verb(std::string_view verb) const { return std::ranges::contains(verbs, verb); }

std::string ServedKind::qualified_singular() const {
  const std::string name = singular.empty() ? to_lower(kind) : singular;
  return group.empty() ? name : name + "." + group;
}

void ServedKinds::add(const json::Value& document) {
  for (const json::Value& group : json::list_at(document, "items")) {
    const std::string name = group.get_string_path({"metadata", "name"});
    for (const json::Value& item : json::list_at(group, "versions")) {
      const std::string version = item.get_string("version");
      if (item.get_string("freshness") == "Stale") unknown.push_back(name + "/" + version);
      for (const json::Value& resource : json::list_at(item, "resources"))
        kinds.push_back(read_kind(name, version, resource));
    }
  }
}

ApiResult<ServedKinds> discover(ApiClient& client) {
  ServedKinds served;
  for (const char* path : {"/api", "/apis"}) {
    COX_ASSIGN_OR_RETURN(const json::Value document,
                         client.raw("GET", path, {}, "application/json", kAggregated));
    // An older server ignores the requested format. Its answer must not be taken for an empty list of kinds.
    if (const json::Value* items = document.find("items"); items == nullptr || !items->is_array())
      return api::service_unavailable("the server cannot list its kinds (APIGroupDiscoveryList) at " +
                                      std::string(path));
    served.add(document);
  }
  return served;
}

bool is_kind_not_served(const api::Status& status) { return status.code == 404 && status.name.empty(); }

ApiResult<ServedKinds> discover_deletable(ApiClient& client) {
  COX_ASSIGN_OR_RETURN(ServedKinds served, discover(client));
  std::set<std::pair<std::string, std::string>>
      seen;  // a custom kind need not have all versions of its group
  std::vector<ServedKind> out;
  for (ServedKind& kind : served.kinds) {
    if (!seen.emplace(kind.group, kind.plural).second) continue;
    const bool deletable =
        kind.has_verb("get") && kind.has_verb("list") && kind.has_verb("watch") && kind.has_verb("delete");
    if (deletable) out.push_back(std::move(kind));
  }
  return ServedKinds{std::move(out), std::move(served.unknown)};
}

}  // namespace coxswain::client
