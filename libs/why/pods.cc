// Why a pod that has a node fails, or is not ready.
#include <algorithm>

#include "libs/api/meta/quantity.h"
#include "libs/common/base/strings.h"
#include "libs/why/rules.h"

namespace coxswain::why {
namespace {

constexpr std::size_t kMostContainers = 100;

struct Container {
  const Value& pod;
  const Value& spec;
  const Value& status;
  const char* list;  // "containers" or "initContainers"

  const std::string& name() const { return text(spec, "name"); }
  bool runs_once() const { return list[0] == 'i' && text(spec, "restartPolicy") != "Always"; }
  std::string title() const { return (runs_once() ? "Init container " : "Container ") + name(); }
  std::string logs() const { return command_on(pod, "logs", {"-c", name(), "--tail=50"}); }
  bool is_running() const { return !at(status, "state.running").is_null(); }
  // While a container waits for its restart, its log is that of the run that has failed.
  std::string logs_of_failure() const {
    return is_running() ? command_on(pod, "logs", {"-c", name(), "--previous", "--tail=50"}) : logs();
  }
};

void check_image(Inquiry& q, const Container& c, const Value& waiting) {
  const std::string &image = text(c.spec, "image"), &reason = text(waiting, "reason");
  const std::string words = to_lower(text(waiting, "message"));
  const auto says = [&](std::initializer_list<std::string_view> parts) {
    return std::ranges::any_of(parts, [&](std::string_view part) { return has(words, part); });
  };
  std::string why = "cannot be pulled", advice = "Correct the image.";
  bool needs_login = false;
  if (reason == "InvalidImageName") {
    why = "is not a valid name of an image";
  } else if (reason == "ErrImageNeverPull") {
    why = "is not on the node, and imagePullPolicy is Never";
    advice = "Correct the name of the image, load it on the node, or change imagePullPolicy.";
  } else if (says({"toomanyrequests", "rate limit"})) {
    why = "cannot be pulled, because the registry limits the number of pulls";
    advice = "Wait, or log in to the registry with imagePullSecrets.";
  } else if (says({"no such host", "connection refused", "timeout", "dial tcp", "x509", "unreachable",
                   "http response to https"})) {
    why = "cannot be pulled, because the node cannot connect to its registry";
    advice = "Check the registry's name in the image, and the network of the node.";
  } else if (says({"unauthorized", "denied", "authentication", "authorization", "forbidden",
                   "no basic auth"})) {
    why = "does not exist, or its registry demands a login";
    advice = "Correct the image, or add imagePullSecrets.";
    needs_login = true;
  } else if (says({"no matching manifest", "no match for platform"})) {
    why = "is not built for the platform of the node";
  } else if (says({"not found", "manifest unknown", "does not exist"})) {
    why = "does not exist in its registry";
  }
  Finding& finding = q.add(Level::kCause, "ImagePullFailed", c.pod,
                           "The image " + image + " of container " + c.name() + " " + why + ".");
  finding.because(reason + ": " + text(waiting, "message"));
  for (const Value& secret : items(c.pod, "spec.imagePullSecrets")) {
    if (needs_login && q.spend(10) && q.get("secrets", ns_of(c.pod), text(secret, "name")).is_missing)
      finding.because("The Secret " + text(secret, "name") + " in imagePullSecrets does not exist.");
  }
  advise_change(finding, q.workload_of(c.pod), advice);
}

void check_memory(Inquiry& q, const Container& c, Finding& finding) {
  const std::string& limit = text(c.spec, "resources.limits.memory");
  finding.reason = "OutOfMemory";
  finding.cause = c.title() + " was killed because " +
                  (limit.empty() ? "its pod or its node ran out of memory."
                                 : "it needed more memory than its limit of " + limit + ".");
  const Value& workload = q.workload_of(c.pod);
  auto doubled = api::Quantity::parse(limit);
  if (!doubled.ok())
    return advise_change(finding, workload, "Request as much memory as the container needs.");
  doubled->add(api::Quantity(*doubled));
  std::string patch;
  if (const std::string_view path = template_path(workload); !path.empty()) {
    Value spec = at(workload, path);
    if (!items(spec, c.list).empty()) {
      for (Value& one : spec[c.list].as_array()) {
        if (text(one, "name") == c.name()) one["resources"]["limits"].set("memory", doubled->to_string());
      }
    }
    patch = patch_command(workload, path, spec);
  }
  advise_change(finding, workload, "Raise the limit, for example to " + doubled->to_string() + ".", patch);
}

std::string exit_meaning(std::int64_t code) {
  switch (code) {
    case 126:
      return " (its command is not executable)";
    case 127:
      return " (a command was not found)";
    case 134:
      return " (SIGABRT)";
    case 137:
      return " (SIGKILL)";
    case 139:
      return " (SIGSEGV, a crash)";
    case 143:
      return " (SIGTERM)";
    default:
      return "";
  }
}

void describe_probe(Inquiry& q, const Container& c, const std::string& kind, Finding& finding) {
  const Value& probe = at(c.spec, to_lower(kind) + "Probe");
  finding.because(q.event_text(q.warning(c.pod, "Unhealthy", kind + " probe", c.name())));
  for (const std::string handler : {"httpGet", "tcpSocket", "grpc", "exec"}) {
    const Value& action = at(probe, handler);
    if (action.is_null()) continue;
    finding.because("The probe is " + handler + " " + json::write_start(action, 300) + ".");
    const Value& port = at(action, "port");
    Strings declared;
    for (const Value& one : items(c.spec, "ports")) declared.push_back(plain(at(one, "containerPort")));
    if (port.is_integer() && !declared.empty() && std::ranges::count(declared, plain(port)) == 0)
      finding.because("The container declares the port " + listed(declared) + ", but the probe uses " +
                      plain(port) + ".");
  }
  finding.step("Read the container's log.", finding.reason == "ProbeKills" ? c.logs_of_failure() : c.logs());
  advise_change(finding, q.workload_of(c.pod),
                "If the program is well, correct the probe or give it more time.");
}

void check_exit(Inquiry& q, const Container& c, const Value& ended, Level level) {
  const std::int64_t code = number(ended, "exitCode"), restarts = number(c.status, "restartCount");
  const std::int64_t began = time_at(ended, "startedAt"), finished = time_at(ended, "finishedAt");
  const std::string& reason = text(ended, "reason");
  Finding& finding =
      q.add(level, "ContainerFailed", c.pod,
            c.title() + " exited with code " + std::to_string(code) + exit_meaning(code) + ".");
  if (finished != 0)
    finding.because("It ended " + q.since(finished) + " ago" +
                    (began == 0 ? "" : ", after running for " + q.since(q.now_ms - (finished - began))) +
                    (restarts == 0 ? "." : ", and has been restarted " + counted(restarts, "time") + "."));
  if (const std::string& message = text(ended, "message"); !message.empty())
    finding.because("Its termination message: " + message);
  if (reason == "OOMKilled") return check_memory(q, c, finding);
  if (reason == "StartError" || reason == "ContainerCannotRun") {
    finding.reason = "CannotStart";
    finding.cause = c.title() + " cannot start its command.";
    return advise_change(finding, q.workload_of(c.pod), "Correct the command or the image.");
  }
  for (const std::string kind : {"Liveness", "Startup"}) {
    const bool may_be_killed = code == 0 || code == 2 || code == 137 || code == 143;
    if (!may_be_killed || at(c.spec, to_lower(kind) + "Probe").is_null()) continue;
    const Value& event = q.warning(c.pod, "Unhealthy", kind + " probe", c.name());
    if (event.is_null() || time_at(event, "lastTimestamp") < began) continue;
    finding.reason = "ProbeKills";
    finding.cause = c.title() + " was killed because its " + to_lower(kind) + " probe fails.";
    return describe_probe(q, c, kind, finding);
  }
  finding.because(q.event_text(q.warning(c.pod, "FailedPostStartHook", "", c.name())));
  finding.step("Read its last output.", c.logs_of_failure());
  finding.log = Value::object({{"container", c.name()}, {"previous", c.is_running()}});
  if (code != 0) return;
  finding.cause = c.title() + " exits without an error, but is expected to keep running.";
  advise_change(finding, q.workload_of(c.pod), "Keep its program in the foreground, or run it as a Job.");
}

void check_running(Inquiry& q, const Container& c) {
  const Value& last = at(c.status, "lastState.terminated");
  const bool is_ready = c.status.get_bool("ready");
  if (!last.is_null()) {
    const bool is_recent = q.now_ms - time_at(last, "finishedAt") < kRecentMs;
    check_exit(q, c, last, !is_recent ? Level::kNote : is_ready ? Level::kWarning : Level::kCause);
    if (is_recent) return;
  }
  if (is_ready) return;
  const std::int64_t started = time_at(c.status, "state.running.startedAt");
  if (c.runs_once()) {
    q.add(Level::kWarning, "InitRunning", c.pod,
          c.title() + " has not finished, so the other containers wait.")
        .because("It has run for " + q.since(started) + ".")
        .step("See what it waits for.", c.logs());
    return;
  }
  const std::string kind =
      !c.status.get_bool("started") && !at(c.spec, "startupProbe").is_null() ? "Startup" : "Readiness";
  const Value& probe = at(c.spec, to_lower(kind) + "Probe");
  if (probe.is_null()) return;
  const std::int64_t allowed_s = number(probe, "initialDelaySeconds") +
                                 number(probe, "periodSeconds", 10) * number(probe, "failureThreshold", 3);
  const bool is_early = (q.now_ms - started) / 1000 < allowed_s;
  describe_probe(q, c, kind,
                 q.add(is_early ? Level::kWarning : Level::kCause, "ProbeFails", c.pod,
                       c.title() + " is not ready, because its " + to_lower(kind) +
                           (is_early ? " probe has not succeeded yet." : " probe fails.")));
}

// Returns false if the container only waits for the pod to be prepared.
bool check_container(Inquiry& q, const Container& c) {
  const Value &waiting = at(c.status, "state.waiting"), &ended = at(c.status, "state.terminated");
  const std::string& reason = text(waiting, "reason");
  if (!at(c.status, "state.running").is_null()) {
    check_running(q, c);
  } else if (!ended.is_null()) {
    const bool must_run = !c.runs_once() && text(c.pod, "spec.restartPolicy") == "Always";
    const bool is_stopped_sidecar =
        text(c.spec, "restartPolicy") == "Always" && text(c.pod, "status.phase") == "Failed";
    if ((number(ended, "exitCode") != 0 || must_run) && !is_stopped_sidecar)
      check_exit(q, c, ended, Level::kCause);
  } else if (has(reason, "Image")) {
    check_image(q, c, waiting);
  } else if (reason == "CrashLoopBackOff" && !at(c.status, "lastState.terminated").is_null()) {
    check_exit(q, c, at(c.status, "lastState.terminated"), Level::kCause);
  } else if (reason.empty() || reason == "ContainerCreating" || reason == "PodInitializing" ||
             reason.starts_with("Failed")) {
    return false;
  } else if (reason != "CreateContainerConfigError" || !check_references(q, c.pod)) {
    advise_change(q.add(Level::kCause, "CannotStart", c.pod, c.title() + " cannot be started.")
                      .because(reason + ": " + text(waiting, "message")),
                  q.workload_of(c.pod), "Correct what the message names.");
  }
  return true;
}

void check_preparation(Inquiry& q, const Value& pod, const Value& status) {
  if (check_references(q, pod)) return;
  for (const std::string reason : {"FailedMount", "FailedAttachVolume", "FailedCreatePodSandBox"}) {
    const Value& event = q.warning(pod, reason);
    const bool is_state = text(status, "state.waiting.reason") == reason;
    if (!is_state && (event.is_null() || q.now_ms - time_at(event, "lastTimestamp") > 5 * 60'000)) continue;
    const std::string message = is_state ? text(status, "state.waiting.message") : q.event_text(event);
    Finding& finding = q.add(Level::kCause, reason, pod,
                             has(reason, "SandBox") ? "The node cannot create the pod's sandbox or network."
                                                    : "A volume of the pod cannot be mounted.")
                           .because(message);
    if (has(message, "seccomp") && has(message, "errno 524")) {
      finding.because("The kernel has used up its memory for compiled BPF programs (net.core.bpf_jit_limit).")
          .step(
              "Look for a pod on that machine that has installed thousands of socket or seccomp filters, and "
              "delete it.",
              command({"get", "pods", "-A", "--field-selector=spec.nodeName=" + text(pod, "spec.nodeName")}));
    }
    finding.step("Correct what the message names. The kubelet tries again by itself.",
                 command_on(pod, "describe"));
    return;
  }
  q.add(Level::kWarning, "Starting", pod,
        status.is_null() ? "The kubelet has not reported on the pod yet."
                         : "The node is still preparing the containers or pulling their images.")
      .because("The pod was created " + q.since(time_at(pod, "metadata.creationTimestamp")) +
               " ago, and has the node " + text(pod, "spec.nodeName") + ".")
      .because(text(status, "state.waiting.message"))
      .step("Wait, or read the pod's events.", command_on(pod, "describe"));
}

// A pod that was ended as a whole: evicted, refused by its kubelet, or out of time.
void check_ended(Inquiry& q, const Value& pod) {
  const std::string& reason = text(pod, "status.reason");
  const Value& workload = q.workload_of(pod);
  const bool is_replaced = &workload != &pod && !text(workload, "kind").ends_with("Job");
  const std::string cause = reason == "Evicted" ? "The kubelet has evicted the pod."
                            : reason == "DeadlineExceeded"
                                ? "The pod ran longer than its activeDeadlineSeconds."
                            : reason.empty() ? "The pod has failed."
                                             : "The kubelet has refused or ended the pod (" + reason + ").";
  Finding& finding = q.add(is_replaced ? Level::kWarning : Level::kCause,
                           reason == "Evicted" ? "Evicted" : "PodFailed", pod, cause);
  finding.because(text(pod, "status.message"));
  if (reason == "Evicted") {
    advise_change(finding, workload, "Set requests and limits that cover what the pod really uses.");
    finding.step("See whether the node is still short of something.",
                 command({"why", "node/" + text(pod, "spec.nodeName")}));
  }
  finding.step("A failed pod never starts again. Delete it when you have read what you need.",
               command_on(pod, "delete"));
}

void check_gates(Inquiry& q, const Value& pod) {
  for (const Value& gate : items(pod, "spec.readinessGates")) {
    const std::string& type = text(gate, "conditionType");
    if (!q.spend(items(pod, "status.conditions").size()) || is_true(pod, type)) continue;
    q.add(Level::kCause, "ReadinessGate", pod,
          "The pod is not ready until a controller sets its condition " + type + " to True.")
        .because(condition(pod, type).is_null() ? "No controller has set this condition."
                                                : condition_text(condition(pod, type)))
        .step(
            "Check the controller that is responsible for this condition, such as that of a load balancer.");
  }
}

}  // namespace

void check_pod(Inquiry& q, const Value& pod) {
  const std::string& phase = text(pod, "status.phase");
  if (phase == "Succeeded") return;
  if (phase == "Failed" && !text(pod, "status.reason").empty()) return check_ended(q, pod);
  if (phase != "Failed" && text(pod, "spec.nodeName").empty()) return check_pending(q, pod);
  if (phase != "Failed" && !is_true(pod, "Ready") && check_node_of(q, pod)) return;
  const std::size_t before = q.findings.size();
  const auto found = [&] {
    return std::any_of(q.findings.begin() + static_cast<std::ptrdiff_t>(before), q.findings.end(),
                       [](const Finding& one) { return one.level != Level::kNote; });
  };
  const Value* unprepared = nullptr;
  for (const auto& [list, statuses] : {std::pair("initContainers", "status.initContainerStatuses"),
                                       std::pair("containers", "status.containerStatuses")}) {
    const json::Array& specs = items(at(pod, "spec"), list);
    for (std::size_t i = 0; i < std::min(specs.size(), kMostContainers) && q.spend(0); ++i) {
      const Container c{pod, specs[i], element(items(pod, statuses), "name", text(specs[i], "name")), list};
      if (!check_container(q, c) && unprepared == nullptr) unprepared = &c.status;
    }
  }
  if (const Value& resize = condition(pod, "PodResizePending"); !resize.is_null())
    q.add(Level::kWarning, "ResizePending", pod, "The node has no room for the pod's new size.")
        .because(condition_text(resize))
        .step("Ask for less, or delete the pod so that it is placed on another node.");
  if (found() || is_true(pod, "Ready") || !q.spend(0)) return;
  if (phase == "Failed") return check_ended(q, pod);
  if (unprepared != nullptr) return check_preparation(q, pod, *unprepared);
  check_gates(q, pod);
  if (found()) return;
  q.add(Level::kCause, "NotReady", pod,
        "The pod is marked as not ready although its containers report no problem, which happens when its "
        "node stops answering.")
      .because(condition_text(condition(pod, "Ready")))
      .step("Check the node.", command({"why", "node/" + text(pod, "spec.nodeName")}));
}

}  // namespace coxswain::why
