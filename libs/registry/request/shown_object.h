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

// Appends the text of `stored` from the position `from`, which must be before its metadata. The text is not
// copied: it becomes one chunk, or the two chunks around the list. Returns the size of the dropped list.
std::size_t append_shown(const Output& output, http::Chunk stored, std::size_t from,
                         std::vector<http::Chunk>& out);

// Returns the whole text in one piece. The result is `stored` itself or refers to `buffer`.
std::string_view shown_text(const Output& output, std::string_view stored, std::string& buffer);

std::string shown_metadata(const Output& output, std::string_view stored);  // a PartialObjectMetadata

api::ApiResult<json::Value> decode_shown(const Output& output, std::string_view stored);

}  // namespace coxswain::registry
