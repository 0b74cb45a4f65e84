// matches(), find() and findAll().
#include <algorithm>

#include "libs/api/cel/functions.h"
#include "libs/common/base/utf8.h"
#include "libs/common/regex/regex.h"

namespace coxswain::api::cel {
namespace {

// A search usually takes one step per byte. At worst, each byte takes one step per part of the pattern.
bool pay_for_search(Machine& machine, const Regex& regex, std::size_t bytes) {
  return machine.work(4 + times(bytes, regex.size()) / 64);
}

template <Value (*kSearch)(Machine&, const Regex&, Arguments)>
Value with_pattern(Machine& machine, Arguments a) {
  if (machine.literal_pattern != nullptr) return kSearch(machine, *machine.literal_pattern, a);
  if (!machine.work(200 + 64 * std::uint64_t{a[1].size})) return Machine::stop();
  const Result<Regex> regex = Regex::compile_small(a[1].text());
  // Refusing a pattern that is too large also takes a long time, so a failure is charged too.
  if (!machine.work(regex.ok() ? 16 * regex->size() : 1'000'000)) return Machine::stop();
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
    {"matches(string, string) bool", with_pattern<matches>, Cost::kRegex},
    {"(string).matches(string) bool", with_pattern<matches>, Cost::kRegex},
    {"(string).find(string) string", with_pattern<find>, Cost::kRegex, Size::kFirst},
    {"(string).findAll(string) list<string>", with_pattern<find_all>, Cost::kRegex, Size::kFirst},
    {"(string).findAll(string, int) list<string>", with_pattern<find_all>, Cost::kRegex, Size::kFirst},
};

}  // namespace

std::span<const FunctionDefinition> regex_functions() { return kFunctions; }

}  // namespace coxswain::api::cel
