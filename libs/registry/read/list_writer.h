// Writes a list, object by object, so that only one parsed object is in memory at a time. While the
// answer grows, it counts against the memory limit for unread responses.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/api/meta/status.h"
#include "libs/api/protobuf/encode.h"
#include "libs/api/schema/schema.h"
#include "libs/common/json/json.h"
#include "libs/http/server.h"
#include "libs/registry/request/media.h"

namespace coxswain::registry {

// As in Kubernetes, the items of a list have no kind and apiVersion, unless they are custom objects or
// metadata.
json::Value as_list_item(const api::schema::Resource& resource, json::Value object);
// The same rule for objects that are not parsed: the beginning of a stored object that "{" replaces.
std::string omitted_start_of_items(const api::schema::Resource& resource);

class ListWriter {
 public:
  // `head` is the list without its objects, and is never empty. The objects become its last field, `field`.
  // `held_bytes` is the other memory that the response needs while it is built.
  ListWriter(http::Exchange& exchange, const Output& output, const json::Value& head, std::string_view field,
             std::size_t held_bytes = 0);
  // Returns false if there is no memory for the object. Respond with no_room() then.
  bool add(json::Value object);
  bool add_text(std::string_view object);  // compact JSON, for an answer in compact JSON or protobuf
  http::Response finish();

 private:
  bool end_piece();
  http::Exchange& exchange_;
  Output output_;
  const std::string field_;
  std::size_t held_bytes_;
  std::size_t objects_ = 0;
  std::optional<api::protobuf::Encoder> encoder_;  // set for protobuf
  std::string metadata_;                           // for protobuf: the JSON of the list's metadata
  std::string piece_;
  std::vector<http::Chunk> pieces_;
};

// Returns the 429 for when the responses of this user, or of all users, take too much memory.
api::Status no_room();

}  // namespace coxswain::registry
