// Which members vote, which only follow the log, and what a quorum is, joint configurations included (§4.3).
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain::store::raft {

using MemberId = std::uint64_t;
inline constexpr MemberId kNoMember = 0;
inline constexpr std::size_t kMaxMembers = 64;

// All lists are sorted and without duplicates.
struct Configuration {
  std::vector<MemberId> voters;
  std::vector<MemberId> outgoing;       // while joint: the old voters; both majorities must agree
  std::vector<MemberId> learners;       // members that get entries but have no vote
  std::vector<MemberId> learners_next;  // members of `outgoing` that become learners after the joint phase

  bool operator==(const Configuration&) const = default;
  bool joint() const { return !outgoing.empty(); }
  bool is_voter(MemberId id) const;  // checks both `voters` and `outgoing`
  bool is_learner(MemberId id) const;
  bool contains(MemberId id) const { return is_voter(id) || is_learner(id); }
  std::vector<MemberId> members() const;  // voters and learners, sorted
};

struct Change {
  enum class Kind : std::uint8_t { kAddVoter, kAddLearner, kRemove };
  Kind kind = Kind::kAddVoter;  // kAddVoter promotes a learner, kAddLearner demotes a voter
  MemberId id = kNoMember;
};

// Returns the next configuration: a joint one if more than one vote changes, otherwise the final one.
// kInvalidArgument: no voter would be left, a member is listed twice, there are too many members, or nothing
// changes. kConflict: the configuration is already joint.
Result<Configuration> plan_change(const Configuration& now, const std::vector<Change>& changes);
Configuration leave_joint(const Configuration& joint);

std::string encode_configuration(const Configuration& configuration);
// Limits the size of the result. kCorruption: the bytes are not a configuration.
Result<Configuration> decode_configuration(std::string_view bytes);

enum class Vote { kWon, kLost, kPending };
// `vote` returns a member's answer, or nullopt if it has not answered.
Vote count_votes(const Configuration& configuration,
                 const std::function<std::optional<bool>(MemberId)>& vote);
// The greatest value that a quorum has reached.
std::uint64_t quorum_value(const Configuration& configuration,
                           const std::function<std::uint64_t(MemberId)>& value);

}  // namespace coxswain::store::raft
