// matches(), find() and findAll().
#include <algorithm>

#include "libs/api/cel/functions.h"
#include "libs/common/base/utf8.h"
#include "libs/common/regex/regex.h"

namespace coxswain::api::cel {
namespace {

// A search usually takes one step per byte. At worst, each byte takes one step per part of the pattern,
// and so does the end of the text.
bool pay_for_search(Machine& machine, const Regex& regex, std::size_t bytes) {
  return machine.work(4 + times(bytes + 1, regex.size()) / 64);
}

// With the flag `i`, RE2 looks up the other case of each letter in a range, and a range beyond ASCII can have
// thousands.
std::uint64_t folded_ranges_in(std::string_view pattern) {
  std::uint64_t count = 0;
  for (std::size_t i = pattern.find("(?"); i < pattern.size(); ++i) {
    const std::string_view pair = pattern.substr(i, 2);
    const bool ends_beyond_ascii =
        pair[0] == '-' && ((pair.back() & 0x80) != 0 || pattern.substr(i, 3) == "-\\x");
    if (ends_beyond_ascii || pair == "\\p" || pair == "\\P") ++count;
  }
  return count;
}

// Estimates how many branches can lead to one place, such as the end of `a{0,1000}`. RE2 may visit all of
// them for each part of the pattern that it compiles.
std::uint64_t branches_in(std::string_view pattern) {
  std::uint64_t count = 0, number = 0;
  for (const char c : pattern) {
    if (c == '?' || c == '*' || c == '|') ++count;
    if (c == '}') count += number;
    number = c >= '0' && c <= '9' ? std::min<std::uint64_t>(number * 10 + (c - '0'), 1'000) : 0;
  }
  return count;
}

template <Value (*kSearch)(Machine&, const Regex&, Arguments)>
Value with_pattern(Machine& machine, Arguments a) {
  if (machine.literal_pattern != nullptr) return kSearch(machine, *machine.literal_pattern, a);
  const std::string_view text = a[1].text();
  if (!machine.work(200 + 64 * text.size()) || !machine.work(8'000 * folded_ranges_in(text)))
    return Machine::stop();
  const Result<Regex> regex = Regex::compile_small(text);
  // Refusing a pattern that is too large also takes a long time, so a failure is charged too.
  if (!machine.work(regex.ok() ? std::max<std::uint64_t>(16, branches_in(text) / 4) * regex->size()
                               : 1'000'000))
    return Machine::stop();
  return regex.ok() ? kSearch(machine, *regex, a) : machine.error(regex.error().message);
}

Value matches(Machine& machine, const Regex& regex, Arguments a) {
  return bool_value(pay_for_search(machine, regex, a[0].size) && regex.search(a[0].text()));
}

Value find(Machine& machine, const Regex& regex, Arguments a) {
  return pay_for_search(machine, regex, a[0].size) ? text_view(regex.find(a[0].text())) : Machine::stop();
}

Value find_all(Machine& machine, const Regex& regex, Arguments a) {
  const std::string_view text = a[0].text();
  const std::size_t most = a[2].kind == Kind::kInt && a[2].integer >= 0 ? a[2].natural : SIZE_MAX;
  std::vector<Value> found;
  const char* previous_end = nullptr;
  for (std::size_t from = 0;
       from <= text.size() && found.size() < most && pay_for_search(machine, regex, text.size() - from);) {
    const std::string_view match = regex.find(text, from);
    if (match.data() == nullptr) break;
    // As in Go, an empty match directly after another match does not count.
    if (!match.empty() || match.data() != previous_end) found.push_back(text_view(match));
    previous_end = match.data() + match.size();
    from = static_cast<std::size_t>(previous_end - text.data());
    if (match.empty()) from += std::max<std::size_t>(1, utf8_character(text.substr(from)));
  }
  return machine.list(found);
}

constexpr FunctionDefinition kFunctions[] = {
    {"matches(string, string) bool", with_pattern<matches>, Cost::kRegex, Estimate::kUnit},
    {"(string).matches(string) bool", with_pattern<matches>, Cost::kRegex},
    {"(string).find(string) string", with_pattern<find>, Cost::kRegex, Estimate::kFound},
    {"(string).findAll(string) list<string>", with_pattern<find_all>, Cost::kRegex, Estimate::kFound},
    {"(string).findAll(string, int) list<string>", with_pattern<find_all>, Cost::kRegex, Estimate::kFound},
};

}  // namespace

std::span<const FunctionDefinition> regex_functions() { return kFunctions; }

}  // namespace coxswain::api::cel
