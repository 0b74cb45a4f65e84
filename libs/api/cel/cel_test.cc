// expressions.cases has most of the cases.
#include "libs/api/cel/cel.h"

#include <cstdlib>
#include <string>
#include <catch2/catch.hpp>

#include "libs/api/cel/schema_types.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"

namespace coxswain::api::cel {
namespace {

const json::Value& thing_schema() {
  static const json::Value value = *json::parse(R"({"type": "object", "properties": {
    "count": {"type": "integer"}, "ratio": {"type": "number"}, "name": {"type": "string", "maxLength": 10},
    "absent": {"type": "string"}, "nothing": {"type": "string", "nullable": true}, "text": {"type": "string"},
    "a-b.c/d__e": {"type": "boolean"}, "namespace": {"type": "string"}, "untyped": {},
    "port": {"x-kubernetes-int-or-string": true}, "data": {"type": "string", "format": "byte"},
    "ttl": {"type": "string", "format": "duration"}, "day": {"type": "string", "format": "date"},
    "at": {"type": "string", "format": "date-time"},
    "labels": {"type": "object", "additionalProperties": {"type": "string"}},
    "tags": {"type": "array", "maxItems": 5, "x-kubernetes-list-type": "set", "items": {"type": "string", "maxLength": 5}},
    "ports": {"type": "array", "items": {"type": "array", "x-kubernetes-list-type": "map",
      "x-kubernetes-list-map-keys": ["name"],
      "items": {"type": "object", "properties": {"name": {"type": "string"}, "port": {"type": "integer"}}}}}}})");
  return value;
}

const json::Value& document() {
  static const json::Value value = *json::parse(R"({"kind": "Thing", "metadata": {"name": "x", "uid": "1"},
    "count": 3, "ratio": 2, "name": "web", "nothing": null, "a-b.c/d__e": true, "namespace": "n", "untyped": 1,
    "port": "http", "data": "aGk=", "ttl": "2 days", "day": "2026-01-02", "at": "2026-01-02T01:00:00+01:00",
    "labels": {"a__dash__b": "1", "app": "web"}, "tags": ["a", "b"],
    "ports": [[{"name": "a", "port": 1}, {"name": "b", "port": 2}], [{"name": "b", "port": 2}, {"name": "a", "port": 1}],
              [{"name": "c", "port": 4}, {"name": "a", "port": 3}]]})");
  return value;
}

Result<Program> compiled(std::string_view source) {
  Environment environment;
  environment.builds_patches = true;
  environment.has_bind = true;
  environment.checks = Checks::kStrict;
  const TypePtr self = SchemaTypes().of(thing_schema(), true);
  environment.declare("self", self);
  environment.declare("object", simple_type(Kind::kDyn));
  environment.declare("oldSelf", optional_type(self));
  environment.declare("authorizer", authorizer_type());
  return Program::compile(source, environment);
}

// The result as JSON, or the error after "error: " or "refused: ".
std::string outcome(std::string_view source) {
  const Result<Program> program = compiled(source);
  if (!program.ok()) return "refused: " + program.error().message;
  const Authorizer authorizer = [](const AccessQuestion& asked) {
    std::string reason;
    for (const std::string_view part :
         {asked.account_name, asked.verb, asked.path, asked.group, asked.resource, asked.subresource,
          asked.namespace_name, asked.name}) {
      reason.append(part).append(",");
    }
    return AccessAnswer{.allowed = asked.verb == "get", .reason = reason};
  };
  const Input inputs[] = {
      {.document = &document()}, {.document = &document()}, {}, {.authorizer = &authorizer}};
  const Result<json::Value> result = Evaluation(inputs, kObjectBudget).run(*program);
  return result.ok() ? json::write(*result) : "error: " + result.error().message;
}

std::string repeated(const std::string& text, int count) {
  std::string all;
  for (int i = 0; i < count; ++i) all += text;
  return all;
}

