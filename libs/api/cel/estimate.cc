#include "libs/api/cel/estimate.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "libs/api/cel/functions.h"
#include "libs/common/base/utf8.h"

namespace coxswain::api::cel {
namespace {

constexpr std::uint64_t kNewList = 10, kNewMap = 30, kNewObject = 40;

// The possible sizes of a value: the characters of a text, or the items of a list or map.
struct Sizes {
  std::uint64_t least = 0, most = kUnbounded;
};
Sizes exactly(std::uint64_t size) { return {size, size}; }
Sizes either(Sizes a, Sizes b) { return {std::min(a.least, b.least), std::max(a.most, b.most)}; }

// The sizes of the parts of a list or map that the expression builds.
struct Entries {
  bool is_list = true;
  Sizes keys = exactly(1), values;
};
std::optional<Entries> either(const std::optional<Entries>& a, const std::optional<Entries>& b) {
  if (!a || !b) return std::nullopt;
  return Entries{a->is_list, either(a->keys, b->keys), either(a->values, b->values)};
}

// The place of a value in the schema. A computed value has nullopt, and a value that the schema does not
// describe has a null pointer.
using Origin = std::optional<const Type*>;

// What is known about a part of the expression.
struct Part {
  std::uint64_t cost = 0;
  std::optional<Sizes> sizes = {};
  std::optional<Entries> entries = {};
  Origin origin = {};
  const Type* type = nullptr;

  Sizes size() const { return sizes.value_or(Sizes()); }
  std::uint64_t most() const { return size().most; }
};

bool is_string_or_bytes(const Type& type) { return type.kind == Kind::kString || type.kind == Kind::kBytes; }

bool has_size_one(const Type& type) {
  if (type.kind == Kind::kOptional) return has_size_one(*type.element);
  return type.kind == Kind::kBool || type.kind == Kind::kInt || type.kind == Kind::kUint ||
         type.kind == Kind::kDouble || type.kind == Kind::kDuration || type.kind == Kind::kTimestamp;
}

std::optional<Sizes> size_at(const Origin& origin) {
  if (!origin || *origin == nullptr) return std::nullopt;
  return Sizes{0, (*origin)->max_size};
}

std::uint64_t scan_cost(std::uint64_t size) { return cost_of(Cost::kScan, size, 0); }

std::uint64_t literal_or(const SyntaxNode& node, std::uint64_t otherwise) {
  if (node.op != Op::kLiteral || node.value.kind != Kind::kInt) return otherwise;
  return node.value.integer < 0 ? 0 : node.value.natural;
}

// A function that builds a list of `size` items, with `work` for the items.
Part new_list(std::uint64_t size, std::uint64_t work) { return {plus(work, 1 + kNewList), Sizes{0, size}}; }

// Kubernetes assumes that each pair of items is compared, and also takes that number as the size of the
// result.
Part compare_pairs(std::uint64_t items, bool of_texts) {
  const std::uint64_t pairs = times(items, items);
  return new_list(pairs, plus(times(pairs, 2), of_texts ? scan_cost(pairs) : 0));
}

Sizes size_after_replace(Sizes text, Sizes old, Sizes fresh) {
  if (old.least == 0) return {0, plus(text.most, times(plus(text.most, 1), fresh.most))};
  if (fresh.most <= old.least) return {0, text.most};
  return {0, times(text.most / old.least + (text.most % old.least != 0 ? 1 : 0), fresh.most)};
}

std::uint64_t cost_of_equality(const Part& a, const Part& b) {
  constexpr std::uint64_t kSizeOfFormat = 64;
  if (a.type->kind != Kind::kOpaque || a.type != b.type) return scan_cost(std::min(a.most(), b.most()));
  if (a.type == opaque_type("format").get()) return scan_cost(kSizeOfFormat);
  return a.type == opaque_type("url").get() && b.sizes ? scan_cost(b.most()) : 1;
}

class Estimator {
 public:
  Estimator(const NodeTypes& types, const Environment& environment)
      : types_(types), environment_(environment) {}

