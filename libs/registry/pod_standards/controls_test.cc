#include "libs/registry/pod_standards/controls.h"

#include <catch2/catch.hpp>

#include "libs/registry/test_cluster.h"

namespace coxswain::registry::pod_standards {
namespace {

// The cases use single quotes in place of double quotes.
std::string as_json(std::string text) {
  std::replace(text.begin(), text.end(), '\'', '"');
  return text;
}

void lay_over(json::Value& base, const json::Value& change) {
  if (!base.is_object() || !change.is_object()) return void(base = change);
  for (const auto& [key, value] : change.as_object()) lay_over(base[key], value);
}

// Returns a pod that meets `restricted`, with `change` applied. In `change`, `container` means its only
// container.
json::Value good_pod_with(const std::string& change) {
  json::Value pod =
      *json::parse(as_json("{'spec':{'securityContext':{'runAsNonRoot':true,'seccompProfile':{'type':'"
                           "RuntimeDefault'}}},'container':{'name':"
                           "'c','image':'i','securityContext':{'allowPrivilegeEscalation':false,'"
                           "capabilities':{'drop':['ALL']}}}}"));
  const auto parsed = json::parse(as_json(change));
  REQUIRE(parsed.ok());
  lay_over(pod, *parsed);
  pod["spec"].set("containers", json::Value::array({pod["container"]}));
  pod.erase("container");
  return pod;
}

std::string in_spec(const std::string& members) { return "{'spec':{" + members + "}}"; }
std::string in_container(const std::string& members) { return "{'container':{" + members + "}}"; }
std::string of_pod(const std::string& members) { return in_spec("'securityContext':{" + members + "}"); }
std::string of_container(const std::string& members) {
  return in_container("'securityContext':{" + members + "}");
}
std::string annotated(const std::string& members) { return "{'metadata':{'annotations':{" + members + "}}}"; }

struct ControlCase {
  Level level;
  std::string passes, fails, message;
  std::int64_t since = 0;  // the first version with this control; both pods pass the version before
};

void check_control(const ControlCase& c) {
  INFO(c.fails);
  CHECK(details_of(violations({c.level}, good_pod_with(c.passes))) == "");
  const json::Value bad = good_pod_with(c.fails);
  CHECK(details_of(violations({c.level}, bad)) == as_json(c.message));
  CHECK_FALSE(violations({c.level, c.since}, bad).empty());
  CHECK_FALSE(violations({Level::kRestricted}, bad).empty());
  CHECK(violations({c.level == Level::kRestricted ? Level::kBaseline : Level::kPrivileged}, bad).empty());
  if (c.since > 0) CHECK(violations({c.level, c.since - 1}, bad).empty());
}

const std::string kNamespaces = "/api/v1/namespaces";
const std::string kMergePatch = "application/merge-patch+json";

std::string labelled(const std::string& mode, const std::string& value) {
  return as_json("{'metadata':{'name':'n','labels':{'pod-security.kubernetes.io/" + mode + "':'" + value +
                 "'}}}");
}

std::string pod_text(const std::string& name, const std::string& change) {
  json::Value pod = good_pod_with(change);
  pod["metadata"].set("name", name);
  return json::write(pod);
}

std::vector<std::string> warnings_in(const std::shared_ptr<LocalExchange>& answer) {
  REQUIRE(answer->status() < 300);
  std::vector<std::string> out;
  for (auto [name, value] : answer->headers()) {
    std::erase(value, '\\');
    std::replace(value.begin(), value.end(), '"', '\'');
    if (name == "Warning") out.push_back(value.substr(7, value.size() - 8));  // 299 - "TEXT"
  }
  return out;
}

}  // namespace

TEST_CASE("pod security: each control of baseline has a pod that passes and one that fails") {
  const Level level = Level::kBaseline;
  const std::string armor = "container.apparmor.security.beta.kubernetes.io/c";
  const ControlCase cases[] = {
      {level, of_pod("'appArmorProfile':{'type':'Localhost'}"),
       of_pod("'appArmorProfile':{'type':'Unconfined'}"),
       "forbidden AppArmor profile (pod must not set AppArmor profile type to 'Unconfined')"},
      {level, annotated("'" + armor + "':'localhost/a'"), annotated("'" + armor + "':'unconfined'"),
       "forbidden AppArmor profile (annotation must not set AppArmor profile type to '" + armor +
           "='unconfined'')"},
      {level, of_container("'capabilities':{'add':['CHOWN']}"),
       of_container("'capabilities':{'add':['NET_RAW','KILL','ALL']}"),
       "non-default capabilities (container 'c' must not include 'ALL', 'NET_RAW' in "
       "securityContext.capabilities.add)"},
      {level, in_spec("'hostPID':false"), in_spec("'hostIPC':true,'hostPID':true,'hostNetwork':true"),
       "host namespaces (hostNetwork=true, hostPID=true, hostIPC=true)"},
      {level, in_spec("'volumes':[{'name':'v','nfs':{}}]"), in_spec("'volumes':[{'name':'v','hostPath':{}}]"),
       "hostPath volumes (volume 'v')"},
      {level, in_container("'ports':[{'hostPort':0}]"),
       in_container("'ports':[{'hostPort':9},{'hostPort':80}]"),
       "hostPort (container 'c' uses hostPorts 80, 9)"},
      {level, in_container("'startupProbe':{'httpGet':{'host':''}}"),
       in_container(
           "'startupProbe':{'tcpSocket':{'host':'b'}},'lifecycle':{'preStop':{'httpGet':{'host':'a'}}}"),
       "probe or lifecycle host (container 'c' uses probe or lifecycle hosts 'a', 'b')", 34},
      {level, of_container("'privileged':false"),
       in_spec("'initContainers':[{'name':'i','securityContext':{'privileged':true}}],"
               "'ephemeralContainers':[{'name':'e','securityContext':{'privileged':true}}]"),
       "privileged (containers 'i', 'e' must not set securityContext.privileged=true)"},
      {level, of_container("'procMount':'Default'"), of_container("'procMount':'Unmasked'"),
       "procMount (container 'c' must not set securityContext.procMount to 'Unmasked')"},
      {level, of_pod("'seLinuxOptions':{'type':'container_engine_t','level':'s0'}"),
       of_container("'seLinuxOptions':{'type':'spc_t','user':'u','role':'r'}"),
       "seLinuxOptions (container 'c' set forbidden securityContext.seLinuxOptions: type 'spc_t'; user may "
       "not be set; "
       "role may not be set)"},
      {level, of_pod("'seccompProfile':null"), of_container("'seccompProfile':{'type':'Unconfined'}"),
       "seccompProfile (container 'c' must not set securityContext.seccompProfile.type to 'Unconfined')", 19},
      {level, of_pod("'sysctls':[{'name':'net.ipv4.tcp_rmem'}]"),
       of_pod("'sysctls':[{'name':'kernel.msgmax'}]"), "forbidden sysctls (kernel.msgmax)"},
      {level, of_pod("'windowsOptions':{'hostProcess':false}"),
       of_pod("'windowsOptions':{'hostProcess':true}"),
       "hostProcess (pod must not set securityContext.windowsOptions.hostProcess=true)"},
  };
  for (const ControlCase& c : cases) check_control(c);
}

TEST_CASE("pod security: each control of restricted has a pod that passes and one that fails") {
  const Level level = Level::kRestricted;
  const ControlCase cases[] = {
      {level, "{}", of_container("'allowPrivilegeEscalation':null"),
       "allowPrivilegeEscalation != false (container 'c' must set "
       "securityContext.allowPrivilegeEscalation=false)",
       8},
      {level, of_container("'capabilities':{'add':['NET_BIND_SERVICE']}"),
       of_container("'capabilities':{'drop':['all'],'add':['CHOWN']}"),
       "unrestricted capabilities (container 'c' must set securityContext.capabilities.drop=['ALL']; "
       "container 'c' must "
       "not include 'CHOWN' in securityContext.capabilities.add)",
       22},
      {level, in_spec("'hostUsers':false,'securityContext':{'runAsUser':0,'runAsNonRoot':false}"),
       "{'spec':{'hostUsers':false},'container':{'securityContext':{'procMount':'Unmasked'}}}",
       "procMount (container 'c' must not set securityContext.procMount to 'Unmasked')"},
      {level, in_spec("'volumes':[{'name':'v','secret':{}}]"),
       in_spec("'volumes':[{'name':'a','nfs':{}},{'name':'b','emptyDir':{},'iscsi':{}}]"),
       "restricted volume types (volumes 'a', 'b' use restricted volume types 'iscsi', 'nfs')"},
      {level,
       "{'spec':{'securityContext':{'runAsNonRoot':null}},'container':{'securityContext':{'runAsNonRoot':"
       "true}}}",
       of_pod("'runAsNonRoot':null"),
       "runAsNonRoot != true (pod or container 'c' must set securityContext.runAsNonRoot=true)"},
      {level, "{}", of_container("'runAsNonRoot':false"),
       "runAsNonRoot != true (container 'c' must not set securityContext.runAsNonRoot=false)"},
      {level, of_pod("'runAsUser':1"),
       "{'spec':{'securityContext':{'runAsUser':0}},'container':{'securityContext':{'runAsUser':0}}}",
       "runAsUser=0 (pod and container 'c' must not set runAsUser=0)", 23},
      {level, in_spec("'os':{'name':'windows'},'securityContext':{'seccompProfile':null}"),
       of_pod("'seccompProfile':null"),
       "seccompProfile (pod or container 'c' must set securityContext.seccompProfile.type to "
       "'RuntimeDefault' or "
       "'Localhost')",
       19},
  };
  for (const ControlCase& c : cases) check_control(c);
}

TEST_CASE("pod security: a pod gains no capabilities by claiming to be a Windows pod") {
  const json::Value pod = good_pod_with(
      "{'spec':{'os':{'name':'windows'}},'container':{'securityContext':{'capabilities':{'add':['SYS_ADMIN']}"
      "}}}");
  CHECK(reasons_of(violations({Level::kRestricted}, pod)) == "non-default capabilities");
}

TEST_CASE("pod security: the labels of a namespace are checked") {
  Cluster cluster;
  CHECK_THAT(
      cluster.json("POST", kNamespaces, 422, labelled("enforce", "strict")).get_string("message"),
      Catch::EndsWith(as_json("metadata.labels[pod-security.kubernetes.io/enforce]: Invalid value: 'strict': "
                              "must be one of privileged, baseline, restricted")));
  cluster.json("POST", kNamespaces, 201, labelled("audit-version", "v1.99"));
  for (const char* version : {"1.30", "v1.03", "v2.0", "v1.-1", ""})
    cluster.json("PATCH", kNamespaces + "/n", 422, labelled("warn-version", version), kMergePatch);
  // Earlier releases stored these labels without validation.
  const json::Value old = *json::parse(labelled("enforce", "strict"));
  Causes causes;
  check_labels(&old, old, causes);
  CHECK(causes.empty());
  CHECK(name_of(standards_of(old).enforce) == "restricted:latest");
}

TEST_CASE("pod security: a label refuses new pods and images, and warns of old pods and templates") {
  using Texts = std::vector<std::string>;
  Cluster cluster;
  const std::string pods = kNamespaces + "/n/pods", bad = in_spec("'hostPID':true");
  const std::string breach = "PodSecurity 'baseline:latest': host namespaces (hostPID=true)";
  cluster.json("POST", kNamespaces, 201, as_json("{'metadata':{'name':'n'}}"));
  CHECK(warnings_in(cluster.send("POST", pods, pod_text("a", bad))).empty());
  cluster.json("PATCH", kNamespaces + "/n", 200, labelled("warn", "baseline"), kMergePatch);
  CHECK(warnings_in(cluster.send("POST", pods, pod_text("b", bad))) == Texts{"would violate " + breach});
  CHECK(warnings_in(cluster.send("PUT", kNamespaces + "/n", labelled("enforce", "baseline"))) ==
        Texts{"existing pods in namespace 'n' violate the new PodSecurity enforce level 'baseline:latest'",
              "a (and 1 other pod): host namespaces"});
  CHECK(cluster.json("POST", pods, 403, pod_text("c", bad)).get_string("message") ==
        as_json("pods 'c' is forbidden: violates " + breach));
  CHECK(warnings_in(cluster.send("POST", pods, pod_text("good", "{}"))).empty());

  const auto patch = [&](const std::string& target, int code, const std::string& change) {
    cluster.json("PATCH", pods + target, code, as_json(change), "application/strategic-merge-patch+json");
  };
  patch("/a", 200, "{'metadata':{'labels':{'a':'b'}}}");
  patch("/a", 403, in_spec("'containers':[{'name':'c','image':'other'}]"));
  patch("/good/ephemeralcontainers", 403,
        in_spec("'ephemeralContainers':[{'name':'e','image':'i','securityContext':{'privileged':true}}]"));
  patch("/good/ephemeralcontainers", 200, in_spec("'ephemeralContainers':[{'name':'e','image':'i'}]"));
  cluster.json("DELETE", pods + "/a", 200);

  const std::string job =
      "{'template':" + json::write(good_pod_with(in_spec("'hostPID':true,'restartPolicy':'Never'"))) + "}";
  for (const auto& [kind, spec] :
       {std::pair("jobs", job),
        std::pair("cronjobs", "{'schedule':'@daily','jobTemplate':{'spec':" + job + "}}")}) {
    CHECK(warnings_in(cluster.send("POST", std::string("/apis/batch/v1/namespaces/n/") + kind,
                                   as_json("{'metadata':{'name':'j'},'spec':" + spec + "}"))) ==
          Texts{"would violate " + breach});
  }
}

}  // namespace coxswain::registry::pod_standards
