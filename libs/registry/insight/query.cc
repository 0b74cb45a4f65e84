#include "libs/registry/insight/query.h"

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"

namespace coxswain::registry::insight {
namespace {

api::Status bad_parameter(std::string_view name, const std::string& problem) {
  return api::bad_request("the parameter \"" + utf8_repaired(name.substr(0, 64)) + "\" " + problem);
}

api::ApiResult<json::Value> value_of(const Parameter& parameter, const std::string& text) {
  const std::string most = std::to_string(parameter.most);
  if (parameter.type == Parameter::Type::kFlag) {
    if (text.empty() || text == "true" || text == "false") return json::Value(text != "false");
    return bad_parameter(parameter.name, "must be true or false");
  }
  if (parameter.type == Parameter::Type::kNumber) {
    const std::int64_t number = parse_int64(text).value_or(-1);
    if (number >= 0 && number <= parameter.most) return json::Value(number);
    return bad_parameter(parameter.name, "must be a number from 0 to " + most);
  }
  if (std::cmp_less_equal(text.size(), parameter.most) && json::is_utf8(text)) return json::Value(text);
  return bad_parameter(parameter.name, "must be UTF-8 text of at most " + most + " bytes");
}

}  // namespace

json::Value describe_parameter(const Parameter& parameter) {
  constexpr const char* kTypes[] = {"string", "integer", "boolean"};
  json::Value out = json::Value::object({{"name", parameter.name},
                                         {"type", kTypes[static_cast<int>(parameter.type)]},
                                         {"required", parameter.required},
                                         {"description", parameter.help}});
  if (parameter.type == Parameter::Type::kText) out.set("maxLength", parameter.most);
  if (parameter.type == Parameter::Type::kNumber) {
    out.set("default", parameter.fallback);
    out.set("maximum", parameter.most);
  }
  return out;
}

api::ApiResult<Query> Query::parse(const std::vector<Parameter>& known,
                                   const std::vector<std::pair<std::string, std::string>>& given) {
  // The audit log keeps 4 KiB of a URI. A longer query could hide its meaning behind padding.
  constexpr std::size_t kMostEncodedBytes = 4'000;
  std::size_t bytes = 0;
  for (const auto& [name, text] : given) bytes += url_encode(name).size() + url_encode(text).size() + 2;
  if (bytes > kMostEncodedBytes)
    return api::bad_request("the query is longer than 4,000 bytes: use fewer or shorter parameters");
  Query query;
  for (const auto& [name, text] : given) {
    if (name == "pretty" || name == "timeout") continue;  // the request chain reads these
    const auto parameter = std::ranges::find(known, name, &Parameter::name);
    if (parameter == known.end())
      return bad_parameter(name, "is unknown; GET /insight/v1 lists the parameters of each endpoint");
    if (query.values_.find(name) != nullptr) return bad_parameter(name, "may be given only once");
    COX_ASSIGN_OR_RETURN(json::Value value, value_of(*parameter, text));
    query.values_.set(name, std::move(value));
  }
  for (const Parameter& parameter : known) {
    const json::Value* value = query.values_.find(parameter.name);
    if (parameter.required && (value == nullptr || *value == json::Value("")))
      return bad_parameter(parameter.name, "is required. " + std::string(parameter.help));
    if (value == nullptr && parameter.type == Parameter::Type::kNumber)
      query.values_.set(parameter.name, parameter.fallback);
  }
  return query;
}

}  // namespace coxswain::registry::insight
