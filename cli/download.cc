#include "cli/download.h"

#include "cli/connection/access.h"
#include "libs/common/base/strings.h"
#include "libs/http/client.h"

namespace coxswain::cli {
namespace {

constexpr std::size_t kMostDownloadBytes = 64 << 20;
constexpr int kMostRedirects = 10;

// Returns the part between "://" and the path, such as "jane:password@example.com:8443".
std::string_view authority_of(std::string_view url) {
  url.remove_prefix(url.find("://") + 3);
  return url.substr(0, url.find_first_of("/?"));
}

// If a password contains "/" or "?", its beginning stands where the port should be.
bool has_false_port(std::string_view authority) {
  const std::string_view host = authority.substr(authority.find_last_of("@]") + 1);
  return host.contains(':') && !parse_uint64(host.substr(host.find(':') + 1));
}

}  // namespace

std::string without_password(std::string url) {
  if (!url.contains("://")) return url;
  const std::string_view authority = authority_of(url);
  const std::size_t host = url.find("://") + 3;
  const std::size_t at =
      (has_false_port(authority) ? std::string_view(url).substr(host) : authority).rfind('@');
  if (at != std::string::npos) url.erase(host, at + 1);
  const std::size_t query = url.find('?', host);
  if (query == std::string::npos) return url;
  std::vector<std::string> pairs = split(url.substr(query + 1), '&');
  std::erase_if(pairs, [](const std::string& pair) { return !pair.starts_with("ref="); });
  return url.substr(0, query) + (pairs.empty() ? "" : "?" + pairs[0]);
}

Result<std::string> download(std::string url) {
  const auto failed = [&url](const std::string& why) {
    return make_error(ErrorCode::kUnavailable,
                      "unable to read URL \"" + without_password(url) + "\", " + why);
  };
  for (int redirects = 0; redirects <= kMostRedirects; ++redirects) {
    if (has_false_port(authority_of(url)))
      return failed("its port is not a number. In a password, write / as %2F and ? as %3F");
    const std::size_t path = std::min(url.find_first_of("/?", url.find("//") + 2), url.size());
    http::ClientOptions options;
    options.base_url = url.substr(0, path);
    options.user_agent = "coxctl";
    use_proxy_of_environment(options.base_url);
    COX_ASSIGN_OR_RETURN(const auto client, http::make_client(options));
    http::ClientRequest request;
    request.target = (url[path] == '/' ? "" : "/") + url.substr(path);
    request.max_body_bytes = kMostDownloadBytes;
    request.timeout_ms = 120'000;
    auto answer = client->send(request);
    if (!answer.ok()) {
      std::string why = answer.error().message;
      if (const std::size_t at = why.find(options.base_url); at != std::string::npos)
        why.replace(at, options.base_url.size(), without_password(options.base_url));
      return failed(why);
    }
    if (answer->status == 200) return std::move(answer->body);
    std::string next;
    for (const auto& [name, value] : answer->headers)
      if (answer->status / 100 == 3 && iequals(name, "Location")) next = value;
    if (next.empty()) return failed("the server answered " + std::to_string(answer->status));
    if (next.starts_with("//")) next.insert(0, url, 0, url.find('/'));
    if (next.starts_with('/')) next = options.base_url + next;
    if (!is_url(next))
      next = options.base_url + request.target.substr(0, request.target.rfind('/') + 1) + next;
    if (url.starts_with("https:") && !next.starts_with("https:"))
      return failed("it redirects to " + without_password(next) + ", which is not encrypted");
    url = next;
  }
  return failed("there are too many redirects");
}

}  // namespace coxswain::cli
