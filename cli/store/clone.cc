// coxctl cluster clone: a disposable control plane with the objects of a cluster (decision 0098).
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <filesystem>

#include "cli/command.h"
#include "cli/store/clone_plan.h"
#include "cli/store/enclosure.h"
#include "cli/store/store.h"
#include "cli/streams/failure.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/remove_tree.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/json/members.h"
#include "libs/store/backup/restore.h"

namespace coxswain::cli {
namespace {

struct CloneOptions {
  StoreOptions source;
  std::int64_t port = 0;
  bool simulates_pods = true;
};

// The files in the folder of a clone.
constexpr const char *kRangeFile = "/service-range", *kCloneConfig = "/clone.conf";

// Passes the entries of a snapshot that belong in a clone on to its new store.
class CloneWriter {
 public:
  CloneWriter(store::Restore& restore, std::string home) : restore_(restore), home_(std::move(home)) {}

  Result<void> feed(std::string_view bytes) { return decoder_.feed(bytes); }

  Result<void> finish() {
    COX_RETURN_IF_ERROR(decoder_.finish());
    COX_RETURN_IF_ERROR(restore_.feed(encoder_.end()));
    COX_RETURN_IF_ERROR(restore_.finish());
    say("Copied " + std::to_string(objects_[InClone::kCopied]) + " objects. Left out " +
        std::to_string(objects_[InClone::kSealed]) + " Secrets and other encrypted objects, and " +
        std::to_string(objects_[InClone::kUnreachable]) + " webhook configurations and APIServices.\n");
    return {};
  }

 private:
  Result<void> take(const store::EntryPtr& entry) {
    const InClone fate = fate_in_clone(*entry);
    if (entry->key.starts_with("/registry/")) ++objects_[fate];
    if (fate != InClone::kCopied) return {};
    if (entry->key == "/registry/networking.k8s.io/servicecidrs/kubernetes") {
      const json::Value object = json::parse(entry->value).value_or(json::Value());
      const json::Array& ranges = json::list_at_path(object, {"spec", "cidrs"});
      if (!ranges.empty() && ranges[0].is_string())
        COX_RETURN_IF_ERROR(
            write_file_atomic(home_ + kRangeFile, ranges[0].as_string(), 0600, Durability::kRemade));
    }
    return restore_.feed(encoder_.entries({entry}));
  }

  store::Restore& restore_;
  const std::string home_;
  std::map<InClone, std::size_t> objects_;
  store::SnapshotEncoder encoder_;
  store::SnapshotDecoder decoder_{
      {[this](const store::SnapshotHeader& header) { return restore_.feed(encoder_.begin(header)); },
       [this](const store::EntryPtr& entry) { return take(entry); }}};
};

int write_clone_store(const GlobalOptions& global, const StoreOptions& source, const std::string& home) {
  store::RestoreOptions place;
  place.dir = home + "/store";
  const auto restore = store::Restore::open(place);
  if (!restore.ok()) return fail(restore.error());
  CloneWriter writer(**restore, home);
  const TakeBytes take = [&writer](std::string_view bytes) { return writer.feed(bytes); };
  if (source.file.empty()) {
    const Result<Session> session = connect(global);
    if (!session.ok()) return fail(session.error());
    if (const int code = download_snapshot(*session, source, take); code != 0) return code;
  } else if (const Result<void> read = read_pieces(source.file, take); !read.ok()) {
    return fail(read.error());
  }
  const Result<void> finished = writer.finish();
  return finished.ok() ? 0 : fail(finished.error());
}

// The signals that end a clone. They are blocked, so that its folder is always removed.
class StopSignals {
 public:
  StopSignals() {
    ::sigemptyset(&signals_);
    for (const int number : {SIGINT, SIGTERM}) ::sigaddset(&signals_, number);
    if (std::signal(SIGHUP, SIG_IGN) != SIG_IGN) {  // nohup has not started this process
      std::signal(SIGHUP, SIG_DFL);
      ::sigaddset(&signals_, SIGHUP);
    }
    ::pthread_sigmask(SIG_BLOCK, &signals_, nullptr);
    std::signal(SIGPIPE, SIG_IGN);
  }
  void unblock() const { ::pthread_sigmask(SIG_UNBLOCK, &signals_, nullptr); }
  bool arrive_within(long ms) const {
    const timespec limit{0, ms * 1'000'000};
    return ::sigtimedwait(&signals_, nullptr, &limit) > 0;
  }

