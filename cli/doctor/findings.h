// What `coxctl doctor` has found, and how it is printed. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::cli::doctor {

enum class Severity : std::uint8_t {
  kProblem,  // something does not work
  kWarning,  // something may stop working
  kSkipped,  // something could not be checked
};

struct Finding {
  std::string what;          // what is wrong; findings with the same text form a group
  std::string effect;        // what it causes
  std::string next;          // the command or step to take next
  std::string subject = {};  // the name of the object or daemon
  std::string message = {};  // what the server or the daemon says about it
};

// Its size does not depend on the size of the cluster.
class Findings {
 public:
  static constexpr std::size_t kMostGroups = 8;  // for each check and severity
  static constexpr std::size_t kMostSubjects = 3;

  struct Group {
    Severity severity;
    std::string check;
    Finding first;
    std::vector<std::string> subjects;  // the first few
    std::int64_t count = 0;
  };

  // The following findings belong to this check. Scripts can rely on its name.
  void begin(std::string_view check) { check_ = check; }
  void problem(Finding finding) { add(Severity::kProblem, std::move(finding)); }
  void warning(Finding finding) { add(Severity::kWarning, std::move(finding)); }
  void skipped(Finding finding) { add(Severity::kSkipped, std::move(finding)); }

  const std::vector<Group>& groups() const { return groups_; }  // the most severe come first
  std::size_t count(Severity severity) const;

  // `checked` names what was examined, for the last line: "this machine".
  std::string text(const std::vector<std::string>& checked) const;
  json::Value document(const std::vector<std::string>& checked) const;

 private:
  void add(Severity severity, Finding finding);

  std::string check_;
  std::vector<Group> groups_;
  std::map<std::string, std::int64_t> left_out_;  // the number of findings beyond kMostGroups, by check
};

// Returns `name`, or a placeholder if it could be mistaken for an option, a command or a sentence. Users
// choose the names in objects, so each one must pass this function before it appears in `what` or `next`.
std::string plain_name(std::string_view name);

}  // namespace coxswain::cli::doctor
