// Rewrites the links and redirects of a server that clients reach through a path of the API. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace coxswain::registry {

struct LinkPlaces {
  std::string backend_host;  // HOST or HOST:PORT
  std::string client_host;   // the api-server's host, as the client addresses it
  std::string prefix;        // "/api/v1/namespaces/a/pods/b/proxy"
};

// A path from the root gets the prefix. Relative links and links to other servers stay as they are.
std::string rewrite_link(std::string_view link, const LinkPlaces& places);

// Whether a client that has asked for `path` is certain to stay below the prefix if it follows this link,
// which rewrite_link() has returned.
bool stays_below_prefix(std::string_view link, std::string_view path, const LinkPlaces& places);

// Applies rewrite_link() to the link attributes of an HTML page. Returns nullopt if the result would exceed
// four times the page's size plus 64 KiB.
std::optional<std::string> rewrite_page(std::string_view html, const LinkPlaces& places);

}  // namespace coxswain::registry
