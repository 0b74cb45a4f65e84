// PATCH: JSON patch, merge patch, strategic merge patch or server-side apply, on the object or its status.
#include "libs/registry/authorization/controller_access.h"
#include "libs/registry/documents/stored_managers.h"
#include "libs/registry/request/authorization.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/write/apply.h"
#include "libs/registry/write/body.h"
#include "libs/registry/write/path.h"
#include "libs/registry/write/verbs.h"

namespace coxswain::registry {
namespace {

// Clients print errors, often into the log of a pipeline.
constexpr const char* kRedactedPatch = "<secret contents redacted>";

bool patches_secret(const Attempt& attempt) {
  return attempt.resource().group.empty() && attempt.resource().plural == "secrets";
}

// The errors of a strategic merge patch quote its maps and lists as JSON.
api::Status without_quoted_patch(api::Status error) {
  if (const std::size_t at = error.message.find_first_of("{["); at != std::string::npos)
    error.message.replace(at, std::string::npos, kRedactedPatch);
  return error;
}

// The controller-manager may patch every kind, but only the fields that its controllers write.
api::ApiResult<void> check_controller_patch(const Attempt& attempt, PatchType type) {
  const Call& call = attempt.call;
  Access update = access_to(call.info, call.info.name);
  update.verb = "update";
  if (!is_limited_to_controllers(call, update)) return {};
  std::string why =
      "the controller-manager may send only a JSON object as a merge patch or a strategic merge patch";
  if (type == PatchType::kMerge || type == PatchType::kStrategic) {
    if (const Result<json::Value> patch = parse_json(call.request().body, nullptr);
        patch.ok() && patch->is_object()) {
      const std::optional<std::string> field = field_beyond_controllers(update, attempt.old, *patch);
      if (!field) return {};
      why = "the controller-manager may not patch the field " + json::write(*field) +
            ", which no controller writes";
    }
  }
  why += ": use another user, or a role with the verb \"update\"";
  warn_if_daemon(call, call.request(), call.info.resource + ": " + why);
  return api::forbidden(call.group_resource(), attempt.operation.name, why);
}

api::ApiResult<void> decode(Attempt& attempt, PatchType type, FieldValidation validation) {
  if (type != PatchType::kApply) COX_RETURN_IF_ERROR(read_old(attempt));
  COX_RETURN_IF_ERROR(check_controller_patch(attempt, type));
  if (type == PatchType::kApply) return decode_apply(attempt);
  const std::string& patch = attempt.call.request().body;
  json::Value& object = attempt.operation.object;
  std::vector<std::string> mistakes;
  // Only a patch that mentions managedFields needs them in the object.
  const bool names_managers = patch.contains("managedFields");
  if (names_managers) set_managed_fields(attempt.managers.stored, attempt.old);
  api::ApiResult<json::Value> patched =
      apply_patch(attempt.resource(), type, patch, attempt.old,
                  validation == FieldValidation::kIgnore ? nullptr : &mistakes);
  if (!patched.ok())
    return type == PatchType::kStrategic && patches_secret(attempt) ? without_quoted_patch(patched.error())
                                                                    : patched.error();
  object = *std::move(patched);
  if (names_managers) set_managed_fields({}, attempt.old);
  COX_RETURN_IF_ERROR(check_revision(attempt, object));
  COX_RETURN_IF_ERROR(check_target(attempt, object));
  if (object.get_string_path({"metadata", "name"}).empty())
    return api::bad_request("the patch removes the name of the object");
  const api::ApiResult<void> settled =
      settle_unknown_fields(attempt.resource(), object, std::move(mistakes), validation,
                            &attempt.call.warnings, most_default_bytes_of_update(attempt.call));
  if (settled.ok()) return {};
  // An invalid result is blamed on the patch: 422, not the 400 of a bad body.
  const json::Value shown(patches_secret(attempt) ? kRedactedPatch : patch);
  Causes causes;
  causes.push_back({"FieldValueInvalid",
                    "Invalid value: " + json::write_start(shown, 2048) + ": " + settled.error().message,
                    "patch"});
  return api::invalid({}, "", std::move(causes));
}

void patch(const CallPtr& call, Rules rules) {
  const api::ApiResult<PatchType> type = read_patch_type(*call);
  if (!type.ok()) return respond_status(call, type.error());
  const api::ApiResult<FieldValidation> validation = field_validation(*call);
  if (!validation.ok()) return respond_status(call, validation.error());
  Write write = write_of(call, Action::kUpdate);
  write.rules = rules;
  write.decode = [kind = *type, mode = *validation](Attempt& attempt) { return decode(attempt, kind, mode); };
  run_write(call, std::move(write));
}

}  // namespace

void handle_patch(const CallPtr& call) { patch(call, Rules::kObject); }

void handle_status_patch(const CallPtr& call) { patch(call, Rules::kStatus); }

}  // namespace coxswain::registry
