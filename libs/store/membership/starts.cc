#include "libs/store/membership/starts.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "libs/common/base/strings.h"
#include "libs/common/base/wire.h"
#include "libs/store/env/small_file.h"
#include "libs/store/raft/mutants.h"

namespace coxswain::store {
namespace {

constexpr std::string_view kHead = "coxswain starts 1";
constexpr std::string_view kLifeHead = "coxswain life 1";
// The checksum is disguised as a `self` line: earlier releases refuse unknown lines in STARTS, but ignore
// every `self` line except the last.
constexpr std::string_view kStartsChecksum = "self 00";
constexpr std::string_view kLifeChecksum = "checksum ";
constexpr std::size_t kLongestFile = 1u << 20;
constexpr std::size_t kMostOthers = 10'000;  // members that were replaced stay in the file

Error damaged(const std::string& name) {
  return make_error(ErrorCode::kCorruption, "the file " + name + " is damaged");
}

// Returns no lines if the text is damaged.
std::vector<std::string> checked_lines(std::string_view file, std::string_view checksum_label) {
  const std::string text = remove_checksum_line(file, checksum_label).value_or("");
  if (!text.ends_with('\n') || file.size() > kLongestFile) return {};
  return split(text.substr(0, text.size() - 1), '\n');
}

// Decodes a file into `out`. If the file does not exist, `out` is unchanged.
template <typename T>
Result<void> read(Env& env, const std::string& dir, const std::string& name,
                  Result<T> (*decode)(std::string_view), T* out) {
  COX_ASSIGN_OR_RETURN(const auto text, read_small_file(env, dir + "/" + name, kLongestFile + 1));
  if (!text.has_value()) return {};
  Result<T> decoded = decode(*text);
  if (!decoded.ok()) return make_error(decoded.error().code, dir + ": " + decoded.error().message);
  *out = *std::move(decoded);
  return {};
}

std::optional<std::vector<std::uint64_t>> numbers_of(const std::vector<std::string>& words) {
  std::vector<std::uint64_t> numbers;
  for (std::size_t k = 1; k < words.size(); ++k) {
    const auto number = parse_uint64(words[k]);
    if (!number.has_value()) return std::nullopt;
    numbers.push_back(*number);
  }
  return numbers;
}

std::vector<std::uint64_t> processes_before(const OwnLife& life, std::uint64_t number) {
  std::vector<std::uint64_t> out;
  for (std::uint64_t back = 1; back <= kKeptStarts && back < number; ++back) {
    const auto at = life.starts.find(number - back);
    out.push_back(at == life.starts.end() ? 0 : at->second);
  }
  while (!out.empty() && out.back() == 0) out.pop_back();
  return out;
}

// Whether `known` may be an earlier start of the member on the directory that `life` describes. Earlier
// releases recorded no process number for a start.
bool comes_after(const DataLife& life, const Start& known) {
  if (life.start.number <= known.number) return false;
  const std::uint64_t back = life.start.number - known.number - 1;
  return back >= life.before.size() || life.before[back] == 0 || life.before[back] == known.process;
}

// Whether `known` may be an earlier start of a member that could not record its current start, for example
// on a full disk. An old copy may have a full disk too, so if `life` lists earlier starts, `known` must be
// among them.
bool may_remember(const DataLife& life, const Start& known) {
  const auto names = [&life](std::uint64_t process) { return std::ranges::contains(life.before, process); };
  return life.before.empty() || names(known.process) || names(0);
}

}  // namespace

std::string encode_starts(const StartCounts& counts) {
  std::string out = std::string(kHead) + "\nself " + std::to_string(counts.self) + "\n";
  for (const auto& [data_id, start] : counts.others) {
    out += "data " + std::to_string(data_id) + " " + std::to_string(start.number) + " " +
           std::to_string(start.process) + "\n";
  }
  return add_checksum_line(std::move(out), kStartsChecksum);
}

Result<StartCounts> decode_starts(std::string_view text) {
  const std::vector<std::string> lines = checked_lines(text, kStartsChecksum);
  if (lines.size() < 2 || lines.front() != kHead) return damaged("STARTS");
  StartCounts counts;
  for (std::size_t i = 1; i < lines.size(); ++i) {
    const std::vector<std::string> words = split(lines[i], ' ');
    const auto numbers = numbers_of(words);
    if (numbers.has_value() && words[0] == "self" && numbers->size() == 1)
      counts.self = numbers->front();
    else if (numbers.has_value() && words[0] == "data" && numbers->size() == 3)
      counts.others[(*numbers)[0]] = {(*numbers)[1], (*numbers)[2]};
    else
      return damaged("STARTS");
  }
  return counts;
}

std::string encode_life(const OwnLife& life) {
  std::string out = std::string(kLifeHead) + "\n";
  for (const auto& [number, process] : life.starts)
    out += "start " + std::to_string(number) + " " + std::to_string(process) + "\n";
  if (!life.address.empty()) out += "at " + life.address + "\n";
  if (life.has_log) out += "log\n";
  if (life.log_starts != 0) out += "log-starts " + std::to_string(life.log_starts) + "\n";
  for (const auto& [member, data_id] : life.met)
    out += "met " + std::to_string(member) + " " + std::to_string(data_id) + "\n";
  if (life.refused_by != 0) out += "refused " + std::to_string(life.refused_by) + " " + life.refusal + "\n";
  return add_checksum_line(std::move(out), kLifeChecksum);
}

// A later release may write lines that this one does not know.
Result<OwnLife> decode_life(std::string_view text) {
  const std::vector<std::string> lines = checked_lines(text, kLifeChecksum);
  if (lines.empty() || lines.front() != kLifeHead) return damaged("LIFE");
  OwnLife life;
  for (std::size_t i = 1; i < lines.size(); ++i) {
    const std::vector<std::string> words = split(lines[i], ' ');
    if (words[0] == "log") life.has_log = true;
    if (words[0] == "log-starts" && words.size() == 2) life.log_starts = parse_uint64(words[1]).value_or(0);
    if (words[0] == "at" && words.size() == 2) life.address = words[1];
    if (words[0] == "start" || words[0] == "met") {
      const auto numbers = numbers_of(words);
      if (!numbers.has_value() || numbers->size() != 2) return damaged("LIFE");
      (words[0] == "met" ? life.met : life.starts)[numbers->front()] = numbers->back();
    }
    if (words[0] == "refused") {
      life.refused_by = words.size() < 3 ? 0 : parse_uint64(words[1]).value_or(0);
      if (life.refused_by == 0) return damaged("LIFE");
      life.refusal = lines[i].substr(words[0].size() + words[1].size() + 2);
    }
  }
  return life;
}

Result<std::unique_ptr<Starts>> Starts::begin(std::shared_ptr<Env> env, const std::string& dir,
                                              std::uint64_t process, std::string address) {
  std::unique_ptr<Starts> starts(new Starts(std::move(env), dir));
  starts->address_ = std::move(address);
  COX_RETURN_IF_ERROR(read(*starts->env_, dir, "STARTS", &decode_starts, &starts->counts_));
  COX_RETURN_IF_ERROR(read(*starts->env_, dir, "LIFE", &decode_life, &starts->life_));
  starts->life_then_ = starts->life_;
  starts->own_ = {starts->counts_.self + 1, process};
  starts->before_ = processes_before(starts->life_, starts->own_.number);
  if (raft::planted(raft::Mutant::kStartCountedTooEarly)) starts->count();
  return starts;
}

Result<void> Starts::speaks_with(std::uint64_t member) const {
  const std::lock_guard lock(mutex_);
  if (life_.refused_by == 0 || life_.refused_by == member) return {};
  return make_error(ErrorCode::kUnavailable,
                    "this member neither votes nor serves: its data directory is an old copy");
}

Result<Start> Starts::introduce(std::uint64_t to) {
  COX_RETURN_IF_ERROR(speaks_with(to));
  const std::lock_guard lock(mutex_);
  // A member whose directory was refused stops counting its starts. Otherwise the records that expose the
  // directory as an old copy would drop out of LIFE.
  if (life_.refused_by == 0) count();
  return own_;
}

// The start count is written before the process number. If the count were lost, the next process would reuse
// it and be mistaken for an old copy. Losing only the process number is harmless.
void Starts::count() {
  if (std::exchange(introduced_, true)) return;
  const std::uint64_t before = std::exchange(counts_.self, own_.number);
  if (!save().ok()) {
    counts_.self = before;
    own_ = {};
    return;
  }
  std::map<std::uint64_t, std::uint64_t>& named = life_.starts;
  named[own_.number] = own_.process;
  if (!address_.empty()) life_.address = address_;
  while (named.size() > kKeptStarts) named.erase(named.begin());
  (void)save_life();
}

void Starts::note_log() {
  const std::lock_guard lock(mutex_);
  if (life_.has_log) return;
  life_.has_log = true;
  (void)save_life();  // If the disk is full, LIFE is saved after the next restart.
}

Result<void> Starts::count_log(const std::string& folder) {
  const std::lock_guard lock(mutex_);
  StartCounts there;
  COX_RETURN_IF_ERROR(read(*env_, folder, "STARTS", &decode_starts, &there));
  if (there.self == 0 && life_.log_starts > 0) {  // earlier releases did not write the file
    return make_error(
        ErrorCode::kCorruption,
        folder +
            "/STARTS is missing. If you have moved the log, move that file, too. Otherwise this "
            "is an old copy of the log, which may lack acknowledged writes: bring the newest "
            "one back, if you can");
  }
  if (there.self < life_.log_starts && !raft::planted(raft::Mutant::kOldLogAccepted)) {
    return make_error(ErrorCode::kCorruption, folder +
                                                  " is an old copy of the log, which may lack acknowledged "
                                                  "writes: bring the newest one back, if you can");
  }
  ++there.self;
  // A full disk must not prevent the member from starting.
  if (!replace_small_file(*env_, folder, "STARTS", encode_starts(there)).ok()) return {};
  life_.log_starts = there.self;
  (void)save_life();
  return {};
}

void Starts::answered(std::uint64_t by, const Result<void>& outcome) {
  const std::lock_guard lock(mutex_);
  if (outcome.ok()) {
    if (life_.refused_by != by) return;
    life_.refused_by = 0;
    life_.refusal.clear();
    (void)save_life();
    return count();
  }
  if (outcome.error().code != kOldCopy || life_.refused_by != 0) return;
  life_.refused_by = by;
  life_.refusal = outcome.error().message;
  std::replace(life_.refusal.begin(), life_.refusal.end(), '\n', ' ');
  (void)save_life();
}

Result<void> Starts::know(std::uint64_t member, std::uint64_t data_id, Contact contact, bool begun,
                          bool confirms) {
  const std::lock_guard lock(mutex_);
  const auto known = life_.met.find(member);
  if (known != life_.met.end()) {
    if (known->second == data_id) return {};
    if (begun && !confirms && !raft::planted(raft::Mutant::kLostDiskLetIn)) {
      return make_error(kOtherDirectory,
                        "member " + std::to_string(member) +
                            " had another data directory when it connected for the first time, which may "
                            "have the only copy of acknowledged writes: start it with that directory, or "
                            "remove the member and add it as a new one");
    }
  } else if (life_.met.size() >= kMostOthers) {
    return {};
  }
  // A member that has only sent its hello has not voted or acknowledged anything here. It may still have its
  // directory from before a restore, and its restored directory must not be refused because of that.
  if (contact == Contact::kCaller) return {};
  life_.met[member] = data_id;
  (void)save_life();  // If the disk is full, the id is kept only in memory.
  return {};
}

Result<void> Starts::meet(const DataLife& life) {
  if (life.data_id == 0) return {};
  const std::lock_guard lock(mutex_);
  const auto known = counts_.others.find(life.data_id);
  if (life.start.number == 0) {
    if (known == counts_.others.end() || may_remember(life, known->second)) return {};
    return make_error(
        ErrorCode::kPermissionDenied,
        "its disk is too full to update the file STARTS, and its data directory has no record of "
        "the last time that this member saw it start (start number " +
            std::to_string(known->second.number) +
            "). If the directory is an old copy, replace the member (coxctl "
            "store member replace). Otherwise free some space on its disk, then restart it");
  }
  if (known != counts_.others.end()) {
    if (known->second == life.start) return {};
    if (!comes_after(life, known->second) && !raft::planted(raft::Mutant::kOldCopyLetIn)) {
      const std::string number = std::to_string(known->second.number);
      return make_error(
          kOldCopy,
          "its data directory is an old copy: its start count is " + std::to_string(life.start.number) +
              (life.start.number <= known->second.number
                   ? ", and start " + number + " has been seen already"
                   : ", but start " + number +
                         " (the last one that this member saw) is missing from its list of earlier starts") +
              ". Unless start " + number +
              " ran on a copy of this directory, the directory lacks the writes that the member has "
              "acknowledged since then. While a majority of the others runs, replace the member: coxctl "
              "store member replace ID --data-dir DIR");
    }
  }
  if (counts_.others.size() >= kMostOthers && known == counts_.others.end()) return {};
  counts_.others[life.data_id] = life.start;
  (void)save();  // If the disk is full, the start count is kept only in memory.
  return {};
}

Result<void> Starts::save() const {
  return replace_small_file(*env_, dir_, "STARTS", encode_starts(counts_));
}

Result<void> Starts::save_life() const { return replace_small_file(*env_, dir_, "LIFE", encode_life(life_)); }

}  // namespace coxswain::store
