// Bugs that can be planted, to prove that the simulation finds them (tests/simulation). In every other build
// planted() is a constant false, and the bugs are compiled out.
#pragma once

#include <cstdint>

namespace coxswain::store::raft {

enum class Mutant : std::uint8_t {
  kNone,
  kCommitOlderTermByCounting,  // §5.4.2 of the paper, figure 8
  kVoteForStaleLog,            // §3.6.1
  kVoteTwice,                  // §3.4
  kVoteNotPersisted,           // §3.8
  kTermNotPersisted,           // §3.8
  kCommitNotPersisted,    // the commit index is not stored, although the members that know it may be removed
  kRemovalOvertakesDisk,  // a member learns of its removal before the leader has stored it
  kCommitBeforeItsEntries,     // after a torn write, the commit index covers entries that were to be replaced
  kAckBeforePersist,           // §3.8: the follower answers an append before it is durable
  kReadWithoutQuorum,          // §6.4
  kReadBeforeOwnTermCommit,    // §6.4, step 1
  kReadReusesOldQuorum,        // a retried read is confirmed by acknowledgements of an earlier round
  kLearnerCounted,             // §4.2.1
  kJointNeedsOnlyIncoming,     // §4.3
  kChangeWhileChangePending,   // a second membership change begins while the first is in flight
  kChangeForgottenWithCommit,  // a second change in the log is not taken as proof that the first is committed
  kConfigurationLostOnRestart,  // a restart uses the initial members, not the applied ones
  kSnapshotOverNewerState,      // an old snapshot rolls a follower back
  kAppendWithoutMatch,          // §3.5: the follower does not compare the entry before
  kAppendCutsMatching,          // a delayed append cuts off newer entries that match
  kHeartbeatCommitsUnmatched,   // a heartbeat's commit index is not limited to the follower's match index
  kLeaderIgnoresHigherTerm,     // §3.3
  kNoCheckQuorum,               // §6.2: a leader cut off from the others goes on for ever
  kStuckAtHigherTerm,           // §4.2.3 without pre-vote: a member that was away never comes back
  kLeaseOfPausedLeader,         // §6.4.1: a leader trusts its lease although its clock stood still
  kConfigurationOnOneSide,      // §4.1: followers continue with the old members
  // Bugs in the member around the core, and in the state machine.
  kLogNotSynced,
  kAppliedApartFromData,      // the applied index is stored before the rows
  kTruncatedBeforeFlush,      // the log is truncated before the state is durable
  kLogBeforeCopiedState,      // the log restarts after a snapshot that is not durable yet
  kCommandTwice,              // a command that is resent is applied twice
  kRevisionReused,            // the revision of a final deletion is reused after a restart
  kWatchResumesLate,          // a resumed watch skips one revision
  kBookmarkTooFar,            // a bookmark is sent before its events
  kLostWake,                  // the watcher of a shorter prefix is not woken
  kSweepLosesDelete,          // compaction removes the tombstone and keeps the deleted version
  kStoredBehindHole,          // rows go to an engine that lacks earlier rows
  kHistoryWhileRebuilt,       // history is read from an engine that is being rebuilt
  kSessionsForgotten,         // after a restart, applied commands are applied again
  kAckWhenForwarded,          // a write is acknowledged before it is in any log
  kIncarnationReused,         // a process reuses the write numbers of the previous process
  kCommitLoweredAlone,        // after a restart, a member that began alone forgets the group's later commits
  kHashMissesValues,          // the hash of the state covers only keys and revisions
  kHashNotCarried,            // the hash is lost in a restart or a snapshot
  kHashedLate,                // the state is hashed at the time of the report, not of the check
  kDifferenceIgnored,         // a member whose state differs keeps running
  kDamagedServes,             // a member that knows of its damage keeps serving
  kScrubIgnored,              // the result of a scrub is not used
  kLoadNotChecked,            // a loaded state is not verified
  kImageNotChecked,           // a state is sent without verification
  kBadCopyAdopted,            // a copy replaces the state before it is verified
  kLevelRaisedEarly,          // the group's level rises although a member does not know it
  kCommandAboveLevel,         // a command is proposed before all members know it
  kHistorySettledEarly,       // a history is settled before its number is committed
  kChangeAnsweredEarly,       // a change of members is answered before a majority knows that it is committed
  kCopiesShareFolder,         // a second copy of the state begins in the folder of the first one
  kIncarnationOfCopyIgnored,  // a copied state shows that the clock went back, and the member misses that
  kCopiedWriteDenied,         // a write that may be in a copied state is reported as not done
  kRemovalInOneStep,          // a voter leaves although a majority of the remaining ones lacks entries
  kNewMemberReplaysLog,       // a new member gets the log from its start, which does not name the voters
  kFloorReadLate,             // a watcher skips the events that leave the ring while it reads the history
  // Bugs in a restored store.
  kRestoreRepeatsRevisions,  // each restore of the same snapshot goes on at the same revision
  kRestoreKeepsWatches,      // watches from before the restore go on
  // Bugs in the handshake between members.
  kOldCopyLetIn,          // a directory with an outdated start count is admitted
  kLostDiskLetIn,         // a member with a different data directory is admitted
  kEmptyMemberVotes,      // an empty member votes without asking whether others have data
  kStartCountedTooEarly,  // a member counts its start even if it fails before it connects to another
  kCopyBesideOriginal,    // a copied member counts its start although the original is connected
  // A bug in a member whose damaged state has fallen back to an earlier flush.
  kLogGivenUpForOldCopy,  // the log is reset to a copied state, although it has later entries
  // Bugs in the startup of a member whose log has lost files, or parts of them.
  kMissingLogAccepted,   // a directory that has had a log begins a new log
  kMissingFileAccepted,  // a log is accepted although its newest file is missing
  kCutLogAccepted,       // a log is accepted although its newest file ends within a record
  kOldLogAccepted,       // a copy of the log from before the member's last restart is accepted
  // Bugs that matter only when a disk is lost or rolled back, and its member is not refused for that.
  kHeardCommitIgnored,        // a member votes for a candidate that lacks an entry reported as committed
  kForgottenTermUsedAgain,    // terms have no random part
  kForgetfulGroupFollowed,    // a member follows a leader whose log contradicts its committed entries
  kOldSoleVoterLeads,         // the only voter goes on although others know later commits
  kOldSoleVoterFollowed,      // members take an old copy of the only voter for their leader
  kClaimIgnored,              // a member that began alone serves although its earlier group claims it
  kCopyBeforeGroupServes,     // like kClaimIgnored, for a member that began as a standalone api-server
  kRestoredMemberComesEmpty,  // an initial member of a restored group is admitted with an empty directory
  // Bugs in force-alone.
  kForceAloneDropsTail,  // entries that the survivor does not know to be committed are left out
  kFormerClusterServes,  // the old members are not told that their cluster was given up
  // A bug that needs a watcher which runs while its member takes a copy of the state.
  kHistoryBeforeItsState,  // the history of the copy is read before the hub knows what it has compacted
  // A bug that needs a member which is short of disk space.
  kUnflushedLogGivenUp,  // the member deletes entries that its state has, but not durably
  // Bugs in the use of the records of confirmed entries.
  kRecordNotSent,           // a candidate does not tell a voter what that voter has confirmed
  kUnappliedRecordIgnored,  // a candidate uses only the record in its state, not those in its log
  // Bugs that need a bad block.
  kRepairClaimsHistory,  // a state from memory does not say that it lacks events
  kRepairKeepsWatchers,  // after a repair, late watchers go on without the lost events
  kCount,
};

#ifdef COXSWAIN_MUTANTS
bool planted(Mutant mutant);
void plant(Mutant mutant);  // Not thread-safe. Call it before anything runs.
const char* to_string(Mutant mutant);
#else
constexpr bool planted(Mutant) { return false; }
#endif

}  // namespace coxswain::store::raft
