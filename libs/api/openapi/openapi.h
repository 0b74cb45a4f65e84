// OpenAPI documents (v2 and v3), made from the served resources of the catalogue. Pure. The documents are
// large and rarely requested, so generate them on demand, and cache them only in compressed form.
//
// Clients rely on these parts: kubectl explain follows paths -> x-kubernetes-group-version-kind -> schema;
// kubectl apply looks for the `fieldValidation` and `dryRun` parameters and the patch keys.
// A document has the paths and kinds of subresources only if `describe` is given.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libs/api/openapi/discovery.h"
#include "libs/api/openapi/schemas.h"
#include "libs/api/schema/schema.h"
#include "libs/common/json/json.h"

namespace coxswain::api::openapi {

// Callbacks that supply the schemas of custom kinds, which are not in the schema table. If they are not set,
// all kinds are treated as built-in.
struct CustomSchemas {
  // Returns a text that changes with the kind's schema, or "" for a built-in kind.
  std::string_view (*fingerprint)(const schema::Resource& resource) = nullptr;
  json::Value (*schema)(const schema::Resource& resource, Dialect dialect) = nullptr;

  bool has(const schema::Resource& resource) const {
    return fingerprint != nullptr && !fingerprint(resource).empty();
  }
};

// "api/v1", "apis/apps/v1": the key of a group version in /openapi/v3.
std::string group_version_path(std::string_view group, std::string_view version);

// /openapi/v3/api/v1, /openapi/v3/apis/GROUP/VERSION. Null when nothing is served there.
json::Value openapi_v3(const std::vector<const schema::Resource*>& resources, std::string_view group,
                       std::string_view version, const CustomSchemas& custom = {},
                       DescribeSubresource describe = nullptr);
// /openapi/v3/PATH for a path without resources, such as "version", "apis" or "apis/apps". Null for others.
json::Value openapi_v3_plain(const std::vector<const schema::Resource*>& resources, std::string_view path,
                             const CustomSchemas& custom = {});
// /openapi/v3: links with a content hash, so that clients may cache each document permanently.
json::Value openapi_v3_root(const std::vector<const schema::Resource*>& resources,
                            const CustomSchemas& custom = {}, DescribeSubresource describe = nullptr);

// /openapi/v2; gnostic.h has its protobuf form, which Go clients ask for.
// It lacks the schemas of custom kinds.
json::Value openapi_v2(const std::vector<const schema::Resource*>& resources,
                       const CustomSchemas& custom = {}, DescribeSubresource describe = nullptr);
// The whole document as JSON text, or in protobuf. The schemas of custom kinds can be tens of megabytes, so
// only one of them is in memory as a tree at a time. `extension_parts` are results of extension_part() as
// JSON text, for group versions that are not in `resources`.
std::string write_openapi_v2(const std::vector<const schema::Resource*>& resources,
                             const CustomSchemas& custom,
                             const std::vector<std::string_view>& extension_parts, bool protobuf,
                             DescribeSubresource describe = nullptr);

}  // namespace coxswain::api::openapi
