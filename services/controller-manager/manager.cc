#include "services/controller-manager/manager.h"

#include "libs/client/connect.h"
#include "libs/client/event_recorder.h"
#include "libs/common/kubeconfig/kubeconfig.h"
#include "libs/common/log/log.h"
#include "libs/common/pki/signer.h"
#include "services/controller-manager/controllers.h"
#include "services/controller-manager/controllers/node_ipam_plan.h"

namespace coxswain::controllers {
namespace {

void lead(Context& context, std::stop_token stop) {
  std::vector<std::unique_ptr<Loop>> loops;
  for (const NamedController& controller : all_controllers()) loops.push_back(controller.make(context));
  context.informers.start();
  if (context.informers.wait_for_sync(stop)) {
    log_info("informers have synced; starting the controllers", {});
    for (auto& loop : loops) loop->start();
    wait_for_stop(stop);
  }
  // The informers stop first, because they call into the queues of the loops.
  context.informers.stop();
  for (auto& loop : loops) loop->stop();
}

}  // namespace

Result<void> run_manager(Daemon& daemon, ManagerOptions options) {
  COX_RETURN_IF_ERROR(free_pod_cidr(options.settings.cluster_cidr, options.settings.node_cidr_mask_size, {}));
  const pki::KeyPair signer{options.settings.signing_certificate_file, options.settings.signing_key_file};
  if (signer.certificate_path.empty() != signer.key_path.empty()) {
    return make_error(ErrorCode::kInvalidArgument,
                      "give both --cluster-signing-cert-file and --cluster-signing-key-file, or neither");
  }
  if (!signer.key_path.empty()) COX_RETURN_IF_ERROR(pki::check_signer(signer));
  COX_ASSIGN_OR_RETURN(const auto config, kubeconfig::load(options.server.kubeconfig));
  options.settings.root_ca_pem = config.ca_pem;
  COX_ASSIGN_OR_RETURN(const auto client,
                       client::connect_multiplexed(options.server.kubeconfig, "coxswain-controller-manager",
                                                   {.servers = options.server.api_servers}));
  client::InformerSet informers(*client);
  client::EventRecorder events(*client, "controller-manager");
  Context context{{*client, informers, events, system_clock()}, options.settings};
  return client::run_elected(daemon, *client, "kube-controller-manager", options.election,
                             [&](std::stop_token stop) { lead(context, stop); });
}

}  // namespace coxswain::controllers
