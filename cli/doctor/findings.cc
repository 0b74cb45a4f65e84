#include "cli/doctor/findings.h"

#include <algorithm>
#include <cctype>

#include "cli/terminal.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::doctor {
namespace {

constexpr std::size_t kMostNameBytes = 320;  // enough for a name with its namespace

const char* name_of(Severity severity) {
  return severity == Severity::kProblem ? "problem" : severity == Severity::kWarning ? "warning" : "skipped";
}

// Users write the messages of their objects, so a message must not fill the screen or imitate a finding.
std::string one_line(std::string_view text, std::size_t most_bytes) {
  std::size_t size = std::min(text.size(), most_bytes);
  while (size > 0 && size < text.size() && (text[size] & 0xc0) == 0x80) --size;  // keeps characters whole
  std::string line(trim(text.substr(0, size)));
  std::ranges::replace(line, '\n', ' ');
  return printable_line(line) + (size < text.size() ? "..." : "");
}

bool is_plain(unsigned char c) {
  return std::isalnum(c) != 0 || std::string_view("._-/:=@").contains(static_cast<char>(c));
}

std::string labelled(const char* label, const std::string& text) {
  return text.empty() ? "" : label + text + "\n";
}

std::string counted(std::size_t count, const std::string& noun) {
  return (count == 0 ? "no" : std::to_string(count)) + " " + noun + (count == 1 ? "" : "s");
}

json::Value array_of(const std::vector<std::string>& texts) {
  return json::Array(texts.begin(), texts.end());
}

}  // namespace

void Findings::add(Severity severity, Finding finding) {
  for (std::string* text : {&finding.what, &finding.effect, &finding.subject, &finding.message})
    *text = one_line(*text, 500);
  // A command that is cut off could name another object, so there is room for several names of plain_name().
  finding.next = one_line(finding.next, 6 * kMostNameBytes);
  // Only the doctor's own suggestions look like commands.
  for (std::string* text : {&finding.subject, &finding.message}) std::ranges::replace(*text, '`', '\'');
  auto group = std::ranges::find_if(
      groups_, [&](const Group& g) { return g.severity == severity && g.first.what == finding.what; });
  if (group == groups_.end()) {
    const auto is_similar = [&](const Group& g) { return g.severity == severity && g.check == check_; };
    if (std::ranges::count_if(groups_, is_similar) >= static_cast<std::ptrdiff_t>(kMostGroups)) {
      ++left_out_[check_];
      return;
    }
    group = groups_.insert(std::ranges::upper_bound(groups_, severity, {}, &Group::severity),
                           Group{severity, check_, finding, {}});
  }
  ++group->count;
  if (!finding.subject.empty() && group->subjects.size() < kMostSubjects)
    group->subjects.push_back(finding.subject);
}

std::size_t Findings::count(Severity severity) const {
  return static_cast<std::size_t>(std::ranges::count(groups_, severity, &Group::severity));
}

std::string Findings::text(const std::vector<std::string>& checked) const {
  std::string out;
  for (const Group& group : groups_) {
    std::string subjects = join(group.subjects, ", ");
    if (const std::int64_t more = group.count - std::ssize(group.subjects); more > 0 && !subjects.empty())
      subjects += " and " + std::to_string(more) + " more";
    out += name_of(group.severity) + (": " + group.first.what) + "\n" + labelled("  which:   ", subjects) +
           labelled("  message: ", group.first.message) + labelled("  effect:  ", group.first.effect) +
           labelled("  next:    ", group.first.next) + "\n";
  }
  for (const auto& [check, count] : left_out_)
    out +=
        "The check \"" + check + "\" has " + counted(static_cast<std::size_t>(count), "more finding") + ".\n";
  if (!checked.empty()) out += "Checked " + printable_line(join(checked, " and ")) + ". ";
  return out + "Found " + counted(count(Severity::kProblem), "problem") + " and " +
         counted(count(Severity::kWarning), "warning") + ".\n";
}

json::Value Findings::document(const std::vector<std::string>& checked) const {
  json::Value findings = json::Value::array(), left_out = json::Value::object();
  for (const Group& group : groups_) {
    findings.push_back(json::Value::object({{"severity", name_of(group.severity)},
                                            {"check", group.check},
                                            {"what", group.first.what},
                                            {"which", array_of(group.subjects)},
                                            {"count", group.count},
                                            {"message", group.first.message},
                                            {"effect", group.first.effect},
                                            {"next", group.first.next}}));
  }
  for (const auto& [check, count] : left_out_) left_out.set(check, count);
  return json::Value::object(
      {{"checked", array_of(checked)}, {"findings", std::move(findings)}, {"leftOut", std::move(left_out)}});
}

std::string plain_name(std::string_view name) {
  const bool is_usual =
      name.size() <= kMostNameBytes && !name.starts_with('-') && std::ranges::all_of(name, is_plain);
  return is_usual ? std::string(name) : "UNUSUAL-NAME";
}

}  // namespace coxswain::cli::doctor
