#include "libs/registry/documents/config_file.h"

#include "libs/api/yaml/yaml.h"

namespace coxswain::registry {
namespace {

Result<void> check_shape(const json::Value& value, const json::Value& shape, const std::string& path) {
  if (value.type() != shape.type())
    return make_error(ErrorCode::kInvalidArgument,
                      path + " must have the type " + std::string(json::to_string(shape.type())));
  for (std::size_t i = 0; value.is_array() && i < value.as_array().size(); ++i)
    COX_RETURN_IF_ERROR(
        check_shape(value.as_array()[i], shape.as_array()[0], path + "[" + std::to_string(i) + "]"));
  if (!value.is_object() || shape.as_object().empty()) return {};
  for (const auto& [name, member] : value.as_object()) {
    if (shape.find(name) == nullptr)
      return make_error(ErrorCode::kInvalidArgument, path + " has the unknown field " + json::write(name));
    if (!member.is_null()) COX_RETURN_IF_ERROR(check_shape(member, *shape.find(name), path + "." + name));
  }
  return {};
}

}  // namespace

Result<json::Value> parse_config_file(std::string_view yaml_text, std::string_view shape_json,
                                      const std::string& name) {
  COX_ASSIGN_OR_RETURN(json::Value given, yaml::parse(yaml_text));
  COX_RETURN_IF_ERROR(check_shape(given, *json::parse(shape_json), name));
  return given;
}

}  // namespace coxswain::registry
