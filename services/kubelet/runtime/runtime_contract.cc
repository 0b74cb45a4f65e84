#include "services/kubelet/runtime/runtime_contract.h"

#include <catch2/catch.hpp>

#include <chrono>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace coxswain::kubelet {
namespace {

// Sends its whole input at once, and collects the output.
class RecordingClient : public ProcessStreams {
 public:
  explicit RecordingClient(std::string input)
      : wanted_{.input = !input.empty(), .output = true}, input_(std::move(input)) {}
  const Wanted& wanted() const override { return wanted_; }
  int fd() const override { return -1; }
  Input take() override { return {.bytes = std::exchange(input_, ""), .ended = true}; }
  bool gone() const override { return false; }
  bool give(Output, std::string_view bytes) override {
    output += bytes;
    return true;
  }
  std::string output;

 private:
  const Wanted wanted_;
  std::string input_;
};

class RuntimeContract {
 public:
  RuntimeContract(Runtime& runtime, std::string image) : runtime_(runtime), image_(std::move(image)) {}

  void check_all() {
    life_of_a_sandbox();
    const auto id = runtime_.run_sandbox(sandbox("1"));
    if (!id.ok()) FAIL(id.error().message);
    sandbox_id_ = *id;
    absent_things();
    life_of_a_container();
    exit_codes_and_signals();
    a_program_that_is_missing();
    runtime_handlers();
    a_target();
    containers_outlive_their_sandbox();
    logs();
    exec();
    streams();
    events();
    images();
    CHECK(runtime_.remove_sandbox(sandbox_id_).ok());
    CHECK(runtime_.list()->empty());
  }

 private:
  SandboxSpec sandbox(const std::string& pod, int attempt = 0) {
    SandboxSpec out;
    out.pod_uid = "uid-" + pod;
    out.pod_name = pod;
    out.pod_namespace = "ns";
    out.attempt = attempt;
    out.hostname = pod;
    return out;
  }
  ContainerSpec spec(const std::string& name, std::vector<std::string> command) {
    ContainerSpec out;
    static_cast<ContainerRecord&>(out) = sandbox("1", 3);
    out.name = name;
    out.backoff_ms = 20'000;
    out.round = 2;
    out.sandbox_id = sandbox_id_;
    out.spec_hash = "abc";
    out.image_digest = "r.io/a@sha256:12";
    out.termination_message_path = "/x/message";
    out.image = image_;
    out.command = std::move(command);
    return out;
  }
  std::string run(const std::string& name, const std::string& script) {
    return run(spec(name, {"sh", "-c", script}));
  }
  std::string run(const ContainerSpec& wanted) {
    auto id = runtime_.create(wanted);
    if (!id.ok()) FAIL(id.error().message);
    const auto started = runtime_.start(*id);
    if (!started.ok()) FAIL(started.error().message);
    return *id;
  }
  ObservedContainer ended(const std::string& id) {
    for (int i = 0; i < 1000; ++i) {
      auto seen = runtime_.inspect(id);
      REQUIRE(seen.ok());
      if (seen->state == RunState::kExited) return *seen;
      std::this_thread::sleep_for(std::chrono::milliseconds(20));
    }
    FAIL("the container did not end");
    return {};
  }
  std::string read_logs(const std::string& id, const LogOptions& options) {
    std::string text;
    const auto read = runtime_.logs(id, options,
                                    [&](std::string_view bytes) {
                                      text += bytes;
                                      return true;
                                    },
                                    {});
    CHECK(read.ok());
    return text;
  }

  void absent_things() {
    CHECK(runtime_.inspect("missing").error().code == ErrorCode::kNotFound);
    CHECK(runtime_.start("missing").error().code == ErrorCode::kNotFound);
    CHECK(runtime_.exec("missing", {"true"}, 1000).error().code == ErrorCode::kNotFound);
    CHECK(runtime_.stop("missing").ok());
    CHECK(runtime_.kill("missing").ok());
    CHECK(runtime_.remove("missing").ok());
    CHECK(runtime_.stop_sandbox("missing").ok());
    CHECK(runtime_.remove_sandbox("missing").ok());
    CHECK(runtime_.resize("missing", {.cpu_shares = 2}).error().code == ErrorCode::kNotFound);
    CHECK(runtime_.mount_image("coxswain-test/absent:1", "/missing").error().code == ErrorCode::kNotFound);
    ContainerSpec missing = spec("no-image", {"true"});
    missing.image = "coxswain-test/absent:1";
    CHECK(runtime_.create(missing).error().code == ErrorCode::kNotFound);
  }

