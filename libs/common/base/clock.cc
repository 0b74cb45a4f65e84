#include "libs/common/base/clock.h"

#include <sys/random.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <ctime>
#include <optional>
#include <string_view>

#include "libs/common/base/check.h"

namespace coxswain {
namespace {

class SystemClock final : public Clock {
 public:
  std::int64_t now_ms() const override {
    return std::chrono::duration_cast<std::chrono::milliseconds>(
               std::chrono::steady_clock::now().time_since_epoch())
        .count();
  }
  std::int64_t unix_ms() const override {
    return std::chrono::duration_cast<std::chrono::milliseconds>(
               std::chrono::system_clock::now().time_since_epoch())
        .count();
  }
};

// SplitMix64 (Steele, Lea, Flood 2014): small, full period, good enough for simulation and jitter.
class SeededRandom final : public Random {
 public:
  explicit SeededRandom(std::uint64_t seed) : state_(seed) {}
  std::uint64_t next() override {
    std::uint64_t z = (state_ += 0x9e3779b97f4a7c15ULL);
    z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9ULL;
    z = (z ^ (z >> 27)) * 0x94d049bb133111ebULL;
    return z ^ (z >> 31);
  }

 private:
  std::uint64_t state_;
};

class SystemRandom final : public Random {
 public:
  std::uint64_t next() override {
    thread_local std::uint64_t pool[32];
    thread_local int left = 0;
    if (left == 0) {
      COX_CHECK(getrandom(pool, sizeof(pool), 0) == sizeof(pool));
      left = 32;
    }
    return pool[--left];
  }
};

}  // namespace

Clock& system_clock() {
  static SystemClock clock;
  return clock;
}

std::uint64_t Random::below(std::uint64_t bound) {
  COX_CHECK(bound > 0);
  const std::uint64_t limit = UINT64_MAX - UINT64_MAX % bound;
  std::uint64_t value = next();
  while (value >= limit) value = next();
  return value % bound;
}

double Random::unit() { return static_cast<double>(next() >> 11) * 0x1.0p-53; }

std::unique_ptr<Random> seeded_random(std::uint64_t seed) { return std::make_unique<SeededRandom>(seed); }

Random& system_random() {
  static SystemRandom random;
  return random;
}

namespace {

// Writes the last `digits` digits of `number` into `text`, from `at` on. snprintf takes ten times as long.
template <unsigned kBase>
void put_digits(std::string& text, std::size_t at, std::size_t digits, std::uint64_t number) {
  for (; digits > 0; --digits, number /= kBase) text[at + digits - 1] = "0123456789abcdef"[number % kBase];
}

}  // namespace

std::string make_uuid(Random& random) {
  const std::uint64_t high = (random.next() & ~0xf000ULL) | 0x4000ULL;
  const std::uint64_t low = (random.next() & ~(3ULL << 62)) | (2ULL << 62);
  std::string text = "00000000-0000-0000-0000-000000000000";
  put_digits<16>(text, 0, 8, high >> 32);
  put_digits<16>(text, 9, 4, high >> 16);
  put_digits<16>(text, 14, 4, high);
  put_digits<16>(text, 19, 4, low >> 48);
  put_digits<16>(text, 24, 12, low);
  return text;
}

std::string make_name_suffix(Random& random, int length) {
  static constexpr char kAlphabet[] = "bcdfghjklmnpqrstvwxz2456789";
  std::string suffix;
  for (int i = 0; i < length; ++i) suffix += kAlphabet[random.below(sizeof(kAlphabet) - 1)];
  return suffix;
}

namespace {

// The years 1 to 9999. Not every client can read other years: Go refuses -1 and 10000, Python also 0.
constexpr std::int64_t kFirstTimeMs = -62'135'596'800'000;
constexpr std::int64_t kLastTimeMs = 253'402'300'799'999;

// Reads numbers with a fixed count of digits. Signs and spaces are not digits, as in Go.
class TimeReader {
 public:
  explicit TimeReader(std::string_view text) : rest_(text) {}

