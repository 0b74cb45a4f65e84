// Plans the deletion of an object that a command has created (decision 0126).
#pragma once

#include "libs/registry/insight/past.h"

namespace coxswain::registry::insight {

// The plan has no step if the deletion would destroy data, or the work of another command.
api::ApiResult<json::Value> plan_removal(const Request& request, Past& past, const PastObject& object,
                                         const store::EntryPtr& current);

}  // namespace coxswain::registry::insight
