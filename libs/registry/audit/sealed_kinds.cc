#include "libs/registry/audit/sealed_kinds.h"

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/registry/catalogue/catalogue.h"

namespace coxswain::registry {

SealedKinds SealedKinds::of(const Catalogue& catalogue, const std::vector<std::string>& resources) {
  SealedKinds out;
  for (const std::string& name : resources) {
    const std::size_t dot = name.find('.');
    const std::string group = dot == name.npos ? "" : name.substr(dot + 1);
    if (const CatalogueEntry* known = catalogue.find(group, name.substr(0, dot)))
      out.kinds.emplace_back(known->resource->kind);
    else
      out.groups.push_back(group);
  }
  return out;
}

bool SealedKinds::is_one(const json::Value& body) const {
  const std::string kind = body.get_string("kind"), version = body.get_string("apiVersion");
  const auto is_kind = [&](const std::string& one) {
    return iequals(kind, one) || iequals(kind, one + "List");
  };
  const auto is_group = [&](const std::string& one) { return version.starts_with(one + "/"); };
  return std::ranges::any_of(kinds, is_kind) || std::ranges::any_of(groups, is_group);
}

bool SealedKinds::is_in(const json::Value& body) const {
  return is_one(body) || std::ranges::any_of(body.is_array() ? body.as_array() : json::list_at(body, "items"),
                                             [this](const json::Value& item) { return is_in(item); });
}

}  // namespace coxswain::registry