  // Reads a number, followed by `end` unless that is 0. On any other input, ok() becomes false.
  int number(std::size_t digits, char end = 0) {
    int value = 0;
    for (std::size_t i = 0; i < digits; ++i) value = value * 10 + digit();
    if (end != 0) ok_ = skip(end) && ok_;
    return value;
  }
  bool skip(char c) {
    const bool found = !rest_.empty() && rest_[0] == c;
    if (found) rest_.remove_prefix(1);
    return found;
  }
  bool at_digit() const { return !rest_.empty() && rest_[0] >= '0' && rest_[0] <= '9'; }
  int digit() {
    if (!at_digit()) {
      ok_ = false;
      return 0;
    }
    const int value = rest_[0] - '0';
    rest_.remove_prefix(1);
    return value;
  }
  bool ok() const { return ok_; }
  bool at_end() const { return rest_.empty(); }

 private:
  std::string_view rest_;
  bool ok_ = true;
};

// The date and the time of day, as if they were in UTC.
std::optional<std::int64_t> read_seconds(TimeReader& reader) {
  const int year = reader.number(4, '-');
  const int month = reader.number(2, '-');
  const int day = reader.number(2, 'T');
  const int hour = reader.number(2, ':');
  const int minute = reader.number(2, ':');
  const int second = reader.number(2);
  const std::chrono::year_month_day date{std::chrono::year(year),
                                         std::chrono::month(static_cast<unsigned>(month)),
                                         std::chrono::day(static_cast<unsigned>(day))};
  if (!reader.ok() || !date.ok() || hour > 23 || minute > 59 || second > 59) return std::nullopt;
  const std::int64_t days = std::chrono::sys_days(date).time_since_epoch().count();
  return days * 86'400 + hour * 3600 + minute * 60 + second;
}

// "Z", "+02:00" or "-02:00".
std::optional<std::int64_t> read_offset_seconds(TimeReader& reader) {
  if (reader.skip('Z') || reader.skip('z')) return 0;
  const bool west = reader.skip('-');
  if (!west && !reader.skip('+')) return std::nullopt;
  const int hours = reader.number(2, ':');
  const int minutes = reader.number(2);
  if (!reader.ok() || hours > 23 || minutes > 59) return std::nullopt;
  return (hours * 3600 + minutes * 60) * (west ? -1 : 1);
}

}  // namespace

std::string format_rfc3339(std::int64_t unix_ms) {
  unix_ms = std::clamp(unix_ms, kFirstTimeMs, kLastTimeMs);
  // gmtime_r() would take a lock that all threads share.
  const std::chrono::sys_time<std::chrono::milliseconds> time{std::chrono::milliseconds(unix_ms)};
  const auto midnight = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(midnight);
  const auto seconds = (time - midnight).count() / 1000;
  std::string text = "0000-00-00T00:00:00Z";
  put_digits<10>(text, 0, 4, static_cast<int>(date.year()));
  put_digits<10>(text, 5, 2, static_cast<unsigned>(date.month()));
  put_digits<10>(text, 8, 2, static_cast<unsigned>(date.day()));
  put_digits<10>(text, 11, 2, seconds / 3600);
  put_digits<10>(text, 14, 2, seconds / 60 % 60);
  put_digits<10>(text, 17, 2, seconds % 60);
  return text;
}

std::string format_rfc3339_micro(std::int64_t unix_ms) {
  unix_ms = std::clamp(unix_ms, kFirstTimeMs, kLastTimeMs);
  std::string text = format_rfc3339(unix_ms);
  text.pop_back();
  text += ".000000Z";
  put_digits<10>(text, 20, 3, (unix_ms % 1000 + 1000) % 1000);
  return text;
}

bool parse_rfc3339(const std::string& text, std::int64_t* unix_ms) {
  TimeReader reader(text);
  const std::optional<std::int64_t> seconds = read_seconds(reader);
  if (!seconds) return false;
  std::int64_t fraction_ms = 0;
  if (reader.skip('.')) {
    int scale = 100;
    do {
      fraction_ms += reader.digit() * scale;
      scale /= 10;
    } while (reader.at_digit());
  }
  const std::optional<std::int64_t> offset = read_offset_seconds(reader);
  if (!offset || !reader.ok() || !reader.at_end()) return false;
  const std::int64_t result = (*seconds - *offset) * 1000 + fraction_ms;
  if (result < kFirstTimeMs || result > kLastTimeMs) return false;
  *unix_ms = result;
  return true;
}

}  // namespace coxswain
