// A step of the request chain (chain.h): a web page of another site may not use the client
// certificate of a browser.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

api::ApiResult<void> refuse_foreign_page(Call& call, const http::Request& head);

}  // namespace coxswain::registry
