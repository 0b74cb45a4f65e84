// DELETE of one object.
#include "libs/registry/request/respond.h"
#include "libs/registry/write/deletion.h"
#include "libs/registry/write/verbs.h"

namespace coxswain::registry {

void handle_delete(const CallPtr& call) {
  const api::ApiResult<DeleteOptions> options = parse_delete_options(*call);
  if (!options.ok()) return respond_status(call, options.error());
  if (options->propagation.empty() && call->strategy->orphan_warning != nullptr)
    call->warnings.emplace_back(call->strategy->orphan_warning);
  Write write = deletion_of(call, *options);
  write.done = [call, reports_pending = options->reports_pending](const api::ApiResult<Written>& result) {
    if (result.ok() && result->removed && !call->strategy->deletion_returns_object)
      return respond_success(call, result->object.get_string_path({"metadata", "uid"}));
    respond_written(call, result, reports_pending && result.ok() && !result->removed ? 202 : 200);
  };
  run_write(call, std::move(write));
}

}  // namespace coxswain::registry
