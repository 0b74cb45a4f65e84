// Finds the type of every part of an expression.
#include <algorithm>
#include <array>
#include <memory>
#include <optional>

#include "libs/api/cel/estimate.h"
#include "libs/api/cel/functions.h"
#include "libs/api/cel/syntax.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"

namespace coxswain::api::cel {
namespace {

constexpr std::size_t kMaxMistakes = 20;
constexpr std::size_t kMaxPatternSize = 200'000;
constexpr std::size_t kMaxSyntaxWork = 30'000;  // for the deferred patterns of one expression
// `.map(x, {x: x})` doubles the size of a type. A type with more parts than this becomes dyn.
constexpr int kMaxTypeParts = 64;

const TypePtr& dyn() { return simple_type(Kind::kDyn); }
const TypePtr& unknown() { return simple_type(Kind::kUnknown); }
const TypePtr& boolean() { return simple_type(Kind::kBool); }
bool is_vague(const Type& type) {
  return type.kind == Kind::kDyn || type.kind == Kind::kUnknown || type.kind == Kind::kError;
}
std::string quoted(const Type& type) { return "'" + to_string(type) + "'"; }
bool is_literal_text(const SyntaxNode& node) {
  return node.op == Op::kLiteral && node.value.kind == Kind::kString;
}

bool is_small(const Type& type, int& parts) {
  return ++parts <= kMaxTypeParts && (!type.key || is_small(*type.key, parts)) &&
         (!type.element || is_small(*type.element, parts));
}

bool may_be_null(const Type& type) {
  return type.kind == Kind::kObject || type.kind == Kind::kOpaque || type.kind == Kind::kOptional ||
         type.kind == Kind::kDuration || type.kind == Kind::kTimestamp;
}

// Returns a type that covers both `a` and `b`, or null if they are incompatible.
TypePtr common_type(const TypePtr& a, const TypePtr& b) {
  if (a == b || a->kind == Kind::kError) return a;
  if (b->kind == Kind::kError) return b;
  if (b->kind == Kind::kUnknown) return a;
  if (a->kind == Kind::kUnknown) return b;
  if (a->kind == Kind::kDyn || b->kind == Kind::kDyn) return dyn();
  if (b->kind == Kind::kNull && may_be_null(*a)) return a;
  if (a->kind == Kind::kNull && may_be_null(*b)) return b;
  if (a->kind != b->kind || a->kind == Kind::kOpaque) return nullptr;
  if (a->kind == Kind::kObject) return a->open && b->open && a->name == b->name ? a : nullptr;
  if (!a->element) return a;
  const TypePtr element = common_type(a->element, b->element);
  const TypePtr key = a->key ? common_type(a->key, b->key) : nullptr;
  if (!element || (a->key && !key)) return nullptr;
  return std::make_shared<const Type>(Type{.kind = a->kind, .key = key, .element = element});
}

// Whether two items of a literal have the same type. Here, dyn and null fit only themselves.
bool is_alike(const Type& a, const Type& b) {
  if (a.kind != b.kind) return (is_vague(a) && a.kind != Kind::kDyn) || (is_vague(b) && b.kind != Kind::kDyn);
  return (!a.key || is_alike(*a.key, *b.key)) && (!a.element || is_alike(*a.element, *b.element));
}

// The types that a signature's type parameters A and B are bound to in one call.
class Parameters {
 public:
  explicit Parameters(bool is_strict) : is_strict_(is_strict) {}

