// Passes a request on to another server, and its answer back as it arrives. Also WebSockets and other
// upgrades.
#pragma once

#include <functional>
#include <string>

#include "libs/http/client.h"
#include "libs/registry/request/call.h"
#include "libs/registry/request/user_places.h"

namespace coxswain::registry {

struct Backend {
  http::ClientOptions server;
  std::string path;  // the path that is sent to the backend
  // The API path under which clients reach the backend's root. Links and redirects get this prefix.
  std::string prefix;
  http::Headers headers;  // sent in addition to the client's headers
  // False if clients treat the server's responses as the API's own: they would follow a redirect with their
  // credentials.
  bool may_redirect = true;
  std::int64_t timeout_ms = 0;  // 0: the request ends only when its client disconnects
};

// The request holds a slot of `places` until it ends. `find` runs on a worker, and the rest
// on a thread of its own. `destination` is for UserPlaces::take().
void relay(const CallPtr& call, UserPlaces& places, std::function<api::ApiResult<Backend>(const Call&)> find,
           const std::string& destination = {});

}  // namespace coxswain::registry
