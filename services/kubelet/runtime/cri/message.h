// Protobuf messages that are written and read by the numbers of their fields. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace coxswain::kubelet::cri {

using TextMap = std::map<std::string, std::string>;

class Writer {
 public:
  Writer& text(std::uint32_t field, std::string_view text);  // omits an empty text
  Writer& texts(std::uint32_t field, const std::vector<std::string>& texts);
  Writer& number(std::uint32_t field, std::int64_t number);  // 0 is left out
  Writer& numbers(std::uint32_t field, const std::vector<std::int64_t>& numbers);
  Writer& child(std::uint32_t field, const Writer& message);  // writes even an empty message
  Writer& map(std::uint32_t field, const TextMap& entries);
  const std::string& bytes() const { return bytes_; }

 private:
  std::string bytes_;
};

// Does not own its bytes. A field that is absent, or follows a damaged field, reads as zero or empty.
class Reader {
 public:
  explicit Reader(std::string_view bytes) : bytes_(bytes) {}
  bool is_whole() const;
  bool has(std::uint32_t field) const { return !all(field).empty(); }
  std::string text(std::uint32_t field) const { return std::string(child(field).bytes_); }
  std::int64_t number(std::uint32_t field) const;
  Reader child(std::uint32_t field) const;
  std::vector<Reader> all(std::uint32_t field) const;  // the items of a repeated field
  TextMap map(std::uint32_t field) const;
  std::string_view bytes() const { return bytes_; }

 private:
  std::string_view bytes_;
};

}  // namespace coxswain::kubelet::cri
