#include "services/kubelet/runtime/docker/docker_json.h"

#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

ContainerSpec container() {
  ContainerSpec out;
  out.pod_uid = "u-1";
  out.pod_name = "web";
  out.pod_namespace = "ns";
  out.name = "app";
  out.attempt = 2;
  out.backoff_ms = 20'000;
  out.round = 4;
  out.sandbox_id = "s1";
  out.spec_hash = "abc";
  out.image_digest = "r.io/a@sha256:12";
  out.termination_message_path = "/x/message";
  return out;
}

std::string part(const json::Value& body, const char* name) {
  const json::Value* found = body.find_path({"HostConfig", name});
  return found ? json::write(*found) : "";
}

}  // namespace

// A kubelet finds the containers of earlier releases by their names and labels.
TEST_CASE("names and labels of containers never change") {
  CHECK(docker_name(container()) == "k8s_app_web_ns_u-1_2");
  const json::Value body = docker_create_body(container());
  CHECK(*body.find("Labels") == *json::parse(R"({"io.coxswain.kind":"container","io.coxswain.pod-uid":"u-1",
          "io.coxswain.pod-name":"web","io.coxswain.pod-namespace":"ns","io.coxswain.attempt":"2",
          "io.coxswain.container":"app","io.coxswain.backoff-ms":"20000","io.coxswain.sandbox-id":"s1",
          "io.coxswain.spec-hash":"abc","io.coxswain.image-digest":"r.io/a@sha256:12",
          "io.coxswain.round":"4","io.coxswain.termination-message":"/x/message"})"));
  SandboxSpec sandbox;
  sandbox.pod_uid = "u-1";
  sandbox.pod_name = "web";
  sandbox.pod_namespace = "ns";
  CHECK(docker_name(sandbox) == "k8s_POD_web_ns_u-1_0");
  CHECK(*docker_create_body(sandbox, "i").find("Labels") ==
        *json::parse(R"({"io.coxswain.kind":"sandbox","io.coxswain.pod-uid":"u-1",
          "io.coxswain.pod-name":"web","io.coxswain.pod-namespace":"ns","io.coxswain.attempt":"0"})"));
}

TEST_CASE("small memory limits and read-only mounts have the form that Docker takes") {
  ContainerSpec spec = container();
  spec.memory_bytes = 4 << 20;
  spec.mounts = {{"/a", "/b", true, ""}, {"/c", "/d", false, "rslave"}};
  const json::Value body = docker_create_body(spec);
  CHECK(part(body, "Memory") == std::to_string(6 << 20));
  CHECK(part(body, "MemorySwap") == std::to_string(6 << 20));
  CHECK(*body.find_path({"HostConfig", "Mounts"}) == *json::parse(R"([
          {"Type":"bind","Source":"/a","Target":"/b","ReadOnly":true,"BindOptions":{"ReadOnlyNonRecursive":true}},
          {"Type":"bind","Source":"/c","Target":"/d","ReadOnly":false,
           "BindOptions":{"ReadOnlyNonRecursive":false,"Propagation":"rslave"}}])"));
}

TEST_CASE("a runtime handler runs the containers, and their sandbox remembers it") {
  SandboxSpec sandbox;
  sandbox.runtime_handler = "runsc";
  ContainerSpec inner = container();
  inner.runtime_handler = "runsc";
  for (const json::Value& body : {docker_create_body(sandbox, "i"), docker_create_body(inner)}) {
    const json::Value seen = json::Value::object({{"Id", "c"}, {"Config", body}});
    CHECK(from_docker_inspect(seen).runtime_handler == "runsc");
  }
  CHECK(part(docker_create_body(inner), "Runtime") == R"("runsc")");
  CHECK(part(docker_create_body(sandbox, "i"), "Runtime").empty());
  CHECK(part(docker_create_body(container()), "Runtime").empty());
}

