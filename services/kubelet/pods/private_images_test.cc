// Which pods may use an image that is on the node already.
#include <atomic>
#include <filesystem>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "libs/common/files/whole_file.h"
#include "services/kubelet/pods/test_node.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

const std::string kPrivateImage = "r.io/private:1", kPublicImage = "r.io/public:1";
const std::string kPassword = "correct-horse";

// Like Docker, this runtime finds an image by any of its names or by a prefix of its id. In its registry,
// kPublicImage is public, and kPrivateImage needs the password.
class RuntimeWithRegistry : public FakeRuntime {
 public:
  using FakeRuntime::FakeRuntime;
  Result<std::optional<ImageInfo>> find_image(const std::string& reference) override {
    const std::lock_guard lock(images_mutex_);
    for (const auto& [id, names] : names_) {
      if (id == reference || names.contains(reference))
        return std::optional(ImageInfo{id, {names.begin(), names.end()}, 1, ""});
    }
    for (const auto& [id, names] : names_) {
      if (id.starts_with(reference) || id.starts_with("sha256:" + reference))
        return std::optional(ImageInfo{id, {names.begin(), names.end()}, 1, ""});
    }
    return std::optional<ImageInfo>();
  }
  Result<std::vector<ImageInfo>> images() override {
    const std::lock_guard lock(images_mutex_);
    std::vector<ImageInfo> out;
    for (const auto& [id, names] : names_) out.push_back({id, {names.begin(), names.end()}, 1, ""});
    return out;
  }
  Result<void> pull(const std::string& reference, const std::optional<Credentials>& credentials,
                    std::stop_token stop) override {
    ++pulls;
    if (reference == kPublicImage) {
      put("sha256:aa", {reference, "r.io/public@" + digest});
      return {};
    }
    if (reference != kPrivateImage || !credentials || credentials->password != kPassword)
      return make_error(ErrorCode::kInternal, "no basic auth credentials");
    put("sha256:bb", {reference, "r.io/private@" + digest});
    if (!hangs) return {};
    hanging = true;
    while (!stop.stop_requested()) std::this_thread::sleep_for(std::chrono::milliseconds(5));
    return make_error(ErrorCode::kCancelled, "cancelled");
  }
  // The names move to the image with this id.
  void put(const std::string& id, const std::vector<std::string>& names) {
    add_image(id);
    const std::lock_guard lock(images_mutex_);
    for (const std::string& name : names) {
      add_image(name);
      for (auto& [other, old] : names_) old.erase(name);
      names_[id].insert(name);
    }
  }

  const std::string digest = "sha256:" + std::string(64, 'd');
  std::atomic<int> pulls{0};
  std::atomic<bool> hangs{false}, hanging{false};  // the image is there, and the pull does not return

 private:
  std::mutex images_mutex_;
  std::map<std::string, std::set<std::string>> names_;  // by image id
};

struct NodeWithRegistry : Node {
  NodeWithRegistry() {
    set_secret("right", kPassword);
    set_secret("copy", kPassword);
    set_secret("wrong", "guess");
    restart();
  }
  ~NodeWithRegistry() { manager.reset(); }
  // Call it only while no kubelet runs.
  void set_secret(const std::string& name, const std::string& password) {
    v1::Secret& secret = cluster.secrets[name];
    secret.metadata.uid = "uid-of-" + name;
    secret.data[".dockercfg"] = R"({"r.io":{"username":"someone","password":")" + password + "\"}}";
  }
  void restart() {
    manager.reset();
    PodManagerOptions options;
    options.workers = 2;
    options.relist_ms = 50;
    options.clock = &clock;
    manager = std::make_unique<PodManager>(docker, cluster, *volumes, options);
    REQUIRE(manager->start().ok());
  }
  std::shared_ptr<v1::Pod> new_pod(const std::string& image, const std::string& secret = "",
                                   const std::string& policy = "IfNotPresent") {
    auto made = pod_from(simple());
    made->metadata.name = made->metadata.uid = "pod-" + std::to_string(++pods);
    made->spec.containers[0].image = image;
    made->spec.containers[0].imagePullPolicy = policy;
    if (!secret.empty()) made->spec.imagePullSecrets.emplace_back().name = secret;
    return made;
  }
  // Returns "Running", or the waiting reason of the pod's container.
  std::string outcome(const std::shared_ptr<v1::Pod>& wanted) {
    manager->set_pod(wanted);
    std::string out;
    eventually([&] {
      for (const auto& c : cluster.status(wanted->metadata.uid).containerStatuses)
        out = c.state.waiting ? c.state.waiting->reason : "Running";
      return !out.empty() && out != "ContainerCreating";
    });
    return out;
  }
  std::string outcome(const std::string& image, const std::string& secret = "",
                      const std::string& policy = "IfNotPresent") {
    return outcome(new_pod(image, secret, policy));
  }
  std::vector<std::filesystem::path> records() const {
    std::vector<std::filesystem::path> out;
    for (const auto& file : std::filesystem::recursive_directory_iterator(root / "image-pulls"))
      if (file.is_regular_file()) out.push_back(file);
    return out;
  }

  RuntimeWithRegistry docker{clock};
  int pods = 0;
};

}  // namespace

