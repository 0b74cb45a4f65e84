// How webhooks and admission policies see a write (admission/request.h), and how their changes get into it.
#pragma once

#include "libs/registry/admission/request.h"
#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

// Fills in all that does not depend on the objects. `attempt` must live as long as `request`.
void describe_call(Attempt& attempt, AdmissionRequest& request);

class ShownWrite {
 public:
  // `is_mutating`: for the plugins that change the object.
  ShownWrite(Attempt& attempt, bool is_mutating);

  AdmissionRequest& request() { return request_; }
  // Puts what the plugins have changed into the write, which gets its defaults again.
  api::ApiResult<void> take_changes();
  // Shows the object of the write as it is now. A difference counts as a change.
  void show_again();

 private:
  void show_object();

  Attempt& attempt_;
  AdmissionRequest request_;
  json::Value presented_, presented_old_;  // by a subresource such as scale
};

}  // namespace coxswain::registry
