#include <algorithm>
#include <array>
#include <cmath>
#include <optional>

#include "libs/api/cel/cel.h"
#include "libs/api/cel/functions.h"
#include "libs/api/cel/syntax.h"

namespace coxswain::api::cel {
namespace {

// A computed variable is evaluated inside the expression that uses it, so their recursion depths add up.
constexpr int kMaxDepth = 4 * kMaxHeight;

bool fits(const Value& value, const Type& parameter) {
  if (parameter.kind == Kind::kParameter || parameter.kind == Kind::kDyn) return true;
  return value.kind == parameter.kind && (value.kind != Kind::kOpaque || value.type == &parameter);
}

const Overload* overload_for(const SyntaxNode& call, std::span<const Value> arguments) {
  const auto takes_arguments = [&](const Overload& overload) {
    return std::equal(arguments.begin(), arguments.end(), overload.parameters.begin(),
                      overload.parameters.end(),
                      [](const Value& value, const TypePtr& type) { return fits(value, *type); });
  };
  for (const Overload* overload : call.overloads) {
    if (takes_arguments(*overload)) return overload;
  }
  // An inferred type can be wrong: `object[?'ratio'].orValue(0)` is checked as an int, but may give 0.5.
  for (const Overload& overload : overloads_of(call.name)) {
    if (overload.is_method == call.is_method && takes_arguments(overload)) return &overload;
  }
  return nullptr;
}

std::uint64_t size_of(const Value& value) {
  const bool has_size = value.kind == Kind::kString || value.kind == Kind::kBytes ||
                        value.kind == Kind::kList || value.kind == Kind::kMap;
  return has_size ? value.size : 1;
}

std::optional<std::int64_t> as_index(const Value& key) {
  if (key.kind == Kind::kInt) return key.integer;
  if (key.kind == Kind::kUint && key.natural <= INT64_MAX) return key.integer;
  if (key.kind == Kind::kDouble && std::abs(key.number) < 9e18 && std::trunc(key.number) == key.number) {
    return static_cast<std::int64_t>(key.number);
  }
  return std::nullopt;
}

// Returns the error for a value that should have been a bool.
Value not_a_bool(const Value& value) { return value.is_error() ? value : no_overload(); }

}  // namespace

class Evaluator {
 public:
  Evaluator(std::span<const Input> inputs, std::uint64_t budget) : inputs_(inputs), budget_(budget) {}

  Result<json::Value> run(const Program& program);
  std::uint64_t cost() const { return spent_; }
  bool out_of_budget() const { return spent_ > budget_; }

 private:
  // The results so far of a macro that builds a list or a map.
  struct Collected {
    std::vector<Value> items;
    std::vector<Value> keys;
    std::vector<Entry> entries;
  };

  void start_meter() {
    machine_.meter = {.limit = std::min(kExpressionBudget, budget_ - std::min(budget_, spent_))};
  }
  Value run_root(const Program& program);
  Value evaluate(const SyntaxNode& node);
  Value dispatch(const SyntaxNode& node);
  Value variable(const SyntaxNode& node);
  Value computed(std::size_t place, std::string_view name);
  Value member(const SyntaxNode& node);
  Value call(const SyntaxNode& node);
  Value logical(const SyntaxNode& node);
  Value or_else(const SyntaxNode& node);
  Value collection(const SyntaxNode& node);
  Value macro(const SyntaxNode& node);
  bool bind(const SyntaxNode& node, const Value& target, std::size_t index);
  Value quantify(const SyntaxNode& node, const Value& target);
  Value transform(const SyntaxNode& node, const Value& target);
  std::optional<Value> collect(const SyntaxNode& node, Collected& collected);
  Value& local(std::size_t place) { return locals_[frame_ + place]; }

