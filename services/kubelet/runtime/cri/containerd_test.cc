// Real containers in a real containerd, which tests/e2e/containerd.py starts. The image is busybox from this
// machine (Debian's busybox-static).
#include <catch2/catch.hpp>

#include <cstdlib>
#include <filesystem>

#include "libs/common/base/run_program.h"
#include "libs/common/base/sleep.h"
#include "libs/common/files/whole_file.h"
#include "services/kubelet/runtime/cri/cri_bridge.h"
#include "services/kubelet/runtime/cri/cri_runtime.h"
#include "services/kubelet/runtime/host/pause_image.h"
#include "services/kubelet/runtime/runtime_contract.h"

using namespace coxswain;
using namespace coxswain::kubelet;
using Catch::Contains;

namespace {

constexpr const char* kBusybox = "coxswain-test/busybox:1";

template <typename T>
T must(Result<T> result) {
  if (!result.ok()) FAIL(result.error().message);
  if constexpr (!std::is_void_v<T>) return *std::move(result);
}

bool soon(const std::function<bool()>& done) {
  for (int look = 0; look < 1200 && !done(); ++look) sleep_for_ms(50, {});
  return done();
}

struct CriNode {
  CriNode() {
    const char* given = std::getenv("COXSWAIN_TEST_CONTAINERD");
    if (!given) FAIL("start this test with tests/e2e/containerd.py");
    home = given;
    socket = home + "/containerd.sock";
    runtime = must(make_cri_runtime("unix://" + socket, "test", home + "/kubelet"));
    must(must(make_cri_bridge(socket, home + "/cni"))->make({"cox0", "10.251.7.0/24", "10.251.7.1"}));
    if (must(runtime->find_image(kBusybox))) return;
    std::string layer = tar_entry("bin/", "", 0755, '5') + tar_entry("tmp/", "", 01777, '5');
    for (const char* name : {"bin/cat", "bin/sh", "bin/sleep", "bin/true"})
      layer += tar_entry(name, must(read_file("/bin/busybox")), 0755);
    layer += tar_entry("etc/passwd", "root:x:0:0::/:/bin/sh\n", 0644) +
             tar_entry("etc/group", "disk:x:6:root\nstaff:x:50:\n", 0644);
    import_image(kBusybox, layer);
  }
  void import_image(const std::string& name, const std::string& layer,
                    const std::map<std::string, std::string>& labels = {}, bool unpack = true) {
    const std::string tar = home + "/image.tar";
    must(write_file_atomic(tar, image_tar(name, layer + tar_end(), "/bin/sh", labels), 0600));
    REQUIRE(run_program({"ctr", "-a", socket.c_str(), "-n", "k8s.io", "images", "import",
                         unpack ? "--no-unpack=false" : "--no-unpack", tar.c_str()}) == 0);
    REQUIRE(soon([&] { return must(runtime->find_image(name)).has_value(); }));
  }
  ~CriNode() {
    for (const auto& one : runtime->list().value_or({})) (void)remove(*runtime, one);
  }

