#include "libs/common/json/identity.h"

#include <algorithm>
#include <cmath>
#include <vector>

namespace coxswain::json {

void write_identity(const Value& value, std::string& out) {
  if (value.is_array()) {
    out += '[';
    for (const Value& item : value.as_array()) {
      write_identity(item, out);
      out += ',';
    }
    out += ']';
  } else if (value.is_object()) {
    std::vector<const Member*> members;
    for (const Member& member : value.as_object()) members.push_back(&member);
    std::sort(members.begin(), members.end(),
              [](const auto* a, const auto* b) { return a->first < b->first; });
    out += '{';
    for (const Member* member : members) {
      write_string(member->first, out);
      write_identity(member->second, out);
    }
    out += '}';
  } else if (value.is_number()) {
    // 1 and 1.0 are equal; large integers are more exact than doubles.
    constexpr double kExact = 9007199254740992;  // 2^53
    const double number = value.as_double();
    write_to(std::abs(number) < kExact ? Value(number) : value, out);
  } else {
    write_to(value, out);
  }
}

}  // namespace coxswain::json
