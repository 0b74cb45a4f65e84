#include "libs/registry/custom/formats.h"

#include <algorithm>
#include <chrono>
#include <string>

#include "libs/api/cel/functions.h"
#include "libs/api/meta/names.h"
#include "libs/api/rules/cidr.h"
#include "libs/common/base/strings.h"
#include "libs/registry/custom/schema.h"

namespace coxswain::registry::custom {
namespace {

template <const char* kPattern>
bool matches(std::string_view text) {
  static const Pattern pattern(kPattern);
  return pattern.found_in(text);
}

constexpr char kObjectId[] = "(?i)^[0-9a-f]{24}$";
constexpr char kEmail[] =
    R"(^\s*(("[^"]*"|[^\s@<>(),:;"\[\]\\]+)@[^\s@<>(),:;"\\]+|[^<>]*<[^\s@<>]+@[^\s@<>]+>)\s*$)";
constexpr char kHostName[] =
    R"(^([0-9\pS\pL]([-0-9\pS\pL]*[0-9\pS\pL])?\.)+\pL\pL+$|^[0-9\pS\pL]-?[0-9\pS\pL]*$)";
constexpr char kMac[] =
    "(?i)^(([0-9a-f]{2}:){5}|([0-9a-f]{2}:){7}|([0-9a-f]{2}:){19}|([0-9a-f]{2}-){5}|([0-9a-f]{2}-){7}|"
    "([0-9a-f]{2}-){19})[0-9a-f]{2}$|^(([0-9a-f]{4}\\.){2,3}|([0-9a-f]{4}\\.){9})[0-9a-f]{4}$";
constexpr char kUuid[] = "(?i)^[0-9a-f]{8}(-?[0-9a-f]{4}){3}-?[0-9a-f]{12}$";
constexpr char kUuid3[] = "(?i)^[0-9a-f]{8}-?[0-9a-f]{4}-?3[0-9a-f]{3}-?[0-9a-f]{4}-?[0-9a-f]{12}$";
constexpr char kUuid4[] = "(?i)^[0-9a-f]{8}-?[0-9a-f]{4}-?4[0-9a-f]{3}-?[89ab][0-9a-f]{3}-?[0-9a-f]{12}$";
constexpr char kUuid5[] = "(?i)^[0-9a-f]{8}-?[0-9a-f]{4}-?5[0-9a-f]{3}-?[89ab][0-9a-f]{3}-?[0-9a-f]{12}$";
constexpr char kCard[] =
    R"(^(4\d{12}(\d{3})?|5[1-5]\d{14}|6(011|5\d\d)\d{12}|3[47]\d{13}|3(0[0-5]|[68]\d)\d{11}|(2131|1800|35\d{3})\d{11})$)";
constexpr char kSsn[] = R"(^\d{3}[- ]\d{2}[- ]\d{4}$)";
constexpr char kHexColor[] = "(?i)^#?([0-9a-f]{3}|[0-9a-f]{6})$";
constexpr char kRgbColor[] =
    R"(^rgb\((\s*(\d|[1-9]\d|1\d\d|2[0-4]\d|25[0-5])\s*,){2}\s*(\d|[1-9]\d|1\d\d|2[0-4]\d|25[0-5])\s*\)$)";
constexpr char kDate[] = R"(^\d{4}-\d\d-\d\d$)";
constexpr char kTime[] = R"((?i)^t([01]\d|2[0-3]):[0-5]\d:[0-5]\d(\.\d+)?(z|[+-]\d\d:\d\d)$)";
// Go's durations, or a number with a unit in words, such as "3 days".
constexpr char kDuration[] =
    R"(^[-+]?(0|((\d+\.?\d*|\.\d+)(ns|us|µs|μs|ms|s|m|h))+)$|)"
    R"((?i:\d\s*((ns|us|µs|ms|s|m|h|hr|d|w|wk)($|[^a-zµ])|nano|micro|milli|sec|min|hour|day|week)))";

bool is_date(std::string_view text) {
  if (!matches<kDate>(text)) return false;
  const auto number = [text](std::size_t at, std::size_t size) {
    return static_cast<unsigned>(parse_uint64(text.substr(at, size)).value_or(0));
  };
  return std::chrono::year_month_day(std::chrono::year(static_cast<int>(number(0, 4))),
                                     std::chrono::month(number(5, 2)), std::chrono::day(number(8, 2)))
      .ok();
}

bool is_date_time(std::string_view text) {
  return is_date(text.substr(0, 10)) && matches<kTime>(text.substr(10));
}

bool is_host_name(std::string_view text) {
  if (text.size() > 255 || !matches<kHostName>(text)) return false;
  const std::vector<std::string> labels = split(text, '.');
  return std::all_of(labels.begin(), labels.end(),
                     [](const std::string& label) { return label.size() <= 63; });
}

bool is_digit(char c) { return c >= '0' && c <= '9'; }

// Kubernetes reads 010.0.0.1 as 10.0.0.1 in the formats ipv4 and cidr. An IPv6 address that ends in an IPv4
// address counts, too.
bool is_dotted_address(std::string_view text) {
  const std::string address = api::without_leading_zeros(text);
  return api::is_ipv4(address) || (api::is_ipv6(address) && address.contains('.'));
}

template <std::size_t kDigits>
bool is_isbn(std::string_view text) {
  std::size_t digits = 0, sum = 0;
  for (const char c : text) {
    if (c == ' ' || c == '-') continue;
    const bool ten = kDigits == 10 && digits == 9 && c == 'X';
    if (!ten && !is_digit(c)) return false;
    const std::size_t weight = kDigits == 10 ? digits + 1 : 1 + digits % 2 * 2;
    sum += weight * static_cast<std::size_t>(ten ? 10 : c - '0');
    ++digits;
  }
  return digits == kDigits && sum % (kDigits == 10 ? 11 : 10) == 0;
}

bool is_card(std::string_view text) {
  std::string digits(text);
  std::erase_if(digits, [](char c) { return !is_digit(c); });
  if (!matches<kCard>(digits)) return false;
  int sum = 0;  // the Luhn checksum
  for (std::size_t i = 0; i < digits.size(); ++i) {
    const int digit = (digits[digits.size() - 1 - i] - '0') * (i % 2 == 0 ? 1 : 2);
    sum += digit / 10 + digit % 10;
  }
  return sum % 10 == 0;
}

struct Format {
  std::string_view name;  // the format's name without hyphens
  FormatCheck check;
};

constexpr Format kFormats[] = {
    {"datetime", is_date_time},
    {"date", is_date},
    {"duration", matches<kDuration>},
    {"byte", [](std::string_view text) { return !text.empty() && base64_decode(text).has_value(); }},
    {"password", [](std::string_view) { return true; }},
    {"uri", api::cel::is_request_uri},
    {"email", matches<kEmail>},
    {"hostname", is_host_name},
    {"ipv4", is_dotted_address},
    {"ipv6", api::is_ipv6},
    {"cidr",
     [](std::string_view text) { return api::parse_cidr(api::without_leading_zeros(text)).has_value(); }},
    {"mac", matches<kMac>},
    {"uuid", matches<kUuid>},
    {"uuid3", matches<kUuid3>},
    {"uuid4", matches<kUuid4>},
    {"uuid5", matches<kUuid5>},
    {"bsonobjectid", matches<kObjectId>},
    {"isbn", [](std::string_view text) { return is_isbn<10>(text) || is_isbn<13>(text); }},
    {"isbn10", is_isbn<10>},
    {"isbn13", is_isbn<13>},
    {"creditcard", is_card},
    {"ssn", matches<kSsn>},
    {"hexcolor", matches<kHexColor>},
    {"rgbcolor", matches<kRgbColor>},
    {"k8sshortname", [](std::string_view text) { return api::check_dns1123_label(text).empty(); }},
    {"k8slongname", [](std::string_view text) { return api::check_dns1123_subdomain(text).empty(); }},
};

}  // namespace

FormatCheck find_format(std::string_view name) {
  if (name.empty() || name.size() > 32) return nullptr;
  std::string plain(name);
  std::erase(plain, '-');
  for (const Format& format : kFormats) {
    if (format.name == plain) return format.check;
  }
  return nullptr;
}

}  // namespace coxswain::registry::custom
