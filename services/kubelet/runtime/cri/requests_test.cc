#include "services/kubelet/runtime/cri/requests.h"

#include <catch2/catch.hpp>

#include <signal.h>

#include "libs/common/base/signals.h"
#include "services/kubelet/runtime/cri/answers.h"
#include "services/kubelet/runtime/cri/cri_images.h"
#include "services/kubelet/runtime/cri/own_limits.h"

using namespace coxswain;
using namespace coxswain::kubelet;
using namespace coxswain::kubelet::cri;

namespace {

// The LinuxContainerConfig of a container.
std::string linux_config_of(const ContainerSpec& spec, const Placement& placement = {}) {
  const auto request = create_container_request(spec, placement);
  if (!request.ok()) FAIL(request.error().message);
  return Reader(request->bytes()).child(2).text(15);
}

}  // namespace

TEST_CASE("a setting that the runtime would ignore is refused") {
  const auto problem = [](void (*change)(ContainerSpec&)) {
    ContainerSpec spec;
    change(spec);
    const auto request = create_container_request(spec, {});
    return request.ok() ? "" : request.error().message;
  };
  using Catch::Contains;
  CHECK(problem([](ContainerSpec&) {}).empty());
  CHECK_THAT(problem([](ContainerSpec& s) { s.cap_drop = {"NET_RAWW"}; }), Contains("unknown capability"));
  CHECK_THAT(problem([](ContainerSpec& s) { s.groups = {"wheel"}; }), Contains("not a number"));
  CHECK_THAT(problem([](ContainerSpec& s) { s.selinux = {"colour:red"}; }), Contains("SELinux"));
  CHECK_THAT(problem([](ContainerSpec& s) { s.stop_signal = "SIGNONE"; }), Contains("no signal"));
  CHECK_THAT(problem([](ContainerSpec& s) {
               s.mounts = {{"/a", "/b", false, "odd"}};
             }),
             Contains("propagation"));
  CHECK_THAT(problem([](ContainerSpec& s) { s.seccomp = R"({"syscalls":[{"includes":{"caps":["X"]}}]})"; }),
             Contains("only Docker"));
  SandboxSpec sandbox;
  sandbox.ports = {{80, 80, "tcp", "1.2.3.4 -j ACCEPT"}};
  CHECK_FALSE(run_sandbox_request(sandbox, {}).ok());
}

TEST_CASE("settings that this machine may lack reach the runtime") {
  ContainerSpec spec;
  spec.app_armor = "strict";
  spec.selinux = {"type:spc_t", "level:s0:c1"};
  spec.pids_limit = 77;
  const std::string config = linux_config_of(spec, {.unified_groups = true});
  const Reader security = Reader(config).child(2);
  CHECK(security.child(16).number(1) == 2);
  CHECK(security.child(16).text(2) == "strict");
  CHECK(security.child(4).text(3) == "spc_t");
  CHECK(security.child(4).text(4) == "s0:c1");
  CHECK(Reader(config).child(1).map(9) == cri::TextMap{{"pids.max", "77"}});
  CHECK_FALSE(Reader(linux_config_of(spec)).child(1).has(9));  // runc refuses this field with cgroup v1
  CHECK(Reader(run_sandbox_request({}, {.systemd = true})->bytes()).child(1).child(8).text(1) ==
        "coxswain.slice");
}

TEST_CASE("a container runs as the pod's user, or else as the image's user") {
  struct Case {
    const char *user, *image_user, *wanted;
  };
  for (const Case& c : {Case{"", "", "- - "},
                        {"0", "7:8", "0 - "},
                        {"5:0", "7", "5 0 "},
                        {"", "7:8", "7 8 "},
                        {"web:3", "web", "- 3 web"},
                        {"7:staff", "0", "- - 7:staff"},
                        {"", "web:staff", "- - web:staff"}}) {
    ContainerSpec spec;
    spec.user = c.user;
    const std::string config = linux_config_of(spec, {.image_user = c.image_user});
    const Reader security = Reader(config).child(2);
    const auto id = [&](std::uint32_t field) {
      return security.has(field) ? std::to_string(security.child(field).number(1)) : "-";
    };
    CHECK(id(5) + " " + id(12) + " " + security.text(6) == c.wanted);
  }
}

TEST_CASE("signals are found by their names, and no name leads out of the folder of logs") {
  CHECK(signal_number("SIGUSR1") == SIGUSR1);
  CHECK(signal_number("SIGRTMIN+3") == SIGRTMIN + 3);
  CHECK(signal_number("SIGRTMAX-1") == SIGRTMAX - 1);
  CHECK_FALSE(signal_number(""));
  CHECK(!log_folder_name({.pod_uid = "../..", .name = "a/b"}).contains('/'));
}

