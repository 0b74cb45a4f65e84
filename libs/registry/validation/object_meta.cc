#include <algorithm>
#include <cctype>

#include "libs/common/base/strings.h"
#include "libs/registry/validation/validation.h"

namespace coxswain::registry {
namespace {

void validate_owners(const json::Value& metadata, FieldErrors& errors) {
  std::string controller;
  for (const json::Value& owner : list_at(metadata, "ownerReferences")) {
    const std::string path = "metadata.ownerReferences", version = owner.get_string("apiVersion");
    if (version.empty() || version.ends_with('/') || std::ranges::count(version, '/') > 1)
      errors.invalid(path + ".apiVersion", version, "version must not be empty");
    for (const char* key : {"kind", "name", "uid"}) {
      if (owner.get_string(key).empty()) errors.invalid(path + "." + key, "", "must not be empty");
    }
    if (version == "v1" && owner.get_string("kind") == "Event")
      errors.invalid(path, owner, "/v1, Kind=Event is disallowed from being an owner");
    if (!owner.get_bool("controller")) continue;
    const std::string name = owner.get_string("kind") + "/" + owner.get_string("name");
    if (!controller.empty()) {
      errors.invalid("metadata.ownerReferences", json::Value(list_at(metadata, "ownerReferences")),
                     "Only one reference can have Controller set to true. Found \"true\" in references for " +
                         controller + " and " + name);
      return;
    }
    controller = name;
  }
}

bool standard_finalizer(std::string_view name) {
  return name == "kubernetes" || name == "orphan" || name == "foregroundDeletion";
}

void validate_finalizers(const json::Value& metadata, FieldErrors& errors) {
  const json::Array& finalizers = list_at(metadata, "finalizers");
  bool orphan = false;
  bool foreground = false;
  std::size_t index = 0;
  for (const json::Value& finalizer : finalizers) {
    const std::string at = indexed("metadata.finalizers", index++);
    if (!finalizer.is_string()) continue;
    validate_finalizer(finalizer.as_string(), "metadata.finalizers", at, errors);
    orphan = orphan || finalizer.as_string() == "orphan";
    foreground = foreground || finalizer.as_string() == "foregroundDeletion";
  }
  if (orphan && foreground) {
    errors.invalid("metadata.finalizers", json::Value(finalizers),
                   "finalizer orphan and foregroundDeletion cannot be both set");
  }
}

// A generateName prefix may end in '-', because a suffix is appended to it.
std::string as_name(std::string prefix) {
  if (prefix.size() > 1 && prefix.back() == '-') prefix.back() = 'a';
  return prefix;
}

}  // namespace

void validate_finalizer(const std::string& name, const std::string& path, const std::string& element_path,
                        FieldErrors& errors) {
  errors.invalid_each(path, name, api::check_qualified_name(name));
  if (!name.contains('/') && !standard_finalizer(name))
    errors.invalid(element_path, name, "name is neither a standard finalizer name nor is it fully qualified");
}

void validate_domain_prefixed_path(const std::string& text, const std::string& path, FieldErrors& errors) {
  constexpr std::string_view kMarks = "/-._~%!$&'()*+,;=:";
  if (text.empty()) return errors.required(path);
  const std::size_t slash = text.find('/');
  if (slash == std::string::npos || slash == 0 || slash + 1 == text.size())
    return errors.invalid(path, text, "must be a domain-prefixed path (such as \"acme.io/foo\")");
  const std::string host = text.substr(0, slash);
  const std::string rest = text.substr(slash + 1);
  errors.invalid_each(path, host, api::check_dns1123_subdomain(host));
  const bool good = std::all_of(rest.begin(), rest.end(), [&](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || kMarks.contains(c);
  });
  if (!good) {
    errors.invalid(path, rest,
                   "Invalid path (regex used for validation is '[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+')");
  }
}

void validate_labels(const json::Value* labels, const std::string& path, FieldErrors& errors) {
  if (labels == nullptr || !labels->is_object()) return;
  for (const json::Member& label : labels->as_object()) {
    errors.invalid_each(path, label.first, api::check_qualified_name(label.first));
    if (label.second.is_string())
      errors.invalid_each(path, label.second, api::check_label_value(label.second.as_string()));
  }
}

void validate_annotations(const json::Value* annotations, const std::string& path, FieldErrors& errors) {
  if (annotations == nullptr || !annotations->is_object()) return;
  std::size_t total = 0;
  for (const json::Member& annotation : annotations->as_object()) {
    errors.invalid_each(path, annotation.first, api::check_annotation_key(annotation.first));
    total += annotation.first.size();
    if (annotation.second.is_string()) total += annotation.second.as_string().size();
  }
  if (total > kMaxAnnotationBytes) errors.too_long(path, kMaxAnnotationBytes);
}

bool validate_operator(const json::Value& requirement, const std::string& path, FieldErrors& errors) {
  const std::string op = requirement.get_string("operator");
  const bool needs_values = op == "In" || op == "NotIn", has_values = !list_at(requirement, "values").empty();
  if (!needs_values && op != "Exists" && op != "DoesNotExist") return false;
  if (needs_values && !has_values)
    errors.required(path + ".values", "must be specified when `operator` is 'In' or 'NotIn'");
  if (!needs_values && has_values)
    errors.forbidden(path + ".values", "may not be specified when `operator` is 'Exists' or 'DoesNotExist'");
  return true;
}

void validate_label_operands(const json::Value& requirement, const std::string& path, FieldErrors& errors) {
  const std::string key = requirement.get_string("key");
  errors.invalid_each(path + ".key", key, api::check_qualified_name(key));
  const json::Array& values = list_at(requirement, "values");
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (values[i].is_string())
      errors.invalid_each(indexed(path + ".values", i), values[i],
                          api::check_label_value(values[i].as_string()));
  }
}

void validate_label_selector(const json::Value& selector, const std::string& path, FieldErrors& errors) {
  validate_labels(selector.find("matchLabels"), path + ".matchLabels", errors);
  std::size_t index = 0;
  for (const json::Value& expression : list_at(selector, "matchExpressions")) {
    const std::string at = indexed(path + ".matchExpressions", index++);
    if (!validate_operator(expression, at, errors))
      errors.invalid(at + ".operator", expression.get_string("operator"), "not a valid selector operator");
    validate_label_operands(expression, at, errors);
  }
}

void validate_object_meta(const json::Value& metadata, NameCheck name, bool namespaced, FieldErrors& errors) {
  const std::string prefix = metadata.get_string("generateName");
  const std::string own = metadata.get_string("name");
  if (!prefix.empty()) errors.invalid_each("metadata.generateName", prefix, name(as_name(prefix)));
  if (own.empty())
    errors.required("metadata.name", "name or generateName is required");
  else
    errors.invalid_each("metadata.name", own, name(own));
  const std::string ns = metadata.get_string("namespace");
  if (namespaced && ns.empty()) errors.required("metadata.namespace");
  if (namespaced && !ns.empty()) errors.invalid_each("metadata.namespace", ns, api::check_dns1123_label(ns));
  if (!namespaced && !ns.empty()) errors.forbidden("metadata.namespace", "not allowed on this type");
  errors.non_negative("metadata.generation", metadata.get_int("generation"));
  validate_labels(metadata.find("labels"), "metadata.labels", errors);
  validate_annotations(metadata.find("annotations"), "metadata.annotations", errors);
  validate_owners(metadata, errors);
  validate_finalizers(metadata, errors);
}

}  // namespace coxswain::registry
