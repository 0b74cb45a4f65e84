#include "cli/generate/parts.h"

#include "libs/api/meta/names.h"
#include "libs/api/meta/quantity.h"
#include "libs/api/rules/selector.h"
#include "libs/api/yaml/yaml.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/string_list.h"

namespace coxswain::cli::generate {
namespace {

// Returns whether `place` has become an empty value.
bool fill_places(Value& place, const Value* values, std::size_t count) {
  if (place.is_object()) {
    Value kept = Value::object();
    for (auto& [name, member] : place.as_object())
      if (!fill_places(member, values, count)) kept.set(name, std::move(member));
    place = std::move(kept);
  } else if (place.is_array()) {
    for (Value& element : place.as_array()) fill_places(element, values, count);
  } else if (place.is_string() && place.as_string().starts_with('$')) {
    const auto index = static_cast<std::size_t>(place.as_string()[1] - '0');
    COX_CHECK(index < count);
    place = values[index];
    return place.is_null() || place == false || place == "" || place == Value::array() ||
           place == Value::object();
  }
  return false;
}

}  // namespace

Error invalid_input(std::string message) {
  return make_error(ErrorCode::kInvalidArgument, std::move(message));
}

Value shaped(std::string_view layout, std::initializer_list<Value> values) {
  Value document = yaml::parse(layout).value();
  fill_places(document, values.begin(), values.size());
  return document;
}

Words comma_separated(const Words& values) {
  Words words;
  for (const std::string& value : values)
    if (!value.empty())
      for (std::string& word : split(value, ',')) words.push_back(std::move(word));
  return words;
}

Result<Assignment> assignment(std::string_view flag, const std::string& text) {
  const std::size_t equals = text.find('=');
  if (equals == 0 || equals == std::string::npos)
    return invalid_input(std::string(flag) + " must be KEY=VALUE");
  return Assignment{text.substr(0, equals), text.substr(equals + 1)};
}

Result<Value> map_of(std::string_view flag, const Words& assignments) {
  Value map = Value::object();
  for (const std::string& text : assignments) {
    COX_ASSIGN_OR_RETURN(const Assignment pair, assignment(flag, text));
    map.set(pair.key, pair.value);
  }
  return map;
}

Result<Value> amounts_of(std::string_view flag, const std::string& text) {
  COX_ASSIGN_OR_RETURN(Value amounts, map_of(flag, comma_separated({text})));
  for (auto& [name, amount] : amounts.as_object()) {
    const Result<api::Quantity> quantity = api::Quantity::parse(amount.as_string());
    if (!quantity.ok())
      return invalid_input(std::string(flag) + ": " + name + " needs a quantity such as 2, 500m or 1Gi");
    amount = quantity->to_string();
  }
  return amounts;
}

Result<Value> number_of(std::string_view flag, const std::string& text, std::int64_t least,
                        std::int64_t most) {
  const std::optional<std::int64_t> number = parse_int64(text);
  if (number && *number >= least && *number <= most) return Value(*number);
  return invalid_input(std::string(flag) + " needs a number from " + std::to_string(least) + " to " +
                       std::to_string(most) + ", not \"" + text + "\"");
}

Result<Value> port_of(std::string_view flag, const std::string& text) {
  return text.empty() ? Value() : number_of(flag, text, 0, 65'535);
}

Result<Value> port_or_name(std::string_view flag, const std::string& text) {
  return api::check_port_name(text).empty() ? Value(text) : number_of(flag, text, 1, 65'535);
}

Result<Value> selector_of(const std::string& text) {
  using Op = api::Requirement::Op;
  COX_ASSIGN_OR_RETURN(const api::LabelSelector selector, api::LabelSelector::parse(text));
  Value labels, expressions;
  for (const auto& [key, op, values] : selector.requirements()) {
    if (op == Op::kGreater || op == Op::kLess)
      return invalid_input("the selector of an object cannot have < or >");
    const char* name = op == Op::kExists      ? "Exists"
                       : op == Op::kNotExists ? "DoesNotExist"
                       : op == Op::kIn        ? "In"
                                              : "NotIn";
    if (op == Op::kEquals)
      labels.set(key, join(values, ""));
    else
      expressions.push_back(
          shaped("{key: $0, operator: $1, values: $2}", {key, name, json::list_of_strings(values)}));
  }
  return shaped("{matchLabels: $0, matchExpressions: $1}", {labels, expressions});
}

Result<json::Array> subjects_of(const Subjects& subjects, const std::string& default_ns) {
  constexpr char kPerson[] = "{apiGroup: rbac.authorization.k8s.io, kind: $0, name: $1}";
  json::Array list;
  for (const std::string& name : subjects.users) list.push_back(shaped(kPerson, {"User", name}));
  for (const std::string& name : subjects.groups) list.push_back(shaped(kPerson, {"Group", name}));
  for (const std::string& account : subjects.accounts) {
    Words parts = split(account, ':');
    if (parts[0].empty()) parts[0] = default_ns;
    if (parts.size() != 2 || parts[0].empty() || parts[1].empty())
      return invalid_input("serviceaccount must be <namespace>:<name>");
    list.push_back(shaped("{kind: ServiceAccount, namespace: $0, name: $1}", {parts[0], parts[1]}));
  }
  return list;
}

Value* pod_spec_in(Value& object) {
  const std::string kind = object.get_string("kind");
  Value* spec = kind == "Pod"       ? object.find("spec")
                : kind == "CronJob" ? object.find_path({"spec", "jobTemplate", "spec", "template", "spec"})
                                    : object.find_path({"spec", "template", "spec"});
  return spec != nullptr && spec->is_object() ? spec : nullptr;
}

}  // namespace coxswain::cli::generate
