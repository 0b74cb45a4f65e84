#include "libs/registry/policies/compiled_policy.h"

#include <algorithm>
#include <initializer_list>
#include <mutex>
#include <utility>

#include "libs/api/cel/schema_types.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"
#include "libs/common/json/members.h"

namespace coxswain::registry {
namespace {

namespace cel = api::cel;

constexpr std::size_t kMaxPolicyBytes = 8 << 20;
// The size that is charged for an invalid expression. It keeps no memory, but takes time to compile.
constexpr std::size_t kMistakeBytes = 128 << 10;
constexpr std::size_t kMaxRememberedBytes = 64 << 20;

cel::TypePtr built_in_type(std::string_view name) {
  return cel::SchemaTypes().of(*api::schema::find_type(name));
}

// A variable that an expression may not use keeps its index, but gets an empty name.
cel::Environment environment_of(const PolicyTypes& types, bool has_params, bool has_authorizer) {
  static const cel::TypePtr request = built_in_type("io.k8s.api.admission.v1.AdmissionRequest");
  static const cel::TypePtr ns = built_in_type("io.k8s.api.core.v1.Namespace");
  cel::Environment environment;
  environment.declare("object", types.object);
  environment.declare("oldObject", types.object);
  environment.declare("request", request);
  environment.declare("namespaceObject", ns);
  environment.declare(has_params ? "params" : "", types.params);
  environment.declare(has_authorizer ? "authorizer" : "", cel::authorizer_type());
  environment.declare(has_authorizer ? "authorizer.requestResource" : "", cel::resource_check_type());
  return environment;
}

// In Kubernetes, a variable keeps only scalar types, lists and maps.
cel::TypePtr variable_type(const cel::TypePtr& type) {
  if (type->kind == cel::Kind::kList) return cel::list_type(variable_type(type->element));
  if (type->kind == cel::Kind::kMap)
    return cel::map_type(variable_type(type->key), variable_type(type->element));
  return type->kind < cel::Kind::kList ? type : cel::simple_type(cel::Kind::kDyn);
}

bool has_mistakes(const CompiledPolicy& policy) {
  for (const auto* list : {&policy.conditions, &policy.variables, &policy.validations, &policy.messages,
                           &policy.annotations, &policy.mutations}) {
    for (const PolicyExpression& expression : *list) {
      if (!expression.mistake.empty()) return true;
    }
  }
  return false;
}

class Compiler {
 public:
  Compiler(const json::Value& spec, const PolicyTypes& types)
      : spec_(spec),
        checks_types_(types.object != nullptr),
        all_(environment_of(types, json::object_at(spec, "paramKind") != nullptr, true)),
        for_messages_(environment_of(types, json::object_at(spec, "paramKind") != nullptr, false)) {}

  CompiledPolicy compile(cel::Checks checks) {
    all_.checks = for_messages_.checks = checks;
    for (const json::Value& condition : json::list_at(spec_, "matchConditions"))
      policy_.conditions.push_back(expression(condition.get_string("expression"), all_, {"bool"}));
    declare("variables", cel::object_type("kubernetes.variables", {}));
    all_.builds_patches = spec_.find("mutations") != nullptr;
    for (const json::Value& variable : json::list_at(spec_, "variables")) {
      const PolicyExpression& made =
          policy_.variables.emplace_back(expression(variable.get_string("expression"), all_, {}));
      const cel::TypePtr type =
          made.program ? made.program->result_type() : cel::simple_type(cel::Kind::kDyn);
      declare("variables." + variable.get_string("name"),
              checks == cel::Checks::kStrict ? variable_type(type) : type);
    }
    for (const json::Value& validation : json::list_at(spec_, "validations")) {
      policy_.validations.push_back(expression(validation.get_string("expression"), all_, {"bool"}));
      policy_.messages.push_back(
          expression(validation.get_string("messageExpression"), for_messages_, {"string"}));
    }
    for (const json::Value& annotation : json::list_at(spec_, "auditAnnotations"))
      policy_.annotations.push_back(
          expression(annotation.get_string("valueExpression"), all_, {"string", "null"}));
    for (const json::Value& mutation : json::list_at(spec_, "mutations")) {
      const bool is_patch = mutation.get_string("patchType") == "JSONPatch";
      policy_.mutations.push_back(
          expression(mutation.get_string_path({is_patch ? "jsonPatch" : "applyConfiguration", "expression"}),
                     all_, {is_patch ? "list(JSONPatch)" : "Object"}));
    }
    return std::move(policy_);
  }

