// For finding equal values in long lists without comparing each pair.
#pragma once

#include <string>

#include "libs/common/json/json.h"

namespace coxswain::json {

// Appends a canonical text that is the same only for equal values. The order of members and the notation of
// numbers do not affect it.
void write_identity(const Value& value, std::string& out);

}  // namespace coxswain::json
