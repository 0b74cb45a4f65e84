#include "libs/registry/write/managers.h"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "libs/api/apply/managed_fields.h"
#include "libs/api/apply/other_versions.h"
#include "libs/common/base/utf8.h"
#include "libs/registry/authorization/node_access.h"
#include "libs/registry/custom/apply_schema.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/subresources/subresource.h"
#include "libs/registry/validation/field_errors.h"
#include "libs/registry/write/definition.h"

namespace coxswain::registry {
namespace {

using api::apply::kMaxManagerBytes;

bool is_control(char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; }

std::string manager_of(const Call& call) {
  const http::Request& request = call.request();
  // Under the name of another manager, a node could give up that manager's claim to its taints.
  if (node_of(call.user) && call.info.resource == "nodes") return "kubelet";
  std::string_view name = request.query_value("fieldManager");
  if (name.empty() && call.from_inside) return "kube-apiserver";
  if (name.empty()) {
    name = http::find_header(request.headers, "User-Agent");
    name = name.substr(0, std::min(name.find('/'), 2 * kMaxManagerBytes));
  }
  std::string text = json::is_utf8(name) ? std::string(name) : utf8_repaired(name);
  std::erase_if(text, is_control);
  text.resize(utf8_start(text, kMaxManagerBytes).size());
  return text;
}

void check_manager(std::string_view name, FieldErrors& errors) {
  if (name.size() > kMaxManagerBytes) return errors.too_long("fieldManager", kMaxManagerBytes);
  for (std::size_t i = 0; i < name.size(); ++i) {
    if (!is_control(name[i])) continue;
    char why[64];
    std::snprintf(why, sizeof why, "invalid character U+%04X (at position %zu)",
                  static_cast<unsigned>(name[i]), i);
    errors.invalid("fieldManager", utf8_repaired(name), why);
  }
}

api::apply::OtherVersions versions_of(Attempt& attempt, const Definition& definition) {
  const auto schema_of = [&definition](std::string_view version) -> std::optional<api::apply::KindSchema> {
    const CustomKind* kind = definition.find_version(version);
    if (kind == nullptr) return std::nullopt;
    return custom::apply_schema(kind->schema());
  };
  const auto convert = [&attempt, &definition](const json::Value& object, std::string_view version) {
    return convert_for_manager(attempt, *definition.find_version(version), object);
  };
  return {schema_of, convert};
}

// Describes the field manager of a request, and owns the strings that the description refers to.
class RequestWriter {
 public:
  explicit RequestWriter(Attempt& attempt)
      : manager_(manager_of(attempt.call)),
        version_(api_version(attempt.resource())),
        time_(format_rfc3339(attempt.call.now_unix_ms)) {
    const Subresource* subresource = attempt.call.subresource;
    const auto& names = attempt.resource().subresources;
    writer_ = {.manager = manager_,
               .api_version = version_,
               .subresource = attempt.operation.subresource,
               .time = time_,
               .without_status = attempt.rules != Rules::kStatus && std::ranges::contains(names, "status"),
               .only = subresource == nullptr ? std::string_view() : subresource->writes,
               .renamed = attempt.strategy().renamed_fields};
    if (attempt.rules == Rules::kStatus && attempt.status_keeps_metadata())
      writer_.only = R"({"f:status":{}})";
    if (const CustomKind* kind = custom_kind(attempt.resource());
        kind != nullptr && !kind->definition.webhook.is_null())
      writer_.other_versions = &versions_.emplace(versions_of(attempt, kind->definition));
  }
  RequestWriter(const RequestWriter&) = delete;
  const api::apply::Writer& get() const { return writer_; }

 private:
  const std::string manager_, version_, time_;
  std::optional<api::apply::OtherVersions> versions_;
  api::apply::Writer writer_;
};

void keep(Attempt& attempt, api::apply::ManagedFields result) {
  attempt.managers.list = std::move(result.text);
  attempt.managers.changed |= result.owners_changed;
  attempt.managers.recorded = true;
}

}  // namespace

api::apply::KindSchema schema_for_apply(const Call& call) {
  if (const CustomKind* kind = custom_kind(*call.resource)) return custom::apply_schema(kind->schema());
  return *call.resource->type;
}

std::string_view managed_fields(const Attempt& attempt) {
  return attempt.managers.list ? std::string_view(*attempt.managers.list) : attempt.managers.stored;
}

api::ApiResult<void> take_managed_fields(Attempt& attempt) {
  Causes causes;
  FieldErrors errors(causes);
  check_manager(attempt.call.request().query_value("fieldManager"), errors);
  if (!causes.empty()) {
    const char* options = attempt.call.info.verb == "create" ? "CreateOptions" : "UpdateOptions";
    return api::invalid({"meta.k8s.io", options}, "", std::move(causes));
  }
  json::Value* metadata = attempt.operation.object.find("metadata");
  const json::Value* given = metadata == nullptr ? nullptr : metadata->find("managedFields");
  if (given == nullptr) return {};
  // With forged owners, a node could make the administrator's next apply remove its taints.
  if (attempt.operation.subresource.empty() && !node_of(attempt.call.user)) {
    attempt.managers.list = api::apply::managed_fields_of(*given);
    attempt.managers.changed = managed_fields(attempt) != attempt.managers.stored;
  }
  metadata->erase("managedFields");
  return {};
}

api::ApiResult<void> record_manager(Attempt& attempt) {
  if (attempt.managers.recorded) return {};
  const Operation& operation = attempt.operation;
  keep(attempt, api::apply::record_update(schema_for_apply(attempt.call), operation.old, operation.object,
                                          managed_fields(attempt), RequestWriter(attempt).get()));
  if (is_waiting_for_conversion(attempt)) return waiting_for_conversion();
  return {};
}

api::ApiResult<void> apply_as_manager(Attempt& attempt, const json::Value& configuration) {
  const RequestWriter writer(attempt);
  COX_ASSIGN_OR_RETURN(api::apply::ApplyResult applied,
                       api::apply::apply_configuration(schema_for_apply(attempt.call), attempt.operation.old,
                                                       configuration, attempt.managers.stored, writer.get(),
                                                       query_bool(attempt.call.request(), "force")));
  attempt.operation.object = std::move(applied.object);
  attempt.managers.applied = true;
  keep(attempt, std::move(applied.managed_fields));
  return {};
}

api::ApiResult<void> check_patch_options(const Call& call, bool applies) {
  const std::string_view manager = call.request().query_value("fieldManager");
  Causes causes;
  FieldErrors errors(causes);
  if (applies && manager.empty()) errors.required("fieldManager", "is required for apply patch");
  if (!applies && call.request().has_query("force"))
    errors.forbidden("force", "may not be specified for non-apply patch");
  check_manager(manager, errors);
  if (causes.empty()) return {};
  return api::invalid({"meta.k8s.io", "PatchOptions"}, "", std::move(causes));
}

}  // namespace coxswain::registry
