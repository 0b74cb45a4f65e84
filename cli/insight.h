// What the commands for the endpoints below /insight/v1 share (docs/insight.md).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/session.h"

namespace coxswain::cli {

using InsightQuery = std::vector<std::pair<std::string_view, std::string>>;  // empty values are left out

// Returns nothing if the cluster is Coxswain, or does not tell its version.
std::optional<std::string> version_of_other_kubernetes(const Session& session);

// Sends GET, or POST if there is a body. If the cluster is not Coxswain, the error says so.
api::ApiResult<json::Value> ask_insight(const Session& session, std::string_view endpoint,
                                        const InsightQuery& query, const std::string& body = {});

// Tells on stderr which kinds were not searched, and whether the answer was cut.
void print_insight_notes(const json::Value& answer, std::string_view if_cut);

// "deployment.apps/web" for an object that an answer names.
std::string label_of_reference(const json::Value& reference);

}  // namespace coxswain::cli
