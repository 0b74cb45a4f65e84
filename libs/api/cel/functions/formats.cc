// format.dns1123Label().validate(text) and the other named formats.
#include <string>

#include "libs/api/cel/functions.h"
#include "libs/api/cel/times.h"
#include "libs/api/meta/names.h"
#include "libs/common/base/strings.h"

namespace coxswain::api::cel {
namespace {

struct NamedFormat : OpaqueBase {
  NameErrors (*check)(std::string_view);
};

NameErrors unless(bool is_valid, const char* message) {
  return is_valid ? NameErrors() : NameErrors{message};
}

// Checks a name prefix, which may end with a dash.
template <NameErrors (*kCheck)(std::string_view)>
NameErrors check_prefix(std::string_view text) {
  std::string name(text);
  if (name.size() > 1 && name.back() == '-') name.replace(name.size() - 2, 2, "a");
  return kCheck(name);
}

bool is_uuid(std::string_view text) {
  for (const std::size_t digits : {8, 4, 4, 4, 12}) {
    if (text.size() < digits ||
        text.substr(0, digits).find_first_not_of("0123456789abcdefABCDEF") != std::string_view::npos)
      return false;
    text.remove_prefix(digits);
    if (digits != 12 && text.starts_with('-')) text.remove_prefix(1);
  }
  return text.empty();
}

constexpr NamedFormat kFormats[] = {
    {{"dns1123Label"}, check_dns1123_label},
    {{"dns1123Subdomain"}, check_dns1123_subdomain},
    {{"dns1035Label"}, check_dns1035_label},
    {{"qualifiedName"}, check_qualified_name},
    {{"dns1123LabelPrefix"}, check_prefix<check_dns1123_label>},
    {{"dns1123SubdomainPrefix"}, check_prefix<check_dns1123_subdomain>},
    {{"dns1035LabelPrefix"}, check_prefix<check_dns1035_label>},
    {{"labelValue"}, check_label_value},
    {{"uri"}, [](std::string_view text) { return unless(is_request_uri(text), "invalid URI for request"); }},
    {{"uuid"}, [](std::string_view text) { return unless(is_uuid(text), "does not match the UUID format"); }},
    {{"byte"},
     [](std::string_view text) { return unless(base64_decode(text).has_value(), "invalid base64"); }},
    {{"date"},
     [](std::string_view text) {
       return unless(parse_timestamp(std::string(text) + "T00:00:00Z").has_value(), "invalid date");
     }},
    {{"datetime"},
     [](std::string_view text) { return unless(parse_timestamp(text).has_value(), "invalid datetime"); }},
};

template <std::size_t kIndex>
Value format(Machine& machine, Arguments) {
  return machine.opaque(opaque_type("format"), kFormats[kIndex]);
}

Value named(Machine& machine, Arguments a) {
  for (const NamedFormat& each : kFormats) {
    if (each.identity == a[0].text()) return machine.some(machine.opaque(opaque_type("format"), each));
  }
  return none();
}

Value validate(Machine& machine, Arguments a) {
  std::vector<Value> messages;
  for (const std::string& message : a[0].as<NamedFormat>().check(a[1].text()))
    messages.push_back(machine.text(message));
  return messages.empty() ? none() : machine.some(machine.list(messages));
}

constexpr FunctionDefinition kFunctions[] = {
    {"format.dns1123Label() format", format<0>},
    {"format.dns1123Subdomain() format", format<1>},
    {"format.dns1035Label() format", format<2>},
    {"format.qualifiedName() format", format<3>},
    {"format.dns1123LabelPrefix() format", format<4>},
    {"format.dns1123SubdomainPrefix() format", format<5>},
    {"format.dns1035LabelPrefix() format", format<6>},
    {"format.labelValue() format", format<7>},
    {"format.uri() format", format<8>},
    {"format.uuid() format", format<9>},
    {"format.byte() format", format<10>},
    {"format.date() format", format<11>},
    {"format.datetime() format", format<12>},
    {"format.named(string) optional<format>", named},
    {"(format).validate(string) optional<list<string>>", validate, Cost::kFormat, Estimate::kValidation},
};

}  // namespace

std::span<const FunctionDefinition> format_functions() { return kFunctions; }

}  // namespace coxswain::api::cel
