#include "services/ingress/table.h"

namespace coxswain::ingress {
namespace {

// Prefixes match whole segments, and the longest one wins.
Backend match_path(const Site& site, std::string_view path) {
  if (const auto found = site.exact.find(path); found != site.exact.end()) return found->second;
  std::size_t end = path.size() <= kLongestRulePath ? path.size() : path.rfind('/', kLongestRulePath);
  while (end != std::string_view::npos) {
    if (const auto found = site.prefix.find(path.substr(0, end)); found != site.prefix.end())
      return found->second;
    end = end == 0 ? std::string_view::npos : path.rfind('/', end - 1);
  }
  return nullptr;
}

// A host that ends with a number is an IP address, because no DNS name does.
bool is_address(std::string_view host) {
  return host.find_first_not_of("0123456789", host.rfind('.') + 1) == std::string_view::npos;
}

}  // namespace

std::string wildcard_of(std::string_view host) {
  const std::size_t dot = host.find('.');
  return dot == 0 || dot == std::string_view::npos ? "" : "*" + std::string(host.substr(dot));
}

std::vector<const Site*> Table::sites_of(std::string_view host) const {
  std::vector<const Site*> out;
  // Requests to an IP address use the rules without a host. A wildcard such as "*.0.2.10" must not match
  // them.
  if (is_address(host)) host = {};
  const std::string wildcard = wildcard_of(host);
  for (const std::string_view name : {host, std::string_view(wildcard), std::string_view()}) {
    const auto found = sites.find(name);
    if (found != sites.end() && (out.empty() || found->second.ns == out[0]->ns))
      out.push_back(&found->second);
  }
  return out;
}

Backend Table::route(std::string_view host, std::string_view path) const {
  const std::vector<const Site*> candidates = sites_of(host);
  for (const Site* site : candidates) {
    if (Backend backend = match_path(*site, path)) return backend;
  }
  for (const Site* site : candidates) {
    if (site->fallback) return site->fallback;
  }
  return nullptr;
}

const Site* Table::site_with_certificate(std::string_view host) const {
  for (const Site* site : sites_of(host)) {
    if (site->certificate) return site;
  }
  return nullptr;
}

}  // namespace coxswain::ingress
