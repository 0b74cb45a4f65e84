#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "cli/command.h"
#include "cli/output.h"
#include "cli/selection.h"
#include "libs/api/meta/names.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/http/async_client.h"

namespace coxswain::cli {
namespace {

constexpr client::ResourceInfo kServiceKind{"", "v1", "Service", "services"};

std::string address_of_service(const std::string& server, const json::Value& service) {
  const json::Array& ports = json::list_at_path(service, {"spec", "ports"});
  for (const json::Value& ingress : json::list_at_path(service, {"status", "loadBalancer", "ingress"})) {
    std::string out;
    for (const json::Value& port : ports)
      out += "http://" + ingress.get_string("ip", ingress.get_string("hostname")) + ":" +
             std::to_string(port.get_int("port")) + " ";
    return out;
  }
  std::string name = service.get_string_path({"metadata", "name"});
  const std::string port = ports.empty() ? "" : ports[0].get_string("name");
  if (port == "https" || (!ports.empty() && ports[0].get_int("port") == 443))
    name = "https:" + name + ":" + port;
  else if (!port.empty())
    name += ":" + port;
  return server + kServiceKind.path(service.get_string_path({"metadata", "namespace"})) + "/" + name +
         "/proxy";
}

int run_cluster_info(const GlobalOptions& global) {
  const Result<Session> session = connect(global);
  if (!session.ok()) return fail(session.error());
  const std::string& server = session->config.server;
  std::string lines;
  const auto listed = session->api->for_each(
      kServiceKind, session->ns_is_given ? session->ns : "kube-system",
      {.label_selector = "kubernetes.io/cluster-service=true"}, [&](const json::Value& service) {
        std::string name = service.get_string_path({"metadata", "labels", "kubernetes.io/name"});
        if (name.empty()) name = service.get_string_path({"metadata", "name"});
        lines += name + " is running at " + address_of_service(server, service) + "\n";
      });
  if (!listed.ok()) return fail(listed.error());
  say("Kubernetes control plane is running at " + server + "\n" + lines +
      "\n`coxctl doctor` looks for problems, and `coxctl cluster-info dump` collects objects and logs.\n");
  return 0;
}

struct DumpOptions {
  std::string folder, ignored_timeout;
  OutputOptions output;
  std::vector<std::string> namespaces;
};

// Writes to standard output, or to files that only their owner can read. It goes on after a refused request.
class ClusterDump {
 public:
  ClusterDump(client::ApiClient& api, const DumpOptions& options, const Output& output)
      : api_(api), options_(options), output_(output) {}

  int run(std::vector<std::string> namespaces, bool all_namespaces) {
    dump_list({"", "v1", "Node", "nodes", false}, "", "nodes");
    if (all_namespaces) {
      namespaces.clear();
      for (const json::Value& ns :
           list({"", "v1", "Namespace", "namespaces", false}, "").value_or(json::Array()))
        namespaces.push_back(ns.get_string_path({"metadata", "name"}));
    }
    for (const std::string& ns : namespaces) {
      if (!is_safe_name(ns)) continue;
      dump_list({"", "v1", "Event", "events"}, ns, "events");
      dump_list({"", "v1", "ReplicationController", "replicationcontrollers"}, ns, "replication-controllers");
      dump_list(kServiceKind, ns, "services");
      dump_list({"apps", "v1", "DaemonSet", "daemonsets"}, ns, "daemonsets");
      dump_list({"apps", "v1", "Deployment", "deployments"}, ns, "deployments");
      dump_list({"apps", "v1", "ReplicaSet", "replicasets"}, ns, "replicasets");
      for (const json::Value& pod : dump_list(kPodKind, ns, "pods")) dump_logs(ns, pod);
    }
    if (!options_.folder.empty() && !has_stopped_) say("Cluster info dumped to " + options_.folder + "\n");
    return code_;
  }

 private:
  static constexpr client::ResourceInfo kPodKind{"", "v1", "Pod", "pods"};

  // The names come from the server, and become paths.
  bool is_safe_name(const std::string& name) {
    if (api::check_dns1123_subdomain(name).empty()) return true;
    code_ = fail_usage("\"" + name + "\" is not a valid name, so it is left out");
    return false;
  }

  // In a folder that other users can change, their files or links could receive the dump.
  static bool is_private(const std::string& folder) {
    struct stat about {};
    if (::stat(folder.c_str(), &about) != 0 || (about.st_uid != ::geteuid() && about.st_uid != 0))
      return false;
    return (about.st_mode & S_IWOTH) == 0 && ((about.st_mode & S_IWGRP) == 0 || about.st_gid == ::getegid());
  }

  void write_file(const std::string& name, const std::function<void()>& write_content) {
    if (options_.folder.empty()) return write_content();
    const std::string path = options_.folder + "/" + name;
    for (std::size_t end = path.find('/', 1); end != std::string::npos; end = path.find('/', end + 1))
      ::mkdir(path.substr(0, end).c_str(), 0700);
    const int flags = O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC;
    file_ = is_private(options_.folder) ? ::fdopen(::open(path.c_str(), flags, 0600), "w") : nullptr;
    if (file_ != nullptr) {
      write_content();
      const bool has_failed = std::ferror(file_) != 0;
      if (std::fclose(file_) == 0 && !has_failed) return;
    }
    code_ = fail(
        make_error(ErrorCode::kIo, "cannot write " + path + ": choose a new --output-directory of your own"));
    has_stopped_ = true;
  }

