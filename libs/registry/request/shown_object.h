// A stored object as its client wants it: with or without metadata.managedFields (decision 0104). Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "libs/api/meta/status.h"
#include "libs/common/json/json.h"
#include "libs/http/server.h"
#include "libs/registry/request/media.h"

namespace coxswain::registry {

struct Appended {
  std::size_t dropped_bytes = 0, copied_bytes = 0;
};

// Appends the text of `stored` from the position `from`, which must be before its metadata. It becomes one
// chunk, or the two chunks around the list. It is copied only if the list is larger than the rest, because
// chunks keep the whole object alive, and budgets count only what is shown.
Appended append_shown(const Output& output, http::Chunk stored, std::size_t from,
                      std::vector<http::Chunk>& out);

// Returns the whole text in one piece. The result is `stored` itself or refers to `buffer`.
std::string_view shown_text(const Output& output, std::string_view stored, std::string& buffer);

std::string shown_metadata(const Output& output, std::string_view stored);  // a PartialObjectMetadata

api::ApiResult<json::Value> decode_shown(const Output& output, std::string_view stored);

}  // namespace coxswain::registry