TEST_CASE("the control group of a container is found in cgroup v1 and v2") {
  const std::string first = "3:cpu,cpuacct:/coxswain/abc/own\n2:pids:/coxswain/abc\n0::/\n";
  CHECK(group_folder(first, "abc", "cpu") == "/sys/fs/cgroup/cpu/coxswain/abc");
  CHECK(group_folder(first, "abc", "memory").empty());
  CHECK(group_folder(first, "def", "pids").empty());
  CHECK(group_folder("0::/coxswain.slice/cri-containerd-abc.scope/init\n", "abc", "pids") ==
        "/sys/fs/cgroup/coxswain.slice/cri-containerd-abc.scope");
}

TEST_CASE("the status of a command has its exit code or an error") {
  CHECK_FALSE(read_command_status(R"({"status":"Succ)"));
  CHECK(**read_command_status(R"({"status":"Success"})") == 0);
  CHECK(**read_command_status(R"({"details":{"causes":[{"reason":"ExitCode","message":"3"}]}})") == 3);
  CHECK(read_command_status(R"({"message":"Internal error occurred: no"})")->error().message == "no");
}

TEST_CASE("an image is refused if it has containerd's control labels, or unreadable labels") {
  const auto passes = [](const std::string& info) {
    const Writer answer = Writer().child(1, Writer().text(1, "sha256:1")).map(2, {{"info", info}});
    return check_description(read_image_status(Reader(answer.bytes())).value()).ok();
  };
  const auto labelled = [](const std::string& key) {
    return R"({"imageSpec":{"config":{"Labels":{"a":"b",")" + key + R"(":"c"}}}})";
  };
  CHECK(passes(""));
  CHECK(passes(labelled("org.opencontainers.image.source")));
  CHECK_FALSE(passes(labelled("containerd.io/restart.status")));
  CHECK_FALSE(passes(labelled("io.cri-containerd.kind")));
  CHECK_FALSE(passes("json: error calling MarshalJSON"));
}

TEST_CASE("a sandbox is privileged only if one of its containers is") {
  SandboxSpec spec;
  spec.has_privileged = GENERATE(false, true);
  const std::string request = run_sandbox_request(spec, {})->bytes();
  CHECK((Reader(request).child(1).child(8).child(2).number(6) == 1) == spec.has_privileged);
}

TEST_CASE("the runtime gets both the id of an image and its name in the pod") {
  ContainerSpec spec;
  spec.image = "sha256:1";
  spec.image_name = "example.com/app:1";
  const std::string request = create_container_request(spec, {})->bytes();
  const Reader image = Reader(request).child(2).child(2);
  CHECK(image.text(1) + " " + image.text(18) == "sha256:1 example.com/app:1");
}

TEST_CASE("only a streaming server on loopback needs no trusted certificate") {
  const std::pair<const char*, const char*> rows[] = {
      {"https://127.0.0.1:9/x", "https://127.0.0.1:9 /x loopback"},
      {"//[::1]:9/x", "http://[::1]:9 /x loopback"},
      {"https://127.example:9/x", "https://127.example:9 /x"},
      {"https://localhost:9@example/x", "https://localhost:9@example /x"},
      {"file:///x", ""},
      {"http://a", ""},
      {"", ""}};
  for (const auto& [url, wanted] : rows) {
    const auto read = read_stream_url(url);
    CHECK((read.ok() ? read->server + " " + read->target + (read->is_loopback ? " loopback" : "") : "") ==
          wanted);
  }
}

TEST_CASE("the folder of containerd's images names its snapshotter") {
  const auto of_folder = [](const char* folder) {
    return read_snapshotter(Reader(Writer().child(1, Writer().child(2, Writer().text(1, folder))).bytes()));
  };
  CHECK(of_folder("/var/lib/containerd/io.containerd.snapshotter.v1.overlayfs") == "overlayfs");
  CHECK(of_folder("/var/lib/containers/storage/overlay-images").empty());
}

TEST_CASE("a mount of an image names no folder of the node") {
  ContainerSpec spec;
  spec.mounts = {{.target = "/files", .read_only = true, .image = "sha256:1"}};
  const Writer request = create_container_request(spec, {}).value();
  const Reader mount = Reader(request.bytes()).child(2).child(7);
  CHECK(mount.child(9).text(1) == "sha256:1");
  CHECK_FALSE(mount.has(2));
}
