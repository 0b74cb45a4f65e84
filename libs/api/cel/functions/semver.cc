// semver(). Source: Semantic Versioning 2.0.0.
#include <algorithm>
#include <array>
#include <string>

#include "libs/api/cel/functions.h"
#include "libs/common/base/strings.h"

namespace coxswain::api::cel {
namespace {

constexpr std::size_t kNowhere = std::string_view::npos;

struct Version : OpaqueBase {
  std::array<std::uint64_t, 3> numbers;
  std::string_view prerelease;
};

std::string_view take_part(std::string_view& text) {
  const std::string_view part = text.substr(0, text.find('.'));
  text.remove_prefix(std::min(text.size(), part.size() + 1));
  return part;
}

bool is_number(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == kNowhere;
}
bool has_leading_zero(std::string_view part) { return part.size() > 1 && part[0] == '0' && is_number(part); }

bool are_identifiers(std::string_view text, bool allow_zeros) {
  if (text.empty() || text.ends_with('.')) return false;
  while (!text.empty()) {
    const std::string_view part = take_part(text);
    const auto allowed = [](char c) {
      return c == '-' || (c >= '0' && c <= '9') || ((c | 32) >= 'a' && (c | 32) <= 'z');
    };
    if (part.empty() || !std::all_of(part.begin(), part.end(), allowed) ||
        (!allow_zeros && has_leading_zero(part)))
      return false;
  }
  return true;
}

// With `true` as the second argument, "v1", "1.2" and "01.02.03" are versions, too.
Value semver(Machine& machine, Arguments a) {
  const bool lenient = a[1].is_true();
  std::string_view text = a[0].text();
  if (lenient && text.starts_with('v')) text.remove_prefix(1);
  if (text.empty()) return fixed_error("Version string empty");
  std::string_view core = text.substr(0, text.find_first_of("+-"));
  const auto dots = std::count(core.begin(), core.end(), '.');
  if (dots > 2 || core.ends_with('.') || (dots < 2 && !lenient))
    return fixed_error("No Major.Minor.Patch elements found");
  if (dots < 2 && core.size() < text.size())
    return fixed_error("short version cannot contain PreRelease/Build meta data");
  const std::size_t build = text.find('+');
  const std::string_view suffix = text.substr(0, build).substr(core.size());
  if (build != kNowhere && !are_identifiers(text.substr(build + 1), true))
    return fixed_error("Invalid build meta data");
  if (!suffix.empty() && !are_identifiers(suffix.substr(1), false)) return fixed_error("Invalid prerelease");
  Version version{{}, {}, suffix.substr(suffix.empty() ? 0 : 1)};
  std::string identity;
  for (std::size_t i = 0; i < version.numbers.size(); ++i) {
    const std::string_view part = i <= static_cast<std::size_t>(dots) ? take_part(core) : "0";
    const std::optional<std::uint64_t> number = is_number(part) ? parse_uint64(part) : std::nullopt;
    if (!number) return fixed_error("Invalid character(s) found in version number");
    if (!lenient && has_leading_zero(part))
      return fixed_error("Version number must not contain leading zeroes");
    version.numbers[i] = *number;
    identity += std::to_string(*number) + ".";
  }
  version.identity = machine.keep(identity.append(suffix));
  return machine.opaque(opaque_type("semver"), version);
}

int order_of(Machine& machine, Arguments a) {
  const Version &first = a[0].as<Version>(), &second = a[1].as<Version>();
  if (first.numbers != second.numbers) return first.numbers < second.numbers ? -1 : 1;
  std::string_view left = first.prerelease, right = second.prerelease;
  if (left.empty() || right.empty())
    return left.empty() - right.empty();  // a release comes after its prereleases
  machine.work(left.size() + right.size());
  while (!left.empty() && !right.empty()) {
    const std::string_view x = take_part(left), y = take_part(right);
    if (x == y) continue;
    if (is_number(x) != is_number(y)) return is_number(x) ? -1 : 1;
    if (is_number(x) && x.size() != y.size()) return x.size() < y.size() ? -1 : 1;
    return x < y ? -1 : 1;
  }
  return right.empty() - left.empty();
}

template <std::size_t kIndex>
Value number(Machine&, Arguments a) {
  return integer_value(static_cast<std::int64_t>(a[0].as<Version>().numbers[kIndex]));
}

constexpr FunctionDefinition kFunctions[] = {
    {"semver(string) semver", semver, Cost::kScan},
    {"semver(string, bool) semver", semver, Cost::kScan},
    {"isSemver(string) bool", succeeds<semver>, Cost::kScan},
    {"isSemver(string, bool) bool", succeeds<semver>, Cost::kScan},
    {"(semver).major() int", number<0>},
    {"(semver).minor() int", number<1>},
    {"(semver).patch() int", number<2>},
    {"(semver).isGreaterThan(semver) bool",
     [](Machine& m, Arguments a) { return bool_value(order_of(m, a) > 0); }},
    {"(semver).isLessThan(semver) bool",
     [](Machine& m, Arguments a) { return bool_value(order_of(m, a) < 0); }},
    {"(semver).compareTo(semver) int", [](Machine& m, Arguments a) { return integer_value(order_of(m, a)); }},
};

}  // namespace

std::span<const FunctionDefinition> semver_functions() { return kFunctions; }

}  // namespace coxswain::api::cel
