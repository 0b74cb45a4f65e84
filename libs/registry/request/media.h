// Content negotiation: the formats of the request body and of the response. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace coxswain::registry {

enum class BodyType { kJson, kYaml, kProtobuf };
// Parses a Content-Type, which defaults to JSON. Returns nullopt if it is unsupported (415).
std::optional<BodyType> body_type(std::string_view content_type);
// Whether the content type is missing, or one that the API does not read. Browsers send some of these to
// other sites without a CORS preflight, such as those of forms and pings.
bool is_foreign_body_type(std::string_view content_type);

enum class PatchType { kJson, kMerge, kStrategic, kApply };
std::optional<PatchType> patch_type(std::string_view content_type);

struct Output {
  enum class Shape { kFull, kTable, kPartial };  // kPartial: PartialObjectMetadata(List)
  Shape shape = Shape::kFull;
  BodyType type = BodyType::kJson;
  bool pretty = false;          // has an effect only on JSON
  bool is_beta = false;         // the client has asked for meta.k8s.io/v1beta1
  bool drops_managers = false;  // the client wants objects without metadata.managedFields (decision 0104)
  bool is_compact_json() const { return type == BodyType::kJson && !pretty; }
};
std::string_view content_type_of(BodyType type);

// The optional formats that an endpoint has.
struct Offered {
  bool table = true;
  bool protobuf = false;           // for whole objects
  bool protobuf_metadata = false;  // for PartialObjectMetadata
  bool is_list = false;            // the answer cannot be the metadata of one object
};
// The first alternative of `accept` that can be served, by quality and then order; nullopt: 406.
std::optional<Output> negotiate(std::string_view accept, Offered offered = {});

inline constexpr std::string_view kSupportedMediaTypes = "application/json, application/yaml";
inline constexpr std::string_view kSupportedBodyTypes =
    "application/json, application/yaml, application/vnd.kubernetes.protobuf";
inline constexpr std::string_view kSupportedPatchTypes =
    "application/json-patch+json, application/merge-patch+json, application/strategic-merge-patch+json, "
    "application/apply-patch+yaml";

}  // namespace coxswain::registry
