#include "libs/api/types/codec_runtime.h"

#include <cstdio>
#include <limits>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"

namespace coxswain::api::codec {

void read(const json::Value& value, std::string& out) {
  if (value.is_string()) out = value.as_string();
}
void read(const json::Value& value, bool& out) {
  if (value.is_bool()) out = value.as_bool();
}
void read(const json::Value& value, std::vector<bool>::reference out) {
  bool element = false;
  read(value, element);
  out = element;
}
void read(const json::Value& value, std::int32_t& out) {
  if (value.type() != json::Type::kInt) return;
  const std::int64_t n = value.as_int();
  if (n >= std::numeric_limits<std::int32_t>::min() && n <= std::numeric_limits<std::int32_t>::max()) {
    out = static_cast<std::int32_t>(n);
  }
}
void read(const json::Value& value, std::int64_t& out) {
  if (value.type() == json::Type::kInt) out = value.as_int();
}
void read(const json::Value& value, double& out) {
  if (value.is_number()) out = value.as_double();
}
void read(const json::Value& value, Time& out) {
  std::int64_t ms = 0;
  if (value.is_string() && parse_rfc3339(value.as_string(), &ms)) out.unix_ms = ms;
}

void read(const json::Value& value, MicroTime& out) {
  std::int64_t ms = 0;
  if (!value.is_string() || !parse_rfc3339(value.as_string(), &ms)) return;
  std::int64_t micros = 0;  // the three digits after the milliseconds
  const std::string& text = value.as_string();
  if (text.size() > 20 && text[19] == '.') {
    int scale = 100;
    for (std::size_t i = 23; i < text.size() && i < 26 && text[i] >= '0' && text[i] <= '9';
         ++i, scale /= 10) {
      micros += (text[i] - '0') * scale;
    }
  }
  out.unix_us = ms * 1000 + micros;
}

void read(const json::Value& value, IntOrString& out) {
  if (value.is_string()) {
    out = IntOrString::of(value.as_string());
  } else if (value.type() == json::Type::kInt) {
    std::int32_t n = 0;
    read(value, n);
    out = IntOrString::of(n);
  }
}
void read(const json::Value& value, json::Value& out) { out = value; }
void read_bytes(const json::Value& value, std::string& out) {
  if (!value.is_string()) return;
  if (auto bytes = base64_decode(value.as_string())) out = std::move(*bytes);
}
void read_quantity(const json::Value& value, std::string& out) {
  if (value.is_string())
    out = value.as_string();
  else if (value.is_number())
    out = json::write(value);
}

json::Value write(const std::string& value) { return value; }
json::Value write(bool value) { return value; }
json::Value write(std::int32_t value) { return value; }
json::Value write(std::int64_t value) { return json::Value(static_cast<long>(value)); }
json::Value write(double value) { return value; }
json::Value write(const Time& value) {
  return value.is_zero() ? json::Value() : json::Value(format_rfc3339(value.unix_ms));
}

json::Value write(const MicroTime& value) {
  if (value.is_zero()) return {};
  // The result is non-negative even before 1970.
  const std::int64_t micros = (value.unix_us % 1'000'000 + 1'000'000) % 1'000'000;
  std::string text = format_rfc3339((value.unix_us - micros) / 1000);
  text.pop_back();
  char fraction[16];
  std::snprintf(fraction, sizeof(fraction), ".%06dZ", static_cast<int>(micros));
  return text + fraction;
}

json::Value write(const IntOrString& value) {
  return value.is_int ? json::Value(value.int_value) : json::Value(value.string_value);
}
json::Value write(const json::Value& value) { return value; }
json::Value write_bytes(const std::string& value) { return base64_encode(value); }
json::Value nested(json::Value object) {
  object.erase("apiVersion");
  object.erase("kind");
  return object;
}

bool is_zero(const std::string& value) { return value.empty(); }
bool is_zero(bool value) { return !value; }
bool is_zero(std::int32_t value) { return value == 0; }
bool is_zero(std::int64_t value) { return value == 0; }
bool is_zero(double value) { return value == 0; }
bool is_zero(const Time& value) { return value.is_zero(); }
bool is_zero(const MicroTime& value) { return value.is_zero(); }
bool is_zero(const IntOrString& value) { return value.is_int && value.int_value == 0; }
bool is_zero(const json::Value& value) { return value.is_null(); }

void put_value(json::Object& out, std::string_view name, json::Value&& value) {
  if (out.empty()) out.reserve(4);  // most objects have a few members
  out.append(std::string(name), std::move(value));
}
void put_nonempty(json::Object& out, std::string_view name, json::Value&& object) {
  if (!object.as_object().empty()) put_value(out, name, std::move(object));
}

using Texts = std::vector<std::string>;
using TextsByKey = std::map<std::string, std::string>;

template <typename T>
void read(const json::Value& value, std::optional<T>& out) {
  codec::read(value, out.emplace());
}
template <typename T>
json::Value write(const std::optional<T>& value) {
  return codec::write(*value);
}
template <typename T>
bool is_zero(const std::optional<T>& value) {
  return !value.has_value();
}

// A zero time would be written as null, which the api-server drops. It is omitted, so that the stored object
// equals the one that was sent.
static bool is_zero(const std::optional<Time>& value) { return !value || value->is_zero(); }

static void read(const json::Value& value, Texts& out) {
  if (!value.is_array()) return;
  out.clear();
  out.reserve(value.as_array().size());
  for (const json::Value& item : value.as_array()) read(item, out.emplace_back());
}
static void read(const json::Value& value, TextsByKey& out) {
  if (!value.is_object()) return;
  for (const json::Member& member : value.as_object()) read(member.second, out[member.first]);
}

static json::Value write(const Texts& texts) {
  json::Array out;
  out.reserve(texts.size());
  for (const std::string& text : texts) out.push_back(text);
  return out;
}
static json::Value write(const TextsByKey& texts) {
  json::Object out;
  out.reserve(texts.size());
  for (const auto& [key, text] : texts) out.append(key, text);
  return out;
}
static bool is_zero(const Texts& texts) { return texts.empty(); }
static bool is_zero(const TextsByKey& texts) { return texts.empty(); }

template <typename T>
void get(const json::Value& object, std::string_view name, T& out) {
  if (const json::Value* found = object.find(name); found != nullptr && !found->is_null())
    codec::read(*found, out);
}
template <typename T>
void put(json::Object& out, std::string_view name, const T& value) {
  put_value(out, name, codec::write(value));
}
template <typename T>
void put_nonzero(json::Object& out, std::string_view name, const T& value) {
  if (!codec::is_zero(value)) put_value(out, name, codec::write(value));
}

#define COXSWAIN_MEMBER(T)                                      \
  template void get(const json::Value&, std::string_view, T&);  \
  template void put(json::Object&, std::string_view, const T&); \
  template void put_nonzero(json::Object&, std::string_view, const T&);
#define COXSWAIN_MEMBERS(T) COXSWAIN_MEMBER(T) COXSWAIN_MEMBER(std::optional<T>)
COXSWAIN_MEMBERS(std::string)
COXSWAIN_MEMBERS(bool)
COXSWAIN_MEMBERS(std::int32_t)
COXSWAIN_MEMBERS(std::int64_t)
COXSWAIN_MEMBERS(double)
COXSWAIN_MEMBERS(Time)
COXSWAIN_MEMBERS(MicroTime)
COXSWAIN_MEMBERS(IntOrString)
COXSWAIN_MEMBER(json::Value)
COXSWAIN_MEMBER(Texts)
COXSWAIN_MEMBER(TextsByKey)

}  // namespace coxswain::api::codec
