#include "libs/registry/validation/stored_mistakes.h"

#include <algorithm>

namespace coxswain::registry {

api::StatusCauses without_stored_mistakes(api::StatusCauses causes, const api::StatusCauses& stored) {
  if (causes.total() > causes.size()) return causes;
  std::vector<api::StatusCause> kept = causes.take();
  std::erase_if(kept, [&](const api::StatusCause& cause) {
    return std::ranges::any_of(stored, [&](const api::StatusCause& known) {
      return known.field == cause.field && known.message == cause.message;
    });
  });
  return kept;
}

}  // namespace coxswain::registry
