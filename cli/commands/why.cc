#include <cctype>

#include "cli/colour.h"
#include "cli/command.h"
#include "cli/insight.h"
#include "cli/json_text.h"
#include "cli/selection.h"
#include "cli/terminal.h"
#include "libs/common/base/shell_word.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::cli {
namespace {

struct WhyOptions {
  std::vector<std::string> target;
  std::string output;
};

// The flags that make a pasted command reach the cluster that was asked.
std::string cluster_flags(const GlobalOptions& global) {
  std::string flags;
  for (const auto& [flag, value] : {std::pair(" --kubeconfig ", &global.kubeconfig),
                                    {" --context ", &global.context},
                                    {" --cluster ", &global.cluster},
                                    {" --server ", &global.server},
                                    {" --user ", &global.user}}) {
    if (!value->empty()) flags += flag + shell_word(*value);
  }
  return flags;
}

// Adds the flags to each call in a suggested line. Returns "" unless a shell would run nothing but coxctl.
std::string pasteable(std::string_view line, const std::string& flags) {
  constexpr std::string_view kStart = "coxctl ", kNext = " && coxctl ";
  if (!line.starts_with(kStart) || printable_line(line) != line) return "";
  std::string out = "coxctl" + flags + " ";
  bool is_quoted = false;
  for (line.remove_prefix(kStart.size()); !line.empty();) {
    const char c = line[0];
    if (!is_quoted && line.starts_with(kNext)) {
      out += " && coxctl" + flags + " ";
      line.remove_prefix(kNext.size());
      continue;
    }
    const bool is_escape = !is_quoted && (line.starts_with("\\'") || line.starts_with("\\\\"));
    const bool is_plain =
        std::isalnum(static_cast<unsigned char>(c)) != 0 || std::string_view("' -_./=:,@").contains(c);
    if (is_quoted ? c == '\\' : !is_plain && !is_escape) return "";
    if (c == '\'') is_quoted = !is_quoted;
    out += line.substr(0, is_escape ? 2 : 1);
    line.remove_prefix(is_escape ? 2 : 1);
  }
  return is_quoted ? "" : out;
}

// A termination message may have several lines. Each gets the margin, so that none can pass for a command.
std::string with_margin(const std::string& text, const std::string& first, const std::string& further) {
  std::string out;
  for (const std::string& line : split(text, '\n'))
    out += (out.empty() ? first : further) + printable_line(line) + "\n";
  return out;
}

// Returns the end of a failed container's log, or "". The answer is useful without it, so errors are ignored.
std::string last_output(client::ApiClient& api, const json::Value& finding) {
  constexpr std::size_t kLines = 5, kMostLineBytes = 300;
  constexpr std::int64_t kTimeoutMs = 1'000;
  const std::string ns = finding.get_string_path({"object", "namespace"}),
                    pod = finding.get_string_path({"object", "name"});
  if (!is_object_name(ns) || !is_object_name(pod)) return "";
  const json::Value& log = *finding.find("log");
  std::vector<std::string> lines;
  static_cast<void>(api.stream_lines("/api/v1/namespaces/" + url_encode(ns) + "/pods/" + url_encode(pod) +
                                         "/log?limitBytes=65536&tailLines=" + std::to_string(kLines) +
                                         "&container=" + url_encode(log.get_string("container")) +
                                         (log.get_bool("previous") ? "&previous=true" : ""),
                                     "*/*", kTimeoutMs,
                                     [&lines](std::string_view line) {
                                       lines.push_back(utf8_repaired(line.substr(0, kMostLineBytes)));
                                       return lines.size() < kLines;
                                     },
                                     {}));
  return join(lines, "\n");
}

std::string card_of(const json::Value& finding, const std::string& output, const std::string& ns,
                    const std::string& flags) {
  const std::string severity = finding.get_string("severity"),
                    home = finding.get_string_path({"object", "namespace"});
  const json::Value* object = json::object_at(finding, "object");
  std::string subject = object == nullptr ? "" : label_of_reference(*object);
  if (!home.empty() && home != ns) subject += " in " + home;
  if (finding.get_int("count") > 1)
    subject += " and " + std::to_string(finding.get_int("count") - 1) + " more";
  const std::string word = finding.get_bool("effect") ? "Effect"
                           : severity == "error"      ? "Cause"
                           : severity == "warning"    ? "Warning"
                                                      : "Note";
  std::string out = "\n" +
                    painted(word + ":", word == "Cause"  ? Colour::kRed
                                        : word == "Note" ? Colour::kCyan
                                                         : Colour::kYellow) +
                    " " + painted(printable_line(finding.get_string("cause")), Colour::kBold) + "\n  " +
                    painted(printable_line(subject), Colour::kFaint) + "\n";
  for (const std::string& fact : json::strings_in(json::list_at(finding, "evidence")))
    out += with_margin(fact, "  - ", "    | ");
  if (!output.empty()) out += with_margin("Its log ends with:\n" + output, "  - ", "    | ");
  for (const json::Value& group : json::list_at(finding, "nodes")) {
    const std::vector<std::string> names = json::strings_in(json::list_at(group, "names"));
    const std::int64_t count = group.get_int("count");
    out +=
        "  - " +
        printable_line(
            group.get_string("plugin") + " refuses " + join(names, ", ") +
            (count > std::ssize(names) ? " and " + std::to_string(count - std::ssize(names)) + " more" : "") +
            ": " + group.get_string("reason")) +
        "\n";
  }
  for (const json::Value& step : json::list_at(finding, "next")) {
    out += "  > " + printable_line(step.get_string("text")) + "\n";
    if (const std::string line = pasteable(step.get_string("command"), flags); !line.empty())
      out += "      " + painted(line, Colour::kGreen) + "\n";
  }
  return out;
}

// As in `get`, a mistyped name or a wrong namespace gets a suggestion.
int fail_with_hint(const Session& session, const std::string& type, const std::string& name,
                   const api::Status& status) {
  if (status.code != 404 || name.empty()) return fail(status);
  const Discovery discovery = Discovery::on_demand(session.api);
  const ServedKind* kind = discovery.find(type);
  if (kind == nullptr) return fail(status);
  return fail_about(*session.api, {kind, kind->namespaced ? session.ns : "", name, ""}, status);
}

int run_why(const GlobalOptions& global, const WhyOptions& options) {
  std::vector<std::string> words =
      options.target.size() == 1 ? split(options.target[0], '/') : options.target;
  if (!words.empty() && (words.size() != 2 || words[0].empty() || words[1].empty()))
    return fail_usage("name one object, for example deployment/web, or none to examine the whole namespace");
  if (!words.empty() && global.all_namespaces)
    return fail_usage("-A examines the whole cluster: leave out either -A or the object");
  words.resize(2);
  const Result<Session> session = connect(global);
  if (!session.ok()) return fail(session.error());
  const std::string ns = global.all_namespaces ? "" : session->ns;
  const auto answer =
      ask_insight(*session, "why", {{"kind", words[0]}, {"name", words[1]}, {"namespace", ns}});
  if (!answer.ok()) return fail_with_hint(*session, words[0], words[1], answer.error());
  if (options.output == "json") {
    put(pretty_json(*answer) + "\n");
    return 0;
  }
  std::string out = painted(printable_line(answer->get_string("summary")),
                            answer->get_string("status") == "Healthy" ? Colour::kGreen : Colour::kBold) +
                    "\n";
  int logs_left = 3;
  for (const json::Value& finding : json::list_at(*answer, "findings")) {
    const bool shows_log = json::object_at(finding, "log") != nullptr && logs_left-- > 0;
    out += card_of(finding, shows_log ? last_output(*session->api, finding) : "", ns, cluster_flags(global));
  }
  const std::vector<std::string> notes = json::strings_in(json::list_at(*answer, "notes"));
  if (!notes.empty()) out += "\n";
  for (const std::string& note : notes) out += painted(printable_line(note), Colour::kFaint) + "\n";
  put(out);
  return 0;
}

}  // namespace

Command why_command() {
  auto o = std::make_shared<WhyOptions>();
  return {.name = "why",
          .summary = "Explain why something is pending, failing, unreachable or stuck, and what to do next",
          .examples =
              "Examples:\n  coxctl why deployment/web\n  coxctl why service shop -n shop\n"
              "  coxctl why                 # everything that is wrong in the namespace\n"
              "  coxctl why -A              # ... and in the whole cluster, including its nodes and webhooks",
          .arguments = {{"target", &o->target, "TYPE/NAME or TYPE NAME", {.offer = Offer::kObjects}},
                        {"-o,--output", &o->output, "Print the answer for programs", {.one_of = {"json"}}},
                        colour_argument()},
          .run = [o](const GlobalOptions& global) { return run_why(global, *o); },
          .all_namespaces = true};
}

}  // namespace coxswain::cli
