// The parts from which `create`, `run`, `expose`, `autoscale` and `set` build objects. Pure.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::cli::generate {

using json::Value;
using Words = std::vector<std::string>;

Error invalid_input(std::string message);

// Parses `layout`, which is YAML, and puts the values in the places $0 to $9. As in the API, a field is left
// out if its value is null, false, "", [] or {}.
Value shaped(std::string_view layout, std::initializer_list<Value> values = {});

// The values of a flag that may be repeated, and may have commas.
Words comma_separated(const Words& values);

struct Assignment {
  std::string key, value;
};
// Splits KEY=VALUE at the first "=". The error names the flag, but not the text, which may be a password.
Result<Assignment> assignment(std::string_view flag, const std::string& text);
Result<Value> map_of(std::string_view flag, const Words& assignments);
// "cpu=0.5,memory=1Gi", with the quantities in their canonical form.
Result<Value> amounts_of(std::string_view flag, const std::string& text);

Result<Value> number_of(std::string_view flag, const std::string& text, std::int64_t least,
                        std::int64_t most);
Result<Value> port_of(std::string_view flag, const std::string& text);  // null for ""
Result<Value> port_or_name(std::string_view flag, const std::string& text);
// A LabelSelector object for a text such as "app=web,tier in (a,b)".
Result<Value> selector_of(const std::string& text);

struct Subjects {
  Words users, groups, accounts;  // an account is NAMESPACE:NAME
};
// The subjects of a binding. `default_ns` is for an account that is written as :NAME.
Result<json::Array> subjects_of(const Subjects& subjects, const std::string& default_ns = {});

// The spec of a Pod, or that of the template in a workload. Null if the object has neither.
Value* pod_spec_in(Value& object);

}  // namespace coxswain::cli::generate
