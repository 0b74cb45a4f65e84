// gzip (RFC 1952) for bodies. Inflation is bounded: a bomb is refused, not expanded.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/http/server.h"

namespace coxswain::http {

// kInvalidArgument when damaged, kResourceExhausted above `max_bytes`.
Result<std::string> gunzip(std::string_view bytes, std::size_t max_bytes);
std::string gzip(std::string_view bytes, int level = 1);

// Compresses a body in pieces, without copying it. It calls `has_room` with the size of the output so far,
// and returns nullopt if that returns false or zlib has no memory.
std::optional<std::vector<Chunk>> gzip(const std::vector<Chunk>& body,
                                       const std::function<bool(std::size_t)>& has_room);

}  // namespace coxswain::http
