#include "libs/registry/validation/field_errors.h"

#include <algorithm>

namespace coxswain::registry {
namespace {

std::string with_detail(std::string message, const std::string& detail) {
  return detail.empty() ? message : message + ": " + detail;
}

// Truncates a value to the size that a cause can hold, because a rule may quote a large list once for each
// element.
std::string shown(const json::Value& value) {
  return json::write_start(value, api::StatusCauses::kMaxTextBytes - 256);
}

}  // namespace

bool FieldErrors::only_count() {
  if (!out_.full()) return false;
  out_.count_one();
  return true;
}

void FieldErrors::add(const char* reason, const std::string& path, std::string message) {
  out_.push_back({reason, std::move(message), path});
}

void FieldErrors::required(const std::string& path, const std::string& detail) {
  if (only_count()) return;
  add("FieldValueRequired", path, with_detail("Required value", detail));
}
void FieldErrors::invalid(const std::string& path, const json::Value& value, const std::string& detail) {
  if (only_count()) return;
  add("FieldValueInvalid", path, with_detail("Invalid value: " + shown(value), detail));
}
void FieldErrors::invalid(const std::string& path, const std::string& detail) {
  if (only_count()) return;
  add("FieldValueInvalid", path, "Invalid value: " + detail);
}
void FieldErrors::invalid_each(const std::string& path, const json::Value& value,
                               const api::NameErrors& details) {
  for (const std::string& detail : details) invalid(path, value, detail);
}
void FieldErrors::not_supported(const std::string& path, const json::Value& value,
                                std::initializer_list<std::string_view> supported) {
  if (only_count()) return;
  std::string text = "Unsupported value: " + shown(value) + ": supported values: ";
  bool first = true;
  for (const std::string_view word : supported) {
    text += (first ? "\"" : ", \"") + std::string(word) + "\"";
    first = false;
  }
  add("FieldValueNotSupported", path, std::move(text));
}
void FieldErrors::forbidden(const std::string& path, const std::string& detail) {
  if (only_count()) return;
  add("FieldValueForbidden", path, "Forbidden: " + detail);
}
void FieldErrors::duplicate(const std::string& path, const json::Value& value, const std::string& detail) {
  if (only_count()) return;
  add("FieldValueDuplicate", path, with_detail("Duplicate value: " + shown(value), detail));
}
void FieldErrors::not_found(const std::string& path, const json::Value& value) {
  if (only_count()) return;
  add("FieldValueNotFound", path, "Not found: " + shown(value));
}
void FieldErrors::too_long(const std::string& path, std::size_t max_bytes) {
  if (only_count()) return;
  add("FieldValueTooLong", path, "Too long: may not be more than " + std::to_string(max_bytes) + " bytes");
}
void FieldErrors::too_many(const std::string& path, std::size_t actual, std::size_t max) {
  if (only_count()) return;
  add("FieldValueTooMany", path,
      "Too many: " + std::to_string(actual) + ": must have at most " + std::to_string(max) + " items");
}

void FieldErrors::non_negative(const std::string& path, std::int64_t value) {
  if (value < 0) invalid(path, json::Value(static_cast<long>(value)), "must be greater than or equal to 0");
}
void FieldErrors::port(const std::string& path, std::int64_t value) {
  invalid_each(path, json::Value(static_cast<long>(value)), api::check_port_number(value));
}
void FieldErrors::one_of(const std::string& path, const std::string& value,
                         std::initializer_list<std::string_view> values) {
  if (value.empty()) return required(path);
  supported(path, value, values);
}
void FieldErrors::supported(const std::string& path, const std::string& value,
                            std::initializer_list<std::string_view> values) {
  if (!std::ranges::contains(values, value)) not_supported(path, value, values);
}
void FieldErrors::immutable(const std::string& path, const json::Value* before, const json::Value* now) {
  static const json::Value null;
  const json::Value& a = before == nullptr ? null : *before;
  const json::Value& b = now == nullptr ? null : *now;
  if (!(a == b)) invalid(path, b, "field is immutable");
}

std::string indexed(const std::string& path, std::size_t index) { return keyed(path, std::to_string(index)); }
std::string keyed(const std::string& path, const std::string& key) {
  std::string text;
  text.reserve(path.size() + key.size() + 2);
  text += path;
  text += '[';
  text += key;
  text += ']';
  return text;
}

}  // namespace coxswain::registry
