// The query parameters of an endpoint: their description, and their checked values. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libs/api/meta/status.h"

namespace coxswain::registry::insight {

struct Parameter {
  enum class Type { kText, kNumber, kFlag };
  std::string_view name;
  std::string_view help;
  Type type = Type::kText;
  bool required = false;
  std::int64_t most = 1'024;  // the bytes of a text, or the value of a number; numbers begin at 0
  std::int64_t fallback = 0;  // the value of a number that is not given
};

inline Parameter text_parameter(std::string_view name, std::string_view help) { return {name, help}; }
inline Parameter required_parameter(std::string_view name, std::string_view help) {
  return {name, help, Parameter::Type::kText, true};
}
inline Parameter number_parameter(std::string_view name, std::string_view help, std::int64_t fallback,
                                  std::int64_t most) {
  return {name, help, Parameter::Type::kNumber, false, most, fallback};
}
inline Parameter flag_parameter(std::string_view name, std::string_view help) {
  return {name, help, Parameter::Type::kFlag};
}

json::Value describe_parameter(const Parameter& parameter);

class Query {
 public:
  // Fails with 400 if a parameter is unknown, repeated, missing or out of its bounds. Texts are valid UTF-8.
  static api::ApiResult<Query> parse(const std::vector<Parameter>& known,
                                     const std::vector<std::pair<std::string, std::string>>& given);

  std::string text(std::string_view name) const { return values_.get_string(name); }  // "" if not given
  std::int64_t number(std::string_view name) const { return values_.get_int(name); }
  bool flag(std::string_view name) const { return values_.get_bool(name); }

 private:
  json::Value values_;
};

}  // namespace coxswain::registry::insight
