#include "libs/common/flags/command_line.h"

#include <cstdint>

#include "libs/common/flags/cli11.h"

namespace coxswain {

using Option = CommandLine::Option;

Option Option::required() { return Option(option_->required()); }
Option Option::capture_default_str() { return Option(option_->capture_default_str()); }
Option Option::delimiter(char between_values) { return Option(option_->delimiter(between_values)); }
Option Option::positive() { return Option(option_->check(CLI::PositiveNumber)); }
Option Option::one_of(const std::vector<std::string>& values) {
  return Option(option_->check(CLI::IsMember(values)));
}
template <typename T>
Option Option::range(T least, T most) {
  return Option(option_->check(CLI::Range(least, most)));
}
template Option Option::range(int, int);
template Option Option::range(std::uint64_t, std::uint64_t);

CommandLine::CommandLine(const std::string& description, const std::string& program)
    : app_(std::make_shared<CLI::App>(description, program)) {}
CommandLine::CommandLine(std::shared_ptr<CLI::App> app) : app_(std::move(app)) {}

Option CommandLine::add_flag(const std::string& name, bool& target, const std::string& help) {
  return Option(app_->add_flag(name, target, help));
}

Option CommandLine::get_option(const std::string& name) { return Option(app_->get_option(name)); }

void CommandLine::set_version_flag(const std::string& name, const std::string& version) {
  app_->set_version_flag(name, version);
}

CommandLine CommandLine::add_subcommand(const std::string& name, const std::string& help) {
  return CommandLine(std::shared_ptr<CLI::App>(app_, app_->add_subcommand(name, help)->fallthrough()));
}

std::optional<int> CommandLine::parse(int argc, char** argv) {
  try {
    app_->parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app_->exit(error);
  }
  return std::nullopt;
}

bool CommandLine::parsed() const { return app_->parsed(); }

template <typename T>
Option CommandLine::add_option(const std::string& name, T& target, const std::string& help) {
  return Option(app_->add_option(name, target, help));
}
template Option CommandLine::add_option(const std::string&, int&, const std::string&);
template Option CommandLine::add_option(const std::string&, double&, const std::string&);
template Option CommandLine::add_option(const std::string&, std::int64_t&, const std::string&);
template Option CommandLine::add_option(const std::string&, std::uint16_t&, const std::string&);
template Option CommandLine::add_option(const std::string&, std::uint64_t&, const std::string&);
template Option CommandLine::add_option(const std::string&, std::string&, const std::string&);
template Option CommandLine::add_option(const std::string&, std::vector<std::string>&, const std::string&);
template Option CommandLine::add_option(const std::string&, std::vector<std::uint16_t>&, const std::string&);

}  // namespace coxswain
