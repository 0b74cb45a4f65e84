// int(), string(), type() and the like.
#include <charconv>
#include <cmath>
#include <string>

#include "libs/api/cel/functions.h"
#include "libs/api/cel/times.h"
#include "libs/api/rules/go_numbers.h"

namespace coxswain::api::cel {
namespace {

Value same(Machine&, Arguments a) { return a[0]; }

Value unreadable(Machine& machine, const std::string& wanted) {
  return machine.error("type conversion error from 'string' to '" + wanted + "'");
}

template <typename Number>
std::optional<Number> read_number(Machine& machine, std::string_view text) {
  if (!machine.work(text.size())) return std::nullopt;
  if (text.starts_with('+') && !text.starts_with("+-")) text.remove_prefix(1);
  Number number{};
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
  return read.ec == std::errc() && read.ptr == text.data() + text.size() ? std::optional(number)
                                                                         : std::nullopt;
}

Value to_int(Machine& machine, Arguments a) {
  if (a[0].kind == Kind::kString) {
    const auto number = read_number<std::int64_t>(machine, a[0].text());
    return number ? integer_value(*number) : unreadable(machine, "int");
  }
  if (a[0].kind == Kind::kDouble && std::abs(a[0].number) < 0x1p63)
    return integer_value(static_cast<std::int64_t>(a[0].number));
  const bool fits = a[0].kind == Kind::kUint ? a[0].natural <= INT64_MAX : a[0].kind != Kind::kDouble;
  return fits ? integer_value(a[0].integer) : fixed_error("integer overflow");
}

Value to_uint(Machine& machine, Arguments a) {
  if (a[0].kind == Kind::kString) {
    const auto number = read_number<std::uint64_t>(machine, a[0].text());
    return number ? uint_value(*number) : unreadable(machine, "uint");
  }
  if (a[0].kind == Kind::kDouble && a[0].number >= 0 && a[0].number < 0x1p64) {
    return uint_value(static_cast<std::uint64_t>(a[0].number));
  }
  const bool fits = a[0].kind == Kind::kUint || (a[0].kind == Kind::kInt && a[0].integer >= 0);
  return fits ? uint_value(a[0].natural) : fixed_error("unsigned integer overflow");
}

Value to_double(Machine& machine, Arguments a) {
  if (a[0].kind == Kind::kInt) return double_value(static_cast<double>(a[0].integer));
  if (a[0].kind == Kind::kUint) return double_value(static_cast<double>(a[0].natural));
  const auto number = machine.work(a[0].size) ? go_float(a[0].text()) : std::nullopt;
  return number ? double_value(*number) : unreadable(machine, "double");
}

Value to_bool(Machine& machine, Arguments a) {
  const std::string_view text = a[0].text();
  if (text == "1" || text == "t" || text == "T" || text == "true" || text == "True" || text == "TRUE")
    return bool_value(true);
  if (text == "0" || text == "f" || text == "F" || text == "false" || text == "False" || text == "FALSE")
    return bool_value(false);
  return unreadable(machine, "bool");
}

Value bytes_to_string(Machine&, Arguments a) {
  return json::is_utf8(a[0].text()) ? text_view(a[0].text())
                                    : fixed_error("invalid UTF-8 in bytes, cannot convert to string");
}

Value to_duration(Machine& machine, Arguments a) {
  if (!machine.work(4 * std::uint64_t{a[0].size})) return Machine::stop();
  const Result<std::int64_t> nanos = go_duration(a[0].text());
  return nanos.ok() ? integer_value(*nanos, Kind::kDuration)
                    : unreadable(machine, "google.protobuf.Duration");
}

Value to_timestamp(Machine& machine, Arguments a) {
  machine.work(a[0].size);
  const std::optional<Value> time = parse_timestamp(a[0].text());
  return time ? *time : unreadable(machine, "google.protobuf.Timestamp");
}

constexpr FunctionDefinition kFunctions[] = {
    {"dyn(A) dyn", same, Cost::kUnit, Estimate::kUnchanged},
    {"type(A) type", [](Machine&, Arguments a) { return text_view(type_name(a[0]), Kind::kType); }},
    {"int($) int", to_int, Cost::kUnit, Estimate::kPlain, "int uint double string timestamp duration"},
    {"uint($) uint", to_uint, Cost::kUnit, Estimate::kPlain, "int uint double string"},
    {"double(double) double", same},
    {"double($) double", to_double, Cost::kUnit, Estimate::kPlain, "int uint string"},
    {"bool(bool) bool", same},
    {"bool(string) bool", to_bool},
    {"string(string) string", same},
    {"string(bytes) string", bytes_to_string, Cost::kScan, Estimate::kFirst},
    {"string($) string", [](Machine& m, Arguments a) { return m.text(*scalar_text(a[0])); }, Cost::kUnit,
     Estimate::kPlain, "bool int uint double duration timestamp"},
    {"bytes(bytes) bytes", same},
    {"bytes(string) bytes", [](Machine&, Arguments a) { return text_view(a[0].text(), Kind::kBytes); },
     Cost::kScan, Estimate::kEncoded},
    {"duration(duration) duration", same},
    {"duration(string) duration", to_duration},
    {"timestamp(timestamp) timestamp", same},
    {"timestamp(string) timestamp", to_timestamp},
    {"timestamp(int) timestamp", [](Machine&, Arguments a) { return timestamp_value(a[0].integer, 0); }},
};

}  // namespace

std::span<const FunctionDefinition> conversion_functions() { return kFunctions; }

}  // namespace coxswain::api::cel
