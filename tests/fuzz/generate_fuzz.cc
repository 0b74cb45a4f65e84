// Fuzzes the texts that `coxctl create`, `expose` and `set` parse, and the objects that they and `rollout`
// get from a server. The first byte chooses a generator; the lines that follow are flags, files and an
// object.
#include <cstddef>
#include <cstdint>

#include "cli/generate/edits.h"
#include "cli/generate/exposure.h"
#include "cli/generate/generators.h"
#include "cli/rollout_plan.h"
#include "libs/common/base/strings.h"

namespace {

using namespace coxswain;
using namespace coxswain::cli;
using generate::Words;

struct FuzzedSources final : generate::Sources {
  Result<std::string> read(const std::string&) override { return text; }
  Result<std::optional<Words>> files_in(const std::string&) override { return std::optional<Words>(); }
  std::string environment(const std::string& name) override { return name; }
  bool is_key_pair(const std::string&, const std::string&) override { return true; }
  Result<Words> find_type(const std::string& name) override {
    return name.size() % 2 ? Words() : Words{name, ""};
  }
  Result<json::Value> get(const std::string&) override { return object; }
  std::string random_suffix() override { return "x"; }
  void warn(const std::string&) override {}
  std::string text;
  json::Value object;
};

void change_fuzzed_object(json::Value object, const std::string& a, const std::string& b) {
  static_cast<void>(generate::service_for(object, {.selector = a, .port = b}));
  generate::EnvChange env;
  static_cast<void>(env.add_lines(a));
  static_cast<void>(env.add_keys_of(object, {}));
  for (json::Value* container : generate::containers_matching(object, "*").value_or({})) {
    static_cast<void>(env.apply_to(*container));
    static_cast<void>(generate::value_of_field(object, object, *container));
  }
  static_cast<void>(generate::set_selector(object, a));
  static_cast<void>(generate::add_subjects(object, {.accounts = {b}}, a));
  static_cast<void>(rollout::progress_of(object, 0));
  rollout::History history;
  rollout::add_revision(history, object, object);
  for (const auto& [number, revision] : history) static_cast<void>(rollout::restore(object, revision));
  static_cast<void>(rollout::restart(object, 0));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  FuzzedSources sources;
  sources.text.assign(reinterpret_cast<const char*>(data + 1), size - 1);
  Words lines = split(sources.text, '\n');
  lines.resize(3);
  sources.object = json::parse(lines[2]).value_or({});
  const std::string &a = lines[0], &b = lines[1];
  const Words first = a.empty() ? Words() : Words{a}, second = b.empty() ? Words() : Words{b};
  const generate::Inputs inputs{.name = "a",
                                .images = first,
                                .from = b,
                                .files = first,
                                .env_files = second,
                                .append_hash = true,
                                .tcp = first,
                                .verbs = first,
                                .resources = second,
                                .role = a,
                                .subjects = {.accounts = second},
                                .hard = a,
                                .selector = a,
                                .min_available = b,
                                .rules = first,
                                .default_backend = b};
  const auto generators = generate::all_generators();
  const Result<json::Value> made = generators[data[0] % generators.size()].make(inputs, sources);
  COX_CHECK(!made.ok() || made->get_string_path({"metadata", "name"}).starts_with("a"));
  change_fuzzed_object(sources.object, a, b);
  return 0;
}
