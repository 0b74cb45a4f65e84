#include "services/kubelet/runtime/fake_runtime.h"

#include <poll.h>

#include <algorithm>
#include <cstdlib>
#include <sstream>
#include <tuple>

#include "services/kubelet/core/container_spec.h"

namespace coxswain::kubelet {
namespace {

const std::vector<std::string> kHandlers = {"runc", "sandboxed"};

Error no_container(const std::string& id) {
  return make_error(ErrorCode::kNotFound, "No such container: " + id);
}

// The result of one run of the fake shell: its output, and an exit code or -1 for "still running".
struct Outcome {
  std::string output;
  int exit_code = 0;
  std::string trapped;  // the signal that makes it exit with code 0
  bool missing = false;
};

Outcome interpret(const std::vector<std::string>& words) {
  Outcome out;
  if (words.empty() || (words[0] != "true" && words[0] != "sleep" && words[0] != "sh")) {
    out.missing = true;
    return out;
  }
  if (words[0] == "true") return out;
  if (words[0] == "sleep" || words.size() < 3) {
    out.exit_code = -1;
    return out;
  }
  std::istringstream script(words[2]);
  for (std::string piece; std::getline(script, piece, ';');) {
    piece.erase(0, piece.find_first_not_of(' '));
    if (piece.rfind("echo ", 0) == 0) out.output += piece.substr(5) + "\n";
    if (piece.rfind("trap ", 0) == 0) out.trapped = "SIG" + piece.substr(piece.rfind(' ') + 1);
    if (piece.rfind("sleep ", 0) == 0 || piece.rfind("while ", 0) == 0) {
      out.exit_code = -1;
      return out;
    }
    if (piece.rfind("exit ", 0) == 0) {
      out.exit_code = std::atoi(piece.c_str() + 5);
      return out;
    }
  }
  return out;
}

std::string last_lines(const std::string& text, std::int64_t lines) {
  if (lines < 0) return text;
  std::size_t at = text.size();
  for (; lines > 0 && at > 0; --lines) {
    const auto newline = at < 2 ? std::string::npos : text.rfind('\n', at - 2);
    at = newline == std::string::npos ? 0 : newline + 1;
  }
  return text.substr(at);
}

// The id of an image is its name after "sha256:".
std::string image_name(const std::set<std::string>& images, const std::string& name_or_id) {
  constexpr std::string_view kPrefix = "sha256:";
  const bool is_id = name_or_id.starts_with(kPrefix) && !images.contains(name_or_id);
  return is_id ? name_or_id.substr(kPrefix.size()) : name_or_id;
}

}  // namespace

std::optional<Error> FakeRuntime::enter(const std::string& verb, const std::string& what) {
  calls_.push_back(what.empty() ? verb : verb + " " + what);
  if (!reachable_) return make_error(ErrorCode::kUnavailable, "cannot reach the container runtime");
  if (verb == failing_verb_) {
    failing_verb_.clear();
    return make_error(ErrorCode::kInternal, "injected: " + calls_.back());
  }
  if (calls_until_failure_ < 0 || calls_until_failure_-- > 0) return std::nullopt;
  return make_error(ErrorCode::kInternal, "injected: " + calls_.back());
}

std::string FakeRuntime::name_of(const std::string& id) const {
  const auto it = containers_.find(id);
  if (it == containers_.end()) return id;
  return it->second.seen.sandbox ? "sandbox" : it->second.seen.name;
}

void FakeRuntime::report(const Container& c, RuntimeEvent::Change change) {
  events_.emplace_back(next_event_++, RuntimeEvent{change, c.seen.id, c.seen.pod_uid});
  if (events_.size() > 1000) events_.pop_front();
  changed_.notify_all();
}

void FakeRuntime::end(Container& c, int exit_code) {
  c.seen.state = RunState::kExited;
  c.seen.exit_code = exit_code;
  c.seen.finished_ms = clock_.unix_ms();
  c.seen.ip.clear();
  report(c, RuntimeEvent::Change::kEnded);
}

void FakeRuntime::run(Container& c) {
  c.seen.state = RunState::kRunning;
  c.seen.exit_code = 0;
  c.seen.started_ms = clock_.unix_ms();
  if (c.seen.sandbox && !c.spec.namespaces.node_network)
    c.seen.ip = "10.0.0." + std::to_string(c.seen.attempt + 2);
  report(c, RuntimeEvent::Change::kStarted);
  if (c.seen.sandbox) return;
  std::vector<std::string> words = c.spec.command;
  words.insert(words.end(), c.spec.args.begin(), c.spec.args.end());
  const Outcome outcome = interpret(words);
  c.log += outcome.output;
  c.trapped = outcome.trapped;
  if (outcome.exit_code >= 0) end(c, outcome.exit_code);
}

Result<RuntimeInfo> FakeRuntime::info() {
  const std::lock_guard lock(mutex_);
  if (auto error = enter("info", "")) return *error;
  return RuntimeInfo{"fake", "1.0"};
}

Result<std::vector<std::string>> FakeRuntime::handlers() {
  const std::lock_guard lock(mutex_);
  if (auto error = enter("handlers", "")) return *error;
  return kHandlers;
}

Result<std::vector<ObservedContainer>> FakeRuntime::list() {
  const std::lock_guard lock(mutex_);
  if (auto error = enter("list", "")) return *error;
  std::vector<ObservedContainer> out;
  for (const auto& [id, c] : containers_) {
    out.push_back(c.seen);
    out.back().exit_code = 0;  // a list shows neither exit codes nor times
    out.back().started_ms = out.back().finished_ms = 0;
    out.back().listed_bytes = 1000 + program_size(c.spec).listed;
  }
  return out;
}

Result<ObservedContainer> FakeRuntime::inspect(const std::string& id) {
  const std::lock_guard lock(mutex_);
  if (auto error = enter("inspect", name_of(id))) return *error;
  const auto it = containers_.find(id);
  if (it == containers_.end()) return no_container(id);
  return it->second.seen;
}

std::string FakeRuntime::add(Container made) {
  const auto identity = [](const ObservedContainer& c) { return std::tie(c.pod_uid, c.name, c.attempt); };
  for (const auto& [id, c] : containers_) {
    if (identity(c.seen) == identity(made.seen)) return id;
  }
  const std::string id = "id" + std::to_string(next_id_++);
  made.seen.runtime = "fake";
  made.seen.id = id;
  made.seen.created_ms = clock_.unix_ms();
  containers_.emplace(id, std::move(made));
  return id;
}

Result<void> FakeRuntime::prepare_sandboxes() {
  const std::lock_guard lock(mutex_);
  if (auto error = enter("prepare_sandboxes", "")) return *error;
  return {};
}

Result<std::string> FakeRuntime::run_sandbox(const SandboxSpec& spec) {
  std::string id;
  {
    const std::lock_guard lock(mutex_);
    if (auto error = enter("create", "sandbox")) return *error;
    Container made;
    static_cast<ContainerRecord&>(made.seen) = spec;
    made.seen.sandbox = true;
    made.spec.namespaces = spec.namespaces;
    id = add(std::move(made));
  }
  COX_RETURN_IF_ERROR(start(id));  // the start can fail after the creation has succeeded
  return id;
}

Result<void> FakeRuntime::stop_sandbox(const std::string& id) { return kill(id); }
Result<void> FakeRuntime::remove_sandbox(const std::string& id) { return remove(id); }

Result<std::string> FakeRuntime::create(const ContainerSpec& spec) {
  const std::lock_guard lock(mutex_);
  if (auto error = enter("create", spec.name)) return *error;
  const std::string image = image_name(images_, spec.image);
  if (images_.count(image) == 0) return make_error(ErrorCode::kNotFound, "No such image: " + spec.image);
  const std::string& handler = spec.runtime_handler;
  if (!handler.empty() && !std::ranges::contains(kHandlers, handler))
    return make_error(ErrorCode::kInvalidArgument, "No such handler: " + handler);
  Container made;
  made.spec = spec;
  static_cast<ContainerRecord&>(made.seen) = spec;
  made.seen.image = spec.image;
  made.seen.image_id = "sha256:" + image;
  return add(std::move(made));
}

Result<void> FakeRuntime::start(const std::string& id) {
  const std::lock_guard lock(mutex_);
  if (auto error = enter("start", name_of(id))) return *error;
  const auto it = containers_.find(id);
  if (it == containers_.end()) return no_container(id);
  Container& c = it->second;
  if (c.seen.state == RunState::kRunning) return {};
  std::vector<std::string> words = c.spec.command;
  if (!c.seen.sandbox && interpret(words).missing) {
    c.seen.state = RunState::kExited;
    c.seen.exit_code = 127;
    c.seen.error = "executable file not found in $PATH";
    c.seen.finished_ms = c.seen.created_ms;
    return make_error(ErrorCode::kInvalidArgument, c.seen.error);
  }
  run(c);
  return {};
}

Result<void> FakeRuntime::stop(const std::string& id) {
  std::string own;
  {
    const std::lock_guard lock(mutex_);
    if (const auto it = containers_.find(id); it != containers_.end()) own = it->second.spec.stop_signal;
  }
  return signal(id, own.empty() ? "SIGTERM" : own);
}

Result<void> FakeRuntime::kill(const std::string& id) { return signal(id, "SIGKILL"); }

Result<void> FakeRuntime::signal(const std::string& id, const std::string& sig) {
  const std::lock_guard lock(mutex_);
  if (auto error = enter("signal", name_of(id) + " " + sig)) return *error;
  const auto it = containers_.find(id);
  if (it == containers_.end() || it->second.seen.state != RunState::kRunning) return {};
  if (sig == "SIGKILL") {
    end(it->second, 137);
  } else if (sig == it->second.trapped) {
    end(it->second, 0);
  }
  return {};
}

Result<void> FakeRuntime::remove(const std::string& id) {
  const std::lock_guard lock(mutex_);
  if (auto error = enter("remove", name_of(id))) return *error;
  const auto it = containers_.find(id);
  if (it == containers_.end()) return {};
  if (it->second.seen.state == RunState::kRunning) end(it->second, 137);
  report(it->second, RuntimeEvent::Change::kRemoved);
  containers_.erase(it);
  return {};
}

Result<void> FakeRuntime::resize(const std::string& id, const ContainerSize& size) {
  const std::lock_guard lock(mutex_);
  if (auto error = enter("resize", name_of(id))) return *error;
  const auto it = containers_.find(id);
  if (it == containers_.end()) return no_container(id);
  static_cast<ContainerSize&>(it->second.spec) = size;
  return {};
}

Result<ExecResult> FakeRuntime::exec(const std::string& id, const std::vector<std::string>& command,
                                     std::int64_t timeout_ms, std::stop_token) {
  const std::lock_guard lock(mutex_);
  if (auto error = enter("exec", name_of(id))) return *error;
  const auto it = containers_.find(id);
  if (it == containers_.end()) return no_container(id);
  if (it->second.seen.state != RunState::kRunning) {
    return make_error(ErrorCode::kConflict, "Container " + id + " is not running");
  }
  const Outcome outcome = interpret(command);
  if (outcome.exit_code < 0) {
    return make_error(ErrorCode::kDeadlineExceeded, "no end after " + std::to_string(timeout_ms) + " ms");
  }
  return ExecResult{outcome.missing ? 127 : outcome.exit_code, outcome.output};
}

Result<int> FakeRuntime::exec(const std::string& id, const std::vector<std::string>& command,
                              ProcessStreams& client) {
  if (command == std::vector<std::string>{"cat"}) {
    COX_RETURN_IF_ERROR(attach(id, client));
    return 0;
  }
  COX_ASSIGN_OR_RETURN(const ExecResult ran, exec(id, command, 0, {}));
  client.give(ProcessStreams::Output::kStdout, ran.output);
  return ran.exit_code;
}

Result<void> FakeRuntime::attach(const std::string& id, ProcessStreams& client) {
  {
    const std::lock_guard lock(mutex_);
    if (auto error = enter("attach", name_of(id))) return *error;
  }
  while (!client.gone()) {
    const ProcessStreams::Input input = client.take();
    if (!input.bytes.empty() && !client.give(ProcessStreams::Output::kStdout, input.bytes)) break;
    if (input.ended) return {};
    pollfd wait{client.fd(), POLLIN, 0};
    ::poll(&wait, 1, -1);
  }
  return make_error(ErrorCode::kCancelled, "the client is gone");
}

Result<void> FakeRuntime::logs(const std::string& id, const LogOptions& options,
                               const std::function<bool(std::string_view)>& sink, std::stop_token stop) {
  std::unique_lock lock(mutex_);
  if (auto error = enter("logs", name_of(id))) return *error;
  auto it = containers_.find(id);
  if (it == containers_.end()) return no_container(id);
  const std::string text = last_lines(it->second.log, options.tail);
  lock.unlock();
  if (!text.empty() && !sink(text)) return {};
  if (!options.follow) return {};
  lock.lock();
  changed_.wait(lock, stop, [&] {
    it = containers_.find(id);
    return it == containers_.end() || it->second.seen.state != RunState::kRunning;
  });
  return {};
}

Result<void> FakeRuntime::watch(const std::function<void(const RuntimeEvent&)>& on_event,
                                std::stop_token stop) {
  std::unique_lock lock(mutex_);
  if (!reachable_) return make_error(ErrorCode::kUnavailable, "cannot reach the container runtime");
  std::size_t seen = next_event_;
  while (true) {
    changed_.wait(lock, stop, [&] { return next_event_ > seen || !reachable_; });
    if (stop.stop_requested()) return {};
    if (!reachable_) return make_error(ErrorCode::kUnavailable, "the container runtime went away");
    std::vector<RuntimeEvent> batch;
    for (const auto& [serial, event] : events_) {
      if (serial >= seen) batch.push_back(event);
    }
    seen = next_event_;
    lock.unlock();
    for (const auto& event : batch) on_event(event);
    lock.lock();
  }
}

Result<std::optional<ImageInfo>> FakeRuntime::find_image(const std::string& reference) {
  const std::lock_guard lock(mutex_);
  if (auto error = enter("find_image", reference)) return *error;
  const std::string name = image_name(images_, reference);
  if (images_.count(name) == 0) return std::optional<ImageInfo>();
  return std::optional<ImageInfo>(ImageInfo{"sha256:" + name, {name}, 1, "", image_env, {}, image_labels});
}

Result<void> FakeRuntime::pull(const std::string& reference, const std::optional<Credentials>&,
                               std::stop_token) {
  const std::lock_guard lock(mutex_);
  if (auto error = enter("pull", reference)) return *error;
  if (registry_.count(reference) == 0) return make_error(ErrorCode::kNotFound, "manifest unknown");
  images_.insert(reference);
  return {};
}

Result<std::vector<ImageInfo>> FakeRuntime::images() {
  const std::lock_guard lock(mutex_);
  if (auto error = enter("images", "")) return *error;
  std::vector<ImageInfo> out;
  for (const auto& image : images_) out.push_back({"sha256:" + image, {image}, 1, ""});
  return out;
}

Result<void> FakeRuntime::mount_image(const std::string& reference, const std::string&) {
  const std::lock_guard lock(mutex_);
  if (auto error = enter("mount_image", reference)) return *error;
  if (!images_.contains(image_name(images_, reference)))
    return make_error(ErrorCode::kNotFound, "No such image: " + reference);
  return {};
}

Result<std::string> FakeRuntime::image_folder() {
  const std::lock_guard lock(mutex_);
  if (auto error = enter("image_folder", "")) return *error;
  return std::string("/");
}

void FakeRuntime::add_image(const std::string& reference, bool in_registry) {
  const std::lock_guard lock(mutex_);
  (in_registry ? registry_ : images_).insert(reference);
}

void FakeRuntime::end_container(const std::string& id, int exit_code, bool oom) {
  const std::lock_guard lock(mutex_);
  const auto it = containers_.find(id);
  if (it == containers_.end() || it->second.seen.state != RunState::kRunning) return;
  it->second.seen.oom_killed = oom;
  end(it->second, exit_code);
}

void FakeRuntime::fail_call(std::size_t n) {
  const std::lock_guard lock(mutex_);
  calls_until_failure_ = static_cast<std::int64_t>(n);
}

void FakeRuntime::fail_next(const std::string& verb) {
  const std::lock_guard lock(mutex_);
  failing_verb_ = verb;
}

void FakeRuntime::set_reachable(bool reachable) {
  const std::lock_guard lock(mutex_);
  reachable_ = reachable;
  changed_.notify_all();
}

std::vector<std::string> FakeRuntime::calls() const {
  const std::lock_guard lock(mutex_);
  return calls_;
}

std::vector<std::string> FakeRuntime::calls(std::string_view verb) const {
  std::vector<std::string> out;
  for (const auto& call : calls()) {
    if (call.rfind(std::string(verb) + " ", 0) == 0) out.push_back(call.substr(verb.size() + 1));
  }
  return out;
}

ContainerSpec FakeRuntime::spec_of(const std::string& id) const {
  const std::lock_guard lock(mutex_);
  const auto it = containers_.find(id);
  return it == containers_.end() ? ContainerSpec{} : it->second.spec;
}

std::string FakeRuntime::id_of(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  const Container* best = nullptr;
  for (const auto& [id, c] : containers_) {
    if ((c.seen.sandbox ? "sandbox" : c.seen.name) != name) continue;
    if (!best || c.seen.attempt > best->seen.attempt) best = &c;
  }
  return best ? best->seen.id : "";
}

}  // namespace coxswain::kubelet
