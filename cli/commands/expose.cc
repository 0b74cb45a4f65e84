#include "cli/generate/creation.h"
#include "cli/generate/exposure.h"

namespace coxswain::cli {
namespace {

struct ExposeOptions {
  Selection selection;
  ChangeOptions change{.field_manager = "kubectl-expose"};
  OutputOptions output;
  generate::Exposure exposure;
  generate::Overrides overrides;
};

int run_expose(const GlobalOptions& global, const ExposeOptions& o) {
  const auto build = [&](const Selected&, const Item& item) -> Change::Answer {
    Result<json::Value> service = generate::service_for(item.object, o.exposure);
    if (service.ok()) service = o.overrides.applied_to(*service);
    if (!service.ok()) return own_error(service.error().message);
    return *std::move(service);
  };
  return generate::create_for_each(global, o.selection, o.change, o.output,
                                   {.done = "exposed", .dry_run = "exposed", .build = build});
}

}  // namespace

Command expose_command() {
  auto o = std::make_shared<ExposeOptions>();
  generate::Exposure& e = o->exposure;
  return {
      .name = "expose",
      .summary = "Create a Service for a Deployment, a ReplicaSet, a pod or another Service",
      .examples = "Example:\n  coxctl expose deployment web --port=80 --target-port=8080 --type=NodePort",
      .arguments = joined(
          {selection_arguments(o->selection, kByName | kByFile),
           {{"--name", &e.name, "The name of the Service (default: that of the object)"},
            {"--port", &e.port, "The port of the Service (default: the ports of the object)"},
            {"--target-port", &e.target_port,
             "The number or name of the port in the pods (default: the same)"},
            {"--protocol", &e.protocol, "TCP, UDP or SCTP (default: that of the object's port, else TCP)"},
            {"--type", &e.type, "ClusterIP (default), NodePort, LoadBalancer or ExternalName"},
            {"--selector", &e.selector,
             "The labels of the pods, as KEY=VALUE,... (default: from the object)"},
            {"-l,--labels", &e.labels, "The labels of the Service (default: those of the object)"},
            {"--cluster-ip", &e.cluster_ip, "The address of the Service; None makes it headless"},
            {"--external-ip", &e.external_ip, "A further address at which the nodes accept connections"},
            {"--load-balancer-ip", &e.balancer_ip, "The address to ask the load balancer for"},
            {"--session-affinity",
             &e.affinity,
             "With ClientIP, a client keeps its pod",
             {.one_of = {"None", "ClientIP"}}}},
           o->overrides.arguments(),
           change_arguments(o->change, kDryRunFlag | kFieldManagerFlag | kSaveConfigFlag | kRecordFlag),
           output_arguments(o->output)}),
      .run = [o](const GlobalOptions& global) { return run_expose(global, *o); }};
}

}  // namespace coxswain::cli
