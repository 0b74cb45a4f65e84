// Keeps as many pods of a template as a ReplicationController asks for.
#include "libs/controllers/builder.h"
#include "services/controller-manager/controllers/replica_keeper.h"
#include "services/controller-manager/controllers/replication_controller_view.h"

namespace coxswain::controllers {
namespace {

struct ReplicationControllers : ReplicaController<ReplicationController> {
  explicit ReplicationControllers(Context& context) : ReplicaController(context, "replication-controller") {}
};

}  // namespace

std::unique_ptr<Loop> make_replication_controller(Context& context) {
  return build_controller<ReplicationControllers>(context, {.name = "replication-controller", .workers = 2})
      .reconciles<ReplicationController>()
      .owns<PodView>()
      .loop();
}

}  // namespace coxswain::controllers
