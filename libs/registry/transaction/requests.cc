#include "libs/registry/transaction/requests.h"

#include <algorithm>

#include "libs/common/base/utf8.h"
#include "libs/common/json/members.h"
#include "libs/common/json/paths.h"
#include "libs/http/request_reader.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostPathBytes = 4096, kMostContentTypeBytes = 256;
constexpr std::size_t kMostWrittenBytes = 4 << 20;  // a number such as 1e20 grows when it is written again

bool is_printable_ascii(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
}

// Returns what is wrong with the request, or "".
std::string mistake_in(const json::Value& request) {
  if (!request.is_object()) return " must be an object";
  for (const auto& [name, value] : request.as_object()) {
    if (name == "body") continue;
    if (name != "method" && name != "path" && name != "contentType")
      return " has the unknown member " + json::write_start(name, 64);
    if (!value.is_string() || !is_printable_ascii(value.as_string()))
      return "." + name + " must be a string of printable ASCII characters";
  }
  const std::string method = request.get_string("method"), path = request.get_string("path");
  if (method != "POST" && method != "PUT" && method != "PATCH" && method != "DELETE")
    return ".method must be POST, PUT, PATCH or DELETE";
  if ((!path.starts_with("/api/") && !path.starts_with("/apis/")) || path.size() > kMostPathBytes)
    return ".path must begin with /api/ or /apis/, and may have at most 4096 bytes";
  http::Request parsed;
  if (!http::parse_target(path, parsed.path, parsed.query))
    return ".path has a malformed query, or too many parameters";
  if (request.get_string("contentType").size() > kMostContentTypeBytes) return ".contentType is too long";
  return "";
}

}  // namespace

api::ApiResult<std::vector<TransactionRequest>> parse_transaction(std::string_view body) {
  const Result<json::Value> parsed = json::parse(body, {.max_values = json::max_values_of(body.size())});
  if (!parsed.ok()) return api::bad_request("the body is not valid JSON: " + parsed.error().message);
  const json::Array& list = json::list_at(*parsed, "requests");
  if (list.empty() || parsed->as_object().size() != 1)
    return api::bad_request("the body must be an object whose only member is a list of `requests`");
  if (list.size() > kMostRequestsOfTransaction)
    return api::request_too_large("a transaction may have at most " +
                                  std::to_string(kMostRequestsOfTransaction) + " requests");
  std::vector<TransactionRequest> requests;
  std::size_t room = kMostWrittenBytes;
  for (const json::Value& request : list) {
    if (const std::string mistake = mistake_in(request); !mistake.empty())
      return api::bad_request("requests[" + std::to_string(requests.size()) + "]" + mistake);
    const json::Value& content = json::member_or_null(request, "body");
    std::string text = content.is_null() ? "" : json::write_start(content, room + 1);
    if (text.size() > room)
      return api::request_too_large("the bodies are too large for one transaction: send fewer of them");
    room -= text.size();
    requests.push_back({request.get_string("method"), request.get_string("path"),
                        request.get_string("contentType", "application/json"), std::move(text)});
  }
  return requests;
}

}  // namespace coxswain::registry
