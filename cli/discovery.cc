#include "cli/discovery.h"

#include <algorithm>
#include <set>

#include "cli/suggest.h"
#include "libs/api/schema/schema.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::cli {
namespace {

bool contains(const std::vector<std::string>& list, std::string_view text) {
  for (const std::string& item : list) {
    if (item == text) return true;
  }
  return false;
}

bool has_full_name(const ServedKind& kind, std::string_view name) {
  return !name.empty() && (iequals(kind.plural, name) || kind.singular == name || iequals(kind.kind, name));
}

bool matches_name(const ServedKind& kind, std::string_view name) {
  return has_full_name(kind, name) || contains(kind.short_names, name);
}

const ServedKind* find_in(const std::vector<ServedKind>& kinds, std::string_view name) {
  // As in kubectl, the short name of one kind never hides the full name of another.
  for (const auto matches : {has_full_name, matches_name})
    for (const ServedKind& kind : kinds)
      if (matches(kind, name)) return &kind;
  const std::size_t dot = name.find('.');
  if (dot == std::string_view::npos) return nullptr;
  const std::string_view rest = name.substr(dot + 1);
  for (const ServedKind& kind : kinds) {
    if (!matches_name(kind, name.substr(0, dot))) continue;
    if (rest == kind.group || rest == kind.version + "." + kind.group ||
        (kind.group.empty() && rest == kind.version)) {
      return &kind;
    }
  }
  for (const ServedKind& kind : kinds)  // the start of a group is enough: "storageclass.storage"
    if (matches_name(kind, name.substr(0, dot)) && kind.group.starts_with(std::string(rest) + "."))
      return &kind;
  return nullptr;
}

const ServedKind* find_kind_in(const std::vector<ServedKind>& kinds, std::string_view api_version,
                               std::string_view kind_name) {
  for (const ServedKind& kind : kinds) {
    if (kind.kind == kind_name && kind.info().api_version() == api_version) return &kind;
  }
  return nullptr;
}

// All kinds of Kubernetes, including kinds that the server does not serve.
// With `only_common`, those of the groups that every Kubernetes has, and prefers to all other groups.
std::vector<ServedKind> kinds_of_kubernetes(bool only_common = false) {
  std::vector<ServedKind> kinds;
  for (const api::schema::Resource& resource : api::schema::tables().resources) {
    const bool is_common = resource.version == "v1" &&
                           (resource.group.empty() || resource.group == "apps" || resource.group == "batch");
    if (only_common && !is_common) continue;
    ServedKind kind;
    kind.group = resource.group;
    kind.version = resource.version;
    kind.kind = resource.kind;
    kind.plural = resource.plural;
    kind.singular = resource.singular;
    kind.short_names.assign(resource.short_names.begin(), resource.short_names.end());
    kind.verbs.assign(resource.verbs.begin(), resource.verbs.end());
    kind.namespaced = resource.namespaced;
    kinds.push_back(std::move(kind));
  }
  return kinds;
}

// Kubernetes before 1.30 has a document for each version of a group. A version that fails is left out.
void add_kinds_of_version(client::ApiClient& client, const std::string& group, const std::string& version,
                          std::vector<ServedKind>& kinds) {
  const auto document =
      client.raw("GET", (group.empty() ? "/api/" : "/apis/" + url_encode(group) + "/") + url_encode(version));
  if (!document.ok()) return;
  for (const json::Value& resource : json::list_at(*document, "resources")) {
    if (resource.get_string("name").contains('/')) continue;  // a subresource
    const auto list = [&](const char* name) { return json::strings_in(json::list_at(resource, name)); };
    const std::string kind = resource.get_string("kind"), singular = resource.get_string("singularName");
    kinds.push_back({group, version, kind, resource.get_string("name"),
                     singular.empty() ? to_lower(kind) : singular, list("shortNames"), list("categories"),
                     list("verbs"), resource.get_bool("namespaced")});
  }
}

api::ApiResult<std::vector<ServedKind>> ask_for_kinds(client::ApiClient& client) {
  constexpr std::string_view kAccept =
      "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json";
  client::ServedKinds served;
  for (const char* path : {"/api", "/apis"}) {
    COX_ASSIGN_OR_RETURN(const json::Value document, client.raw("GET", path, {}, {}, kAccept));
    served.add(document);
    for (const std::string& version : json::strings_in(json::list_at(document, "versions")))
      add_kinds_of_version(client, "", version, served.kinds);
    for (const json::Value& group : json::list_at(document, "groups"))
      for (const json::Value& version : json::list_at(group, "versions"))
        add_kinds_of_version(client, group.get_string("name"), version.get_string("version"), served.kinds);
  }
  // An aggregated server writes these names, and they become a path. It must not lead to another API.
  std::erase_if(served.kinds, [](const ServedKind& kind) {
    return !is_object_name(kind.plural) || !is_object_name(kind.version) ||
           (!kind.group.empty() && !is_object_name(kind.group)) ||
           (kind.group + kind.version + kind.plural).find_first_of("?# \t\r\n") != std::string::npos;
  });
  return std::move(served.kinds);
}

Discovery::Ask asking(client::ApiClient& client) {
  return [&client](const std::string& path) {
    const auto answer = client.raw("GET", path);
    return answer.ok() ? std::string() : answer.error().message;
  };
}

}  // namespace

