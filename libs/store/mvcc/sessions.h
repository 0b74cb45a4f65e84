// Records which commands have been applied, so that a command that is in the log twice (because it was resent
// to another leader) is applied once. It is a part of the replicated state. Pure.
//
// Every member numbers its commands 1, 2, 3, ... After a restart it begins at 1 again, with a greater
// incarnation. Each command also carries the lowest number that its member still waits for. Commands below
// that number are never applied afterwards.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"

namespace coxswain::store {

struct Origin {
  std::uint64_t member = 0;
  std::uint64_t incarnation = 0;
  std::uint64_t sequence = 0;  // starts at 1
  std::uint64_t settled = 0;   // no caller waits for a smaller number
  bool operator==(const Origin&) const = default;
};

class Sessions {
 public:
  // Returns true if the command must be applied now. Returns false if it was applied before, or if its member
  // no longer waits for it.
  bool admit(const Origin& origin);
  // Whether a command that was sent has been applied.
  bool applied(std::uint64_t member, std::uint64_t incarnation, std::uint64_t sequence) const;
  std::uint64_t incarnation(std::uint64_t member) const;  // 0: the member is unknown
  // Whether these sessions can have come from `earlier` by further commands.
  bool may_descend(const Sessions& earlier) const;

  bool empty() const { return sessions_.empty(); }
  std::string encode() const;
  static Result<Sessions> decode(std::string_view bytes);  // fails with kCorruption
  bool operator==(const Sessions&) const = default;

 private:
  struct Session {
    std::uint64_t incarnation = 0;
    std::uint64_t low = 1;         // All commands below this number are applied or abandoned.
    std::set<std::uint64_t> done;  // the applied commands from `low` on
    bool operator==(const Session&) const = default;
  };
  std::map<std::uint64_t, Session> sessions_;  // keyed by member
};

}  // namespace coxswain::store
