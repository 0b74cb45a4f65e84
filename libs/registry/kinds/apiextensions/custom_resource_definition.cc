// CustomResourceDefinitions: kinds that users add. libs/registry/custom serves them.
#include <algorithm>
#include <set>

#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/custom/definition_status.h"
#include "libs/registry/custom/formats.h"
#include "libs/registry/kinds/apiextensions/version_rules.h"
#include "libs/registry/kinds/kind.h"
#include "libs/registry/validation/webhook_client.h"

namespace coxswain::registry {
namespace {

const json::Value& part_of(const json::Value& object, std::initializer_list<std::string_view> path) {
  static const json::Value empty = json::Value::object();
  const json::Value* found = object.find_path(path);
  return found == nullptr ? empty : *found;
}

void default_object(json::Value& object) {
  json::Value* spec = object.find("spec");
  if (spec == nullptr) return;
  if (!spec->get_bool("preserveUnknownFields")) spec->erase("preserveUnknownFields");
  if (spec->find("conversion") == nullptr)
    spec->set("conversion", json::Value::object({{"strategy", "None"}}));
  if (const json::Value* webhook = spec->find_path({"conversion", "webhook"});
      webhook != nullptr && *webhook == json::Value::object())
    spec->find("conversion")->erase("webhook");
  if (json::Value* config = spec->find_path({"conversion", "webhook", "clientConfig"}))
    default_webhook_client(*config);
  json::Value* names = spec->find("names");
  const std::string kind = names == nullptr ? "" : names->get_string("kind");
  if (kind.empty()) return;
  if (names->get_string("singular").empty()) names->set("singular", to_lower(kind));
  if (names->get_string("listKind").empty()) names->set("listKind", kind + "List");
}

// Objects may be stored in each version that has ever been the storage version.
void add_stored_version(json::Value& object) {
  const json::Array& versions = json::list_at_path(object, {"spec", "versions"});
  const auto storage = std::find_if(versions.begin(), versions.end(),
                                    [](const json::Value& version) { return version.get_bool("storage"); });
  if (storage == versions.end()) return;
  const std::string name = storage->get_string("name");
  if (!json::has_string(json::list_at_path(object, {"status", "storedVersions"}), name))
    object["status"]["storedVersions"].push_back(name);
}

void prepare_create(const Context&, json::Value& object) {
  object.set("status",
             json::Value::object({{"acceptedNames", json::Value::object({{"plural", ""}, {"kind", ""}})}}));
  add_stored_version(object);
}

void prepare_update(const Context&, const json::Value&, json::Value& object) { add_stored_version(object); }

// Tools that migrate objects clear the list, and expect that only the storage version remains.
void prepare_status_update(const Context&, const json::Value&, json::Value& object) {
  if (json::list_at_path(object, {"status", "storedVersions"}).empty()) add_stored_version(object);
}

void check_names(const json::Value& names, const std::string& path, FieldErrors& errors) {
  const auto label = [&](const std::string& at, const std::string& name, bool mixed_case) {
    const api::NameErrors wrong = api::check_dns1035_label(mixed_case ? to_lower(name) : name);
    if (wrong.empty()) return;
    errors.invalid(
        at, name, (mixed_case ? "may have mixed case, but should otherwise match: " : "") + join(wrong, ","));
  };
  for (const std::string key : {"plural", "singular", "kind", "listKind"}) {
    if (const std::string name = names.get_string(key); !name.empty())
      label(path + "." + key, name, key == "kind" || key == "listKind");
  }
  for (const std::string key : {"shortNames", "categories"}) {
    std::size_t index = 0;
    for (const std::string& name : json::strings_in(list_at(names, key)))
      label(indexed(path + "." + key, index++), name, false);
  }
  if (const std::string kind = names.get_string("kind");
      !kind.empty() && kind == names.get_string("listKind"))
    errors.invalid(path + ".listKind", kind, "kind and listKind may not be the same");
}

void check_identity(const json::Value* old, const json::Value& object, FieldErrors& errors) {
  const json::Value& spec = part_of(object, {"spec"});
  const json::Value& names = part_of(spec, {"names"});
  const std::string group = spec.get_string("group");
  // An update cannot change the name, the group or the plural.
  if (const std::string name = object.get_string_path({"metadata", "name"});
      old == nullptr && !name.empty() && name != names.get_string("plural") + "." + group)
    errors.invalid("metadata.name", name, "must be spec.names.plural+\".\"+spec.group");
  if (group.empty())
    errors.required("spec.group");
  else if (const api::NameErrors wrong = api::check_dns1123_subdomain(group); !wrong.empty())
    errors.invalid("spec.group", group, join(wrong, ","));
  else if (!group.contains('.'))
    errors.invalid("spec.group", group, "should be a domain with at least one dot");
  errors.one_of("spec.scope", spec.get_string("scope"), {"Cluster", "Namespaced"});
  for (const std::string key : {"plural", "singular", "kind", "listKind"}) {
    if (names.get_string(key).empty()) errors.required("spec.names." + key);
  }
  check_names(names, "spec.names", errors);
  if (spec.get_bool("preserveUnknownFields")) {
    errors.invalid("spec.preserveUnknownFields", true,
                   "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in "
                   "spec.versions[*].schema instead");
  }
}

// The field paths match Kubernetes' messages, which use the field names of an older version of this kind.
void check_conversion(const json::Value& conversion, FieldErrors& errors) {
  const std::string config_path = "spec.conversion.webhookClientConfig";
  const std::string versions_path = "spec.conversion.conversionReviewVersions";
  const std::string strategy = conversion.get_string("strategy");
  errors.one_of("spec.conversion.strategy", strategy, {"None", "Webhook"});
  const json::Value* config = conversion.find_path({"webhook", "clientConfig"});
  const json::Array& versions = json::list_at_path(conversion, {"webhook", "conversionReviewVersions"});
  if (strategy != "Webhook") {
    const std::string why = "should not be set when strategy is not set to Webhook";
    if (config != nullptr) errors.forbidden(config_path, why);
    if (!versions.empty()) errors.forbidden(versions_path, why);
    return;
  }
  if (config == nullptr)
    errors.required(config_path, "required when strategy is set to Webhook");
  else
    validate_webhook_client(*config, config_path, errors);
  if (versions.empty()) return errors.required(versions_path);
  TextSet seen;
  std::size_t index = 0;
  for (const std::string& version : json::strings_in(versions)) {
    const std::string at = indexed(versions_path, index++);
    if (seen.insert(version).second)
      errors.invalid_each(at, version, api::check_dns1035_label(version));
    else
      errors.invalid(at, version, "duplicate version");
  }
  if (!seen.contains("v1") && !seen.contains("v1beta1"))
    errors.invalid(versions_path, versions, "must include at least one of v1, v1beta1");
}

void check_stored_versions(const json::Value& object, FieldErrors& errors) {
  const json::Array& stored = json::list_at_path(object, {"status", "storedVersions"});
  if (stored.empty())
    return errors.invalid("status.storedVersions", nullptr, "must have at least one stored version");
  TextSet versions;
  for (const json::Value& version : json::list_at_path(object, {"spec", "versions"}))
    versions.insert(version.get_string("name"));
  std::size_t index = 0;
  for (const std::string& name : json::strings_in(stored)) {
    const std::string at = indexed("status.storedVersions", index++);
    if (versions.contains(name)) continue;
    errors.invalid(at, name,
                   "missing from spec.versions; " + name +
                       " was previously a storage version, and must remain in spec.versions until a storage "
                       "migration ensures no data remains persisted in " +
                       name + " and removes " + name + " from status.storedVersions");
  }
}

void check_approval(const json::Value* old, const json::Value& object, FieldErrors& errors) {
  const Approval approval = approval_of(object);
  if (old != nullptr && approval_of(*old).state == approval.state) return;
  const std::string path = keyed("metadata.annotations", std::string(kApprovalAnnotation));
  if (approval.state == Approval::State::kMissing) errors.required(path, approval.message);
  if (approval.state == Approval::State::kInvalid)
    errors.invalid(path, part_of(object, {"metadata", "annotations", kApprovalAnnotation}), approval.message);
}

void check(const json::Value* old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  check_identity(old, object, errors);
  const json::Value& versions = part_of(object, {"spec", "versions"});
  if (old == nullptr || !(part_of(*old, {"spec", "versions"}) == versions))
    check_versions(json::list_at_path(object, {"spec", "versions"}), out);
  check_conversion(part_of(object, {"spec", "conversion"}), errors);
  check_stored_versions(object, errors);
  check_approval(old, object, errors);
}

bool is_format_of(std::string_view type, std::string_view format) {
  if (type == "integer") return format == "int32" || format == "int64";
  if (type == "number") return format == "float" || format == "double";
  return (type.empty() || type == "string") && custom::find_format(format) != nullptr;
}

void add_unknown_formats(const json::Value& schema, std::set<std::string>& formats) {
  if (!schema.is_object()) return;
  for (const json::Member& member : schema.as_object()) {
    const std::string_view key = member.first;
    const json::Value& value = member.second;
    if (key == "format" && value.is_string() && !value.as_string().empty()) {
      if (!is_format_of(schema.get_string("type"), value.as_string())) formats.insert(value.as_string());
    } else if (key == "items" || key == "additionalProperties" || key == "not") {
      add_unknown_formats(value, formats);
    } else if (key == "properties" && value.is_object()) {
      for (const json::Member& property : value.as_object()) add_unknown_formats(property.second, formats);
    } else if ((key == "allOf" || key == "anyOf" || key == "oneOf") && value.is_array()) {
      for (const json::Value& each : value.as_array()) add_unknown_formats(each, formats);
    }
  }
}

std::set<std::string> unknown_formats(const json::Value& definition) {
  std::set<std::string> formats;
  for (const json::Value& version : json::list_at_path(definition, {"spec", "versions"}))
    add_unknown_formats(part_of(version, {"schema", "openAPIV3Schema"}), formats);
  return formats;
}

// An unknown format accepts every value, which its author would not notice.
void warn_of_formats(const Context& context, const std::set<std::string>& earlier,
                     const json::Value& object) {
  constexpr std::size_t kMostWarnings = 50, kShownBytes = 256;
  if (context.warnings == nullptr) return;
  for (const std::string& format : unknown_formats(object)) {
    if (context.warnings->size() < kMostWarnings && !earlier.contains(format))
      context.warnings->push_back("unrecognized format " +
                                  json::write_start(json::Value(format), kShownBytes));
  }
}

void validate_create(const Context& context, const json::Value& object, Causes& out) {
  check(nullptr, object, out);
  if (out.empty()) warn_of_formats(context, {}, object);
}

void validate_update(const Context& context, const json::Value& old, const json::Value& object, Causes& out) {
  check(&old, object, out);
  FieldErrors errors(out);
  const auto immutable = [&](const char* path, std::initializer_list<std::string_view> at) {
    errors.immutable(path, old.find_path(at), object.find_path(at));
  };
  if (is_established(old)) {
    immutable("spec.scope", {"spec", "scope"});
    immutable("spec.names.kind", {"spec", "names", "kind"});
    // Applying a manifest again must not replace an injected certificate by the manifest's placeholder.
    if (has_invalid_ca_bundle(object) && !has_invalid_ca_bundle(old)) {
      errors.invalid("spec.conversion.webhookClientConfig.caBundle",
                     part_of(object, {"spec", "conversion", "webhook", "clientConfig", "caBundle"}),
                     "unable to load root certificates: unable to parse bytes as PEM block");
    }
  }
  immutable("spec.group", {"spec", "group"});
  immutable("spec.names.plural", {"spec", "names", "plural"});
  if (out.empty()) warn_of_formats(context, unknown_formats(old), object);
}

void validate_status_update(const Context&, const json::Value&, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  check_names(part_of(object, {"status", "acceptedNames"}), "status.acceptedNames", errors);
}

// The first deletion only marks a definition. custom/definition_controller.h deletes its objects, and then
// removes the finalizer.
bool may_be_removed(const json::Value& object) {
  return object.find_path({"metadata", "deletionTimestamp"}) != nullptr;
}

void on_terminating(const Context& context, json::Value& object) {
  if (!json::has_string(json::list_at_path(object, {"metadata", "finalizers"}), kCleanupFinalizer))
    object["metadata"]["finalizers"].push_back(kCleanupFinalizer);
  set_terminating(object["status"], "InstanceDeletionPending",
                  "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon",
                  context.now_unix_ms);
}

}  // namespace

Kind apiextensions_custom_resource_definition() {
  return {"apiextensions.k8s.io",
          "CustomResourceDefinition",
          {.has_generation = true,
           .allow_unconditional_update = false,
           .default_object = default_object,
           .prepare_create = prepare_create,
           .validate_create = validate_create,
           .prepare_update = prepare_update,
           .validate_update = validate_update,
           .prepare_status_update = prepare_status_update,
           .validate_status_update = validate_status_update,
           .on_terminating = on_terminating,
           .may_be_removed = may_be_removed}};
}

}  // namespace coxswain::registry
