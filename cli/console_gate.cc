#include "cli/console_gate.h"

#include <algorithm>

#include "cli/connection/protection.h"
#include "cli/streams/proxy_rules.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/json.h"
#include "libs/http/client.h"
#include "libs/http/protocol_token.h"

namespace coxswain::cli {
namespace {

void keep_only_headers(http::Request& head, std::string_view names) {
  const std::vector<std::string> kept = split(names, ' ');
  std::erase_if(head.headers,
                [&](const http::Header& one) { return std::ranges::count(kept, to_lower(one.first)) == 0; });
}

// A browser cannot send a secret when it loads the page and its scripts.
bool asks_for_console_file(const http::Request& head) {
  return head.method == "GET" && head.path.starts_with("/console/") &&
         head.path.find_first_not_of("abcdefghijklmnopqrstuvwxyz-./") == std::string::npos &&
         !head.path.contains("..") && http::find_header(head.headers, "Content-Length").empty() &&
         http::find_header(head.headers, "Transfer-Encoding").empty();
}

}  // namespace

std::optional<http::Response> ConsoleGate::check(http::Request& head) {
  // Host stops DNS rebinding. Origin stops the pages of other sites and of other ports.
  const std::string_view origin = http::find_header(head.headers, "Origin");
  if (http::find_header(head.headers, "Host") != address ||
      (!origin.empty() && origin != "http://" + address))
    return streams::text_response(403, "Forbidden: open the link that `coxctl console` has printed");
  if (head.path == "/" || head.path == "/console")
    return http::Response{302, {{"Location", "/console/"}}, {}};
  if (asks_for_console_file(head)) {
    head.query.clear();
    keep_only_headers(head, "accept-encoding if-none-match");
    return std::nullopt;
  }
  http::move_protocol_token(head);
  const std::string_view shown = http::find_header(head.headers, "Authorization");
  const bool has_token = constant_time_equal(shown, "Bearer " + token);
  if (head.method == "POST" && head.path == "/console/session" &&
      (has_token || (constant_time_equal(shown, "Bearer " + code) && !code_is_used.exchange(true)))) {
    const json::Value session = json::Value::object(
        {{"token", token}, {"context", context}, {"namespace", ns}, {"whyReadOnly", why_read_only}});
    return http::Response{200,
                          {{"Content-Type", "application/json"}, {"Cache-Control", "no-store"}},
                          {http::Chunk::of(json::write(session))}};
  }
  if (!has_token)
    return streams::text_response(401, "Unauthorized: run `coxctl console` again, and open its new link");
  // The query is left out, so dry runs are refused, too: the body of a DELETE could overrule its query.
  if (!why_read_only.empty() && may_change_cluster({head.method, head.path, head.headers}))
    return streams::text_response(403, why_read_only);
  keep_only_headers(
      head,
      "accept accept-encoding connection content-length content-type sec-fetch-mode sec-websocket-key "
      "sec-websocket-protocol sec-websocket-version transfer-encoding upgrade user-agent");
  return std::nullopt;
}

}  // namespace coxswain::cli
