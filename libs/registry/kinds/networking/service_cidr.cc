// ServiceCIDRs: ranges for the addresses of Services.
#include "libs/api/rules/cidr.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"
#include "libs/registry/system/service_addresses.h"

namespace coxswain::registry {
namespace {

const std::string kPath = "spec.cidrs";
constexpr const char* kImmutable = "field is immutable";

void validate_range(const json::Value& text, const std::string& path, FieldErrors& errors) {
  validate_cidr(text.as_string(), path, errors);
  const std::optional<api::Cidr> range = api::parse_cidr(text.as_string());
  if (!range) return;
  const std::string canonical = range->to_string();
  const api::Cidr first = *api::parse_cidr(canonical);
  if (first.bytes != range->bytes)
    errors.invalid(path, text, "must not have bits set beyond the prefix length");
  else if (canonical != text.as_string())
    errors.invalid(path, text, "must be in canonical form (\"" + canonical + "\")");
}

void rules(const json::Value& object, FieldErrors& errors) {
  const json::Value& spec = spec_of(object);
  const json::Array& ranges = list_at(spec, "cidrs");
  if (ranges.empty()) return errors.required(kPath, "at least one CIDR required");
  if (ranges.size() > 2) return errors.invalid(kPath, spec, "may only hold up to 2 values");
  for (std::size_t i = 0; i < ranges.size(); ++i) validate_range(ranges[i], indexed(kPath, i), errors);
  if (ranges.size() == 1) return;
  const auto one = api::parse_cidr(ranges[0].as_string());
  const auto other = api::parse_cidr(ranges[1].as_string());
  if (one && other && one->is_ipv6 == other->is_ipv6) {
    errors.invalid(
        kPath, json::Value(ranges),
        "may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64");
  }
}

// An existing range is immutable. A range of the other IP family may be added.
void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  const json::Array& before = list_at(spec_of(old), "cidrs");
  const json::Array& now = list_at(spec_of(object), "cidrs");
  const bool adds = before.size() == 1 && now.size() == 2;
  if (before.size() != now.size() && !adds) return errors.invalid(kPath, json::Value(now), kImmutable);
  for (std::size_t i = 0; i < before.size(); ++i) {
    if (!(before[i] == now[i])) errors.invalid(indexed(kPath, i), now[i], kImmutable);
  }
  if (adds) rules(object, errors);
}

void validate_create(const Context& context, const json::Value& object, Causes& out) {
  validate<rules>(context, object, out);
  if (context.warnings == nullptr || !out.empty()) return;
  for (const json::Value& range : list_at(spec_of(object), "cidrs")) {
    if (!parse_service_range(range.as_string()))
      context.warnings->push_back("no Service gets an address from " + range.as_string() +
                                  ": Coxswain uses only IPv4 ranges from /8 to /30");
  }
}

// The default range is ready before any controller runs.
void set_readiness(const Context& context, json::Value& object) {
  clear_status(context, object);
  if (object.get_string_path({"metadata", "name"}) != "kubernetes") return;
  object["status"]["conditions"].push_back(
      json::Value::object({{"type", "Ready"},
                           {"status", "True"},
                           {"lastTransitionTime", format_rfc3339(context.now_unix_ms)},
                           {"reason", ""},
                           {"message", "Kubernetes default Service CIDR is ready"}}));
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  if (column != "CIDRs") return nullptr;
  std::vector<std::string> ranges;
  for (const json::Value& range : list_at(spec_of(object), "cidrs")) ranges.push_back(range.as_string());
  return join(ranges, ",");
}

}  // namespace

Kind networking_service_cidr() {
  return {"networking.k8s.io",
          "ServiceCIDR",
          {.status_keeps_metadata = true,
           .prepare_create = set_readiness,
           .validate_create = validate_create,
           .validate_update = validate_update,
           .table_cell = table_cell}};
}

}  // namespace coxswain::registry
