#include "cli/connection/tracing.h"

#include "cli/terminal.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

std::string traced_headers(const http::Headers& headers) {
  std::string out;
  for (const auto& [name, value] : headers) {
    const std::string lower = to_lower(name);
    const bool is_secret = lower.ends_with("authorization") || lower.ends_with("cookie") ||
                           value.contains("bearer.authorization");
    out += "  " + printable_line(name + ": " + (is_secret ? "<hidden>" : value)) + "\n";
  }
  return out;
}

std::string traced_body(std::int64_t level, const std::string& target, const std::string& body) {
  if (level < 8 || body.empty()) return "";
  const std::string path = url_decode(target).value_or(target);
  const auto has = [](const std::string& text, const char* part) { return text.contains(part); };
  if (has(path, "secret") || has(path, "/token") || has(body, "\"Secret\""))
    return "  <hidden: " + std::to_string(body.size()) + " bytes that may be secret>\n";
  const std::size_t most = level == 8 ? 1024 : level == 9 ? 10240 : body.size();
  return "  " + printable_line(trim(std::string_view(body).substr(0, most))) +
         (body.size() > most ? " <" + std::to_string(body.size() - most) + " more bytes>\n" : "\n");
}

}  // namespace

std::string trace_request(std::int64_t level, const http::ClientOptions& server,
                          const http::ClientRequest& request) {
  if (level < 7) return "";
  return "> " + request.method + " " + server.base_url + request.target + "\n" +
         traced_headers(request.headers) +
         (server.bearer_token.empty() ? "" : "  Authorization: <hidden>\n") +
         traced_body(level, request.target, request.body);
}

std::string trace_answer(std::int64_t level, const http::ClientOptions& server,
                         const http::ClientRequest& request, const Result<http::ClientResponse>& answer,
                         std::int64_t elapsed_ms) {
  if (level < 6) return "";
  const std::string line = "< " + request.method + " " + server.base_url + request.target + " " +
                           (answer.ok() ? std::to_string(answer->status) : "failed") + " in " +
                           std::to_string(elapsed_ms) + " ms\n";
  if (level < 8 || !answer.ok()) return line;
  return line + traced_headers(answer->headers) + traced_body(level, request.target, answer->body);
}

}  // namespace coxswain::cli