  void life_of_a_sandbox() {
    CHECK(runtime_.prepare_sandboxes().ok());
    SandboxSpec wanted = sandbox("alone", 2);
    wanted.own_rules = true;
    const auto id = runtime_.run_sandbox(wanted);
    if (!id.ok()) FAIL(id.error().message);
    CHECK(*runtime_.run_sandbox(wanted) == *id);  // pod and attempt are the identity
    const auto running = runtime_.inspect(*id);
    REQUIRE(running.ok());
    CHECK(running->sandbox);
    CHECK(running->runtime == runtime_.info()->name);
    CHECK(running->state == RunState::kRunning);
    CHECK(running->name.empty());
    CHECK(running->pod_uid == "uid-alone");
    CHECK(running->pod_name == "alone");
    CHECK(running->pod_namespace == "ns");
    CHECK(running->attempt == 2);
    CHECK(running->own_rules);
    CHECK_FALSE(running->ip.empty());
    REQUIRE(runtime_.list()->size() == 1);
    CHECK(runtime_.list()->front().sandbox);
    CHECK(runtime_.stop_sandbox(*id).ok());
    ended(*id);
    CHECK(runtime_.stop_sandbox(*id).ok());
    CHECK(runtime_.remove_sandbox(*id).ok());
    CHECK(runtime_.remove_sandbox(*id).ok());

    SandboxSpec open = sandbox("open");
    open.hostname.clear();
    open.namespaces = {true, true, Namespaces::Processes::kNode};
    const auto on_node = runtime_.run_sandbox(open);
    REQUIRE(on_node.ok());
    CHECK(runtime_.inspect(*on_node)->ip.empty());
    CHECK(runtime_.remove_sandbox(*on_node).ok());  // stops it first
    CHECK(runtime_.list()->empty());
  }

