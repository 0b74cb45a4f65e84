#include "libs/api/rules/addresses.h"
#include "libs/common/base/strings.h"
#include "libs/registry/validation/validation.h"

namespace coxswain::registry {

void validate_non_special_ip(const std::string& ip, const std::string& path, FieldErrors& errors) {
  const api::AddressTraits special = api::address_traits(ip).value_or(api::AddressTraits{});
  if (special.unspecified) errors.invalid(path, ip, "may not be unspecified (" + ip + ")");
  if (special.loopback) errors.invalid(path, ip, "may not be in the loopback range (127.0.0.0/8, ::1/128)");
  if (special.link_local)
    errors.invalid(path, ip, "may not be in the link-local range (169.254.0.0/16, fe80::/10)");
  if (special.link_local_multicast)
    errors.invalid(path, ip, "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)");
}

void validate_cidr(const std::string& cidr, const std::string& path, FieldErrors& errors) {
  const std::size_t slash = cidr.find('/');
  const std::string ip = cidr.substr(0, slash);
  const std::optional<std::uint64_t> length =
      slash == std::string::npos ? std::nullopt : parse_uint64(std::string_view(cidr).substr(slash + 1));
  if (length && ((api::is_ipv4(ip) && *length <= 32) || (api::is_ipv6(ip) && *length <= 128))) return;
  if (length && *length <= 32 && api::is_ipv4(api::without_leading_zeros(ip)))
    return errors.invalid(path, cidr, "must not have leading 0s in IP or prefix length");
  errors.invalid(path, cidr, "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)");
}

}  // namespace coxswain::registry
