#include "libs/registry/validation/ratcheted_pod_rules.h"

#include <algorithm>

#include "libs/common/base/text_map.h"
#include "libs/registry/validation/pod_parts.h"

namespace coxswain::registry {
namespace {

TextSet paths_of_other_sources(const json::Array& sources) {
  TextSet paths;
  for (const json::Value& source : sources) {
    for (const char* kind : {"secret", "configMap", "downwardAPI"})
      for (const json::Value& item : json::list_at_path(source, {kind, "items"}))
        paths.insert(item.get_string("path"));
    paths.insert(source.get_string_path({"clusterTrustBundle", "path"}));
  }
  return paths;
}

void validate_certificate_paths(const json::Array& sources, const std::string& path, FieldErrors& errors) {
  TextSet taken = paths_of_other_sources(sources);
  for (std::size_t i = 0; i < sources.size(); ++i) {
    const json::Value* certificate = object_at(sources[i], "podCertificate");
    if (certificate == nullptr) continue;
    const std::string at = indexed(path + ".sources", i) + ".podCertificate";
    bool has_path = false;
    for (const char* key : {"credentialBundlePath", "keyPath", "certificateChainPath"}) {
      const std::string file = certificate->get_string(key);
      if (file.empty()) continue;
      has_path = true;
      validate_non_reserved_path(file, at + "." + key, errors);
      if (!taken.insert(file).second) errors.invalid(path, file, "conflicting duplicate paths");
    }
    if (!has_path)
      errors.required(at, "specify at least one of credentialBundlePath, keyPath, and certificateChainPath");
  }
}

void validate_ratcheted_spec(const json::Value* spec, const std::string& path, FieldErrors& errors) {
  if (spec == nullptr) return;
  const json::Array& volumes = list_at(*spec, "volumes");
  for (std::size_t i = 0; i < volumes.size(); ++i) {
    const json::Array& sources = json::list_at_path(volumes[i], {"projected", "sources"});
    if (std::ranges::any_of(sources,
                            [](const json::Value& one) { return one.find("podCertificate") != nullptr; }))
      validate_certificate_paths(sources, indexed(path + ".volumes", i) + ".projected", errors);
  }
  validate_pod_os(*spec, path, errors);
}

void validate_ratcheted_object(std::string_view kind, const json::Value& object, FieldErrors& errors) {
  if (kind == "Pod") {
    validate_ratcheted_spec(object.find("spec"), "spec", errors);
  } else if (kind == "PodTemplate") {
    validate_ratcheted_spec(object.find_path({"template", "spec"}), "template.spec", errors);
  } else if (kind == "CronJob") {
    validate_ratcheted_spec(object.find_path({"spec", "jobTemplate", "spec", "template", "spec"}),
                            "spec.jobTemplate.spec.template.spec", errors);
  } else if (const json::Value* spec = object.find_path({"spec", "template", "spec"})) {
    validate_ratcheted_spec(spec, "spec.template.spec", errors);
  }
}

}  // namespace

void validate_ratcheted_pod_rules(std::string_view kind, const json::Value* old, const json::Value& object,
                                  FieldErrors& errors) {
  if (old != nullptr) {
    api::StatusCauses causes;
    FieldErrors old_errors(causes);
    validate_ratcheted_object(kind, *old, old_errors);
    if (!causes.empty()) return;
  }
  validate_ratcheted_object(kind, object, errors);
}

}  // namespace coxswain::registry
