#include "libs/registry/custom/cel_rules.h"

#include <algorithm>
#include <cstdio>
#include <functional>
#include <map>
#include <optional>
#include <unordered_map>
#include <utility>

#include "libs/api/cel/cel.h"
#include "libs/api/cel/schema_types.h"
#include "libs/common/base/strings.h"
#include "libs/registry/custom/definition_cost.h"
#include "libs/registry/custom/value_rules.h"
#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry::custom {
namespace {

namespace cel = api::cel;

// The limits of Kubernetes for the estimated cost, and for the result of a messageExpression.
constexpr std::uint64_t kMostRuleCost = 10'000'000, kMostSchemaCost = 100'000'000;
constexpr std::size_t kMostMessageBytes = 5 * 1024;
constexpr std::uint64_t kRequestBytes = 3 * 1024 * 1024;
constexpr std::size_t kBytesOfRule = 512;  // a rule's overhead, excluding its program
constexpr std::size_t kOldSelf = 1;        // the index of `oldSelf` among the inputs

struct Rule {
  std::string text, message, reason;
  std::string field;  // fieldPath, as errors name it
  bool optional_old = false;
  std::optional<cel::Program> program, message_program;
  std::string problem;  // why there is no program

  const std::string& name() const { return message.empty() ? text : message; }
};

}  // namespace

struct CelRules::Compiled {
  std::unordered_map<const SchemaNode*, std::vector<Rule>> by_node;
};

namespace {

std::uint64_t times(std::uint64_t a, std::uint64_t b) {
  return b != 0 && a > UINT64_MAX / b ? UINT64_MAX : a * b;
}

bool has_line_break(std::string_view text) { return text.find_first_of("\r\n") != std::string_view::npos; }

std::string too_costly(const std::string& what, std::uint64_t cost, std::uint64_t limit) {
  const double factor = static_cast<double>(cost) / static_cast<double>(limit);
  char text[32] = "more than 100x";
  if (factor <= 100) std::snprintf(text, sizeof text, "%.*fx", factor < 1.5 ? 6 : 1, factor);
  return what + " exceeds budget by factor of " + text +
         " (try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, "
         "and "
         "strings are declared)";
}

// The context of a node in its schema.
struct Scope {
  bool is_root = false;
  // How many values one object can have at this node. It is nullopt if only the request size limits them.
  std::optional<std::uint64_t> most_values = 1;
  const DocumentPath* uncorrelated = nullptr;  // the enclosing list whose items have no old value

  Scope repeated(std::optional<std::int64_t> most) const {
    Scope inner{false, std::nullopt, uncorrelated};
    if (most && most_values)
      inner.most_values = times(*most_values, static_cast<std::uint64_t>(std::max<std::int64_t>(*most, 0)));
    return inner;
  }
};

class Compiler {
 public:
  Compiler(cel::Checks checks, DefinitionCost& cost, api::StatusCauses& out)
      : checks_(checks),
        most_bytes_(cost.most_program_bytes),
        bytes_(cost.program_bytes),
        copies_(cost.copies),
        errors_(out) {}

  CelRules::Compiled compile(const json::Value& schema, const SchemaNode& root, const DocumentPath& place) {
    walk(schema, root, {.is_root = true}, place);
    if (total_cost_ > kMostSchemaCost) {
      for (const auto& [cost, path] : costliest_) {
        errors_.forbidden(
            path,
            "contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema");
      }
      errors_.forbidden(
          place.text(),
          too_costly("x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema",
                     total_cost_, kMostSchemaCost));
    }
    return std::move(compiled_);
  }

 private:
  void walk(const json::Value& schema, const SchemaNode& node, const Scope& scope,
            const DocumentPath& place) {
    if (!node.has_rules) return;
    std::size_t index = 0;
    for (const json::Value& settings : json::list_at(schema, "x-kubernetes-validations")) {
      compiled_.by_node[&node].push_back(compile_rule(
          settings, schema, node, scope, place.member("x-kubernetes-validations").element(index++)));
      if (bytes_ > most_bytes_) break;  // this rule has no program, and refuses all values
    }
    for (const Property& property : node.properties) {
      walk(*schema.find_path({"properties", property.name}), *property.node,
           {false, scope.most_values, scope.uncorrelated}, place.member("properties").entry(property.name));
    }
    if (node.others != nullptr) {
      walk(*schema.find("additionalProperties"), *node.others,
           scope.repeated(json::int_at(schema, "maxProperties")), place.member("additionalProperties"));
    }
    if (node.items == nullptr) return;
    Scope inner = scope.repeated(json::int_at(schema, "maxItems"));
    if (inner.uncorrelated == nullptr && node.list_type != api::schema::ListType::kMap)
      inner.uncorrelated = &place;
    walk(*schema.find("items"), *node.items, inner, place.member("items"));
  }

