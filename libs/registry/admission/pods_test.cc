// Tests how the admission plugins change pods, and which pods they refuse.
#include <algorithm>
#include <map>
#include <catch2/catch.hpp>

#include "libs/registry/admission/test_admission.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

TEST_CASE("the admission of a pod depends on the objects that it references") {
  struct Case {
    const char* spec;      // the pod's spec without its containers
    const char* expected;  // the start of the error, or members of the admitted spec
    bool admitted;
  };
  const char* const kPlain =
      R"({"serviceAccountName":"default","serviceAccount":"default","priority":0,"preemptionPolicy":"PreemptLowerPriority"})";
  const Case cases[] = {
      {"{}", kPlain, true},
      {R"({"priority":0,"preemptionPolicy":"PreemptLowerPriority"})", kPlain, true},
      {R"({"serviceAccountName":"puller"})",
       R"({"serviceAccountName":"puller","serviceAccount":"puller","imagePullSecrets":[{"name":"pull"}]})",
       true},
      {R"({"serviceAccountName":"puller","imagePullSecrets":[{"name":"own"}]})",
       R"({"imagePullSecrets":[{"name":"own"}]})", true},
      {R"({"serviceAccountName":"missing"})",
       "error looking up service account d/missing: serviceaccount \"missing\" not found", false},
      {R"({"priorityClassName":"high","priority":1000})",
       R"({"priority":1000,"preemptionPolicy":"PreemptLowerPriority"})", true},
      {R"({"priorityClassName":"patient"})", R"({"priority":7,"preemptionPolicy":"Never"})", true},
      {R"({"priorityClassName":"missing"})", "no PriorityClass with name missing was found", false},
      {R"({"priority":5})",
       "the integer value of priority (5) must not be provided in pod spec; priority admission controller "
       "computed 0 from the given PriorityClass name",
       false},
      {R"({"preemptionPolicy":"Never"})", "the string value of PreemptionPolicy (Never) must not be provided",
       false},
      {R"({"runtimeClassName":"sandbox"})", "pod rejected: RuntimeClass \"sandbox\" not found", false},
      {R"({"runtimeClassName":""})", "pod rejected: RuntimeClass \"\" not found", false},
      {R"({"overhead":{"cpu":"1"}})", "pod rejected: Pod Overhead set without corresponding RuntimeClass",
       false},
      {R"({"runtimeClassName":"heavy","overhead":{"cpu":"1"}})", kPlain, true},
      {R"({"runtimeClassName":"heavy"})", R"({"overhead":{"cpu":"1"}})", true},
      {R"({"runtimeClassName":"light"})", kPlain, true},
      {R"({"runtimeClassName":"light","overhead":{"cpu":"1"}})",
       "pod rejected: Pod Overhead set without corresponding RuntimeClass", false},
      {R"({"runtimeClassName":"heavy","overhead":{"cpu":"2"}})", "pod rejected: Pod's Overhead doesn't match",
       false},
  };
  const std::map<std::string, const char*> others = {
      {"serviceaccounts/d/default", "{}"},
      {"serviceaccounts/d/puller", R"({"imagePullSecrets":[{"name":"pull"}]})"},
      {"priorityclasses//high", R"({"value":1000})"},
      {"priorityclasses//patient", R"({"value":7,"preemptionPolicy":"Never"})"},
      {"runtimeclasses//light", R"({"handler":"light"})"},
      {"runtimeclasses//heavy", R"({"overhead":{"podFixed":{"cpu":"1"}}})"},
  };
  const FindObject find = [&](std::string_view, std::string_view resource, std::string_view ns,
                              const std::string& name) -> std::optional<json::Value> {
    const auto found = others.find(std::string(resource) + "/" + std::string(ns) + "/" + name);
    return found == others.end() ? std::nullopt : std::optional(parsed(found->second));
  };
  for (const Case& c : cases) {
    INFO(c.spec);
    json::Value pod = parsed(R"({"metadata":{"name":"p","namespace":"d"}})");
    pod.set("spec", parsed(c.spec));
    const std::string why = run_admission(Context{}, find, {"", "pods"}, pod);
    INFO(why);
    REQUIRE(why.empty() == c.admitted);
    if (!c.admitted) {
      CHECK(why.starts_with(c.expected));
      continue;
    }
    CHECK(pod.find_path({"spec", "tolerations"})->as_array().size() == 2);
    const json::Value expected = parsed(c.expected);
    for (const json::Member& member : expected.as_object()) {
      INFO(member.first);
      REQUIRE(pod.find_path({"spec", member.first}) != nullptr);
      CHECK(*pod.find_path({"spec", member.first}) == member.second);
    }
  }
}

