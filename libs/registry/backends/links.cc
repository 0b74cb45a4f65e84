#include "libs/registry/backends/links.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "libs/common/base/strings.h"

namespace coxswain::registry {
namespace {

constexpr std::string_view kSpace = " \t\r\n\f";

// The HTML elements and attributes whose links Kubernetes rewrites.
constexpr std::pair<std::string_view, std::string_view> kLinks[] = {
    {"a", "href"},          {"applet", "codebase"},  {"area", "href"},       {"audio", "src"},
    {"base", "href"},       {"blockquote", "cite"},  {"body", "background"}, {"button", "formaction"},
    {"command", "icon"},    {"del", "cite"},         {"embed", "src"},       {"form", "action"},
    {"frame", "longdesc"},  {"frame", "src"},        {"head", "profile"},    {"html", "manifest"},
    {"iframe", "longdesc"}, {"iframe", "src"},       {"img", "longdesc"},    {"img", "src"},
    {"img", "usemap"},      {"input", "formaction"}, {"input", "src"},       {"input", "usemap"},
    {"ins", "cite"},        {"link", "href"},        {"object", "classid"},  {"object", "codebase"},
    {"object", "data"},     {"object", "usemap"},    {"q", "cite"},          {"script", "src"},
    {"source", "src"},      {"video", "poster"},     {"video", "src"},
};
// The content of these elements is text, even if it looks like elements.
constexpr std::string_view kTextElements[] = {"script", "style", "textarea", "title"};

bool is_link(std::string_view element, std::string_view attribute) {
  return std::any_of(std::begin(kLinks), std::end(kLinks), [&](const auto& link) {
    return iequals(link.first, element) && iequals(link.second, attribute);
  });
}

// Reads a page once from front to back.
class PageRewriter {
 public:
  PageRewriter(std::string_view html, const LinkPlaces& places)
      : html_(html), places_(places), most_bytes_(4 * html.size() + 64 * 1024) {}

  std::optional<std::string> run() {
    while (go_to(html_.find('<', at_))) {
      const char next = ++at_ < html_.size() ? html_[at_] : ' ';
      if (html_.substr(at_, 3) == "!--")
        go_to(html_.find("-->", at_));
      else if ((next >= 'a' && next <= 'z') || (next >= 'A' && next <= 'Z'))
        read_element();
    }
    out_ += html_.substr(copied_);
    if (out_.size() > most_bytes_) return std::nullopt;
    return std::move(out_);
  }

 private:
  // Returns false at the end of the page.
  bool go_to(std::size_t place) {
    at_ = std::min(place, html_.size());
    return at_ < html_.size() && out_.size() <= most_bytes_;
  }

  std::string_view read_until(std::string_view ends) {
    const std::size_t from = at_;
    go_to(html_.find_first_of(ends, at_));
    return html_.substr(from, at_ - from);
  }

  void read_element() {
    const std::string_view element = read_until(" \t\r\n\f/>");
    while (go_to(html_.find_first_not_of(" \t\r\n\f/", at_)) && html_[at_] != '>') {
      const std::string_view attribute = read_until(" \t\r\n\f/>=");
      if (!go_to(html_.find_first_not_of(kSpace, at_)) || html_[at_] != '=') continue;
      if (go_to(html_.find_first_not_of(kSpace, at_ + 1))) read_value(is_link(element, attribute));
    }
    const auto is_it = [&](std::string_view name) { return iequals(name, element); };
    if (std::none_of(std::begin(kTextElements), std::end(kTextElements), is_it)) return;
    while (go_to(html_.find("</", at_)) && !is_it(html_.substr(at_ + 2, element.size()))) at_ += 2;
  }

  void read_value(bool is_a_link) {
    const std::string_view quote = html_.substr(at_, 1);
    const bool is_quoted = quote == "\"" || quote == "'";
    if (is_quoted) ++at_;
    const std::size_t from = at_;
    const std::string_view value = read_until(is_quoted ? quote : " \t\r\n\f>");
    if (is_a_link) {
      out_ += html_.substr(copied_, from - copied_);
      out_ += rewrite_link(value, places_);
      copied_ = at_;
    }
    if (is_quoted) go_to(at_ + 1);
  }

  const std::string_view html_;
  const LinkPlaces& places_;
  const std::size_t most_bytes_;
  std::size_t at_ = 0;
  std::size_t copied_ = 0;  // the page up to this offset is in out_
  std::string out_;
};

bool resolves_below_prefix(std::string_view link, std::string_view path, const LinkPlaces& places) {
  const auto depth_of = [](std::string_view folder) {
    return std::ranges::count_if(split(folder, '/'), [](const std::string& part) { return !part.empty(); });
  };
  std::ptrdiff_t depth = 0;
  if (!link.starts_with('/'))
    depth = depth_of(path.substr(0, path.rfind('/'))) - depth_of(places.prefix);
  else if (link == places.prefix || link.starts_with(places.prefix + "/"))
    link.remove_prefix(places.prefix.size());
  else
    return false;
  for (const std::string& part : split(link, '/')) {
    if (depth < 0) return false;
    const std::string name = url_decode(part).value_or(part);
    depth += name == ".." ? -1 : name.empty() || name == "." ? 0 : 1;
  }
  return depth >= 0;
}

}  // namespace

std::string rewrite_link(std::string_view link, const LinkPlaces& places) {
  std::size_t host_at = 0;
  for (const std::string_view start : {"//", "http://", "https://"}) {
    if (iequals(link.substr(0, start.size()), start)) host_at = start.size();
  }
  const std::size_t path_at = host_at == 0 ? 0 : std::min(link.find_first_of("/?#", host_at), link.size());
  const std::string_view host = link.substr(host_at, path_at - host_at);
  const std::string_view rest = link.substr(path_at);
  const bool is_api = !host.empty() && host == places.client_host;
  if (!rest.starts_with('/') || (host_at != 0 && !is_api && host != places.backend_host))
    return std::string(link);
  std::string out(is_api ? link.substr(0, path_at) : std::string_view());
  if (!rest.starts_with(places.prefix)) out += places.prefix;
  out += rest;
  return out;
}

bool stays_below_prefix(std::string_view link, std::string_view path, const LinkPlaces& places) {
  link = link.substr(0, link.find_first_of("?#"));
  // Clients disagree about these characters: some drop them, or take them for a slash.
  if (std::ranges::any_of(link, [](unsigned char c) { return c <= ' ' || c == '\\'; })) return false;
  if (const std::string api = "https://" + places.client_host + "/"; link.starts_with(api))
    link.remove_prefix(api.size() - 1);
  if (link.substr(0, link.find('/')).contains(':')) return false;  // it has a scheme
  // Go resolves the decoded path if the link has a character that should have been escaped, such as `{`.
  const std::optional<std::string> decoded = url_decode(link);
  return decoded && resolves_below_prefix(link, path, places) &&
         resolves_below_prefix(*decoded, path, places);
}

std::optional<std::string> rewrite_page(std::string_view html, const LinkPlaces& places) {
  return PageRewriter(html, places).run();
}

}  // namespace coxswain::registry
