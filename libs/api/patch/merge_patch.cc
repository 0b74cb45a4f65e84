#include "libs/api/patch/patch.h"

namespace coxswain::api {
namespace {

// Unlike RFC 7386, Kubernetes also drops the null members of the objects in a list.
void drop_null_members(json::Value& value) {
  if (value.is_array()) {
    for (json::Value& item : value.as_array()) drop_null_members(item);
  } else if (value.is_object()) {
    value.as_object().erase_if([](const json::Member& member) { return member.second.is_null(); });
    for (json::Member& member : value.as_object()) drop_null_members(member.second);
  }
}

void merge(const json::Value& patch, json::Value& target) {
  if (!target.is_object()) target = json::Value::object();
  for (const json::Member& member : patch.as_object()) {
    if (member.second.is_null()) {
      target.erase(member.first);
    } else if (member.second.is_object()) {
      merge(member.second, target[member.first]);
    } else {
      json::Value value = member.second;
      drop_null_members(value);
      target.set(member.first, std::move(value));
    }
  }
}

}  // namespace

ApiResult<json::Value> apply_merge_patch(const json::Value& patch, json::Value document) {
  if (!patch.is_object()) return bad_request("a merge patch must be a JSON object");
  merge(patch, document);
  return document;
}

}  // namespace coxswain::api
