// Reads the data that `force-alone` takes from the surviving member (force_alone.h). It opens no directory of
// its own, so the simulation runs the same code.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "libs/store/admin.h"
#include "libs/store/log/raft_log.h"
#include "libs/store/mvcc/history.h"

namespace coxswain::store {

// Fills `state` from the engine. kCorruption: the member has marked its state as damaged.
Result<Applied> load_unless_damaged(const History& history, State* state);

struct Survivor {
  Applied applied;
  bool has_unreadable_end = false;  // the end of the member's log cannot be read
};

// Fills `state` from the engine and from the whole log, which stays unchanged. Entries that this member does
// not know to be committed are applied, too, because the lost members may have acknowledged them. Fails with
// the same errors as a normal member startup.
Result<Survivor> read_survivor(const std::shared_ptr<Engine>& engine, RaftLog::Options log, State* state);

// The records of removed members with which the new group begins (RestoreOptions::removed). `instead_of`
// comes from the survivor's Identity; `records` and `group` come from its state.
std::vector<MemberRecord> removed_beside_survivor(std::uint64_t survivor, const std::string& address,
                                                  const std::vector<std::uint64_t>& instead_of,
                                                  const std::vector<MemberRecord>& records,
                                                  const raft::Configuration& group);

}  // namespace coxswain::store
