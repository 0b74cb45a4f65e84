// quantity(): amounts such as "250m" and "64Mi".
#include <cstdlib>
#include <string>

#include "libs/api/cel/functions.h"
#include "libs/api/meta/quantity.h"

namespace coxswain::api::cel {
namespace {

struct Amount : OpaqueBase {
  Quantity quantity;
};

const Quantity& quantity_of(const Value& value) { return value.as<Amount>().quantity; }

// The identity is the text in exponent format, such as "1500e-3", so equal amounts have the same identity.
// Adding to `one` converts to that format: a sum has the format of its first non-zero operand.
Value amount_value(Machine& machine, const Quantity& quantity) {
  machine.work(16);
  const Quantity one = Quantity::from_int(quantity.sign(), Quantity::Format::kDecimalExponent);
  const Quantity plain = Quantity(one).add(quantity).sub(one);
  return machine.opaque(opaque_type("quantity"), Amount{{machine.keep(plain.to_string())}, quantity});
}

Value quantity(Machine& machine, Arguments a) {
  const Result<Quantity> read = Quantity::parse(a[0].text());
  return read.ok() ? amount_value(machine, *read) : machine.error(read.error().message);
}

int order_of(Arguments a) {
  return quantity_of(a[0]) < quantity_of(a[1]) ? -1 : quantity_of(a[0]) > quantity_of(a[1]) ? 1 : 0;
}
Quantity second_of(Arguments a) {
  return a[1].kind == Kind::kInt ? Quantity::from_int(a[1].integer) : quantity_of(a[1]);
}

Value as_integer(Machine&, Arguments a) {
  const Quantity& amount = quantity_of(a[0]);
  // An amount that is too large saturates at the largest integer.
  const bool fits = amount.is_whole() && amount.value() < INT64_MAX && amount.value() > -INT64_MAX;
  return fits ? integer_value(amount.value()) : fixed_error("cannot convert value to integer");
}

Value as_double(Machine&, Arguments a) {
  return double_value(std::strtod(std::string(a[0].opaque->identity).c_str(), nullptr));
}
Value sign(Machine&, Arguments a) { return integer_value(quantity_of(a[0]).sign()); }

constexpr FunctionDefinition kFunctions[] = {
    {"quantity(string) quantity", quantity, Cost::kScan},
    {"isQuantity(string) bool", succeeds<quantity>, Cost::kScan},
    {"sign(quantity) int", sign},
    {"(quantity).sign() int", sign},
    {"(quantity).isInteger() bool", succeeds<as_integer>},
    {"(quantity).asInteger() int", as_integer},
    {"(quantity).asApproximateFloat() double", as_double},
    {"(quantity).isGreaterThan(quantity) bool",
     [](Machine&, Arguments a) { return bool_value(order_of(a) > 0); }},
    {"(quantity).isLessThan(quantity) bool",
     [](Machine&, Arguments a) { return bool_value(order_of(a) < 0); }},
    {"(quantity).compareTo(quantity) int", [](Machine&, Arguments a) { return integer_value(order_of(a)); }},
    {"(quantity).add($) quantity",
     [](Machine& m, Arguments a) { return amount_value(m, Quantity(quantity_of(a[0])).add(second_of(a))); },
     Cost::kUnit, Size::kAny, "quantity int"},
    {"(quantity).sub($) quantity",
     [](Machine& m, Arguments a) { return amount_value(m, Quantity(quantity_of(a[0])).sub(second_of(a))); },
     Cost::kUnit, Size::kAny, "quantity int"},
};

}  // namespace

std::span<const FunctionDefinition> quantity_functions() { return kFunctions; }

}  // namespace coxswain::api::cel
