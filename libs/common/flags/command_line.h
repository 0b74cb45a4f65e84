// The flags and arguments that a program is started with.
//
//   CommandLine line("Chooses a node for every pod.");
//   line.add_option("--binders", options.binders, "Pods that are bound at once").range(1, 64);
//   if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "libs/common/flags/syntax.h"

namespace coxswain {

class CommandLine {
 public:
  class Option {
   public:
    explicit Option(flags::Flag& flag) : flag_(flag) {}
    Option required();
    Option capture_default_str();  // the help shows the default
    Option delimiter(char between_values);
    Option positive();
    Option one_of(const std::vector<std::string>& values);
    Option range(std::int64_t least, std::int64_t most);

   private:
    flags::Flag& flag_;
  };

  explicit CommandLine(const std::string& description, const std::string& program = {});

  // "-n,--name" is a flag with a value, "NAME" is an argument. The value goes to `target`, which keeps its
  // default otherwise. flags::Target lists the types that it may have.
  template <typename T>
  Option add_option(const std::string& name, T& target, const std::string& help) {
    return add(name, &target, help);
  }
  // Adds a flag that needs no value. "--wait,!--no-wait" also adds its opposite.
  Option add_flag(const std::string& name, bool& target, const std::string& help) {
    return add(name, &target, help);
  }
  Option get_option(const std::string& name);
  void set_version(const std::string& version);  // sets the output of --version
  // The flags of the program may follow the name of the subcommand, too.
  CommandLine add_subcommand(const std::string& name, const std::string& help);

  // Returns an exit code if the program should exit, because it has printed the help or a usage error.
  std::optional<int> parse(int argc, char** argv);
  bool parsed() const;  // whether this subcommand was given
  // The long names of the flags without their dashes, in order, with their present values.
  std::vector<std::pair<std::string, std::string>> values() const;

 private:
  Option add(const std::string& name, flags::Target target, const std::string& help);

  struct Program;
  std::shared_ptr<Program> program_;
  flags::Syntax* syntax_;  // the syntax of the program or of a subcommand
};

}  // namespace coxswain
