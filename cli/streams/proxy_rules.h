// The decisions of `coxctl proxy`: which requests it accepts, and which headers pass. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libs/common/regex/regex.h"
#include "libs/http/server.h"

namespace coxswain::cli::streams {

// Each text has regular expressions with commas between them. The defaults are those of kubectl.
struct ProxyPatterns {
  std::string accept_hosts = R"(^localhost$,^127\.0\.0\.1$,^\[::1\]$)";
  std::string accept_paths = "^.*";
  std::string reject_paths = "^/api/.*/pods/.*/exec,^/api/.*/pods/.*/attach";
  std::string reject_methods = "^$";
};

class ProxyFilter {
 public:
  static Result<ProxyFilter> compile(const ProxyPatterns& patterns);
  // Checks the header Host, which stops DNS rebinding. It also refuses what the pages of other
  // origins cause, because a browser lets them send requests and open WebSockets to localhost.
  bool accepts_sender(const http::Request& request) const;
  bool accepts_call(const http::Request& request) const;  // checks the method and the path

 private:
  std::vector<Regex> accept_hosts_, accept_paths_, reject_paths_, reject_methods_;
};

// The path as a server understands it: decoded, and with single slashes. Nothing: it has "." or "..", or is
// malformed. Such a path could pass a filter under one name and reach the server under another.
std::optional<std::string> plain_path(std::string_view path);

// The headers that are not about one connection. Those of a request also lose Host and Authorization.
http::Headers headers_to_pass(const http::Headers& headers, bool upgrades);

http::Response text_response(int status, std::string text);

}  // namespace coxswain::cli::streams
