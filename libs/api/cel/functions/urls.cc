// url() and the parts of a URL. The input must be an absolute URL or an absolute path, and is parsed as in
// Go's net/url.
#include <algorithm>
#include <map>
#include <string>

#include "libs/api/cel/functions.h"
#include "libs/common/base/strings.h"

namespace coxswain::api::cel {
namespace {

constexpr std::size_t kNowhere = std::string_view::npos;

struct Url : OpaqueBase {
  std::string_view scheme, host, hostname, port, path, query;
};

bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
bool is_one_of(char c, std::string_view others) {
  return is_letter(c) || (c >= '0' && c <= '9') || others.find(c) != kNowhere;
}
bool has_only(std::string_view text, std::string_view others) {
  return std::all_of(text.begin(), text.end(), [&](char c) { return is_one_of(c, others); });
}

// Removes the first `mark` and what follows from `text`, and returns what follows.
std::string_view cut(std::string_view& text, char mark) {
  const std::size_t at = text.find(mark);
  const std::string_view rest = at == kNowhere ? "" : text.substr(at + 1);
  text = text.substr(0, at);
  return rest;
}

// These functions return an error message, or null on success.
const char* read_authority(std::string_view authority, Url& url) {
  const std::size_t at = authority.rfind('@');
  if (at != kNowhere && !has_only(authority.substr(0, at), "-._:~!$&'()*+,;=%@"))
    return "net/url: invalid userinfo";
  url.hostname = url.host = authority.substr(at + 1);
  const bool in_brackets = url.host.starts_with('[');
  const std::size_t end = url.host.rfind(in_brackets ? ']' : ':');
  if (in_brackets && end == kNowhere) return "missing ']' in host";
  if (end != kNowhere) {
    url.hostname = in_brackets ? url.host.substr(1, end - 1) : url.host.substr(0, end);
    const std::string_view port = url.host.substr(in_brackets ? end + 1 : end);
    if (!port.empty() && (port[0] != ':' || port.find_first_not_of("0123456789", 1) != kNowhere))
      return "invalid port after host";
    url.port = port.substr(port.empty() ? 0 : 1);
  }
  const auto allowed = [](char c) { return (c & 0x80) != 0 || is_one_of(c, "-_.~!$&'()*+,;=:[]<>\"%"); };
  return std::all_of(url.host.begin(), url.host.end(), allowed) ? nullptr : "invalid character in host name";
}

const char* read_url(std::string_view text, Url& url) {
  url.identity = text;
  if (text.empty()) return "empty url";
  if (std::any_of(text.begin(), text.end(), [](char c) { return (c & 0xe0) == 0 || c == 0x7f; })) {
    return "net/url: invalid control character in URL";
  }
  if (text[0] == ':') return "missing protocol scheme";
  if (const std::size_t colon = text.find(':');
      colon != kNowhere && is_letter(text[0]) && has_only(text.substr(0, colon), "+-.")) {
    url.scheme = text.substr(0, colon);
    text.remove_prefix(colon + 1);
  }
  cut(text, '#');
  url.query = cut(text, '?');
  if (!text.starts_with('/'))
    return url.scheme.empty() && url.identity != "*" ? "invalid URI for request" : nullptr;
  if (!url_decode(text)) return "invalid URL escape";
  const bool has_authority = text.starts_with("//") && (!url.scheme.empty() || !text.starts_with("///"));
  const std::size_t path = has_authority ? std::min(text.size(), text.find('/', 2)) : 0;
  url.path = text.substr(path);
  return has_authority ? read_authority(text.substr(2, path - 2), url) : nullptr;
}

Value url(Machine& machine, Arguments a) {
  Url made;
  const char* problem = read_url(a[0].text(), made);
  if (problem == nullptr) return machine.opaque(opaque_type("url"), made);
  return machine.error("URL parse error during conversion from string: parse \"" +
                       std::string(a[0].text().substr(0, 256)) + "\": " + problem);
}

Value scheme(Machine& machine, Arguments a) { return machine.text(to_lower(a[0].as<Url>().scheme)); }

Value escaped_path(Machine& machine, Arguments a) {
  const std::string_view path = a[0].as<Url>().path;
  if (!machine.work(path.size())) return Machine::stop();
  if (has_only(path, "-_.~$&+,/:;=@!'()*[]%")) return text_view(path);
  std::string escaped;
  for (const char c : url_decode(path).value_or("")) {
    escaped += is_one_of(c, "$&+,/:;=@") ? std::string(1, c) : url_encode({&c, 1});
  }
  return machine.text(escaped);
}

Value query(Machine& machine, Arguments a) {
  const std::string_view text = a[0].as<Url>().query;
  if (!machine.work(8 * text.size())) return Machine::stop();
  std::map<std::string, std::vector<Value>> values;
  for (std::string_view rest = text; !rest.empty();) {
    std::string_view name = rest;
    rest = cut(name, '&');
    if (name.empty() || name.find(';') != kNowhere) continue;
    const std::optional<std::string> value = url_decode(cut(name, '='), true), key = url_decode(name, true);
    if (key && value) values[*key].push_back(machine.text(*value));
  }
  std::vector<Entry> entries;
  for (const auto& [key, list] : values) entries.emplace_back(machine.text(key), machine.list(list));
  return machine.map(std::move(entries));
}

constexpr FunctionDefinition kFunctions[] = {
    {"url(string) url", url, Cost::kScan, Estimate::kFirst},
    {"isURL(string) bool",
     [](Machine& m, Arguments a) { return bool_value(m.scan(a[0].size) && is_request_uri(a[0].text())); }},
    {"(url).getScheme() string", scheme},
    {"(url).getHost() string", [](Machine&, Arguments a) { return text_view(a[0].as<Url>().host); }},
    {"(url).getHostname() string", [](Machine&, Arguments a) { return text_view(a[0].as<Url>().hostname); }},
    {"(url).getPort() string", [](Machine&, Arguments a) { return text_view(a[0].as<Url>().port); }},
    {"(url).getEscapedPath() string", escaped_path},
    {"(url).getQuery() map<string, list<string>>", query},
};

}  // namespace

bool is_request_uri(std::string_view text) {
  Url url;
  return read_url(text, url) == nullptr;
}

std::span<const FunctionDefinition> url_functions() { return kFunctions; }

}  // namespace coxswain::api::cel
