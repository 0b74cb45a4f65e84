#include "libs/registry/kinds/resource/claim_rules.h"

#include <algorithm>

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostAlternatives = 8;
constexpr const char* kNoRequest =
    "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'";

const json::Value& devices_of(const json::Value& spec) { return part_of(spec, "devices"); }

void default_count(json::Value& request) {
  if (!request.is_object()) return;
  if (request.get_string("allocationMode").empty()) request.set("allocationMode", "ExactCount");
  if (request.get_string("allocationMode") == "ExactCount" && request.get_int("count") == 0)
    request.set("count", 1);
}

void validate_count(const json::Value& request, const std::string& path, FieldErrors& errors) {
  const std::string mode = request.get_string("allocationMode");
  const std::int64_t count = request.get_int("count");
  if (mode == "All") {
    if (count != 0)
      errors.invalid(path + ".count", count, "must not be specified when allocationMode is 'All'");
  } else if (mode == "ExactCount") {
    if (count <= 0) errors.invalid(path + ".count", count, "must be greater than zero");
  } else {
    errors.not_supported(path + ".allocationMode", mode, {"All", "ExactCount"});
  }
}

void validate_toleration(const json::Value& toleration, const std::string& path, FieldErrors& errors) {
  const std::string key = toleration.get_string("key");
  const std::string value = toleration.get_string("value");
  const std::string op = toleration.get_string("operator");
  if (!key.empty()) errors.invalid_each(path + ".key", key, api::check_qualified_name(key));
  if (op == "Exists") {
    if (!value.empty()) errors.invalid(path + ".value", value, "must be empty for operator `Exists`");
  } else if (op == "Equal") {
    errors.invalid_each(path + ".value", value, api::check_label_value(value));
  } else {
    errors.one_of(path + ".operator", op, {"Equal", "Exists"});
  }
  const std::string effect = toleration.get_string("effect");
  if (!effect.empty()) errors.one_of(path + ".effect", effect, {"NoExecute", "NoSchedule", "None"});
}

// Validates the fields that `exactly` and each element of `firstAvailable` have in common.
void validate_wanted(const json::Value& request, const std::string& path, std::size_t& compiled_bytes,
                     FieldErrors& errors) {
  const std::string name = request.get_string("deviceClassName");
  if (name.empty())
    errors.required(path + ".deviceClassName");
  else
    errors.invalid_each(path + ".deviceClassName", name, api::check_dns1123_subdomain(name));
  validate_device_selectors(request, path + ".selectors", compiled_bytes, errors);
  validate_count(request, path, errors);
  std::size_t index = 0;
  for (const json::Value& toleration : list_at(request, "tolerations"))
    validate_toleration(toleration, indexed(path + ".tolerations", index++), errors);
}

void validate_request(const json::Value& request, const std::string& path, std::size_t& compiled_bytes,
                      FieldErrors& errors) {
  validate_device_label(request, "name", path, errors);
  const json::Value* exactly = object_at(request, "exactly");
  const bool has_alternatives = !list_at(request, "firstAvailable").empty();
  if (exactly == nullptr && !has_alternatives)
    return errors.required(path, "exactly one of `exactly` or `firstAvailable` is required");
  if (exactly != nullptr && has_alternatives) {
    return errors.invalid(
        path, json::Value(),
        "exactly one of `exactly` or `firstAvailable` is required, but multiple fields are set");
  }
  if (exactly != nullptr) return validate_wanted(*exactly, path + ".exactly", compiled_bytes, errors);
  const std::string at = path + ".firstAvailable";
  const json::Array& alternatives = bounded_list(request, "firstAvailable", kMostAlternatives, at, errors);
  for (std::size_t i = 0; i < alternatives.size(); ++i) {
    validate_device_label(alternatives[i], "name", indexed(at, i), errors);
    validate_wanted(alternatives[i], indexed(at, i), compiled_bytes, errors);
  }
  validate_unique(alternatives, "name", at, errors);
}

