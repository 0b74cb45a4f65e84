// Keeps as many pods of a template as a ReplicationController asks for.
#include "libs/controllers/builder.h"
#include "services/controller-manager/controllers/replica_keeper.h"

namespace coxswain::controllers {
namespace {

// Read as a ReplicaSet with the same pods. Its status has the same members, except terminatingReplicas.
struct ReplicationController : api::apps::v1::ReplicaSet {
  static constexpr std::string_view kGroup = "";
  static constexpr std::string_view kVersion = "v1";
  static constexpr std::string_view kKind = "ReplicationController";
  static constexpr std::string_view kPlural = "replicationcontrollers";
};

void from_json(const json::Value& value, ReplicationController& object) {
  api::from_json(value, static_cast<api::apps::v1::ReplicaSet&>(object));
  api::Labels& labels = object.spec.selector.emplace().matchLabels;  // its selector is a map of labels
  const json::Value* selector = value.find_path({"spec", "selector"});
  if (selector == nullptr || !selector->is_object()) return;
  for (const auto& [key, text] : selector->as_object()) {
    if (text.is_string()) labels.emplace(key, text.as_string());
  }
}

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
