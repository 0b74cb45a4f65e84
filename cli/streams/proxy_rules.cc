#include "cli/streams/proxy_rules.h"

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/http/browser.h"
#include "libs/http/token.h"

namespace coxswain::cli::streams {
namespace {

Result<std::vector<Regex>> compile_all(const std::string& patterns) {
  std::vector<Regex> out;
  for (const std::string& pattern : patterns.empty() ? std::vector<std::string>() : split(patterns, ',')) {
    COX_ASSIGN_OR_RETURN(out.emplace_back(), Regex::compile(pattern));
  }
  return out;
}

bool any_matches(const std::vector<Regex>& patterns, std::string_view text) {
  return std::ranges::any_of(patterns, [&](const Regex& pattern) { return pattern.search(text); });
}

// "localhost:8001" -> "localhost", "[::1]:8001" -> "[::1]"
std::string_view host_without_port(std::string_view host) {
  return host.ends_with(']') ? host : host.substr(0, host.rfind(':'));
}

}  // namespace

Result<ProxyFilter> ProxyFilter::compile(const ProxyPatterns& patterns) {
  ProxyFilter out;
  COX_ASSIGN_OR_RETURN(out.accept_hosts_, compile_all(patterns.accept_hosts));
  COX_ASSIGN_OR_RETURN(out.accept_paths_, compile_all(patterns.accept_paths));
  COX_ASSIGN_OR_RETURN(out.reject_paths_, compile_all(patterns.reject_paths));
  COX_ASSIGN_OR_RETURN(out.reject_methods_, compile_all(patterns.reject_methods));
  return out;
}

bool ProxyFilter::accepts_sender(const http::Request& request) const {
  std::string_view origin = http::find_header(request.headers, "Origin");
  if (const std::size_t scheme = origin.find("://"); scheme != origin.npos) origin.remove_prefix(scheme + 3);
  const std::string_view host = http::find_header(request.headers, "Host");
  if (!any_matches(accept_hosts_, host_without_port(host)) || http::is_caused_by_other_origin(request))
    return false;
  if (origin.empty()) return true;
  // Another port of this machine can serve the page of any pod. But a development server that passes on the
  // requests of its own page changes Host, and keeps Origin.
  const bool is_from_other_port = http::is_from_browser(request) && !iequals(origin, host) &&
                                  !http::is_forwarded(request) &&
                                  http::find_header(request.headers, "Sec-Fetch-Site") != "same-origin";
  return any_matches(accept_hosts_, host_without_port(origin)) && !is_from_other_port;
}

bool ProxyFilter::accepts_call(const http::Request& request) const {
  const std::optional<std::string> path = plain_path(request.path);
  return path && any_matches(accept_paths_, *path) && !any_matches(reject_paths_, *path) &&
         !any_matches(reject_methods_, request.method);
}

std::optional<std::string> plain_path(std::string_view path) {
  const std::optional<std::string> decoded = url_decode(path);
  const auto is_control = [](unsigned char c) { return c < 0x20 || c == 0x7f; };
  // curl would send only the part of the path before a '#'.
  if (!decoded || !path.starts_with('/') || path.contains('#') || std::ranges::any_of(*decoded, is_control))
    return std::nullopt;
  std::string out;
  for (const std::string& part : split(*decoded, '/')) {
    if (part == "." || part == "..") return std::nullopt;
    if (!part.empty()) out += "/" + part;
  }
  return decoded->ends_with('/') ? out + "/" : out;
}

http::Headers headers_to_pass(const http::Headers& headers, bool upgrades) {
  std::vector<std::string> dropped = split(
      "authorization connection content-length expect host keep-alive proxy-authenticate proxy-authorization "
      "proxy-connection te trailer transfer-encoding upgrade",
      ' ');
  for (const std::string& name : split(http::find_header(headers, "Connection"), ','))
    dropped.push_back(to_lower(trim(name)));
  http::Headers out;
  if (upgrades)
    out = {{"Connection", "Upgrade"}, {"Upgrade", std::string(http::find_header(headers, "Upgrade"))}};
  for (const http::Header& header : headers) {
    if (http::is_token(header.first) && header.second.find_first_of("\r\n") == std::string::npos &&
        std::ranges::count(dropped, to_lower(header.first)) == 0)
      out.push_back(header);
  }
  return out;
}

http::Response text_response(int status, std::string text) {
  return {status,
          {{"Content-Type", "text/plain; charset=utf-8"}, {"X-Content-Type-Options", "nosniff"}},
          {http::Chunk::of(std::move(text) + "\n")}};
}

}  // namespace coxswain::cli::streams
