// metadata.managedFields in the bytes of a stored object. The list directly follows the resourceVersion, and
// stays text on the write path (decision 0024). Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "libs/api/meta/status.h"
#include "libs/common/json/json.h"

namespace coxswain::registry {

// Returns the list as a substring of `stored`, or "" if the object has no managedFields.
std::string_view managed_fields_text(std::string_view stored);

// These functions copy or parse `stored` without `list`, which is the result of managed_fields_text().
std::string text_without(std::string_view stored, std::string_view list);
api::ApiResult<json::Value> decode_without(std::string_view stored, std::string_view list);

// How many bytes a list adds to an object.
std::size_t managed_fields_bytes(std::string_view list);

// `bytes` and `splice_at` come from encode(), for an object without managedFields.
void insert_managed_fields(std::string_view list, std::size_t splice_at, std::string& bytes);

// Adds the list to a parsed object, for a response that is not made of stored bytes.
void set_managed_fields(std::string_view list, json::Value& object);

}  // namespace coxswain::registry