TEST_CASE("a sandbox has limits") {
  const json::Value body = docker_create_body(SandboxSpec(), "i");
  for (const char* limit : {"Memory", "MemorySwap", "CpuQuota", "PidsLimit"}) {
    INFO(limit);
    CHECK(body.find("HostConfig")->get_int(limit) > 0);
  }
}

TEST_CASE("namespaces of a pod, as Docker names them") {
  using Processes = Namespaces::Processes;
  struct Row {
    Namespaces namespaces;
    const char *sandbox_network, *sandbox_ipc, *sandbox_pid;
    const char *ipc, *pid;
  };
  const Row rows[] = {
      {{}, R"("coxswain")", R"("shareable")", "", R"("container:s1")", ""},
      {{true, false, Processes::kPod},
       R"("host")",
       R"("shareable")",
       "",
       R"("container:s1")",
       R"("container:s1")"},
      {{false, true, Processes::kNode}, R"("coxswain")", R"("host")", R"("host")", R"("host")", R"("host")"},
  };
  for (const Row& row : rows) {
    SandboxSpec sandbox;
    sandbox.namespaces = row.namespaces;
    const json::Value outer = docker_create_body(sandbox, "i");
    CHECK(part(outer, "NetworkMode") == row.sandbox_network);
    CHECK(part(outer, "IpcMode") == row.sandbox_ipc);
    CHECK(part(outer, "PidMode") == row.sandbox_pid);
    ContainerSpec inner = container();
    inner.namespaces = row.namespaces;
    const json::Value body = docker_create_body(inner);
    CHECK(part(body, "NetworkMode") == R"("container:s1")");
    CHECK(part(body, "IpcMode") == row.ipc);
    CHECK(part(body, "PidMode") == row.pid);
  }
  ContainerSpec debugger = container();
  debugger.namespaces = {false, false, Processes::kTarget, "c1"};
  CHECK(part(docker_create_body(debugger), "PidMode") == R"("container:c1")");
}

TEST_CASE("a container cannot exhaust the processes, timers and messages of a host user with its UID") {
  ContainerSpec spec = container();
  CHECK(part(docker_create_body(spec), "Ulimits").empty());
  spec.user_limit = 100;
  CHECK(part(docker_create_body(spec), "Ulimits") ==
        R"([{"Name":"nproc","Soft":100,"Hard":100},{"Name":"sigpending","Soft":100,"Hard":100},)"
        R"({"Name":"msgqueue","Soft":409600,"Hard":409600}])");
}

TEST_CASE("security profiles, as Docker takes them") {
  ContainerSpec spec = container();
  CHECK(part(docker_create_body(spec), "SecurityOpt") == "[]");
  spec.no_new_privileges = true;
  spec.seccomp = R"({"defaultAction":"SCMP_ACT_ALLOW"})";
  spec.app_armor = "tight";
  spec.selinux = {"type:t", "level:s0:c1"};
  CHECK(part(docker_create_body(spec), "SecurityOpt") ==
        R"(["no-new-privileges","seccomp={\"defaultAction\":\"SCMP_ACT_ALLOW\"}","apparmor=tight",)"
        R"("label=type:t","label=level:s0:c1"])");
}

TEST_CASE("host ports listen at IPv4 addresses only, and a sandbox remembers them") {
  SandboxSpec sandbox;
  sandbox.ports = {{53, 5353, "udp", ""}, {80, 8080, "tcp", "192.0.2.1"}};
  const json::Value seen = json::Value::object(
      {{"Id", "c"}, {"HostConfig", *docker_create_body(sandbox, "i").find("HostConfig")}});
  std::string ports;
  for (const PortBinding& port : from_docker_inspect(seen).ports)
    ports += port.host_ip + ":" + std::to_string(port.host_port) + ">" + std::to_string(port.container_port) +
             "/" + port.protocol + " ";
  CHECK(ports == "0.0.0.0:5353>53/udp 192.0.2.1:8080>80/tcp ");
}

