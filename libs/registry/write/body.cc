#include "libs/registry/write/body.h"

#include "libs/common/pki/identities.h"
#include "libs/registry/documents/schema_walk.h"
#include "libs/registry/request/authorization.h"

namespace coxswain::registry {

std::size_t most_default_bytes_of_update(const Call& call) {
  constexpr std::size_t kRoomForControlPlane = 2 << 20;
  const bool has_more_room = is_administrator(call.user) || call.user.name == pki::kControllerManagerUser ||
                             call.user.name == "system:kube-scheduler";
  return kMaxDefaultBytesWithStatus + (has_more_room ? kRoomForControlPlane : 0);
}

api::ApiResult<json::Value> read_body(Call& call) {
  const http::Request& request = call.request();
  const std::optional<BodyType> type = body_type(http::find_header(request.headers, "Content-Type"));
  if (!type) return api::unsupported_media_type(std::string(kSupportedBodyTypes));
  COX_ASSIGN_OR_RETURN(const FieldValidation validation, field_validation(call));
  return decode_object(*call.resource, request.body, *type, validation, &call.warnings,
                       request.method == "PUT" ? most_default_bytes_of_update(call) : kMaxDefaultBytes);
}

api::ApiResult<json::Value> read_subresource_body(const Call& call, std::string_view type) {
  const http::Request& request = call.request();
  const std::optional<BodyType> media = body_type(http::find_header(request.headers, "Content-Type"));
  if (request.body.empty()) return json::Value::object();
  if (!media) return api::unsupported_media_type(std::string(kSupportedBodyTypes));
  COX_ASSIGN_OR_RETURN(json::Value body, decode_any(request.body, *media));
  const api::schema::Type* schema = api::schema::find_type(type);
  COX_CHECK(schema != nullptr);
  const std::string kind(type.substr(type.rfind('.') + 1));
  const std::string given = body.get_string("kind");
  if (!body.is_object() || (!given.empty() && given != kind)) {
    return api::bad_request("the body must be an object of kind " + kind + ", not " +
                            (given.empty() ? json::to_string(body.type()) : given));
  }
  std::vector<std::string> unknown;
  prune_unknown(*schema, body, unknown);
  Causes wrong;
  check_schema(*schema, body, wrong);
  if (!wrong.empty()) return api::bad_request(kind + " cannot be handled: " + wrong.front().message);
  return body;
}

api::ApiResult<FieldValidation> field_validation(const Call& call) {
  return parse_field_validation(call.request().query_value("fieldValidation"));
}

}  // namespace coxswain::registry
