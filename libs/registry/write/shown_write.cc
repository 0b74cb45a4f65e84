#include "libs/registry/write/shown_write.h"

#include <utility>

#include "libs/registry/request/credential_id.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/write/defaults.h"
#include "libs/registry/write/definition.h"
#include "libs/registry/write/delete_options.h"
#include "libs/registry/write/managers.h"

namespace coxswain::registry {
namespace {

void add_delete_options(const Call& call, json::Value& out) {
  const api::ApiResult<DeleteOptions> options = parse_delete_options(call);
  if (!options.ok()) return;  // invalid options were refused before the deletion began
  if (options->grace_period_seconds) out.set("gracePeriodSeconds", *options->grace_period_seconds);
  if (!options->propagation.empty()) out.set("propagationPolicy", options->propagation);
  if (!options->precondition_uid.empty()) out["preconditions"].set("uid", options->precondition_uid);
  if (!options->precondition_revision.empty())
    out["preconditions"].set("resourceVersion", options->precondition_revision);
}

json::Value options_of(const Call& call, const AdmissionRequest& request) {
  if (request.operation == "CONNECT") return nullptr;
  const char* kind = request.operation == "CREATE"   ? "CreateOptions"
                     : request.operation == "UPDATE" ? "UpdateOptions"
                                                     : "DeleteOptions";
  json::Value out = json::Value::object({{"kind", kind}, {"apiVersion", "meta.k8s.io/v1"}});
  if (request.dry_run) out.set("dryRun", json::Value::array({"All"}));
  if (request.operation == "DELETE") {
    add_delete_options(call, out);
    return out;
  }
  for (const char* key : {"fieldManager", "fieldValidation"}) {
    const std::string_view value = call.request().query_value(key);
    if (!value.empty() && json::is_utf8(value)) out.set(key, value);
  }
  return out;
}

bool is_presented(const Call& call) {
  return call.subresource != nullptr && call.subresource->present != nullptr;
}

// A webhook may name a new object. It cannot move any object to another namespace.
api::ApiResult<void> replace_object(Attempt& attempt, json::Value object) {
  Operation& operation = attempt.operation;
  json::Value& metadata = object["metadata"];
  const bool is_new = operation.action == Action::kCreate;
  if (is_new && attempt.call.info.name.empty()) operation.name = metadata.get_string("name");
  COX_RETURN_IF_ERROR(check_target(attempt, object));
  if (!operation.name.empty()) metadata.set("name", operation.name);
  if (attempt.resource().namespaced)
    metadata.set("namespace", operation.ns);
  else
    metadata.erase("namespace");
  operation.object = std::move(object);
  return {};
}

}  // namespace

void describe_call(Attempt& attempt, AdmissionRequest& request) {
  Call& call = attempt.call;
  std::string& id = attempt.remembered.request_id;
  if (id.empty()) id = make_uuid(call.core.random);
  request.id = id;
  request.catalogue = call.catalogue.get();
  request.entry = call.catalogue->find(call.resource->group, call.resource->version, call.resource->plural);
  request.subresource = call.info.subresource;
  if (call.subresource != nullptr) {
    const Subresource::Body& body = call.subresource->body;
    request.body = {body.group, body.version, body.kind};
  }
  request.user = &call.user;
  request.shown_user = [&call] { return user_with_credential_id(call); };
  request.options = [&call, &request] { return options_of(call, request); };
}

ShownWrite::ShownWrite(Attempt& attempt, bool is_mutating) : attempt_(attempt) {
  const Operation& operation = attempt.operation;
  describe_call(attempt, request_);
  request_.operation = operation.action == Action::kCreate   ? "CREATE"
                       : operation.action == Action::kUpdate ? "UPDATE"
                                                             : "DELETE";
  request_.dry_run = operation.dry_run;
  // Plugins see the grace period that applies, also if the client has named none.
  if (operation.action == Action::kDelete && attempt.strategy().grace_period_seconds != nullptr) {
    request_.options = [given = std::move(request_.options), &operation] {
      json::Value options = given();
      if (const json::Value* seconds = operation.object.find_path({"metadata", "deletionGracePeriodSeconds"}))
        options.set("gracePeriodSeconds", *seconds);
      return options;
    };
  }
  request_.is_new = is_mutating && operation.action == Action::kCreate;
  request_.convert = [&attempt](const CatalogueEntry& to, json::Value object) {
    return convert_for_admission(attempt, to, std::move(object));
  };
  request_.old = operation.old;
  if (!is_presented(attempt.call)) request_.old_managers = attempt.managers.stored;
  if (operation.old != nullptr && is_presented(attempt.call)) {
    presented_old_ = attempt.call.subresource->present(attempt.resource(), *operation.old);
    request_.old = &presented_old_;
  }
  show_object();
}

void ShownWrite::show_object() {
  const Operation& operation = attempt_.operation;
  const std::string& suffix = attempt_.remembered.name_suffix;
  const bool is_generated = request_.is_new && !suffix.empty() && operation.name.ends_with(suffix);
  request_.generated_name = is_generated ? operation.name : "";
  request_.name = is_generated ? "" : operation.name;
  const bool is_namespace = operation.group.empty() && operation.resource == "namespaces";
  request_.ns = is_namespace ? request_.name : operation.ns;
  if (operation.action == Action::kDelete) return;
  request_.object = &operation.object;
  if (!is_presented(attempt_.call)) {
    request_.managers = managed_fields(attempt_);
    return;
  }
  presented_ = attempt_.call.subresource->present(attempt_.resource(), operation.object);
  request_.object = &presented_;
}

api::ApiResult<void> ShownWrite::take_changes() {
  // A write with Rules::kOwn has validated only its own changes. Nothing would validate the changes of a
  // plugin.
  if (attempt_.rules == Rules::kOwn) return {};
  if (!is_presented(attempt_.call)) {
    COX_RETURN_IF_ERROR(replace_object(attempt_, request_.changed));
    if (request_.changed_managers) {
      attempt_.managers.list = request_.changed_managers;
      attempt_.managers.changed = managed_fields(attempt_) != attempt_.managers.stored;
    }
  } else if (const auto take_over = attempt_.call.subresource->take_over) {
    take_over(attempt_.resource(), request_.changed, attempt_.operation.object);
  }
  return set_defaults_again(attempt_);
}

void ShownWrite::show_again() {
  const json::Value before = object_as(request_, *request_.entry);
  show_object();
  if (before == object_as(request_, *request_.entry)) return;
  ++request_.changes;
  request_.converted.clear();
}

}  // namespace coxswain::registry