TEST_CASE("a pod cannot replace the image of the example with one from Docker Hub") {
  NodeWithRegistry node;
  node.docker.put("sha256:cc", {"coxswain/guestbook:3"});
  for (const char* name : {"coxswain/guestbook:3", "index.docker.io/coxswain/guestbook:3"})
    CHECK(node.outcome(name, "", "Always") == "ErrImagePull");
  CHECK(node.docker.pulls == 0);
  CHECK(node.outcome("coxswain/guestbook:3") == "Running");
}

TEST_CASE("private images: a pod needs the credentials with which an image was pulled") {
  NodeWithRegistry node;
  REQUIRE(node.outcome(kPrivateImage, "right") == "Running");
  if (GENERATE(false, true)) node.restart();
  CHECK(node.outcome(kPrivateImage, "right") == "Running");
  CHECK(node.outcome(kPrivateImage, "copy", "Never") == "Running");
  CHECK(node.docker.pulls == 1);
  CHECK(node.outcome(kPrivateImage) == "ErrImagePull");
  CHECK(node.outcome(kPrivateImage, "wrong") == "ErrImagePull");
  for (const std::string& name :
       {kPrivateImage, "r.io/private@" + node.docker.digest, std::string("sha256:bb")})
    CHECK(node.outcome(name, "", "Never") == "ErrImageNeverPull");

  auto mounting = node.new_pod(kPublicImage);
  const auto volume = pod_from(R"({"volumes":[{"name":"v","image":{"reference":"r.io/private:1",
    "pullPolicy":"Never"}}],"containers":[{"name":"c","volumeMounts":[{"name":"v","mountPath":"/v"}]}]})");
  mounting->spec.volumes = volume->spec.volumes;
  mounting->spec.containers[0].volumeMounts = volume->spec.containers[0].volumeMounts;
  CHECK(node.outcome(mounting) == "ErrImageNeverPull");
}

TEST_CASE("private images: the Secret of a pull may get a new password") {
  NodeWithRegistry node;
  REQUIRE(node.outcome(kPrivateImage, "right") == "Running");
  node.manager.reset();
  node.set_secret("right", "new");
  node.restart();
  CHECK(node.outcome(kPrivateImage, "right", "Never") == "Running");
}

TEST_CASE("private images: all pods may use an image that was pulled without credentials") {
  NodeWithRegistry node;
  CHECK(node.outcome(kPublicImage, "wrong") == "Running");
  CHECK(node.outcome(kPublicImage) == "Running");
  CHECK(node.docker.pulls == 2);
  CHECK(node.outcome(kPublicImage, "right", "Always") == "Running");
  CHECK(node.outcome(kPublicImage, "", "Never") == "Running");
}

TEST_CASE("private images: all pods may use preloaded images") {
  NodeWithRegistry node;
  CHECK(node.outcome(kPrivateImage) == "ErrImagePull");
  node.docker.put("sha256:01", {"built:1"});
  node.docker.put("sha256:02", {kPrivateImage, "r.io/private@" + node.docker.digest});  // `docker pull`
  CHECK(node.outcome("built:1", "", "Always") == "ErrImagePull");
  CHECK(node.outcome(kPrivateImage, "", "Always") == "ErrImagePull");
  for (const char* name : {"built:1", "sha256:01", "r.io/private:1"})
    CHECK(node.outcome(name, "", "Never") == "Running");
}

