// Tests which schemas are allowed, and how they validate, prune and default values.
#include "libs/registry/custom/schema.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <set>

#include "libs/registry/custom/cel_rules.h"
#include "libs/registry/custom/formats.h"
#include "libs/registry/custom/pruning.h"
#include "libs/registry/custom/schema_rules.h"
#include "libs/registry/custom/value_rules.h"

namespace coxswain::registry::custom {
namespace {

// The cases are written with single quotes.
json::Value parsed(std::string text) {
  std::replace(text.begin(), text.end(), '\'', '"');
  Result<json::Value> value = json::parse(text);
  INFO(text);
  REQUIRE(value.ok());
  return *value;
}

// Returns an object schema with a single field `a`, which has the given schema.
json::Value with_field(const std::string& schema) {
  return parsed("{'type':'object','properties':{'a':" + schema + "}}");
}

// An empty `wanted` means that there are no errors.
void expect(const api::StatusCauses& causes, const std::string& wanted) {
  std::string all;
  for (const api::StatusCause& cause : causes) all += cause.field + ": " + cause.message + "\n";
  std::replace(all.begin(), all.end(), '"', '\'');
  if (wanted.empty())
    CHECK(all == "");
  else
    CHECK_THAT(all, Catch::Contains(wanted));
}

const std::string kPorts =
    "{'type':'array','x-kubernetes-list-type':'map','x-kubernetes-list-map-keys':['name'],'items':{'type':'"
    "object',"
    "'required':['name'],'properties':{'name':{'type':'string'},'port':{'type':'integer','maximum':9}}}}";

TEST_CASE("the versions of a definition share equal parts, also after many that differ") {
  SchemaCompiler compiler;
  for (int i = 0; i < 5000; ++i) compiler.compile(with_field("{'minimum':" + std::to_string(i) + "}"));
  const SchemaNode first = compiler.compile(with_field(kPorts));
  const SchemaNode second = compiler.compile(with_field("{'description':'Ports.'," + kPorts.substr(1)));
  CHECK(first.property("a") == second.property("a"));
}

TEST_CASE("parts of a schema that differ are not shared") {
  SchemaCompiler compiler;
  std::set<SchemaPtr> nodes;
  for (const std::string schema : {"{}",
                                   "{'type':'string'}",
                                   "{'nullable':true}",
                                   "{'x-kubernetes-preserve-unknown-fields':true}",
                                   "{'x-kubernetes-map-type':'atomic'}",
                                   "{'x-kubernetes-list-type':'set'}",
                                   "{'x-kubernetes-embedded-resource':true}",
                                   "{'minimum':1}",
                                   "{'minimum':2}",
                                   "{'required':['ab']}",
                                   "{'required':['a','b']}",
                                   "{'maximum':1}",
                                   "{'default':1}",
                                   "{'default':'1'}",
                                   "{'anyOf':[{}]}",
                                   "{'oneOf':[{}]}",
                                   "{'anyOf':[{},{}]}",
                                   "{'anyOf':[{'minimum':1}]}",
                                   "{'not':{}}",
                                   "{'not':{'minimum':1}}",
                                   "{'items':{}}",
                                   "{'items':{'type':'string'}}",
                                   "{'additionalProperties':{}}",
                                   "{'additionalProperties':true}",
                                   "{'additionalProperties':false}",
                                   "{'properties':{'a':{}}}",
                                   "{'properties':{'b':{}}}",
                                   "{'properties':{'a':{'type':'string'}}}",
                                   "{'x-kubernetes-validations':[{'rule':'true'}]}",
                                   "{'x-kubernetes-validations':[{'rule':'false'}]}"}) {
    INFO(schema);
    CHECK(nodes.insert(compiler.compile(with_field(schema)).properties.at(0).node).second);
  }
}

TEST_CASE("the place of a shared part still decides what it means") {
  const SchemaNode closed =
      compile(parsed("{'properties':{'a':{'nullable':true}},'additionalProperties':false}"));
  api::StatusCauses causes;
  check_value(closed, parsed("{'a':1}"), nullptr, DocumentPath(), causes);
  expect(causes, "");

  const std::string metadata = "'properties':{'metadata':{'properties':{'x':{'default':1}}}}}";
  const SchemaNode root = compile(parsed("{'properties':{'a':{" + metadata +
                                         ",'b':{'x-kubernetes-embedded-resource':true," + metadata + "}}"));
  json::Value object = parsed("{'a':{'metadata':{}},'b':{'metadata':{}}}");
  set_defaults(root, object, 1000);
  CHECK(object == parsed("{'a':{'metadata':{'x':1}},'b':{'metadata':{}}}"));
}

TEST_CASE("schemas must be structural") {
  const std::pair<std::string, std::string> cases[] = {
      {kPorts, ""},
      {"{'x-kubernetes-int-or-string':true,'anyOf':[{'type':'integer'},{'type':'string'}]}", ""},
      {"{'x-kubernetes-int-or-string':true,'allOf':[{'anyOf':[{'type':'integer'},{'type':'string'}]}]}", ""},
      {"{}", "properties[a].type: Required value: must not be empty for specified object fields"},
      {"{'type':'text'}", "properties[a].type: Unsupported value: 'text'"},
      {"{'type':'array'}", "properties[a].items: Required value: must be specified"},
      {"{'type':'array','items':[{'type':'string'}]}", "items must be a schema object and not an array"},
      {"{'type':'array','items':{'type':'string'},'uniqueItems':true}", "uniqueItems cannot be set to true"},
      {"{'type':'string','$ref':'#/b'}", "$ref: Forbidden: $ref is not supported"},
      {"{'type':'string','pattern':'(a'}",
       "pattern: Invalid value: '(a': must be a valid regular expression"},
      {"{'type':'string','oneOf':[{'type':'string'}]}",
       "oneOf[0].type: Forbidden: must be empty to be structural"},
      {"{'type':'string','not':{'default':'a'}}",
       "not.default: Forbidden: must be undefined to be structural"},
      {"{'type':'object','properties':{'b':{'type':'string'}},'additionalProperties':false}",
       "mutual exclusive"},
      {"{'type':'object','x-kubernetes-preserve-unknown-fields':false}", "must be true or undefined"},
      {"{'type':'object','x-kubernetes-embedded-resource':true}", "properties[a].properties: Required value"},
      {"{'type':'string','x-kubernetes-list-type':'set'}",
       "must be array if x-kubernetes-list-type is specified"},
      {"{'type':'array','x-kubernetes-list-type':'set','items':{'type':'object'}}", "must be atomic as item"},
      {"{'type':'array','x-kubernetes-list-type':'map','x-kubernetes-list-map-keys':['k'],"
       "'items':{'type':'object','properties':{'k':{'type':'string'}}}}",
       "must have a default or be a required property"},
      {"{'type':'integer','default':'one'}", "properties[a].default: Invalid value: 'string'"},
      {"{'type':'object','default':{'b':1}}", "must not have unknown fields"},
      {"{'type':'integer','x-kubernetes-validations':[{'rule':'self.b'}]}",
       "x-kubernetes-validations[0].rule: Invalid value"},
      {"{'type':'integer','x-kubernetes-validations':[{'rule':'self'}]}", "must evaluate to a bool"},
      {"{'type':'integer','x-kubernetes-validations':[{'rule':'true','fieldPath':'.b'}]}",
       "must be a valid path"},
      {"{'type':'integer','default':0,'x-kubernetes-validations':[{'rule':'self > 0'}]}",
       "default: Invalid value: 0: failed rule"},
      {"{'type':'array','items':{'type':'integer','x-kubernetes-validations':[{'rule':'self == oldSelf'}]}}",
       "uncorrelatable portion of the schema within properties[a]"},
      {"{'type':'array','items':{'type':'string'},'x-kubernetes-validations':[{'rule':'self.all(x, x in "
       "self)'}]}",
       "estimated rule cost exceeds budget by factor of more than 100x"},
  };
  for (const auto& [field, wanted] : cases) {
    INFO(field);
    const json::Value schema = with_field(field);
    api::StatusCauses causes;
    DefinitionCost cost;
    check_root_schema(schema, compile(schema), false, DocumentPath(), cost, causes);
    expect(causes, wanted);
  }
}

TEST_CASE("the root of a schema has rules of its own") {
  const std::pair<std::string, std::string> cases[] = {
      {"{'type':'object','properties':{'metadata':{'type':'object','properties':{'name':{'type':'string'}}}}"
       "}",
       ""},
      {"{'type':'string'}", "must be object at the root"},
      {"{'type':'object','properties':{'metadata':{'type':'object','required':['labels']}}}",
       "other than name"},
      {"{'type':'object','properties':{'kind':{'type':'string','default':'A'}}}",
       "must not be set in top-level kind"},
      {"{'type':'object','anyOf':[{'properties':{'a':{}}}]}",
       "because it is defined in anyOf[0].properties[a]"},
      {"{'type':'object','minProperties':1}", "if the status subresource is enabled"},
  };
  for (const auto& [text, wanted] : cases) {
    INFO(text);
    const json::Value schema = parsed(text);
    api::StatusCauses causes;
    DefinitionCost cost;
    check_root_schema(schema, compile(schema), true, DocumentPath(), cost, causes);
    expect(causes, wanted);
  }
}

TEST_CASE("values are checked against their schema, but not where they are unchanged") {
  struct Case {
    std::string schema, value, wanted, old = {};
  };
  const Case cases[] = {
      {"{'type':'integer'}", "2.0", ""},
      {"{'type':'integer'}", "'2'",
       "a: Invalid value: 'string': a in body must be of type integer: 'string'"},
      {"{'type':'integer','format':'int32'}", "2147483648", "must be of type integer with format int32 in a"},
      {"{'type':'number','format':'float'}", "-1e39", "must be of type number with format float in a"},
      {"{'type':'number','format':'float'}", "3.4028235e38", ""},
      {"{'type':'integer','minimum':1}", "0",
       "a: Invalid value: 0: a in body should be greater than or equal to 1"},
      {"{'type':'number','maximum':1.5,'exclusiveMaximum':true}", "1.5", "should be less than 1.5"},
      {"{'type':'number','multipleOf':0.1}", "0.3", ""},
      {"{'type':'integer','multipleOf':2}", "3", "should be a multiple of 2"},
      {"{'x-kubernetes-int-or-string':true}", "true", "must be of type integer,string"},
      {"{'type':'string','maxLength':2}", "'äö'", ""},
      {"{'type':'string','maxLength':2}", "'abc'", "a: Too long: may not be more than 2 bytes"},
      {"{'type':'string','minLength':2}", "'a'", "should be at least 2 chars long"},
      {"{'type':'string','pattern':'^(a+)+$'}", "'" + std::string(100, 'a') + "!'", "should match '^(a+)+$'"},
      {"{'type':'string','enum':['x','y']}", "'z'", "a: Unsupported value: 'z': supported values: 'x', 'y'"},
      {"{'type':'string','format':'ipv4'}", "'1.2.3'", "must be of type ipv4: '1.2.3'"},
      {"{'type':'array','items':{'type':'string'}}", "[null]", "a[0] in body must be of type string: 'null'"},
      {"{'type':'array','maxItems':1,'items':{'type':'integer'}}", "[1,2]",
       "Too many: 2: must have at most 1 item"},
      {"{'type':'array','x-kubernetes-list-type':'set','items':{'type':'integer'}}", "[1,2,1]",
       "a[2]: Duplicate value: 1"},
      {kPorts, "[{'name':'x'},{'name':'x','port':1}]", "a[1]: Duplicate value: {'name':'x'}"},
      {kPorts, "[{}]", "a[0].name: Required value"},
      {"{'type':'object','additionalProperties':{'type':'string'}}", "{'k':1}",
       "a.k in body must be of type string"},
      {"{'type':'object','additionalProperties':false}", "{'k':1}", "a.k in body is a forbidden property"},
      {"{'oneOf':[{'required':['x']},{'required':['y']}]}", "{'x':1}", ""},
      {"{'oneOf':[{'required':['x']},{'required':['y']}]}", "{'x':1,'y':1}", "Found 2 valid alternatives"},
      {"{'anyOf':[{'required':['x']},{'required':['y']}]}", "{}", "'a' must validate at least one schema"},
      {"{'allOf':[{'minimum':1},{'maximum':2}]}", "3", "must validate all the schemas"},
      {"{'not':{'enum':[1]}}", "1", "must not validate the schema (not)"},
      {"{'type':'object','x-kubernetes-embedded-resource':true}", "{'kind':'Pod'}",
       "a.apiVersion: Required value"},
      {kPorts, "[{'name':'y'},{'name':'x','port':10}]", "", "[{'name':'x','port':10}]"},
      {kPorts, "[{'name':'x','port':11}]", "a[0].port", "[{'name':'x','port':10}]"},
      {"{'type':'array','items':{'maximum':9}}", "[10,1]", "a[0]", "[10]"},
  };
  for (const Case& each : cases) {
    INFO(each.schema << " " << each.value);
    const json::Value old = each.old.empty() ? json::Value() : parsed("{'a':" + each.old + "}");
    api::StatusCauses causes;
    check_value(compile(with_field(each.schema)), parsed("{'a':" + each.value + "}"),
                each.old.empty() ? nullptr : &old, DocumentPath(), causes);
    expect(causes, each.wanted);
  }
}

TEST_CASE("rules in CEL") {
  struct Case {
    std::string rule, value, wanted, old = {};
    std::size_t warnings = 0;
  };
  const Case cases[] = {
      {"'rule':'self.n > 0'", "{'n':1}", ""},
      {"'rule':'self.n > 0'", "{'n':0}", "a: Invalid value: failed rule: self.n > 0"},
      {"'rule':'self.n > 0'", "{}", "no such key: n evaluating rule: self.n > 0"},
      {"'rule':'self.n > 0'", "{'n':'one'}", "some validation rules were not checked"},
      {"'rule':'self.n > 0'", "{'n':0}", "", "{'n':0}", 1},
      {"'rule':'false','message':'no','fieldPath':'.n','reason':'FieldValueForbidden'", "{}",
       "a.n: Forbidden: no"},
      {"'rule':'false','messageExpression':'string(self.n)'", "{'n':7}", "a: Invalid value: 7"},
      {"'rule':'self.n in [dyn(1), 2]'", "{'n':1}", ""},  // only earlier releases accepted this rule
      {"'rule':'self.n > oldSelf.n'", "{'n':1}", ""},
      {"'rule':'self.n > oldSelf.n'", "{'n':1}", "failed rule", "{'n':1}"},
      {"'rule':'oldSelf.hasValue()','optionalOldSelf':true", "{}", "failed rule"},
  };
  for (const Case& each : cases) {
    INFO(each.rule << " " << each.value);
    const json::Value schema =
        with_field("{'type':'object','properties':{'n':{'type':'integer'}},'x-kubernetes-validations':[{" +
                   each.rule + "}]}");
    const SchemaNode root = compile(schema);
    const json::Value object = parsed("{'a':" + each.value + "}");
    const json::Value old = each.old.empty() ? json::Value() : parsed("{'a':" + each.old + "}");
    api::StatusCauses causes;
    std::vector<std::string> warnings;
    check_value(root, object, nullptr, DocumentPath(), causes);
    DefinitionCost of_rules;
    CelRules(schema, root, of_rules).check(object, each.old.empty() ? nullptr : &old, causes, warnings);
    expect(causes, each.wanted);
    CHECK(warnings.size() == each.warnings);
  }
}

TEST_CASE("unknown fields are pruned, and defaults are applied") {
  struct Case {
    std::string schema, before, after;
    std::vector<std::string> unknown = {};
  };
  const Case cases[] = {
      {"{'type':'string'}",
       "{'z':1,'kind':'A','metadata':{'x':1}}",
       "{'kind':'A','metadata':{}}",
       {"metadata.x", "z"}},
      {"{'type':'string'}", "{'a':null}", "{}"},
      {"{'type':'string','nullable':true,'default':'d'}", "{'a':null}", "{'a':null}"},
      {"{'type':'string','default':'d'}", "{'a':null}", "{'a':'d'}"},
      {"{'default':{},'properties':{'b':{'default':1}}}", "{}", "{'a':{'b':1}}"},
      {"{'properties':{'b':{'default':1}}}", "{}", "{}"},
      {"{'items':{'properties':{'b':{'default':1}}}}",
       "{'a':[{'c':1},{'b':2}]}",
       "{'a':[{'b':1},{'b':2}]}",
       {"a[0].c"}},
      {"{'x-kubernetes-preserve-unknown-fields':true,'properties':{'b':{}}}",
       "{'a':{'b':{'c':1},'d':{'e':null}}}",
       "{'a':{'b':{},'d':{'e':null}}}",
       {"a.b.c"}},
      {"{'x-kubernetes-embedded-resource':true,'x-kubernetes-preserve-unknown-fields':true}",
       "{'a':{'metadata':{'name':'n','x':1},'y':1}}",
       "{'a':{'metadata':{'name':'n'},'y':1}}",
       {"a.metadata.x"}},
  };
  for (const Case& each : cases) {
    INFO(each.schema << " " << each.before);
    const SchemaNode schema = compile(with_field(each.schema));
    json::Value object = parsed(each.before);
    CHECK(prune(schema, object).unknown == each.unknown);
    set_defaults(schema, object, 10'000);
    CHECK(json::write(object) == json::write(parsed(each.after)));
  }
}

TEST_CASE("the search of an empty text costs as much as its pattern is large") {
  std::string pattern = "^$|^b";
  for (int i = 0; i < 45; ++i) pattern += "(?:a?){1000}";
  api::StatusCauses causes;
  check_value(compile(parsed("{'items':{'pattern':'" + pattern + "'}}")), json::Array(10'000, ""), nullptr,
              DocumentPath(), causes);
  expect(causes, "takes too long");
}

TEST_CASE("a schema cannot make a small object expensive to process") {
  std::string nested = "{'default':1}";
  for (int i = 0; i < 12; ++i)
    nested = "{'default':[{},{},{},{},{},{}],'items':{'properties':{'a':" + nested + "}}}";
  const SchemaNode defaults = compile(with_field(nested));
  json::Value object = json::Value::object();
  CHECK(default_bytes(defaults, object, 100'000) > 100'000);
  set_defaults(defaults, object, 100'000);
  CHECK(json::write(object).size() < 100'000);

  json::Value schema = parsed("{'items':{}}");
  for (int i = 0; i < 4'000; ++i) schema["items"]["required"].push_back("");
  api::StatusCauses causes;
  check_value(compile(json::Value::object({{"not", schema}})), json::Array(4'000, json::Value::object()),
              nullptr, DocumentPath(), causes);
  expect(causes, "takes too long");
}

TEST_CASE("each occurrence of a pattern counts towards the limit") {
  for (const int places : {100, 3'000}) {
    std::string all = "{}";
    for (int i = 0; i < places; ++i) all += ",{'pattern':'a{1000}'}";
    const json::Value schema = with_field("{'type':'string','allOf':[" + all + "]}");
    api::StatusCauses causes;
    DefinitionCost cost;
    check_root_schema(schema, compile(schema), false, DocumentPath(), cost, causes);
    expect(causes,
           places == 100 ? "" : "the patterns of all versions of this definition need too much memory");
  }
}

TEST_CASE("the defaults of all versions share the limits of one object") {
  const std::string text = "'" + std::string(10'000, 'b') + "'";
  const std::pair<std::string, std::string> cases[] = {
      {"'not':{'pattern':'a{1000}a{1000}a{1000}a{1000}'}", "takes too long"},
      {"'x-kubernetes-validations':[{'rule':'!self.matches(\\'" + std::string(3'000, 'a') + "\\')'}]",
       "running out of cost budget"}};
  for (const auto& [check, refusal] : cases) {
    const json::Value schema =
        with_field("{'type':'string','maxLength':10000,'default':" + text + "," + check + "}");
    DefinitionCost cost;
    api::StatusCauses causes;
    for (int version = 1; version <= 20; ++version) {
      check_root_schema(schema, compile(schema), false, DocumentPath(), cost, causes);
      if (version == 10) expect(causes, "");
    }
    expect(causes, refusal);
  }
}

TEST_CASE("the limit on compiled rules also applies to stored definitions") {
  const json::Value schema =
      with_field("{'type':'integer','x-kubernetes-validations':[{'rule':'self > 0'}]}");
  const SchemaNode root = compile(schema);
  DefinitionCost cost{.program_bytes = 32u << 20};
  api::StatusCauses causes;
  std::vector<std::string> warnings;
  CelRules(schema, root, cost).check(parsed("{'a':1}"), nullptr, causes, warnings);
  expect(causes, "need more than 8 MiB");
}

TEST_CASE("the keys of a list and their defaults are short") {
  const json::Value schema = with_field(
      "{'type':'array','x-kubernetes-list-type':'map','x-kubernetes-list-map-keys':['k'],"
      "'items':{'type':'object','properties':{'k':{'type':'string','default':'" +
      std::string(300, 'x') + "'}}}}");
  api::StatusCauses causes;
  DefinitionCost cost;
  check_root_schema(schema, compile(schema), false, DocumentPath(), cost, causes);
  expect(causes, "at most 256 bytes together");
}

// This test would take minutes if the message were copied for each item.
TEST_CASE("the message of a rule is only made for errors that are shown") {
  constexpr std::size_t kItems = 200'000;
  for (const char* rule : {"self > 0", "1 / self > 0"}) {
    const json::Value schema = with_field(
        std::string("{'type':'array','items':{'type':'integer','x-kubernetes-validations':[{'rule':'") +
        rule + "','message':'" + std::string(3'000'000, 'x') + "'}]}}");
    const SchemaNode root = compile(schema);
    json::Value object = json::Value::object();
    object.set("a", json::Value(json::Array(kItems, json::Value(0))));
    api::StatusCauses causes;
    std::vector<std::string> warnings;
    DefinitionCost of_rules;
    CelRules(schema, root, of_rules).check(object, nullptr, causes, warnings);
    CHECK(causes.total() == kItems);
  }
}

TEST_CASE("formats of strings") {
  struct Case {
    const char *format, *good, *bad;
  };
  const Case cases[] = {
      {"date-time", "2024-02-29T10:00:00.5+01:00", "2023-02-29T10:00:00Z"},
      {"date-time", "2024-01-01t00:00:00z", "2024"},
      {"date", "2024-12-31", "2024-13-01"},
      {"duration", "1h30m", "soon"},
      {"duration", "3 days", "3"},
      {"byte", "YQ==", "YQ="},
      {"uri", "https://example.com/a?b", "example.com"},
      {"email", "Ann <ann@example.com>", "ann"},
      {"hostname", "www.example.com", "-a.example.com"},
      {"ipv6", "::1", "1.2.3.4"},
      {"cidr", "10.0.0.0/8", "10.0.0.0"},
      {"mac", "00:1a:2b:3c:4d:5e", "00:1a:2b"},
      {"uuid", "123e4567-e89b-12d3-a456-426614174000", "123e4567"},
      {"uuid4", "123e4567-e89b-42d3-a456-426614174000", "123e4567-e89b-12d3-a456-426614174000"},
      {"isbn", "0321751043", "0321751044"},
      {"isbn13", "978-0321751041", "978-0321751042"},
      {"creditcard", "4111 1111 1111 1111", "4111 1111 1111 1112"},
      {"hexcolor", "#fff", "#ffff"},
      {"rgbcolor", "rgb(0, 128,255)", "rgb(0,0,256)"},
      {"k8s-short-name", "a-b", "a.b"},
  };
  for (const Case& each : cases) {
    INFO(each.format);
    CHECK(find_format(each.format)(each.good));
    CHECK_FALSE(find_format(each.format)(each.bad));
  }
  CHECK(find_format("int-or-string") == nullptr);
}

}  // namespace
}  // namespace coxswain::registry::custom
