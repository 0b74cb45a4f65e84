#include "libs/common/flags/command_line.h"

#include <algorithm>
#include <cerrno>
#include <cstdio>

#include "libs/common/base/check.h"

namespace coxswain {

using Option = CommandLine::Option;

Option Option::required() {
  flag_.required = true;
  return *this;
}

Option Option::capture_default_str() {
  flag_.shown_default = flags::value_text(flag_.target);
  return *this;
}

Option Option::delimiter(char between_values) {
  flag_.delimiter = between_values;
  return *this;
}

Option Option::positive() {
  flag_.positive = true;
  return *this;
}

Option Option::one_of(const std::vector<std::string>& values) {
  flag_.one_of = values;
  return *this;
}

Option Option::range(std::int64_t least, std::int64_t most) {
  flag_.range = {least, most};
  return *this;
}

struct CommandLine::Program {
  flags::Syntax syntax;
  const flags::Syntax* chosen = nullptr;
};

CommandLine::CommandLine(const std::string& description, const std::string& program)
    : program_(std::make_shared<Program>()), syntax_(&program_->syntax) {
  syntax_->name = program.empty() ? program_invocation_short_name : program;
  syntax_->summary = description;
}

Option CommandLine::add(const std::string& name, flags::Target target, const std::string& help) {
  return Option(syntax_->flags.emplace_back(flags::Flag{name, target, help}));
}

Option CommandLine::get_option(const std::string& name) {
  const auto flag = std::ranges::find(syntax_->flags, name, &flags::Flag::name);
  COX_CHECK(flag != syntax_->flags.end());
  return Option(*flag);
}

std::vector<std::pair<std::string, std::string>> CommandLine::values() const {
  std::vector<std::pair<std::string, std::string>> all;
  for (const flags::Flag& flag : syntax_->flags) {
    const std::vector<std::string> names = flag.spellings();
    const auto name =
        std::ranges::find_if(names, [](const std::string& one) { return one.starts_with("--"); });
    if (name != names.end()) all.emplace_back(name->substr(2), flags::value_text(flag.target));
  }
  std::ranges::sort(all);
  return all;
}

void CommandLine::set_version(const std::string& version) { syntax_->version = version; }

CommandLine CommandLine::add_subcommand(const std::string& name, const std::string& help) {
  CommandLine below = *this;
  below.syntax_ = &syntax_->commands.emplace_back(flags::Syntax{name, help});
  return below;
}

std::optional<int> CommandLine::parse(int argc, char** argv) {
  using Outcome = flags::Parsed::Outcome;
  const flags::Parsed parsed = flags::parse(*syntax_, {argv + std::min(argc, 1), argv + argc});
  program_->chosen = parsed.path.back();
  if (parsed.outcome == Outcome::kRun) return std::nullopt;
  if (parsed.outcome == Outcome::kHelp || parsed.outcome == Outcome::kVersion) {
    std::fputs((parsed.outcome == Outcome::kHelp ? help_text(parsed) : syntax_->version + "\n").c_str(),
               stdout);
    return 0;
  }
  std::string problem = parsed.problem;
  if (parsed.outcome == Outcome::kUnknownWord)
    problem =
        problem.starts_with('-') ? "unknown flag " + problem : "unexpected argument \"" + problem + "\"";
  std::fprintf(stderr, "%s: %s; see `%s --help`\n", syntax_->name.c_str(), problem.c_str(),
               parsed.command().c_str());
  return 2;
}

bool CommandLine::parsed() const { return program_->chosen == syntax_; }

}  // namespace coxswain
