#include "services/supervisor/plan.h"

#include <algorithm>
#include <limits>

#include "libs/common/base/strings.h"

namespace coxswain::supervisor {
namespace {

constexpr std::size_t kMaxText = 64 << 10, kMaxLines = 1000, kMaxSockets = 16;
constexpr std::int64_t kNever = std::numeric_limits<std::int64_t>::max();
constexpr std::size_t kPlainLines = 5, kStackLines = 30, kMaxWords = 8 << 10;

std::int64_t delay_ms(int failures) {
  if (failures == 0) return 0;
  return std::min(kLongestDelayMs, kFirstDelayMs << std::min(failures - 1, 10));
}

}  // namespace

Result<Wanted> parse_wanted(std::string text) {
  Wanted out;
  if (text.size() > kMaxText || text.contains('\0'))
    return make_error(ErrorCode::kInvalidArgument, "the file is too long or not text");
  const std::vector<std::string> lines = split(text, '\n');
  if (lines.size() > kMaxLines) return make_error(ErrorCode::kInvalidArgument, "the file has too many lines");
  for (const std::string& line : lines) {
    if (line.empty()) continue;
    const std::size_t equals = line.find('=');
    const std::string_view key = std::string_view(line).substr(0, equals);
    const std::string value = equals == std::string::npos ? "" : line.substr(equals + 1);
    if (key == "command") {
      out.command.push_back(value);
    } else if (key == "check") {
      out.check.push_back(value);
    } else if (key == "listen") {
      if (out.listen.size() == kMaxSockets)
        return make_error(ErrorCode::kInvalidArgument, "the file has too many listen= lines");
      out.listen.push_back(value);
    } else if (key == "log") {
      out.log = value;
    } else if (key != "stamp") {
      return make_error(ErrorCode::kInvalidArgument, "unknown line '" + line.substr(0, 80) + "'");
    }
  }
  if (out.command.empty() || out.command[0].empty() || out.log.empty())
    return make_error(ErrorCode::kInvalidArgument, "the file needs command= and log=");
  out.text = std::move(text);
  return out;
}

bool valid_name(std::string_view name) {
  return !name.empty() && name.size() <= 63 && name[0] != '-' &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string_view::npos;
}

const char* to_string(Phase phase) {
  switch (phase) {
    case Phase::kDown:
      return "down";
    case Phase::kUp:
      return "up";
    case Phase::kStopping:
      return "stopping";
  }
  return "?";
}

bool is_silent(const Life& life, std::int64_t now_ms) {
  return life.answered && life.silent_since_ms != 0 && now_ms - life.silent_since_ms >= kSilenceMs;
}

Step next_step(const Life& life, bool wanted, bool changed, std::int64_t now_ms) {
  switch (life.phase) {
    case Phase::kDown:
      if (!wanted) return Step::kForget;
      return changed || now_ms >= life.start_at_ms ? Step::kStart : Step::kNone;
    case Phase::kUp:
      return !wanted || changed || is_silent(life, now_ms) ? Step::kTerminate : Step::kNone;
    case Phase::kStopping:
      return !life.killed && now_ms - life.since_ms >= kStopGraceMs ? Step::kKill : Step::kNone;
  }
  return Step::kNone;
}

std::int64_t next_time_ms(const Life& life, bool wanted) {
  switch (life.phase) {
    case Phase::kDown:
      return wanted ? life.start_at_ms : kNever;
    case Phase::kUp:
      return life.answered && life.silent_since_ms != 0 ? life.silent_since_ms + kSilenceMs : kNever;
    case Phase::kStopping:
      return life.killed ? kNever : life.since_ms + kStopGraceMs;
  }
  return kNever;
}

void on_started(Life& life, std::int64_t now_ms) {
  life.phase = Phase::kUp;
  life.since_ms = now_ms;
  life.answered = life.killed = false;
  life.silent_since_ms = 0;
}

void on_terminated(Life& life, std::int64_t now_ms) {
  life.phase = Phase::kStopping;
  life.since_ms = now_ms;
}

bool on_exited(Life& life, std::int64_t now_ms) {
  const bool failure = life.phase == Phase::kUp || is_silent(life, now_ms);
  if (failure) {
    if (life.phase != Phase::kUp || now_ms - life.since_ms >= kGoodTimeMs) life.failures = 0;
    life.failures++;
    life.restarts++;
  } else {
    life.failures = 0;
  }
  life.phase = Phase::kDown;
  life.since_ms = now_ms;
  life.start_at_ms = now_ms + delay_ms(life.failures);
  return failure;
}

void on_checked(Life& life, bool good, std::int64_t now_ms) {
  if (good) {
    life.answered = true;
    life.silent_since_ms = 0;
  } else if (life.silent_since_ms == 0) {
    life.silent_since_ms = now_ms;
  }
}

std::int64_t check_every_ms(const Life& life) { return life.answered ? 10'000 : 2'000; }

std::string log_tail(std::string_view log) {
  std::vector<std::string> lines = split(log, '\n');
  while (!lines.empty() && trim(lines.back()).empty()) lines.pop_back();
  const auto crash = std::find_if(lines.rbegin(), lines.rend(), [](const std::string& line) {
    return line.contains(" E crashed program=");
  });
  auto first = lines.end() - static_cast<std::ptrdiff_t>(std::min(lines.size(), kPlainLines));
  auto last = lines.end();
  if (crash != lines.rend()) {
    first = crash.base() - 1;
    last = std::min(last, first + static_cast<std::ptrdiff_t>(kStackLines));
  }
  std::string out;
  for (; first != last && out.size() < kMaxWords; ++first) out += first->substr(0, 1000) + "\n";
  return out;
}

}  // namespace coxswain::supervisor
