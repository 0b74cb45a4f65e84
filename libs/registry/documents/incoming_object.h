// Builds an object from a client's request: decodes and checks bodies and patches, and applies defaults.
// Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libs/api/meta/status.h"
#include "libs/api/schema/schema.h"
#include "libs/common/json/json.h"
#include "libs/registry/catalogue/strategy.h"
#include "libs/registry/custom/nulls.h"
#include "libs/registry/request/media.h"

namespace coxswain::registry {

enum class FieldValidation { kIgnore, kWarn, kStrict };
// Parses the query parameter. An empty value means Warn, and an unknown value fails with 422.
api::ApiResult<FieldValidation> parse_field_validation(std::string_view text);

// The maximum memory that defaulting may add to an object. The limit is higher for an object with a status,
// so that a status can still be written to an object that has reached the lower limit.
inline constexpr std::size_t kMaxDefaultBytes = 8 * 1024 * 1024;
inline constexpr std::size_t kMaxDefaultBytesWithStatus = 10 * 1024 * 1024;

// Decodes a request body as an object of `resource`. A built-in object may leave out its kind and apiVersion,
// but not specify different ones (400). Unknown fields are dropped. Each unknown field and each duplicate key
// is a warning, or an error (400) when the validation is strict.
api::ApiResult<json::Value> decode_object(const api::schema::Resource& resource, std::string_view body,
                                          BodyType type, FieldValidation validation,
                                          std::vector<std::string>* warnings,
                                          std::size_t most_default_bytes = kMaxDefaultBytes,
                                          Nulls nulls = Nulls::kDropped);
// Parses JSON from a client, at a cost that is bounded by its size. `duplicates` may be null.
Result<json::Value> parse_json(std::string_view text, std::vector<std::string>* duplicates = nullptr);
// Returns a message for each duplicate key. `paths` are those that the parser has collected.
std::vector<std::string> describe_yaml_duplicates(std::string_view body, std::vector<std::string> paths);
// Decodes a JSON, YAML or protobuf body of any known kind (DeleteOptions, Scale, Binding, Eviction), without
// validating it.
api::ApiResult<json::Value> decode_any(std::string_view body, BodyType type);

// Drops unknown fields of a document and checks the types of the rest; 400, see decode_object.
// `mistakes` are messages about the text of the request, which are reported before the unknown fields.
api::ApiResult<void> settle_unknown_fields(const api::schema::Resource& resource, json::Value& object,
                                           std::vector<std::string> mistakes, FieldValidation validation,
                                           std::vector<std::string>* warnings,
                                           std::size_t most_default_bytes = kMaxDefaultBytes,
                                           Nulls nulls = Nulls::kDropped);

// Sets the defaults of the schema and of the kind. Returns whether a quantity was rounded.
bool apply_defaults(const api::schema::Resource& resource, const Strategy& strategy, json::Value& object);

// Applies a patch in any of the formats that PATCH takes.
api::ApiResult<json::Value> apply_patch(const api::schema::Type& type, PatchType kind,
                                        const json::Value& patch, const json::Value& current);
// This overload takes an unparsed patch for an object of `resource`. The patch cannot change the kind.
// `mistakes` may be null, and gets the messages for settle_unknown_fields().
api::ApiResult<json::Value> apply_patch(const api::schema::Resource& resource, PatchType type,
                                        std::string_view patch, const json::Value& current,
                                        std::vector<std::string>* mistakes);

}  // namespace coxswain::registry