TEST_CASE("a container's image id shows where the image was pulled from") {
  for (const auto& [digest, shown] : {std::pair{"r.io/a@sha256:12", "docker-pullable://r.io/a@sha256:12"},
                                      std::pair{"", "docker://sha256:34"}}) {
    json::Value labels = json::Value::object({{"io.coxswain.image-digest", digest}});
    const json::Value body =
        json::Value::object({{"Id", "c"},
                             {"Image", "sha256:34"},
                             {"Config", json::Value::object({{"Labels", std::move(labels)}})}});
    const ObservedContainer seen = from_docker_inspect(body);
    CHECK(seen.image_id == shown);
    CHECK(container_id(seen) == "docker://c");
  }
}

TEST_CASE("the header with credentials is padded base64url of every length") {
  for (const char* user : {"a", "ab", "abc", "abcd"}) {
    const std::string header = registry_auth_header({"s", user, "p?>~"});
    CHECK(header.size() % 4 == 0);
    CHECK(header.find_first_of("+/") == std::string::npos);
    const auto text = base64url_decode(header.substr(0, header.find('=')));
    REQUIRE(text.has_value());
    CHECK(json::parse(*text)->get_string("username") == user);
  }
}

TEST_CASE("a container's writable layer and anonymous local volumes are found, but no other volumes") {
  const std::string id(64, 'a');
  const auto volume = [&](const std::string& name, const std::string& type, const std::string& driver) {
    return R"({"Type":")" + type + R"(","Name":")" + name + R"(","Driver":")" + driver +
           R"(","Source":"/d/volumes/)" + name + R"(/_data"})";
  };
  struct Row {
    std::string upper, mount, found;
  };
  const Row rows[] = {
      {"/d/overlay2/x/diff", "", "/d/overlay2/x/diff"},
      {"/d/overlay2/x/diff", volume(id, "volume", "local"),
       "/d/overlay2/x/diff /d/volumes/" + id + "/_data=" + id},
      {"", volume("data", "volume", "local"), ""},      // a named volume
      {"", volume(id, "volume", "nfs"), ""},            // a remote volume
      {"", R"({"Type":"bind","Source":"/home"})", ""},  // a folder of the node
      {"", volume(id.substr(1) + "/", "volume", "local"), ""},
      {"/", "", ""},
      {"diff", "", ""},
  };
  for (const Row& row : rows) {
    const auto body = json::parse(R"({"GraphDriver":{"Data":{"UpperDir":")" + row.upper +
                                  R"("}},"Mounts":[)" + row.mount + "]}");
    REQUIRE(body.ok());
    std::string found;
    for (const WrittenFolder& folder : written_folders(*body))
      found += (found.empty() ? "" : " ") + folder.path + (folder.volume.empty() ? "" : "=" + folder.volume);
    CHECK(found == row.found);
  }
  CHECK(written_folders(json::Value::object()).empty());
}

TEST_CASE("the table of mounts tells where the files of a running container are") {
  const std::string table =
      "1 0 0:1 / /d/rootfs/overlayfs/abc rw - overlay overlay "
      "rw,lowerdir=/s/1/fs,upperdir=/s/2/fs,workdir=/w\n"
      "2 0 0:2 / /d/rootfs/other/def rw - btrfs /dev/a rw\n"
      "3 0 0:3 / /d/rootfs/overlayfs/ghi rw - overlay overlay rw,upperdir=/s/3/fs";
  CHECK(upper_folder(table, "abc") == "/s/2/fs");
  CHECK(upper_folder(table, "ghi") == "/s/3/fs");
  CHECK(upper_folder(table, "def").empty());
  CHECK(upper_folder(table, "ab").empty());
}

