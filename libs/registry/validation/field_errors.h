// Collects the validation errors of an object as StatusCauses, in Kubernetes' message forms.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "libs/api/meta/names.h"
#include "libs/api/meta/status.h"
#include "libs/common/json/members.h"

namespace coxswain::registry {

class FieldErrors {
 public:
  explicit FieldErrors(api::StatusCauses& out) : out_(out) {}

  void required(const std::string& path, const std::string& detail = {});
  void invalid(const std::string& path, const json::Value& value, const std::string& detail);
  // Omits the value from the message, as Kubernetes does where the value would not help.
  void invalid(const std::string& path, const std::string& detail);
  void invalid_each(const std::string& path, const json::Value& value, const api::NameErrors& details);
  void not_supported(const std::string& path, const json::Value& value,
                     std::initializer_list<std::string_view> supported);
  void forbidden(const std::string& path, const std::string& detail);
  void duplicate(const std::string& path, const json::Value& value, const std::string& detail = {});
  void not_found(const std::string& path, const json::Value& value);
  void too_long(const std::string& path, std::size_t max_bytes);
  void too_many(const std::string& path, std::size_t actual, std::size_t max);

  std::size_t count() const { return out_.total(); }

  // The commonest rules.
  void non_negative(const std::string& path, std::int64_t value);
  void port(const std::string& path, std::int64_t value);
  // Adds a cause when `value` is not listed; an empty value is Required.
  void one_of(const std::string& path, const std::string& value,
              std::initializer_list<std::string_view> supported);
  // Adds the cause NotSupported when `value` is not listed, even if it is empty.
  void supported(const std::string& path, const std::string& value,
                 std::initializer_list<std::string_view> supported);
  void immutable(const std::string& path, const json::Value* before, const json::Value* now);

 private:
  // If the error's text would not be kept, counts the error and returns true. Texts can be as long as the
  // object.
  bool only_count();
  void add(const char* reason, const std::string& path, std::string message);
  api::StatusCauses& out_;
};

std::string indexed(const std::string& path, std::size_t index);     // "a[3]"
std::string keyed(const std::string& path, const std::string& key);  // "a[key]"

}  // namespace coxswain::registry
