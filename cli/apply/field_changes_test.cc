#include "cli/apply/field_changes.h"

#include <catch2/catch.hpp>

#include "cli/apply/workload_pods.h"

namespace coxswain::cli {
namespace {

json::Value fields_json(const std::string& text) { return json::parse(text).value(); }

std::string paths_of(const std::vector<FieldChange>& changes) {
  std::string paths;
  for (const FieldChange& change : changes) paths += change.path + " ";
  return paths;
}

TEST_CASE("changed fields are named by their paths") {
  const char* rows[][3] = {
      {R"({"a":{"b":1,"c.d":1}})", R"({"a":{"b":2},"e":{"f":[1]}})", R"(a.b a["c.d"] e.f )"},
      {R"({"l":[{"name":"x","v":1}]})", R"({"l":[{"name":"y"},{"name":"x","v":2}]})",
       "l[name=x].v l[name=y].name "},
      {R"({"l":[{"v":1}],"m":{"a":1}})", R"({"l":[{"v":2}],"m":3})", "l[0].v m "},
      {R"({"metadata":{"name":"a","uid":"1"}})", R"({"metadata":{"name":"a","generation":2}})", ""}};
  for (const auto& row : rows)
    CHECK(paths_of(field_changes(fields_json(row[0]), fields_json(row[1]))) == row[2]);
  CHECK(paths_of(replaced_by_server(fields_json(R"({"cpu":0.5,"off":false,"image":"a","gone":"x"})"),
                                    fields_json(R"({"cpu":"500m","image":"b","new":1})"))) == "image gone ");
}

TEST_CASE("a rollback takes back only its own write") {
  // Before the write, after it, now, and the patch.
  const char* rows[][4] = {
      {R"({"a":1})", R"({"a":2,"b":1})", R"({"a":2,"b":1,"c":1})", R"({"a":1,"b":null})"},
      {"{}", R"({"m":{"a":1}})", R"({"m":{"a":1,"b":1}})", R"({"m":{"a":null}})"},
      {R"({"m":{"a":1}})", "{}", "{}", R"({"m":{"a":1}})"},
      {R"({"m":{"a":1}})", R"({"m":{"a":2}})", R"({"m":{"a":1}})", "{}"},
      {R"({"a":1})", R"({"a":2})", R"({"a":3})", "null"},
      {R"({"l":[1]})", R"({"l":[2]})", R"({"l":[2,3]})", "null"}};
  for (const auto& row : rows) {
    INFO(row[1] << " " << row[2]);
    CHECK(reverting_patch(fields_json(row[0]), fields_json(row[1]), fields_json(row[2])).value_or({}) ==
          fields_json(row[3]));
  }
}

TEST_CASE("the number of new pods") {
  struct Row {
    const char *kind, *before, *after;
    int count;
  };
  const Row rows[] = {
      {R"("apps/v1","kind":"Deployment")", R"({"replicas":2})", R"({"replicas":5})", 3},
      {R"("apps/v1","kind":"Deployment")", R"({"replicas":2})", R"({"replicas":1})", 0},
      {R"("apps/v1","kind":"Deployment")", "{}", R"({"replicas":2,"template":{"spec":{"a":1}}})", 2},
      {R"("apps/v1","kind":"ReplicaSet")", "{}", R"({"template":{"spec":{"a":1}}})", 0},
      {R"("batch/v1","kind":"Job")", nullptr, R"({"parallelism":5,"completions":2})", 2},
      {R"("batch/v1","kind":"CronJob")", nullptr, R"({"jobTemplate":{"spec":{"parallelism":3}}})", 3},
      {R"("a.io/v1","kind":"Deployment")", nullptr, "{}", 0},
      {R"("apps/v1","kind":"StatefulSet")", nullptr, R"({"template":1,"volumeClaimTemplates":[1]})", 1}};
  for (const Row& row : rows) {
    const auto object = [&](const char* spec) {
      return spec == nullptr
                 ? json::Value()
                 : fields_json(std::string("{\"apiVersion\":") + row.kind + ",\"spec\":" + spec + "}");
    };
    const auto pods = new_pods_of(object(row.before), object(row.after));
    CHECK((pods ? pods->count : 0) == row.count);
  }
}

}  // namespace
}  // namespace coxswain::cli
