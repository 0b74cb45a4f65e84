#include "libs/registry/write/delete_options.h"

#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/registry/documents/schema_walk.h"
#include "libs/registry/validation/field_errors.h"
#include "libs/registry/write/body.h"

namespace coxswain::registry {
namespace {

api::Status invalid_options(Causes causes) {
  return api::invalid({"meta.k8s.io", "DeleteOptions"}, "", std::move(causes));
}

api::Status invalid_propagation(const std::string& value, const std::string& why) {
  Causes causes;
  FieldErrors(causes).invalid("propagationPolicy", value, why);
  return invalid_options(std::move(causes));
}

// orphanDependents is the older form of propagationPolicy.
api::ApiResult<void> set_orphan_dependents(bool orphan, DeleteOptions& options) {
  if (!options.propagation.empty())
    return invalid_propagation(options.propagation,
                               "orphanDependents and deletionPropagation cannot be both set");
  options.propagation = orphan ? "Orphan" : "Background";
  options.reports_pending = !orphan;
  return {};
}

api::ApiResult<void> check_options(DeleteOptions& options) {
  if (options.grace_period_seconds && *options.grace_period_seconds < 0) {
    // Kubernetes treats a negative period as one second.
    options.grace_period_seconds = 1;
  }
  if (!options.propagation.empty() && options.propagation != "Orphan" &&
      options.propagation != "Background" && options.propagation != "Foreground") {
    return invalid_propagation(options.propagation,
                               "must be one of \"Background\", \"Foreground\", \"Orphan\"");
  }
  return {};
}

api::ApiResult<void> read_options_body(const Call& call, DeleteOptions& options) {
  if (trim(call.request().body) == "null") return {};  // from a client that encodes absent options
  COX_ASSIGN_OR_RETURN(const json::Value body,
                       read_subresource_body(call, "io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions"));
  return read_delete_options(body, options);
}

}  // namespace

api::ApiResult<void> read_delete_options(const json::Value& body, DeleteOptions& options) {
  static const api::schema::Type* const type =
      api::schema::find_type("io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions");
  COX_CHECK(type != nullptr);
  Causes wrong;
  check_schema(*type, body, wrong);
  if (!wrong.empty())
    return api::bad_request("DeleteOptions: " + wrong.front().field + ": " + wrong.front().message);
  if (const json::Value* grace = body.find("gracePeriodSeconds"); grace != nullptr && !grace->is_null())
    options.grace_period_seconds = grace->as_int();
  options.propagation = body.get_string("propagationPolicy");
  const json::Value* orphan = body.find("orphanDependents");
  if (orphan != nullptr && orphan->is_bool())
    COX_RETURN_IF_ERROR(set_orphan_dependents(orphan->as_bool(), options));
  COX_RETURN_IF_ERROR(check_options(options));
  options.precondition_uid = body.get_string_path({"preconditions", "uid"});
  options.precondition_revision = body.get_string_path({"preconditions", "resourceVersion"});
  for (const json::Value& item : json::list_at(body, "dryRun")) {
    if (!(item == json::Value("All"))) {
      Causes causes;
      FieldErrors(causes).not_supported("dryRun", item.as_string(), {"All"});
      return invalid_options(std::move(causes));
    }
    options.dry_run = true;
  }
  return {};
}

api::ApiResult<DeleteOptions> parse_delete_options(const Call& call) {
  DeleteOptions options;
  COX_RETURN_IF_ERROR(read_options_body(call, options));
  const http::Request& request = call.request();
  if (const std::string_view grace = request.query_value("gracePeriodSeconds");
      !grace.empty() && !options.grace_period_seconds) {
    const std::optional<std::int64_t> parsed = parse_int64(grace);
    if (!parsed) return api::bad_request("gracePeriodSeconds must be an integer");
    options.grace_period_seconds = *parsed;
  }
  if (options.propagation.empty()) {
    options.propagation = request.query_value("propagationPolicy");
    if (request.has_query("orphanDependents"))
      COX_RETURN_IF_ERROR(set_orphan_dependents(query_bool(request, "orphanDependents"), options));
  }
  COX_RETURN_IF_ERROR(check_options(options));
  options.dry_run = options.dry_run || call.dry_run;
  return options;
}

}  // namespace coxswain::registry
