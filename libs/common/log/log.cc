#include "libs/common/log/log.h"

#include <fmt/core.h>

#include <atomic>
#include <cstdio>
#include <ctime>

namespace coxswain {
namespace {

std::atomic<LogLevel> lowest_level{LogLevel::kInfo};

// "2026-12-29T05:26:57.123Z I message"
std::string line_start(LogLevel level, std::string_view message) {
  timespec now{};
  ::clock_gettime(CLOCK_REALTIME, &now);
  std::tm utc{};
  ::gmtime_r(&now.tv_sec, &utc);
  return fmt::format("{}-{:02}-{:02}T{:02}:{:02}:{:02}.{:03}Z {} {}", utc.tm_year + 1900, utc.tm_mon + 1,
                     utc.tm_mday, utc.tm_hour, utc.tm_min, utc.tm_sec, now.tv_nsec / 1'000'000,
                     "DIWE"[static_cast<int>(level)], message);
}

// Quotes and control characters are escaped, so that one event is always one line.
void append_quoted(std::string& line, std::string_view value) {
  line += '"';
  for (const char c : value) {
    if (c == '"' || c == '\\') {
      line += '\\';
      line += c;
    } else if (c == '\n') {
      line += "\\n";
    } else if (static_cast<unsigned char>(c) < 0x20) {
      line += ' ';
    } else {
      line += c;
    }
  }
  line += '"';
}

}  // namespace

void set_log_level(LogLevel level) { lowest_level = level; }

bool parse_log_level(std::string_view text, LogLevel* level) {
  if (text == "debug")
    *level = LogLevel::kDebug;
  else if (text == "info")
    *level = LogLevel::kInfo;
  else if (text == "warning")
    *level = LogLevel::kWarning;
  else if (text == "error")
    *level = LogLevel::kError;
  else
    return false;
  return true;
}

void log_at(LogLevel level, std::string_view message, std::initializer_list<LogField> fields) {
  if (level < lowest_level) return;
  std::string line = line_start(level, message);
  for (const auto& [key, value] : fields) {
    line += ' ';
    line += key;
    line += '=';
    append_quoted(line, value);
  }
  line += '\n';
  std::fwrite(line.data(), 1, line.size(), stderr);  // one call, so that the lines of two threads never mix
  std::fflush(stderr);
}

}  // namespace coxswain
