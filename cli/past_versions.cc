#include "cli/past_versions.h"

#include "cli/colour.h"
#include "cli/object_format.h"
#include "cli/selection.h"
#include "cli/terminal.h"
#include "cli/text_diff.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::cli {
namespace {

// Leaves out what changes with every write, and the copy of the object that `apply` keeps.
std::string yaml_for_diff(const json::Value* version) {
  if (version == nullptr) return {};
  json::Value object = *version;
  if (json::Value* metadata = object.find("metadata")) {
    for (const char* member : {"resourceVersion", "generation"}) metadata->erase(member);
    if (json::Value* annotations = metadata->find("annotations"))
      annotations->erase("kubectl.kubernetes.io/last-applied-configuration");
  }
  return format_object(object, "yaml").value_or("");
}

}  // namespace

Result<PastTarget> parse_past_target(const std::vector<std::string>& words) {
  PastTarget target;
  std::vector<std::string> rest;
  for (const std::string& word : words) {
    if (word.size() > 1 && word[0] == '@' && target.at.empty())
      target.at = word.substr(1);
    else
      rest.push_back(word);
  }
  if (rest.size() == 1) rest = split(std::string(rest[0]), '/');
  if (rest.size() > 2 || std::ranges::any_of(rest, [](const std::string& word) {
        return word.empty() || word[0] == '@' || word.contains('/');
      }))
    return make_error(ErrorCode::kInvalidArgument,
                      "name one object and at most one time, for example deployment/web @2h");
  rest.resize(2);
  target.kind = rest[0];
  target.name = rest[1];
  return target;
}

InsightQuery query_of_target(const Session& session, const PastTarget& target) {
  return {{"kind", target.kind}, {"namespace", session.ns}, {"name", target.name}, {"at", target.at}};
}

void suggest_other_target(const Session& session, const PastTarget& target) {
  if (target.name.empty() || !stderr_is_terminal()) return;
  const auto discovery = Discovery::load(*session.api);
  if (!discovery.ok()) return;
  const auto objects = parse_targets(*discovery, session.ns, {target.kind, target.name});
  if (objects.ok() && !objects->empty()) suggest_other_object(*session.api, objects->front());
}

std::string user_of_change(const json::Value& change) {
  const std::string user = change.get_string_path({"author", "user"});
  const std::string sender = change.get_string_path({"author", "impersonator"});
  return user.empty() ? "<unknown>" : sender.empty() ? user : sender + " as " + user;
}

std::string client_of_change(const json::Value& change) {
  const std::string manager = change.get_string_path({"author", "fieldManager"});
  const std::string agent = change.get_string_path({"author", "userAgent"});
  return manager.empty() ? agent.substr(0, agent.find_first_of("/ ")) : manager;
}

std::string time_of_change(const json::Value& change) {
  return change.get_string("time").substr(0, 19) + "Z";
}

std::vector<std::string> lines_of_change(const json::Value& change) {
  const std::string type = change.get_string("type");
  if (change.get_bool("unreadable")) return {type + " (the content is unreadable)"};
  if (type != "updated") return {type};
  std::vector<std::string> lines;
  for (const json::Value& field : json::list_at(change, "fields")) {
    const auto value = [&field](const char* member) {
      const std::string text = field.get_string(member, "<none>");
      return text.size() <= 60 ? text : std::string(utf8_start(text, 57)) + "...";
    };
    if (field.get_string("path") != "metadata.generation")
      lines.push_back(field.get_string("path") + ": " + value("before") + " -> " + value("after"));
  }
  if (const std::int64_t omitted = change.get_int("omittedFields"); omitted > 0)
    lines.push_back("and " + std::to_string(omitted) + " more fields");
  if (lines.empty()) lines.emplace_back("no value (only an order, the field managers or the encryption)");
  return lines;
}

void print_history_notes(const json::Value& answer) {
  for (const json::Value& gap : json::list_at(answer, "gaps"))
    complain("Warning: this api-server has no record of the changes between " + gap.get_string("from") +
             " and " + gap.get_string("to") + ".\n");
  if (const std::int64_t restored = answer.get_int("restoredAfter"); restored > 0)
    complain("Warning: the store was restored after the revision " + std::to_string(restored) +
             ", which may have undone earlier changes.\n");
  if (const std::string problem = answer.get_string("problem"); !problem.empty())
    complain("Warning: new changes are not recorded: " + problem + "\n");
}

api::ApiResult<std::string> diff_against_past(const Session& session, const PastTarget& target) {
  COX_ASSIGN_OR_RETURN(const json::Value answer,
                       ask_insight(session, "version", query_of_target(session, target)));
  const json::Value *then = json::object_at(answer, "then"), *now = json::object_at(answer, "now");
  const std::string label = target.kind + "/" + target.name;
  if (then == nullptr && now == nullptr)
    return api::Status(404, "NotFound",
                       label + " exists neither now nor @" + target.at + ": `coxctl history " + label +
                           "` lists its versions");
  std::string after = yaml_for_diff(now);
  for (const std::string& path : json::strings_in(json::list_at(answer, "hiddenChanges")))
    after += "# The hidden value of " + printable_line(path) + " has changed.\n";
  return unified_diff(yaml_for_diff(then), after,
                      label + " @" + target.at + (then == nullptr ? " (absent)" : ""),
                      label + (now == nullptr ? " (deleted)" : " (now)"));
}

void print_diff(std::string_view diff) {
  for (const std::string& line : split(printable(diff), '\n')) {
    if (line.empty()) continue;
    const Colour colour = line[0] == '-'   ? Colour::kRed
                          : line[0] == '+' ? Colour::kGreen
                          : line[0] == '@' ? Colour::kCyan
                                           : Colour::kNone;
    put(painted(line, colour) + "\n");
  }
}

}  // namespace coxswain::cli
