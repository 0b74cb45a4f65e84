#include "libs/registry/request/call.h"

#include "libs/registry/documents/stored_object.h"

namespace coxswain::registry {

Context Call::context() {
  return Context{now_unix_ms, &user, &core.options.settings, &warnings, audit.get()};
}

api::GroupResource Call::group_resource() const { return {info.group, info.resource}; }

std::string Call::key() const { return object_key(*resource, info.ns, info.name); }

}  // namespace coxswain::registry