TEST_CASE("a pod without a PriorityClass gets the default one") {
  const FindObject find = [](std::string_view, std::string_view resource, std::string_view,
                             const std::string& name) -> std::optional<json::Value> {
    if (resource != "priorityclasses") return json::Value::object();
    if (name == "other") return parsed(R"({"metadata":{"name":"other"},"value":3})");
    if (name != "default/priorityclasses") return std::nullopt;
    return parsed(R"({"metadata":{"name":"usual"},"value":7,"preemptionPolicy":"Never"})");
  };
  struct Case {
    const char* spec;
    const char* name;
    int priority;
    const char* refused;
  };
  for (const Case& c : {Case{"{}", "usual", 7, ""}, Case{R"({"priorityClassName":""})", "usual", 7, ""},
                        Case{R"({"priorityClassName":"other"})", "other", 3, ""},
                        Case{R"({"priority":0})", "", 0, "the integer value of priority (0) must not"}}) {
    INFO(c.spec);
    json::Value pod = parsed(R"({"metadata":{"name":"p","namespace":"d"}})");
    pod.set("spec", parsed(c.spec));
    const std::string why = run_admission(Context{}, find, {"", "pods"}, pod);
    CHECK(why.starts_with(c.refused));
    if (*c.refused != '\0') continue;
    CHECK(why.empty());
    CHECK(pod.get_string_path({"spec", "priorityClassName"}) == c.name);
    CHECK(pod.find("spec")->get_int("priority") == c.priority);
  }
}

TEST_CASE("a mirror pod has no service account") {
  json::Value pod = parsed(R"({"metadata":{"annotations":{"kubernetes.io/config.mirror":"x"}},"spec":{}})");
  const FindObject none = [](std::string_view, std::string_view, std::string_view, const std::string&) {
    return std::optional<json::Value>();
  };
  CHECK(run_admission(Context{}, none, {"", "pods"}, pod).empty());
  CHECK(pod.find_path({"spec", "serviceAccountName"}) == nullptr);
  pod["spec"].set("serviceAccountName", "a");
  CHECK(run_admission(Context{}, none, {"", "pods"}, pod) ==
        "a mirror pod may not reference service accounts");
  pod.set("spec", parsed(R"({"volumes":[{},{"projected":{"sources":[{},{"serviceAccountToken":{}}]}}]})"));
  CHECK(run_admission(Context{}, none, {"", "pods"}, pod) ==
        "a mirror pod may not use ServiceAccountToken volume projections");
}

