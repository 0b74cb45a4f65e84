#include "services/kubelet/pods/test_node.h"

namespace coxswain::kubelet {

Result<void> WatchedRuntime::stop(const std::string& id) {
  if (before_signal) before_signal();
  return FakeRuntime::stop(id);
}

Result<void> WatchedRuntime::kill(const std::string& id) {
  if (before_signal) before_signal();
  return FakeRuntime::kill(id);
}

Result<void> WatchedRuntime::check_container(const ContainerSpec&, const ImageInfo&) const {
  ++checks;
  std::this_thread::sleep_for(check_takes);
  if (refuses_containers) return make_error(ErrorCode::kInvalidArgument, "the container is refused");
  return {};
}

Result<void> WatchedRuntime::start(const std::string& id) {
  if (before_start) before_start(name(id));
  if (refuses_starts) return make_error(ErrorCode::kInvalidArgument, "the start is refused");
  return FakeRuntime::start(id);
}

Result<void> WatchedRuntime::remove(const std::string& id) {
  if (before_remove) before_remove(name(id));
  return FakeRuntime::remove(id);
}

Result<std::vector<ObservedContainer>> WatchedRuntime::list() {
  std::this_thread::sleep_for(list_takes);
  return FakeRuntime::list();
}

Result<void> WatchedRuntime::pull(const std::string& reference, const std::optional<Credentials>& credentials,
                                  std::stop_token stop) {
  if (before_pull) before_pull(stop);
  return FakeRuntime::pull(reference, credentials);
}

std::string WatchedRuntime::name(const std::string& id) {
  const auto seen = FakeRuntime::inspect(id);
  return seen.ok() ? seen->name : "";
}

Node::Node() {
  static int serial = 0;
  root = std::filesystem::temp_directory_path() /
         ("coxswain-pods-" + std::to_string(::getpid()) + "-" + std::to_string(serial++));
  std::filesystem::create_directories(root);
  volumes = std::make_unique<VolumeManager>(root.string());
  runtime.add_image("app:1");
}

Node::~Node() {
  manager.reset();
  std::filesystem::remove_all(root);
}

void Node::boot() {
  PodManagerOptions options;
  options.node_name = "test";
  options.host_ip = "127.0.0.1";
  options.workers = 2;
  options.relist_ms = 50;
  options.clock = &clock;
  options.most_remains_bytes = most_remains_bytes;
  options.prepare = prepare;
  options.limit = limit;
  options.seccomp_dir = (root / "seccomp").string();
  manager = std::make_unique<PodManager>(runtime, cluster, *volumes, options);
  if (has_network) manager->set_network_ready(true, "");
  if (pod) {
    auto known = std::make_shared<v1::Pod>(*pod);
    known->status = cluster.status("uid-1");
    manager->set_pod(known);
  }
  REQUIRE(manager->start().ok());
}

void Node::run(std::shared_ptr<v1::Pod> wanted) {
  pod = std::move(wanted);
  if (manager) {
    manager->set_pod(pod);
  } else {
    boot();
  }
}

void Node::remove_pod(std::int64_t grace_s) {
  auto going = std::make_shared<v1::Pod>(*pod);
  going->metadata.deletionTimestamp = api::Time{clock.unix_ms()};
  going->metadata.deletionGracePeriodSeconds = grace_s;
  run(going);
}

bool Node::eventually(const std::function<bool()>& done, std::int64_t step_ms) {
  for (int i = 0; i < 10'000; ++i) {
    if (done()) return true;
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
    if (step_ms > 0) clock.advance_ms(step_ms);
  }
  UNSCOPED_INFO(cluster.all_events() << json::write(to_json(cluster.status("uid-1"))));
  return false;
}

bool Node::ready() {
  for (const auto& c : cluster.status("uid-1").conditions) {
    if (c.type == "Ready") return c.status == "True";
  }
  return false;
}

v1::ContainerStatus Node::status(std::size_t i) {
  const auto s = cluster.status("uid-1");
  return i < s.containerStatuses.size() ? s.containerStatuses[i] : v1::ContainerStatus();
}

std::string Node::waiting() {
  const auto s = status();
  return s.state.waiting ? s.state.waiting->reason : "";
}

std::size_t Node::running(const std::string& name) {
  std::size_t n = 0;
  auto all = runtime.list();
  if (!all.ok()) all = runtime.list();  // an injected failure may hit this call
  if (!all.ok()) return 99;
  for (const auto& c : *all) n += c.name == name && !c.sandbox && c.state == RunState::kRunning;
  return n;
}

std::string container(const std::string& name, const std::string& rest) {
  return R"({"name":")" + name + "\"," + rest + "}";
}

std::shared_ptr<v1::Pod> pod_from(const std::string& spec) {
  auto parsed =
      json::parse(R"({"metadata":{"name":"web","namespace":"default","uid":"uid-1"},"spec":)" + spec + "}");
  REQUIRE(parsed.ok());
  auto pod = std::make_shared<v1::Pod>();
  from_json(*parsed, *pod);
  if (pod->spec.restartPolicy.empty()) pod->spec.restartPolicy = "Always";
  pod->spec.hostNetwork = true;  // no bridge in a unit test
  return pod;
}

void Node::settle() { std::this_thread::sleep_for(std::chrono::milliseconds(150)); }

std::string simple() { return R"({"containers":[)" + container("c", kServe) + "]}"; }

std::string full() {
  return R"({"initContainers":[)" + container("one", R"("image":"app:1","command":["true"])") + "," +
         container("side", kServe + std::string(R"(,"restartPolicy":"Always")")) + "," +
         container("two", R"("image":"app:1","command":["true"])") + R"(],"containers":[)" +
         container("a", kServe) + "," + container("b", kServe) + "]}";
}

}  // namespace coxswain::kubelet
