#include "cli/download.h"

#include "cli/connection/access.h"
#include "libs/common/base/strings.h"
#include "libs/http/client.h"

namespace coxswain::cli {
namespace {

constexpr std::size_t kMostDownloadBytes = 64 << 20;
constexpr int kMostRedirects = 10;

}  // namespace

std::string without_password(std::string url) {
  const std::size_t slashes = url.find("://");
  if (slashes == std::string::npos) return url;
  if (const std::size_t query = url.find('?', slashes); query != std::string::npos) {
    std::vector<std::string> pairs = split(url.substr(query + 1), '&');
    std::erase_if(pairs, [](const std::string& pair) { return !pair.starts_with("ref="); });
    url = url.substr(0, query) + (pairs.empty() ? "" : "?" + pairs[0]);
  }
  // A password may contain a slash, and a path may contain "@".
  const std::size_t host = slashes + 3, path = url.find('/', host),
                    at = url.rfind('@', url.find(':', host) < path ? url.npos : path);
  return at == std::string::npos || at < host ? url : url.erase(host, at + 1 - host);
}

Result<std::string> download(std::string url) {
  const auto failed = [&url](const std::string& why) {
    return make_error(ErrorCode::kUnavailable,
                      "unable to read URL \"" + without_password(url) + "\", " + why);
  };
  for (int redirects = 0; redirects <= kMostRedirects; ++redirects) {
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
    if (!answer.ok()) return failed(answer.error().message);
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
