// undelete: the requests that bring back a deleted object, and what its deletion took with it.
#include "libs/registry/insight/undo_plans.h"

namespace coxswain::registry::insight {
namespace {

api::ApiResult<json::Value> answer_undelete(const Request& request) {
  COX_ASSIGN_OR_RETURN(Past past, Past::open(request));
  COX_ASSIGN_OR_RETURN(const PastObject object, past.object());
  return plan_undelete(request, past, object, request.query.flag("intoRecreated"));
}

}  // namespace

Endpoint make_undelete() {
  return {
      .name = "undelete",
      .help = "Plans the requests that bring back a deleted object and its cascade. It changes nothing.",
      .parameters = parameters_of_object(
          {secret_values_parameter(),
           flag_parameter("intoRecreated",
                          "Allows a namespace or a definition that was created again after the deletion.")}),
      .answer = answer_undelete,
      .reads_history = true};
}

}  // namespace coxswain::registry::insight
