#include "libs/registry/read/list_options.h"

#include <algorithm>

#include "libs/api/rules/selector.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/json.h"
#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {
namespace {

void validate_match(const http::Request& request, bool is_watch, FieldErrors& errors) {
  constexpr const char* kField = "resourceVersionMatch";
  const std::string match(request.query_value(kField));
  const std::string_view revision = request.query_value("resourceVersion");
  const bool initial_events = request.has_query("sendInitialEvents");
  if (is_watch && initial_events && match != "NotOlderThan")
    errors.forbidden(kField, "sendInitialEvents requires setting resourceVersionMatch to NotOlderThan");
  if (!is_watch && initial_events)
    errors.forbidden("sendInitialEvents", "sendInitialEvents is forbidden for list");
  if (match.empty()) return;
  if (is_watch && !initial_events)
    errors.forbidden(kField,
                     "resourceVersionMatch is forbidden for watch unless sendInitialEvents is provided");
  if (!is_watch && revision.empty())
    errors.forbidden(kField, "resourceVersionMatch is forbidden unless resourceVersion is provided");
  if (!request.query_value("continue").empty())
    errors.forbidden(kField, "resourceVersionMatch is forbidden when continue is provided");
  if (is_watch && match != "NotOlderThan")
    errors.not_supported(kField, match, {"NotOlderThan"});
  else if (match != "Exact" && match != "NotOlderThan")
    errors.not_supported(kField, match, {"Exact", "NotOlderThan", ""});
  else if (match == "Exact" && parse_int64(revision) == 0)
    errors.forbidden(kField, "resourceVersionMatch \"exact\" is forbidden for resourceVersion \"0\"");
}

api::ApiResult<void> parse_continue(std::string_view token, ListOptions& options) {
  const auto bad = [] {
    return api::bad_request("continue key is not valid: the token was not issued by this server");
  };
  const std::optional<std::string> text = base64url_decode(token);
  if (!text) return bad();
  const Result<json::Value> value = json::parse(*text);
  if (!value.ok() || !value->is_object()) return bad();
  const json::Value* revision = value->find("rv");
  const json::Value* start = value->find("start");
  if (revision == nullptr || revision->type() != json::Type::kInt || start == nullptr ||
      !start->is_string() || value->get_string("v") != "meta.k8s.io/v1" ||
      start->as_string().rfind("/registry/", 0) != 0) {
    return bad();
  }
  options.continued = true;
  options.continue_revision = revision->as_int() < 0 ? 0 : revision->as_int();
  options.continue_after = start->as_string();
  return {};
}

}  // namespace

api::ApiResult<ListOptions> parse_list_options(const http::Request& request, bool is_watch) {
  api::StatusCauses causes;
  FieldErrors errors(causes);
  validate_match(request, is_watch, errors);
  if (!causes.empty()) return api::invalid({"meta.k8s.io", "ListOptions"}, "", std::move(causes));
  ListOptions options;
  options.exact = request.query_value("resourceVersionMatch") == "Exact";
  const std::string_view revision = request.query_value("resourceVersion");
  if (!revision.empty()) {
    const std::optional<std::int64_t> parsed = parse_int64(revision);
    if (!parsed || *parsed < 0)
      return api::bad_request("invalid resource version: resourceVersion: Invalid value: " +
                              json::write(utf8_repaired(revision.substr(0, 64))) +
                              ": must be a resource version of this server, or 0");
    options.revision = *parsed;
    options.revision_set = true;
  }
  if (const std::string_view seconds = request.query_value("timeoutSeconds");
      !seconds.empty() && !parse_int64(seconds))
    return api::bad_request("timeoutSeconds must be an integer");
  if (const std::string_view limit = request.query_value("limit"); !limit.empty()) {
    const std::optional<std::int64_t> parsed = parse_int64(limit);
    if (!parsed) return api::bad_request("limit must be an integer");
    options.limit = static_cast<std::size_t>(std::max<std::int64_t>(*parsed, 0));
  }
  // With a limit and a resourceVersion, resourceVersionMatch defaults to Exact.
  if (!is_watch && options.limit != 0 && options.revision != 0 &&
      request.query_value("resourceVersionMatch").empty()) {
    options.exact = true;
  }
  if (const std::string_view token = request.query_value("continue"); !token.empty() && !is_watch) {
    if (options.revision_set && options.revision != 0) {
      return api::bad_request("specifying resource version is not allowed when using continue");
    }
    COX_RETURN_IF_ERROR(parse_continue(token, options));
  }
  return options;
}

std::string make_continue_token(store::Revision revision, std::string_view after_key) {
  return base64url_encode(
      json::write(json::Value::object({{"v", "meta.k8s.io/v1"}, {"rv", revision}, {"start", after_key}})));
}

bool selects_by_key(const http::Request& request, std::string_view ns, std::string_view name) {
  if (!request.query_value("labelSelector").empty()) return false;
  const Result<std::vector<api::FieldTerm>> terms =
      api::parse_field_selector(request.query_value("fieldSelector"));
  return terms.ok() && std::all_of(terms->begin(), terms->end(), [&](const api::FieldTerm& term) {
           if (term.field == "metadata.name") return (term.value == name) == term.equals;
           return term.field == "metadata.namespace" && (term.value == ns) == term.equals;
         });
}

}  // namespace coxswain::registry
