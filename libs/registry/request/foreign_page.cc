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

// A page cannot read the answer to a GET, but it can tell 200 from 404, and start a download. The pages of
// pods are in a sandbox, so their own links and images count as foreign. A gateway decides for itself.
bool is_foreign_read(const Call& call, const http::Request& head) {
  return http::is_caused_by_other_origin(head) && !head.peer.common_name.empty() &&
         !http::is_forwarded(head) && call.info.subresource != "proxy" && !is_console_path(head.path) &&
         !is_public_path(head.path);
}

}  // namespace

api::ApiResult<void> refuse_foreign_page(Call& call, const http::Request& head) {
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

}  // namespace coxswain::registry
