#include "libs/common/log/log.h"

#include <fmt/core.h>

#include <atomic>
#include <cstdio>

#include "libs/common/base/clock.h"
#include "libs/common/base/utf8.h"

namespace coxswain {
namespace {

std::atomic<LogLevel> lowest_level{LogLevel::kInfo};

// "2026-12-29T05:26:57.123Z I message"
std::string line_start(LogLevel level, std::string_view message) {
  return fmt::format("{:.23}Z {} {}", format_rfc3339_micro(system_clock().unix_ms()),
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
    // Errors can quote what users have written. Long ones would push all other lines out of the log.
    constexpr std::size_t kMostValueBytes = 8 << 10;
    append_quoted(line, value.size() <= kMostValueBytes
                            ? value
                            : std::string(utf8_start(value, kMostValueBytes)) + "...");
  }
  line += '\n';
  std::fwrite(line.data(), 1, line.size(), stderr);  // one call, so that the lines of two threads never mix
  std::fflush(stderr);
}

}  // namespace coxswain