  bool bind(const TypePtr& parameter, const TypePtr& argument) {
    if (parameter->kind == Kind::kParameter) {
      TypePtr& bound = bound_[parameter->name == "A" ? 0 : 1];
      bound = common_type(bound, argument);
      return bound != nullptr;
    }
    if (!parameter->element) return common_type(parameter, argument) != nullptr;
    if (argument->kind == Kind::kNull) return may_be_null(*parameter);
    // The other arguments decide: in Kubernetes, `object.names + ['a']` is a list of strings.
    if (is_strict_ && argument->kind == Kind::kDyn) return bind(parameter->element, unknown());
    if (is_vague(*argument)) return bind(parameter->element, argument->kind == Kind::kDyn ? dyn() : argument);
    return parameter->kind == argument->kind && bind(parameter->element, argument->element) &&
           (!parameter->key || bind(parameter->key, argument->key));
  }
  TypePtr resolve(const TypePtr& type) const {
    if (type->kind == Kind::kParameter) return bound_[type->name == "A" ? 0 : 1];
    if (type->kind == Kind::kList) return list_type(resolve(type->element));
    if (type->kind == Kind::kOptional) return optional_type(resolve(type->element));
    return type->kind == Kind::kMap ? map_type(resolve(type->key), resolve(type->element)) : type;
  }

 private:
  const bool is_strict_;
  std::array<TypePtr, 2> bound_ = {unknown(), unknown()};
};

struct MacroForm {
  std::string_view name;
  Macro macro;
  std::uint8_t variables;
  std::uint8_t expressions;
};
constexpr MacroForm kMacros[] = {{"all", Macro::kAll, 1, 1},
                                 {"all", Macro::kAll, 2, 1},
                                 {"exists", Macro::kExists, 1, 1},
                                 {"exists", Macro::kExists, 2, 1},
                                 {"exists_one", Macro::kExistsOne, 1, 1},
                                 {"exists_one", Macro::kExistsOne, 2, 1},
                                 {"existsOne", Macro::kExistsOne, 1, 1},
                                 {"existsOne", Macro::kExistsOne, 2, 1},
                                 {"filter", Macro::kFilter, 1, 1},
                                 {"map", Macro::kMap, 1, 1},
                                 {"map", Macro::kMap, 1, 2},
                                 {"transformList", Macro::kMap, 2, 1},
                                 {"transformList", Macro::kMap, 2, 2},
                                 {"transformMap", Macro::kTransformMap, 2, 1},
                                 {"transformMap", Macro::kTransformMap, 2, 2},
                                 {"transformMapEntry", Macro::kTransformMapEntry, 2, 1},
                                 {"transformMapEntry", Macro::kTransformMapEntry, 2, 2},
                                 {"sortBy", Macro::kSortBy, 1, 1},
                                 {"optMap", Macro::kOptMap, 1, 1},
                                 {"optFlatMap", Macro::kOptFlatMap, 1, 1}};

// The name of a type as a value, as in `type(x) == string`.
bool names_type(std::string_view name) {
  constexpr std::string_view kNames[] = {"bool",
                                         "int",
                                         "uint",
                                         "double",
                                         "string",
                                         "bytes",
                                         "list",
                                         "map",
                                         "type",
                                         "null_type",
                                         "optional_type",
                                         "google.protobuf.Duration",
                                         "google.protobuf.Timestamp",
                                         "net.IP",
                                         "net.CIDR"};
  return std::find(std::begin(kNames), std::end(kNames), name) != std::end(kNames);
}

class Checker {
 public:
  Checker(Compiled& compiled, const Environment& environment, bool is_strict)
      : compiled_(compiled), environment_(environment), is_strict_(is_strict), machine_(compiled.arena) {
    machine_.meter.limit = kExpressionBudget;
  }
  TypePtr check(SyntaxNode& node);
  const NodeTypes& types() const { return types_; }
  std::vector<Mistake> take_mistakes() { return std::move(mistakes_); }

 private:
  TypePtr fail(const SyntaxNode& node, std::string_view message) {
    if (mistakes_.size() < kMaxMistakes)
      mistakes_.push_back({node.position, std::string(utf8_start(message, 512))});
    return simple_type(Kind::kError);
  }
  TypePtr undeclared(const SyntaxNode& node, std::string_view name) {
    return fail(node, "undeclared reference to '" + std::string(name) + "' (in container '')");
  }
  TypePtr mismatch(const SyntaxNode& node, const Type& wanted, const Type& found) {
    return fail(node, "expected type " + quoted(wanted) + " but found " + quoted(found));
  }
  TypePtr no_overload(const SyntaxNode& node, const std::vector<TypePtr>& arguments);
  std::vector<TypePtr> check_children(SyntaxNode& node);
  void condition(SyntaxNode& node);
  std::optional<std::size_t> local(std::string_view name) const;
  std::optional<std::string> dotted_name(const SyntaxNode& node, int parts) const;
  std::optional<TypePtr> global(SyntaxNode& node);

