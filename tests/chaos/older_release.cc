// The features of an earlier release. An api-server that links this file instead of libs/store/release.cc
// behaves like that release (docs/decisions/0018).
#include "libs/store/release.h"

namespace coxswain::store {

Release this_release() { return {1, 3}; }

}  // namespace coxswain::store
