// What the commands history, diff and blame share.
#pragma once

#include <string>
#include <vector>

#include "cli/insight.h"

namespace coxswain::cli {

// The words TYPE/NAME or TYPE NAME, and @WHEN. Each part may be missing.
struct PastTarget {
  std::string kind, name;
  std::string at;  // a revision, an age or a time, without the @
};
Result<PastTarget> parse_past_target(const std::vector<std::string>& words);
InsightQuery query_of_target(const Session& session, const PastTarget& target);
// After an error about a missing object, names a similar one, as `get` does.
void suggest_other_target(const Session& session, const PastTarget& target);

// "jane", "admin as jane" or "<unknown>", for a change in an answer.
std::string user_of_change(const json::Value& change);
std::string client_of_change(const json::Value& change);  // "kubectl-edit", or ""
std::string time_of_change(const json::Value& change);
std::vector<std::string> lines_of_change(const json::Value& change);  // one for each changed field

// Tells on stderr which parts of the history are missing.
void print_history_notes(const json::Value& answer);

// Returns a unified diff from the object at `target.at` to the current one, or "" if they are the same.
api::ApiResult<std::string> diff_against_past(const Session& session, const PastTarget& target);
// Writes a unified diff to stdout, with colours on a terminal.
void print_diff(std::string_view diff);

}  // namespace coxswain::cli