api::ApiResult<Discovery> Discovery::load(client::ApiClient& client) {
  COX_ASSIGN_OR_RETURN(std::vector<ServedKind> kinds, ask_for_kinds(client));
  Discovery discovery(std::move(kinds));
  discovery.set_ask(asking(client));
  return discovery;
}

Discovery Discovery::on_demand(const std::shared_ptr<client::ApiClient>& client) {
  Discovery discovery({});
  discovery.not_asked_ = client;
  discovery.common_kinds_ = kinds_of_kubernetes(true);
  discovery.set_ask(asking(*client));
  return discovery;
}

const std::vector<ServedKind>& Discovery::kinds() const {
  if (const auto client = std::exchange(not_asked_, nullptr)) {
    auto kinds = ask_for_kinds(*client);
    if (kinds.ok())
      kinds_ = *std::move(kinds);
    else
      load_error_ = make_error(ErrorCode::kUnavailable,
                               "cannot ask the server for its kinds: " + kinds.error().message);
  }
  return kinds_;
}

std::vector<const ServedKind*> Discovery::preferred_kinds() const {
  std::set<std::string> seen;
  std::vector<const ServedKind*> out;
  for (const ServedKind& kind : kinds())
    if (seen.insert(kind.plural + "." + kind.group).second) out.push_back(&kind);
  return out;
}

Result<void> Discovery::loaded() const { return load_error_ ? Result<void>(*load_error_) : Result<void>(); }

bool Discovery::knows_without_asking(std::string_view name) const {
  return find_in(common_kinds_, name) != nullptr;
}

const ServedKind* Discovery::find(std::string_view name) const {
  const ServedKind* common = find_in(common_kinds_, name);
  return common != nullptr ? common : find_in(kinds(), name);
}

const ServedKind* Discovery::find_kind(std::string_view api_version, std::string_view kind_name) const {
  const ServedKind* common = find_kind_in(common_kinds_, api_version, kind_name);
  return common != nullptr ? common : find_kind_in(kinds(), api_version, kind_name);
}

std::string Discovery::ask_why(const ServedKind* kind) const {
  constexpr std::string_view kNotFound = "the server could not find the requested resource: ";
  if (kind == nullptr || !ask_) return "";
  const std::string said = ask_(kind->info().path(""));
  return said.starts_with(kNotFound) ? said.substr(kNotFound.size()) : "";
}

std::string Discovery::why_missing(std::string_view name) const {
  const std::vector<ServedKind> known = kinds_of_kubernetes();
  return ask_why(find_in(known, name));
}