void validate_constraint(const json::Value& constraint, const std::string& path, FieldErrors& errors) {
  for (const char* member : {"matchAttribute", "distinctAttribute"}) {
    const json::Value* attribute = constraint.find(member);
    if (attribute == nullptr || !attribute->is_string()) continue;
    const std::string at = path + "." + member;
    validate_attribute_name(attribute->as_string(), at, errors);
    if (!attribute->as_string().contains('/')) {
      errors.invalid(at, *attribute,
                     "a fully qualified name must be a domain and a name separated by a slash");
    }
    return;
  }
  errors.required(path,
                  "exactly one of \"matchAttribute\" or \"distinctAttribute\" is required, but multiple "
                  "fields are set");
}

}  // namespace

RequestNames::RequestNames(const json::Value& claim_spec) {
  for (const json::Value& request : list_at(devices_of(claim_spec), "requests")) {
    TextSet& alternatives = alternatives_[request.get_string("name")];
    for (const json::Value& each : list_at(request, "firstAvailable"))
      alternatives.insert(each.get_string("name"));
  }
}

bool RequestNames::has(const std::string& name) const {
  const std::size_t slash = name.find('/');
  const auto found = alternatives_.find(name.substr(0, slash));
  return found != alternatives_.end() &&
         (slash == std::string::npos || found->second.count(name.substr(slash + 1)) != 0);
}

void RequestNames::validate(const std::string& name, const std::string& path, FieldErrors& errors) const {
  if (std::count(name.begin(), name.end(), '/') > 1) return errors.invalid(path, name, kNoRequest);
  const std::size_t slash = name.find('/');
  const std::string request = name.substr(0, slash);
  errors.invalid_each(path, request, api::check_dns1123_label(request));
  if (slash != std::string::npos) {
    const std::string alternative = name.substr(slash + 1);
    errors.invalid_each(path, alternative, api::check_dns1123_label(alternative));
  }
  if (!has(name)) errors.invalid(path, name, kNoRequest);
}

void RequestNames::validate_list(const json::Value& object, const std::string& path,
                                 FieldErrors& errors) const {
  const std::string at = path + ".requests";
  const json::Array& names = bounded_list(object, "requests", kMostDeviceParts, at, errors);
  for (std::size_t i = 0; i < names.size(); ++i) validate(names[i].as_string(), indexed(at, i), errors);
  validate_unique(names, "", at, errors);
}

void default_claim(json::Value& spec) {
  json::Value* requests = spec.find_path({"devices", "requests"});
  if (requests == nullptr || !requests->is_array()) return;
  for (json::Value& request : requests->as_array()) {
    if (json::Value* exactly = request.find("exactly")) default_count(*exactly);
    json::Value* alternatives = request.find("firstAvailable");
    if (alternatives == nullptr || !alternatives->is_array()) continue;
    for (json::Value& alternative : alternatives->as_array()) default_count(alternative);
  }
}

void validate_claim(const json::Value& spec, const std::string& path, FieldErrors& errors) {
  const json::Value& devices = devices_of(spec);
  const RequestNames names(spec);
  const std::string base = path + ".devices";
  const auto part = [&](const char* key) -> const json::Array& {
    return bounded_list(devices, key, kMostDeviceParts, base + "." + key, errors);
  };
  const json::Array& requests = part("requests");
  std::size_t compiled_bytes = 0;
  for (std::size_t i = 0; i < requests.size(); ++i)
    validate_request(requests[i], indexed(base + ".requests", i), compiled_bytes, errors);
  validate_unique(requests, "name", base + ".requests", errors);
  std::size_t index = 0;
  for (const json::Value& constraint : part("constraints")) {
    const std::string at = indexed(base + ".constraints", index++);
    names.validate_list(constraint, at, errors);
    validate_constraint(constraint, at, errors);
  }
  index = 0;
  for (const json::Value& config : part("config")) {
    const std::string at = indexed(base + ".config", index++);
    names.validate_list(config, at, errors);
    validate_opaque_config(config, at, errors);
  }
}

}  // namespace coxswain::registry
