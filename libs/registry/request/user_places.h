// Limits the number of long requests that take a thread each, such as logs: in total, and for each user.
// Thread-safe.
#pragma once

#include <memory>
#include <string>

namespace coxswain::registry {

class UserPlaces {
 public:
  // All slots that stand for a connection to another server also share a limit for the whole process.
  enum class Holds { kDescriptor, kNoDescriptor };
  UserPlaces(int total, int share, Holds holds = Holds::kDescriptor);
  // A request slot. It is null if the user's limit is reached or no slot is free. The slot is freed when the
  // last copy is destroyed.
  using Place = std::shared_ptr<const void>;
  // A user gets only half of the limit for one `destination`, so that a server that hangs leaves room for
  // others.
  Place take(const std::string& user, const std::string& destination = {});

 private:
  struct Table;
  const std::shared_ptr<Table> table_;
};

}  // namespace coxswain::registry
