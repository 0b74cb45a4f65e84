// How a group begins when some of its first members do not answer (docs/decisions/0028).
#pragma once

#include <chrono>
#include <memory>

#include "libs/store/open.h"

namespace coxswain::store {

// With open_group_store(options), a first member without data waits until all other first members have
// answered, because one of them may have the data. With this function it waits only for `founding_timeout`
// (0: without a limit), and may then begin an empty cluster beside that data.
Result<std::unique_ptr<Store>> open_group_store(GroupStoreOptions options,
                                                std::chrono::milliseconds founding_timeout);

}  // namespace coxswain::store
