#include "services/kubelet/runtime/docker/list_reader.h"

#include <algorithm>

#include "services/kubelet/runtime/docker/docker_client.h"

namespace coxswain::kubelet {
namespace {

bool is_space(char c) { return c == ' ' || c == '\n' || c == '\r' || c == '\t'; }

}  // namespace

bool ListReader::feed(std::string_view bytes) {
  for (const char c : bytes) {
    if (depth_ >= 2) {
      if (!take(c)) return false;
    } else if (c == '{' && depth_ == 1) {
      depth_ = 2;
      text_.assign(1, '{');
      bytes_ = 1;
      at_key_ = true;
      wanted_ = false;
    } else if (c == '[' && depth_ == 0 && !complete_) {
      depth_ = 1;
    } else if (c == ']' && depth_ == 1) {
      depth_ = 0;
      complete_ = true;
    } else if (!is_space(c) && !(c == ',' && depth_ == 1)) {
      return false;
    }
  }
  return true;
}

// Consumes one character of an item's JSON.
bool ListReader::take(char c) {
  ++bytes_;
  if (in_string_) {
    if (wanted_) text_ += c;
    if (escaped_) {
      escaped_ = false;
    } else if (c == '\\') {
      escaped_ = true;
    } else if (c == '"') {
      in_string_ = false;
      if (at_key_) end_key();
    }
    return true;
  }
  if (depth_ == 2 && c == ',') {
    at_key_ = true;
    wanted_ = false;
    return true;
  }
  if (c == '"') {
    in_string_ = true;
    if (at_key_) {
      key_at_ = text_.size();
      wanted_ = true;  // the text is kept until the key is known
      if (key_at_ > 1) text_ += ',';
    }
  } else if (c == '{' || c == '[') {
    ++depth_;
  } else if (c == '}' || c == ']') {
    --depth_;
  }
  if (depth_ == 1) return finish();
  if (wanted_) text_ += c;
  return true;
}

void ListReader::end_key() {
  at_key_ = false;
  const std::size_t quote = text_.find('"', key_at_);
  const std::string_view key = std::string_view(text_).substr(quote + 1, text_.size() - quote - 2);
  wanted_ = std::ranges::contains(members_, key);
  if (!wanted_) text_.resize(key_at_);
}

bool ListReader::finish() {
  text_ += '}';
  const auto item = json::parse(text_);
  if (!item.ok()) return false;
  on_item_(*item, bytes_);
  return true;
}

Result<void> read_list(const DockerClient& client, const std::string& path, ListReader& reader) {
  http::ClientRequest request;
  request.target = path;
  request.timeout_ms = DockerClient::kCallTimeoutMs;
  COX_RETURN_IF_ERROR(client.stream(request, [&](std::string_view bytes) { return reader.feed(bytes); }));
  if (reader.complete()) return {};
  return make_error(ErrorCode::kIo, "the container runtime has sent an incomplete list for " +
                                        path.substr(0, path.find('?')));
}

}  // namespace coxswain::kubelet
