#include "cli/wait_condition.h"

#include "cli/jsonpath.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

Error bad_condition(std::string message) {
  return make_error(ErrorCode::kInvalidArgument, std::move(message));
}

// The = in a filter such as [?(@.type=="Ready")] belongs to the path.
std::size_t equals_after_path(std::string_view text) {
  int depth = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '=' && depth == 0) return i;
    depth += text[i] == '[' || text[i] == '{' ? 1 : text[i] == ']' || text[i] == '}' ? -1 : 0;
  }
  return std::string_view::npos;
}

}  // namespace

Result<WaitCondition> WaitCondition::parse(const std::string& text) {
  if (iequals(text, "create")) return WaitCondition{Kind::kCreate, "", ""};
  if (iequals(text, "delete")) return WaitCondition{Kind::kDelete, "", ""};
  const std::string lower = to_lower(text), rest = text.substr(text.find('=') + 1);
  const std::size_t equals = equals_after_path(rest);
  const std::string name = rest.substr(0, equals);
  std::string value = equals == std::string::npos ? "" : rest.substr(equals + 1);
  if (value.size() >= 2 && (value[0] == '"' || value[0] == '\'') && value.back() == value[0])
    value = value.substr(1, value.size() - 2);
  if (equals != std::string::npos && value.empty())
    return bad_condition("--for=" + text + " needs a value after =");
  if (lower.starts_with("condition=") && !name.empty())
    return WaitCondition{Kind::kStatus, name, value.empty() ? "true" : value};
  if (!lower.starts_with("jsonpath=")) {
    return bad_condition("unrecognized condition: \"" + text +
                         "\"; write create, delete, condition=TYPE[=STATUS] or jsonpath=PATH[=VALUE]");
  }
  COX_RETURN_IF_ERROR(find_jsonpath(name, json::Value()));
  return WaitCondition{Kind::kJsonPath, name, value};
}

Result<bool> WaitCondition::holds_for(const json::Value& live) const {
  if (kind == Kind::kCreate || kind == Kind::kDelete) return kind == Kind::kCreate;
  if (kind == Kind::kJsonPath) {
    // An index that is out of bounds now may exist later.
    const auto found = find_jsonpath(name, live).value_or({});
    if (found.size() > 1) return bad_condition("the JSONPath " + name + " matches more than one value");
    if (found.empty() || value.empty()) return !found.empty();
    if (found[0]->is_object() || found[0]->is_array())
      return bad_condition("the JSONPath " + name +
                           " leads to an object or a list, which cannot be compared");
    return trim(found[0]->is_string() ? found[0]->as_string() : json::write(*found[0])) == trim(value);
  }
  for (const json::Value& condition : json::list_at_path(live, {"status", "conditions"})) {
    if (!iequals(condition.get_string("type"), name)) continue;
    const json::Value* metadata = live.find("metadata");
    const std::int64_t generation = metadata == nullptr ? 0 : metadata->get_int("generation");
    const std::int64_t observed = condition.get_int(
        "observedGeneration", live.find("status")->get_int("observedGeneration", generation));
    return observed >= generation && iequals(condition.get_string("status"), value);
  }
  return false;
}

}  // namespace coxswain::cli