TEST_CASE("a pod gets the scheduling constraints of its RuntimeClass") {
  struct Case {
    const char* scheduling;  // the RuntimeClass's `scheduling`
    const char* spec;        // the pod's spec
    const char* expected;    // members of the admitted spec, or why it is refused
  };
  // The expected merge results were checked against a kube-apiserver.
  const Case cases[] = {
      {R"({"nodeSelector":{"a":"1"}})", "{}", R"({"nodeSelector":{"a":"1"}})"},
      {R"({"nodeSelector":{"a":"1"}})", R"({"nodeSelector":{"a":"1","b":"2"}})",
       R"({"nodeSelector":{"a":"1","b":"2"}})"},
      {R"({"nodeSelector":{"a":"1"}})", R"({"nodeSelector":{"a":"2"}})",
       "conflict: runtimeClass.scheduling.nodeSelector[a] = 1; pod.spec.nodeSelector[a] = 2"},
      {R"({"tolerations":[{"key":"a","operator":"Exists"}]})",
       R"({"tolerations":[{"key":"a","operator":"Exists"},{"key":"a","operator":"Equal","value":"1"},{"key":"b","operator":"Equal","value":"1"}]})",
       R"({"tolerations":[{"key":"a","operator":"Exists"},{"key":"b","operator":"Equal","value":"1"}]})"},
      {R"({"tolerations":[{"operator":"Exists"}]})",
       R"({"tolerations":[{"key":"a","effect":"NoSchedule"},{"key":"b","operator":"Exists","effect":"NoExecute"}]})",
       R"({"tolerations":[{"operator":"Exists"}]})"},
      {R"({"tolerations":[{"key":"a","operator":"Exists","effect":"NoExecute","tolerationSeconds":5}]})",
       R"({"tolerations":[{"key":"a","operator":"Exists","effect":"NoExecute","tolerationSeconds":9},{"key":"a","operator":"Exists","effect":"NoSchedule"}]})",
       R"({"tolerations":[{"key":"a","operator":"Exists","effect":"NoExecute","tolerationSeconds":9},{"key":"a","operator":"Exists","effect":"NoSchedule"}]})"},
      {R"({"tolerations":[{"key":"a","operator":"Exists","effect":"NoExecute"}]})",
       R"({"tolerations":[{"key":"a","operator":"Exists","effect":"NoExecute","tolerationSeconds":9}]})",
       R"({"tolerations":[{"key":"a","operator":"Exists","effect":"NoExecute"}]})"},
      {R"({"tolerations":[{"key":"a","value":"1"}]})",
       R"({"tolerations":[{"key":"a","operator":"Equal","value":"1"},{"key":"a","value":"2"}]})",
       R"({"tolerations":[{"key":"a","value":"2"},{"key":"a","value":"1"}]})"},
  };
  for (const Case& c : cases) {
    INFO(c.scheduling << " " << c.spec);
    const FindObject find = [&](std::string_view, std::string_view resource, std::string_view,
                                const std::string&) -> std::optional<json::Value> {
      if (resource == "priorityclasses") return std::nullopt;
      return json::Value::object({{"scheduling", parsed(c.scheduling)}});
    };
    json::Value pod = parsed(R"({"metadata":{"name":"p","namespace":"d"}})");
    pod.set("spec", parsed(c.spec));
    pod["spec"].set("runtimeClassName", "x");
    const std::string why = run_admission(Context{}, find, {"", "pods"}, pod);
    if (*c.expected != '{') {
      CHECK(why == c.expected);
      continue;
    }
    CHECK(why.empty());
    // Ignores the default tolerations that every pod gets.
    if (json::Value* tolerations = pod.find_path({"spec", "tolerations"})) {
      json::Array& list = tolerations->as_array();
      list.erase(std::remove_if(list.begin(), list.end(),
                                [](const json::Value& toleration) {
                                  return toleration.get_string("key").starts_with("node.kubernetes.io/");
                                }),
                 list.end());
    }
    const json::Value expected = parsed(c.expected);
    for (const json::Member& member : expected.as_object())
      CHECK(json::write(*pod.find_path({"spec", member.first})) == json::write(member.second));
  }
}

TEST_CASE("a pod that is written again keeps its priority and its default tolerations") {
  const std::string text =
      R"({"metadata":{"name":"p"},"spec":{"containers":[{"name":"a","image":"nginx"}]}})";
  json::Value old = parsed(text);
  old["spec"].set("priority", 2'000'000'000);
  old["spec"].set("preemptionPolicy", "Never");
  json::Value pod = parsed(text);
  pod["spec"].set("tolerations", parsed(R"([{"key":"a","operator":"Exists","effect":"NoSchedule"}])"));
  const FindObject none = [](std::string_view, std::string_view, std::string_view, const std::string&) {
    return std::optional<json::Value>();
  };
  CHECK(run_admission(Context{}, none, {"", "pods", "", &old}, pod).empty());
  CHECK(pod.find_path({"spec", "tolerations"})->as_array().size() == 3);
  CHECK(pod.find("spec")->get_int("priority") == 2'000'000'000);
  CHECK(pod.get_string_path({"spec", "preemptionPolicy"}) == "Never");
}
