// Tests pod workers with the fake runtime: order, back-off, deletion, adoption, and a failure of each runtime
// call.
#include "services/kubelet/pods/pod_manager.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <set>
#include <sstream>
#include <thread>

#include "libs/common/json/json.h"
#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

TEST_CASE("the sandbox, init containers, sidecar and containers start in order, and the sidecar stops last") {
  Node node;
  node.run(pod_from(full()));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  CHECK(node.runtime.calls("start") == std::vector<std::string>{"sandbox", "one", "side", "two", "a", "b"});
  node.remove_pod(30);
  REQUIRE(node.eventually([&] { return node.cluster.is_deleted("uid-1"); }));
  CHECK(node.runtime.calls("signal") == std::vector<std::string>{"a SIGTERM", "b SIGTERM", "side SIGTERM"});
  CHECK(node.runtime.list()->empty());
}

TEST_CASE("a crashed container restarts at once, then with a back-off that resets after 10 min") {
  Node node;
  node.run(pod_from(simple()));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  const auto crash = [&] { node.runtime.end_container(node.runtime.id_of("c"), 1); };
  int restarts = 0;
  const auto restarted = [&] { return node.status().restartCount == restarts && node.ready(); };
  for (const std::int64_t wait_s : {0, 10, 20, 40, 80, 160, 300, 300}) {
    INFO(wait_s);
    crash();
    if (wait_s > 0) {
      REQUIRE(node.eventually([&] { return node.waiting() == "CrashLoopBackOff"; }));
      node.clock.advance_ms(wait_s * 1000 - 1);
      node.settle();
      REQUIRE(node.status().restartCount == restarts);
      node.clock.advance_ms(1);
    }
    ++restarts;
    REQUIRE(node.eventually(restarted));
  }
  CHECK(node.status().lastState.terminated->exitCode == 1);
  node.clock.advance_ms(600'000);
  crash();
  ++restarts;
  CHECK(node.eventually(restarted));  // no wait
}

TEST_CASE("restart policies decide the phase") {
  struct Row {
    const char* policy;
    int exit_code;
    const char* phase;
    bool restarts;
  };
  for (const Row& row : {Row{"Never", 0, "Succeeded", false}, Row{"Never", 3, "Failed", false},
                         Row{"OnFailure", 0, "Succeeded", false}, Row{"OnFailure", 3, "Running", true},
                         Row{"Always", 0, "Running", true}}) {
    INFO(row.policy << " " << row.exit_code);
    Node node;
    auto pod = pod_from(simple());
    pod->spec.restartPolicy = row.policy;
    node.run(pod);
    REQUIRE(node.eventually([&] { return node.ready(); }));
    node.runtime.end_container(node.runtime.id_of("c"), row.exit_code);
    CHECK(node.eventually([&] {
      return node.cluster.status("uid-1").phase == row.phase && node.status().restartCount == row.restarts;
    }));
    if (!row.restarts) CHECK(node.status().state.terminated->exitCode == row.exit_code);
  }
}

TEST_CASE("a container with a new image runs again, whatever the restart policy, and the API sees it") {
  for (const char* policy : {"OnFailure", "Never"}) {
    INFO(policy);
    Node node;
    node.runtime.add_image("app:2");
    auto pod = pod_from(simple());
    pod->spec.restartPolicy = policy;
    node.run(pod);
    REQUIRE(node.eventually([&] { return node.ready(); }));
    auto changed = std::make_shared<v1::Pod>(*pod);
    changed->spec.containers[0].image = "app:2";
    node.run(changed);  // the container exits with code 0 on SIGTERM
    CHECK(node.eventually([&] { return node.ready() && node.status().restartCount == 1; }));
  }
}

TEST_CASE("pods that block their workers do not starve other pods") {
  std::mutex mutex;
  std::condition_variable changed;
  bool open = false;
  int held = 0;
  Node node;
  node.runtime.before_start = [&](const std::string& name) {  // a runtime that cannot start some containers
    if (name != "stuck") return;
    std::unique_lock lock(mutex);
    ++held;
    changed.wait(lock, [&] { return open; });
  };
  for (int i = 0; i < 5; ++i) {
    auto pod = pod_from(R"({"containers":[)" + container("stuck", kServe) + "]}");
    pod->metadata.uid = "hostile-" + std::to_string(i);
    node.run(pod);
  }
  REQUIRE(node.eventually([&] {
    const std::lock_guard lock(mutex);
    return held == 5;
  }));
  node.run(pod_from(simple()));
  CHECK(node.eventually([&] { return node.ready(); }));
  const std::lock_guard lock(mutex);
  open = true;
  changed.notify_all();
}

TEST_CASE("changed labels and annotations reach the downward API's volumes of a running pod") {
  Node node;
  auto pod = pod_from(R"({"volumes":[{"name":"v","downwardAPI":{"items":[
    {"path":"labels","fieldRef":{"fieldPath":"metadata.labels"}},
    {"path":"notes","fieldRef":{"fieldPath":"metadata.annotations"}}]}}],"containers":[)" +
                      container("c", kServe) + "]}");
  pod->metadata.labels = {{"a", "1"}};
  node.run(pod);
  REQUIRE(node.eventually([&] { return node.ready(); }));
  const auto text = [&](const std::string& file) {
    std::ifstream in(node.volumes->pod_dir("uid-1") + "/volumes/v/" + file);
    std::ostringstream out;
    out << in.rdbuf();
    return out.str();
  };
  CHECK(text("labels") == "a=\"1\"");
  auto labelled = std::make_shared<v1::Pod>(*pod);
  labelled->metadata.labels["b"] = "2";
  node.run(labelled);
  CHECK(node.eventually([&] { return text("labels") == "a=\"1\"\nb=\"2\""; }));
  auto annotated = std::make_shared<v1::Pod>(*labelled);
  annotated->metadata.annotations["n"] = "x";
  node.run(annotated);
  CHECK(node.eventually([&] { return text("notes") == "n=\"x\""; }));
}

