#include "cli/discovery.h"

#include <algorithm>

#include "cli/suggest.h"
#include "libs/api/schema/schema.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

bool contains(const std::vector<std::string>& list, std::string_view text) {
  for (const std::string& item : list) {
    if (item == text) return true;
  }
  return false;
}

bool matches_name(const ServedKind& kind, std::string_view name) {
  return kind.plural == name || kind.singular == name || to_lower(kind.kind) == to_lower(name) ||
         contains(kind.short_names, name);
}

const ServedKind* find_in(const std::vector<ServedKind>& kinds, std::string_view name) {
  for (const ServedKind& kind : kinds) {
    if (matches_name(kind, name)) return &kind;
  }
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
std::vector<ServedKind> kinds_of_kubernetes() {
  std::vector<ServedKind> kinds;
  for (const api::schema::Resource& resource : api::schema::tables().resources) {
    ServedKind kind;
    kind.group = resource.group;
    kind.version = resource.version;
    kind.kind = resource.kind;
    kind.plural = resource.plural;
    kind.singular = resource.singular;
    kind.short_names.assign(resource.short_names.begin(), resource.short_names.end());
    kind.namespaced = resource.namespaced;
    kinds.push_back(std::move(kind));
  }
  return kinds;
}

}  // namespace

api::ApiResult<Discovery> Discovery::load(client::ApiClient& client) {
  COX_ASSIGN_OR_RETURN(client::ServedKinds served, client::discover(client));
  Discovery discovery(std::move(served.kinds));
  discovery.set_ask([&client](const std::string& path) {
    const auto answer = client.raw("GET", path);
    return answer.ok() ? std::string() : answer.error().message;
  });
  return discovery;
}

const ServedKind* Discovery::find(std::string_view name) const { return find_in(kinds_, name); }

const ServedKind* Discovery::find_kind(std::string_view api_version, std::string_view kind_name) const {
  return find_kind_in(kinds_, api_version, kind_name);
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
  for (const ServedKind& kind : kinds_) {
    if (kind.has_verb("list") && contains(kind.categories, name)) out.push_back(&kind);
  }
  return out;
}

namespace {

Error unknown_kind(const Discovery& discovery, const std::string& name) {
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

Result<std::vector<ObjectReference>> parse_targets(const Discovery& discovery, std::string_view ns,
                                                   const std::vector<std::string>& words) {
  if (words.empty()) {
    return make_error(ErrorCode::kInvalidArgument,
                      "say which resource, for example `pods`, `pod NAME` or `deployment/NAME`");
  }
  std::vector<ObjectReference> targets;
  if (words[0].find('/') != std::string::npos) {
    for (const std::string& word : words) {
      const std::size_t slash = word.find('/');
      if (slash == std::string::npos || slash + 1 == word.size()) {
        return make_error(ErrorCode::kInvalidArgument,
                          "write TYPE/NAME for every object, not '" + word + "'");
      }
      const ServedKind* kind = discovery.find(std::string_view(word).substr(0, slash));
      if (kind == nullptr) return unknown_kind(discovery, word.substr(0, slash));
      targets.push_back({kind, std::string(ns), word.substr(slash + 1), ""});
    }
    return targets;
  }
  std::vector<const ServedKind*> kinds;
  for (const std::string& name : split(words[0], ',')) {
    const auto members = discovery.category(name);
    if (!members.empty()) {
      kinds.insert(kinds.end(), members.begin(), members.end());
    } else if (const ServedKind* kind = discovery.find(name)) {
      kinds.push_back(kind);
    } else {
      return unknown_kind(discovery, name);
    }
  }
  for (const ServedKind* kind : kinds) {
    if (words.size() == 1) targets.push_back({kind, std::string(ns), "", ""});
    for (std::size_t i = 1; i < words.size(); ++i) targets.push_back({kind, std::string(ns), words[i], ""});
  }
  return targets;
}

}  // namespace coxswain::cli