  void life_of_a_container() {
    const ContainerSpec wanted = spec("life", {"sleep", "1000"});
    const auto id = runtime_.create(wanted);
    REQUIRE(id.ok());
    CHECK(*runtime_.create(wanted) == *id);  // the name is the identity
    const auto made = runtime_.inspect(*id);
    REQUIRE(made.ok());
    CHECK(made->state == RunState::kCreated);
    CHECK(made->created_ms > 0);
    CHECK(made->started_ms == 0);
    CHECK(made->pod_uid == "uid-1");
    CHECK(made->pod_name == "1");
    CHECK(made->pod_namespace == "ns");
    CHECK(made->name == "life");
    CHECK(made->attempt == 3);
    CHECK(made->backoff_ms == 20'000);
    CHECK(made->round == 2);
    CHECK(made->spec_hash == "abc");
    CHECK(made->sandbox_id == sandbox_id_);
    CHECK(made->image_digest == wanted.image_digest);
    CHECK_FALSE(made->image_id.empty());
    CHECK(made->termination_message_path == wanted.termination_message_path);
    CHECK_FALSE(made->sandbox);
    CHECK(runtime_.start(*id).ok());
    CHECK(runtime_.start(*id).ok());
    const auto running = runtime_.inspect(*id);
    CHECK(running->state == RunState::kRunning);
    CHECK(running->started_ms >= running->created_ms);
    const auto all = runtime_.list();
    REQUIRE(all.ok());
    REQUIRE(all->size() == 2);
    const ObservedContainer& listed = all->front().sandbox ? all->back() : all->front();
    CHECK(listed.id == *id);
    CHECK(listed.attempt == 3);
    CHECK(listed.state == RunState::kRunning);
    CHECK(runtime_.remove(*id).ok());  // kills first
    CHECK(runtime_.remove(*id).ok());
    CHECK(runtime_.inspect(*id).error().code == ErrorCode::kNotFound);
    CHECK(runtime_.list()->size() == 1);
  }

  void exit_codes_and_signals() {
    const std::string three = run("three", "exit 3");
    const auto seen = ended(three);
    CHECK(seen.exit_code == 3);
    CHECK(seen.finished_ms >= seen.started_ms);
    CHECK(runtime_.kill(three).ok());  // the container has already exited
    CHECK(runtime_.stop(three).ok());
    for (const char* own : {"", "SIGUSR1"}) {
      INFO("stop signal " << own);
      const std::string trap = *own ? "USR1" : "TERM";
      ContainerSpec wanted =
          spec("polite" + trap,
               {"sh", "-c", "trap 'exit 0' " + trap + "; echo up; while true; do sleep 0.1; done"});
      wanted.stop_signal = own;
      const std::string polite = run(wanted);
      for (int i = 0; i < 5000 && read_logs(polite, {}).empty(); ++i) {
        std::this_thread::sleep_for(std::chrono::milliseconds(10));  // waits until the trap is set
      }
      CHECK(runtime_.stop(polite).ok());
      CHECK(ended(polite).exit_code == 0);
      CHECK(runtime_.remove(polite).ok());
    }
    const std::string stubborn = run("stubborn", "sleep 1000");
    CHECK(runtime_.kill(stubborn).ok());
    CHECK(ended(stubborn).exit_code == 137);
    for (const auto& id : {three, stubborn}) CHECK(runtime_.remove(id).ok());
  }

  void a_program_that_is_missing() {
    const auto id = runtime_.create(spec("missing", {"no-such-program"}));
    REQUIRE(id.ok());
    const auto started = runtime_.start(*id);
    REQUIRE_FALSE(started.ok());
    CHECK(started.error().message.contains("executable file not found"));
    const auto seen = runtime_.inspect(*id);
    REQUIRE(seen.ok());
    CHECK(seen->state == RunState::kExited);  // a "created" container would be started again and again
    CHECK((seen->exit_code == 127 || seen->exit_code == 128));  // Docker: 127; containerd: 128
    CHECK_FALSE(seen->error.empty());
    CHECK(runtime_.remove(*id).ok());
  }

  void runtime_handlers() {
    const auto known = runtime_.handlers();
    REQUIRE(known.ok());
    CHECK_FALSE(known->empty());
    for (const std::string& handler : *known) {
      INFO(handler);
      SandboxSpec other = sandbox("other");
      other.runtime_handler = handler;
      const auto outer = runtime_.run_sandbox(other);
      REQUIRE(outer.ok());
      CHECK(runtime_.inspect(*outer)->runtime_handler == handler);
      ContainerSpec wanted = spec("other", {"true"});
      wanted.sandbox_id = *outer;
      wanted.runtime_handler = handler;
      const auto id = runtime_.create(wanted);
      REQUIRE(id.ok());
      CHECK(runtime_.inspect(*id)->runtime_handler == handler);
      CHECK(runtime_.remove(*id).ok());
      CHECK(runtime_.remove_sandbox(*outer).ok());
    }
    ContainerSpec unknown = spec("unknown", {"true"});
    unknown.runtime_handler = "no-such-handler";
    CHECK(runtime_.create(unknown).error().code == ErrorCode::kInvalidArgument);
  }

  void a_target() {
    const std::string target = run("target", "sleep 1000");
    ContainerSpec wanted = spec("debugger", {"sh", "-c", "exit 3"});
    wanted.namespaces.processes = Namespaces::Processes::kTarget;
    wanted.namespaces.target_id = target;
    const std::string debugger = run(wanted);
    CHECK(ended(debugger).exit_code == 3);
    CHECK(runtime_.inspect(target)->state == RunState::kRunning);
    for (const auto& id : {debugger, target}) CHECK(runtime_.remove(id).ok());
  }

  // Otherwise a container that must run only once would run again in the next sandbox of its pod.
  void containers_outlive_their_sandbox() {
    const auto first = runtime_.run_sandbox(sandbox("twice"));
    REQUIRE(first.ok());
    ContainerSpec wanted = spec("once", {"sh", "-c", "exit 3"});
    wanted.pod_uid = "uid-twice";
    wanted.sandbox_id = *first;
    const std::string id = run(wanted);
    ended(id);
    CHECK(runtime_.remove_sandbox(*first).ok());
    CHECK(runtime_.inspect(*first).error().code == ErrorCode::kNotFound);
    CHECK(runtime_.list()->size() == 2);
    const auto second = runtime_.run_sandbox(sandbox("twice"));
    if (!second.ok()) FAIL(second.error().message);
    CHECK(ended(id).exit_code == 3);
    CHECK(runtime_.remove(id).ok());
    CHECK(runtime_.remove_sandbox(*second).ok());
  }

  void logs() {
    const std::string id = run("logs", "echo one; echo two; echo three; exit 0");
    ended(id);
    CHECK(read_logs(id, {}) == "one\ntwo\nthree\n");
    CHECK(read_logs(id, {.tail = 2}) == "two\nthree\n");
    CHECK(read_logs(id, {.tail = 0}).empty());
    CHECK(read_logs(id, {.follow = true}) == "one\ntwo\nthree\n");  // returns: the container has ended
    CHECK(runtime_.remove(id).ok());
    const std::string open = run("open", "echo first; sleep 1000");
    std::jthread killer([&] {
      std::this_thread::sleep_for(std::chrono::milliseconds(300));
      (void)runtime_.kill(open);
    });
    CHECK(read_logs(open, {.follow = true}) == "first\n");
    CHECK(runtime_.remove(open).ok());
  }

  void exec() {
    const std::string id = run("exec", "sleep 1000");
    const auto good = runtime_.exec(id, {"sh", "-c", "echo hello; exit 0"}, 10'000);
    REQUIRE(good.ok());
    CHECK(good->exit_code == 0);
    CHECK(good->output == "hello\n");
    CHECK(runtime_.exec(id, {"sh", "-c", "exit 5"}, 10'000)->exit_code == 5);
    CHECK(runtime_.exec(id, {"sleep", "1000"}, 300).error().code == ErrorCode::kDeadlineExceeded);
    CHECK(runtime_.kill(id).ok());
    ended(id);
    CHECK(runtime_.exec(id, {"true"}, 1000).error().code == ErrorCode::kConflict);
    CHECK(runtime_.remove(id).ok());
  }

  void streams() {
    const std::string id = run("streams", "sleep 1000");
    RecordingClient reader(""), writer("some input\n");
    CHECK(runtime_.exec(id, {"sh", "-c", "echo hello; exit 5"}, reader).value_or(-1) == 5);
    CHECK(reader.output == "hello\n");
    CHECK(runtime_.exec(id, {"cat"}, writer).value_or(-1) == 0);
    CHECK(writer.output == "some input\n");
    CHECK(runtime_.remove(id).ok());
  }

  void events() {
    std::mutex mutex;
    using Change = RuntimeEvent::Change;
    std::set<Change> seen;
    const auto saw = [&](Change change) {
      const std::lock_guard lock(mutex);
      return seen.count(change) > 0;
    };
    {
      std::jthread watcher([&](std::stop_token stop) {
        (void)runtime_.watch(
            [&](const RuntimeEvent& event) {
              const std::lock_guard lock(mutex);
              if (event.pod_uid == "uid-1" && !event.id.empty()) seen.insert(event.change);
            },
            stop);
      });
      // The stream does not signal its start, so the test repeats the actions until it sees their events.
      for (int i = 0; i < 50 && !(saw(Change::kStarted) && saw(Change::kEnded) && saw(Change::kRemoved));
           ++i) {
        const std::string id = run("events", "sleep 1000");
        CHECK(runtime_.remove(id).ok());
        for (int k = 0; k < 50 && !saw(Change::kRemoved); ++k)
          std::this_thread::sleep_for(std::chrono::milliseconds(10));
      }
    }  // stopping the watcher ends watch()
    CHECK(saw(Change::kStarted));
    CHECK(saw(Change::kEnded));
    CHECK(saw(Change::kRemoved));
  }

  void images() {
    CHECK(runtime_.find_image(image_)->has_value());
    CHECK_FALSE(runtime_.find_image("coxswain-test/absent:1")->has_value());
    for (const auto& credentials :
         {std::optional<Credentials>(), {Credentials{"127.0.0.1:1", "me", "secret"}}}) {
      const auto pulled = runtime_.pull("127.0.0.1:1/coxswain-test/absent:1", credentials);
      REQUIRE_FALSE(pulled.ok());
      CHECK_FALSE(pulled.error().message.empty());
    }
    CHECK_FALSE(runtime_.images()->empty());
    CHECK(runtime_.image_folder().ok());
  }

  Runtime& runtime_;
  const std::string image_;
  std::string sandbox_id_;  // the sandbox of the test's containers
};

}  // namespace

void check_runtime_contract(Runtime& runtime, const std::string& image) {
  RuntimeContract(runtime, image).check_all();
}

}  // namespace coxswain::kubelet
