#include "libs/registry/request/foreign_page.h"

#include "libs/http/websocket.h"
#include "libs/registry/request/media.h"

namespace coxswain::registry {

// Any web page can make a browser send a form-style POST. Other content types and methods need a CORS
// preflight, which this server never approves.
api::ApiResult<void> refuse_foreign_page(Call&, const http::Request& head) {
  const bool sent_without_asking = head.method == "POST" && http::websocket::is_foreign_page(head) &&
                                   is_form_type(http::find_header(head.headers, "Content-Type"));
  if (!sent_without_asking) return {};
  return api::forbidden({}, "",
                        "a web page of another site may not change anything with the client certificate of a "
                        "browser; programs must send a Content-Type");
}

}  // namespace coxswain::registry
