// gzip (RFC 1952) for bodies. Inflation is bounded: a bomb is refused, not expanded.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/http/server.h"

namespace coxswain::http {

// kInvalidArgument when damaged, kResourceExhausted above `max_bytes`.
Result<std::string> gunzip(std::string_view bytes, std::size_t max_bytes);
std::string gzip(std::string_view bytes, int level = 1);

bool should_pack(const Request& request, const Response& response);

class Packer;

// Compresses a response in slices, so that its thread can do other work in between.
class ResponsePacker {
 public:
  static constexpr std::size_t kSliceBytes = 256 * 1024, kStepBytes = 8 * 1024;
  // `has_room` is called with the memory that the plain and the compressed body take together.
  ResponsePacker(Response response, std::function<bool(std::size_t)> has_room);
  ~ResponsePacker();
  // Returns true if it must be called again. It gives up if there is no room, or if zlib has no memory.
  // `give_way` is called after every kStepBytes of input.
  bool pack_slice(const std::function<void()>& give_way = [] {});
  // The response is uncompressed unless all slices have succeeded.
  Response take();

 private:
  Response response_;
  const std::function<bool(std::size_t)> has_room_;
  std::unique_ptr<Packer> packer_;  // made for the first slice, because it takes 256 KiB
  std::vector<Chunk> packed_;
  std::size_t held_bytes_;
  std::size_t chunk_ = 0, offset_ = 0;  // the next byte to compress
};

}  // namespace coxswain::http
