#include "libs/registry/request/media.h"

#include <cstdlib>

#include "libs/common/base/strings.h"

namespace coxswain::registry {
namespace {

std::string_view next_part(std::string_view& text, char separator) {
  const std::size_t at = text.find(separator);
  const std::string_view part = text.substr(0, at);
  text.remove_prefix(at == std::string_view::npos ? text.size() : at + 1);
  return trim(part);
}

struct MediaType {
  std::string_view type;
  std::string_view as;
  std::string_view group;
  std::string_view version;
  std::string_view drop;
  double quality = 1;
};

MediaType parse_media_type(std::string_view text) {
  MediaType media;
  media.type = next_part(text, ';');
  while (!text.empty()) {
    std::string_view parameter = next_part(text, ';');
    const std::string_view key = next_part(parameter, '=');
    if (key == "as") media.as = parameter;
    if (key == "g") media.group = parameter;
    if (key == "v") media.version = parameter;
    if (key == "drop") media.drop = parameter;
    if (key == "q") media.quality = std::strtod(std::string(parameter).c_str(), nullptr);
  }
  return media;
}

std::optional<Output> output_of(const MediaType& media) {
  Output output;
  // Other fields are ignored, because a client must expect to get them from a server without this parameter.
  for (std::string_view fields = media.drop; !fields.empty();)
    output.drops_managers |= next_part(fields, '+') == "metadata.managedFields";
  if (iequals(media.type, "application/yaml")) {
    output.type = BodyType::kYaml;
  } else if (iequals(media.type, content_type_of(BodyType::kProtobuf))) {
    output.type = BodyType::kProtobuf;
  } else if (!iequals(media.type, "application/json") && media.type != "*/*" &&
             media.type != "application/*") {
    return std::nullopt;
  }
  if (media.as.empty() && media.group.empty() && media.version.empty()) return output;
  if (media.group != "meta.k8s.io" || (media.version != "v1" && media.version != "v1beta1"))
    return std::nullopt;
  if (media.as == "Table") {
    output.shape = Output::Shape::kTable;
    output.is_beta = media.version == "v1beta1";
  } else if (media.as == "PartialObjectMetadata" || media.as == "PartialObjectMetadataList") {
    output.shape = Output::Shape::kPartial;
    // The protobuf message of a list of v1beta1 has other field numbers, and is not built in.
    output.is_beta = media.version == "v1beta1" &&
                     (output.type != BodyType::kProtobuf || media.as == "PartialObjectMetadata");
  } else {
    return std::nullopt;
  }
  return output;
}

bool is_offered(const Output& output, Offered offered) {
  const bool is_protobuf = output.type == BodyType::kProtobuf;
  if (output.shape == Output::Shape::kTable) return offered.table && !is_protobuf;
  return !is_protobuf ||
         (output.shape == Output::Shape::kFull ? offered.protobuf : offered.protobuf_metadata);
}

}  // namespace

std::string_view content_type_of(BodyType type) {
  return type == BodyType::kJson   ? "application/json"
         : type == BodyType::kYaml ? "application/yaml"
                                   : "application/vnd.kubernetes.protobuf";
}

std::optional<BodyType> body_type(std::string_view content_type) {
  const std::string_view type = parse_media_type(content_type).type;
  if (type.empty() || iequals(type, "application/json") || type == "*/*") return BodyType::kJson;
  if (iequals(type, "application/yaml") || iequals(type, "application/x-yaml") ||
      iequals(type, "text/yaml")) {
    return BodyType::kYaml;
  }
  if (iequals(type, "application/vnd.kubernetes.protobuf")) return BodyType::kProtobuf;
  return std::nullopt;
}

bool is_foreign_body_type(std::string_view content_type) {
  return parse_media_type(content_type).type.empty() || !body_type(content_type).has_value();
}

std::optional<PatchType> patch_type(std::string_view content_type) {
  const std::string_view type = parse_media_type(content_type).type;
  if (iequals(type, "application/json-patch+json")) return PatchType::kJson;
  if (iequals(type, "application/merge-patch+json")) return PatchType::kMerge;
  if (iequals(type, "application/strategic-merge-patch+json")) return PatchType::kStrategic;
  if (iequals(type, "application/apply-patch+yaml")) return PatchType::kApply;
  return std::nullopt;
}

std::optional<Output> negotiate(std::string_view accept, Offered offered) {
  if (trim(accept).empty()) return Output{};
  std::optional<Output> best;
  double best_quality = 0;
  while (!accept.empty()) {
    const MediaType media = parse_media_type(next_part(accept, ','));
    if (media.quality <= best_quality || (offered.is_list && media.as == "PartialObjectMetadata")) continue;
    if (std::optional<Output> output = output_of(media); output && is_offered(*output, offered)) {
      best = output;
      best_quality = media.quality;
    }
  }
  return best;
}

}  // namespace coxswain::registry
