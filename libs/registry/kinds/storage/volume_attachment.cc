// VolumeAttachments.
#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"

namespace coxswain::registry {
namespace {

void validate_source(const json::Value& spec, FieldErrors& errors) {
  const std::string path = "spec.source";
  const json::Value* source = object_at(spec, "source");
  const json::Value* name = source == nullptr ? nullptr : source->find("persistentVolumeName");
  const json::Value* volume = source == nullptr ? nullptr : object_at(*source, "inlineVolumeSpec");
  constexpr const char* kOne = "must specify exactly one of inlineVolumeSpec and persistentVolumeName";
  if (name == nullptr && volume == nullptr) return errors.required(path, kOne);
  if (name != nullptr && volume != nullptr) return errors.forbidden(path, kOne);
  if (volume != nullptr)
    return validate_persistent_volume(*volume, "", true, path + ".inlineVolumeSpec", errors);
  const std::string text = source->get_string("persistentVolumeName");
  if (text.empty())
    errors.required(path + ".persistentVolumeName", "must specify non empty persistentVolumeName");
  errors.invalid_each(path + ".persistentVolumeName", text, api::check_dns1123_subdomain(text));
}

void rules(const json::Value& object, FieldErrors& errors) {
  const json::Value& spec = spec_of(object);
  validate_csi_driver_name(spec.get_string("attacher"), "spec.attacher", errors);
  validate_source(spec, errors);
  const std::string node = spec.get_string("nodeName");
  errors.invalid_each("spec.nodeName", node, api::check_dns1123_subdomain(node));
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  rules(object, errors);
  errors.immutable("spec", old.find("spec"), object.find("spec"));
}

void validate_status(const Context&, const json::Value&, const json::Value& object, Causes& out) {
  constexpr std::size_t kMostMetadataBytes = 256 * 1024;
  constexpr std::size_t kMostMessageBytes = 1024;
  FieldErrors errors(out);
  const json::Value* status = object_at(object, "status");
  if (status == nullptr) return;
  std::size_t bytes = 0;
  if (const json::Value* metadata = object_at(*status, "attachmentMetadata")) {
    for (const json::Member& entry : metadata->as_object())
      bytes += entry.first.size() + (entry.second.is_string() ? entry.second.as_string().size() : 0);
  }
  if (bytes > kMostMetadataBytes) errors.too_long("status.attachmentMetadata", kMostMetadataBytes);
  for (const std::string member : {"attachError", "detachError"}) {
    const json::Value* error = object_at(*status, member);
    if (error == nullptr) continue;
    if (error->get_string("message").size() > kMostMessageBytes)
      // Kubernetes reports this limit, although it checks another one.
      errors.too_long("status." + member + ".message", kMostMetadataBytes);
    if (const std::int64_t code = error->get_int("errorCode"); code < 0)
      errors.invalid("status." + member + ".errorCode", code, "must be between 0 and 2147483647, inclusive");
  }
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  if (column != "Attached") return nullptr;
  const json::Value* status = object.find("status");
  return status != nullptr && status->get_bool("attached");
}

}  // namespace

Kind storage_volume_attachment() {
  return {"storage.k8s.io",
          "VolumeAttachment",
          {.status_keeps_metadata = true,
           .allow_unconditional_update = false,
           .prepare_create = clear_status,
           .validate_create = validate<rules>,
           .validate_update = validate_update,
           .validate_status_update = validate_status,
           .table_cell = table_cell}};
}

}  // namespace coxswain::registry
