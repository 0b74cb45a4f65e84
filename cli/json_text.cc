#include "cli/json_text.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <vector>

namespace coxswain::cli {
namespace {

class Writer {
 public:
  explicit Writer(bool pretty) : pretty_(pretty) {}

  void write(const json::Value& value) {
    if (value.is_string())
      write_string(value.as_string());
    else if (value.is_object())
      write_object(value);
    else if (value.is_array())
      write_array(value);
    else if (value.type() == json::Type::kDouble)
      write_number(value.as_double());
    else
      json::write_to(value, out_);
  }

  std::string take() { return std::move(out_); }

 private:
  void new_line() {
    if (pretty_) out_ += '\n' + std::string(depth_ * 4, ' ');
  }

  void write_object(const json::Value& value) {
    std::vector<const json::Member*> members;
    for (const json::Member& member : value.as_object()) members.push_back(&member);
    std::sort(members.begin(), members.end(),
              [](const json::Member* a, const json::Member* b) { return a->first < b->first; });
    out_ += '{';
    ++depth_;
    for (const json::Member* member : members) {
      if (member != members.front()) out_ += ',';
      new_line();
      write_string(member->first);
      out_ += pretty_ ? ": " : ":";
      write(member->second);
    }
    --depth_;
    if (!members.empty()) new_line();
    out_ += '}';
  }

  void write_array(const json::Value& value) {
    out_ += '[';
    ++depth_;
    for (const json::Value& item : value.as_array()) {
      if (&item != &value.as_array().front()) out_ += ',';
      new_line();
      write(item);
    }
    --depth_;
    if (!value.as_array().empty()) new_line();
    out_ += ']';
  }

  void write_number(double number) {
    const double size = std::fabs(number);
    const bool exponent = size != 0 && (size < 1e-6 || size >= 1e21);
    char text[64];
    const auto end = std::to_chars(text, text + sizeof text, number,
                                   exponent ? std::chars_format::scientific : std::chars_format::fixed);
    std::string out(text, end.ptr);
    // kubectl writes "1e-07" as "1e-7".
    if (const std::size_t zero = out.rfind("e-0"); zero != std::string::npos) out.erase(zero + 2, 1);
    out_ += out;
  }

  void escape(unsigned code) {
    static constexpr char kHex[] = "0123456789abcdef";
    out_ += "\\u";
    for (int shift = 12; shift >= 0; shift -= 4) out_ += kHex[(code >> shift) & 15];
  }

  void write_string(const std::string& text) {
    out_ += '"';
    for (std::size_t i = 0; i < text.size(); ++i) {
      const auto c = static_cast<unsigned char>(text[i]);
      const auto next = static_cast<unsigned char>(i + 1 < text.size() ? text[i + 1] : 0);
      if (c == '"' || c == '\\') {
        out_ += {'\\', text[i]};
      } else if (const std::size_t known = std::string_view("\n\r\t\b\f").find(text[i]);
                 known != std::string_view::npos) {
        out_ += {'\\', "nrtbf"[known]};
      } else if (c < 0x20 || c == '<' || c == '>' || c == '&' || (pretty_ && c == 0x7f)) {
        escape(c);
      } else if (pretty_ && c == 0xc2 && next >= 0x80 && next < 0xa0) {
        escape(next);
        ++i;
      } else if (text.compare(i, 3, "\u2028") == 0 || text.compare(i, 3, "\u2029") == 0) {
        escape(text[i + 2] == '\xa8' ? 0x2028 : 0x2029);
        i += 2;
      } else {
        out_ += text[i];
      }
    }
    out_ += '"';
  }

  const bool pretty_;
  std::string out_;
  std::size_t depth_ = 0;
};

}  // namespace

std::string compact_json(const json::Value& value) {
  Writer writer(false);
  writer.write(value);
  return writer.take();
}

std::string pretty_json(const json::Value& value) {
  Writer writer(true);
  writer.write(value);
  return writer.take();
}

}  // namespace coxswain::cli