TEST_CASE("private images: access is denied during a pull and after an interrupted pull") {
  NodeWithRegistry node;
  node.docker.put("sha256:01", {"r.io/private:0", "r.io/private@sha256:" + std::string(64, '0')});
  node.docker.hangs = true;
  node.manager->set_pod(node.new_pod(kPrivateImage, "right"));
  REQUIRE(node.eventually([&] { return node.docker.hanging.load(); }));
  const auto check = [&] {
    CHECK(node.outcome(kPrivateImage, "", "Never") == "ErrImageNeverPull");
    CHECK(node.outcome("sha256:bb", "", "Never") == "ErrImageNeverPull");
    CHECK(node.outcome("r.io/private:0", "", "Never") == "Running");
  };
  check();
  const auto begun = node.records();
  REQUIRE(begun.size() == 1);
  node.restart();
  CHECK(node.records() == begun);  // the records look as if the kubelet had been killed
  check();
  REQUIRE(node.eventually([&] { return !std::filesystem::exists(begun[0]); }, 1'000));
  node.restart();
  check();
  node.docker.hangs = false;
  CHECK(node.outcome(kPrivateImage, "right") == "Running");
}

TEST_CASE("private images: a record contains no credentials, and a damaged record grants no access") {
  NodeWithRegistry node;
  REQUIRE(node.outcome(kPrivateImage, "right") == "Running");
  const auto records = node.records();
  REQUIRE(records.size() == 1);
  const std::string text = read_file(records[0]).value_or("");
  CHECK(text.find_first_not_of("0123456789abcdef\n") == std::string::npos);
  REQUIRE(write_file_atomic(records[0], GENERATE("", "\n\n", "damaged"), 0600).ok());
  CHECK(node.outcome(kPrivateImage, "", "Never") == "ErrImageNeverPull");
  CHECK(node.outcome(kPrivateImage, "right") == "Running");
  CHECK(node.docker.pulls == 2);
}

TEST_CASE("private images: the image of a container that had to wait is checked again") {
  NodeWithRegistry node;
  node.docker.put("sha256:01", {kPrivateImage});
  auto waiting = node.new_pod(kPrivateImage, "", "Never");
  const std::string uid = waiting->metadata.uid;
  waiting->spec.containers[0].envFrom =
      pod_from(R"({"containers":[{"envFrom":[{"configMapRef":{"name":"m"}}]}]})")->spec.containers[0].envFrom;
  REQUIRE(node.outcome(waiting) == "CreateContainerConfigError");
  const bool rebuilt = GENERATE(true, false);
  if (rebuilt)
    node.docker.put("sha256:02", {kPrivateImage});
  else
    REQUIRE(node.outcome(kPrivateImage, "right", "Always") == "Running");
  node.cluster.put_config_map("m", {});
  node.manager->references_changed("default");
  v1::ContainerStatus status;
  REQUIRE(node.eventually([&] {
    status = node.cluster.status(uid).containerStatuses.at(0);
    return status.state.running ||
           (status.state.waiting && status.state.waiting->reason == "ErrImageNeverPull");
  }));
  REQUIRE(static_cast<bool>(status.state.running) == rebuilt);
  const std::string id = status.containerID.substr(status.containerID.rfind('/') + 1);
  if (rebuilt) CHECK(node.docker.spec_of(id).image == "sha256:02");
}

TEST_CASE("private images: an interrupted pull does not restrict images that were already present") {
  NodeWithRegistry node;
  const std::string pinned = "r.io/private@sha256:" + std::string(64, '0');
  node.docker.put("sha256:01", {pinned});
  node.docker.hangs = true;
  node.manager->set_pod(node.new_pod(kPrivateImage, "right"));
  REQUIRE(node.eventually([&] { return node.docker.hanging.load(); }));
  CHECK(node.outcome(pinned, "", "Never") == "Running");
  const auto begun = node.records();
  REQUIRE(begun.size() == 1);
  node.restart();
  REQUIRE(node.eventually([&] { return !std::filesystem::exists(begun[0]); }, 1'000));
  CHECK(node.outcome(pinned, "", "Never") == "Running");
}

TEST_CASE("private images: a pod cannot name an image by a prefix of its id") {
  NodeWithRegistry node;
  node.docker.put("sha256:abcd", {"built:1"});
  node.docker.put("sha256:cafe01", {"cafe"});
  for (const char* name : {"sha256:ab", "ab"}) CHECK(node.outcome(name, "", "Never") == "ErrImageNeverPull");
  for (const char* name : {"sha256:abcd", "cafe"}) CHECK(node.outcome(name, "", "Never") == "Running");
}

TEST_CASE("private images: events do not reveal whether a restricted image is present") {
  NodeWithRegistry node;
  node.manager.reset();
  node.cluster.secrets["large"].data[".dockercfg"] = std::string(3 << 20, ' ');
  node.restart();
  REQUIRE(node.outcome(kPrivateImage, "right") == "Running");
  const auto pod = node.new_pod(kPrivateImage, "large", "Never");
  pod->spec.imagePullSecrets.emplace_back().name = "wrong";
  CHECK(node.outcome(pod) == "ErrImageNeverPull");
  CHECK(node.cluster.all_events().find("FailedToRetrieveImagePullSecret") == std::string::npos);
}

TEST_CASE("private images: a name stays restricted when its image gets a public name in another repository") {
  NodeWithRegistry node;
  REQUIRE(node.outcome(kPrivateImage, "right") == "Running");
  node.docker.put("sha256:bb", {"other:1"});
  CHECK(node.outcome("other:1", "", "Never") == "Running");
  CHECK(node.outcome(kPrivateImage, "", "Never") == "ErrImageNeverPull");
}
