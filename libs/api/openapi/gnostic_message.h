// Builds the protobuf messages that both versions of OpenAPI use (gnostic.h).
#pragma once

#include <bit>
#include <cstdint>
#include <string>
#include <string_view>

#include "libs/common/json/json.h"

namespace coxswain::api::openapi::gnostic {

// One message under construction.
class Message {
 public:
  void add_bytes(std::uint32_t number, std::string_view bytes) {
    varint((number << 3) | 2);
    varint(bytes.size());
    bytes_.append(bytes);
  }
  void add_bool(std::uint32_t number, bool value) {
    varint(number << 3);
    varint(value ? 1 : 0);
  }
  void add_integer(std::uint32_t number, std::int64_t value) {
    varint(number << 3);
    varint(static_cast<std::uint64_t>(value));
  }
  void add_double(std::uint32_t number, double value) {
    varint((number << 3) | 1);
    for (int shift = 0; shift < 64; shift += 8)
      bytes_.push_back(static_cast<char>(std::bit_cast<std::uint64_t>(value) >> shift));
  }
  void add(std::uint32_t number, const Message& inner) { add_bytes(number, inner.bytes_); }
  std::string take() { return std::move(bytes_); }

 private:
  void varint(std::uint64_t value) {
    for (; value >= 0x80; value >>= 7) bytes_.push_back(static_cast<char>(value | 0x80));
    bytes_.push_back(static_cast<char>(value));
  }
  std::string bytes_;
};

inline Message any(const json::Value& value) {
  Message out;
  out.add_bytes(2, json::write(value));
  return out;
}

inline Message named(std::string_view name, const Message& value) {
  Message out;
  out.add_bytes(1, name);
  out.add(2, value);
  return out;
}

inline Message wrap(std::uint32_t number, const Message& inner) {
  Message out;
  out.add(number, inner);
  return out;
}

}  // namespace coxswain::api::openapi::gnostic
