#include "libs/controllers/pod_control.h"

#include "libs/client/finalizers.h"
#include "libs/controllers/ownership.h"
#include "libs/controllers/turn.h"

namespace coxswain::controllers {

PodControl::PodControl(const Tools& tools, const client::ResourceInfo& owner, std::string component)
    : tools_(tools), component_(std::move(component)) {
  tools.informers.get<PodView>().add_handler([this, owner](const client::Change<PodView>& change) {
    const MetaView& pod = change.object->metadata;
    const std::string key = controller_key(owner, pod.namespace_, pod.ownerReferences);
    if (key.empty()) return;
    if (change.type == client::ChangeType::kAdded) expectations_.creation_observed(key);
    if (change.type == client::ChangeType::kDeleted || pod.deleting)
      expectations_.deletion_observed(key, pod.uid);
  });
}

PodControl::~PodControl() = default;

void PodControl::event(const client::ObjectRef& owner, client::EventType type, std::string reason,
                       std::string message) {
  tools_.events.record_as(component_, {owner, type, std::move(reason), std::move(message)});
}

json::Value pod_from_template(const client::ObjectRef& owner, json::Value pod_template) {
  json::Value metadata = json::Value::object();
  for (const char* member : {"labels", "annotations", "finalizers"})
    if (const json::Value* value = pod_template.find_path({"metadata", member})) metadata.set(member, *value);
  metadata.set("generateName", owner.name + "-");
  metadata.set("namespace", owner.ns);
  metadata.set("ownerReferences", json::Value::array({to_json(owner_reference(owner))}));
  pod_template.set("metadata", std::move(metadata));
  return pod_template;
}

PodControl::Changes PodControl::create(const client::ObjectRef& owner, int count, const MakePod& pod) {
  const std::string key = client::object_key(owner.ns, owner.name);
  const Turn turn(tools_.clock);
  expectations_.expect_creations(key, count, tools_.clock.now_ms());
  Changes changes;
  while (changes.count < count) {
    auto created = tools_.client.create_json(client::resource_of<PodView>(), owner.ns, pod(changes.count));
    if (!created.ok()) {
      if (client::is_namespace_terminating(created.error())) break;
      event(owner, client::EventType::kWarning, "FailedCreate", "Error creating: " + created.error().message);
      changes.result = std::move(created).error();
      break;
    }
    ++changes.count;
    event(owner, client::EventType::kNormal, "SuccessfulCreate",
          "Created pod: " + created->get_string_path({"metadata", "name"}));
    if (turn.over()) break;  // the events of these pods trigger the next reconciliation
  }
  for (int missing = changes.count; missing < count; ++missing) expectations_.creation_observed(key);
  return changes;
}

api::ApiResult<json::Value> remove_finalizer(client::ApiClient& client, const PodView& pod,
                                             std::string_view finalizer, OnlyVersion version) {
  const MetaView& meta = pod.metadata;
  return client::remove_finalizer(client, client::kPods,
                                  {meta.namespace_, meta.name, meta.uid,
                                   version == OnlyVersion::kSeen ? meta.resourceVersion : std::string_view()},
                                  finalizer);
}

api::ApiResult<void> PodControl::remove(const PodView& pod, std::string_view finalizer) {
  if (!finalizer.empty()) {
    auto released = remove_finalizer(tools_.client, pod, finalizer);
    if (!released.ok()) return std::move(released).error();
  }
  client::DeleteOptions options;
  options.precondition_uid = pod.metadata.uid;
  return tools_.client.remove_json(client::kPods, pod.metadata.namespace_, pod.metadata.name, options);
}

PodControl::Changes PodControl::remove(const client::ObjectRef& owner, const std::vector<PodPointer>& pods,
                                       std::string_view finalizer) {
  const std::string key = client::object_key(owner.ns, owner.name);
  Changes changes;
  const Turn turn(tools_.clock);
  for (const auto& pod : pods) {
    if (turn.over()) break;  // the events of these pods trigger the next reconciliation
    const MetaView& meta = pod->metadata;
    expectations_.expect_deletion(key, meta.uid, tools_.clock.now_ms());
    auto removed = remove(*pod, finalizer);
    if (removed.ok()) {
      ++changes.count;
      event(owner, client::EventType::kNormal, "SuccessfulDelete", "Deleted pod: " + meta.name);
      continue;
    }
    expectations_.deletion_observed(key, meta.uid);
    if (client::is_not_found(removed.error())) {
      ++changes.count;
      continue;
    }
    event(owner, client::EventType::kWarning, "FailedDelete", "Error deleting: " + removed.error().message);
    changes.result = std::move(removed).error();
  }
  return changes;
}

}  // namespace coxswain::controllers
