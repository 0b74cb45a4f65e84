// A program with every sort of flag, for the tests and the fuzz target of the parser.
#pragma once

#include "libs/common/flags/syntax.h"

namespace coxswain::flags {

struct TestProgram {
  bool all = false, wait = true;
  int workers = 4;
  double seconds = 1.5;
  std::int64_t tail = 10;
  std::uint64_t id = 1;
  std::string output, dry_run, name, pod;
  std::vector<std::string> files, labels, targets, command;
  std::vector<std::uint16_t> ports = {22};
  const Syntax syntax = {
      .name = "p",
      .version = "1",
      .flags = {{"-A", &all},
                {"-w,--wait,!--no-wait", &wait},
                {.name = "--workers", .target = &workers, .range = {{1, 64}}},
                {"--seconds", &seconds},
                {"--tail", &tail},
                {.name = "--id", .target = &id, .positive = true},
                {.name = "-o,--output", .target = &output, .one_of = {"json", "wide"}},
                {.name = "--dry-run", .target = &dry_run, .without_value = "server"},
                {"-f", &files},
                {.name = "-L", .target = &labels, .one_value = true},
                {.name = "--ports", .target = &ports, .delimiter = ','}},
      .commands = {
          {.name = "get", .flags = {{"target", &targets}}},
          {.name = "run", .flags = {{"pod", &pod}, {"--", &command}}},
          {.name = "local", .inherits_flags = false},
          {.name = "node",
           .commands = {{.name = "add",
                         .summary = "Adds a node",
                         .flags = {{.name = "name", .target = &name, .help = "Its name", .required = true}}}},
           .needs_command = true}}};
};

}  // namespace coxswain::flags
