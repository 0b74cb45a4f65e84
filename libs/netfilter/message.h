// Netlink messages: writing and reading their attributes. Every attribute has a 16-bit length, a 16-bit type,
// its value, and padding to 4 bytes; a nested attribute's value is a list of attributes. Numbers of the
// netfilter subsystem are big-endian.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coxswain::netfilter {

class MessageWriter {
 public:
  // Starts a message. `type` holds the subsystem in its upper byte; `family` is AF_INET or AF_UNSPEC.
  void begin(std::uint16_t type, std::uint16_t flags, std::uint32_t sequence, std::uint8_t family,
             std::uint16_t resource = 0);
  void end();  // writes the message's length

  void raw(std::string_view rest_of_header) { data_.append(rest_of_header); }  // a multiple of 4 bytes
  void bytes(std::uint16_t type, std::string_view value);
  void text(std::uint16_t type, std::string_view value);  // appends a terminating NUL
  void u8(std::uint16_t type, std::uint8_t value);
  void u32(std::uint16_t type, std::uint32_t value);
  void u64(std::uint16_t type, std::uint64_t value);

  // Everything that `body` writes becomes the value of one nested attribute.
  template <typename Body>
  void nested(std::uint16_t type, Body&& body) {
    const std::size_t start = open(type);
    body();
    close(start);
  }

  const std::string& data() const { return data_; }
  std::string take() { return std::move(data_); }

 private:
  std::size_t open(std::uint16_t type);
  void close(std::size_t start);

  std::string data_;
  std::size_t message_start_ = 0;
};

// Reads the attributes of a message from the kernel. Truncated attributes are ignored.
class AttributeReader {
 public:
  explicit AttributeReader(std::string_view bytes) : bytes_(bytes) {}
  // The value of the first attribute of this type; nullopt when there is none.
  std::optional<std::string_view> find(std::uint16_t type) const;
  std::optional<std::uint32_t> u32(std::uint16_t type) const;

  // Calls visit(type, value) for every attribute.
  template <typename Visit>
  void each(Visit&& visit) const {
    std::string_view rest = bytes_;
    std::uint16_t type = 0;
    std::string_view value;
    while (next(rest, type, value)) visit(type, value);
  }

 private:
  static bool next(std::string_view& rest, std::uint16_t& type, std::string_view& value);

  std::string_view bytes_;
};

std::string big_endian_16(std::uint16_t value);
std::string big_endian_32(std::uint32_t value);

}  // namespace coxswain::netfilter
