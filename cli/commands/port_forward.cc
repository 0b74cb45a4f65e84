#include <unistd.h>

#include <csignal>
#include <cstdio>

#include "cli/streams/arguments.h"
#include "cli/streams/failure.h"
#include "cli/streams/port_forwarder.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

using namespace streams;

struct ForwardOptions {
  std::string target;
  std::vector<std::string> ports, addresses = {"localhost"};
  std::string timeout = "1m";
};

// "localhost" means both loopback addresses, and one of them is enough.
Result<void> listen_at(const std::string& address, std::size_t index, PortPair& pair,
                       std::vector<ForwardedPort>& out) {
  const std::size_t before = out.size();
  Error problem;
  for (const std::string& ip : address == "localhost" ? split("127.0.0.1 ::1", ' ') : std::vector{address}) {
    Result<Listening> listening = listen_on_port(ip, pair.local);
    if (!listening.ok()) {
      if (problem.message.empty()) problem = listening.error();
      continue;
    }
    pair.local = listening->port;
    out.push_back({*std::move(listening), index});
  }
  if (out.size() == before)
    return Error{problem.code, problem.message + ": choose another address or local port"};
  return {};
}

Outcome<int> run_forward(const GlobalOptions& global, const ForwardOptions& options) {
  if (options.ports.empty()) return refusal("TYPE/NAME and list of ports are required for port-forward");
  ForwardTarget target{.ports = options.ports};
  COX_ASSIGN_OR_RETURN(target.timeout_ms, parse_pod_timeout(options.timeout));
  COX_ASSIGN_OR_RETURN(const Session session, connect(global));
  COX_ASSIGN_OR_RETURN(target.object, get_named(session, options.target));
  COX_ASSIGN_OR_RETURN(PortRoute route, target.object.is("Pod") ? find_route(session, target, "")
                                                                : wait_for_route(session, target, ""));
  std::vector<ForwardedPort> ports;
  for (std::size_t i = 0; i < route.ports.size(); ++i) {
    for (const std::string& address : split(join(options.addresses, ","), ','))
      COX_RETURN_IF_ERROR(listen_at(address, i, route.ports[i], ports));
  }
  std::signal(SIGINT, [](int) { ::_exit(0); });  // Ctrl-C is the normal end
  std::signal(SIGPIPE, SIG_IGN);                 // a script may read only the first line
  for (const ForwardedPort& port : ports)
    sayf("Forwarding from %s -> %d\n", port.listening.address.c_str(), route.ports[port.index].remote);
  std::fflush(stdout);
  return forward_ports(session, target, std::move(route), ports);
}

}  // namespace

Command port_forward_command() {
  auto o = std::make_shared<ForwardOptions>();
  return {.name = "port-forward",
          .summary = "Forward local ports to a pod, and to its successor when it is replaced",
          .examples =
              "Examples:\n"
              "  coxctl port-forward service/web 8080:http\n"
              "  coxctl port-forward deployment/db 5432\n"
              "  coxctl port-forward web-abc12 :80 --address=0.0.0.0",
          .arguments = {{"target", &o->target, "POD or TYPE/NAME", {.offer = Offer::kPods}},
                        {"ports", &o->ports,
                         "LOCAL:REMOTE, REMOTE, or :REMOTE for any free local port. REMOTE may be a name"},
                        {"--address",
                         &o->addresses,
                         "IP addresses to listen on, with commas between them",
                         {.one_value = true, .show_default = true}},
                        pod_timeout_argument(o->timeout)},
          .run = [o](const GlobalOptions& global) { return report(run_forward(global, *o)); }};
}

}  // namespace coxswain::cli
