#include "libs/controllers/deletion.h"

namespace coxswain::controllers {

api::ApiResult<void> remove_if_unchanged(client::ApiClient& client, const client::ResourceInfo& kind,
                                         const client::ObjectVersion& object,
                                         std::string_view propagation_policy) {
  client::DeleteOptions options;
  options.propagation_policy = propagation_policy;
  options.precondition_uid = object.uid;
  options.precondition_resource_version = object.resource_version;
  return client.remove_json(kind, object.ns, object.name, options);
}

}  // namespace coxswain::controllers
