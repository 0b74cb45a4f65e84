#include <unistd.h>

#include <cstdlib>
#include <filesystem>

#include "cli/command.h"
#include "cli/doctor/cluster.h"
#include "cli/doctor/machine.h"
#include "cli/json_text.h"
#include "cli/store/members_table.h"
#include "libs/http/client.h"

namespace coxswain::cli {
namespace {

struct DoctorOptions {
  bool machine = false, cluster = false;
  std::string data_dir, output;
};

// True if the user has neither named a kubeconfig nor has the default one.
bool has_no_kubeconfig(const GlobalOptions& global) {
  const char *variable = std::getenv("KUBECONFIG"), *home = std::getenv("HOME");
  return (global.kubeconfig + global.server).empty() && (variable == nullptr || *variable == '\0') &&
         (home == nullptr || ::access((std::string(home) + "/.kube/config").c_str(), F_OK) != 0);
}

// `data_dir` is empty unless this machine was examined, too. Returns the URL of the server, if there is one.
std::string examine_chosen_cluster(GlobalOptions global, const std::string& data_dir, doctor::Findings& out) {
  out.begin("kubeconfig");
  // sudo drops $KUBECONFIG, and a node or a new machine rightly has no kubeconfig.
  if (!data_dir.empty() && has_no_kubeconfig(global)) {
    global.kubeconfig = data_dir + "/kubeconfig/admin.conf";
    if (::access(global.kubeconfig.c_str(), R_OK) != 0) {
      out.skipped({"No cluster was checked, because there is no kubeconfig.", "",
                   "If you have a cluster, set KUBECONFIG to its file."});
      return "";
    }
  }
  global.match_server_version = false;  // a mismatch would be reported as a broken kubeconfig
  const Result<Session> session = connect(global, kAskTimeoutMs);
  if (!session.ok()) {
    out.problem({"The kubeconfig is missing or broken.", "coxctl cannot find the cluster.",
                 "Set KUBECONFIG to the file of your cluster. Coxswain keeps one in "
                 "/var/lib/coxswain/kubeconfig/admin.conf.",
                 "", session.error().message});
    return "";
  }
  http::ClientRequest request{.target = "/api"};
  if (const Result<http::ClientOptions> login = session->prepare(request); !login.ok()) {
    out.problem({"coxctl cannot get your credentials.", "You cannot use the cluster.",
                 "Log in again, or correct the user in the kubeconfig.", "", login.error().message});
    return "";
  }
  doctor::examine_cluster(*session, out);
  return session->config.server;
}

int run_doctor(const GlobalOptions& global, const DoctorOptions& o) {
  doctor::Findings findings;
  std::vector<std::string> checked;
  std::string data_dir;
  // A laptop that only uses a remote cluster does not need what a node needs.
  if (o.machine || (!o.cluster && (!o.data_dir.empty() || doctor::is_meant_as_node()))) {
    std::error_code unknown;
    const doctor::MachineFacts facts = doctor::read_machine(
        o.data_dir.empty()
            ? ""
            : std::filesystem::weakly_canonical(std::filesystem::absolute(o.data_dir, unknown), unknown));
    doctor::check_machine(facts, findings);
    checked.emplace_back("this machine");
    if (!o.cluster) data_dir = facts.data_dir;
  }
  if (o.cluster || !o.machine) {
    if (const std::string server = examine_chosen_cluster(global, data_dir, findings); !server.empty())
      checked.push_back("the cluster at " + server);
  }
  if (o.output == "json") {
    put(pretty_json(findings.document(checked)) + "\n");
  } else {
    say(findings.text(checked));
    if (!findings.groups().empty() && !(global.context + global.kubeconfig).empty())
      say("Give the suggested commands the same --context and --kubeconfig.\n");
  }
  return findings.count(doctor::Severity::kProblem) > 0 ? 1 : 0;
}

}  // namespace

Command doctor_command() {
  auto o = std::make_shared<DoctorOptions>();
  return {
      .name = "doctor",
      .summary = "Find and explain what is wrong with this machine or the cluster",
      .examples =
          "Examples:\n"
          "  coxctl doctor\n"
          "  coxctl doctor -n shop -o json\n"
          "  sudo coxctl doctor --machine\n\n"
          "It changes nothing. The exit code is 1 if it finds a problem; warnings do not count. Without "
          "flags, it\n"
          "checks the cluster, and also this machine if Coxswain's daemons are installed or have run on it.\n"
          "With -n, it leaves out the objects of other namespaces.",
      .arguments =
          {{"--machine", &o->machine,
            "Check only whether this machine can run pods, and whether its daemons are healthy"},
           {"--cluster", &o->cluster, "Check only the cluster"},
           {"--data-dir",
            &o->data_dir,
            "The data directory on this machine (default: /var/lib/coxswain or /var/lib/coxswain-node)",
            {.offer = Offer::kFiles}},
           {"-o,--output", &o->output, "Print the findings for scripts", {.one_of = {"json"}}}},
      .run = [o](const GlobalOptions& global) { return run_doctor(global, *o); },
  };
}

}  // namespace coxswain::cli
