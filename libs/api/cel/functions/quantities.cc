// quantity(): amounts such as "250m" and "64Mi".
#include <algorithm>
#include <cstdlib>
#include <string>

#include "libs/api/cel/functions.h"
#include "libs/api/meta/quantity.h"

namespace coxswain::api::cel {
namespace {

struct Amount : OpaqueBase {
  Quantity quantity;
  bool is_integer = false;
};

// Kubernetes decides by the spelling whether a quantity is an integer, so "1000m" and "1.0" are none. Neither
// is a number with so many digits that it might overflow, such as "1Pi". `text` must be a valid quantity.
bool is_spelled_as_integer(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of("+-0"), text.size()));
  const std::size_t end = std::min(text.find_first_not_of(".0123456789"), text.size());
  const std::size_t point = std::min(text.find('.'), end);
  const std::size_t digits = std::max<std::size_t>(point, 1), decimals = end - std::min(point + 1, end);
  const std::string suffix(text.substr(end));
  if (suffix.ends_with('i'))
    return decimals == 0 && digits + 3 * std::string_view("KMGTPE").find(suffix[0]) <= 11;
  const long exponent = suffix.size() > 1 ? std::strtol(&suffix[1], nullptr, 10)
                        : suffix.empty()
                            ? 0
                            : 3 * static_cast<long>(std::string_view("num_kMGTPE").find(suffix[0])) - 9;
  return digits + decimals <= 18 && exponent >= static_cast<long>(decimals);
}

const Quantity& quantity_of(const Value& value) { return value.as<Amount>().quantity; }

// The identity is the text in exponent format, such as "1500e-3", so equal amounts have the same identity.
// Adding to `one` converts to that format: a sum has the format of its first non-zero operand.
Value amount_value(Machine& machine, const Quantity& quantity, bool is_integer) {
  machine.work(16);
  const Quantity one = Quantity::from_int(quantity.sign(), Quantity::Format::kDecimalExponent);
  const Quantity plain = Quantity(one).add(quantity).sub(one);
  return machine.opaque(opaque_type("quantity"),
                        Amount{{machine.keep(plain.to_string())}, quantity, is_integer});
}

Value quantity(Machine& machine, Arguments a) {
  const Result<Quantity> read = Quantity::parse(a[0].text());
  return read.ok() ? amount_value(machine, *read, is_spelled_as_integer(a[0].text()))
                   : machine.error(read.error().message);
}

int order_of(Arguments a) {
  return quantity_of(a[0]) < quantity_of(a[1]) ? -1 : quantity_of(a[0]) > quantity_of(a[1]) ? 1 : 0;
}
Quantity second_of(Arguments a) {
  return a[1].kind == Kind::kInt ? Quantity::from_int(a[1].integer) : quantity_of(a[1]);
}

// A sum has the finer unit of its operands, unless one of them is zero.
Value sum_value(Machine& machine, Arguments a, const Quantity& sum) {
  const bool first = a[0].as<Amount>().is_integer,
             second = a[1].kind == Kind::kInt || a[1].as<Amount>().is_integer;
  return amount_value(machine, sum,
                      second_of(a).is_zero() ? first : second && (first || quantity_of(a[0]).is_zero()));
}

Value as_integer(Machine&, Arguments a) {
  const Quantity& amount = quantity_of(a[0]);
  // An amount that is too large saturates at the largest integer.
  const bool fits = a[0].as<Amount>().is_integer && amount.value() < INT64_MAX && amount.value() > -INT64_MAX;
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
     [](Machine& m, Arguments a) { return sum_value(m, a, Quantity(quantity_of(a[0])).add(second_of(a))); },
     Cost::kUnit, Estimate::kPlain, "quantity int"},
    {"(quantity).sub($) quantity",
     [](Machine& m, Arguments a) { return sum_value(m, a, Quantity(quantity_of(a[0])).sub(second_of(a))); },
     Cost::kUnit, Estimate::kPlain, "quantity int"},
};

}  // namespace

std::span<const FunctionDefinition> quantity_functions() { return kFunctions; }

}  // namespace coxswain::api::cel