TEST_CASE("a log request for a container that cannot start returns the reason") {
  const auto why = [](Node& node, const std::string& reason) {
    REQUIRE(node.eventually([&] { return node.waiting() == reason; }));
    return node.manager->log_container("default", "web", "c", false).error().message;
  };
  Node config;
  config.run(pod_from(
      R"({"containers":[)" +
      container("c", kServe + std::string(R"(,"envFrom":[{"configMapRef":{"name":"none"}}])")) + "]}"));
  CHECK(why(config, "CreateContainerConfigError") ==
        "container \"c\" in pod \"web\" is waiting to start: CreateContainerConfigError");
  Node image;
  auto pod = pod_from(simple());
  pod->spec.containers[0].image = "late:1";
  image.run(pod);
  CHECK(why(image, "ErrImagePull") ==
        "container \"c\" in pod \"web\" is waiting to start: image can't be pulled");
  image.clock.advance_ms(5'000);
  CHECK(why(image, "ImagePullBackOff") ==
        "container \"c\" in pod \"web\" is waiting to start: trying and failing to pull image");
}

TEST_CASE("a new kubelet finds only a pod's own logs before it has synced that pod") {
  Node node;
  node.run(pod_from(simple()));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  const std::string id = node.manager->log_container("default", "web", "c", false).value();
  node.manager.reset();
  for (const char* uid : {"uid-1", "uid-2"}) {
    PodManager fresh(node.runtime, node.cluster, *node.volumes, {});
    auto known = std::make_shared<v1::Pod>(*node.pod);
    known->metadata.uid = uid;
    known->status = node.cluster.status("uid-1");
    fresh.set_pod(known);
    const auto found = fresh.log_container("default", "web", "c", false);
    CAPTURE(uid);
    CHECK(found.ok() == (known->metadata.uid == "uid-1"));
    if (found.ok()) CHECK(*found == id);
    CHECK_FALSE(fresh.log_container("default", "web", "c", true).ok());
  }
}

TEST_CASE("a finished pod loses its containers above the size limit, and keeps its status") {
  Node node;
  node.most_remains_bytes = 0;
  auto pod = pod_from(
      R"({"restartPolicy":"Never","containers":[{"name":"c","image":"app:1","command":["sh","-c","exit 3"]}]})");
  node.run(pod);
  REQUIRE(node.eventually([&] { return node.cluster.status("uid-1").phase == "Failed"; }));
  node.settle();
  CHECK(node.runtime.list()->size() == 2);  // the final status has not come back from the API yet
  auto known = std::make_shared<v1::Pod>(*pod);
  known->status = node.cluster.status("uid-1");
  node.run(known);
  REQUIRE(node.eventually([&] { return node.runtime.list()->empty(); }));
  const auto made = node.runtime.calls("create").size();
  for (int i = 0; i < 2; ++i) {
    node.settle();
    CHECK(node.cluster.status("uid-1").phase == "Failed");
    REQUIRE(node.status().state.terminated);
    CHECK(node.status().state.terminated->exitCode == 3);
    CHECK(node.manager->log_container("default", "web", "c", false).error().message.find("were removed") !=
          std::string::npos);
    node.manager.reset();
    node.boot();
  }
  CHECK(node.runtime.calls("create").size() == made);
}

TEST_CASE("a pod recovers from an externally removed container, an OOM kill and a dead sandbox") {
  Node node;
  node.run(pod_from(simple()));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  node.runtime.end_container(node.runtime.id_of("c"), 137, true);
  REQUIRE(node.eventually([&] { return node.status().restartCount == 1 && node.ready(); }));
  CHECK(node.status().lastState.terminated->reason == "OOMKilled");
  const std::string removed = node.runtime.id_of("c");
  REQUIRE(node.runtime.remove(removed).ok());
  REQUIRE(node.eventually([&] { return node.ready() && node.status().containerID != "fake://" + removed; },
                          1000));
  CHECK(node.running("c") == 1);
  const std::string sandbox = node.runtime.id_of("sandbox");
  CHECK(node.cluster.all_events().find("SandboxChanged") == std::string::npos);
  node.runtime.end_container(sandbox, 137);
  REQUIRE(node.eventually(
      [&] { return node.ready() && node.runtime.id_of("sandbox") != sandbox && node.running("c") == 1; },
      1000));
  CHECK(node.cluster.all_events().find("SandboxChanged: Pod sandbox changed") != std::string::npos);
}

TEST_CASE("images: absent, never, invalid, and one that appears in the registry") {
  Node node;
  auto pod = pod_from(simple());
  pod->spec.containers[0].image = "late:1";
  node.run(pod);
  REQUIRE(node.eventually([&] { return node.waiting() == "ErrImagePull"; }));
  CHECK(node.status().state.waiting->message.find("manifest unknown") != std::string::npos);
  node.clock.advance_ms(5'000);
  REQUIRE(node.eventually([&] { return node.waiting() == "ImagePullBackOff"; }));
  CHECK(node.runtime.calls("pull").size() == 1);
  node.runtime.add_image("late:1", true);
  REQUIRE(node.eventually([&] { return node.ready(); }, 100));
  CHECK(node.runtime.calls("pull").size() == 2);
  for (const auto& [image, reason] :
       {std::pair{"never:1", "ErrImageNeverPull"}, std::pair{"Bad Name", "InvalidImageName"}}) {
    Node other;
    auto refused = pod_from(simple());
    refused->spec.containers[0].image = image;
    refused->spec.containers[0].imagePullPolicy = "Never";
    other.run(refused);
    CHECK(other.eventually([&] { return other.waiting() == reason; }));
    CHECK(other.runtime.calls("pull").empty());
  }
}

TEST_CASE("a repeated pull secret is read once per pull, and pull secrets have a total limit") {
  Node node;
  auto pod = pod_from(simple());
  pod->spec.containers[0].image = "absent:1";
  for (const char* name : {"a", "b", "c", "d"})
    node.cluster.secrets[name].data[".dockercfg"] = std::string(900'000, 'x');
  pod->spec.imagePullSecrets.resize(1'000);
  for (auto& ref : pod->spec.imagePullSecrets) ref.name = "a";
  SECTION("one Secret") {
    node.run(pod);
    REQUIRE(node.eventually([&] { return node.waiting() == "ErrImagePull"; }));
    CHECK(node.cluster.secret_reads == 1);
  }
  SECTION("several") {
    for (const char* name : {"b", "c", "d"}) pod->spec.imagePullSecrets.emplace_back().name = name;
    node.run(pod);
    REQUIRE(node.eventually([&] { return node.waiting() == "ErrImagePull"; }));
    CHECK(node.cluster.secret_reads == 3);
    CHECK(node.cluster.all_events().find("The imagePullSecret \"d\" and all later ones") !=
          std::string::npos);
  }
}

TEST_CASE("no program of a pod starts before its sandbox is prepared") {
  Node node;
  std::atomic<int> failures = 3;
  std::atomic<bool> prepared = false, early = false;
  node.prepare = [&](const ObservedContainer&) -> Result<void> {
    if (failures-- > 0) return make_error(ErrorCode::kIo, "the pod has no port");
    prepared = true;
    return {};
  };
  node.runtime.before_start = [&](const std::string& container) {
    if (!container.empty() && !prepared) early = true;
  };
  node.run(pod_from(simple()));
  REQUIRE(node.eventually([&] { return node.ready(); }, 1000));
  CHECK_FALSE(early);
}

// A patch of 40 bytes is cheap, but reading and comparing the files of large ConfigMaps is expensive.
TEST_CASE("small changes do not make the kubelet read all files of a pod again and again") {
  using std::chrono::milliseconds;
  struct Row {
    const char* name;
    bool shown;  // a file of the pod shows its annotations
    milliseconds takes;
    bool objects;  // a ConfigMap of the namespace changes, and not the annotations
    bool read;     // whether the files are eventually read
  };
  const std::string map = R"({"name":"m","configMap":{"name":"m"}})";
  const std::string shown =
      R"(,{"name":"d","downwardAPI":{"items":[{"path":"a","fieldRef":{"fieldPath":"metadata.annotations"}}]}})";
  for (const Row& row : {Row{"no file shows them", false, milliseconds(0), false, false},
                         Row{"a file shows them", true, milliseconds(0), false, true},
                         Row{"expensive files that show them", true, milliseconds(60), false, true},
                         Row{"expensive files of a ConfigMap", false, milliseconds(60), true, true}}) {
    INFO(row.name);
    Node node;
    node.cluster.put_config_map("m", {{"key", "value"}});
    node.cluster.config_map_takes = row.takes;
    const auto began = std::chrono::steady_clock::now();
    node.run(pod_from(R"({"volumes":[)" + map + (row.shown ? shown : "") + R"(],"containers":[)" +
                      container("c", kServe) + "," + container("d", kServe) + "]}"));
    REQUIRE(node.eventually([&] { return node.ready(); }));
    node.settle();
    const int before = node.cluster.config_map_reads;
    const auto read = [&] { return node.cluster.config_map_reads > before; };
    for (int i = 0; i < 20; ++i) {
      auto patched = std::make_shared<v1::Pod>(*node.pod);
      patched->metadata.annotations["a"] = std::to_string(i);
      if (row.objects) {
        node.manager->references_changed("default");
      } else {
        node.run(patched);
      }
      std::this_thread::sleep_for(milliseconds(10));
    }
    // The pod does not wait for its files.
    node.runtime.end_container(node.runtime.id_of("d"), 1);
    REQUIRE(node.eventually([&] { return node.status(1).restartCount == 1; }, 1000));
    const bool early = read();
    // The next read waits 50 times as long as the last one took.
    if (std::chrono::steady_clock::now() - began < 50 * row.takes) CHECK_FALSE(early);
    if (row.read)
      CHECK(node.eventually(read));
    else
      CHECK_FALSE(early);
  }
}

// The list includes the labels of all images, so the kubelet cannot control its size.
TEST_CASE("a runtime that takes long to list its containers is asked less often") {
  Node node;
  node.runtime.list_takes = std::chrono::milliseconds(20);
  node.run(pod_from(simple()));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  const auto lists = [&] {
    const std::vector<std::string> calls = node.runtime.calls();
    return std::count(calls.begin(), calls.end(), "list");
  };
  const auto before = lists();
  const auto began = std::chrono::steady_clock::now();
  std::this_thread::sleep_for(std::chrono::milliseconds(700));  // a relist is due every 50 ms
  const auto more = lists() - before;
  const auto seconds = (std::chrono::steady_clock::now() - began) / std::chrono::seconds(1);
  CHECK(more <= 2 + seconds);
}

TEST_CASE("all running containers get their limits, also after a restart of the kubelet") {
  Node node;
  std::mutex mutex;
  std::set<std::string> limited;
  node.limit = [&](const ObservedContainer& running) {
    const std::lock_guard lock(mutex);
    limited.insert(running.sandbox ? "sandbox" : running.name);
  };
  const auto all = [&] {
    const std::lock_guard lock(mutex);
    return limited == std::set<std::string>{"sandbox", "side", "a", "b"};
  };
  node.run(pod_from(full()));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  CHECK(all());
  node.manager.reset();
  limited.clear();
  node.boot();
  CHECK(node.eventually(all));
}

TEST_CASE("a termination message with invalid UTF-8 does not keep a pod from finishing") {
  const std::string umlauts = [] {
    std::string out = "x";
    for (int i = 0; i < 4000; ++i) out += "ü";
    return out;
  }();
  const std::vector<std::pair<std::string, std::string>> cases{
      {"\xff done", "\xef\xbf\xbd done"}, {umlauts, umlauts.substr(0, 4095)}, {"fine: ü", "fine: ü"}};
  for (const auto& [written, shown] : cases) {
    Node node;
    node.run(pod_from(R"({"restartPolicy":"Never","containers":[)" + container("c", kServe) + "]}"));
    REQUIRE(node.eventually([&] { return node.ready(); }));
    const std::string id = node.runtime.id_of("c");
    std::ofstream(node.runtime.inspect(id)->termination_message_path, std::ios::binary) << written;
    node.runtime.end_container(id, 0);
    REQUIRE(node.eventually([&] { return node.cluster.status("uid-1").phase == "Succeeded"; }));
    CHECK(node.status().state.terminated->message == shown);
  }
}

TEST_CASE("activeDeadlineSeconds fails the pod") {
  Node node;
  auto pod = pod_from(simple());
  pod->spec.activeDeadlineSeconds = 60;
  node.run(pod);
  REQUIRE(node.eventually([&] { return node.ready(); }));
  node.clock.advance_ms(60'000);
  REQUIRE(node.eventually([&] { return node.cluster.status("uid-1").phase == "Failed"; }));
  CHECK(node.cluster.status("uid-1").reason == "DeadlineExceeded");
  CHECK(node.eventually([&] { return node.running("c") == 0; }));
}

TEST_CASE("a restarted kubelet adopts running containers, wherever it was interrupted") {
  for (std::size_t calls = 1; calls < 24; ++calls) {
    INFO(calls);
    Node node;
    node.runtime.fail_call(calls);  // one call of the old kubelet fails at this point
    node.run(pod_from(full()));
    node.eventually([&] { return node.runtime.calls().size() > calls; });
    node.manager.reset();
    node.boot();
    REQUIRE(node.eventually([&] { return node.ready(); }, 200));
    const std::string a = node.status(0).containerID;
    node.manager.reset();
    node.boot();
    node.settle();
    REQUIRE(node.ready());
    CHECK(node.status(0).containerID == a);
    CHECK(node.status(0).restartCount == 0);
    for (const char* name : {"side", "a", "b"}) CHECK(node.running(name) == 1);
  }
}

// Docker cannot remove a container whose image has a FIFO at /etc/passwd.
TEST_CASE("a container that cannot be removed holds up neither the start of a kubelet nor other pods") {
  Node node;
  std::mutex mutex;
  std::condition_variable changed;
  bool end = false;
  node.runtime.before_remove = [&](const std::string& name) {
    std::unique_lock lock(mutex);
    if (name == "stuck") changed.wait(lock, [&] { return end; });
  };
  for (const char* name : {"stuck", "other"}) {
    ContainerSpec spec;
    spec.pod_uid = std::string("uid-of-") + name;
    spec.name = name;
    spec.image = "app:1";
    REQUIRE(node.runtime.create(spec).ok());
  }
  node.run(pod_from(simple()));  // returns when the kubelet has started
  CHECK(node.eventually([&] { return node.running("c") == 1; }));
  CHECK(node.eventually([&] { return node.runtime.calls("remove") == std::vector<std::string>{"other"}; }));
  node.settle();  // later relists do not start a second removal
  {
    const std::lock_guard lock(mutex);
    end = true;
  }
  changed.notify_all();
  CHECK(node.eventually([&] { return node.runtime.calls("remove").size() == 2; }));
}

TEST_CASE("a pod starts and is removed even if any one runtime call fails") {
  for (std::size_t n = 1; n < 30; ++n) {
    INFO("call " << n);
    Node node;
    node.runtime.fail_call(n);
    node.run(pod_from(full()));
    REQUIRE(node.eventually([&] { return node.ready(); }, 200));
    for (const char* name : {"side", "a", "b"}) CHECK(node.running(name) == 1);
    CHECK(node.status(0).restartCount == 0);
    node.runtime.fail_call(n % 8);
    node.remove_pod(5);
    REQUIRE(node.eventually([&] { return node.cluster.is_deleted("uid-1"); }, 200));
    CHECK(node.eventually(
        [&] {
          const auto all = node.runtime.list();
          return all.ok() && all->empty();
        },
        200));
  }
}

// A failed removal can exhaust the runtime's file descriptors.
TEST_CASE("a container that the runtime does not remove is tried again after a growing pause") {
  Node node;
  node.run(pod_from(simple()));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  std::mutex mutex;
  std::vector<std::int64_t> tries;  // the times of the attempts
  node.runtime.before_remove = [&](const std::string& name) {
    if (name != "c") return;
    const std::lock_guard lock(mutex);
    tries.push_back(node.clock.now_ms());
    node.runtime.fail_next("remove");
  };
  node.remove_pod(0);
  const std::vector<std::int64_t> pauses_s{0, 1, 2, 4, 8, 16, 32, 60, 60};  // most errors do not last
  const auto tried = [&] {
    const std::lock_guard lock(mutex);
    return tries.size() > pauses_s.size();
  };
  REQUIRE(node.eventually(tried, 100));
  const std::lock_guard lock(mutex);
  for (std::size_t i = 0; i < pauses_s.size(); ++i) {
    INFO(i);
    CHECK(tries[i + 1] - tries[i] >= pauses_s[i] * 1000);
  }
  CHECK(tries[pauses_s.size()] - tries[pauses_s.size() - 1] < 120'000);  // the pause has a maximum
  CHECK_FALSE(node.cluster.is_deleted("uid-1"));
}

TEST_CASE("dead containers are restarted only after the runtime is back") {
  Node node;
  node.run(pod_from(simple()));
  REQUIRE(node.eventually([&] { return node.ready(); }));
  const std::string id = node.status().containerID;
  node.runtime.set_reachable(false);
  REQUIRE(node.eventually([&] { return !node.manager->runtime_ok(); }));
  node.runtime.set_reachable(true);
  REQUIRE(node.eventually([&] { return node.manager->runtime_ok(); }));
  node.settle();
  CHECK(node.status().containerID == id);
  node.runtime.set_reachable(false);
  node.runtime.end_container(node.runtime.id_of("c"), 137);  // the runtime's restart has killed the container
  REQUIRE(node.eventually([&] { return !node.manager->runtime_ok(); }));
  node.runtime.set_reachable(true);
  CHECK(node.eventually([&] { return node.status().restartCount == 1 && node.ready(); }));
  CHECK(node.running("c") == 1);
}
