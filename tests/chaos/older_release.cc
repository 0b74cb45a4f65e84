// What an earlier release knew. Linked into an api-server in place of libs/store/release.cc, it
// makes one that behaves like that release (docs/decisions/0018).
#include "libs/store/release.h"

namespace coxswain::store {

Release this_release() { return {1, 3}; }

}  // namespace coxswain::store
