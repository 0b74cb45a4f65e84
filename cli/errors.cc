#include "cli/errors.h"

#include <set>

#include "cli/connection/protection.h"
#include "libs/client/api_client.h"

namespace coxswain::cli {
namespace {

std::string invalid_text(const api::Status& status) {
  const bool is_named = !status.kind.empty() || !status.name.empty();
  std::string text =
      is_named ? "The " + status.kind + " \"" + status.name + "\" is invalid" : "The request is invalid";
  std::set<std::string> seen;
  std::string list;
  for (const api::StatusCause& cause : status.causes) {
    const std::string line = cause.field + ": " + cause.message + "\n";
    if (seen.insert(line).second) list += "* " + line;
  }
  if (seen.empty()) return text + (is_named || status.message.empty() ? "" : ": " + status.message) + "\n";
  return text + ": " + (seen.size() == 1 ? *seen.begin() : "\n" + list);
}

}  // namespace

api::Status own_error(std::string message) { return {0, "", std::move(message)}; }

std::string error_text(const api::Status& status) {
  if (status.code == 0 || client::is_connection_error(status) || status.reason == kProtectedContextReason)
    return "error: " + status.message + "\n";
  if (status.reason == "Invalid") return invalid_text(status);
  if (status.reason == "Unauthorized")
    return "error: You must be logged in to the server (" + status.message + ")\n";
  return "Error from server" + (status.reason.empty() ? "" : " (" + status.reason + ")") + ": " +
         status.message + "\n";
}

api::Status with_source(api::Status status, const std::string& doing, const std::string& source) {
  if (!source.empty()) status.message = "error when " + doing + " \"" + source + "\": " + status.message;
  return status;
}

}  // namespace coxswain::cli
