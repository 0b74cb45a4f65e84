#include "libs/registry/request/respond.h"

#include "libs/api/yaml/yaml.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/documents/table.h"
#include "libs/registry/read/computed_objects.h"
#include "libs/registry/request/conversion.h"
#include "libs/registry/request/shown_object.h"
#include "libs/registry/subresources/subresource.h"

namespace coxswain::registry {
namespace {

http::Response empty_response(int code, BodyType type) {
  http::Response response;
  response.status = code;
  response.headers.reserve(2);  // exit.cc adds Audit-Id
  response.headers.emplace_back("Content-Type", content_type_of(type));
  return response;
}

http::Response make_response(int code, BodyType type, http::Chunk body) {
  http::Response response = empty_response(code, type);
  response.body.push_back(std::move(body));
  return response;
}

// Clients choose their decoder by the Content-Type, so a value without a protobuf message is sent as JSON.
http::Response make_response(int code, const Output& output, const json::Value& value) {
  if (output.type == BodyType::kYaml)
    return make_response(code, output.type, http::Chunk::of(yaml::write(value)));
  if (output.type == BodyType::kProtobuf) {
    const api::protobuf::Encoder encoder(value.get_string("apiVersion"), value.get_string("kind"));
    if (encoder.knows_kind())
      return make_response(code, output.type, http::Chunk::of(encoder.object(json::write(value))));
  }
  std::string text = output.pretty ? json::write_pretty(value) : json::write(value);
  text += '\n';
  return make_response(code, BodyType::kJson, http::Chunk::of(std::move(text)));
}

http::Response make_response(const Call& call, const api::Status& status) {
  http::Response response = make_response(status.code, call.output, status.to_json());
  if (status.retry_after_seconds > 0)
    response.headers.emplace_back("Retry-After", std::to_string(status.retry_after_seconds));
  return response;
}

// The function that converts an object for the response; null: the object itself.
auto view_of(const Call& call) { return call.subresource == nullptr ? nullptr : call.subresource->present; }

}  // namespace

void respond_json(const CallPtr& call, int code, const json::Value& value) {
  respond_raw(call, make_response(code, call->output, value));
}

void respond_text(const CallPtr& call, int code, std::string text, std::string_view type) {
  http::Response response;
  response.status = code;
  response.headers.emplace_back("Content-Type", std::string(type));
  response.headers.emplace_back("X-Content-Type-Options", "nosniff");
  response.body.push_back(http::Chunk::of(std::move(text)));
  respond_raw(call, std::move(response));
}

http::Response response_of(const Call& call, const api::Status& status) {
  return refusal_of(call, make_response(call, status));
}

void respond_status(const CallPtr& call, const api::Status& status) {
  respond_raw(call, make_response(*call, status));
}

void respond_success(const CallPtr& call, const std::string& uid) {
  json::Value details = json::Value::object({{"name", call->info.name}});
  if (!call->info.group.empty()) details.set("group", call->info.group);
  details.set("kind", call->info.resource);
  if (!uid.empty()) details.set("uid", uid);
  respond_json(call, 200,
               json::Value::object({{"kind", "Status"},
                                    {"apiVersion", "v1"},
                                    {"metadata", json::Value::object()},
                                    {"status", "Success"},
                                    {"details", std::move(details)}}));
}

void respond_created(const CallPtr& call) {
  respond_json(call, 201,
               json::Value::object({{"kind", "Status"},
                                    {"apiVersion", "v1"},
                                    {"metadata", json::Value::object()},
                                    {"status", "Success"},
                                    {"code", 201}}));
}

bool answers_stored_bytes(const Call& call) {
  const CustomKind* kind = custom_kind(*call.resource);
  if (kind != nullptr && kind != &kind->definition.storage_version()) return false;
  return call.output.shape == Output::Shape::kFull && call.output.is_compact_json() &&
         call.strategy->from_storage == nullptr && view_of(call) == nullptr;
}

bool answers_from_text(const Call& call) {
  const Output& output = call.output;
  if (call.strategy->from_storage != nullptr || view_of(call) != nullptr) return false;
  return output.type == BodyType::kProtobuf ||
         (output.shape == Output::Shape::kPartial && output.is_compact_json() && !output.is_beta);
}

api::protobuf::Encoder encoder_of(const Call& call) {
  if (call.output.shape == Output::Shape::kPartial)
    return {meta_api_version(call.output.is_beta), "PartialObjectMetadata"};
  return {api_version(*call.resource), call.resource->kind};
}

void respond_entry(const CallPtr& call, int code, const store::EntryPtr& entry) {
  if (answers_stored_bytes(*call) && is_served_as_stored(*call->resource, *call->strategy, *entry)) {
    http::Response response = empty_response(code, BodyType::kJson);
    append_shown(call->output, {entry, entry->value}, 0, response.body);
    return respond_raw(call, std::move(response));
  }
  if (answers_from_text(*call)) {
    const BodyType type = call->output.type;
    std::string buffer;
    std::string body = type == BodyType::kProtobuf
                           ? encoder_of(*call).object(shown_text(call->output, entry->value, buffer))
                           : shown_metadata(call->output, entry->value) + "\n";
    return respond_raw(call, make_response(code, type, http::Chunk::of(std::move(body))));
  }
  if (needs_conversion(*call, *entry)) {
    return convert_entries(
        call, {entry}, [call, code](api::ApiResult<std::vector<store::EntryPtr>> converted) {
          if (converted.ok()) return respond_entry(call, code, converted->front());
          // A completed write must not be answered with 429, because the client would retry and so write
          // twice.
          if (converted.error().code != 429 || call->request().method == "GET" || call->dry_run)
            return respond_status(call, converted.error());
          respond_status(
              call, api::internal_error("the write succeeded, but its response could not be converted: " +
                                        converted.error().message));
        });
  }
  api::ApiResult<json::Value> object = decode_shown(call->output, entry->value);
  if (!object.ok()) return respond_status(call, object.error());
  respond_object(call, code, served_form(*call->resource, *call->strategy, *entry, std::move(*object)));
}

void respond_object(const CallPtr& call, int code, const json::Value& object) {
  if (const auto present = view_of(*call)) {
    json::Value view = present(*call->resource, object);
    if (call->output.shape == Output::Shape::kFull) return respond_json(call, code, view);
    api::schema::Resource kind;
    kind.columns = call->subresource->columns;
    return respond_computed(call, {kind, Strategy(), ""}, std::move(view));
  }
  switch (call->output.shape) {
    case Output::Shape::kFull:
      respond_json(call, code, object);
      return;
    case Output::Shape::kPartial:
      respond_json(call, code, partial_metadata(object, call->output.is_beta));
      return;
    case Output::Shape::kTable: {
      const std::string revision = object.get_string_path({"metadata", "resourceVersion"});
      json::Value table = table_head(*call->resource, revision, call->output.is_beta);
      table["rows"].push_back(table_row(*call->resource, *call->strategy, object,
                                        call->request().query_value("includeObject"), call->now_unix_ms,
                                        call->output.is_beta));
      respond_json(call, code, table);
      return;
    }
  }
}

api::Status status_of_store_error(const Error& error) {
  switch (error.code) {
    case ErrorCode::kCompacted:
      return api::expired("The resourceVersion for the provided list is too old.");
    case ErrorCode::kOutOfRange:
      return api::timeout("Too large resource version: " + error.message, 1);
    case ErrorCode::kResourceExhausted:
      // The message says which limit was reached: a full queue is temporary, but a full disk needs an
      // operator.
      if (error.message.rfind("too many writes", 0) == 0) return api::too_many_requests(error.message, 1);
      return api::insufficient_storage(error.message);
    case ErrorCode::kDeadlineExceeded:
      // The outcome of the write is unknown. There is no Retry-After, because clients would repeat the write
      // automatically.
      return api::timeout(error.message);
    case ErrorCode::kInvalidArgument:
      return api::request_too_large(error.message);
    case ErrorCode::kUnavailable:  // the request had no effect
      return api::service_unavailable(error.message, 1);
    case ErrorCode::kCancelled:
      return api::service_unavailable(error.message);
    default:
      return api::internal_error(error.message);
  }
}

api::Status status_of_read_error(const Error& error, const api::GroupResource& resource,
                                 const std::string& name) {
  return error.code == ErrorCode::kNotFound ? api::not_found(resource, name) : status_of_store_error(error);
}

}  // namespace coxswain::registry