std::string Discovery::why_missing(std::string_view api_version, std::string_view kind) const {
  const std::vector<ServedKind> known = kinds_of_kubernetes();
  return ask_why(find_kind_in(known, api_version, kind));
}

std::vector<const ServedKind*> Discovery::category(std::string_view name) const {
  std::vector<const ServedKind*> out;
  if (knows_without_asking(name)) return out;
  for (const ServedKind& kind : kinds()) {
    // find() returns the preferred version, so that no kind is listed twice.
    if (kind.has_verb("list") && contains(kind.categories, name)) {
      const ServedKind* preferred = find(kind.plural + (kind.group.empty() ? "" : "." + kind.group));
      if (preferred != nullptr && !std::ranges::contains(out, preferred)) out.push_back(preferred);
    }
  }
  return out;
}

namespace {

Error unknown_kind(const Discovery& discovery, const std::string& name) {
  COX_RETURN_IF_ERROR(discovery.loaded());
  const std::string message = "the server doesn't have a resource type \"" + name + "\"";
  if (const std::string why = discovery.why_missing(name); !why.empty())
    return make_error(ErrorCode::kInvalidArgument, message + ": " + why);
  std::vector<std::string> names;
  for (const ServedKind& kind : discovery.kinds()) {
    names.push_back(kind.plural);
    names.push_back(kind.singular);
  }
  const std::string meant = suggest(to_lower(name), names);
  return make_error(ErrorCode::kInvalidArgument,
                    message + (meant.empty() ? "" : "; did you mean \"" + meant + "\"?") +
                        (meant.empty() ? "; " : " ") + "`coxctl api-resources` lists the types");
}

}  // namespace

bool is_object_name(std::string_view name) {
  // Kubernetes decodes a path before it divides it: the Namespace "shop%2Fsecrets" is all Secrets of shop.
  return !name.empty() && name != "." && name != ".." && name.find_first_of("/%") == std::string_view::npos;
}

Result<std::vector<ObjectReference>> parse_targets(const Discovery& discovery, std::string_view ns,
                                                   const std::vector<std::string>& words) {
  if (words.empty()) {
    return make_error(ErrorCode::kInvalidArgument,
                      "say which resource, for example `pods`, `pod NAME` or `deployment/NAME`");
  }
  std::vector<ObjectReference> targets;
  if (words[0].contains('/')) {
    for (const std::string& word : words) {
      const std::size_t slash = word.find('/');
      if (slash == std::string::npos || !is_object_name(word.substr(slash + 1))) {
        return make_error(ErrorCode::kInvalidArgument,
                          "write TYPE/NAME for every object, not '" + word + "'");
      }
      const ServedKind* kind = discovery.find(std::string_view(word).substr(0, slash));
      if (kind == nullptr) return unknown_kind(discovery, word.substr(0, slash));
      targets.push_back({kind, std::string(ns), word.substr(slash + 1), ""});
    }
    return targets;
  }
  for (std::size_t i = 1; i < words.size(); ++i) {
    if (!is_object_name(words[i]))
      return make_error(ErrorCode::kInvalidArgument,
                        "\"" + words[i] + "\" is not the name of an object: write TYPE NAME or TYPE/NAME");
  }
  std::vector<const ServedKind*> kinds;
  for (const std::string& name : split(words[0], ',')) {
    std::vector<const ServedKind*> members = discovery.category(name);
    if (members.empty()) members = {discovery.find(name)};
    if (members[0] == nullptr) return unknown_kind(discovery, name);
    for (const ServedKind* kind : members)
      if (!std::ranges::contains(kinds, kind)) kinds.push_back(kind);
  }
  for (const ServedKind* kind : kinds) {
    if (words.size() == 1) targets.push_back({kind, std::string(ns), "", ""});
    for (std::size_t i = 1; i < words.size(); ++i) targets.push_back({kind, std::string(ns), words[i], ""});
  }
  return targets;
}

}  // namespace coxswain::cli