  Part of(const SyntaxNode& node) {
    Part part = dispatch(node);
    part.type = types_.at(&node).get();
    if (!part.sizes) part.sizes = size_at(part.origin);
    if (!part.sizes && has_size_one(*part.type)) part.sizes = exactly(1);
    return part;
  }

 private:
  Part dispatch(const SyntaxNode& node);
  Part literal(const SyntaxNode& node);
  Part select(const SyntaxNode& node);
  Part index(const SyntaxNode& node);
  Part collection(const SyntaxNode& node, bool is_list);
  Part call(const SyntaxNode& node);
  Part call_of(const Overload& overload, const SyntaxNode& node, const std::vector<Part>& arguments) const;
  Part macro(const SyntaxNode& node);
  void declare_loop_variables(const SyntaxNode& node, const Part& target);

  void declare(std::size_t place, const Part& value) {
    locals_.resize(place);
    locals_.push_back({1, size_at(value.origin) ? std::nullopt : value.sizes, value.entries, value.origin});
  }
  // The origin of a part of `whole`. `step` finds the part in a type of the schema.
  template <typename Step>
  Origin inside(const Part& whole, Step step) const {
    if (!whole.origin) return environment_.sizes_of_computed_parts.get();
    return *whole.origin == nullptr ? nullptr : step(**whole.origin);
  }
  Origin item_of(const Part& whole) const {
    return inside(whole, [](const Type& type) { return type.element.get(); });
  }
  // Functions know the size of the items only for a list in the schema.
  std::uint64_t largest_item(const Part& list) const {
    return list.origin ? size_at(item_of(list)).value_or(Sizes()).most : kUnbounded;
  }

