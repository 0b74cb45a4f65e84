#include "libs/api/rules/changed_fields.h"

#include <algorithm>

#include "libs/api/rules/field_paths.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"

namespace coxswain::api {
namespace {

constexpr std::size_t kMostFields = 20'000, kMostPathBytes = 400;

// Returns false if there are too many fields.
bool add_fields(const json::Value& value, const std::string& path, int levels, Fields& fields) {
  if (levels > 0 && value.is_object() && (!value.as_object().empty() || path.empty())) {
    return std::ranges::all_of(value.as_object(), [&](const json::Member& member) {
      return add_fields(member.second, longer_path(path, step_to_member(member.first, path.empty())),
                        levels - 1, fields);
    });
  }
  if (levels > 0 && value.is_array() && !value.as_array().empty() && value.as_array().size() <= kMostFields &&
      std::ranges::all_of(value.as_array(), &json::Value::is_object)) {
    const std::vector<std::string> steps = steps_to_items(value.as_array());
    for (std::size_t i = 0; i < steps.size(); ++i) {
      if (!add_fields(value.as_array()[i], longer_path(path, steps[i]), levels - 1, fields)) return false;
    }
    return true;
  }
  if (path != "metadata.resourceVersion") fields.emplace(path, &value);
  return fields.size() <= kMostFields;
}

// An empty object is a field, because it can have a meaning, as in `emptyDir: {}`. It has none in metadata.
// And if the other version has fields inside of it, these fields show the change.
bool is_change_without_meaning(const std::string& path, const json::Value& value, const Fields& other) {
  const bool is_empty =
      value.is_object() ? value.as_object().empty() : value.is_array() && value.as_array().empty();
  if (!is_empty) return false;
  for (const char* end : {".metadata", ".metadata.labels", ".metadata.annotations"}) {
    if (("." + path).ends_with(end)) return true;
  }
  return std::ranges::any_of(std::string_view(".["), [&](char step) {
    const auto first = other.lower_bound(path + step);
    return first != other.end() && first->first.starts_with(path + step);
  });
}

}  // namespace

// A path that is too long ends with a hash, so that it stays unique.
std::string longer_path(const std::string& path, const std::string& step) {
  std::string out = path + step;
  if (out.size() <= kMostPathBytes) return out;
  return std::string(utf8_start(out, kMostPathBytes - 24)) + "..." + std::to_string(fnv1a_64(out));
}

Fields fields_of(const json::Value& object) {
  Fields fields;
  for (const int levels : {json::kMaxDocumentDepth, 2, 1, 0}) {
    fields.clear();
    if (add_fields(object, "", levels, fields)) break;
  }
  return fields;
}

const json::Value* value_at(const Fields& fields, const std::string& path) {
  const auto found = fields.find(path);
  return found == fields.end() ? nullptr : found->second;
}

bool is_same_value(const json::Value* a, const json::Value* b) {
  return a == nullptr || b == nullptr ? a == b : *a == *b;
}

std::vector<std::string> changed_paths(const Fields& before, const Fields& after) {
  std::vector<std::string> paths;
  for (const auto& [path, value] : after) {
    const json::Value* old = value_at(before, path);
    if (old != nullptr ? !(*old == *value) : !is_change_without_meaning(path, *value, before))
      paths.push_back(path);
  }
  for (const auto& [path, value] : before) {
    if (!after.contains(path) && !is_change_without_meaning(path, *value, after)) paths.push_back(path);
  }
  std::ranges::sort(paths);
  return paths;
}

}  // namespace coxswain::api
