// What the headers tell about the browser behind a request. A web page cannot change these headers without a
// CORS preflight, which no server of Coxswain approves.
#pragma once

#include "libs/http/server.h"

namespace coxswain::http {

inline bool is_from_browser(const Request& request) {
  return find_header(request.headers, "User-Agent").starts_with("Mozilla/");
}

// Whether a proxy, such as `kubectl proxy`, is between the browser and this server.
inline bool is_forwarded(const Request& request) {
  return !find_header(request.headers, "X-Forwarded-For").empty();
}

// Whether a page of another origin has caused the request. Unlike Origin, this header also comes with links,
// images and scripts. But Chromium does not send it for WebSockets, and says "none" for a prefetch
// that any page has asked for. After a refused prefetch, a browser sends an ordinary request.
inline bool is_caused_by_other_origin(const Request& request) {
  const std::string_view site = find_header(request.headers, "Sec-Fetch-Site");
  return site == "cross-site" || site == "same-site" || !find_header(request.headers, "Sec-Purpose").empty();
}

}  // namespace coxswain::http
