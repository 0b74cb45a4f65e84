// Writes values as compact text. RapidJSON's Writer would produce the same text, but it appends one byte at a
// time.
#include <charconv>
#include <cstring>
#include <utility>

#include "libs/common/base/utf8.h"
#include "libs/common/json/escapes.h"
#include "libs/common/json/json.h"

namespace coxswain::json {
namespace {

// Gathers the small pieces of a text, because each append to a std::string costs a call or two.
class CompactWriter {
 public:
  explicit CompactWriter(std::string& out) : out_(out) {}

  void flush() { out_.append(bytes_, std::exchange(used_, 0)); }

  void put_value(const Value& value) {
    switch (value.type()) {
      case Type::kNull:
        return put("null");
      case Type::kBool:
        return put(value.as_bool() ? "true" : "false");
      case Type::kInt:
        return put_integer(value.as_int());
      case Type::kUint:
        return put_integer(value.as_uint());
      case Type::kDouble:
        return put(write_pretty(value));  // RapidJSON finds the shortest digits
      case Type::kString:
        return put_string(value.as_string());
      case Type::kArray:
        return put_array(value.as_array());
      case Type::kObject:
        return put_object(value.as_object());
    }
  }

  void put_string(std::string_view text) {
    if (text.size() >= 8 ? try_put_words<std::uint64_t>(text) : try_put_words<std::uint32_t>(text)) return;
    put('"');
    while (true) {
      const std::size_t plain = bytes_before_escape(text);
      put(text.substr(0, plain));
      if (plain == text.size()) break;
      put_escape(text[plain]);
      text.remove_prefix(plain + 1);
    }
    put('"');
  }

 private:
  // Checks and copies a short string in one pass, without a call. The last word may overlap the previous one.
  template <typename Word>
  bool try_put_words(std::string_view text) {
    constexpr std::size_t kShort = 64;
    const std::size_t size = text.size();
    if (size < sizeof(Word) || size > kShort || size + 2 > sizeof bytes_ - used_) return false;
    char* const to = bytes_ + used_;
    bool escapes = false;
    const auto copy = [&](std::size_t at) {
      Word word;
      std::memcpy(&word, text.data() + at, sizeof word);
      std::memcpy(to + 1 + at, &word, sizeof word);
      escapes |= has_escape(sizeof word == 8 ? word : std::uint64_t{word} << 32 | word);
    };
    copy(0);
    for (std::size_t at = sizeof(Word); at + sizeof(Word) < size; at += sizeof(Word)) copy(at);
    copy(size - sizeof(Word));
    if (escapes) return false;
    to[0] = to[size + 1] = '"';
    used_ += size + 2;
    return true;
  }

  void put(char c) {
    if (used_ == sizeof bytes_) flush();
    bytes_[used_++] = c;
  }

  void put(std::string_view text) {
    if (text.size() > sizeof bytes_ - used_) {
      flush();
      out_ += text;
    } else if (!text.empty()) {
      std::memcpy(bytes_ + used_, text.data(), text.size());
      used_ += text.size();
    }
  }

  template <typename Integer>
  void put_integer(Integer number) {
    char digits[20];
    put({digits, std::to_chars(digits, digits + sizeof digits, number).ptr});
  }

  // `c` is a quote, a backslash or a control character.
  void put_escape(char c) {
    constexpr std::string_view kWithLetter = "\"\\\b\f\n\r\t", kLetters = "\"\\bfnrt";
    constexpr std::string_view kHex = "0123456789ABCDEF";
    put('\\');
    if (const std::size_t at = kWithLetter.find(c); at != std::string_view::npos) return put(kLetters[at]);
    put("u00");
    put(kHex[c / 16]);
    put(kHex[c % 16]);
  }

  void put_array(const Array& items) {
    put('[');
    for (const Value& item : items) {
      if (&item != &items.front()) put(',');
      put_value(item);
    }
    put(']');
  }

  void put_object(const Object& members) {
    put('{');
    for (const Member& member : members) {
      if (&member != &*members.begin()) put(',');
      put_string(member.first);
      put(':');
      put_value(member.second);
    }
    put('}');
  }

  std::string& out_;
  std::size_t used_ = 0;
  char bytes_[4096];
};

void append_start(const Value& value, std::size_t max_bytes, std::string& out) {
  if (value.is_string()) {
    write_string(utf8_start(value.as_string(), max_bytes), out);
  } else if (value.is_array()) {
    out += '[';
    for (const Value& item : value.as_array()) {
      if (out.size() > max_bytes) break;
      if (out.back() != '[') out += ',';
      append_start(item, max_bytes, out);
    }
    out += ']';
  } else if (value.is_object()) {
    out += '{';
    for (const Member& member : value.as_object()) {
      if (out.size() > max_bytes) break;
      if (out.back() != '{') out += ',';
      write_string(utf8_start(member.first, max_bytes), out);
      out += ':';
      append_start(member.second, max_bytes, out);
    }
    out += '}';
  } else {
    write_to(value, out);
  }
}

}  // namespace

std::string write_start(const Value& value, std::size_t max_bytes) {
  std::string out;
  append_start(value, max_bytes, out);
  if (out.size() <= max_bytes) return out;
  out.resize(utf8_start(out, max_bytes).size());
  out += "...";
  return out;
}

std::string write(const Value& value) {
  std::string out;
  write_to(value, out);
  return out;
}

void write_to(const Value& value, std::string& out) {
  CompactWriter writer(out);
  writer.put_value(value);
  writer.flush();
}

void write_string(std::string_view text, std::string& out) {
  CompactWriter writer(out);
  writer.put_string(text);
  writer.flush();
}

}  // namespace coxswain::json