  TypePtr dispatch(SyntaxNode& node);
  TypePtr name(SyntaxNode& node);
  TypePtr select(SyntaxNode& node);
  TypePtr has(SyntaxNode& node);
  TypePtr index(SyntaxNode& node);
  TypePtr choice(SyntaxNode& node);
  TypePtr call(SyntaxNode& node);
  TypePtr function(SyntaxNode& node);
  TypePtr bind(SyntaxNode& node);
  void compile_pattern(SyntaxNode& node);
  void check_conversion(const SyntaxNode& node);
  void check_clauses(const SyntaxNode& node);
  TypePtr entry_type(const SyntaxNode& entry, const TypePtr& type);
  TypePtr widen(const TypePtr& so_far, const SyntaxNode& entry, const TypePtr& type);
  TypePtr collection(SyntaxNode& node);
  TypePtr object(SyntaxNode& node);
  TypePtr macro(SyntaxNode& node, const MacroForm& form);
  std::optional<std::array<TypePtr, 2>> variable_types(const SyntaxNode& node, const TypePtr& target);
  TypePtr macro_result(const SyntaxNode& node, const TypePtr& target, const TypePtr& variable,
                       const TypePtr& body);

  Compiled& compiled_;
  const Environment& environment_;
  const bool is_strict_;
  Machine machine_;
  std::vector<std::pair<std::string_view, TypePtr>> locals_;
  int formats_ = 0;                    // the nesting depth of format() calls, whose lists may mix types
  std::vector<TypePtr> format_items_;  // the item types of the latest list inside such a call
  std::vector<Mistake> mistakes_;
  NodeTypes types_;
};

TypePtr Checker::check(SyntaxNode& node) {
  const TypePtr type = dispatch(node);
  int parts = 0;
  return types_[&node] = is_small(*type, parts) ? type : dyn();
}

TypePtr Checker::dispatch(SyntaxNode& node) {
  switch (node.op) {
    case Op::kName:
      return name(node);
    case Op::kSelect:
      return select(node);
    case Op::kIndex:
      return index(node);
    case Op::kCall:
      return call(node);
    case Op::kChoice:
      return choice(node);
    case Op::kList:
    case Op::kMap:
      return collection(node);
    case Op::kObject:
      return object(node);
    case Op::kAnd:
    case Op::kOr:
      for (SyntaxNode& child : node.children) condition(child);
      return boolean();
    default:
      return simple_type(node.value.kind);
  }
}

std::vector<TypePtr> Checker::check_children(SyntaxNode& node) {
  std::vector<TypePtr> types;
  for (SyntaxNode& child : node.children) types.push_back(check(child));
  return types;
}

void Checker::condition(SyntaxNode& node) {
  const TypePtr type = check(node);
  if (!common_type(boolean(), type)) mismatch(node, *boolean(), *type);
}

TypePtr Checker::no_overload(const SyntaxNode& node, const std::vector<TypePtr>& arguments) {
  std::vector<std::string> names;
  for (const TypePtr& type : arguments) {
    if (type->kind == Kind::kError) return type;
    if (names.size() < 2 * kMaxArguments) names.push_back(to_string(*type));
  }
  std::string target;
  if (node.is_method) {
    target = names.front() + ".";
    names.erase(names.begin());
  }
  return fail(node, "found no matching overload for '" + std::string(node.name) + "' applied to '" + target +
                        "(" + join(names, ", ") + ")'");
}

std::optional<std::size_t> Checker::local(std::string_view name) const {
  for (std::size_t i = locals_.size(); i > 0; --i) {
    if (locals_[i - 1].first == name) return i - 1;
  }
  return std::nullopt;
}

std::optional<std::string> Checker::dotted_name(const SyntaxNode& node, int parts) const {
  if (node.op == Op::kName && !local(node.name)) return std::string(node.name);
  if (node.op != Op::kSelect || node.is_optional || parts == 1) return std::nullopt;
  std::optional<std::string> start = dotted_name(node.children[0], parts - 1);
  if (start) start->append(".").append(node.name);
  return start;
}

std::optional<TypePtr> Checker::global(SyntaxNode& node) {
  const std::optional<std::string> name = dotted_name(node, 3);
  if (!name) return std::nullopt;
  if (const std::optional<std::size_t> place = environment_.find(*name)) {
    const TypePtr& type = compiled_.variables[*place] = environment_.type_at(*place);
    node.op = Op::kVariable;
    node.place = static_cast<std::uint32_t>(*place);
    node.value.type = type.get();
    return type;
  }
  if (!names_type(*name)) return std::nullopt;
  node.op = Op::kLiteral;
  node.value = machine_.text(*name, Kind::kType);
  return simple_type(Kind::kType);
}

TypePtr Checker::name(SyntaxNode& node) {
  if (const std::optional<std::size_t> place = local(node.name)) {
    node.op = Op::kLocal;
    node.place = static_cast<std::uint32_t>(*place);
    return locals_[*place].second;
  }
  const std::optional<TypePtr> found = global(node);
  return found ? *found : undeclared(node, node.name);
}

TypePtr Checker::select(SyntaxNode& node) {
  if (const std::optional<TypePtr> found = global(node)) return *found;
  const TypePtr operand = check(node.children[0]);
  const bool in_optional = operand->kind == Kind::kOptional;
  const Type& owner = in_optional ? *operand->element : *operand;
  TypePtr type = dyn();
  if (owner.kind == Kind::kError) return operand;
  if (owner.kind == Kind::kMap) {
    type = owner.element;
  } else if (owner.kind == Kind::kObject && !owner.open) {
    const Field* field = owner.find(node.value.text());
    if (field == nullptr) return fail(node, "undefined field '" + std::string(node.name) + "'");
    type = field->type;
  } else if (owner.kind != Kind::kObject && !is_vague(owner)) {
    return fail(node, "type " + quoted(owner) + " does not support field selection");
  }
  return in_optional || node.is_optional ? optional_type(type) : type;
}

TypePtr Checker::has(SyntaxNode& node) {
  SyntaxNode& argument = node.children[0];
  if (argument.op != Op::kSelect || argument.is_optional)
    return fail(argument, "invalid argument to has() macro");
  argument.position = node.position;
  select(argument);
  const bool is_optional_entry = node.is_optional_entry;
  node = argument.op == Op::kSelect ? argument
                                    : SyntaxNode{.position = node.position, .value = bool_value(true)};
  if (node.op == Op::kSelect) node.op = Op::kHas;
  node.is_optional_entry = is_optional_entry;
  return boolean();
}

TypePtr Checker::index(SyntaxNode& node) {
  const std::vector<TypePtr> types = check_children(node);
  const bool in_optional = types[0]->kind == Kind::kOptional;
  const Type& owner = in_optional ? *types[0]->element : *types[0];
  TypePtr type = dyn();
  if (owner.kind == Kind::kError) return types[0];
  if (owner.kind == Kind::kList || owner.kind == Kind::kMap) {
    if (!common_type(owner.key ? owner.key : simple_type(Kind::kInt), types[1]))
      return no_overload(node, types);
    type = owner.element;
  } else if (!is_vague(owner)) {
    return no_overload(node, types);
  } else if (is_strict_ && owner.kind == Kind::kDyn) {
    // In Kubernetes, the result is dyn if several overloads fit. Only an optional map has a single one.
    if (!in_optional || common_type(simple_type(Kind::kInt), types[1])) return dyn();
    type = unknown();
  } else if (is_strict_) {
    type = unknown();
  }
  return in_optional || node.is_optional ? optional_type(type) : type;
}

TypePtr Checker::choice(SyntaxNode& node) {
  const std::vector<TypePtr> types = check_children(node);
  const TypePtr type = common_type(types[1], types[2]);
  return type && common_type(boolean(), types[0]) ? type : no_overload(node, types);
}

TypePtr Checker::call(SyntaxNode& node) {
  if (!node.is_method) return node.name == "has" && node.children.size() == 1 ? has(node) : function(node);
  if (const std::optional<std::string> library = dotted_name(node.children[0], 1)) {
    if (environment_.has_bind && *library == "cel" && node.name == "bind" && node.children.size() == 4)
      return bind(node);
    if (const std::string name = *library + "." + std::string(node.name); !overloads_of(name).empty()) {
      node.name = compiled_.arena.copy_text(name);
      node.is_method = false;
      node.children = node.children.subspan(1);
      return function(node);
    }
  }
  for (const MacroForm& form : kMacros) {
    if (form.name == node.name && node.children.size() == 1u + form.variables + form.expressions)
      return macro(node, form);
  }
  const int is_format = node.name == "format" ? 1 : 0;
  formats_ += is_format;
  const TypePtr type = function(node);
  formats_ -= is_format;
  if (node.name == "or" || node.name == "orValue") node.op = Op::kOrElse;
  return type;
}

TypePtr Checker::function(SyntaxNode& node) {
  const std::vector<TypePtr> arguments = check_children(node);
  const std::span<const Overload> overloads = overloads_of(node.name);
  if (overloads.empty()) return undeclared(node, node.name);
  // Kubernetes has only the function sign(). Stored expressions may use the method of earlier releases.
  if (is_strict_ && node.is_method && node.name == "sign") return no_overload(node, arguments);
  std::vector<const Overload*> fitting;
  TypePtr result;
  for (const Overload& overload : overloads) {
    if (overload.is_method != node.is_method || overload.parameters.size() != arguments.size()) continue;
    Parameters parameters(is_strict_);
    if (!std::equal(arguments.begin(), arguments.end(), overload.parameters.begin(),
                    [&](const TypePtr& argument, const TypePtr& wanted) {
                      return parameters.bind(wanted, argument);
                    })) {
      continue;
    }
    fitting.push_back(&overload);
    const TypePtr type = parameters.resolve(overload.result);
    const TypePtr both = result ? common_type(result, type) : type;
    result = both ? both : dyn();
  }
  if (fitting.empty()) return no_overload(node, arguments);
  node.overloads = compiled_.arena.copy(std::span<const Overload* const>(fitting));
  if (mistakes_.empty()) {
    compile_pattern(node);
    check_conversion(node);
    if (is_strict_ && node.name == "format") check_clauses(node);
  }
  return result;
}

TypePtr Checker::bind(SyntaxNode& node) {
  const SyntaxNode& variable = node.children[1];
  if (variable.op != Op::kName) return fail(variable, "cel.bind() variable names must be simple identifiers");
  node.op = Op::kBind;
  node.place = static_cast<std::uint32_t>(locals_.size());
  node.children = node.children.subspan(2);
  const TypePtr value = check(node.children[0]);
  locals_.emplace_back(variable.name, value);
  compiled_.locals = std::max(compiled_.locals, locals_.size());
  const TypePtr body = check(node.children[1]);
  locals_.pop_back();
  return body;
}

// A literal that cannot be converted is reported at compile time.
void Checker::check_conversion(const SyntaxNode& node) {
  const bool is_time = node.name == "duration" || node.name == "timestamp";
  if (!is_time && !names_type(node.name)) return;
  const SyntaxNode& argument = node.children[0];
  const Overload& overload = *node.overloads[0];
  if (argument.op != Op::kLiteral || argument.value.kind != overload.parameters[0]->kind) return;
  if (!is_strict_ && !(is_time && is_literal_text(argument))) return;
  const Value arguments[kMaxArguments] = {argument.value};
  if (const Value result = overload.definition->run(machine_, arguments); result.is_error())
    fail(argument, is_time ? "invalid " + std::string(node.name) + " argument" : std::string(result.text()));
}

void Checker::check_clauses(const SyntaxNode& node) {
  const SyntaxNode& list = node.children[1];
  const bool is_written_out =
      list.op == Op::kList || (list.op == Op::kLiteral && list.value.kind == Kind::kList);
  if (!is_literal_text(node.children[0]) || !is_written_out) return;
  if (const std::optional<FormatMistake> mistake = check_format(node.children[0].value.text(), format_items_))
    fail(mistake->item ? list.children[*mistake->item] : node, mistake->message);
}

void Checker::compile_pattern(SyntaxNode& node) {
  if (node.overloads[0]->definition->cost != Cost::kRegex || !is_literal_text(node.children[1])) return;
  const SyntaxNode& argument = node.children[1];
  const std::string invalid = "invalid " + std::string(node.name) + " argument";
  if (environment_.defers_patterns) {
    const std::size_t work = Regex::syntax_work(argument.value.text());
    if (compiled_.pattern_size + work > kMaxSyntaxWork) return;
    compiled_.pattern_size += work;
    if (!Regex::has_valid_syntax(argument.value.text())) fail(argument, invalid);
    return;
  }
  Result<Regex> pattern = Regex::compile(argument.value.text());
  if (pattern.ok()) compiled_.pattern_size += pattern->size();
  if (!pattern.ok() || compiled_.pattern_size > kMaxPatternSize) {
    fail(argument, pattern.ok() ? "the regular expressions are too large" : invalid);
    return;
  }
  node.pattern = &compiled_.patterns.emplace_back(*std::move(pattern));
}

TypePtr Checker::entry_type(const SyntaxNode& entry, const TypePtr& type) {
  if (!entry.is_optional_entry || is_vague(*type)) return type;
  return type->kind == Kind::kOptional ? type->element : mismatch(entry, *optional_type(type), *type);
}

TypePtr Checker::widen(const TypePtr& so_far, const SyntaxNode& entry, const TypePtr& type) {
  const TypePtr own = entry_type(entry, type);
  const TypePtr both = common_type(so_far, own);
  if (both && (!is_strict_ || formats_ > 0 || is_alike(*so_far, *own))) return both;
  return formats_ > 0 ? dyn() : mismatch(entry, *so_far, *own);
}

TypePtr Checker::collection(SyntaxNode& node) {
  const bool is_list = node.op == Op::kList;
  const std::vector<TypePtr> types = check_children(node);
  TypePtr key = unknown(), element = unknown();
  std::vector<Value> literals;
  for (std::size_t i = 0; i < types.size(); ++i) {
    const SyntaxNode& child = node.children[i];
    TypePtr& so_far = is_list || i % 2 == 1 ? element : key;
    so_far = widen(so_far, child, types[i]);
    if (child.op == Op::kLiteral && !child.is_optional_entry) literals.push_back(child.value);
  }
  if (!is_list) return map_type(key, element);
  if (formats_ > 0) format_items_ = types;
  if (literals.size() == types.size()) {
    node.op = Op::kLiteral;
    node.value = machine_.list(literals);
  }
  return list_type(element);
}

TypePtr Checker::object(SyntaxNode& node) {
  const bool is_open = node.name == "Object" || node.name.starts_with("Object.");
  if (!environment_.builds_patches || (!is_open && node.name != "JSONPatch"))
    return undeclared(node, node.name);
  const TypePtr type =
      !is_open ? json_patch_type()
               : std::make_shared<const Type>(Type{
                     .kind = Kind::kObject, .name = std::string(node.name), .open = true, .max_size = 0});
  node.value.type = compiled_.object_types.emplace_back(type).get();
  const std::vector<TypePtr> types = check_children(node);
  for (std::size_t i = 0; i < types.size(); i += 2) {
    const SyntaxNode& key = node.children[i];
    const std::string name(key.value.text());
    const TypePtr given = entry_type(node.children[i + 1], types[i + 1]);
    if (is_open) continue;
    const Field* field = type->find(name);
    if (field == nullptr) {
      fail(key, "undefined field '" + name + "'");
    } else if (!common_type(field->type, given)) {
      fail(key, "expected type of field '" + name + "' is " + quoted(*field->type) +
                    " but provided type is " + quoted(*given));
    }
  }
  return type;
}

std::optional<std::array<TypePtr, 2>> Checker::variable_types(const SyntaxNode& node, const TypePtr& target) {
  const bool of_optional = node.macro == Macro::kOptMap || node.macro == Macro::kOptFlatMap;
  if (is_vague(*target) || (of_optional && target->kind == Kind::kNull))
    return std::array{is_strict_ && of_optional ? unknown() : dyn(), dyn()};
  if (of_optional) {
    if (target->kind == Kind::kOptional) return std::array{target->element, dyn()};
    no_overload(node, {target});
    return std::nullopt;
  }
  if (target->kind == Kind::kMap && node.macro != Macro::kSortBy)
    return std::array{target->key, target->element};
  if (target->kind == Kind::kList) {
    return std::array{node.variables == 1 ? target->element : simple_type(Kind::kInt), target->element};
  }
  fail(node.children[0], "expression of type " + quoted(*target) +
                             " cannot be range of a comprehension (must be list, map, or dynamic)");
  return std::nullopt;
}

TypePtr Checker::macro_result(const SyntaxNode& node, const TypePtr& target, const TypePtr& variable,
                              const TypePtr& body) {
  const auto body_as = [&](const TypePtr& wanted) {
    if (is_vague(*body) || (body->kind == Kind::kNull && may_be_null(*wanted))) return wanted;
    return body->kind == wanted->kind ? body : mismatch(node.children.back(), *wanted, *body);
  };
  const TypePtr& any = is_strict_ ? unknown() : dyn();
  switch (node.macro) {
    case Macro::kFilter:
      body_as(boolean());
      return list_type(variable);
    case Macro::kSortBy:
      if (is_strict_ && target->kind == Kind::kDyn && body->kind == Kind::kDyn) return dyn();
      return list_type(variable);
    case Macro::kMap:
      return list_type(body);
    case Macro::kTransformMap:
      return map_type(variable, body);
    case Macro::kTransformMapEntry:
      return body_as(map_type(any, any));
    case Macro::kOptMap:
      return optional_type(body);
    case Macro::kOptFlatMap:
      return is_strict_ && body->kind == Kind::kDyn ? body : body_as(optional_type(any));
    default:
      return body_as(boolean());
  }
}

TypePtr Checker::macro(SyntaxNode& node, const MacroForm& form) {
  node.op = Op::kMacro;
  node.macro = form.macro;
  node.variables = form.variables;
  node.place = static_cast<std::uint32_t>(locals_.size());
  const std::span<SyntaxNode> variables = node.children.subspan(1, form.variables);
  for (const SyntaxNode& variable : variables) {
    if (variable.op == Op::kName) continue;
    return fail(variable, form.name == "map" || form.name == "filter" ? "argument is not an identifier"
                                                                      : "argument must be a simple name");
  }
  if (variables.size() == 2 && variables[0].name == variables[1].name) {
    return fail(variables[1], "duplicate variable name: " + std::string(variables[0].name));
  }
  const TypePtr target = check(node.children[0]);
  const std::optional<std::array<TypePtr, 2>> types = variable_types(node, target);
  if (!types) return simple_type(Kind::kError);
  for (std::size_t i = 0; i < variables.size(); ++i) locals_.emplace_back(variables[i].name, (*types)[i]);
  compiled_.locals = std::max(compiled_.locals, locals_.size());
  if (form.expressions == 2) condition(node.children[node.children.size() - 2]);
  const TypePtr body = check(node.children.back());
  locals_.resize(node.place);
  return macro_result(node, target, (*types)[0], body);
}

}  // namespace

std::vector<Mistake> check(Compiled& compiled, const Environment& environment, bool is_strict) {
  Checker checker(compiled, environment, is_strict);
  const TypePtr type = checker.check(compiled.root);
  compiled.result_type = type->kind == Kind::kUnknown ? dyn() : type;
  std::vector<Mistake> mistakes = checker.take_mistakes();
  if (mistakes.empty()) compiled.max_cost = estimate_cost(compiled.root, checker.types(), environment);
  return mistakes;
}

}  // namespace coxswain::api::cel
