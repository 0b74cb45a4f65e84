// Everything that an api-server serves, as one value that never changes. A request keeps the catalogue that
// was current when it arrived, so it sees the same kinds from its first step to its answer. The first
// catalogue contains the built-in kinds. To change the served kinds, a new catalogue is published.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libs/api/schema/schema.h"
#include "libs/registry/catalogue/document_cache.h"
#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

struct CatalogueEntry {
  const api::schema::Resource* resource = nullptr;
  const Strategy* strategy = nullptr;
  std::shared_ptr<const void> owner;  // keeps the resource and strategy alive; null if they are static
};

// A CustomResourceDefinition as it was stored when the catalogue was built, whether or not it is served.
struct DefinitionState {
  std::int64_t revision = 0;  // 0 if the definition did not exist
  bool terminating = false;
};
using DefinitionStates = std::map<std::string, DefinitionState, std::less<>>;  // by name

class Catalogue {
 public:
  // Discovery shows the entries in this order.
  explicit Catalogue(std::vector<CatalogueEntry> entries, DefinitionStates definitions = {});
  // The kinds of api/openapi.yaml. Kinds that are not served yet are in it, too, so that clients get an
  // answer that says so.
  static const std::shared_ptr<const Catalogue>& built_in();

  // Returns null if there is no such kind.
  const CatalogueEntry* find(std::string_view group, std::string_view version, std::string_view plural) const;
  // Finds a kind in any of its versions, which are all stored under the same keys.
  const CatalogueEntry* find(std::string_view group, std::string_view plural) const;
  const CatalogueEntry* find_kind(std::string_view api_version, std::string_view kind) const;
  DefinitionState definition(std::string_view name) const;

  const std::vector<CatalogueEntry>& entries() const { return entries_; }
  const std::vector<const api::schema::Resource*>& served() const { return served_; }
  // Discovery and OpenAPI documents of exactly this catalogue.
  DocumentCache& documents() const { return documents_; }

 private:
  std::vector<CatalogueEntry> entries_;  // sorted by plural, group and version
  std::vector<const api::schema::Resource*> served_;
  const DefinitionStates definitions_;
  mutable DocumentCache documents_;
};

// The catalogue that new requests get. Thread-safe.
class CurrentCatalogue {
 public:
  std::shared_ptr<const Catalogue> get() const {
    const std::lock_guard lock(mutex_);
    return catalogue_;
  }
  void publish(std::shared_ptr<const Catalogue> next) {
    const std::lock_guard lock(mutex_);
    catalogue_ = std::move(next);
  }

 private:
  mutable std::mutex mutex_;
  std::shared_ptr<const Catalogue> catalogue_ = Catalogue::built_in();  // guarded by mutex_
};

}  // namespace coxswain::registry
