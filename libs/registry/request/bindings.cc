#include "libs/registry/request/bindings.h"

namespace coxswain::registry {

const CatalogueEntry& bindings_entry() {
  static constexpr std::string_view kCreate[] = {"create"};
  static const api::schema::Resource resource{.version = "v1",
                                              .kind = "Binding",
                                              .plural = "bindings",
                                              .singular = "binding",
                                              .verbs = kCreate,
                                              .type = api::schema::find_type("io.k8s.api.core.v1.Binding")};
  static const Strategy strategy{};
  static const CatalogueEntry entry{.resource = &resource, .strategy = &strategy};
  return entry;
}

// The URL of a real subresource always has a name.
bool is_for_bindings(const RequestInfo& info) { return info.subresource == "binding" && info.name.empty(); }

}  // namespace coxswain::registry
