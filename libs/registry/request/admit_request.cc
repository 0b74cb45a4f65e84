#include "libs/registry/request/admit_request.h"

#include <memory>
#include <utility>

#include "libs/api/meta/group_version.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/members.h"
#include "libs/registry/request/bindings.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/request/webhook_reviews.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/write/admission.h"
#include "libs/registry/write/body.h"
#include "libs/registry/write/questions.h"
#include "libs/registry/write/shown_write.h"

namespace coxswain::registry {
namespace {

namespace schema = api::schema;

bool connects(const Call& call) { return call.subresource->connects(); }

bool is_option(const schema::Field& field) { return field.name != "kind" && field.name != "apiVersion"; }

// The options of a connection, such as PodExecOptions, are parameters of its query.
json::Value options_in_query(const schema::Type& type, const Call& call) {
  json::Value out = json::Value::object();
  if (call.subresource->is_proxy) {
    const std::string& path = call.info.proxy_path;
    if (!path.empty()) out.set("path", utf8_repaired(url_decode(path).value_or(path)));
    return out;
  }
  for (const auto& [key, value] : call.request().query) {
    const schema::Field* field = type.find(key);
    if (field == nullptr || !is_option(*field)) continue;
    if (field->kind == schema::Kind::kBool) {
      // If the parameter is repeated, any of its values may take effect. So admission sees true if any is
      // true.
      if (http::is_true(value)) out.set(key, true);
    } else if (field->container != schema::Container::kList) {
      if (out.find(key) == nullptr) out.set(key, utf8_repaired(value));
    } else if (field->kind == schema::Kind::kString) {
      out[key].push_back(utf8_repaired(value));
    } else {
      for (const std::string& number : split(value, ',')) out[key].push_back(parse_int64(number).value_or(0));
    }
  }
  return out;
}

void write_options(const schema::Type& type, const json::Value& options, Call& call) {
  if (call.subresource->is_proxy) {
    std::vector<std::string> parts = split(options.get_string("path"), '/');
    for (std::string& part : parts) part = url_encode(part);
    const std::string path = join(parts, "/");
    call.info.proxy_path = path.empty() || path.front() == '/' ? path : "/" + path;
    return;
  }
  auto& query = call.exchange->mutable_request().query;
  std::erase_if(query, [&](const auto& parameter) { return type.find(parameter.first) != nullptr; });
  const auto add = [&](std::string_view key, const json::Value& value) {
    query.emplace_back(key, value.is_string() ? value.as_string() : json::write(value));
  };
  for (const schema::Field& field : type.fields) {
    const json::Value* value = options.find(field.name);
    if (value == nullptr || value->is_null() || !is_option(field)) continue;
    if (!value->is_array()) add(field.name, *value);
    for (const json::Value& item : json::list_at(options, field.name)) add(field.name, item);
  }
}

// Handlers act on the object in the URL, so admission must not see another one in the body.
api::ApiResult<void> complete_body(const Attempt& attempt, json::Value& body) {
  COX_RETURN_IF_ERROR(check_target(attempt, body));
  if (!attempt.operation.name.empty()) body["metadata"].set("name", attempt.operation.name);
  if (!attempt.operation.ns.empty()) body["metadata"].set("namespace", attempt.operation.ns);
  if (const auto set_defaults = attempt.call.subresource->default_body) set_defaults(body);
  return {};
}

void write_body(const json::Value& body, Call& call) {
  http::Request& request = call.exchange->mutable_request();
  request.body = json::write(body);
  std::erase_if(request.headers,
                [](const http::Header& header) { return iequals(header.first, "Content-Type"); });
  request.headers.emplace_back("Content-Type", "application/json");
}

struct WaitingRequest : std::enable_shared_from_this<WaitingRequest> {
  WaitingRequest(CallPtr c, Call::Handler next)
      : call(std::move(c)), go_on(next), warnings(call->warnings.size()) {}
  const CallPtr call;
  const Call::Handler go_on;
  const std::size_t warnings;  // the number of warnings before the first attempt
  Remembered remembered;
  int rounds_left = kQuestionRounds;

  void run() {
    ++remembered.attempt;
    call->warnings.resize(warnings);
    Attempt attempt(*call, remembered);
    api::ApiResult<void> outcome = admit(attempt);
    if (has_open_review(*call)) return send_open_review(call, [self = shared_from_this()] { self->run(); });
    if (outcome.ok() && attempt.questions.empty()) return go_on(call);
    if (outcome.ok()) {
      call->on_worker = true;  // nothing here would charge the time on an I/O thread to the user
      outcome = send_questions(call, remembered, rounds_left, attempt.questions,
                               [self = shared_from_this()] { self->run(); });
    }
    if (!outcome.ok()) respond_status(call, outcome.error());
  }

  api::ApiResult<void> admit(Attempt& attempt) const {
    AdmissionRequest request;
    describe_call(attempt, request);
    if (is_for_bindings(call->info)) request.alias = &bindings_entry();
    request.is_review = is_review(*call);
    if (request.is_review)
      request.body = {call->resource->group, call->resource->version, call->resource->kind};
    const schema::Type* type = type_of_body(request.body);
    if (type == nullptr) return api::internal_error("the kind of this subresource has no schema");
    json::Value object;
    if (connects(*call)) {
      object = options_in_query(*type, *call);
    } else {
      COX_ASSIGN_OR_RETURN(object, read_subresource_body(*call, type->name));
    }
    object.set("kind", request.body.kind);
    object.set("apiVersion", api::join_api_version(request.body.group, request.body.version));
    request.operation = connects(*call) ? "CONNECT" : "CREATE";
    request.ns = attempt.operation.ns = call->info.ns;
    request.name = attempt.operation.name =
        call->info.name.empty() ? object.get_string_path({"metadata", "name"}) : call->info.name;
    if (!connects(*call)) COX_RETURN_IF_ERROR(complete_body(attempt, object));
    request.dry_run = call->dry_run && !connects(*call);  // connections have no dry run
    request.object = &object;
    COX_RETURN_IF_ERROR(mutate_request(attempt, request));
    request.is_second_round = attempt.questions.empty() && request.changes > 0;
    if (request.is_second_round) COX_RETURN_IF_ERROR(mutate_request(attempt, request));
    if (attempt.questions.empty()) COX_RETURN_IF_ERROR(validate_request(attempt, request));
    if (!attempt.questions.empty() || request.changes == 0) return {};
    if (connects(*call))
      write_options(*type, request.changed, *call);
    else
      write_body(request.changed, *call);
    return {};
  }
};

}  // namespace

bool is_admitted_as_request(const Call& call) {
  const Subresource* subresource = call.subresource;
  if (subresource == nullptr) return false;
  if (subresource->body.kind.empty()) return is_review(call);
  return connects(call) || call.info.verb == "create";
}

void admit_request(const CallPtr& call, Call::Handler go_on) {
  if (!is_admitted_as_request(*call) || !has_configured_admission(*call)) return go_on(call);
  std::make_shared<WaitingRequest>(call, go_on)->run();
}

}  // namespace coxswain::registry
