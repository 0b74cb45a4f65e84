// Injects bit flips, in memory and on disk.
#include <algorithm>
#include <utility>

#include "libs/store/log/record.h"
#include "libs/store/member/term_starts.h"
#include "tests/simulation/member.h"

namespace coxswain::simulation {
namespace {

std::string flip(std::string bytes, std::size_t from, Random& random) {
  const std::size_t at = from + random.below(bytes.size() - from);
  bytes[at] = static_cast<char>(bytes[at] ^ (1 << random.below(8)));
  return bytes;
}

struct Found {
  std::uint64_t offset = 0;
  store::Record record;
};

// The records of a segment.
std::vector<Found> records_of(std::string_view bytes) {
  std::vector<Found> found;
  std::size_t at = store::kSegmentHeaderBytes;
  while (at < bytes.size()) {
    const std::optional<store::Record> record = store::parse_record(bytes.substr(at));
    if (!record.has_value() || record->index == 0) break;  // a closing record has no data
    found.push_back({at, *record});
    at += record->bytes;
  }
  return found;
}

}  // namespace

// Flips a bit of a current value, or of a metadata row. The index at the start of the rows "applied" and
// "seal" is spared, because an older release may have applied more entries after a seal.
store::EngineWrite* choose_row(std::vector<store::EngineBatch>* batches, Random& random) {
  std::vector<store::EngineWrite*> rows;
  std::string last;
  for (store::EngineBatch& batch : *batches) {
    for (store::EngineWrite& row : batch) {
      if (row.key.starts_with(store::kTermStartPrefix)) continue;  // such a row is ignored when it is damaged
      const std::string& value = *row.value;
      const std::string key = row.key.substr(0, row.key.size() - std::min<std::size_t>(row.key.size(), 9));
      const bool newest = row.family == store::Family::kVersions && std::exchange(last, key) != key;
      const bool current = newest && value.size() > 2 && value[1] != '\0';  // not a deletion
      if ((current || row.family == store::Family::kMeta) && value.size() > 8) rows.push_back(&row);
    }
  }
  if (rows.empty()) return nullptr;
  store::EngineWrite* row = rows[random.below(rows.size())];
  const bool numbers = row->family == store::Family::kMeta && (row->key == "applied" || row->key == "seal");
  row->value = flip(*row->value, numbers ? 8 : 0, random);
  return row;
}

bool Member::plant(Damage damage) {
  if (!up() || working_ || engine_->broken() || engine_->has_bad_block() || member_->needs_repair())
    return false;
  bool done = false;
  switch (damage) {
    case Damage::kNone:
      return false;
    case Damage::kValueInMemory:
      done = damage_value();
      break;
    case Damage::kOtherState:
      done = add_key();
      break;
    case Damage::kRow:
      engine_->fail_writes(0);
      engine_->fail_flushes(0);
      engine_->fail_reads(0);
      done = damage_row(*engine_);
      break;
    case Damage::kLog:
      done = damage_log();
      break;
  }
  if (!done) return false;
  planted_ = damage;
  checker_->on_damage(id_);
  if (outside_.verbose()) note("damage of kind " + std::to_string(static_cast<int>(damage)));
  if (damage == Damage::kRow) crash();  // rows are read only when the member starts
  return true;
}

bool Member::damage_value() {
  std::vector<store::EntryPtr> cold;
  member_->state().snapshot().index.scan("cold-", [&](const store::EntryPtr& entry) {
    if (!store::has_prefix(entry->key, "cold-")) return false;
    cold.push_back(entry);
    return true;
  });
  if (cold.empty()) return false;
  const std::string_view value = cold[random_.below(cold.size())]->value;
  flip(std::string(value), 0, random_).copy(const_cast<char*>(value.data()), value.size());
  return true;
}

bool Member::add_key() {
  const store::Revision now = member_->state().snapshot().revision;
  if (now == 0) return false;
  const auto key = store::make_entry("cold-none", std::to_string(random_.next()), now, now, 1);
  const_cast<store::State&>(member_->state()).load(key);
  *const_cast<store::Applied&>(member_->applied()).content += hash_entry(*key);
  return true;
}

bool Member::damage_row(store::Engine& engine) {
  std::vector<store::EngineBatch> rows;
  const auto image = engine.image();
  for (;;) {
    rows.push_back(*(*image)->next(1000));
    if (rows.back().empty()) break;
  }
  store::EngineWrite* row = choose_row(&rows, random_);
  if (row == nullptr) return false;
  return engine.write({*row}).ok() && engine.flush().ok();
}

// Damages a record that later records in the log show to be durable. Damage to any other record would look
// like a torn write.
bool Member::damage_log() {
  const auto names = env_.list(kLogDir);
  if (!names.ok()) return false;
  std::vector<std::string> paths;
  for (const std::string& name : *names)
    if (!store::has_prefix(name, "spare-")) paths.push_back(std::string(kLogDir) + "/" + name);
  if (paths.empty()) return false;
  std::sort(paths.begin(), paths.end());
  const std::string& path = paths[random_.below(paths.size())];
  const auto read = [&](const std::string& from) {
    const auto file = env_.open(from, false);
    return file.ok() ? (*file)->read_at(0, 1 << 20).value_or("") : std::string();
  };
  const std::string bytes = read(path), open = read(paths.back());
  std::uint64_t durable = 0;
  for (const Found& found : records_of(open)) durable = std::max(durable, found.record.durable);
  std::vector<Found> candidates = records_of(bytes);
  std::erase_if(candidates, [&](const Found& found) { return found.record.index > durable; });
  if (candidates.empty()) return false;
  const Found& victim = candidates[random_.below(candidates.size())];
  return env_.flip_bit(path, victim.offset + random_.below(victim.record.bytes));
}

// Damage can set the state back to its previous flush, which may still be marked as copied. The log must then
// be refused, or keep its entries. This is tried on a copy of the disk, so that the run goes on unchanged.
void Member::check_fall_back() {
  if (!copied_.has_value() || member_->applied().index <= copied_->index) return;
  const store::RaftLog::Origin origin = *std::exchange(copied_, std::nullopt);
  store::FaultEnv env(1);
  env.replace_files(env_.durable_files());
  const auto log = store::RaftLog::open({&env, kLogDir, kLogSegmentBytes}, origin);
  if (log.ok() && (*log)->last_index() < member_->applied().index)
    fail("durable log", "member " + std::to_string(id_) +
                            " would give up its log if its state fell back to entry " +
                            std::to_string(origin.index));
}

}  // namespace coxswain::simulation