  void write(std::string_view text) {
    if (file_ == stdout && is_terminal_) return say(text);
    std::fwrite(text.data(), 1, text.size(), file_);
  }

  std::optional<json::Array> list(const client::ResourceInfo& kind, const std::string& ns) {
    if (has_stopped_) return std::nullopt;
    json::Array items;
    const auto listed =
        api_.for_each(kind, ns, {}, [&](json::Value item) { items.push_back(std::move(item)); });
    if (listed.ok()) return items;
    code_ = fail(listed.error());
    has_stopped_ = client::is_connection_error(listed.error()) || listed.error().code == 401;
    return std::nullopt;
  }

  json::Array dump_list(const client::ResourceInfo& kind, const std::string& ns, const std::string& name) {
    std::optional<json::Array> items = list(kind, ns);
    if (!items) return {};
    json::Value document =
        json::Value::object({{"apiVersion", kind.api_version()}, {"kind", std::string(kind.kind) + "List"}});
    document.set("items", *items);
    const Result<std::string> text = output_.text_of_list(std::move(document));
    if (!text.ok()) {
      code_ = fail(text.error());
      has_stopped_ = true;
      return {};
    }
    const std::string separator = options_.folder.empty() && ending_ == ".yaml" ? "---\n" : "";
    write_file((ns.empty() ? "" : ns + "/") + name + ending_, [&] { write(separator + *text); });
    return *std::move(items);
  }

  void dump_logs(const std::string& ns, const json::Value& pod) {
    const std::string name = pod.get_string_path({"metadata", "name"});
    if (has_stopped_ || !is_safe_name(name)) return;
    // A pod can have the name of a file beside its folder, such as pods.json. No name has an underscore.
    const std::string folder = name.ends_with(ending_) ? name + "_" : name;
    write_file(ns + "/" + folder + "/logs.txt", [&] {
      for (const char* group : {"initContainers", "containers"})
        for (const json::Value& container : json::list_at_path(pod, {"spec", group}))
          dump_log(ns, name, container.get_string("name"));
    });
  }

  void dump_log(const std::string& ns, const std::string& pod, const std::string& container) {
    const std::string title = " logs for container " + container + " of pod " + ns + "/" + pod + " ====\n";
    write("==== START" + title);
    const http::ClientRequest request{
        .target = kPodKind.path(ns, pod, "log") + client::make_query({{"container", container}}),
        .timeout_ms = 0,
        .silence_timeout_s = 30};
    const auto answer = api_.transport()->stream(request, nullptr, [&](std::string_view data) {
      write(data);
      return std::ferror(file_) == 0;
    });
    if (!answer.ok() || answer->status != 200)
      write("Request log error: " + (answer.ok() ? status_of(*answer).message : answer.error().message) +
            "\n");
    write("==== END" + title);
  }

  client::ApiClient& api_;
  const DumpOptions& options_;
  const Output& output_;
  const std::string ending_ = options_.output.format == "json"           ? ".json"
                              : options_.output.format.ends_with("yaml") ? "." + options_.output.format
                                                                         : ".txt";
  const bool is_terminal_ = ::isatty(STDOUT_FILENO) == 1;
  std::FILE* file_ = stdout;
  int code_ = 0;
  bool has_stopped_ = false;
};

int run_dump(const GlobalOptions& global, DumpOptions options) {
  if (global.all_namespaces && !options.namespaces.empty())
    return fail_usage("-A and --namespaces exclude each other: leave out one");
  if (options.folder == "-") options.folder.clear();
  if (options.output.format.empty() && options.output.template_text.empty()) options.output.format = "json";
  const Result<Output> output = Output::make(options.output);
  if (!output.ok()) return fail(output.error());
  const Result<Session> session = connect(global);
  if (!session.ok()) return fail(session.error());
  std::vector<std::string> namespaces =
      split(options.namespaces.empty() ? "kube-system," + session->ns : join(options.namespaces, ","), ',');
  namespaces.erase(std::unique(namespaces.begin(), namespaces.end()), namespaces.end());
  return ClusterDump(*session->api, options, *output).run(namespaces, global.all_namespaces);
}

}  // namespace

Command cluster_info_command() {
  auto o = std::make_shared<DumpOptions>();
  return {.name = "cluster-info",
          .summary = "Show the addresses of the api-server and of the cluster's own Services",
          .run = &run_cluster_info,
          .commands = {
              {.name = "dump",
               .summary = "Collect nodes, events, workloads and logs, for example for a bug report",
               .examples = "Example:\n  coxctl cluster-info dump -A --output-directory report\n\n"
                           "Secrets are not read, but the variables and the logs of pods may have passwords.",
               .arguments = joined(
                   {{{"--namespaces",
                      &o->namespaces,
                      "The namespaces, with commas between them (default: kube-system and the current one)",
                      {.one_value = true}},
                     {"--output-directory",
                      &o->folder,
                      "Write files into this folder, instead of to standard output",
                      {.offer = Offer::kFiles}},
                     {"--pod-running-timeout", &o->ignored_timeout,
                      "Accepted for scripts of kubectl; the dump waits for no pod"}},
                    output_arguments(o->output)}),
               .run = [o](const GlobalOptions& global) { return run_dump(global, *o); },
               .all_namespaces = true}}};
}

}  // namespace coxswain::cli