 private:
  sigset_t signals_;
};

// Only a child talks to the original. So this process never has a connection to it, and keeps the single
// thread that Enclosure needs.
int copy_in_child(const GlobalOptions& global, const StoreOptions& source, const std::string& home,
                  const StopSignals& signals) {
  const pid_t child = ::fork();
  if (child < 0) return fail(streams::system_error("start a process"));
  if (child == 0) {
    signals.unblock();
    const int code = write_clone_store(global, source, home);
    std::fflush(stdout);
    ::_exit(code);
  }
  int status = 0;
  bool is_stopped = false;
  while (::waitpid(child, &status, WNOHANG) == 0) {
    if (!signals.arrive_within(20)) continue;
    is_stopped = true;
    ::kill(child, SIGKILL);
  }
  return status == 0 && !is_stopped ? 0 : 1;
}

// Does the part of the kubelets that rollouts and drains wait for. After a failure, a new watch repeats it.
void simulate_pods(client::ApiClient& watcher, client::ApiClient& writer, const std::stop_token& stop) {
  const auto on_line = [&writer](std::string_view line) {
    const json::Value change = json::parse(line).value_or(json::Value());
    const json::Value* pod = json::object_at(change, "object");
    const json::Value* metadata = pod == nullptr ? nullptr : json::object_at(*pod, "metadata");
    if (metadata == nullptr || change.get_string("type") == "DELETED") return true;
    const std::string path =
        "/api/v1/namespaces/" + metadata->get_string("namespace") + "/pods/" + metadata->get_string("name");
    const json::Value same_pod = json::Value::object({{"uid", metadata->get_string("uid")}});
    api::ApiResult<json::Value> done = json::Value();
    if (metadata->get_int("deletionGracePeriodSeconds") > 0) {
      done = writer.raw(
          "DELETE", path,
          json::write(json::Value::object({{"gracePeriodSeconds", 0}, {"preconditions", same_pod}})));
    } else if (const json::Value status = simulated_status(*pod, format_rfc3339(system_clock().unix_ms()));
               !status.is_null()) {
      done = writer.raw("PATCH", path + "/status",
                        json::write(json::Value::object({{"metadata", same_pod}, {"status", status}})),
                        "application/merge-patch+json");
    }
    return done.ok() || (done.error().code < 500 && done.error().code != 429);
  };
  do {
    (void)watcher.stream_lines("/api/v1/pods?watch=true&fieldSelector=spec.nodeName!%3D", {}, 0, on_line,
                               stop);
  } while (sleep_for_ms(1'000, stop));
}

// Returns when the user stops the clone.
Result<void> serve_clone(const CloneOptions& options, const std::string& programs, const std::string& home,
                         streams::Listening listening, const StopSignals& signals) {
  const std::string port = std::to_string(listening.port);
  COX_ASSIGN_OR_RETURN(const std::unique_ptr<Enclosure> enclosure, Enclosure::enter(std::move(listening)));
  const auto start = [&](const std::string& name, std::vector<std::string> words) {
    words.insert(words.begin(), {programs + "/" + name, "--log-level=warning"});
    return enclosure->start(words, home + "/" + name + ".log");
  };
  std::vector<std::string> flags = {"--data-dir=" + home, "--bind-address=127.0.0.1", "--secure-port=" + port,
                                    "--port-file=" + home + "/port", "--history-max-mib=128"};
  if (const Result<std::string> range = read_file(home + kRangeFile); range.ok())
    flags.push_back("--service-cluster-ip-range=" + *range);
  COX_RETURN_IF_ERROR(start("api-server", flags));
  while (::access((home + "/port").c_str(), F_OK) != 0) {
    if (signals.arrive_within(20)) return {};
    COX_RETURN_IF_ERROR(enclosure->check_daemons());
  }
  for (const std::string name : {"scheduler", "controller-manager"}) {
    flags = {"--kubeconfig=" + home + "/kubeconfig/" + name + ".conf", "--no-leader-elect",
             "--healthz-bind-address", ""};
    // No node sends heartbeats to a clone, so all pods would be evicted after the usual time.
    if (name == "controller-manager") flags.emplace_back("--node-monitor-grace-period=8760h");
    COX_RETURN_IF_ERROR(start(name, flags));
  }
  COX_ASSIGN_OR_RETURN(kubeconfig::Config config, kubeconfig::load(home + "/kubeconfig/admin.conf"));
  config.context = "clone";
  config.user = "clone-admin";
  COX_RETURN_IF_ERROR(kubeconfig::save(home + kCloneConfig, config, "clone"));
  COX_ASSIGN_OR_RETURN(const auto watcher, connect_to(config, config.server, 30'000, 5'000));
  COX_ASSIGN_OR_RETURN(const auto writer, connect_to(config, config.server, 30'000, 5'000));
  const std::jthread kubelets([&](const std::stop_token& stop) {
    if (options.simulates_pods) simulate_pods(*watcher, *writer, stop);
  });
  say(std::string("The clone is running, without a network and without containers") +
      (options.simulates_pods ? "; new pods are only marked as running" : "") +
      ". Ctrl-C stops and deletes it.\nTo use it in another shell:\n\n  export KUBECONFIG=" + home +
      kCloneConfig + "\n");
  std::fflush(stdout);
  while (!signals.arrive_within(500)) COX_RETURN_IF_ERROR(enclosure->check_daemons());
  return {};
}

Result<int> run_clone(const GlobalOptions& global, const CloneOptions& options) {
  if (!options.source.file.empty() && !options.source.at.empty())
    return streams::refusal("a snapshot has only one time: leave out --at or --from");
  if (options.port < 0 || options.port > 65535 || (options.port != 0 && options.port < 1024))
    return streams::refusal("--port must be a number from 1024 to 65535");
  std::error_code ignored;
  const std::string programs = std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path();
  for (const char* name : {"/api-server", "/controller-manager", "/scheduler"}) {
    if (::access((programs + name).c_str(), X_OK) != 0)
      return streams::refusal("a clone needs " + programs + name +
                              ": install the package coxswain-control-plane");
  }
  COX_ASSIGN_OR_RETURN(streams::Listening listening,
                       streams::listen_on_port("127.0.0.1", static_cast<std::uint16_t>(options.port)));
  const StopSignals signals;
  std::string home = std::filesystem::temp_directory_path(ignored) / "coxswain-clone-XXXXXX";
  if (::mkdtemp(home.data()) == nullptr) return streams::system_error("create a folder in $TMPDIR");
  int code = copy_in_child(global, options.source, home, signals);
  if (code == 0) {
    const Result<void> served = serve_clone(options, programs, home, std::move(listening), signals);
    if (!served.ok()) code = fail(served.error());
  }
  COX_RETURN_IF_ERROR(remove_tree(home));
  return code;
}

}  // namespace

Command cluster_clone_command() {
  auto o = std::make_shared<CloneOptions>();
  return {
      .name = "clone",
      .summary = "Run a disposable copy of the cluster on this machine, for a rehearsal",
      .examples =
          "Examples:\n  coxctl cluster clone\n  coxctl cluster clone --at 2h\n"
          "  coxctl cluster clone --from cluster.snap\n\n"
          "The copy has an api-server, a scheduler and the controllers, with keys of its own and without a\n"
          "network, so it cannot reach the cluster or its nodes. It has no Secrets, webhooks or containers.",
      .arguments =
          {{"--at", &o->source.at, "Copy the objects as they were at this revision, age (2h, 3d) or time"},
           {"--partial", &o->source.partial,
            "With --at: leave out the objects whose old values the history has lost"},
           {"--from", &o->source.file, "Copy the objects of this snapshot", {.offer = Offer::kFiles}},
           {"-p,--port", &o->port, "The port on 127.0.0.1 (default: a free one)"},
           {"--simulate-pods,!--no-simulate-pods", &o->simulates_pods,
            "Mark new pods as running, and remove deleted ones, as kubelets would (default)"}},
      .run = [o](const GlobalOptions& global) {
        const Result<int> code = run_clone(global, *o);
        return code.ok() ? *code : fail(code.error());
      }};
}

}  // namespace coxswain::cli
