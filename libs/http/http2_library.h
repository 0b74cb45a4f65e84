// What the client side and the server side of HTTP/2 both need to call nghttp2.
#pragma once

#include <nghttp2/nghttp2.h>

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "libs/common/log/contain.h"

namespace coxswain::http::http2 {

inline std::string_view text_of(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

// nghttp2 copies both texts, and converts the name to lower case.
inline nghttp2_nv field_of(std::string_view name, std::string_view value) {
  const auto bytes = [](std::string_view text) {
    return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));
  };
  return {bytes(name), bytes(value), name.size(), value.size(), NGHTTP2_NV_FLAG_NONE};
}

inline bool ends_stream(const nghttp2_frame& frame) {
  return (frame.hd.type == NGHTTP2_HEADERS || frame.hd.type == NGHTTP2_DATA) &&
         (frame.hd.flags & NGHTTP2_FLAG_END_STREAM) != 0;
}

// The base of the callbacks of a session whose user data points to an `Owner`.
template <typename Owner>
struct CallbacksOf {
  // An exception must not pass through the C code of nghttp2.
  template <typename Task>
  static int run(void* owner, const Task& task) {
    const bool done = contain("HTTP/2 frame", [&] { task(*static_cast<Owner*>(owner)); });
    return done ? 0 : NGHTTP2_ERR_CALLBACK_FAILURE;
  }
};

}  // namespace coxswain::http::http2
