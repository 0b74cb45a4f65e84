#include "libs/registry/request/options.h"

#include "libs/api/rules/go_numbers.h"
#include "libs/common/base/utf8.h"
#include "libs/registry/request/deadline.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {
namespace {

Offered offered_for(const Call& call) {
  const bool is_custom = call.resource != nullptr && call.resource->custom;
  // Reviews are not stored and have no printer columns, so they cannot be shown as a Table.
  return {.table = !is_review(call),
          .protobuf = !is_custom,
          .protobuf_metadata = true,
          .is_list = call.info.verb == "list"};
}

}  // namespace

bool wants_pretty(const http::Request& head) {
  if (head.has_query("pretty")) return query_bool(head, "pretty");
  const std::string_view agent = http::find_header(head.headers, "User-Agent");
  return agent.starts_with("curl") || agent.starts_with("Wget") || agent.starts_with("Mozilla/5.0");
}

api::ApiResult<void> read_options(Call& call, const http::Request& head) {
  if (const std::string_view timeout = head.query_value("timeout");
      !timeout.empty() && call.info.verb != "watch" && !is_long_running(call.info)) {
    // The message does not quote the client's input, because unauthenticated clients can reach this code.
    if (!api::go_duration(timeout).ok())
      return api::bad_request("invalid timeout specified in the request URL: use a duration such as 30s");
  }
  if (!call.info.is_resource || (call.subresource != nullptr && call.subresource->is_proxy)) return {};
  const bool is_object =
      call.subresource == nullptr || !(call.subresource->streams || call.subresource->leaves_http);
  if (is_object) {
    const std::string_view accept = http::find_header(head.headers, "Accept");
    const Offered offered = offered_for(call);
    const std::optional<Output> output = negotiate(accept, offered);
    if (!output)
      return api::not_acceptable(std::string(offered.protobuf ? kSupportedBodyTypes : kSupportedMediaTypes));
    const bool pretty = call.output.pretty;
    call.output = *output;
    call.output.pretty = pretty;
  }
  const std::string_view include = head.query_value("includeObject");
  if (call.output.shape == Output::Shape::kTable && !include.empty() && include != "Metadata" &&
      include != "Object" && include != "None")
    return api::bad_request(
        "includeObject: Invalid value: " + json::write_start(utf8_repaired(include), 256) +
        ": must be 'Metadata', 'Object', 'None', or empty");
  for (const auto& [key, value] : head.query) {
    if (key != "dryRun" || value.empty()) continue;
    call.dry_run = true;
    if (value == "All") continue;
    Causes causes;
    FieldErrors(causes).not_supported("dryRun", value, {"All"});
    return api::invalid({"meta.k8s.io", "CreateOptions"}, "", std::move(causes));
  }
  return {};
}

}  // namespace coxswain::registry
