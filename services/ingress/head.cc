#include "services/ingress/head.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "libs/common/base/strings.h"
#include "libs/http/token.h"

namespace coxswain::ingress {
namespace {

constexpr std::size_t kMostFields = 200, kMostConnectionOptions = 32;
// An endpoint can route back to the proxy in many ways, for example through another Service. So the proxy
// adds this header field on each pass (RFC 8586). A few passes are allowed, because a backend may pass a
// request on to another host.
constexpr const char* kPassMark = "CDN-Loop: coxswain-ingress\r\n";
constexpr std::size_t kMostPasses = 5;
constexpr const char* kBadRequest = "400 Bad Request";
constexpr std::size_t kNowhere = std::string_view::npos;

bool is_field_text(std::string_view text) {
  return std::ranges::all_of(text, [](unsigned char c) { return c == '\t' || (c >= 0x20 && c != 0x7f); });
}

// CGI scripts often end header lines with a bare LF. `strict` refuses such lines.
bool take_line(std::string_view& text, bool strict, std::string_view& line) {
  const std::size_t end = text.find('\n');
  if (end == kNowhere) return false;
  line = text.substr(0, end);
  text.remove_prefix(end + 1);
  if (line.ends_with('\r'))
    line.remove_suffix(1);
  else if (strict)
    return false;
  return is_field_text(line);
}

// CGI treats "_" and "-" as the same character, and PHP also treats "." that way.
std::string field_key(std::string_view name) {
  std::string out = to_lower(name);
  std::ranges::replace_if(
      out, [](char c) { return c == '_' || c == '.'; }, '-');
  return out;
}

bool is_of_one_hop(std::string_view key) {
  return key == "connection" || key == "keep-alive" || key == "proxy-connection" || key == "te" ||
         key == "trailer" || key == "upgrade" || key == "transfer-encoding" || key == "content-length" ||
         key == "http2-settings";
}

// Backends trust these fields, so clients may not send them.
bool is_of_the_proxy(std::string_view key) {
  return key == "host" || key == "forwarded" || key.starts_with("x-forwarded-") || key == "x-real-ip" ||
         key == "proxy";
}

// The header fields that describe the message itself.
struct HopFields {
  std::vector<std::string_view> hosts, lengths, codings;
  std::set<std::string> connection;
  std::size_t connection_options = 0;
  bool websocket = false;

  void note(std::string_view name, std::string_view value) {
    if (iequals(name, "host")) hosts.push_back(value);
    if (iequals(name, "content-length")) lengths.push_back(value);
    if (iequals(name, "transfer-encoding")) codings.push_back(value);
    if (iequals(name, "upgrade")) websocket = iequals(value, "websocket");
    if (!iequals(name, "connection")) return;
    connection_options += 1 + static_cast<std::size_t>(std::ranges::count(value, ','));
    if (connection_options > kMostConnectionOptions) return;
    for (const std::string& option : split(value, ',')) connection.insert(field_key(trim(option)));
  }