  void check_texts(const json::Value& settings, const Rule& rule, const DocumentPath& place) {
    const std::string message = settings.get_string("message"), at = place.member("message").text();
    if (rule.text.empty())
      errors_.required(place.member("rule").text(), "rule is not specified");
    else if (!message.empty() && rule.message.empty())
      errors_.invalid(at, message, "must be non-empty if specified");
    else if (has_line_break(rule.message))
      errors_.invalid(at, message, "must not contain line breaks");
    else if (has_line_break(rule.text) && rule.message.empty())
      errors_.required(at, "message must be specified if rule contains line breaks");
    if (!rule.reason.empty()) {
      errors_.one_of(
          place.member("reason").text(), rule.reason,
          {"FieldValueDuplicate", "FieldValueForbidden", "FieldValueInvalid", "FieldValueRequired"});
    }
  }

  // `key` is "rule" or "messageExpression". `values` is how often the expression can run for one object.
  Result<cel::Program> compile_expression(const json::Value& settings, const std::string& key,
                                          const cel::Environment& environment, std::uint64_t values,
                                          const DocumentPath& place) {
    const auto error = [](std::string why) {
      return make_error(ErrorCode::kInvalidArgument, std::move(why));
    };
    const auto too_large = [&] {
      return error("the rules of all versions of this definition need more than " +
                   std::to_string(most_bytes_ >> 20) + " MiB of memory");
    };
    if (bytes_ > most_bytes_) return too_large();
    const bool is_rule = key == "rule";
    Result<cel::Program> program = cel::Program::compile(settings.get_string(key), environment);
    // A failed compilation takes time, too. Its cost is chosen so that the budget runs out once there are as
    // many errors as one response can report.
    bytes_ +=
        program.ok() ? copies_ * (kBytesOfRule + program->bytes()) : most_bytes_ / api::StatusCauses::kMax;
    if (!program.ok())
      return error((is_rule ? "" : key + " ") + "compilation failed: " + program.error().message);
    if (bytes_ > most_bytes_) return too_large();
    if (program->result_type()->kind != (is_rule ? cel::Kind::kBool : cel::Kind::kString))
      return error(is_rule ? "cel expression must evaluate to a bool"
                           : "messageExpression must evaluate to a string");
    add_cost(times(program->max_cost(), values), key, place.member(key));
    return program;
  }

  void add_cost(std::uint64_t cost, const std::string& key, const DocumentPath& place) {
    constexpr std::size_t kNamedRules = 4;
    total_cost_ += std::min(cost, UINT64_MAX - total_cost_);
    if (cost > kMostRuleCost)
      errors_.forbidden(place.text(), too_costly("estimated " + key + " cost", cost, kMostRuleCost));
    if (cost < kMostSchemaCost / 100) return;
    costliest_.emplace(cost, place.text());
    if (costliest_.size() > kNamedRules) costliest_.erase(std::prev(costliest_.end()));
  }

  Rule compile_rule(const json::Value& settings, const json::Value& schema, const SchemaNode& node,
                    const Scope& scope, const DocumentPath& place) {
    Rule rule{.text = std::string(trim(settings.get_string("rule"))),
              .message = std::string(trim(settings.get_string("message"))),
              .reason = settings.get_string("reason"),
              .optional_old = settings.get_bool("optionalOldSelf")};
    check_texts(settings, rule, place);
    const std::string path = settings.get_string("fieldPath");
    if (const Result<FieldPath> field = find_field(node, path, true); field.ok())
      rule.field = field->text;
    else
      errors_.invalid(place.member("fieldPath").text(), path, "must be a valid path");

    const cel::TypePtr type = types_.of(schema, scope.is_root);
    if (type == nullptr) {
      rule.problem = "rules cannot be used where the schema names no type";
      errors_.invalid(place.member("rule").text(), settings, rule.problem);
    }
    if (type == nullptr || rule.text.empty()) return rule;
    cel::Environment environment;
    environment.checks = checks_;
    environment.sizes_of_computed_parts = type;
    environment.declare("self", type);
    environment.declare("oldSelf", rule.optional_old ? cel::optional_type(type) : type);
    const std::uint64_t values = scope.most_values.value_or(kRequestBytes / (type->min_json_bytes + 1));
    Result<cel::Program> program = compile_expression(settings, "rule", environment, values, place);
    if (!program.ok()) {
      rule.problem = program.error().message;
      errors_.invalid(place.member("rule").text(), settings, rule.problem);
      return rule;
    }
    rule.program = std::move(*program);
    if (rule.program->uses(kOldSelf) && scope.uncorrelated != nullptr) {
      errors_.invalid(place.member("rule").text(), rule.text,
                      "oldSelf cannot be used on the uncorrelatable portion of the schema within " +
                          scope.uncorrelated->text());
    }
    if (!rule.program->uses(kOldSelf) && settings.find("optionalOldSelf") != nullptr)
      errors_.invalid(place.member("optionalOldSelf").text(), rule.optional_old,
                      "may not be set if oldSelf is not used in rule");
    if (settings.get_string("messageExpression").empty()) return rule;
    if (Result<cel::Program> message =
            compile_expression(settings, "messageExpression", environment, 1, place);
        message.ok())
      rule.message_program = std::move(*message);
    else
      errors_.invalid(place.member("messageExpression").text(), settings, message.error().message);
    return rule;
  }