TEST_CASE("every expression in expressions.cases gives its expected result") {
  const char* other = std::getenv("CEL_CASES");  // an alternative file of cases
  const Result<std::string> cases = read_file(other != nullptr ? other : "libs/api/cel/expressions.cases");
  REQUIRE(cases.ok());
  for (const std::string& line : split(*cases, '\n')) {
    if (line.empty() || line.starts_with('#')) continue;
    const std::size_t arrow = line.rfind("  => ");
    const std::string wanted = arrow == std::string::npos ? "true" : line.substr(arrow + 5);
    const std::string found = outcome(line.substr(0, arrow));
    const std::size_t colon =
        wanted.starts_with("error:") || wanted.starts_with("refused:") ? wanted.find(':') + 1 : 0;
    const bool fits =
        colon == 0 ? found == wanted
                   : found.starts_with(wanted.substr(0, colon)) && found.contains(wanted.substr(colon));
    if (!fits) FAIL_CHECK(line << "\ngives " << found);
  }
}

TEST_CASE("a mistake is shown with its line and column") {
  CHECK(outcome("true &&\n self.nam == x") ==
        "refused: ERROR: <input>:2:6: undefined field 'nam'\n |  self.nam == x\n | .....^\n"
        "ERROR: <input>:2:14: undeclared reference to 'x' (in container '')\n |  self.nam == x\n | "
        ".............^");
}

TEST_CASE("expressions that only earlier releases accepted still compile when they are stored") {
  for (const char* source :
       {"[dyn(1), 2]", "'%d'.format([1, 2])", "true || int('a') > 0", "dyn([]) + ['a'] + [1]"}) {
    INFO(source);
    CHECK_FALSE(compiled(source).ok());
    CHECK(Program::compile(source, Environment()).ok());
  }
}

TEST_CASE("the typed arguments of a call decide its result type") {
  const auto type_of = [](const char* source) { return to_string(*compiled(source)->result_type()); };
  CHECK(type_of("object.labels[?'a'].orValue(true)") == "bool");
  CHECK(type_of("object.?labels['a'].orValue('')") == "string");
  CHECK(type_of("object.?name.orValue('')") == "dyn");
  CHECK(type_of("[JSONPatch{}] + object.more") == "list(JSONPatch)");
}