  std::optional<Framing> framing(bool http_1_0) const {
    if (lengths.size() + codings.size() > 1) return std::nullopt;
    if (!codings.empty()) {
      if (http_1_0 || !iequals(codings[0], "chunked")) return std::nullopt;
      return Framing{Framing::Kind::kChunked};
    }
    if (lengths.empty()) return Framing{};
    if (lengths[0].empty() || lengths[0].size() > 18 ||
        lengths[0].find_first_not_of("0123456789") != kNowhere)
      return std::nullopt;
    return Framing{Framing::Kind::kLength, parse_uint64(lengths[0]).value_or(0)};
  }
};

// Parses the header fields after the first line. Returns an error message, or null.
const char* read_fields(std::string_view text, bool is_request, bool http_1_0, Head& out, HopFields& hop) {
  for (std::size_t count = 0;; ++count) {
    std::string_view line;
    if (!take_line(text, is_request, line)) return "a line has a control character, or does not end in CR LF";
    if (line.empty()) break;
    if (count == kMostFields) return "there are too many header fields";
    const std::string_view name = line.substr(0, line.find(':'));
    if (name.size() == line.size() || !http::is_token(name)) return "a header field is malformed";
    const std::string_view value = trim(line.substr(name.size() + 1));
    hop.note(name, value);
    if (hop.connection_options > kMostConnectionOptions) return "the Connection header has too many options";
    out.fields.emplace_back(name, value);
  }
  std::erase_if(out.fields, [&](const http::Header& field) {
    const std::string key = field_key(field.first);
    return is_of_one_hop(key) || hop.connection.contains(key) || (is_request && is_of_the_proxy(key));
  });
  const std::optional<Framing> framing = hop.framing(http_1_0);
  if (!framing) return "send either one Content-Length, or Transfer-Encoding: chunked";
  out.framing = *framing;
  out.keep_alive = !hop.connection.contains("close") && (!http_1_0 || hop.connection.contains("keep-alive"));
  out.websocket = hop.websocket && hop.connection.contains("upgrade") && !http_1_0;
  return nullptr;
}

std::optional<std::string> host_of(std::string_view authority) {
  const bool ipv6 = authority.starts_with('[');
  const std::size_t colon = authority.find(':', ipv6 ? authority.find(']') : 0);
  if (colon != kNowhere && authority.find_first_not_of("0123456789", colon + 1) != kNowhere)
    return std::nullopt;
  std::string host = to_lower(authority.substr(0, colon));
  const char* allowed = ipv6 ? "[]:.0123456789abcdef" : "abcdefghijklmnopqrstuvwxyz0123456789-._";
  if (host.size() > 254 || host.find_first_not_of(allowed) != kNowhere) return std::nullopt;
  if (host.ends_with('.')) host.pop_back();
  return host;
}

// Counts the CDN-Loop marks of this proxy. Other proxies may have merged the header fields into one list.
std::size_t passes_of(const Head& head) {
  std::size_t count = 0;
  for (const auto& [name, value] : head.fields) {
    if (!iequals(name, "cdn-loop")) continue;
    for (const std::string& proxy : split(value, ',')) count += trim(proxy) == "coxswain-ingress" ? 1 : 0;
  }
  return count;
}

// The authority in an absolute target such as "http://host/path" overrides the Host header.
void split_absolute_target(RequestHead& request) {
  if (!request.target.starts_with("http://") && !request.target.starts_with("https://")) return;
  const std::size_t begin = request.target.find("//") + 2, end = request.target.find_first_of("/?", begin);
  request.authority = request.target.substr(begin, end - begin);
  request.target.erase(0, end);
  if (!request.target.starts_with('/')) request.target.insert(0, "/");
}

void write_fields(const Head& head, const Framing& framing, std::string& out) {
  for (const auto& [name, value] : head.fields) out.append(name).append(": ").append(value).append("\r\n");
  if (framing.kind == Framing::Kind::kLength)
    out += "Content-Length: " + std::to_string(framing.length) + "\r\n";
  if (framing.kind == Framing::Kind::kChunked) out += "Transfer-Encoding: chunked\r\n";
  if (head.websocket) out += "Connection: Upgrade\r\nUpgrade: websocket\r\n";
}

}  // namespace

std::size_t head_size(std::string_view bytes, std::size_t looked_at) {
  for (std::size_t at = bytes.find('\n', looked_at); at != kNowhere; at = bytes.find('\n', at + 1)) {
    const std::string_view before = bytes.substr(0, at);
    if (before.ends_with('\n') || before.ends_with("\n\r")) return at + 1;
  }
  return 0;
}

std::optional<std::string> plain_path(std::string_view path) {
  std::optional<std::string> out = url_decode(path);
  if (!out || !out->starts_with('/') || out->find('\0') != kNowhere) return std::nullopt;
  out->erase(std::unique(out->begin(), out->end(), [](char a, char b) { return a == '/' && b == '/'; }),
             out->end());
  // Some servers treat a backslash as a slash, and ignore the part of a segment after a semicolon.
  for (std::string_view rest = *out; !rest.empty();) {
    rest.remove_prefix(1);
    const std::string_view segment = rest.substr(0, rest.find_first_of("/\\"));
    const std::string_view name = segment.substr(0, segment.find(';'));
    if (name == "." || name == "..") return std::nullopt;
    rest.remove_prefix(segment.size());
  }
  return out;
}

Result<RequestHead, Refusal> parse_request(std::string_view head) {
  std::string_view line;
  if (!take_line(head, true, line) || std::ranges::count(line, ' ') != 2 ||
      line.find_first_of("\t#") != kNowhere)
    return Refusal{kBadRequest, "the request line is malformed"};
  std::vector<std::string> words = split(line, ' ');
  if (!http::is_token(words[0])) return Refusal{kBadRequest, "the method is malformed"};
  if (words[2] != "HTTP/1.1" && words[2] != "HTTP/1.0")
    return Refusal{"505 HTTP Version Not Supported", "use HTTP/1.1"};
  if (iequals(words[0], "CONNECT")) return Refusal{"501 Not Implemented", "this is not a forward proxy"};
  RequestHead out;
  out.method = std::move(words[0]);
  out.target = std::move(words[1]);
  out.http_1_0 = words[2] == "HTTP/1.0";
  HopFields hop;
  if (const char* why = read_fields(head, true, out.http_1_0, out, hop)) return Refusal{kBadRequest, why};
  if (hop.hosts.size() > 1 || (hop.hosts.empty() && !out.http_1_0))
    return Refusal{kBadRequest, "a request needs exactly one Host header"};
  if (passes_of(out) >= kMostPasses)
    return Refusal{"508 Loop Detected",
                   "the endpoints of the Service route back to an Ingress: correct them"};
  if (!hop.hosts.empty()) out.authority = hop.hosts[0];
  split_absolute_target(out);
  std::optional<std::string> host = host_of(out.authority);
  if (!host) return Refusal{kBadRequest, "the host is malformed"};
  std::optional<std::string> path = plain_path(std::string_view(out.target).substr(0, out.target.find('?')));
  if (!path) return Refusal{kBadRequest, "the path is malformed, or has a segment . or .."};
  out.host = std::move(*host);
  out.path = std::move(*path);
  out.websocket = out.websocket && out.method == "GET" && out.framing.kind != Framing::Kind::kChunked &&
                  out.framing.length == 0;
  return out;
}

std::optional<AnswerHead> parse_answer(std::string_view head, bool to_head_request) {
  constexpr std::size_t kStatusAt = 9, kStatusEnd = 12;
  std::string_view line;
  if (!take_line(head, false, line) || line.size() < kStatusEnd) return std::nullopt;
  const bool http_1_0 = line.starts_with("HTTP/1.0 ");
  if (!http_1_0 && !line.starts_with("HTTP/1.1 ")) return std::nullopt;
  AnswerHead out;
  out.status = static_cast<int>(parse_uint64(line.substr(kStatusAt, 3)).value_or(0));
  if (out.status < 100 || (line.size() > kStatusEnd && line[kStatusEnd] != ' ')) return std::nullopt;
  out.reason = trim(line.substr(kStatusEnd));
  HopFields hop;
  if (read_fields(head, false, http_1_0, out, hop) != nullptr) return std::nullopt;
  out.websocket = out.websocket && out.status == 101;
  if (out.status < 200 || out.status == 204 || out.status == 304 || to_head_request) {
    if (out.status >= 200 && out.status != 204 && out.framing.kind == Framing::Kind::kLength)
      out.fields.emplace_back("Content-Length", std::to_string(out.framing.length));  // a GET's body size
    out.framing = {};
  } else if (out.framing.kind == Framing::Kind::kNone) {
    out.framing.kind = Framing::Kind::kUntilClose;
    out.keep_alive = false;
  }
  return out;
}

std::string write_request(const RequestHead& request, const Client& client) {
  std::string out =
      request.method + " " + request.target + " HTTP/1.1\r\nHost: " + request.authority + "\r\n";
  write_fields(request, request.framing, out);
  out += "X-Forwarded-For: " + client.address + "\r\nX-Real-IP: " + client.address +
         "\r\nX-Forwarded-Host: " + request.authority +
         "\r\nX-Forwarded-Port: " + std::to_string(client.port) +
         "\r\nX-Forwarded-Proto: " + (client.tls ? "https" : "http") + "\r\n" + kPassMark + "\r\n";
  return out;
}

std::string write_answer(const AnswerHead& answer, const Framing& framing, bool keep_alive) {
  std::string out = "HTTP/1.1 " + std::to_string(answer.status) + " " + answer.reason + "\r\n";
  write_fields(answer, framing, out);
  if (answer.status >= 200) out += keep_alive ? "Connection: keep-alive\r\n" : "Connection: close\r\n";
  return out + "\r\n";
}

}  // namespace coxswain::ingress