  const cel::Checks checks_;
  const std::size_t most_bytes_;
  std::size_t& bytes_;
  const std::size_t copies_;
  FieldErrors errors_;
  cel::SchemaTypes types_;
  CelRules::Compiled compiled_;
  std::uint64_t total_cost_ = 0;
  std::multimap<std::uint64_t, std::string, std::greater<>> costliest_;  // the paths of expressions, by cost
};

// The innermost value that can be compared with its old version: the value itself, or the list that contains
// it.
struct Change {
  const SchemaNode* node = nullptr;
  const json::Value* value = nullptr;
  const json::Value* old = nullptr;
  std::optional<bool> same = {};

  bool is_none() {
    if (!same) same = old != nullptr && is_unchanged(*node, *value, *old);
    return *same;
  }
};

class Runner {
 public:
  Runner(const CelRules::Compiled& rules, api::StatusCauses& out, std::vector<std::string>& warnings,
         std::uint64_t spent = 0)
      : rules_(rules), out_(out), warnings_(warnings), budget_(cel::kObjectBudget - spent) {}

  std::uint64_t spent() const { return cel::kObjectBudget - budget_; }

  void walk(const SchemaNode& node, const json::Value& value, const json::Value* old, Change& above,
            const DocumentPath& place) {
    if (!node.has_rules || value.is_null() || stopped_) return;
    if (old != nullptr && old->is_null()) old = nullptr;
    Change own{&node, &value, old};
    Change& change = old == nullptr ? above : own;
    if (const auto found = rules_.by_node.find(&node); found != rules_.by_node.end()) {
      for (const Rule& rule : found->second) {
        if (!stopped_) run(rule, value, old, change, place);
      }
    }
    if (value.is_array() && node.items != nullptr && node.items->has_rules) {
      OldItems before(node, old);
      std::size_t index = 0;
      for (const json::Value& item : value.as_array())
        walk(*node.items, item, before.take(item), change, place.element(index++));
    }
    if (!value.is_object()) return;
    for (const auto& [key, member] : value.as_object()) {
      const SchemaNode* child = node.member(key);
      if (child == nullptr) continue;
      walk(*child, member, old == nullptr ? nullptr : old->find(key), change,
           child == node.others.get() ? place.entry(key) : place.member(key));
    }
  }

  void walk_defaults(const SchemaNode& node, const DocumentPath& place) {
    if (!node.has_rules) return;
    Change none;
    if (const json::Value* value = node.default_value())
      walk(node, *value, nullptr, none, place.member("default"));
    for (const Property& property : node.properties)
      walk_defaults(*property.node, place.member("properties").entry(property.name));
    if (node.items != nullptr) walk_defaults(*node.items, place.member("items"));
  }

 private:
  static std::string path_of(const DocumentPath& place, const std::string& field = {}) {
    std::string path = place.text();
    if (!field.empty()) path.append(path.empty() || field.front() == '[' ? "" : ".").append(field);
    return path.empty() ? "<nil>" : path;
  }

