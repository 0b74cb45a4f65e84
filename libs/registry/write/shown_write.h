// How webhooks and admission policies see a write (admission/request.h), and how their changes are applied to
// the write.
#pragma once

#include "libs/registry/admission/request.h"
#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

// Sets the fields of `request` that do not depend on the objects. `attempt` must live as long as `request`.
void describe_call(Attempt& attempt, AdmissionRequest& request);

class ShownWrite {
 public:
  // `is_mutating` is true if the write is shown to mutating plugins.
  ShownWrite(Attempt& attempt, bool is_mutating);

  AdmissionRequest& request() { return request_; }
  // Copies the plugins' changes into the write, and sets the defaults again.
  api::ApiResult<void> take_changes();
  // Shows the object of the write as it is now. A difference counts as a change.
  void show_again();

 private:
  void show_object();

  Attempt& attempt_;
  AdmissionRequest request_;
  json::Value presented_, presented_old_;  // the objects as a subresource such as scale presents them
};

}  // namespace coxswain::registry
