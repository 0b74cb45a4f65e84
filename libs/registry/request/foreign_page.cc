#include "libs/registry/request/foreign_page.h"

#include "libs/http/browser.h"
#include "libs/http/websocket.h"
#include "libs/registry/console/serve.h"
#include "libs/registry/read/nonresource.h"
#include "libs/registry/request/media.h"

namespace coxswain::registry {
namespace {

// Any web page can make a browser send a POST, with a form, a ping or a report. The types of the API, and
// other methods, need a CORS preflight, which this server never approves.
bool is_foreign_write(const http::Request& head) {
  return head.method == "POST" && http::websocket::is_foreign_page(head) &&
         is_foreign_body_type(http::find_header(head.headers, "Content-Type"));
}

// A proxy in front of the api-server, which sets X-Forwarded-For, must check the origin itself.
bool is_caused_by_foreign_page(const http::Request& head) {
  return http::is_caused_by_other_origin(head) && !head.peer.common_name.empty() && !http::is_forwarded(head);
}

// A page cannot read the answer to a GET, but it can tell 200 from 404, and start a download. The pages of
// pods are in a sandbox, so their own links and images count as foreign.
bool is_foreign_read(const Call& call, const http::Request& head) {
  const bool is_page_of_pod = call.info.subresource == "proxy" && call.info.resource != "nodes";
  return is_caused_by_foreign_page(head) && !is_page_of_pod && !is_console_path(head.path) &&
         !is_public_path(head.path);
}

// Most handlers ignore the upgrade, and would run the request as an ordinary GET.
bool is_foreign_web_socket(const http::Request& head) {
  return http::websocket::is_foreign_page(head) && http::websocket::is_upgrade(head);
}

api::ApiResult<void> check_origin(const Call& call, const http::Request& head) {
  if (is_foreign_web_socket(head))
    return api::forbidden({}, "",
                          "a web page of another site may not open a WebSocket with a client certificate");
  if (is_foreign_write(head))
    return api::forbidden(
        {}, "",
        "a web page of another site may not change anything with the client certificate of a "
        "browser; programs must send the Content-Type application/json");
  if (is_foreign_read(call, head))
    return api::forbidden(
        {}, "",
        "a web page of another site may not use the client certificate of a browser; if you "
        "have followed a link that you trust, enter its address yourself");
  return {};
}

}  // namespace

api::ApiResult<void> refuse_foreign_page(Call& call, const http::Request& head) {
  api::ApiResult<void> passed = check_origin(call, head);
  // The page must not use up the limits of the certificate's user, such as the share of the audit log. An
  // Origin alone does not count, because any program could double its limits with that header.
  if (!passed.ok() || is_caused_by_foreign_page(head)) call.payer += " (web page)";
  return passed;
}

}  // namespace coxswain::registry