  std::span<const Input> inputs_;
  std::uint64_t budget_;
  std::uint64_t spent_ = 0;  // the cost so far, excluding the current meter
  Arena arena_;
  Machine machine_{arena_};
  std::vector<std::optional<Value>> computed_;
  std::vector<Value> locals_;
  std::size_t frame_ = 0;  // the index of the current program's first local variable
  int depth_ = 0;
};

Result<json::Value> Evaluator::run(const Program& program) {
  start_meter();
  Result<json::Value> result = machine_.to_json(run_root(program));
  spent_ += machine_.meter.spent();
  if (machine_.meter.stopped)
    return make_error(ErrorCode::kResourceExhausted, std::string(Machine::stop().text()));
  return result;
}

Value Evaluator::run_root(const Program& program) {
  const std::size_t outer = frame_;
  frame_ = locals_.size();
  locals_.resize(frame_ + program.compiled_->locals);
  const Value result = evaluate(program.compiled_->root);
  locals_.resize(frame_);
  frame_ = outer;
  return result;
}

Value Evaluator::evaluate(const SyntaxNode& node) {
  if (!machine_.work(2)) return Machine::stop();
  if (depth_ >= kMaxDepth) return fixed_error("max recursion depth exceeded");
  ++depth_;
  const Value value = dispatch(node);
  --depth_;
  return machine_.meter.stopped ? Machine::stop() : value;
}

Value Evaluator::dispatch(const SyntaxNode& node) {
  switch (node.op) {
    case Op::kVariable:
      return variable(node);
    case Op::kLocal:
      machine_.charge(1);
      return local(node.place);
    case Op::kSelect:
    case Op::kHas:
    case Op::kIndex:
      return member(node);
    case Op::kCall:
      return call(node);
    case Op::kAnd:
    case Op::kOr:
      return logical(node);
    case Op::kChoice: {
      const Value test = evaluate(node.children[0]);
      return test.kind == Kind::kBool ? evaluate(node.children[test.is_true() ? 1 : 2]) : not_a_bool(test);
    }
    case Op::kOrElse:
      return or_else(node);
    case Op::kList:
    case Op::kMap:
    case Op::kObject:
      return collection(node);
    case Op::kMacro:
      return macro(node);
    case Op::kBind: {
      const Value value = evaluate(node.children[0]);  // an error counts only if the body uses the variable
      local(node.place) = value;
      return evaluate(node.children[1]);
    }
    default:
      return node.value;
  }
}

Value Evaluator::variable(const SyntaxNode& node) {
  machine_.charge(1);
  if (node.place >= inputs_.size()) return machine_.error("no such attribute(s): " + std::string(node.name));
  const Input& input = inputs_[node.place];
  const Type& type = *node.value.type;
  if (input.program != nullptr) return computed(node.place, node.name);
  if (input.authorizer != nullptr) return access_value(machine_, input, type);
  if (type.kind != Kind::kOptional)
    return input.document != nullptr ? machine_.read(*input.document, &type) : Value();
  return input.document != nullptr ? machine_.some(machine_.read(*input.document, type.element.get()))
                                   : none();
}

// Evaluates a computed variable. It has its own cost limit, and shares the total budget.
Value Evaluator::computed(std::size_t place, std::string_view name) {
  computed_.resize(inputs_.size());
  if (computed_[place]) return *computed_[place];
  const Meter outer = machine_.meter;
  spent_ += outer.spent();
  start_meter();
  Value value = run_root(*inputs_[place].program);
  spent_ += machine_.meter.spent();
  machine_.meter = outer;
  machine_.meter.stopped = outer.stopped || out_of_budget();
  spent_ -= outer.spent();
  if (value.is_error()) {
    value = machine_.error("composited variable \"" + std::string(name) +
                           "\" fails to evaluate: " + std::string(value.text()));
  }
  return *(computed_[place] = value);
}

Value Evaluator::member(const SyntaxNode& node) {
  Value owner = evaluate(node.children[0]);
  if (owner.is_error()) return owner;
  const bool is_optional = node.is_optional || owner.kind == Kind::kOptional;
  if (owner.kind == Kind::kOptional) {
    if (owner.size == 0) return node.op == Op::kHas ? bool_value(false) : owner;
    owner = *owner.items;
  }
  const bool unescapes = owner.is_object() && owner.in_document;
  const Value key = node.op == Op::kIndex ? evaluate(node.children[1])
                    : unescapes           ? node.value
                                          : text_view(node.name);
  if (key.is_error()) return key;
  std::optional<Value> found;
  if (owner.kind == Kind::kMap) {
    found = machine_.find(owner, key);
  } else if (owner.kind == Kind::kList) {
    const std::optional<std::int64_t> index = as_index(key);
    if (!index) return machine_.error("unsupported index type '" + std::string(type_name(key)) + "' in list");
    if (*index >= 0 && *index < owner.size) found = machine_.item(owner, static_cast<std::size_t>(*index));
  }
  if (node.op == Op::kHas) return bool_value(found.has_value());
  machine_.charge(1);
  if (is_optional) return found ? machine_.some(*found) : none();
  if (found) return *found;
  if (key.kind == Kind::kString && !machine_.scan(key.size)) return Machine::stop();
  return machine_.error((owner.kind == Kind::kList ? "index out of bounds: " : "no such key: ") +
                        scalar_text(key).value_or(std::string(type_name(key))));
}

Value Evaluator::call(const SyntaxNode& node) {
  std::array<Value, kMaxArguments> arguments;
  const std::size_t count = node.children.size();
  for (std::size_t i = 0; i < count; ++i) {
    arguments[i] = evaluate(node.children[i]);
    if (arguments[i].is_error()) return arguments[i];
  }
  const Overload* overload = overload_for(node, std::span(arguments).first(count));
  if (overload == nullptr) return no_overload();
  const FunctionDefinition& definition = *overload->definition;
  // Kubernetes converts a literal list to a set, so searching it costs 1.
  const bool in_literal = definition.cost == Cost::kItemsOfSecond && node.children[1].op == Op::kLiteral;
  if (!machine_.charge(in_literal ? 1
                                  : cost_of(definition.cost, size_of(arguments[0]), size_of(arguments[1]))))
    return Machine::stop();
  machine_.literal_pattern = node.pattern;
  return definition.run(machine_, arguments.data());
}

// An operand that decides the result overrides errors of the other operands, whatever their order.
Value Evaluator::logical(const SyntaxNode& node) {
  const bool decisive = node.op == Op::kOr;
  Value result = bool_value(!decisive);
  for (const SyntaxNode& child : node.children) {
    const Value value = evaluate(child);
    if (value.kind == Kind::kBool && value.is_true() == decisive) return value;
    if (value.kind != Kind::kBool && !result.is_error()) result = not_a_bool(value);
  }
  return result;
}

Value Evaluator::or_else(const SyntaxNode& node) {
  const Value first = evaluate(node.children[0]);
  if (first.kind != Kind::kOptional) return first;
  if (first.size == 0) return evaluate(node.children[1]);
  return node.name == "or" ? first : *first.items;
}

Value Evaluator::collection(const SyntaxNode& node) {
  machine_.charge(node.op == Op::kList ? 10 : node.op == Op::kMap ? 30 : 40);
  std::vector<Value> items;
  for (const SyntaxNode& child : node.children) {
    const Value value = evaluate(child);
    if (value.is_error()) return value;
    if (!child.is_optional_entry) {
      items.push_back(value);
    } else if (value.kind != Kind::kOptional) {
      return fixed_error("cannot initialize optional entry from non-optional value");
    } else if (value.size != 0) {
      items.push_back(*value.items);
    } else if (node.op != Op::kList) {
      items.pop_back();  // drops the key of the absent entry
    }
  }
  if (node.op == Op::kList) return machine_.list(items);
  std::vector<Entry> entries;
  for (std::size_t i = 0; i < items.size(); i += 2) entries.emplace_back(items[i], items[i + 1]);
  Value made = machine_.map(std::move(entries), Machine::Repeated::kReplaces);
  if (!made.is_error()) made.type = node.value.type;
  return made;
}

// Sets the macro's variables for one iteration. Returns false if the expression must stop.
bool Evaluator::bind(const SyntaxNode& node, const Value& target, std::size_t index) {
  const bool is_list = target.kind == Kind::kList;
  if (node.variables == 1) {
    local(node.place) = is_list ? machine_.item(target, index) : machine_.key_at(target, index);
  } else {
    local(node.place) =
        is_list ? integer_value(static_cast<std::int64_t>(index)) : machine_.key_at(target, index);
    local(node.place + 1) = is_list ? machine_.item(target, index) : machine_.value_at(target, index);
  }
  return machine_.work(1);
}

Value Evaluator::quantify(const SyntaxNode& node, const Value& target) {
  const bool decisive = node.macro == Macro::kExists;
  Value result = bool_value(!decisive);
  std::size_t holds = 0;
  for (std::size_t i = 0; i < target.size && bind(node, target, i); ++i) {
    const Value value = evaluate(node.children.back());
    if (node.macro == Macro::kExistsOne) {
      if (value.kind != Kind::kBool) return not_a_bool(value);
      if (value.is_true() && machine_.charge(2)) ++holds;
      continue;
    }
    machine_.charge(decisive ? 4 : 3);
    if (value.kind == Kind::kBool && value.is_true() == decisive) return value;
    if (value.kind != Kind::kBool && !result.is_error()) result = not_a_bool(value);
  }
  return node.macro == Macro::kExistsOne ? bool_value(holds == 1) : result;
}

// Runs the macro's body for the current iteration. Returns its error, if any.
std::optional<Value> Evaluator::collect(const SyntaxNode& node, Collected& collected) {
  const Value value = evaluate(node.children.back());
  if (value.is_error()) return value;
  const Value variable = local(node.place);
  if (variable.is_error()) return variable;
  if (node.macro == Macro::kTransformMap) {
    machine_.charge(3);
    collected.entries.emplace_back(variable, value);
  } else if (node.macro == Macro::kTransformMapEntry) {
    if (value.kind != Kind::kMap) return no_overload();
    if (!machine_.charge(2) || !machine_.scan(value.size * sizeof(Entry))) return Machine::stop();
    for (std::size_t i = 0; i < value.size; ++i) {
      collected.entries.emplace_back(machine_.key_at(value, i), machine_.value_at(value, i));
    }
  } else if (node.macro == Macro::kFilter && value.kind != Kind::kBool) {
    return no_overload();
  } else if (node.macro != Macro::kFilter || value.is_true()) {
    machine_.charge(12);
    collected.items.push_back(node.macro == Macro::kMap ? value : variable);
    if (node.macro == Macro::kSortBy) collected.keys.push_back(value);
  }
  return std::nullopt;
}

Value Evaluator::transform(const SyntaxNode& node, const Value& target) {
  const bool has_condition = node.children.size() == 3u + node.variables;
  Collected collected;
  for (std::size_t i = 0; i < target.size && bind(node, target, i); ++i) {
    if (has_condition) {
      const Value test = evaluate(node.children[node.children.size() - 2]);
      if (test.kind != Kind::kBool) return not_a_bool(test);
      if (!test.is_true()) continue;
    }
    if (const std::optional<Value> error = collect(node, collected)) return *error;
  }
  if (node.macro == Macro::kSortBy) return sorted_by(machine_, collected.items, collected.keys);
  const bool makes_map = node.macro == Macro::kTransformMap || node.macro == Macro::kTransformMapEntry;
  return makes_map ? machine_.map(std::move(collected.entries)) : machine_.list(collected.items);
}

Value Evaluator::macro(const SyntaxNode& node) {
  const Value target = evaluate(node.children[0]);
  if (target.is_error()) return target;
  machine_.charge(1);
  if (node.macro == Macro::kOptMap || node.macro == Macro::kOptFlatMap) {
    if (target.kind != Kind::kOptional) return no_overload();
    if (target.size == 0) return target;
    local(node.place) = *target.items;
    const Value value = evaluate(node.children.back());
    return node.macro == Macro::kOptMap ? machine_.some(value) : value;
  }
  if (target.kind != Kind::kList && target.kind != Kind::kMap) {
    return machine_.error("got '" + std::string(type_name(target)) + "', expected iterable type");
  }
  return node.macro <= Macro::kExistsOne ? quantify(node, target) : transform(node, target);
}

Evaluation::Evaluation(std::span<const Input> inputs, std::uint64_t budget)
    : evaluator_(std::make_unique<Evaluator>(inputs, budget)) {}
Evaluation::~Evaluation() = default;
Result<json::Value> Evaluation::run(const Program& program) { return evaluator_->run(program); }
std::uint64_t Evaluation::cost() const { return evaluator_->cost(); }
bool Evaluation::out_of_budget() const { return evaluator_->out_of_budget(); }

}  // namespace coxswain::api::cel
