#include "libs/api/patch/difference.h"

namespace coxswain::api {

json::Value merge_patch_between(const json::Value& before, const json::Value& after) {
  if (!before.is_object() || !after.is_object()) return after;
  json::Value patch = json::Value::object();
  for (const auto& [name, value] : before.as_object())
    if (after.find(name) == nullptr) patch.set(name, nullptr);
  for (const auto& [name, value] : after.as_object()) {
    const json::Value* old = before.find(name);
    if (old == nullptr || *old != value)
      patch.set(name, old == nullptr ? value : merge_patch_between(*old, value));
  }
  return patch;
}

}  // namespace coxswain::api
