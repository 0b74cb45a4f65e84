// A member is switched off, and its log loses files or parts of them: a volume is not mounted, a copy to
// another disk was interrupted, or an old copy is put back. It must refuse to start, and is replaced then. If
// it starts without an entry that it had, Member::check_disk() fails.
#include <algorithm>

#include "libs/store/log/record.h"
#include "tests/simulation/world.h"

namespace coxswain::simulation {
namespace {

using Files = store::FaultEnv::Files;

bool is_of_log(const Files::value_type& file) { return file.first.starts_with(Member::kLogDir); }

// Chooses where to truncate a segment: inside its header or a record. A cut between two records, or less
// than 4 bytes later, is avoided because it looks like the log's own truncation (docs/reliability.md).
std::size_t choose_length(std::string_view bytes, Random& random) {
  std::size_t length = random.below(store::kSegmentHeaderBytes), records = 0;
  for (std::size_t at = store::kSegmentHeaderBytes; at < bytes.size();) {
    const std::optional<store::Record> record = store::parse_record(bytes.substr(at));
    if (!record.has_value()) break;
    if (random.below(++records + 1) == 0) length = at + 4 + random.below(record->bytes - 4);
    at += record->bytes;
  }
  return length;
}

// An old log is detected only if it predates the directory's last counted start.
bool is_older_log(const Files& earlier, const Files& now) {
  const auto then = earlier.find(std::string(Member::kLogDir) + "/STARTS");
  const auto life = now.find(std::string(Member::kDir) + "/LIFE");
  return then != earlier.end() && life != now.end() &&
         store::decode_starts(then->second)->self < store::decode_life(life->second)->log_starts;
}

}  // namespace

bool Member::lose_log(LogLoss loss, const Files& earlier) {
  Files files = env_.durable_files();
  const auto newest = std::find_if(files.rbegin(), files.rend(),
                                   [](const auto& file) { return file.first.ends_with(".wal"); });
  if (newest == files.rend()) return false;
  switch (loss) {
    case LogLoss::kAllFiles:
      std::erase_if(files, [](const auto& file) { return file.first.ends_with(".wal"); });
      break;
    case LogLoss::kNewestFile:
      files.erase(std::string(newest->first));
      break;
    case LogLoss::kEndOfFile:
      newest->second.resize(choose_length(newest->second, random_));
      break;
    case LogLoss::kOldCopy:
      if (!is_older_log(earlier, files)) return false;
      std::erase_if(files, is_of_log);
      std::copy_if(earlier.begin(), earlier.end(), std::inserter(files, files.end()), is_of_log);
  }
  env_.replace_files(files);
  checker_->on_damage(id_);
  return true;
}

void World::lose_log() {
  const raft::MemberId id = any_member();
  const auto loss = static_cast<LogLoss>(random_->below(4));
  if (loss != LogLoss::kOldCopy) return lose_log_of(id, loss, {});
  // The old copy returns soon, because a state that is flushed meanwhile would itself reveal that the log is
  // old.
  at(between(10'000, 200'000), [this, id, earlier = member(id)->disk().durable_files()] {
    lose_log_of(id, LogLoss::kOldCopy, earlier);
  });
  restart(id, Member::Time::kByChance);
}

void World::lose_log_of(raft::MemberId id, LogLoss loss, const Files& earlier) {
  Member& m = *member(id);
  if (!may_forget(id) || !m.up()) return;
  // Skip this fault if a voter's log is still empty, because that voter would wait for member `id`
  // (docs/decisions/0028).
  for (const raft::MemberId other : leader()->raft().configuration().voters)
    if (!member(other)->up() || member(other)->raft().last_index() == 0) return;
  // The operator can replace only a member that is in the store's member list.
  const store::MemberList list = store::read_members(leader()->store().state().snapshot());
  if (list.find(id) == nullptr || list.find(id)->data_id == 0) return;
  m.crash();
  if (!m.lose_log(loss, earlier)) return;
  note("the log of " + std::to_string(id) + " has a loss of kind " + std::to_string(static_cast<int>(loss)));
  forgetful_ = id;
  witnesses_.clear();
  ++summary_.lost_logs;
}

}  // namespace coxswain::simulation
