// coxctl node leave: stops the daemons of this node, and removes its pods, its network and its credentials.
#include <unistd.h>

#include <filesystem>

#include "cli/node/node_credentials.h"
#include "cli/node/node_machine.h"
#include "libs/common/base/run_program.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/mounts.h"
#include "libs/common/files/remove_tree.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/json/members.h"
#include "libs/netfilter/docker_user_chain.h"
#include "libs/netfilter/nftables.h"

namespace coxswain::cli {
namespace {

std::vector<std::filesystem::path> files_in(const std::string& folder) {
  std::vector<std::filesystem::path> out;
  std::error_code missing;
  for (const auto& entry : std::filesystem::directory_iterator(folder, missing)) out.push_back(entry.path());
  return out;
}

// Daemons keep running without a supervisor, and only a supervisor can identify them reliably.
Result<void> stop_daemons(const std::string& dir) {
  for (const std::filesystem::path& file : files_in(dir + "/run/wanted")) ::unlink(file.c_str());
  const auto all_stopped = [&dir] {
    for (const std::filesystem::path& file : files_in(dir + "/run"))
      if (file.extension() == ".state" && file.stem() != "supervisor") return false;
    return true;
  };
  if (!all_stopped()) {
    COX_ASSIGN_OR_RETURN(const NodeMachine machine, find_node_machine());
    COX_RETURN_IF_ERROR(start_supervisor(machine.programs, dir));
  }
  if (!wait_until(60, all_stopped))
    return make_error(ErrorCode::kUnavailable,
                      "the daemons do not stop; see " + dir + "/logs/supervisor.log");
  return stop_supervisor(dir);
}

// Returns the API paths of the kubelet's containers. `only_running` omits sandboxes and stopped containers.
// Labels alone do not identify the containers, because `docker commit` copies labels into users' images.
Result<std::vector<std::string>> containers_of_pods(const std::string& socket, const std::string& filter,
                                                    bool only_running) {
  COX_ASSIGN_OR_RETURN(
      const std::string text,
      ask_socket(socket, "GET", "/containers/json" + filter + (only_running ? "" : "&all=1")));
  COX_ASSIGN_OR_RETURN(const json::Value list, json::parse(text));
  std::vector<std::string> out;
  if (!list.is_array()) return out;
  for (const json::Value& container : list.as_array()) {
    const std::string uid = "_" + container.get_string_path({"Labels", "io.coxswain.pod-uid"}) + "_";
    for (const json::Value& name : json::list_at(container, "Names")) {
      if (name.is_string() && name.as_string().starts_with("/k8s_") && name.as_string().contains(uid) &&
          !(only_running && name.as_string().starts_with("/k8s_POD_")))
        out.push_back("/containers/" + url_encode(container.get_string("Id")));
    }
  }
  return out;
}

Result<void> remove_pods(const std::string& socket, const std::string& owner) {
  const std::string filter =
      "?filters=" + url_encode(json::write(json::Value::object(
                        {{"label", json::Value::array({"io.coxswain.owner=" + owner})}})));
  COX_ASSIGN_OR_RETURN(const std::vector<std::string> running, containers_of_pods(socket, filter, true));
  // Containers get ten seconds to stop. Errors are ignored, because a container may have stopped already.
  for (const std::string& path : running)
    static_cast<void>(ask_socket(socket, "POST", path + "/kill?signal=TERM"));
  wait_until(10, [&] { return containers_of_pods(socket, filter, true).value_or({}).empty(); });
  COX_ASSIGN_OR_RETURN(const std::vector<std::string> all, containers_of_pods(socket, filter, false));
  for (const std::string& path : all) {
    const Result<std::string> removed = ask_socket(socket, "DELETE", path + "?force=1&v=1");
    if (!removed.ok() && removed.error().code != ErrorCode::kNotFound) return removed.error();
  }
  // Pruning skips a network that one of the user's containers still uses.
  COX_RETURN_IF_ERROR(ask_socket(socket, "POST", "/networks/prune" + filter));
  return {};
}

Result<void> remove_packet_rules() {
  if (a_kubelet_runs()) {  // for example, ./dev up may have started a kubelet after a reboot
    say("Another kubelet runs on this machine, so the packet rules and routes stay.\n");
    return {};
  }
  using netfilter::Family;
  for (const auto& [name, family] :
       {std::pair("coxswain", Family::kIpv4), std::pair("coxswain-kubelet", Family::kIpv4),
        std::pair("coxswain-kubelet", Family::kBridge), std::pair("coxswain-policies", Family::kIpv4)}) {
    COX_ASSIGN_OR_RETURN(netfilter::Table table, netfilter::Table::open(name, family));
    if (!table.remove().ok())
      complain(std::string("warning: the nftables table ") + name + " was not removed\n");
  }
  netfilter::remove_docker_user_rules("cox0", "10.244.0.0/16");  // the defaults of the kubelet
  // The kubelet marks its routes to the pods of other nodes with this metric.
  if (run_program({"ip", "-4", "route", "flush", "metric", "10244"}) != 0)
    complain("warning: routes to the pods of other nodes stay until the next reboot\n");
  return {};
}

// `volumes` stays, unless it is empty.
Result<void> remove_node_files(const std::string& dir, const std::filesystem::path& volumes) {
  if (const Result<void> unmounted = unmount_below(dir + "/kubelet/pods");
      !unmounted.ok() && unmounted.error().code != ErrorCode::kNotFound)
    return unmounted;
  if (volumes.empty()) COX_RETURN_IF_ERROR(remove_tree(dir + "/kubelet"));
  for (const char* folder : {"/kubelet/pods", "/pki", "/kubeconfig", "/logs", "/run"})
    COX_RETURN_IF_ERROR(remove_tree(dir + folder));
  ::unlink((dir + "/node-name").c_str());
  if (!volumes.empty()) return write_file_atomic(dir + kNodeMarker, "", 0644);
  ::unlink((dir + kNodeMarker).c_str());
  ::rmdir(dir.c_str());
  return {};
}

}  // namespace

Result<void> leave_cluster(const NodeOptions& options) {
  const std::string& dir = options.data_dir;
  const Result<std::string> socket = read_file(dir + kNodeMarker);
  if (!socket.ok())
    return make_error(ErrorCode::kNotFound, "found no node data in " + dir +
                                                ", so nothing was removed: use sudo, or check --data-dir");
  COX_ASSIGN_OR_RETURN(const Descriptor is_ours, take_node_dir(dir));
  const std::string name = joined_name(dir);
  remove_node_unit(dir);
  COX_RETURN_IF_ERROR(stop_daemons(dir));
  if (!socket->empty()) {  // without a socket path, `join` has never started a daemon
    if (const Result<void> removed = remove_pods(*socket, name + "@" + dir + "/kubelet"); !removed.ok())
      return make_error(removed.error().code, "the pods were not removed: " + removed.error().message +
                                                  ". Check that Docker runs, then run this again");
    COX_RETURN_IF_ERROR(remove_packet_rules());
  }
  std::string volumes = dir + "/kubelet/local-volumes";
  if (options.purge || files_in(volumes).empty()) volumes.clear();
  COX_RETURN_IF_ERROR(remove_node_files(dir, volumes));
  say("this machine has left the cluster\n");
  if (!volumes.empty()) say("The data of PersistentVolumes stays in " + volumes + "; --purge deletes it.\n");
  if (!name.empty())
    say("To free the node's name, run this on the control plane: kubectl delete node " + name + "\n");
  return {};
}

}  // namespace coxswain::cli
