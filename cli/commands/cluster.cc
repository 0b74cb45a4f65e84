// The scripts of the package coxswain-control-plane do the work of these commands (tools/package/cluster).
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "cli/command.h"
#include "cli/store/store.h"

namespace coxswain::cli {
namespace {

struct ClusterOptions {
  std::int64_t api_servers = 0, nodes = 0;  // 0: the number stays
  bool example = false, purge = false, purge_docker = false, follow = false, merge = false;
  bool check = false, one_way = false, force = false, restore = false;
  std::string daemon;
  std::vector<std::string> images;
};

// The arguments that the user has given, as the script expects them.
std::vector<std::string> cluster_words(const std::vector<Argument>& arguments) {
  std::vector<std::string> words;
  for (const Argument& argument : arguments) {
    const std::string name = argument.name.substr(argument.name.rfind(',') + 1);
    if (const auto* on = std::get_if<bool*>(&argument.target); on && **on) words.push_back(name);
    if (const auto* number = std::get_if<std::int64_t*>(&argument.target); number && **number != 0)
      words.push_back(name + "=" + std::to_string(**number));
    if (const auto* word = std::get_if<std::string*>(&argument.target)) words.push_back(**word);
    if (const auto* list = std::get_if<std::vector<std::string>*>(&argument.target))
      words.insert(words.end(), (*list)->begin(), (*list)->end());
  }
  return words;
}

// Returns only if the script cannot be started.
int become_cluster_script(const std::string& command, const std::vector<std::string>& words) {
  constexpr const char* kScript = "/usr/lib/coxswain/cluster";
  std::vector<const char*> line{kScript, command.c_str()};
  for (const std::string& word : words) line.push_back(word.c_str());
  line.push_back(nullptr);
  ::setenv("KUBERC", "off", 1);  // the user's default flags must not change the commands of the script
  ::execv(kScript, const_cast<char* const*>(line.data()));
  if (errno != ENOENT)
    return fail(
        make_error(ErrorCode::kIo, std::string("cannot run ") + kScript + ": " + std::strerror(errno)));
  return fail(
      make_error(ErrorCode::kNotFound,
                 "`coxctl cluster` needs the package coxswain-control-plane. Install it, or use ./dev "
                 "in a source tree"));
}

std::vector<Command> cluster_life_commands(ClusterOptions& o) {
  return {
      {.name = "up",
       .summary = "Start the cluster on this machine; the first start creates it",
       .examples =
           "The cluster then starts after each reboot. Run this again after the machine has moved to another "
           "network, or after you have changed a setting.\n\n"
           "Environment variables, and their defaults. All but the first are remembered:\n"
           "  COXSWAIN_HOME        folder for all data (/var/lib/coxswain)\n"
           "  COXSWAIN_PORT        port of the api-server (6443)\n"
           "  COXSWAIN_HTTP_PORT   port for Ingresses (80)\n"
           "  COXSWAIN_HTTPS_PORT  port for Ingresses with TLS (443)\n"
           "  COXSWAIN_NODE_IP     address that other machines use\n"
           "  COXSWAIN_DOCKER      socket of Docker (/var/run/docker.sock)\n\n"
           "The file api-server.flags in COXSWAIN_HOME can have one --NAME=VALUE for the api-server in each "
           "line.",
       .arguments = {{"--example", &o.example, "Deploy a small guestbook, which other machines can reach"},
                     {"--api-servers",
                      &o.api_servers,
                      "How many api-servers run; with 3, one of them may fail",
                      {.positive = true}},
                     {"--nodes",
                      &o.nodes,
                      "How many nodes run on this machine, to try things out",
                      {.positive = true}}}},
      {.name = "down",
       .summary = "Stop the cluster and its pods, and keep its data",
       .arguments = {{"--purge", &o.purge, "Also delete its data, including that of PersistentVolumes"},
                     {"--purge-docker", &o.purge_docker,
                      "Like --purge, and delete your own containers and images if the cluster has started a "
                      "Docker of its own"}}},
      {.name = "upgrade",
       .summary = "Switch the cluster to the release that is installed",
       .examples =
           "Install the new packages first; that changes nothing in the cluster. This command tries the new "
           "release on a copy of the data, saves a snapshot, and restarts the daemons one by one. Containers "
           "keep running. If the new release does not start, the cluster goes back to the old one.",
       .arguments = {{"--check", &o.check, "Only check whether the upgrade is possible"},
                     {"--one-way", &o.one_way, "Upgrade even if a rollback would lose all later changes"},
                     {"--force", &o.force,
                      "Skip the checks, for example because the old release does not start"}}},
      {.name = "rollback",
       .summary = "Go back to the release from before the last upgrade",
       .examples = "This keeps all objects. If the old release cannot read them, it changes nothing.",
       .arguments = {{"--restore", &o.restore,
                      "Also go back to the objects from before the upgrade, and lose all later changes"}}}};
}

std::vector<Command> cluster_daily_commands(ClusterOptions& o) {
  return {
      {.name = "status", .summary = "Show the daemons, nodes and pods, and why a daemon stopped"},
      {.name = "logs",
       .summary = "Show the log of a daemon",
       .arguments = {{"daemon", &o.daemon, "For example api-server or kubelet", {.offer = Offer::kDaemons}},
                     {"-f,--follow", &o.follow, "Keep printing new lines"}}},
      {.name = "kubeconfig",
       .summary = "Print how to use the cluster in this shell",
       .arguments = {{"--merge", &o.merge, "Add the cluster to ~/.kube/config instead"}}},
      {.name = "load",
       .summary = "Copy images from this machine's Docker to the nodes that `up --nodes` has added",
       .arguments = {{"image", &o.images, "The names of the images", {.required = true}}}}};
}

}  // namespace

Command cluster_command() {
  auto o = std::make_shared<ClusterOptions>();
  std::vector<Command> commands = cluster_life_commands(*o);
  for (Command& command : cluster_daily_commands(*o)) commands.push_back(std::move(command));
  for (Command& command : commands) {
    command.connects = false;
    command.run = [o, name = command.name, arguments = command.arguments](const GlobalOptions&) {
      if (o->check && o->force) return fail_usage("--force skips the checks: leave it out, or --check");
      if (o->purge_docker) o->purge = false;
      return become_cluster_script(name, cluster_words(arguments));
    };
  }
  commands.push_back(snapshot_save_command("snapshot"));
  commands.push_back(cluster_clone_command());
  return {.name = "cluster",
          .summary = "Start, upgrade and stop a cluster on this machine; save or clone a cluster",
          .examples =
              "Examples:\n"
              "  sudo coxctl cluster up\n"
              "  sudo coxctl cluster status\n"
              "  sudo apt install ./*.deb && sudo coxctl cluster upgrade\n"
              "  sudo coxctl cluster rollback\n"
              "  coxctl cluster clone --at 2h",
          .connects = false,
          .commands = std::move(commands)};
}

}  // namespace coxswain::cli
