// GET of one object, and of its status subresource (the same document).
#include "libs/common/base/strings.h"
#include "libs/registry/request/call.h"
#include "libs/registry/request/respond.h"

namespace coxswain::registry {

void handle_get(const CallPtr& call) {
  // Old clients expect an export to lack the fields that belong to this cluster, so it is not ignored.
  if (query_bool(call->request(), "export"))
    return respond_status(
        call, api::bad_request("the export parameter, deprecated since v1.14, is no longer supported"));
  // The local data is fresh enough (freshness.h), so the response has its latest version.
  if (const std::string_view text = call->request().query_value("resourceVersion"); !text.empty()) {
    const std::optional<std::int64_t> revision = parse_int64(text);
    if (!revision || *revision < 0)
      return respond_status(call, api::bad_request("invalid resourceVersion: " + std::string(text)));
  }
  Result<store::EntryPtr> entry = call->core.store.get(call->key());
  if (!entry.ok())
    return respond_status(call, status_of_read_error(entry.error(), call->group_resource(), call->info.name));
  respond_entry(call, 200, *entry);
}

}  // namespace coxswain::registry
