// Where requests go: from a host and a path to the endpoints of a Service. Pure. plan.h builds the table.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/ipv4.h"

namespace coxswain::ingress {

inline constexpr std::size_t kLongestRulePath = 1024;

struct Endpoint {
  Ipv4Address address = 0;
  std::uint16_t port = 0;
  auto operator<=>(const Endpoint&) const = default;
};
using Backend = std::shared_ptr<const std::vector<Endpoint>>;  // sorted; empty if no endpoint is available

struct Certificate;  // certificate.h
using CertificatePtr = std::shared_ptr<const Certificate>;

// The configuration of one host. It comes from one namespace.
struct Site {
  std::string ns;
  std::map<std::string, Backend, std::less<>> exact, prefix;  // prefixes have no slash at their end
  Backend fallback;
  CertificatePtr certificate;
};

// A host uses its own site, then the site of its wildcard, then the site for all hosts. The first site that
// exists decides the namespace: sites of other namespaces get neither the host's requests nor its handshakes.
struct Table {
  std::map<std::string, Site, std::less<>> sites;  // by "a.example.com", "*.example.com" or ""

  std::vector<const Site*> sites_of(std::string_view host) const;
  Backend route(std::string_view host, std::string_view path) const;  // null: no rule matches
  const Site* site_with_certificate(std::string_view host) const;     // null: there is none
};

// Returns the wildcard name that matches `host`, or "". The "*" replaces exactly one label.
std::string wildcard_of(std::string_view host);

}  // namespace coxswain::ingress
