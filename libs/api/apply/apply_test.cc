#include <algorithm>
#include <array>
#include <catch2/catch.hpp>

#include "libs/api/apply/field_set.h"
#include "libs/api/apply/managed_fields.h"
#include "libs/api/apply/merge.h"
#include "libs/common/base/strings.h"

namespace coxswain::api::apply {
namespace {

const schema::Type& pod() { return *schema::find_type("io.k8s.api.core.v1.Pod"); }

// Parses JSON that is written with single quotes instead of double quotes.
json::Value parsed(std::string text) {
  std::replace(text.begin(), text.end(), '\'', '"');
  Result<json::Value> value = json::parse(text);
  INFO(text);
  REQUIRE(value.ok());
  return *value;
}

std::string set_of(const std::string& text) { return set_of_json(parsed(text)).value(); }

std::string paths_of(std::string_view set) {
  std::vector<std::string> paths;
  list_paths(FieldSet(set), 100, paths);
  std::string text = join(paths, " ");
  std::erase(text, '"');
  return text;
}

// "manager: .path .path; manager: .path"
std::string owners_in(const std::string& list) {
  std::vector<std::string> owners;
  const json::Value entries = json::parse(list.empty() ? "[]" : list).value();
  for (const json::Value& entry : entries.as_array())
    owners.push_back(entry.get_string("manager") + ": " + paths_of(json::write(*entry.find("fieldsV1"))));
  return join(owners, "; ");
}

// An object that is written again and again.
struct History {
  KindSchema kind = pod();
  json::Value object;
  std::string list;
  std::string time = "2026-01-01T00:00:00Z";

