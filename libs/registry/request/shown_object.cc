#include "libs/registry/request/shown_object.h"

#include <utility>

#include "libs/registry/documents/stored_managers.h"
#include "libs/registry/documents/table.h"

namespace coxswain::registry {
namespace {

std::string_view dropped_list(const Output& output, std::string_view stored) {
  return output.drops_managers ? managed_fields_text(stored) : std::string_view();
}

}  // namespace

Appended append_shown(const Output& output, http::Chunk stored, std::size_t from,
                      std::vector<http::Chunk>& out) {
  const std::string_view list = dropped_list(output, stored.bytes);
  if (list.size() > stored.bytes.size() / 2) {
    out.push_back(http::Chunk::of(text_without(stored.bytes, list)));
    out.back().bytes.remove_prefix(from);
    return {list.size(), out.back().bytes.size()};
  }
  if (!list.empty()) {
    const std::size_t end = static_cast<std::size_t>(list.data() - stored.bytes.data()) + list.size();
    out.push_back({stored.owner, stored.bytes.substr(0, end - managed_fields_bytes(list)).substr(from)});
    from = end;
  }
  out.push_back({std::move(stored.owner), stored.bytes.substr(from)});
  return {list.size(), 0};
}

std::string_view shown_text(const Output& output, std::string_view stored, std::string& buffer) {
  const std::string_view list = dropped_list(output, stored);
  if (list.empty()) return stored;
  return buffer = text_without(stored, list);
}

std::string shown_metadata(const Output& output, std::string_view stored) {
  std::string text = partial_metadata_text(stored);
  if (const std::string_view list = dropped_list(output, text); !list.empty())
    return text_without(text, list);
  return text;
}

api::ApiResult<json::Value> decode_shown(const Output& output, std::string_view stored) {
  return decode_without(stored, dropped_list(output, stored));
}

}  // namespace coxswain::registry
