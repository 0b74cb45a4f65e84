// Values that may be absent.
#include "libs/api/cel/functions.h"

namespace coxswain::api::cel {
namespace {

bool is_zero(const Value& value) {
  switch (value.kind) {
    case Kind::kNull:
    case Kind::kBool:
    case Kind::kInt:
    case Kind::kUint:
    case Kind::kDuration:
      return value.integer == 0;
    case Kind::kDouble:
      return value.number == 0;
    case Kind::kString:
    case Kind::kBytes:
    case Kind::kList:
    case Kind::kMap:
      return value.size == 0;
    case Kind::kTimestamp:
      return value.integer == -62'135'596'800 && value.size == 0;  // the start of the year 1
    default:
      return false;
  }
}

Value unwrap(Machine& machine, Arguments a) {
  std::vector<Value> values;
  for (std::size_t i = 0; i < a[0].size; ++i) {
    const Value item = machine.item(a[0], i);
    if (item.kind != Kind::kOptional) return no_overload();
    if (item.size != 0) values.push_back(*item.items);
  }
  return machine.list(values);
}

constexpr FunctionDefinition kFunctions[] = {
    {"optional.none() optional<A>", [](Machine&, Arguments) { return none(); }},
    {"optional.of(A) optional<A>", [](Machine& m, Arguments a) { return m.some(a[0]); }},
    {"optional.ofNonZeroValue(A) optional<A>",
     [](Machine& m, Arguments a) { return is_zero(a[0]) ? none() : m.some(a[0]); }},
    {"(optional<A>).hasValue() bool", [](Machine&, Arguments a) { return bool_value(a[0].size != 0); }},
    {"(optional<A>).value() A",
     [](Machine&, Arguments a) {
       return a[0].size != 0 ? *a[0].items : fixed_error("optional.none() dereference");
     }},
    {"(list<A>).first() optional<A>",
     [](Machine& m, Arguments a) { return a[0].size != 0 ? m.some(m.item(a[0], 0)) : none(); }},
    {"(list<A>).last() optional<A>",
     [](Machine& m, Arguments a) { return a[0].size != 0 ? m.some(m.item(a[0], a[0].size - 1)) : none(); }},
    {"optional.unwrap(list<optional<A>>) list<A>", unwrap, Cost::kItems, Estimate::kUnit},
    {"(list<optional<A>>).unwrapOpt() list<A>", unwrap, Cost::kItems, Estimate::kUnit},
    // The evaluator implements these two functions itself (Op::kOrElse), because they short-circuit.
    {"(optional<A>).or(optional<A>) optional<A>", nullptr},
    {"(optional<A>).orValue(A) A", nullptr},
};

}  // namespace

std::span<const FunctionDefinition> optional_functions() { return kFunctions; }

}  // namespace coxswain::api::cel