  const NodeTypes& types_;
  const Environment& environment_;
  std::vector<Part> locals_;
};

Part Estimator::dispatch(const SyntaxNode& node) {
  switch (node.op) {
    case Op::kLiteral:
      return literal(node);
    case Op::kVariable: {
      const Type* type = node.value.type;
      return {.cost = 1, .origin = type->kind == Kind::kOptional ? type->element.get() : type};
    }
    case Op::kLocal:
      return locals_[node.place];
    case Op::kSelect:
      return select(node);
    case Op::kHas:
      return {of(node.children[0]).cost};
    case Op::kIndex:
      return index(node);
    case Op::kCall:
    case Op::kOrElse:
      return call(node);
    case Op::kChoice: {
      const Part test = of(node.children[0]), a = of(node.children[1]), b = of(node.children[2]);
      return {plus(test.cost, std::max(a.cost, b.cost)), either(a.size(), b.size()),
              either(a.entries, b.entries)};
    }
    case Op::kList:
    case Op::kMap:
      return collection(node, node.op == Op::kList);
    case Op::kMacro:
      return macro(node);
    case Op::kBind: {
      const Part value = of(node.children[0]);
      declare(node.place, value);
      const Part body = of(node.children[1]);
      return {plus(plus(value.cost, kNewList), body.cost), body.sizes, body.entries};
    }
    default: {
      std::uint64_t cost = node.op == Op::kObject ? kNewObject : 0;
      for (const SyntaxNode& child : node.children) cost = plus(cost, of(child).cost);
      return {cost};
    }
  }
}

Part Estimator::literal(const SyntaxNode& node) {
  switch (node.value.kind) {
    case Kind::kList:
      return collection(node, true);
    case Kind::kType:  // In Kubernetes, the name of a type is a variable.
      return {.cost = 1, .origin = environment_.sizes_of_computed_parts.get()};
    case Kind::kString:
      return {0, exactly(utf8_length(node.value.text()))};
    default:
      return {0, exactly(node.value.kind == Kind::kBytes ? node.value.size : 1)};
  }
}

Part Estimator::select(const SyntaxNode& node) {
  const Part owner = of(node.children[0]);
  if (node.is_optional) return {plus(owner.cost, 1)};
  const Origin origin = inside(owner, [&](const Type& type) -> const Type* {
    // Kubernetes knows the size of `map.key` only for the attributes of a device, which are dyn.
    if (type.kind == Kind::kMap) return type.element->kind == Kind::kDyn ? type.element.get() : nullptr;
    const Field* field = type.find(node.value.text());
    return field == nullptr ? nullptr : field->type.get();
  });
  const bool is_charged = owner.type->kind == Kind::kMap || owner.type->kind == Kind::kObject;
  return {.cost = plus(owner.cost, is_charged ? 1 : 0), .origin = origin};
}

Part Estimator::index(const SyntaxNode& node) {
  const Part owner = of(node.children[0]);
  Part part{plus(plus(owner.cost, of(node.children[1]).cost), 1)};
  if (node.is_optional || owner.type->kind == Kind::kOptional) return part;
  if (owner.entries) part.sizes = owner.entries->values;
  part.origin = item_of(owner);
  return part;
}

Part Estimator::collection(const SyntaxNode& node, bool is_list) {
  const Sizes none{node.children.empty() ? 0 : kUnbounded, 0};
  Entries entries{is_list, is_list ? exactly(1) : none, none};
  std::uint64_t cost = is_list ? kNewList : kNewMap;
  for (std::size_t i = 0; i < node.children.size(); ++i) {
    const Part child = of(node.children[i]);
    cost = plus(cost, child.cost);
    Sizes& sizes = is_list || i % 2 == 1 ? entries.values : entries.keys;
    sizes = either(sizes, child.size());
  }
  return {cost, exactly(node.children.size() / (is_list ? 1 : 2)), entries};
}

Part Estimator::call(const SyntaxNode& node) {
  std::vector<Part> arguments;
  for (const SyntaxNode& child : node.children) arguments.push_back(of(child));
  Part result;
  for (const Overload* overload : node.overloads) {
    const Part one = call_of(*overload, node, arguments);
    result.cost = std::max(result.cost, one.cost);
    if (one.sizes) result.sizes = either(*one.sizes, result.sizes.value_or(*one.sizes));
    if (one.entries) result.entries = one.entries;
  }
  for (const Part& argument : arguments) result.cost = plus(result.cost, argument.cost);
  return result;
}

// The cost excludes the arguments.
Part Estimator::call_of(const Overload& overload, const SyntaxNode& node,
                        const std::vector<Part>& arguments) const {
  if (arguments.empty()) return {1};
  const Part &first = arguments.front(), &last = arguments.back();
  const std::uint64_t a = first.most(), b = arguments.size() > 1 ? arguments[1].most() : 0;
  const std::uint64_t cost = cost_of(overload.definition->cost, a, b);
  const Type* item = first.type->element.get();
  switch (overload.definition->estimate) {
    case Estimate::kPlain:
      break;
    case Estimate::kUnit:
      return {1};
    case Estimate::kFirst:
      return {cost, first.size()};
    case Estimate::kUnchanged:
      return {cost, first.sizes, first.entries};
    case Estimate::kFound:
      return {cost, Sizes{0, a}};
    case Estimate::kQuoted:
      return {cost, Sizes{plus(first.size().least, 2), plus(times(a, 2), 2)}};
    case Estimate::kEncoded:
      return {cost, Sizes{first.size().least, times(a, 4)}};
    case Estimate::kBoth:
      return {cost, Sizes{plus(first.size().least, last.size().least), plus(a, b)},
              either(first.entries, last.entries)};
    case Estimate::kReplaced:
      return {cost, size_after_replace(first.size(), arguments[1].size(), arguments[2].size())};
    case Estimate::kSplit: {
      const SyntaxNode& limit = node.children.back();
      return {cost,
              Sizes{0, limit.op == Op::kLiteral && limit.value.kind == Kind::kInt ? limit.value.natural : a}};
    }
    case Estimate::kJoined: {
      const std::uint64_t size = plus(item ? times(a, largest_item(first)) : 0, times(a == 0 ? 0 : a - 1, b));
      return {scan_cost(size), Sizes{0, size}};
    }
    case Estimate::kEquality:
      return {cost_of_equality(first, last)};
    case Estimate::kOrder:
      return {is_string_or_bytes(*overload.parameters[0]) ? cost : 1};
    case Estimate::kEachItem:
      if (item == nullptr) return {scan_cost(a)};  // a dyn value counts as a text
      return {times(a, plus(1, is_string_or_bytes(*item) ? scan_cost(largest_item(first)) : 0))};
    case Estimate::kRange:
      return new_list(literal_or(node.children[0], kUnbounded), literal_or(node.children[0], kUnbounded));
    case Estimate::kSliced: {
      const std::uint64_t size = literal_or(node.children[2], a) - literal_or(node.children[1], 0);
      return new_list(size, size);  // As in Kubernetes, the size wraps around if the end is before the start.
    }
    case Estimate::kCopied:
      return new_list(a, times(a, arguments.size() > 1 ? literal_or(node.children[1], kUnbounded) : 1));
    case Estimate::kEachPair:
      return compare_pairs(a, is_string_or_bytes(*overload.parameters[0]->element));
    case Estimate::kBothWays:
      return {plus(cost, times(a, b))};
    case Estimate::kHasAddress:
      return {plus(4, is_string_or_bytes(*overload.parameters[1]) ? cost : 0)};
    case Estimate::kHasRange:
      return {plus(7, is_string_or_bytes(*overload.parameters[1]) ? cost : 0)};
    case Estimate::kValidation:
      return {times(scan_cost(b), 32)};
  }
  return {cost};
}

void Estimator::declare_loop_variables(const SyntaxNode& node, const Part& target) {
  const bool is_list = target.entries ? target.entries->is_list : target.type->kind == Kind::kList;
  Part key{.origin = inside(target, [&](const Type& type) { return is_list ? nullptr : type.key.get(); })};
  Part value{.origin = item_of(target)};
  if (target.entries) {
    key.sizes = target.entries->keys;
    value.sizes = target.entries->values;
  }
  declare(node.place, node.variables == 1 && is_list ? value : key);
  if (node.variables == 2) declare(node.place + 1, value);
}

// The constants are the costs of the loops that Kubernetes writes in the place of the macros.
Part Estimator::macro(const SyntaxNode& node) {
  const Part target = of(node.children[0]);
  if (node.macro == Macro::kOptMap || node.macro == Macro::kOptFlatMap) {
    declare(node.place, {});
    const std::uint64_t fixed = kNewList + (node.macro == Macro::kOptMap ? 3 : 2);
    return {plus(plus(times(target.cost, 2), fixed), of(node.children.back()).cost)};
  }
  declare_loop_variables(node, target);
  const Part variable = locals_.back();
  const bool has_test = node.children.size() == 3u + node.variables;
  const std::uint64_t test = has_test ? of(node.children[node.children.size() - 2]).cost : 0;
  const Part body = of(node.children.back());
  const auto loop = [&](std::uint64_t once, std::uint64_t each) {
    return plus(plus(target.cost, once), times(target.most(), plus(each, plus(test, body.cost))));
  };
  const auto list_of = [](std::uint64_t largest) { return Entries{.values = {0, largest}}; };
  switch (node.macro) {
    case Macro::kAll:
      return {loop(1, 3)};
    case Macro::kExists:
      return {loop(1, 4)};
    case Macro::kExistsOne:
      return {loop(2, 2)};
    case Macro::kFilter: {
      const Type* item_type = types_.at(&node)->element.get();  // null if the type was too large to keep
      const bool is_scalar = item_type != nullptr && has_size_one(*item_type);
      const Sizes item = size_at(variable.origin).value_or(is_scalar ? exactly(1) : variable.size());
      return {loop(kNewList + 1, kNewList + 3), target.size(), list_of(item.most)};
    }
    case Macro::kMap:
      return {loop(kNewList + 1, kNewList + 2), target.size(), list_of(body.most())};
    case Macro::kSortBy: {
      const Part sorted = compare_pairs(target.most(), !has_size_one(*body.type));
      return {plus(loop(2 * kNewList + 3, kNewList + 2), sorted.cost), sorted.sizes};
    }
    default:
      return {loop(kNewMap + 1, node.macro == Macro::kTransformMap ? 3 : 2), target.size()};
  }
}

}  // namespace

std::uint64_t estimate_cost(const SyntaxNode& root, const NodeTypes& types, const Environment& environment) {
  return Estimator(types, environment).of(root).cost;
}

}  // namespace coxswain::api::cel
