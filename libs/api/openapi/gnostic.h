// OpenAPI documents in protobuf: the form in which Go clients ask for /openapi/v2. kubectl before 1.24
// validates every manifest with it, and has no other source.
//
// Format: the messages of gnostic's OpenAPIv2.proto and OpenAPIv3.proto; values of any type and extensions
// are carried as YAML text, and JSON is valid YAML. Only what our documents use is encoded.
#pragma once

#include <string>

#include "libs/common/json/json.h"

namespace coxswain::api::openapi {

inline constexpr const char* kGnosticContentType =
    "application/com.github.proto-openapi.spec.v2.v1.0+protobuf";
inline constexpr const char* kGnosticV3ContentType =
    "application/com.github.proto-openapi.spec.v3.v1.0+protobuf";

// `document` is the result of openapi_v2(). Pure.
std::string openapi_v2_protobuf(const json::Value& document);
// `document` is the result of openapi_v3(). Pure.
std::string openapi_v3_protobuf(const json::Value& document);

}  // namespace coxswain::api::openapi