TEST_CASE("deep expressions are refused, and long flat ones are not") {
  for (const std::string& source :
       {repeated("(", 20'000), repeated("[", 20'000), "1" + repeated("+1", 20'000),
        "object" + repeated(".a", 20'000), repeated("true?1:", 10'000) + "1"}) {
    CHECK_THAT(outcome(source), Catch::Contains("max recursion depth exceeded"));
  }
  CHECK(outcome(repeated("true&&", 10'000) + repeated("!", 10'000) + "true") == "true");
  CHECK_THAT(outcome(repeated(" ", 100'001)), Catch::Contains("exceeds limit"));
}

TEST_CASE("values that double with every step end at the cost limit") {
  const std::string tree = "[1]" + repeated(".map(x, [x, x])", 60);
  for (const std::string& source :
       {tree, tree + " == " + tree, "[[1]]" + repeated(".map(x, x + x)", 60),
        "['a']" + repeated(".map(x, x + x)", 60), tree + ".flatten(99)", "'%s'.format([" + tree + "])",
        "['aa']" + repeated(".map(x, x.replace('a', x))", 9)}) {
    CHECK(outcome(source) == "error: operation cancelled: actual cost limit exceeded");
  }
  CHECK(outcome("[1]" + repeated(".map(x, [[x]])", 60)) == "error: the value has too many levels");
}

TEST_CASE("the search of an empty text costs as much as its pattern is large") {
  CHECK(outcome("lists.range(20000).all(i, ''.matches('^$|^b" + repeated("(?:a?){1000}", 45) + "'))") ==
        "error: operation cancelled: actual cost limit exceeded");
}

TEST_CASE("the largest cost follows from the limits of the schema") {
  CHECK(compiled("self.count > 1")->max_cost() == 3);
  CHECK(compiled("self.name.matches('^[a-z]+$')")->max_cost() == 12);
  CHECK(compiled("self.tags.all(t, t.startsWith('a'))")->max_cost() == 28);
  CHECK(compiled("self.text.contains(self.text)")->max_cost() > kObjectBudget);
  CHECK(compiled("self.count > 1")->uses(0));
  CHECK_FALSE(compiled("[1].all(oldSelf, oldSelf > 0)")->uses(2));
}

TEST_CASE("a part of a dyn value can have any size, whatever type is inferred for it") {
  for (const char* source :
       {"dyn(optional.of(lists.range(9999))).optMap(l, l.all(a, l.all(b, true))).hasValue()",
        "object[?'a'].orValue([]).all(a, true)", "object[?'a'].orValue([[1]])[0].all(a, true)",
        "object.?a['b'].value().all(a, true)", "object[?'a'].value()[0].all(a, true)",
        "(object.a + ['a'])[0].contains('b')", "[1].transformMapEntry(i, v, object).a.all(a, true)"}) {
    INFO(source);
    CHECK(compiled(source)->max_cost() > kObjectBudget);
  }
  CHECK(compiled("([] + ['a']).all(a, a.contains(a))")->max_cost() < 100);
}

TEST_CASE("functions and macros have the estimates of Kubernetes") {
  const std::pair<const char*, std::uint64_t> rows[] = {{"self.tags.distinct()", 63},
                                                        {"self.tags.sort()", 66},
                                                        {"self.tags.sortBy(t, 1)", 146},
                                                        {"self.tags.reverse()", 18},
                                                        {"self.tags.slice(1, 3)", 15},
                                                        {"self.tags.indexOf('a')", 17},
                                                        {"self.tags.join('-')", 13},
                                                        {"self.tags.map(t, t)", 78},
                                                        {"sets.equivalent(self.tags, self.tags)", 55},
                                                        {"self.port.indexOf('a')", 314'575},
                                                        {"format.uuid().validate(self.name)", 131},
                                                        {"cidr('::/0').containsIP(self.name)", 11},
                                                        {"url(self.name) == url(self.name)", 16}};
  for (const auto& [source, cost] : rows) {
    INFO(source);
    CHECK(compiled(source)->max_cost() == cost);
  }
  // Kubernetes does not know the sizes of these texts.
  for (const char* source : {"string(self.count) + 'a'", "self.?name.orValue('').contains('a')"})
    CHECK(compiled(source)->max_cost() > kObjectBudget);
}

TEST_CASE("a variable is computed once, when it is used, and all programs share the budget") {
  Environment environment;
  const Program large = *Program::compile("lists.range(1000).size()", environment);
  const Program broken = *Program::compile("1 / 0", environment);
  environment.declare("variables.large", large.result_type());
  environment.declare("variables.broken", broken.result_type());
  const Input inputs[] = {{.program = &large}, {.program = &broken}};
  Evaluation evaluation(inputs, 1500);
  CHECK(*evaluation.run(*Program::compile("variables.large + variables.large", environment)) == 2000);
  CHECK(evaluation.cost() == 1005);
  CHECK(evaluation.run(*Program::compile("variables.broken", environment)).error().message ==
        "composited variable \"broken\" fails to evaluate: division by zero");
  CHECK_FALSE(evaluation.out_of_budget());
  CHECK(evaluation.run(large).error().code == ErrorCode::kResourceExhausted);
  CHECK(evaluation.out_of_budget());
}

TEST_CASE("a long chain of variables does not overflow the stack") {
  Environment environment;
  std::vector<Program> programs = {*Program::compile("1", environment)};
  for (int i = 0; i < 2000; ++i) {
    environment.declare("v" + std::to_string(i), simple_type(Kind::kInt));
    programs.push_back(*Program::compile("v" + std::to_string(i), environment));
  }
  std::vector<Input> inputs;
  for (const Program& program : programs) inputs.push_back({.program = &program});
  CHECK_FALSE(Evaluation(inputs, kObjectBudget).run(programs.back()).ok());
}

TEST_CASE("built-in kinds have types") {
  Environment environment;
  environment.declare("object", SchemaTypes().of(*schema::find_kind("apps", "v1", "Deployment")->type));
  CHECK(Program::compile("object.spec.template.spec.containers.all(c, c.image != '')", environment).ok());
  CHECK_THAT(Program::compile("object.spec.replicas > '1'", environment).error().message,
             Catch::Contains("found no matching overload for '_>_' applied to '(int, string)'"));
}

}  // namespace
}  // namespace coxswain::api::cel
