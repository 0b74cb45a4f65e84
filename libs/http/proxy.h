// Proxies for the clients of this process. Clients use no proxy unless it is set here, whatever the
// environment says. Only coxctl sets one.
#pragma once

#include <string>

namespace coxswain::http {

// New connections of the clients with this ClientOptions::base_url go through `proxy_url`, whose scheme is
// http, https or socks5. An empty `proxy_url` means no proxy. Thread-safe.
void set_proxy(const std::string& base_url, const std::string& proxy_url);
bool has_proxy(const std::string& base_url);

}  // namespace coxswain::http
