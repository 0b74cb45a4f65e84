#include "libs/registry/insight/reversal.h"

#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"
#include "libs/registry/insight/revival.h"

namespace coxswain::registry::insight {
namespace {

json::Value quoted_json(std::string text) {
  std::ranges::replace(text, '\'', '"');
  return json::parse(text).value();
}

TEST_CASE("A change is taken back, and later changes stay") {
  const std::array<const char*, 5> cases[] = {
      // before, after, now, the result, the conflicts
      {"{'a':1,'b':1}", "{'a':2,'b':1}", "{'a':2,'b':3}", "{'a':1,'b':3}", ""},
      {"{'a':1,'b':1}", "{'a':2,'b':2}", "{'a':3,'b':2}", "{'a':3,'b':1}", "a"},
      {"{'a':1}", "{'a':2}", "{'a':1,'b':1}", "{'a':1,'b':1}", ""},
      {"{}", "{'m':{'x':1}}", "{'m':{'x':1,'y':1}}", "{'m':{'y':1}}", ""},
      {"{'m':{'x':1}}", "{}", "{'m':{'y':1}}", "{'m':{'x':1,'y':1}}", ""},
      {"{'m':{'x':1}}", "{'m':{'x':2}}", "{}", "{}", "m"},
      {"{'m':{'x':1}}", "{'m':{'x':2}}", "{'m':5}", "{'m':5}", "m"},
      {"{'l':['a']}", "{'l':['b']}", "{'l':['b','c']}", "{'l':['b','c']}", "l"},
      {"{'l':[{'name':'a'},{'name':'b'},{'name':'c'}]}", "{'l':[{'name':'a'},{'name':'c'}]}",
       "{'l':[{'name':'z'},{'name':'a'},{'name':'c'}]}",
       "{'l':[{'name':'z'},{'name':'a'},{'name':'b'},{'name':'c'}]}", ""},
      {"{'l':[{'name':'a','v':1}]}", "{'l':[{'name':'a','v':2}]}", "{'l':[{'name':'z'},{'name':'a','v':2}]}",
       "{'l':[{'name':'z'},{'name':'a','v':1}]}", ""},
      {"{'l':[]}", "{'l':[{'name':'a','v':1}]}", "{'l':[{'name':'a','v':1,'w':1}]}",
       "{'l':[{'name':'a','v':1,'w':1}]}", "l[name=a]"},
      {"{'l':[{'name':'a'},{'name':'b'}]}", "{'l':[{'name':'b'},{'name':'a'}]}",
       "{'l':[{'name':'b','v':1},{'name':'a'}]}", "{'l':[{'name':'b','v':1},{'name':'a'}]}", "l"},
      {"{'l':[{'v':1}]}", "{'l':[{'v':2}]}", "{'l':[{'v':2},{'v':3}]}", "{'l':[{'v':2},{'v':3}]}", "l"},
  };
  for (const auto& [before, after, now, result, paths] : cases) {
    CAPTURE(before, after, now);
    std::set<std::string> conflicts;
    CHECK((take_back(quoted_json(before), quoted_json(after), quoted_json(now), conflicts) ==
           quoted_json(result)));
    CHECK(join({conflicts.begin(), conflicts.end()}, " ") == paths);
  }
}

// `type` is APIVERSION:KIND. The uid is the name.
Deleted deleted_object(const std::string& type, const std::string& name, const std::string& rest = "{}",
                       const Deleted* owner = nullptr) {
  json::Value object = quoted_json(rest);
  object.set("apiVersion", split(type, ':')[0]);
  object.set("kind", split(type, ':')[1]);
  object["metadata"].set("name", name);
  object["metadata"].set("uid", name);
  if (owner != nullptr) {
    const std::string uid = owner->object.get_string_path({"metadata", "uid"});
    object["metadata"]["ownerReferences"].push_back(
        json::Value::object({{"apiVersion", owner->object.get_string("apiVersion")},
                             {"kind", owner->object.get_string("kind")},
                             {"name", uid},
                             {"uid", uid},
                             {"controller", true}}));
  }
  return {object, "things"};
}

std::string names_in(const json::Array& parts) {
  std::vector<std::string> names;
  for (const json::Value& part : parts)
    names.push_back((part.get_string("method") == "PATCH" ? "~" : "") +
                    part.get_string_path({"object", "name"}));
  return join(names, " ");
}

const LiveObject kNothingLives = [](const auto&...) { return std::optional<json::Value>(json::Value()); };

TEST_CASE("A namespace comes back in a working order, without what controllers create") {
  const Deleted web = deleted_object("apps/v1:Deployment", "web"),
                db = deleted_object("a.io/v1:Database", "db");
  const Deleted set = deleted_object("apps/v1:ReplicaSet", "set", "{}", &web),
                pod = deleted_object("v1:Pod", "pod", "{}", &set);
  const Revival plan = plan_revival(
      {deleted_object("v1:Namespace", "shop"), deleted_object("v1:ResourceQuota", "quota"),
       deleted_object("v1:Pod", "bare"), web, set, pod,
       deleted_object("v1:PersistentVolumeClaim", "scratch", "{}", &pod), db,
       deleted_object("v1:Secret", "password", "{}", &db),
       deleted_object("batch/v1:Job", "done",
                      "{'status':{'conditions':[{'type':'Complete','status':'True'}]}}"),
       deleted_object("v1:ConfigMap", "leaving", "{'metadata':{'deletionTimestamp':'2026-01-01T00:00:00Z'}}"),
       deleted_object("networking.k8s.io/v1:NetworkPolicy", "policy")},
      kNothingLives);
  CHECK(names_in(plan.steps) == "shop quota policy password web db bare ~password");
  CHECK(names_in(plan.notes) == "done");
  CHECK(plan.recreated == 3);
  CHECK(json::write(*plan.steps[3].find_path({"body", "metadata"})) == R"({"name":"password"})");
}

TEST_CASE("A claim gets its volume back only if that was retained for it") {
  const Deleted claim = deleted_object("v1:PersistentVolumeClaim", "data",
                                       "{'spec':{'volumeName':'v'},'status':{'phase':'Bound'}}");
  const std::array<std::string, 3> cases[] = {
      {"Retain", "data", "data ~v"}, {"Delete", "data", "data"}, {"Retain", "other", "data"}};
  for (const auto& [policy, uid, steps] : cases) {
    const json::Value volume = deleted_object("v1:PersistentVolume", "v",
                                              "{'spec':{'persistentVolumeReclaimPolicy':'" + policy +
                                                  "','claimRef':{'uid':'" + uid + "'}}}")
                                   .object;
    const Revival plan = plan_revival({claim}, [&](const auto&, const std::string& kind, const auto&...) {
      return std::optional<json::Value>(kind == "PersistentVolume" ? volume : json::Value());
    });
    CHECK(names_in(plan.steps) == steps);
    CHECK(plan.steps[0].get_string_path({"body", "spec", "volumeName"}) ==
          (plan.steps.size() == 2 ? "v" : ""));
  }
  const Revival hidden = plan_revival({claim}, [](const auto&...) { return std::optional<json::Value>(); });
  CHECK(names_in(hidden.steps) == "data");
  CHECK(hidden.steps[0].get_string_path({"body", "spec", "volumeName"}) == "v");
  CHECK(hidden.notes.at(0).get_string("text").starts_with("stays Pending"));
}

TEST_CASE("A second run frees the volume for a claim that the first run has created") {
  const Deleted claim = deleted_object("v1:PersistentVolumeClaim", "data",
                                       "{'spec':{'volumeName':'v'},'status':{'phase':'Bound'}}");
  // The uid and the volume of the present claim, the uid in the volume's claimRef, and the steps.
  const std::array<std::string, 4> cases[] = {{"new", "v", "data", "~v"},
                                              {"new", "v", "new", ""},
                                              {"new", "other", "data", ""},
                                              {"data", "v", "data", ""}};
  for (const auto& [uid, wanted, reserved, steps] : cases) {
    CAPTURE(uid, wanted, reserved);
    const json::Value now =
        quoted_json("{'metadata':{'uid':'" + uid + "'},'spec':{'volumeName':'" + wanted + "'}}");
    const json::Value volume =
        deleted_object(
            "v1:PersistentVolume", "v",
            "{'spec':{'persistentVolumeReclaimPolicy':'Retain','claimRef':{'uid':'" + reserved + "'}}}")
            .object;
    const Revival plan = plan_revival({claim}, [&](const auto&, const std::string& kind, const auto&...) {
      return std::optional<json::Value>(kind == "PersistentVolume" ? volume : now);
    });
    CHECK(names_in(plan.steps) == steps);
  }
}

TEST_CASE("An owner is looked up once, and a plan ends when its time is over") {
  const Deleted owner = deleted_object("v1:ConfigMap", "owner");
  Deleted map = deleted_object("v1:ConfigMap", "map", "{}", &owner);
  json::Array& owners = map.object["metadata"]["ownerReferences"].as_array();
  owners.resize(100, json::Value(owners[0]));
  int lookups = 0;
  const LiveObject live = [&](const auto&...) {
    return ++lookups, std::optional<json::Value>(json::Value());
  };
  CHECK_FALSE(plan_revival({map}, live).is_unfinished);
  CHECK(lookups == 2);
  for (std::size_t i = 0; i < owners.size(); ++i) owners[i].set("name", std::to_string(i));
  CHECK(plan_revival({map}, live, [&] { return lookups >= 10; }).is_unfinished);
  CHECK(lookups == 10);
}

TEST_CASE("An owner that is gone is dropped, and a living controller replaces its pod itself") {
  const Deleted set = deleted_object("apps/v1:ReplicaSet", "set"),
                pod = deleted_object("v1:Pod", "pod", "{'spec':{'nodeName':'n'}}", &set);
  const Revival alone = plan_revival({pod}, kNothingLives);
  CHECK((*alone.steps.at(0).find("body") ==
         quoted_json("{'apiVersion':'v1','kind':'Pod','metadata':{'name':'pod'},'spec':{}}")));
  const Revival replaced = plan_revival({pod}, [&](const auto&, const std::string& kind, const auto&...) {
    return std::optional<json::Value>(kind == "ReplicaSet" ? set.object : json::Value());
  });
  CHECK(replaced.steps.empty());
  CHECK(names_in(replaced.notes) == "pod");
}

}  // namespace
}  // namespace coxswain::registry::insight
