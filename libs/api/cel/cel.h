// The Common Expression Language, with the functions that Kubernetes adds to it. Pure.
//
//   Environment environment;
//   environment.declare("self", types.of(schema));                     // schema_types.h
//   Result<Program> rule = Program::compile("self.min <= self.max", environment);
//   const Input inputs[] = {{.document = &object}};                    // in the order of the declarations
//   Result<json::Value> answer = Evaluation(inputs, kObjectBudget).run(*rule);
//
// Source: github.com/google/cel-spec, doc/langdef.md, and "Common Expression Language in Kubernetes".
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libs/api/cel/type.h"
#include "libs/common/base/result.h"
#include "libs/common/base/text_map.h"
#include "libs/common/json/json.h"

namespace coxswain::api::cel {

// The limits of Kubernetes, in its unit of cost: reading a field costs 1, and so do ten bytes of text.
inline constexpr std::uint64_t kExpressionBudget = 1'000'000;
inline constexpr std::uint64_t kObjectBudget = 10'000'000;
inline constexpr std::uint64_t kMatchConditionsBudget = 2'500'000;

// Earlier releases accepted some expressions that Kubernetes refuses, such as `[object.name, 'a']`. Those
// that are already stored or configured must keep working.
enum class Checks : std::uint8_t {
  kStrict,  // as in Kubernetes
  kLax,     // as in earlier releases
  kEither,  // lax if the strict checks fail
};

// The variables that expressions may use.
class Environment {
 public:
  // Returns the index of the variable among the inputs. The name may have a dot, as in "variables.replicas".
  std::size_t declare(std::string name, TypePtr type);
  std::optional<std::size_t> find(std::string_view name) const;
  const TypePtr& type_at(std::size_t place) const { return types_[place]; }

  // Whether expressions may write `Object{...}`, `Object.spec{...}` and `JSONPatch{...}`.
  bool builds_patches = false;
  bool has_bind = false;  // whether expressions may use cel.bind()
  // Whether literal patterns are compiled only when they run, because even a short one can take 60 ms. Their
  // syntax is still checked, except for very large ones.
  bool defers_patterns = false;
  // For the cost estimate. In the rules of a CRD, Kubernetes takes the limits of `self` for each part of a
  // computed value, such as an item of split(). Published rules rely on that.
  TypePtr sizes_of_computed_parts;
  Checks checks = Checks::kEither;

 private:
  TextMap<std::size_t> places_;
  std::vector<TypePtr> types_;
};

struct Compiled;

// A checked expression. Copies are cheap, and many threads may run it. It does not need its Environment.
class Program {
 public:
  // The error lists each problem as "ERROR: <input>:1:5: undefined field 'x'", followed by the source line.
  static Result<Program> compile(std::string_view source, const Environment& environment);

  const TypePtr& result_type() const;
  bool uses(std::size_t place) const;
  // Kubernetes' estimate of the highest cost, given the sizes that the variables' types allow. It saturates.
  std::uint64_t max_cost() const;
  // The program's approximate size in memory. Its compile time is proportional to this size. A short regular
  // expression can need a megabyte, so callers must limit the total size of a client's expressions.
  std::size_t bytes() const;

 private:
  friend class Evaluator;
  std::shared_ptr<const Compiled> compiled_;
};

// The authorization check that `authorizer.group('').resource('pods').check('get')` performs.
struct AccessQuestion {
  std::string_view account_namespace, account_name;  // a ServiceAccount; empty: the requesting user
  std::string_view path;                             // empty for a resource request
  std::string_view group, resource, subresource, namespace_name, name, field_selector, label_selector;
  std::string_view verb;
};
struct AccessAnswer {
  bool allowed = false;
  std::string reason;
  std::string error;
};
using Authorizer = std::function<AccessAnswer(const AccessQuestion&)>;

// The value of a variable. Nothing is copied: the referenced data must live as long as the Evaluation.
struct Input {
  // The document is read as the declared type. Without a document, the variable is null, or none if its type
  // is optional.
  const json::Value* document = nullptr;
  // Computes the variable when it is first used, from the inputs before it.
  const Program* program = nullptr;
  // For variables of authorizer_type() and resource_check_type(). `question` holds the initial attributes of
  // a resource check.
  const Authorizer* authorizer = nullptr;
  const AccessQuestion* question = nullptr;
};

class Evaluator;

// Runs programs of one Environment with the same inputs. Not thread-safe.
class Evaluation {
 public:
  // All programs together may cost `budget`, and each of them kExpressionBudget.
  Evaluation(std::span<const Input> inputs, std::uint64_t budget);
  ~Evaluation();

  // The result as JSON. Errors use Kubernetes' wording, such as "no such key: x". When a limit aborts the
  // program, the code is kResourceExhausted.
  Result<json::Value> run(const Program& program);
  std::uint64_t cost() const;  // the total cost so far; may exceed the budget
  bool out_of_budget() const;

 private:
  std::unique_ptr<Evaluator> evaluator_;
};

}  // namespace coxswain::api::cel