  ContainerSpec container(const std::string& name, Namespaces namespaces = {}) {
    SandboxSpec sandbox;
    sandbox.pod_uid = sandbox.pod_name = sandbox.pod_namespace = sandbox.hostname = "pod";
    sandbox.namespaces = namespaces;
    ContainerSpec out;
    static_cast<ContainerRecord&>(out) = sandbox;
    out.name = name;
    out.sandbox_id = must(runtime->run_sandbox(sandbox));
    out.namespaces = namespaces;
    out.image = kBusybox;
    out.command = {"sleep", "1000"};
    return out;
  }
  std::string run(const ContainerSpec& spec) {
    const std::string id = must(runtime->create(spec));
    must(runtime->start(id));
    return id;
  }
  std::string shell(const std::string& id, const std::string& script) {
    return must(runtime->exec(id, {"sh", "-c", script}, 30'000)).output;
  }

  std::string home, socket;
  std::unique_ptr<Runtime> runtime;
};

}  // namespace

TEST_CASE("containerd keeps the contract") {
  CriNode node;
  check_runtime_contract(*node.runtime, kBusybox);
  CHECK(std::filesystem::is_empty(node.home + "/kubelet/logs"));
  const std::string none = "test -z \"$(ctr -a " + node.socket + " -n k8s.io containers list -q)\"";
  CHECK(run_program({"sh", "-c", none.c_str()}) == 0);  // retired sandboxes are gone, too
}

TEST_CASE("an image is refused if its /etc/passwd or /etc/group would harm containerd") {
  CriNode node;
  ContainerSpec spec = node.container("hostile");
  spec.image = "coxswain.invalid/hostile:1";
  node.import_image(spec.image, tar_entry("etc/group", std::string(5 << 20, '\n'), 0644));
  const auto made = node.runtime->create(spec);
  REQUIRE_FALSE(made.ok());
  CHECK_THAT(made.error().message, Contains("must be an ordinary file"));
}

TEST_CASE("an image cannot avoid the check of its user files by not being unpacked") {
  CriNode node;
  ContainerSpec spec = node.container("packed");
  spec.image = "coxswain.invalid/packed:1";
  node.import_image(spec.image, tar_entry("etc/group", std::string(6 << 20, '\n'), 0644), {},
                    /*unpack=*/false);
  const auto made = node.runtime->create(spec);
  REQUIRE_FALSE(made.ok());
  CHECK_THAT(made.error().message, Contains("no unpacked layers"));
}

TEST_CASE("no container is created from an image with containerd's control labels") {
  CriNode node;
  ContainerSpec spec = node.container("labelled");
  spec.image = "coxswain.invalid/labelled:1";
  node.import_image(spec.image, tar_entry("file", "", 0644),
                    {{"containerd.io/restart.loguri", "binary:///bin/true"}});
  const auto made = node.runtime->create(spec);
  REQUIRE_FALSE(made.ok());
  CHECK_THAT(made.error().message, Contains("containerd.io/restart.loguri"));
}

TEST_CASE("the kernel has the security settings of a container") {
  CriNode node;
  ContainerSpec spec = node.container("strict", {.processes = Namespaces::Processes::kPod});
  spec.user = "1000:3000";
  spec.groups = {"0", "4000"};
  spec.cap_drop = {"all"};
  spec.cap_add = {"CAP_NET_RAW"};
  spec.no_new_privileges = spec.read_only_root = true;
  spec.pids_limit = 55;
  spec.user_limit = 333;
  const std::string id = node.run(spec);
  must(node.runtime->limit_own_files(must(node.runtime->inspect(spec.sandbox_id))));
  const std::string status = node.shell(id, "cat /proc/self/status");
  for (const char* line : {"Uid:\t1000\t", "Gid:\t3000\t", "Groups:\t0 3000 4000",
                           "CapBnd:\t0000000000002000", "NoNewPrivs:\t1", "Seccomp:\t2"})
    CHECK_THAT(status, Contains(line));
  CHECK_THAT(node.shell(id, "touch /tmp/x"), Contains("Read-only"));
  CHECK_THAT(node.shell(id, "grep ' /proc/sys ' /proc/mounts"), Contains(" ro,"));
  CHECK_THAT(node.shell(id, "cat /proc/mounts"), Contains(" /sys/firmware "));
  CHECK(node.shell(id, "cd /sys/fs/cgroup; cat pids.max pids/pids.max 2>/dev/null; ulimit -Hu") ==
        "55\n333\n");
  if (std::filesystem::exists("/sys/fs/cgroup/memory"))  // cgroup v1
    CHECK(node.shell(id, "cat /sys/fs/cgroup/memory/memory.kmem.tcp.limit_in_bytes") == "4194304\n");
  must(node.runtime->resize(id, {.cpu_shares = 9, .memory_bytes = 64 << 20}));
  CHECK(node.shell(id, "cd /sys/fs/cgroup; cat pids.max pids/pids.max 2>/dev/null") == "55\n");
  const std::string group = "/coxswain/" + spec.sandbox_id + "/pids.max";
  CHECK(read_file("/sys/fs/cgroup/pids" + group).value_or(read_file("/sys/fs/cgroup" + group).value_or("")) ==
        "64\n");

  spec = node.container("named-group");
  spec.user = "7:staff";
  CHECK(node.shell(node.run(spec), "id -u; id -G") == "7\n50\n");  // root's groups are not added

  spec = node.container("profile");
  spec.seccomp =
      R"({"defaultAction":"SCMP_ACT_ALLOW","syscalls":[{"names":["mkdir","mkdirat"],"action":"SCMP_ACT_ERRNO"}]})";
  CHECK_THAT(node.shell(node.run(spec), "mkdir /tmp/x"), Contains("not permitted"));
  spec.name = "armored";
  spec.app_armor = "no-such-profile";
  CHECK_FALSE(node.runtime->create(spec).ok());
}

TEST_CASE("a pod cannot change or hide the addresses that the kubelet sees of its sandbox") {
  CriNode node;
  ContainerSpec spec = node.container("admin");
  spec.cap_add = {"CAP_NET_ADMIN"};
  const std::string id = node.run(spec);
  const auto addresses = [&] {
    const auto restarted = must(make_cri_runtime(node.socket, "test", node.home + "/kubelet"));
    const auto seen = restarted->inspect(spec.sandbox_id);
    if (!seen.ok()) return seen.error().message;
    return seen->ip + "/" + std::to_string(seen->ip_prefix) + " " + seen->hardware_address + "\n";
  };
  const std::string given = must(node.runtime->inspect(spec.sandbox_id)).ip + "/24 " +
                            node.shell(id, "cat /sys/class/net/eth0/address");
  CHECK(addresses() == given);
  for (const std::string attack : {"ifconfig eth0 netmask 255.0.0.0", "ip addr flush dev eth0",
                                   "ip link set eth0 down && ip link set eth0 address 02:00:00:00:00:07",
                                   "ip link set eth0 name other", "ip link delete other"}) {
    INFO(attack);
    REQUIRE(node.shell(id, attack + " && echo done") == "done\n");
    CHECK(addresses() == given);
  }
}

TEST_CASE("a log that is full is rotated, and its reader misses no line") {
  CriNode node;
  ContainerSpec spec = node.container("talker");
  spec.command = {
      "sh", "-c",
      "yes $(printf %01000d 0) | head -n 11000; until [ -e /tmp/go ]; do sleep 0.1; done; echo end"};
  const std::string id = node.run(spec);
  std::string text;
  std::jthread reader([&](std::stop_token stop) {
    const auto take = [&](std::string_view bytes) { return !(text += bytes).empty(); };
    (void)node.runtime->logs(id, {.follow = true}, take, stop);
  });
  const std::string log = node.home + "/kubelet/logs/pod_talker_0/log";
  REQUIRE(soon([&] { return std::filesystem::exists(log + ".1") && std::filesystem::exists(log); }));
  (void)node.runtime->exec(id, {"sh", "-c", "touch /tmp/go"}, 30'000);
  reader.join();
  CHECK(text.size() == 11'000 * 1001 + 4);
  CHECK_THAT(must(read_file(log)), Contains("stdout F end"));
}

TEST_CASE("a kubelet sees only its own containers, and says what is wrong with its node") {
  CriNode node;
  const std::string id = node.run(node.container("own"));
  const auto other = must(make_cri_runtime(node.socket, "other", node.home + "/other"));
  CHECK(must(other->list()).empty());
  CHECK(other->inspect(id).error().code == ErrorCode::kNotFound);
  const auto absent = must(make_cri_runtime("/no/socket", "test", node.home + "/other"));
  CHECK(absent->list().error().code == ErrorCode::kUnavailable);
  const auto bridge = must(make_cri_bridge(node.socket, node.home + "/other"));
  CHECK_THAT(bridge->make({"cox0", "10.9.0.0/24", "10.9.0.1"}).error().message, Contains("drain this node"));
  must(write_file_atomic(node.home + "/other/05-first.conf", "{}", 0600));
  CHECK_THAT(bridge->make({"cox0", "10.251.7.0/24", "10.251.7.1"}).error().message,
             Contains("05-first.conf"));
}
