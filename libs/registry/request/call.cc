#include "libs/registry/request/call.h"

#include "libs/registry/documents/stored_object.h"
#include "libs/registry/transaction/staged_store.h"

namespace coxswain::registry {

store::Store& Call::store() const { return staged == nullptr ? core.store : *staged; }

Premises* Call::premises() const { return staged == nullptr ? nullptr : staged->premises(); }

ParsedObjects& Call::parsed_objects() const {
  return staged == nullptr ? core.parsed_objects : staged->parsed_objects();
}

Context Call::context() {
  return Context{now_unix_ms, &user, &core.options.settings, &warnings, audit.get()};
}

api::GroupResource Call::group_resource() const { return {info.group, info.resource}; }

std::string Call::key() const { return object_key(*resource, info.ns, info.name); }

}  // namespace coxswain::registry
