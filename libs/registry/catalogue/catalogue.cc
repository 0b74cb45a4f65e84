#include "libs/registry/catalogue/catalogue.h"

#include <algorithm>
#include <tuple>

#include "libs/api/meta/group_version.h"
#include "libs/registry/kinds/kinds.h"

namespace coxswain::registry {
namespace {

using Key = std::tuple<std::string_view, std::string_view, std::string_view>;
Key key_of(const CatalogueEntry& entry) {
  return {entry.resource->plural, entry.resource->group, entry.resource->version};
}
bool comes_before(const CatalogueEntry& entry, const Key& key) { return key_of(entry) < key; }

}  // namespace

Catalogue::Catalogue(std::vector<CatalogueEntry> entries, DefinitionStates definitions)
    : entries_(std::move(entries)), definitions_(std::move(definitions)) {
  for (const CatalogueEntry& entry : entries_) {
    if (entry.resource->served) served_.push_back(entry.resource);
  }
  std::sort(entries_.begin(), entries_.end(),
            [](const CatalogueEntry& a, const CatalogueEntry& b) { return key_of(a) < key_of(b); });
}

const std::shared_ptr<const Catalogue>& Catalogue::built_in() {
  static const std::shared_ptr<const Catalogue> catalogue = [] {
    std::vector<CatalogueEntry> entries;
    for (const api::schema::Resource& resource : api::schema::tables().resources)
      entries.push_back(
          {&resource, &find_strategy(resource.group, resource.kind, resource.version), nullptr});
    return std::make_shared<const Catalogue>(std::move(entries));
  }();
  return catalogue;
}

const CatalogueEntry* Catalogue::find(std::string_view group, std::string_view version,
                                      std::string_view plural) const {
  const Key wanted{plural, group, version};
  const auto at = std::lower_bound(entries_.begin(), entries_.end(), wanted, comes_before);
  return at != entries_.end() && key_of(*at) == wanted ? &*at : nullptr;
}

const CatalogueEntry* Catalogue::find(std::string_view group, std::string_view plural) const {
  const auto at = std::lower_bound(entries_.begin(), entries_.end(), Key{plural, group, ""}, comes_before);
  if (at == entries_.end() || at->resource->plural != plural || at->resource->group != group) return nullptr;
  return &*at;
}

const CatalogueEntry* Catalogue::find_kind(std::string_view api_version, std::string_view kind) const {
  const auto [group, version] = api::split_api_version(api_version);
  for (const CatalogueEntry& entry : entries_) {
    const api::schema::Resource& resource = *entry.resource;
    if (resource.kind == kind && resource.group == group && resource.version == version) return &entry;
  }
  return nullptr;
}

DefinitionState Catalogue::definition(std::string_view name) const {
  const auto found = definitions_.find(name);
  return found == definitions_.end() ? DefinitionState() : found->second;
}

}  // namespace coxswain::registry
