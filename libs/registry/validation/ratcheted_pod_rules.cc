#include "libs/registry/validation/ratcheted_pod_rules.h"

#include <algorithm>

#include "libs/common/base/text_map.h"
#include "libs/registry/validation/address_fields.h"
#include "libs/registry/validation/pod_annotations.h"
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

void validate_ratcheted_pod(const json::Value* pod, const std::string& prefix, FieldErrors& errors) {
  const json::Value* spec = pod == nullptr ? nullptr : pod->find("spec");
  if (spec == nullptr) return;
  const std::string path = prefix + "spec";
  validate_pod_annotations(*pod, prefix, errors);
  const json::Array& volumes = list_at(*spec, "volumes");
  for (std::size_t i = 0; i < volumes.size(); ++i) {
    const json::Array& sources = json::list_at_path(volumes[i], {"projected", "sources"});
    if (std::ranges::any_of(sources,
                            [](const json::Value& one) { return one.find("podCertificate") != nullptr; }))
      validate_certificate_paths(sources, indexed(path + ".volumes", i) + ".projected", errors);
  }
  const json::Array& claims = list_at(*spec, "resourceClaims");
  for (std::size_t i = 0; i < claims.size(); ++i) {
    for (const char* member : {"resourceClaimName", "resourceClaimTemplateName"}) {
      if (const json::Value* name = claims[i].find(member); name != nullptr && name->is_string())
        errors.invalid_each(indexed(path + ".resourceClaims", i) + "." + member, *name,
                            api::check_dns1123_subdomain(name->as_string()));
    }
  }
  validate_pod_os(*spec, path, errors);
}

struct PodPart {
  const json::Value* pod;  // a pod, a template, or null
  const char* prefix;
};

PodPart pod_part_of(std::string_view kind, const json::Value& object) {
  if (kind == "Pod") return {&object, ""};
  if (kind == "PodTemplate") return {object.find("template"), "template."};
  if (kind == "CronJob")
    return {object.find_path({"spec", "jobTemplate", "spec", "template"}), "spec.jobTemplate.spec.template."};
  return {object.find_path({"spec", "template"}), "spec.template."};
}

}  // namespace

void validate_ratcheted_pod_rules(std::string_view kind, const json::Value* old, const json::Value& object,
                                  FieldErrors& errors, Warnings& warnings) {
  static constexpr std::string_view kAddresses[] = {"spec.hostAliases[].ip", "spec.dnsConfig.nameservers[]"};
  const PodPart now = pod_part_of(kind, object);
  if (now.pod == nullptr) return;
  const json::Value* before = old == nullptr ? nullptr : pod_part_of(kind, *old).pod;
  if (errors.count() == 0)
    validate_address_fields(kAddresses, now.prefix, before, *now.pod, errors, warnings);
  api::StatusCauses causes;
  FieldErrors old_errors(causes);
  validate_ratcheted_pod(before, now.prefix, old_errors);
  if (causes.empty()) validate_ratcheted_pod(now.pod, now.prefix, errors);
}

}  // namespace coxswain::registry
