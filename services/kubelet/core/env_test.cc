// Environments are bounded, whatever a pod writes into them.
#include "services/kubelet/core/env.h"

#include <catch2/catch.hpp>

#include <functional>

#include "libs/common/json/json.h"
#include "services/kubelet/core/container_spec.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

void add(v1::Container& container, const std::string& name, const std::string& value) {
  v1::EnvVar variable;
  variable.name = name;
  variable.value = value;
  container.env.push_back(variable);
}

std::size_t bytes_of_empty_container() {
  const v1::Pod pod;
  const v1::Container container;
  return program_size(container_spec(ContainerRequest{pod, container}).value()).bytes;
}

}  // namespace

TEST_CASE("env: a later value replaces an earlier one") {
  Environment env;
  env.set("A", "1");
  env.set("B", "2");
  env.set("A", "three");
  CHECK(std::vector<std::pair<std::string, std::string>>(env.begin(), env.end()) ==
        std::vector<std::pair<std::string, std::string>>{{"A", "three"}, {"B", "2"}});
  CHECK(*env.find("A") == "three");
  CHECK(env.find("C") == nullptr);
  CHECK(env.bytes() == std::string("A=three ").size() + std::string("B=2 ").size());
}

TEST_CASE("env: variables that expand each other do not fill the memory") {
  v1::Pod pod;
  v1::Container container;
  add(container, "V0", "0123456789");
  for (int i = 1; i < 60; ++i) {
    const std::string before = "$(V" + std::to_string(i - 1) + ")";
    add(container, "V" + std::to_string(i), before + before);
  }
  CHECK(make_environment(pod, container, {}, {}).error().message.contains("128 KiB"));

  v1::Container wide;
  add(wide, "A", std::string(100'000, 'x'));
  for (int i = 0; i < 1000; ++i) add(wide, "V" + std::to_string(i), "$(A)");
  CHECK(make_environment(pod, wide, {}, {}).error().message.contains("2 MiB"));

  v1::Container words;
  words.args.assign(1000, "$(A)");
  ContainerRequest request{pod, words};
  request.environment = {{"A", std::string(100'000, 'x')}};
  CHECK(container_spec(request).error().message.contains("256 KiB"));
}

TEST_CASE("env: the copying is limited when a container names one object many times") {
  v1::Pod pod;
  int reads = 0;
  auto map = std::make_shared<v1::ConfigMap>();
  map->data["key"] = std::string(1'000'000, 'x');
  ObjectSource objects;
  objects.config_map = [&](const std::string&, const std::string&) {
    ++reads;
    return map;
  };
  v1::Container from;
  from.envFrom.resize(20'000);
  for (auto& source : from.envFrom) source.configMapRef.emplace().name = "m";
  v1::Container by_key;
  add(by_key, "A", "");
  by_key.env[0].valueFrom.emplace().configMapKeyRef.emplace().key = "key";
  by_key.env.resize(20'000, by_key.env[0]);
  v1::Container repeated;
  add(repeated, "A", std::string(100'000, 'x'));
  for (int i = 0; i < 20'000; ++i) add(repeated, "B", "$(A)");
  for (const auto* container : {&from, &by_key, &repeated}) {
    reads = 0;
    const auto made = make_environment(pod, *container, {}, objects);
    REQUIRE_FALSE(made.ok());
    CHECK(made.error().message.contains("16 MiB"));
    CHECK(reads < 20);
  }
}

TEST_CASE("env: the variables of Services count towards the limit") {
  v1::Pod pod;
  pod.metadata.namespace_ = "ns";
  auto service = std::make_shared<v1::Service>();
  service->metadata.namespace_ = "ns";
  service->metadata.name = std::string(63, 's');
  service->spec.clusterIP = "10.96.0.2";
  for (int port = 1; port <= 30'000; ++port) service->spec.ports.emplace_back().port = port;
  ObjectSource objects;
  objects.services = [&] { return std::vector<std::shared_ptr<const v1::Service>>{service}; };
  const auto made = make_environment(pod, {}, {}, objects);
  REQUIRE_FALSE(made.ok());
  CHECK(made.error().message.contains("enableServiceLinks"));
}

// The runtime keeps these settings in memory for each container.
TEST_CASE("env: all containers of a pod share one limit for commands, arguments and environments") {
  v1::Pod pod;
  v1::Container container;
  container.args = {"$(A)"};
  ContainerRequest request{pod, container};
  request.environment = {{"A", std::string(100'000, 'x')}};
  const auto first = container_spec(request);
  REQUIRE(first.ok());
  CHECK(program_size(*first).bytes == 100'001 + 100'003 + bytes_of_empty_container());
  CHECK(program_size(*first).listed == 100'001);
  request.other_programs.bytes = kMostProgramBytes - 200'000;
  CHECK(container_spec(request).error().message.contains("of the pod's containers"));
  container.args.clear();
  CHECK(container_spec(request).ok());
  request.other_programs.bytes = kMostProgramBytes;  // the environment alone counts, too
  CHECK_FALSE(container_spec(request).ok());
}

TEST_CASE("env: all other container settings count towards the same limit") {
  const std::string text = "\"" + std::string(30'000, 'x') + "\"";
  std::string groups = "1";
  for (int i = 0; i < 1'000; ++i) groups += ",1";
  const auto refuses_100_containers = [](const std::string& of_pod, const std::string& of_container,
                                         const std::function<void(ContainerRequest&)>& add = {}) {
    v1::Pod pod;
    from_json(json::parse(R"({"spec":{"securityContext":{)" + of_pod + "}}}").value(), pod);
    v1::Container container;
    from_json(json::parse("{" + of_container + "}").value(), container);
    ContainerRequest request{pod, container};
    request.node.app_armor = true;
    if (add) add(request);
    for (int i = 0; i < 100; ++i) {
      const auto made = container_spec(request);
      if (!made.ok()) return i > 0 && made.error().message.contains("2 MiB together");
      request.other_programs.add(program_size(*made));
    }
    return false;
  };
  CHECK(refuses_100_containers(R"("supplementalGroups":[)" + groups + "]", ""));
  CHECK(refuses_100_containers(R"("seLinuxOptions":{"level":)" + text + "}", ""));
  CHECK(refuses_100_containers(R"("appArmorProfile":{"type":"Localhost","localhostProfile":)" + text + "}",
                               ""));
  CHECK(refuses_100_containers("", R"("workingDir":)" + text));
  CHECK(refuses_100_containers("", R"("securityContext":{"capabilities":{"add":[)" + text + "]}}"));
  CHECK(refuses_100_containers("", R"("securityContext":{"capabilities":{"drop":[)" + text + "]}}"));
  CHECK(refuses_100_containers("", "", [&](ContainerRequest& r) { r.seccomp_profile = text; }));
  CHECK(refuses_100_containers("", "", [&](ContainerRequest& r) { r.mounts = {{"/a", text, false, ""}}; }));
  CHECK_FALSE(
      refuses_100_containers(R"("supplementalGroups":[1,2,3,4,5,6,7,8,9,10])", "", [](ContainerRequest& r) {
        r.mounts.assign(30, {std::string(150, 's'), std::string(50, 't'), false, ""});
      }));
}

// containerd writes the settings as JSON into /run, which is small. A '<' takes six bytes there.
TEST_CASE("env: characters that JSON escapes count with their escaped length") {
  v1::Pod pod;
  v1::Container container;
  ContainerRequest request{pod, container};
  for (const auto& [character, fits] : {std::pair{'x', true}, {'<', false}, {'\x01', false}}) {
    INFO(character);
    request.environment = {{"A", std::string(kMostProgramBytes / 4, character)}};
    const auto made = container_spec(request);
    CHECK(made.ok() == fits);
    if (made.ok()) CHECK(program_size(*made).bytes == kMostProgramBytes / 4 + 3 + bytes_of_empty_container());
  }
}

// Runtimes list the commands of all containers, again and again.
TEST_CASE("env: commands and arguments count as a runtime lists them in JSON") {
  v1::Pod pod;
  v1::Container container;
  container.command = {"sh", "-c"};
  const auto listed = [&](const std::string& text) {
    container.args = {text};
    const auto made = container_spec(ContainerRequest{pod, container});
    return made.ok() ? program_size(*made).listed - 7 : 0;  // subtracts "sh -c " and the last space
  };
  CHECK(listed("a b") == 3);
  CHECK(listed("\"\\\n\t\r") == 10);
  CHECK(listed("\x01<>&") == 24);
  CHECK(listed("\xff\xfe") == 12);  // invalid UTF-8, which Secrets may contain
  CHECK(listed("\xc3\xa4\xe2\x82\xac") == 5);
  CHECK(listed(std::string(100'000, 'x')) == 100'000);
  CHECK(listed(std::string(100'000, '\x01')) == 0);

  container.args = {std::string(100'000, 'x')};
  ContainerRequest request{pod, container};
  request.other_programs.listed = 200'000;
  CHECK(container_spec(request).error().message.contains("put long texts into a ConfigMap"));
}

TEST_CASE("env: the labels of the downward API are quoted") {
  v1::Pod pod;
  pod.metadata.labels = {{"a", "x\"y\\z"}, {"b", "1\n2\t3\x01"}};
  CHECK(pod_field(pod, "metadata.labels", {}).value() == "a=\"x\\\"y\\\\z\"\nb=\"1\\n2\\t3\\x01\"");
}

TEST_CASE("env: the downward API shows the resources of any container, including init containers") {
  v1::Pod pod;
  const auto add_to = [](std::vector<v1::Container>& list, const char* name, const char* memory) {
    list.emplace_back().name = name;
    list.back().resources.limits = {{"memory", memory}};
  };
  add_to(pod.spec.initContainers, "init", "1Mi");
  add_to(pod.spec.containers, "app", "2Mi");
  v1::ResourceFieldSelector ref;
  ref.resource = "limits.memory";
  const auto value = [&](const char* container, const v1::Container* own = nullptr) {
    ref.containerName = container;
    const auto found = pod_resource(pod, ref, own, {});
    return found.ok() ? *found : found.error().message;
  };
  CHECK(value("app") == "2097152");
  CHECK(value("init", &pod.spec.containers[0]) == "1048576");
  CHECK(value("", &pod.spec.containers[0]) == "2097152");
  CHECK(value("other", &pod.spec.containers[0]) == "the pod has no container \"other\"");
  ref.resource = "limits.disks";
  CHECK(value("app") == "unsupported container resource: limits.disks");
}
TEST_CASE("env: a long prefix is not copied for all keys") {
  auto map = std::make_shared<v1::ConfigMap>();
  for (int i = 0; i < 40; ++i) map->data[std::to_string(i)];
  ObjectSource objects;
  objects.config_map = [&](const std::string&, const std::string&) { return map; };
  v1::Container container;
  container.envFrom.emplace_back().prefix = std::string(1'000'000, 'x');
  container.envFrom[0].configMapRef.emplace();
  // Copying all keys would exceed the other limit, of 16 MiB.
  CHECK_THAT(make_environment({}, container, {}, objects).error().message, Catch::Contains("the 2 MiB"));
}
