// For finding equal values in long lists without comparing each pair.
#pragma once

#include <string>

#include "libs/common/json/json.h"

namespace coxswain::json {

// Appends a text that only equal values share: the order of members and the form of numbers do not matter.
void write_identity(const Value& value, std::string& out);

}  // namespace coxswain::json
