#include "libs/common/base/strings.h"
#include "libs/http/chunks.h"
#include "libs/http/gzip.h"
#include "libs/http/server.h"

namespace coxswain::http {

std::string_view find_header(const Headers& headers, std::string_view name) {
  for (const Header& header : headers) {
    if (iequals(header.first, name)) return header.second;
  }
  return {};
}

std::string_view Request::query_value(std::string_view key) const {
  for (const auto& [name, value] : query) {
    if (name == key) return value;
  }
  return {};
}

bool Request::has_query(std::string_view key) const {
  for (const auto& [name, value] : query) {
    if (name == key) return true;
  }
  return false;
}

Result<void> unpack_body(Request& request, std::size_t max_bytes) {
  const std::string_view encoding = find_header(request.headers, "Content-Encoding");
  if (encoding.empty() || iequals(encoding, "identity")) return {};
  if (!iequals(encoding, "gzip"))
    return make_error(ErrorCode::kUnimplemented,
                      "unsupported Content-Encoding: gzip and identity are supported");
  COX_ASSIGN_OR_RETURN(request.body, gunzip(request.body, max_bytes));
  std::erase_if(request.headers, [](const Header& h) { return iequals(h.first, "Content-Encoding"); });
  return {};
}

namespace {

constexpr std::size_t kPackAbove = 128 * 1024;  // as kube-apiserver does

}  // namespace

// On loopback, gzip costs more than it saves: an 18 MB list takes 0.2 s to compress and 10 ms to send.
// Linux gives a client 127.0.0.1 for every address in 127.0.0.0/8, unless the client chooses another one.
bool will_pack(const Request& request, std::size_t bytes) {
  if (bytes <= kPackAbove || request.remote_address.starts_with("127.0.0.1:") ||
      request.remote_address.starts_with("[::1]"))
    return false;
  for (const std::string& part : split(find_header(request.headers, "Accept-Encoding"), ',')) {
    const std::size_t end = part.find(';');
    const std::string_view parameters =
        end == std::string::npos ? std::string_view() : trim(std::string_view(part).substr(end + 1));
    if (iequals(trim(std::string_view(part).substr(0, end)), "gzip"))
      return parameters != "q=0" && !parameters.starts_with("q=0.0");
  }
  return false;
}

static bool continues(const Chunk& before, const Chunk& chunk) {
  return chunk.owner != nullptr && chunk.owner == before.owner && chunk.bytes.data() > before.bytes.data();
}

std::size_t memory_of(const std::vector<Chunk>& chunks) {
  std::size_t bytes = chunks.size() * sizeof(Chunk);
  for (auto first = chunks.begin(), end = first; first != chunks.end(); first = end) {
    for (++end; end != chunks.end() && continues(end[-1], *end);) ++end;
    if (first->owner.use_count() == end - first)
      bytes += static_cast<std::size_t>(end[-1].bytes.data() - first->bytes.data()) + end[-1].bytes.size();
  }
  return bytes;
}

std::size_t size_of(const std::vector<Chunk>& chunks) {
  std::size_t size = 0;
  for (const Chunk& chunk : chunks) size += chunk.bytes.size();
  return size;
}

Chunk Chunk::of(std::string text) {
  // Memory budgets count a string's size, so its capacity must not be much larger than its size.
  if (text.capacity() > 2 * text.size() + 1024) text.shrink_to_fit();
  auto owner = std::make_shared<const std::string>(std::move(text));
  const std::string_view bytes = *owner;
  return {std::move(owner), bytes};
}

bool is_true(std::string_view value) { return value != "0" && !iequals(value, "false"); }

bool query_bool(const Request& request, std::string_view key) {
  return request.has_query(key) && is_true(request.query_value(key));
}

}  // namespace coxswain::http