  const json::Value* old() const { return object.is_null() ? nullptr : &object; }
  // These return the owners, or the error.
  std::string apply(const std::string& manager, const std::string& text, bool force = false) {
    const json::Value configuration = parsed(text);
    if (const auto checked = check_configuration(kind, configuration); !checked.ok())
      return checked.error().message;
    auto applied = apply_configuration(kind, old(), configuration, list, {manager, "v1", "", time}, force);
    if (!applied.ok()) return applied.error().message;
    object = applied->object;
    return owners_in(list = applied->managed_fields.text);
  }
  std::string update(const std::string& manager, const std::string& text) {
    const json::Value next = parsed(text);
    list = record_update(kind, old(), next, list, {manager, "v1", "", time}).text;
    object = next;
    return owners_in(list);
  }
};

}  // namespace

TEST_CASE("operations on sets of fields") {
  const std::string left = set_of("{'f:b':{'f:y':{},'.':{},'f:x':{}},'f:a':{},'f:c':{'f:z':{}}}");
  CHECK(left == R"({"f:a":{},"f:b":{".":{},"f:x":{},"f:y":{}},"f:c":{"f:z":{}}})");
  const std::string right = set_of("{'f:b':{'f:x':{},'f:w':{}},'f:c':{},'f:d':{}}");
  const FieldSet a(left), b(right), none("");
  CHECK(paths_of(unite(a, b)) == ".a .b .c .d .b.w .b.x .b.y .c.z");
  CHECK(paths_of(difference(a, b)) == ".a .b .b.y .c.z");
  CHECK(paths_of(outside(a, b)) == ".a .b .b.y");
  CHECK(paths_of(inside(a, b)) == ".b.x .c.z");
  CHECK(paths_of(overlap(a, b)) == ".c .b.x");
  CHECK(unite(none, a) == left);
  CHECK(outside(a, a).empty());
  for (const char* bad : {"[]", "{'a':{}}", "{'f:a':1}", "{'k:[]':{}}", "{'v:x':{}}", "{'v:1':{},'v: 1':{}}"})
    CHECK_FALSE(set_of_json(parsed(bad)));
}

TEST_CASE("a configuration must fit the schema") {
  const std::pair<const char*, const char*> rows[] = {
      {"{'spec':{'size':1}}", ".spec.size: field not declared in schema"},
      {"{'spec':{'priority':'1'}}", ".spec.priority: expected numeric (int or float), got string"},
      {"{'spec':{'tolerations':[{},{'x':1}]}}", ".spec.tolerations[1].x: field not declared in schema"},
      {"{'spec':{'containers':'a'}}", ".spec.containers: expected list, got &{a}"},
      {"{'spec':{'containers':[null]}}",
       ".spec.containers: element 0: associative list with keys may not have a null element"},
      {"{'metadata':{'finalizers':['a','a']}}", R"(.metadata.finalizers: duplicate entries for key [="a"])"},
      {"{'spec':{'containers':[{'name':'c','ports':[{'containerPort':1},{'containerPort':1,'protocol':'TCP'}]"
       "}]}}",
       R"(.spec.containers[name="c"].ports: duplicate entries for key [containerPort=1,protocol="TCP"])"},
  };
  for (const auto& [configuration, message] : rows) CHECK(History().apply("m", configuration) == message);
  CHECK(atomic_parts(pod(), parsed("{'spec':{'tolerations':[],'containers':[{'name':'c','args':['a']}]}}")) ==
        std::vector<std::string>{".spec.tolerations", R"(.spec.containers[name="c"].args)"});
}

TEST_CASE("a merged list has the order of the configuration, and other elements stay in between") {
  const auto object = [](std::string_view names) {
    json::Value out;
    for (const char name : names) out["metadata"]["finalizers"].push_back(std::string(1, name));
    return out;
  };
  const std::array<const char*, 3> rows[] = {
      {"abc", "d", "abcd"}, {"abc", "ca", "bca"}, {"abc", "xb", "axbc"}, {"abc", "cba", "cba"},
      {"aba", "a", "ab"},   {"aab", "b", "aab"},  {"axb", "ayb", "axyb"}};
  for (const auto& [live, wanted, result] : rows) {
    json::Value merged = object(live);
    merge(pod(), object(wanted), merged);
    CHECK(json::write(merged) == json::write(object(result)));
  }
}

TEST_CASE("a field is shared, contested, taken by force, and removed with its last owner") {
  History h;
  const auto labels = [](const std::string& text) {
    return "{'metadata':{'name':'p','labels':{" + text + "}}}";
  };
  CHECK(h.apply("one", labels("'a':'1','b':'1'")) == "one: .metadata.labels.a .metadata.labels.b");
  CHECK(h.apply("two", labels("'a':'1'")) ==
        "two: .metadata.labels.a; one: .metadata.labels.a .metadata.labels.b");
  CHECK(h.apply("two", labels("'a':'2'")) ==
        R"(Apply failed with 1 conflict: conflict with "one": .metadata.labels.a)");
  CHECK(h.apply("three", labels("'a':'2','b':'2'")) ==
        "Apply failed with 3 conflicts: conflicts with \"one\":\n- .metadata.labels.a\n- .metadata.labels.b\n"
        "conflicts with \"two\":\n- .metadata.labels.a");
  CHECK(h.apply("one", labels("'c':'1'")) == "two: .metadata.labels.a; one: .metadata.labels.c");
  CHECK(h.object == parsed(labels("'a':'1','c':'1'")));
  CHECK(h.apply("two", labels("'c':'2'"), true) == "two: .metadata.labels.c");
  CHECK(h.object == parsed(labels("'c':'2'")));
  CHECK(h.apply("two", "{'metadata':{'name':'p'}}").empty());
  CHECK(h.object == parsed("{'metadata':{'name':'p'}}"));
  CHECK(h.apply("two", "{'metadata':{'name':'p','labels':{}}}") == "two: .metadata.labels");
  CHECK(h.object == parsed("{'metadata':{'name':'p'}}"));
}

TEST_CASE("an update owns the fields that it changes, compared as Go structs") {
  History h;
  CHECK(h.update("one", "{'spec':{'hostPID':false,'containers':[{'name':'c','args':['a']}]}}") ==
        "one: .spec.containers[name=c] .spec.containers[name=c].args .spec.containers[name=c].name "
        ".spec.containers[name=c].resources");
  const std::string before = h.list;
  h.time = "2026-01-01T00:00:01Z";
  h.update("two", "{'spec':{'containers':[{'name':'c','args':['a'],'env':[],'resources':{}}]},'status':{}}");
  CHECK(h.list == before);
  CHECK(h.update("two", "{'spec':{'hostPID':true,'containers':[]}}") == "two: .spec.hostPID");
  CHECK(h.apply("three", "{'spec':{'hostPID':false}}") ==
        R"(Apply failed with 1 conflict: conflict with "two" using v1: .spec.hostPID)");
  CHECK(h.update("two", "{'spec':{'hostPID':true,'volumes':[{'name':'v'},{'name':'v'}]}}") ==
        "two: .spec.hostPID .spec.volumes .spec.volumes[name=v]");
}

TEST_CASE("an object without managers starts tracking them at its first apply") {
  History h;
  h.object = parsed("{'spec':{'nodeName':'a'}}");
  CHECK(h.update("one", "{'spec':{'nodeName':'b'}}").empty());
  CHECK(h.apply("two", "{'spec':{'hostname':'h'}}") ==
        "two: .spec.hostname; before-first-apply: .spec.nodeName");
}

TEST_CASE("no more than ten managers of updates are kept") {
  History h;
  std::string labels, owners;
  for (char name = 'a'; name <= 'l'; ++name) {
    labels += std::string(labels.empty() ? "'" : ",'") + name + "':''";
    h.time[17] = name < 'k' ? '0' : '1';
    h.time[18] = static_cast<char>('0' + (name - 'a') % 10);
    owners = h.update(std::string(1, name), "{'metadata':{'labels':{" + labels + "}}}");
  }
  CHECK(split(owners, ';').size() == 10);
  CHECK(owners.starts_with(
      "ancient-changes: .metadata.labels .metadata.labels.a .metadata.labels.b .metadata.labels.c; d: "));
}

TEST_CASE("kubectl takes over only the fields of its client-side apply") {
  History h;
  const std::string last = R"('annotations':{'kubectl.kubernetes.io/last-applied-configuration':)"
                           R"('{\'apiVersion\':\'v1\',\'spec\':{\'hostname\':\'a\',\'nodeName\':\'a\'}}'})";
  h.update("old", "{'metadata':{" + last + "},'spec':{'hostname':'a','nodeName':'a'}}");
  h.update("edit", "{'metadata':{" + last + "},'spec':{'hostname':'a','nodeName':'b'}}");
  CHECK(h.apply("other", "{'spec':{'hostname':'c'}}").starts_with("Apply failed"));
  CHECK(h.apply("kubectl", "{'spec':{'hostname':'c','nodeName':'c'}}") ==
        R"(Apply failed with 1 conflict: conflict with "edit" using v1: .spec.nodeName)");
  CHECK(h.apply("kubectl", "{'spec':{'hostname':'c'},'apiVersion':'v1'}")
            .starts_with("kubectl: .spec.hostname;"));
  CHECK(h.object.get_string_path(
            {"metadata", "annotations", "kubectl.kubernetes.io/last-applied-configuration"}) ==
        "{\"apiVersion\":\"v1\",\"spec\":{\"hostname\":\"c\"}}\n");
}

TEST_CASE("without a schema, objects are maps and lists are atomic") {
  static constexpr CustomSchemas kNone{};
  History h{KindSchema(kNone, nullptr)};
  CHECK(h.apply("one", R"({'a':{'b':[1],'c\n':{'d':1}}})") == "one: .a .a.b .a.c\n .a.c\n.d");
  CHECK(h.apply("two", "{'a':{'b':[1,2]}}") == R"(Apply failed with 1 conflict: conflict with "one": .a.b)");
  CHECK(h.apply("two", "{'a':7}", true) == "two: .a");

  std::string deep = "1";
  for (int i = 0; i < json::kMaxObjectDepth; ++i) deep = "{'a':" + deep + "}";
  h.apply("two", deep);
  CHECK(json::depth(json::parse(h.list).value()) + 2 == json::kMaxObjectDepth);
}

TEST_CASE("managedFields sent by a client are converted to the stored form") {
  const std::string entry = "{'operation':'Apply','apiVersion':'v1','fieldsType':'FieldsV1',";
  CHECK(owners_in(managed_fields_of(parsed("[" + entry + "'manager':'b','fieldsV1':{'f:x':{}}}," + entry +
                                           "'manager':'a','fieldsV1':{'f:y':{}}}," + entry +
                                           "'manager':'b','fieldsV1':{'f:z':{}}}]"))
                      .value()) == "a: .y; b: .z");
  CHECK(managed_fields_of(parsed("[{}]")) == "");
  CHECK_FALSE(managed_fields_of(parsed("[{'manager':'a'}]")));
  CHECK_FALSE(managed_fields_of(parsed("[" + entry + "'fieldsV1':{'x':{}}}]")));
}

}  // namespace coxswain::api::apply
