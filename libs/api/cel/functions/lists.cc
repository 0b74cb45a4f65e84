// Functions of lists, and of lists that are taken as sets.
#include <algorithm>
#include <numeric>
#include <string>

#include "libs/api/cel/functions.h"

namespace coxswain::api::cel {
namespace {

using Items = std::vector<Value>;

template <Value (*kFunction)(Machine&, Items&, Arguments)>
Value with_items(Machine& machine, Arguments a) {
  Items items;
  const std::optional<Value> error = machine.append_items(a[0], items);
  return error ? *error : kFunction(machine, items, a);
}

Value is_sorted(Machine& machine, Items& items, Arguments) {
  for (std::size_t i = 1; i < items.size() && !machine.meter.stopped; ++i) {
    const std::optional<int> order = machine.compare(items[i - 1], items[i]);
    if (!order || *order > 0) return order ? bool_value(false) : no_overload();
  }
  return bool_value(true);
}

template <Kind kKind>
Value sum(Machine&, Items& items, Arguments) {
  // All-zero bits also represent the double 0.0.
  Value total = integer_value(0, items.empty() ? kKind : items.front().kind);
  for (std::size_t i = 0; i < items.size() && !total.is_error(); ++i) total = add(total, items[i]);
  return total;
}

template <int kSign>
Value extreme(Machine& machine, Items& items, Arguments) {
  if (items.empty()) return fixed_error(kSign < 0 ? "min called on empty list" : "max called on empty list");
  Value best = items.front();
  for (const Value& item : items) {
    const std::optional<int> order = machine.compare(item, best);
    if (!order || machine.meter.stopped) return no_overload();
    if (kSign < 0 ? *order < 0 : *order > 0) best = item;
  }
  return best;
}

template <bool kFromEnd>
Value index_of(Machine& machine, Items& items, Arguments a) {
  for (std::size_t i = 0; i < items.size(); ++i) {
    const std::size_t at = kFromEnd ? items.size() - 1 - i : i;
    if (machine.equal(items[at], a[1])) return integer_value(static_cast<std::int64_t>(at));
  }
  return integer_value(-1);
}

Value slice(Machine& machine, Arguments a) {
  const std::int64_t start = a[1].integer, end = a[2].integer;
  const auto refused = [&](const std::string& why) {
    return machine.error("cannot slice(" + std::to_string(start) + ", " + std::to_string(end) + "), " + why);
  };
  if (start < 0 || end < 0) return refused("negative indexes not supported");
  if (start > end) return refused("start index must be less than or equal to end index");
  if (end > a[0].size) return refused("list is length " + std::to_string(a[0].size));
  Items items;
  for (std::size_t i = a[1].natural; i < a[2].natural && machine.work(1); ++i)
    items.push_back(machine.item(a[0], i));
  return machine.list(items);
}

void add_flat(Machine& machine, const Value& list, std::int64_t levels, Items& to) {
  for (std::size_t i = 0; i < list.size && machine.scan(sizeof(Value)); ++i) {
    const Value item = machine.item(list, i);
    if (item.kind == Kind::kList && levels > 0) {
      add_flat(machine, item, levels - 1, to);
    } else {
      to.push_back(item);
    }
  }
}

Value flatten(Machine& machine, Arguments a) {
  if (a[1].integer < 0) return fixed_error("level must be non-negative");
  Items items;
  add_flat(machine, a[0], a[1].kind == Kind::kInt ? a[1].integer : 1, items);
  return machine.list(items);
}

Value distinct(Machine& machine, Items& items, Arguments) {
  ValueIndex index(machine);
  for (const Value& item : items) index.add(item);
  return machine.list(index.values());
}

Value reverse(Machine& machine, Items& items, Arguments) {
  std::reverse(items.begin(), items.end());
  return machine.list(items);
}

Value sort(Machine& machine, Items& items, Arguments) { return sorted_by(machine, items, items); }

Value range(Machine& machine, Arguments a) {
  if (a[0].integer > 0 && !machine.charge(a[0].natural)) return Machine::stop();
  Items items;
  for (std::int64_t i = 0; i < a[0].integer; ++i) items.push_back(integer_value(i));
  return machine.list(items);
}

// How many items of `parts` are in `whole`.
std::size_t shared_items(Machine& machine, const Value& whole, const Value& parts) {
  ValueIndex index(machine);
  for (std::size_t i = 0; i < whole.size && !machine.meter.stopped; ++i) index.add(machine.item(whole, i));
  std::size_t count = 0;
  for (std::size_t i = 0; i < parts.size && !machine.meter.stopped; ++i) {
    if (index.find(machine.item(parts, i))) ++count;
  }
  return count;
}

Value contains(Machine& machine, Arguments a) {
  return bool_value(shared_items(machine, a[0], a[1]) == a[1].size);
}
Value intersects(Machine& machine, Arguments a) { return bool_value(shared_items(machine, a[0], a[1]) > 0); }
Value equivalent(Machine& machine, Arguments a) {
  return bool_value(contains(machine, a).is_true() && shared_items(machine, a[1], a[0]) == a[0].size);
}

constexpr FunctionDefinition kFunctions[] = {
    {"(list<$>).isSorted() bool", with_items<is_sorted>, Cost::kItems, Estimate::kEachItem, kOrderedTypes},
    {"(list<int>).sum() int", with_items<sum<Kind::kInt>>, Cost::kItems, Estimate::kEachItem},
    {"(list<uint>).sum() uint", with_items<sum<Kind::kUint>>, Cost::kItems, Estimate::kEachItem},
    {"(list<double>).sum() double", with_items<sum<Kind::kDouble>>, Cost::kItems, Estimate::kEachItem},
    {"(list<duration>).sum() duration", with_items<sum<Kind::kDuration>>, Cost::kItems, Estimate::kEachItem},
    {"(list<$>).min() $", with_items<extreme<-1>>, Cost::kItems, Estimate::kEachItem, kOrderedTypes},
    {"(list<$>).max() $", with_items<extreme<1>>, Cost::kItems, Estimate::kEachItem, kOrderedTypes},
    {"(list<A>).indexOf(A) int", with_items<index_of<false>>, Cost::kItems, Estimate::kEachItem},
    {"(list<A>).lastIndexOf(A) int", with_items<index_of<true>>, Cost::kItems, Estimate::kEachItem},
    {"(list<A>).slice(int, int) list<A>", slice, Cost::kUnit, Estimate::kSliced},
    // Like Kubernetes, the estimate ignores the inner lists. The limit at run time counts all items.
    {"(list<list<A>>).flatten() list<A>", flatten, Cost::kItems, Estimate::kCopied},
    {"(list<dyn>).flatten(int) list<dyn>", flatten, Cost::kItems, Estimate::kCopied},
    {"(list<A>).distinct() list<A>", with_items<distinct>, Cost::kItems, Estimate::kEachPair},
    {"(list<A>).reverse() list<A>", with_items<reverse>, Cost::kItems, Estimate::kCopied},
    {"(list<$>).sort() list<$>", with_items<sort>, Cost::kItems, Estimate::kEachPair, kOrderedTypes},
    {"lists.range(int) list<int>", range, Cost::kUnit, Estimate::kRange},
    {"sets.contains(list<A>, list<A>) bool", contains, Cost::kPairs},
    {"sets.intersects(list<A>, list<A>) bool", intersects, Cost::kPairs},
    {"sets.equivalent(list<A>, list<A>) bool", equivalent, Cost::kPairs, Estimate::kBothWays},
};

}  // namespace

Value sorted_by(Machine& machine, const std::vector<Value>& items, const std::vector<Value>& keys) {
  for (const Value& key : keys) {
    if (key.kind != keys.front().kind) return fixed_error("list elements must have the same type");
    if (!machine.compare(key, key)) return fixed_error("list elements must be comparable");
    if (machine.meter.stopped) return Machine::stop();
  }
  std::vector<std::size_t> order(keys.size());
  std::iota(order.begin(), order.end(), 0);
  std::stable_sort(order.begin(), order.end(),
                   [&](std::size_t a, std::size_t b) { return machine.compare(keys[a], keys[b]) < 0; });
  Items sorted;
  for (const std::size_t at : order) sorted.push_back(items[at]);
  return machine.list(sorted);
}

std::span<const FunctionDefinition> list_functions() { return kFunctions; }

}  // namespace coxswain::api::cel
