// Arithmetic, comparisons, `in`, and joining with `+`.
#include <cstdint>
#include <functional>
#include <string>

#include "libs/api/cel/functions.h"
#include "libs/api/cel/times.h"

namespace coxswain::api::cel {
namespace {

using Wide = __int128;

Wide wide(const Value& value) {
  return value.kind == Kind::kUint ? Wide{value.natural} : Wide{value.integer};
}

Value narrowed(Wide number, Kind kind) {
  if (kind == Kind::kUint) {
    return number < 0 || number > UINT64_MAX ? fixed_error("unsigned integer overflow")
                                             : uint_value(static_cast<std::uint64_t>(number));
  }
  return number < INT64_MIN || number > INT64_MAX ? fixed_error("integer overflow")
                                                  : integer_value(static_cast<std::int64_t>(number), kind);
}

Value subtract(Machine&, Arguments a) {
  if (a[0].kind == Kind::kDouble) return double_value(a[0].number - a[1].number);
  return narrowed(wide(a[0]) - wide(a[1]), a[0].kind);
}

Value multiply(Machine&, Arguments a) {
  if (a[0].kind == Kind::kDouble) return double_value(a[0].number * a[1].number);
  Wide product = 0;
  return narrowed(__builtin_mul_overflow(wide(a[0]), wide(a[1]), &product) ? -1 : product, a[0].kind);
}

Value divide(Machine&, Arguments a) {
  if (a[0].kind == Kind::kDouble) return double_value(a[0].number / a[1].number);
  return a[1].integer == 0 ? fixed_error("division by zero") : narrowed(wide(a[0]) / wide(a[1]), a[0].kind);
}

Value modulo(Machine& machine, Arguments a) {
  if (a[1].integer == 0) return fixed_error("modulus by zero");
  const Value quotient = divide(machine, a);
  return quotient.is_error() ? quotient : narrowed(wide(a[0]) % wide(a[1]), a[0].kind);
}

Value negate(Machine&, Arguments a) {
  return a[0].kind == Kind::kDouble ? double_value(-a[0].number) : narrowed(-wide(a[0]), a[0].kind);
}

Value shifted(const Value& timestamp, const Value& duration, int sign) {
  return timestamp_value(timestamp.integer + sign * (duration.integer / kNanosPerSecond),
                         timestamp.size + sign * (duration.integer % kNanosPerSecond));
}

Value time_between(Machine&, Arguments a) {
  return narrowed((wide(a[0]) - wide(a[1])) * kNanosPerSecond + a[0].size - a[1].size, Kind::kDuration);
}

template <typename Holds>
Value ordered(Machine& machine, Arguments a) {
  const std::optional<int> order = machine.compare(a[0], a[1]);
  return order ? bool_value(Holds()(*order, 0)) : fixed_error("NaN values cannot be ordered");
}

Value join_texts(Machine& machine, Arguments a) {
  return machine.text(std::string(a[0].text()).append(a[1].text()), a[0].kind);
}

// The value that identifies an item of a set or of a keyed list.
Value identity_of(Machine& machine, const Value& item, const Type& list) {
  if (list.order == Type::Order::kSet || item.kind != Kind::kMap) return item;
  std::vector<Value> keys;
  for (const std::string& key : list.list_keys)
    keys.push_back(machine.find(item, text_view(key)).value_or(Value()));
  return machine.list(keys);
}

// In a set or a list with keys, an item of the second list replaces the same item in the first.
Value join_lists(Machine& machine, Arguments a) {
  std::vector<Value> items;
  for (const Value& list : {a[0], a[1]}) {
    if (const std::optional<Value> error = machine.append_items(list, items)) return *error;
  }
  if (a[0].type == nullptr || a[0].type->order == Type::Order::kAtomic) return machine.list(items);
  ValueIndex index(machine);
  std::vector<Value> merged;
  for (const Value& item : items) {
    if (machine.meter.stopped) break;
    const std::size_t place = index.add(identity_of(machine, item, *a[0].type));
    if (place == merged.size()) merged.emplace_back();
    merged[place] = item;
  }
  Value made = machine.list(merged);
  if (!made.is_error()) made.type = a[0].type;
  return made;
}

Value in_list(Machine& machine, Arguments a) {
  for (std::size_t i = 0; i < a[1].size && !machine.meter.stopped; ++i) {
    if (machine.equal(a[0], machine.item(a[1], i))) return bool_value(true);
  }
  return bool_value(false);
}

constexpr std::string_view kNumbers = "int uint double";

constexpr FunctionDefinition kFunctions[] = {
    {"!_(bool) bool", [](Machine&, Arguments a) { return bool_value(!a[0].is_true()); }},
    {"-_($) $", negate, Cost::kUnit, Estimate::kPlain, "int double"},
    {"_+_($, $) $", [](Machine&, Arguments a) { return add(a[0], a[1]); }, Cost::kUnit, Estimate::kPlain,
     "int uint double duration"},
    {"_+_($, $) $", join_texts, Cost::kScanBoth, Estimate::kBoth, "string bytes"},
    {"_+_(list<A>, list<A>) list<A>", join_lists, Cost::kUnit, Estimate::kBoth},
    {"_+_(timestamp, duration) timestamp", [](Machine&, Arguments a) { return shifted(a[0], a[1], 1); }},
    {"_+_(duration, timestamp) timestamp", [](Machine&, Arguments a) { return shifted(a[1], a[0], 1); }},
    {"_-_($, $) $", subtract, Cost::kUnit, Estimate::kPlain, "int uint double duration"},
    {"_-_(timestamp, duration) timestamp", [](Machine&, Arguments a) { return shifted(a[0], a[1], -1); }},
    {"_-_(timestamp, timestamp) duration", time_between},
    {"_*_($, $) $", multiply, Cost::kUnit, Estimate::kPlain, kNumbers},
    {"_/_($, $) $", divide, Cost::kUnit, Estimate::kPlain, kNumbers},
    {"_%_($, $) $", modulo, Cost::kUnit, Estimate::kPlain, "int uint"},
    {"_==_(A, A) bool", [](Machine& m, Arguments a) { return bool_value(m.equal(a[0], a[1])); },
     Cost::kScanShorter, Estimate::kEquality},
    {"_!=_(A, A) bool", [](Machine& m, Arguments a) { return bool_value(!m.equal(a[0], a[1])); },
     Cost::kScanShorter},
    {"@in(A, list<A>) bool", in_list, Cost::kItemsOfSecond},
    {"@in(A, map<A, B>) bool",
     [](Machine& m, Arguments a) { return bool_value(m.find(a[1], a[0]).has_value()); }},
// Numbers of different types can also be compared.
#define COX_ORDER(symbol, Holds)                                                                \
  {symbol "($, $) bool", ordered<Holds>, Cost::kScanShorter, Estimate::kOrder, kOrderedTypes},  \
      {symbol "(int, $) bool", ordered<Holds>, Cost::kUnit, Estimate::kPlain, "uint double"},   \
      {symbol "(uint, $) bool", ordered<Holds>, Cost::kUnit, Estimate::kPlain, "int double"}, { \
    symbol "(double, $) bool", ordered<Holds>, Cost::kUnit, Estimate::kPlain, "int uint"        \
  }
    COX_ORDER("_<_", std::less<>),
    COX_ORDER("_<=_", std::less_equal<>),
    COX_ORDER("_>_", std::greater<>),
    COX_ORDER("_>=_", std::greater_equal<>),
#undef COX_ORDER
};

}  // namespace

Value add(const Value& a, const Value& b) {
  if (a.kind != b.kind) return no_overload();
  if (a.kind == Kind::kDouble) return double_value(a.number + b.number);
  const bool is_whole = a.kind == Kind::kInt || a.kind == Kind::kUint || a.kind == Kind::kDuration;
  return is_whole ? narrowed(wide(a) + wide(b), a.kind) : no_overload();
}

std::span<const FunctionDefinition> operator_functions() { return kFunctions; }

}  // namespace coxswain::api::cel