TEST_CASE("a long line keeps one timestamp, although Docker stamps each of its parts") {
  const auto frame = [](char stream, const std::string& text) {
    return std::string{stream, 0, 0, 0, 0, 0, 0, static_cast<char>(text.size())} + text;
  };
  const std::string log = frame(1, "T1 long ") + frame(2, "T2 error\n") + frame(1, "T3 line") +
                          frame(1, "T4 ends\n") + frame(1, "T5 next\n");
  for (const auto& [stamped, wanted] : {std::pair{true,
                                                  "T1 long error\nT3 line"
                                                  "ends\nT5 next\n"},
                                        {false, "T1 long T2 error\nT3 lineT4 ends\nT5 next\n"}}) {
    for (std::size_t step : {1, 5, 1000}) {
      StreamDemux demux(false, stamped);
      std::string out;
      for (std::size_t i = 0; i < log.size(); i += step)
        demux.feed(std::string_view(log).substr(i, step), [&](std::string_view part) {
          out += part;
          return true;
        });
      CHECK(out == wanted);
    }
  }
}

// A registry chooses the text of its errors.
TEST_CASE("a pull fails when Docker reports an error of any length") {
  const std::string progress = R"({"status":"Pulling from a/b","id":"1"})"
                               "\r\n";
  const auto error = [](const std::string& text) {
    return R"({"errorDetail":{"message":")" + text + R"("},"error":")" + text + "\"}";
  };
  struct Row {
    std::string report, starts;  // `starts` is the prefix of the expected error, or ""
  };
  for (const Row& row :
       {Row{"", ""}, Row{progress + progress, ""}, Row{progress + error("denied"), "denied"},
        Row{error("denied") + "\r\n" + progress, "denied"},
        Row{progress + error(std::string(100'000, 'a')) + "\r\n", R"({"errorDetail":)"},
        Row{error(std::string(9'000, 'a')), "aaa"}, Row{progress + R"({"err)", R"({"err)"}}) {
    INFO(row.report.substr(0, 200));
    PullReport report;
    for (std::size_t i = 0; i < row.report.size(); i += 1'000)
      report.feed(std::string_view(row.report).substr(i, 1'000));
    const Result<void> pulled = report.result();
    CHECK(pulled.ok() == row.starts.empty());
    if (pulled.ok()) continue;
    CHECK(pulled.error().message.starts_with(row.starts));
    CHECK(pulled.error().message.size() <= 2'000);
  }
}

TEST_CASE("a pull gets more than 15 minutes only for the bytes that have arrived") {
  struct Step {
    std::string status, layer;
    std::int64_t mebibytes, allowed_s, total = 100;
  };
  PullReport report;
  for (const Step& step :
       {Step{"Waiting", "a", 0, 900}, Step{"Downloading", "a", 1, 932}, Step{"Downloading", "a", 2, 964},
        Step{"Downloading", "a", 1, 964}, Step{"Downloading", "b", 1, 996}, Step{"Downloading", "c", -5, 996},
        Step{"Extracting", "d", 9, 996}, Step{"Downloading", "a", 100, 996},
        Step{"Downloading", "a", 1, 1028, 98}}) {
    report.feed(R"({"status":")" + step.status + R"(","id":")" + step.layer +
                R"(","progressDetail":{"current":)" + std::to_string(step.mebibytes << 20) + R"(,"total":)" +
                std::to_string(step.total << 20) + "}}\r\n");
    CHECK_FALSE(report.is_too_slow(step.allowed_s * 1000));
    CHECK(report.is_too_slow((step.allowed_s + 1) * 1000));
  }
}

TEST_CASE("an image reports the settings that Docker copies for each container") {
  const auto body = coxswain::json::parse(
      R"({"Config":{"Labels":{"a":"b"},"ExposedPorts":{"80/tcp":{}},"StopSignal":"015"}})");
  CHECK(coxswain::kubelet::from_docker_image(*body).other_settings ==
        std::vector<std::string>{"015", "", "", "a", "b", "80/tcp"});
}
