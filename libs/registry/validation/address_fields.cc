#include "libs/registry/validation/address_fields.h"

#include <arpa/inet.h>

#include <functional>

#include "libs/api/rules/addresses.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"

namespace coxswain::registry {
namespace {

using Visit = std::function<void(std::string_view address)>;

// Visits the texts at the rest of a field's path. Meanwhile `path` has the path of each.
void visit_field(const json::Value& value, std::string_view rest, std::string& path, const Visit& visit) {
  const std::size_t size = path.size();
  if (rest.empty()) {
    if (value.is_string()) visit(trim(value.as_string()));
  } else if (rest.starts_with("[]")) {
    for (std::size_t i = 0; value.is_array() && i < value.as_array().size(); ++i) {
      path.append("[").append(std::to_string(i)).append("]");
      visit_field(value.as_array()[i], rest.substr(2), path, visit);
      path.resize(size);
    }
  } else {
    const std::string_view step = rest.substr(0, rest.find_first_of(".[", 1));
    if (const json::Value* member = value.find(step.substr(step.starts_with('.') ? 1 : 0)))
      visit_field(*member, rest.substr(step.size()), path.append(step), visit);
    path.resize(size);
  }
}

// Returns why an address or a range is ambiguous, or null.
const char* ambiguity_of(std::string_view text) {
  const std::size_t slash = text.find('/');
  const bool is_range = slash != text.npos, is_ipv6 = text.contains(':');
  if (!is_range && !is_ipv6) return nullptr;
  unsigned char bytes[16] = {};
  const std::string ip(text.substr(0, slash));
  if (::inet_pton(is_ipv6 ? AF_INET6 : AF_INET, ip.c_str(), bytes) != 1) return nullptr;
  if (is_ipv6 && !api::canonical_ip(ip).contains(':'))
    return is_range ? "must not have an IPv4-mapped IPv6 address" : "must not be an IPv4-mapped IPv6 address";
  if (!is_range) return nullptr;
  const std::string_view length = text.substr(slash + 1);
  if (length.size() > 1 && length.starts_with('0')) return "must not have leading 0s in IP or prefix length";
  for (std::uint64_t bit = parse_uint64(length).value_or(128); bit < 128; ++bit) {
    if ((bytes[bit / 8] & (0x80 >> bit % 8)) != 0) return "must not have bits set beyond the prefix length";
  }
  return nullptr;
}

void warn_of_spelling(std::string_view text, const std::string& path, Warnings& out) {
  if (!text.contains(':') || out.size() >= kEnoughWarnings) return;
  const std::string_view ip = text.substr(0, text.find('/'));
  const std::string canonical = api::canonical_ip(ip).append(text.substr(ip.size()));
  if (canonical == text) return;
  out.push_back(path + ": IPv6 " + (ip == text ? "address" : "CIDR value") + " \"" + std::string(text) +
                "\" should be in RFC 5952 canonical format (\"" + canonical + "\")");
}

struct PodPart {
  const json::Value* pod;  // a pod, a template, or null
  const char* prefix;
};

PodPart pod_part_of(std::string_view kind, const json::Value& object) {
  if (kind == "Pod") return {&object, ""};
  if (kind == "PodTemplate") return {object.find("template"), "template."};
  if (kind == "CronJob")
    return {object.find_path({"spec", "jobTemplate", "spec", "template"}), "spec.jobTemplate.spec.template."};
  return {object.find_path({"spec", "template"}), "spec.template."};
}

}  // namespace

void validate_address_fields(std::span<const std::string_view> fields, const std::string& prefix,
                             const json::Value* old, const json::Value& object, FieldErrors& errors,
                             Warnings& warnings) {
  std::optional<TextSet> stored;  // few writes need it
  const auto is_stored = [&](std::string_view address) {
    if (!stored && old != nullptr) {
      std::string unused;
      stored.emplace();
      for (const std::string_view field : fields)
        visit_field(*old, field, unused, [&](std::string_view one) { stored->emplace(one); });
    }
    return stored && stored->contains(address);
  };
  std::string path = prefix;
  const Visit check = [&](std::string_view address) {
    const char* const ambiguity = ambiguity_of(address);
    if (ambiguity == nullptr) return warn_of_spelling(address, path, warnings);
    if (!is_stored(address)) errors.invalid(path, address, ambiguity);
  };
  for (const std::string_view field : fields) visit_field(object, field, path, check);
}

void validate_pod_addresses(std::string_view kind, const json::Value* old, const json::Value& object,
                            FieldErrors& errors, Warnings& warnings) {
  static constexpr std::string_view kFields[] = {"spec.hostAliases[].ip", "spec.dnsConfig.nameservers[]"};
  const PodPart now = pod_part_of(kind, object);
  if (now.pod == nullptr) return;
  validate_address_fields(kFields, now.prefix, old == nullptr ? nullptr : pod_part_of(kind, *old).pod,
                          *now.pod, errors, warnings);
}

}  // namespace coxswain::registry
