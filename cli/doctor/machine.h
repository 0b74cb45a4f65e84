// The half of `coxctl doctor` that examines this machine. machine_facts.cc reads the facts, and
// machine_checks.cc judges them. To add a check, add a function and a row to the table there.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/doctor/findings.h"

namespace coxswain::cli::doctor {

// A daemon that systemd or coxswain-supervisor should run.
struct DaemonFacts {
  enum class State : std::uint8_t { kRunning, kStopped, kFailed };
  State state = State::kRunning;
  bool has_crashed = false;            // within the last minutes
  std::string failure;                 // how it ended the last time
  std::string health;                  // why its health check fails; empty if it passes
  std::string log_command;             // shows the end of its log
  std::vector<std::string> arguments;  // its command line
};

struct MachineFacts {
  std::string data_dir;
  bool data_is_readable = true;  // true also if there is no such folder
  std::string start_step;        // how to start the daemons of this machine
  std::map<std::string, DaemonFacts> daemons;

  enum class Docker : std::uint8_t { kAnswers, kForbidden, kSilent, kStopped, kNotInstalled };
  Docker docker = Docker::kAnswers;
  std::string docker_socket;
  std::string runc;  // the output of `runc --version`

  std::uint64_t free_bytes = 0, bytes = 0, free_inodes = 0, inodes = 0;  // of the disk with data_dir
  std::map<std::uint16_t, std::string> listeners;  // the program on each TCP port; "" if it is unknown
  std::set<std::string> addresses;
  std::set<std::string> missing_modules;   // those that are not loaded
  std::optional<std::string> module_list;  // modules.dep and modules.builtin
  bool firewalld_runs = false;
  std::string resolv_conf;                   // the path of the file with the DNS servers for pods
  std::map<std::string, std::string> files;  // the contents of resolv_conf and of files_of_checks()

  // Returns the value of a flag of a daemon, or `fallback`.
  std::string flag(const std::string& daemon, const std::string& name,
                   const std::string& fallback = {}) const;
};

// These two read the machine, and change nothing. An empty `data_dir` is searched in the usual places.
bool is_meant_as_node();  // true if the daemons are installed, or have left a data directory
MachineFacts read_machine(const std::string& data_dir);

// The rest is pure.
std::vector<std::string> files_of_checks();
std::map<std::uint16_t, std::string> ports_of_daemons(const MachineFacts& facts);
void check_machine(const MachineFacts& facts, Findings& out);

// The value in the first line of the form KEY=VALUE; "" if there is none.
std::string value_in(const std::string& lines, const std::string& key);
// Interprets the output of `systemctl show` for one unit. Returns nothing if the unit should not run.
std::optional<DaemonFacts> daemon_of_unit(const std::string& properties, std::int64_t monotonic_ms);
// Interprets the supervisor's files wanted/NAME, NAME.state and NAME.failure.
DaemonFacts supervised_daemon(const std::string& wanted, const std::string& state, const std::string& failure,
                              bool supervisor_runs, std::int64_t unix_ms);

}  // namespace coxswain::cli::doctor
