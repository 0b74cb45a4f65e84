#include "services/kubelet/core/http_probe.h"

#include <arpa/inet.h>

#include <algorithm>

#include "libs/common/base/parts_of.h"
#include "libs/common/base/strings.h"

namespace coxswain::kubelet {
namespace {

bool is_alphanumeric(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

bool is_ipv6(const std::string& host) {
  in6_addr address{};
  return ::inet_pton(AF_INET6, host.c_str(), &address) == 1;
}

// An IPv4 address passes this check, because it has only characters that a host name may have.
bool is_host(const std::string& host) {
  if (is_ipv6(host)) return true;
  return !host.empty() && host.size() <= 253 && std::all_of(host.begin(), host.end(), [](char c) {
    return is_alphanumeric(c) || c == '.' || c == '-' || c == '_';
  });
}

bool is_header_name(const std::string& name) {
  return !name.empty() && std::all_of(name.begin(), name.end(), [](char c) {
    return is_alphanumeric(c) || std::string_view("!#$%&'*+-.^_`|~").contains(c);
  });
}

bool is_header_value(const std::string& value) {
  return std::all_of(value.begin(), value.end(),
                     [](unsigned char c) { return c == '\t' || (c >= 0x20 && c != 0x7f); });
}

// These headers say where the request ends. A pod must not set them, as in Kubernetes.
bool is_framing(const std::string& name) {
  return iequals(name, "Content-Length") || iequals(name, "Transfer-Encoding") || iequals(name, "Trailer") ||
         iequals(name, "Connection");
}

bool is_hex(char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F'); }

bool has_stray_percent(std::string_view path) {
  for (std::size_t at = path.find('%'); at != std::string_view::npos; at = path.find('%', at + 1)) {
    if (at + 2 >= path.size() || !is_hex(path[at + 1]) || !is_hex(path[at + 2])) return true;
  }
  return false;
}

// Escapes characters that are not allowed in a URL, and drops the fragment. As in Kubernetes, a path with an
// invalid escape, such as /100%, is taken literally, including its query and fragment.
std::string target_of(std::string_view path) {
  if (has_stray_percent(path.substr(0, path.find_first_of("?#")))) {
    std::string out = path[0] == '/' ? "" : "/";
    for (const char c : path) out += c == '/' ? "/" : url_encode({&c, 1});
    return out;
  }
  path = path.substr(0, path.find('#'));
  std::string out;
  if (path.empty() || path[0] != '/') out = "/";
  for (const char c : path) {
    const bool plain = is_alphanumeric(c) || std::string_view("-._~:/?[]@!$&'()*+,;=%").contains(c);
    out += plain ? std::string(1, c) : url_encode({&c, 1});
  }
  return out;
}

// Resolves "." and ".." in the path of a target that begins with a slash (RFC 3986, section 5.2.4).
std::string without_dots(const std::string& target) {
  const std::size_t query = std::min(target.find('?'), target.size());
  std::string out;
  bool is_dots = false;
  for (const std::string_view part : PartsOf(std::string_view(target).substr(1, query - 1), '/')) {
    if (part == ".." && !out.empty()) out.resize(out.rfind('/'));
    is_dots = part == "." || part == "..";
    if (!is_dots) (out += '/') += part;
  }
  return out + (is_dots ? "/" : "") + target.substr(query);
}

}  // namespace

std::string HttpProbe::server() const {
  return (tls ? "https://" : "http://") + (is_ipv6(host) ? "[" + host + "]" : host) + ":" +
         std::to_string(port);
}

Result<int> container_port(const api::IntOrString& port, const v1::Container& container) {
  std::int64_t number = port.int_value;
  if (!port.is_int) {
    number = parse_int64(port.string_value).value_or(0);
    for (const auto& p : container.ports) {
      if (p.name == port.string_value) number = p.containerPort;
    }
  }
  if (number > 0 && number < 65536) return static_cast<int>(number);
  return make_error(
      ErrorCode::kInvalidArgument,
      "invalid port number: " + (port.is_int ? std::to_string(number) : port.string_value.substr(0, 64)));
}

Result<HttpProbe> http_probe(const v1::HTTPGetAction& action, const v1::Container& container,
                             const std::string& ip) {
  HttpProbe out;
  const std::string scheme = to_lower(action.scheme);
  if (scheme != "" && scheme != "http" && scheme != "https")
    return make_error(ErrorCode::kInvalidArgument, "unsupported protocol scheme");
  out.tls = scheme == "https";
  out.host = action.host.empty() ? ip : action.host;
  if (!is_host(out.host))
    return make_error(ErrorCode::kInvalidArgument, "the host is neither an address nor a name");
  COX_ASSIGN_OR_RETURN(out.port, container_port(action.port, container));
  out.target = target_of(action.path);
  for (const auto& h : action.httpHeaders) {
    if (!is_header_name(h.name)) return make_error(ErrorCode::kInvalidArgument, "invalid header field name");
    if (!is_header_value(h.value))
      return make_error(ErrorCode::kInvalidArgument,
                        "invalid header field value for \"" + h.name.substr(0, 64) + "\"");
    if (!is_framing(h.name)) out.headers.emplace_back(h.name, h.value);
  }
  return out;
}

std::optional<HttpProbe> redirected(const HttpProbe& from, std::string_view location) {
  // The pod chooses the location, but the kubelet pays for it. Relative locations add up.
  constexpr std::size_t kMostBytes = 8192;
  if (location.size() > kMostBytes || from.target.size() > kMostBytes) return std::nullopt;
  HttpProbe out = from;
  const auto scheme = location.find("://");
  if (scheme != std::string_view::npos && scheme < location.find_first_of("/?#")) {
    const std::string name = to_lower(location.substr(0, scheme));
    if (name != "http" && name != "https") return std::nullopt;
    out.tls = name == "https";
    location.remove_prefix(scheme + 1);
  }
  if (location.substr(0, 2) == "//") {
    const std::string_view server = location.substr(2, location.find_first_of("/?#", 2) - 2);
    location.remove_prefix(2 + server.size());
    const auto colon = server.rfind(':');
    const bool has_port = colon != std::string_view::npos && server.back() != ']';
    std::string host(server.substr(0, has_port ? colon : server.size()));
    if (host.size() > 2 && host.front() == '[') host = host.substr(1, host.size() - 2);
    if (!iequals(host, from.host)) return std::nullopt;
    out.port = has_port  ? static_cast<int>(parse_int64(server.substr(colon + 1)).value_or(0))
               : out.tls ? 443
                         : 80;
    if (out.port <= 0 || out.port > 65535) return std::nullopt;
  } else if (!location.empty() && location[0] != '/') {  // a relative reference
    const std::string path = from.target.substr(0, from.target.find('?'));
    out.target = without_dots(
        target_of((location[0] == '?' ? path : path.substr(0, path.rfind('/') + 1)) + std::string(location)));
    return out;
  }
  out.target = without_dots(target_of(location));
  return out;
}

}  // namespace coxswain::kubelet