  void run(const Rule& rule, const json::Value& value, const json::Value* old, Change& change,
           const DocumentPath& place) {
    const auto error = [&](const std::string& why) {
      FieldErrors(out_).invalid(path_of(place), json::to_string(value.type()), why);
    };
    if (!rule.program) return error("rule compile error: " + rule.problem);
    const bool compares = rule.program->uses(kOldSelf);
    const bool skipped = compares && old == nullptr && !rule.optional_old;
    const cel::Input inputs[] = {{.document = &value}, {.document = old}};
    cel::Evaluation evaluation(inputs, budget_);
    const Result<json::Value> result = skipped ? json::Value(true) : evaluation.run(*rule.program);
    if (result.ok() && !(*result == json::Value(true))) {
      // A message can be long, and a rule can fail a million times: only the messages that are reported are
      // built.
      const bool only_warns = !compares && change.is_none();
      if (only_warns ? warnings_.size() < api::StatusCauses::kMax : !out_.full())
        report(rule, message_of(rule, evaluation), value, only_warns, place);
      else if (!only_warns)
        out_.count_one();
    }
    // Each evaluation has a minimum cost, because even a rule such as `true`, which is free in CEL, takes
    // time.
    const std::uint64_t cost = std::max<std::uint64_t>(evaluation.cost(), 1);
    stopped_ = cost > budget_;
    if (stopped_)
      return error(
          "validation failed due to running out of cost budget, no further validation rules will be run");
    budget_ -= cost;
    if (result.ok()) return;
    const std::string& why = result.error().message;
    stopped_ = result.error().code == ErrorCode::kResourceExhausted;
    if (out_.full())
      out_.count_one();
    else if (stopped_)
      error("'" + why +
            "': no further validation rules will be run due to call cost exceeds limit for rule: " +
            rule.name());
    else if (why.starts_with("no such overload"))
      error("'" + why +
            "': call arguments did not match a supported operator, function or macro signature for rule: " +
            rule.name());
    else
      error(why + " evaluating rule: " + rule.name());
  }

  static std::string message_of(const Rule& rule, cel::Evaluation& evaluation) {
    if (rule.message_program) {
      const Result<json::Value> made = evaluation.run(*rule.message_program);
      const std::string_view text = made.ok() && made->is_string() ? trim(made->as_string()) : "";
      if (!text.empty() && text.size() <= kMostMessageBytes && !has_line_break(text))
        return std::string(text);
    }
    return rule.message.empty() ? "failed rule: " + rule.text : rule.message;
  }

  void report(const Rule& rule, const std::string& message, const json::Value& value, bool only_warns,
              const DocumentPath& place) {
    api::StatusCauses warning;
    FieldErrors errors(only_warns ? warning : out_);
    const std::string path = path_of(place, rule.field);
    const bool shows_value = !value.is_object() && !value.is_array();
    if (rule.reason == "FieldValueForbidden")
      errors.forbidden(path, message);
    else if (rule.reason == "FieldValueRequired")
      errors.required(path, message);
    else if (rule.reason == "FieldValueDuplicate")
      errors.duplicate(path, shows_value ? value : json::Value(json::to_string(value.type())));
    else if (shows_value)
      errors.invalid(path, value, message);
    else
      errors.invalid(path, message);
    if (only_warns) warnings_.push_back(path + ": " + warning.front().message);
  }

  const CelRules::Compiled& rules_;
  api::StatusCauses& out_;
  std::vector<std::string>& warnings_;
  std::uint64_t budget_;
  bool stopped_ = false;
};

// Whether this schema error prevents running the CEL rules, which rely on the declared types and sizes.
bool breaks_promise(const api::StatusCause& cause) {
  return cause.reason == "FieldValueNotSupported" || cause.reason == "FieldValueRequired" ||
         cause.reason == "FieldValueTooLong" || cause.reason == "FieldValueTooMany" ||
         cause.reason == "FieldValueTypeInvalid";
}

}  // namespace

CelRules::CelRules(const json::Value& schema, const SchemaNode& root, DefinitionCost& cost) : root_(root) {
  if (!root.has_rules) return;
  api::StatusCauses told_when_it_was_written;
  compiled_ = std::make_shared<const Compiled>(
      Compiler(cel::Checks::kEither, cost, told_when_it_was_written).compile(schema, root, DocumentPath()));
}

void CelRules::check(const json::Value& object, const json::Value* old, api::StatusCauses& out,
                     std::vector<std::string>& warnings) const {
  if (compiled_ == nullptr) return;
  if (std::any_of(out.begin(), out.end(), breaks_promise)) {
    return FieldErrors(out).invalid(
        "<nil>", nullptr,
        "some validation rules were not checked because the object was invalid; correct the "
        "existing errors to complete validation");
  }
  Change none;
  Runner(*compiled_, out, warnings).walk(root_, object, old, none, DocumentPath());
}

void check_cel_rules(const json::Value& schema, const SchemaNode& root, const DocumentPath& place,
                     DefinitionCost& cost, api::StatusCauses& out) {
  const CelRules::Compiled compiled = Compiler(cel::Checks::kStrict, cost, out).compile(schema, root, place);
  if (!out.empty()) return;
  std::vector<std::string> warnings;
  Runner runner(compiled, out, warnings, cost.cost_for_defaults);
  runner.walk_defaults(root, place);
  cost.cost_for_defaults = runner.spent();
}

}  // namespace coxswain::registry::custom
