#include "libs/registry/backends/relayed_headers.h"

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "libs/api/rules/addresses.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"
#include "libs/http/token.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostValueBytes = 64 * 1024;

// An entry of `names` that ends with '-' matches as a prefix. '_' counts as '-', as it does on some servers.
bool is_among(std::string name, std::initializer_list<std::string_view> names) {
  std::replace(name.begin(), name.end(), '_', '-');
  return std::any_of(names.begin(), names.end(), [&](std::string_view one) {
    return one.ends_with('-') ? name.starts_with(one) : name == one;
  });
}

// Removes `dropped` and the hop-by-hop headers (RFC 9110, section 7.6.1).
http::Headers end_to_end(const http::Headers& all, bool upgrades,
                         std::initializer_list<std::string_view> dropped) {
  TextSet of_connection;
  for (const auto& [name, value] : all) {
    if (!iequals(name, "Connection")) continue;
    for (const std::string& listed : split(value, ',')) of_connection.insert(to_lower(trim(listed)));
  }
  http::Headers out;
  if (upgrades) out.emplace_back("Connection", "Upgrade");
  for (const http::Header& header : all) {
    if (!http::is_token(header.first) || !api::check_one_line(header.second, kMostValueBytes).empty())
      continue;
    const std::string name = to_lower(header.first);
    const bool stays_here = of_connection.contains(name) || is_among(name, dropped) ||
                            is_among(name, {"connection", "content-length", "keep-alive", "proxy-", "te",
                                            "trailer", "transfer-encoding", "upgrade"});
    if (!stays_here || (upgrades && name == "upgrade")) out.push_back(header);
  }
  return out;
}

// "[::1]:4711" -> "::1"
std::string host_of(const std::string& address) {
  const std::string host = address.substr(0, address.rfind(':'));
  return host.starts_with('[') ? host.substr(1, host.size() - 2) : host;
}

}  // namespace

http::Headers headers_for_backend(const http::Request& request, bool upgrades) {
  // Without Accept-Encoding, pages are not compressed, and their links can be rewritten.
  http::Headers out = end_to_end(request.headers, upgrades,
                                 {"accept-encoding", "authorization", "expect", "impersonate-",
                                  "x-forwarded-for", "x-forwarded-uri", "x-remote-"});
  for (auto& [name, value] : out) {
    if (iequals(name, "Sec-WebSocket-Protocol")) value = without_token(value);
  }
  for (const char* name : {"Accept", "Content-Type"}) {
    if (http::find_header(out, name).empty()) out.emplace_back(name, "");
  }
  const std::string earlier(http::find_header(request.headers, "X-Forwarded-For"));
  if (!request.remote_address.empty())
    out.emplace_back("X-Forwarded-For",
                     (earlier.empty() ? "" : earlier + ", ") + host_of(request.remote_address));
  return out;
}

std::string without_token(const std::string& protocols) {
  std::vector<std::string> kept;
  for (const std::string& protocol : split(protocols, ',')) {
    if (!trim(protocol).starts_with("base64url.bearer.authorization.k8s.io."))
      kept.emplace_back(trim(protocol));
  }
  return join(kept, ", ");
}

http::Headers headers_for_client(const http::Headers& answer, bool upgrades) {
  // A browser would apply all but the first of these headers to the whole API. With NEL, it would report the
  // URL of every later request to the pod's owner.
  return end_to_end(answer, upgrades,
                    {"date", "access-control-", "alt-svc", "clear-site-data", "nel", "report-to",
                     "service-worker-allowed", "strict-transport-security"});
}

}  // namespace coxswain::registry
