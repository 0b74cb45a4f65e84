// kube-scheduler: finds a node for every pod. Flags are parsed here and nowhere else.
#include "libs/client/confined.h"
#include "libs/client/connect.h"
#include "libs/client/daemon_flags.h"
#include "libs/client/elected.h"
#include "libs/common/flags/command_line.h"
#include "services/scheduler/scheduler.h"

namespace {

using namespace coxswain;

struct Options {
  client::DaemonFlags server;
  scheduler::SchedulerOptions scheduler;
  client::LeaderElectionFlags election;
  DaemonOptions daemon{.name = "scheduler", .healthz_bind_address = "127.0.0.1:10259"};
};

Result<void> run(const Options& options, Daemon& daemon) {
  COX_ASSIGN_OR_RETURN(auto api, client::connect_multiplexed(options.server.kubeconfig, "kube-scheduler",
                                                             {.servers = options.server.api_servers}));
  scheduler::Scheduler scheduler(*api, options.scheduler);
  const auto metrics = daemon.add_metrics([&](std::string& out) { scheduler.write_metrics(out); });
  return client::run_elected(daemon, *api, "kube-scheduler", options.election,
                             [&](std::stop_token stop) { scheduler.run(stop); });
}

}  // namespace

int main(int argc, char** argv) {
  Options options;
  CommandLine line("Chooses a node for every pod.");
  client::add_daemon_flags(line, options.server, options.daemon);
  line.get_option("--kubeconfig").required();
  line.add_option("--scheduler-name", options.scheduler.scheduler_name,
                  "Schedule the pods with this spec.schedulerName")
      .capture_default_str();
  line.add_option("--binders", options.scheduler.binders, "How many pods are bound to nodes at the same time")
      .range(1, 64)
      .capture_default_str();
  client::add_leader_election_flags(line, options.election);
  if (const auto exit_code = line.parse(argc, argv)) return *exit_code;
  return client::run_confined_daemon(options.daemon, options.server.kubeconfig,
                                     [&](Daemon& daemon) { return run(options, daemon); });
}