 private:
  void declare(const std::string& name, const cel::TypePtr& type) {
    all_.declare(name, type);
    for_messages_.declare(name, type);
  }

  // `wanted` lists the allowed result types. If it is empty, any type is allowed.
  PolicyExpression expression(std::string source, const cel::Environment& environment,
                              const std::vector<std::string>& wanted) {
    PolicyExpression made{.source = std::move(source)};
    if (trim(made.source).empty()) return made;
    if (policy_.bytes > kMaxPolicyBytes) {
      made.mistake = "the expressions before this one are too large, or have too many compilation errors";
      return made;
    }
    Result<cel::Program> program = cel::Program::compile(made.source, environment);
    policy_.bytes += 2 * made.source.size() + (program.ok() ? program->bytes() : kMistakeBytes);
    if (!program.ok()) {
      made.mistake = (checks_types_ ? "" : "compilation failed: ") + program.error().message;
      return made;
    }
    const std::string found = cel::to_string(*program->result_type());
    if (!checks_types_ && !wanted.empty() && !std::ranges::contains(wanted, found)) {
      made.mistake = "must evaluate to " +
                     (wanted.size() == 1 ? wanted[0] : "one of [" + join(wanted, " ") + "]") + " but got " +
                     found;
      return made;
    }
    for (std::size_t place = 0; place < kPolicyInputs; ++place) {
      if (program->uses(place)) policy_.uses.set(place);
    }
    if (made.source.contains("managedFields")) policy_.names_managers = true;
    made.program = *std::move(program);
    return made;
  }

  const json::Value& spec_;
  const bool checks_types_;
  cel::Environment all_, for_messages_;
  CompiledPolicy policy_;
};

struct RememberedPolicy {
  json::Value spec;
  CompiledPolicy policy;
};

}  // namespace

CompiledPolicy compile_policy(const json::Value& spec, const PolicyTypes& types) {
  CompiledPolicy policy = Compiler(spec, types).compile(cel::Checks::kStrict);
  if (types.object != nullptr || !has_mistakes(policy)) return policy;
  policy = {};  // frees its memory
  // The checks also decide the types of the variables, so all expressions need the same checks.
  return Compiler(spec, types).compile(cel::Checks::kLax);
}

CompiledPolicy compile_new_policy(const json::Value& spec) {
  return Compiler(spec, {}).compile(cel::Checks::kStrict);
}

std::shared_ptr<const CompiledPolicy> remembered_policy(const std::string& name, const json::Value& spec) {
  static std::mutex mutex;
  static TextMap<std::shared_ptr<const RememberedPolicy>> known;
  // Counts every insertion. The cache is cleared at the limit, which also drops deleted policies.
  static std::size_t bytes = 0;
  std::shared_ptr<const RememberedPolicy> found;
  {
    const std::lock_guard lock(mutex);
    if (const auto place = known.find(name); place != known.end()) found = place->second;
  }
  if (found == nullptr || !(found->spec == spec)) {
    found = std::make_shared<const RememberedPolicy>(RememberedPolicy{spec, compile_policy(spec)});
    const std::size_t size = found->policy.bytes + 4 * json::write(spec).size();
    const std::lock_guard lock(mutex);
    if ((bytes += size) > kMaxRememberedBytes) {
      known.clear();
      bytes = size;
    }
    known[name] = found;
  }
  return {found, &found->policy};
}

}  // namespace coxswain::registry
