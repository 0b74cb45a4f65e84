#include "libs/store/release.h"

namespace coxswain::store {

Release this_release() { return {5, 10}; }

}  // namespace coxswain::store
