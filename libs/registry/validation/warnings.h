// Texts for Warning headers, about fields that are allowed but probably mistakes. Pure.
#pragma once

#include <string>
#include <vector>

#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {

using Warnings = std::vector<std::string>;
inline constexpr std::size_t kEnoughWarnings = 100;  // only the first ones are sent

// Calls `warn` with each item of a list and its field path, until there are enough warnings. The path of an
// object's root is empty.
template <typename Warn>
void for_items(const json::Value* holder, const std::string& path, const char* list, Warnings& out,
               Warn warn) {
  if (holder == nullptr) return;
  std::size_t index = 0;
  for (const json::Value& item : list_at(*holder, list)) {
    if (out.size() < kEnoughWarnings) warn(item, indexed(path.empty() ? list : path + "." + list, index++));
  }
}

// `prefix` is "" for a pod, and the path of a template with a dot, such as "spec.template.".
void pod_warnings(const json::Value& pod, const std::string& prefix, Warnings& out);

// Returns the final name of a beta label of nodes. Other labels are returned unchanged.
std::string_view successor_of_label(std::string_view label);
// Returns why a label of nodes should no longer be used, or "".
std::string deprecation_of_label(std::string_view label);
void warn_of_label_field(const json::Value& holder, const std::string& path, const char* field,
                         Warnings& out);
// Checks the keys in the `matchExpressions` of a selector for nodes.
void warn_of_node_term(const json::Value* term, const std::string& path, Warnings& out);
void warn_of_annotation(const json::Value& object, const std::string& prefix, const std::string& key,
                        const char* why, Warnings& out);
// Warns if a quantity of bytes, which may be null, has a fraction.
void warn_of_fraction(const json::Value* quantity, const std::string& path, Warnings& out);
void warn_of_claim_spec(const json::Value* spec, const std::string& path, Warnings& out);
// `holder` is a volume of a pod, or the spec of a PersistentVolume.
void warn_of_volume_source(const json::Value& holder, const std::string& path, Warnings& out);

}  // namespace coxswain::registry
