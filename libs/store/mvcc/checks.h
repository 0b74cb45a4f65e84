// Compares the states of all members. It is a part of the replicated state, so all members come to the same
// result. A check is an entry of the log: every member computes the hash of its state right after this entry,
// and reports it in an entry of its own. The hash that a quorum reports counts as correct. A member with a
// different hash is marked until it is removed. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/store/mvcc/state_hash.h"
#include "libs/store/raft/configuration.h"

namespace coxswain::store {

class Checks {
 public:
  static constexpr std::size_t kKept = 4;  // Several checks are kept, because lagging members report late.

  struct Point {
    std::uint64_t index = 0;  // the index of the check's entry
    Revision revision = 0;
    Revision compacted = 0;
    std::map<raft::MemberId, StateHash> reports;
    std::optional<StateHash> agreed;  // the hash that a quorum reported
    bool split = false;               // no quorum can agree, whatever the remaining members report
    bool operator==(const Point&) const = default;

    bool disputed() const;  // members differ, and no quorum agrees
  };

  void begin(std::uint64_t index, Revision revision, Revision compacted);
  // Ignores reports about a check that is no longer kept, and a second report of the same member.
  void report(std::uint64_t index, raft::MemberId member, const StateHash& hash,
              const raft::Configuration& members);
  // Forgets the members that were removed. Call it when the configuration has changed.
  void members_changed(const raft::Configuration& members);

  const std::vector<Point>& points() const { return points_; }  // oldest first
  const Point* find(std::uint64_t index) const;
  // The members that differ from the others, and the check that showed it.
  const std::map<raft::MemberId, std::uint64_t>& marked() const { return marked_; }
  // Returns a warning with advice for the operator; empty: nothing is known to be wrong.
  std::string alarm() const;

  bool empty() const { return points_.empty() && marked_.empty(); }
  std::string encode() const;
  static Result<Checks> decode(std::string_view bytes);  // fails with kCorruption
  bool operator==(const Checks&) const = default;

 private:
  void judge(Point* point, const raft::Configuration& members);

  std::vector<Point> points_;
  std::map<raft::MemberId, std::uint64_t> marked_;
};

// The message of a member whose own state differs from the quorum's.
std::string difference_text(raft::MemberId member, std::uint64_t index);

}  // namespace coxswain::store
