// The flags and arguments that a program is started with.
//
//   CommandLine line("Chooses a node for every pod.");
//   line.add_option("--binders", options.binders, "Pods that are bound at once").range(1, 64);
//   if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
//
// It is CLI11 with the same names. Only command_line.cc includes CLI11 itself, which takes the compiler
// several seconds.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace coxswain {

class CommandLine {
 public:
  class Option {
   public:
    explicit Option(CLI::Option* option) : option_(option) {}
    Option required();
    Option capture_default_str();  // the help shows the default
    Option delimiter(char between_values);
    Option positive();
    Option one_of(const std::vector<std::string>& values);
    template <typename T>  // int or std::uint64_t
    Option range(T least, T most);

   private:
    CLI::Option* option_;
  };

  explicit CommandLine(const std::string& description, const std::string& program = {});

  // "-n,--name" is a flag with a value, "NAME" is an argument. The value goes to `target`, which keeps its
  // default otherwise. The end of command_line.cc lists the types that it may have.
  template <typename T>
  Option add_option(const std::string& name, T& target, const std::string& help);
  // Without a value: "--wait,!--no-wait" for yes and no.
  Option add_flag(const std::string& name, bool& target, const std::string& help);
  Option get_option(const std::string& name);
  void set_version_flag(const std::string& name, const std::string& version);
  // The flags of the program may follow the name of the subcommand, too.
  CommandLine add_subcommand(const std::string& name, const std::string& help);

  // Returns an exit code if the program should exit, because it has printed the help or a usage error.
  std::optional<int> parse(int argc, char** argv);
  bool parsed() const;  // whether this subcommand was given

 private:
  explicit CommandLine(std::shared_ptr<CLI::App> app);
  std::shared_ptr<CLI::App> app_;
};

}  // namespace coxswain
