// A sender can keep a transaction open for a minute, and must not get an older object or a shorter grace
// period by that. So the timestamps that its requests have set move to the time of the commit. All objects
// are compact JSON, and keep their length. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace coxswain::registry {

// Sets the creationTimestamp and the deletionTimestamp of `object`, unless `stored` has them already.
// `stored` is empty for a new object.
void set_commit_time(std::string& object, std::string_view stored, std::int64_t now_unix_ms);

// Gives an answer the two timestamps of the committed object.
void copy_timestamps(std::string_view committed, std::string& answer);

}  // namespace coxswain::registry
