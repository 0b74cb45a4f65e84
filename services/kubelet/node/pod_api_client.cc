#include "services/kubelet/node/pod_api_client.h"

#include "services/kubelet/core/pod_references.h"
#include "services/kubelet/core/pod_state.h"
#include "services/kubelet/core/status_patch.h"
#include "services/kubelet/node/claims.h"
#include "services/kubelet/volumes/volume_files.h"

namespace coxswain::kubelet {
namespace {

constexpr std::size_t kEventMessageBytes = 1024;

std::string field_path(const v1::Pod& pod, const std::string& container) {
  if (container.empty()) return {};
  for (const auto& c : pod.spec.initContainers) {
    if (c.name == container) return "spec.initContainers{" + container + "}";
  }
  const bool ephemeral = find_ephemeral(pod, container) != nullptr;
  if (!ephemeral && !find_container(pod, container)) return {};  // the pull of an image volume
  return (ephemeral ? "spec.ephemeralContainers{" : "spec.containers{") + container + "}";
}

}  // namespace

PodApiClient::PodApiClient(client::ApiClient& client, const std::string& node_name,
                           std::function<void(const std::string& ns)> references_changed)
    : client_(client),
      node_name_(node_name),
      events_(client, "kubelet", node_name),
      services_(client),
      config_maps_(client, references_changed),
      secrets_(client, references_changed),
      runtime_classes_(client, [](const std::string&) {}),
      tokens_(client) {}

void PodApiClient::start() {
  services_.start();
  config_maps_.start();
  secrets_.start();
  runtime_classes_.start();
}

void PodApiClient::stop() {
  services_.stop();
  config_maps_.stop();
  secrets_.stop();
  runtime_classes_.stop();
}

api::ApiResult<std::size_t> PodApiClient::write_status(const v1::Pod& pod, const v1::PodStatus& status) {
  const json::Value body = status_patch(pod.metadata.uid, status);
  const std::string path =
      client::resource_of<v1::Pod>().path(pod.metadata.namespace_, pod.metadata.name, "status");
  // patch_json() would drop the managedFields.
  auto patched = client_.raw("PATCH", path, json::write(body), "application/strategic-merge-patch+json");
  if (!patched.ok()) return std::move(patched).error();
  return json::write(*patched).size();
}

api::ApiResult<void> PodApiClient::delete_pod(const v1::Pod& pod) {
  client::DeleteOptions options;
  options.grace_period_seconds = 0;
  options.precondition_uid = pod.metadata.uid;
  auto removed = client_.remove<v1::Pod>(pod.metadata.namespace_, pod.metadata.name, options);
  if (!removed.ok() && (removed.error().code == 404 || removed.error().code == 409)) return {};
  return removed;
}

api::ApiResult<v1::Node> PodApiClient::node() { return client_.get<v1::Node>("", node_name_); }

void PodApiClient::event(const v1::Pod& pod, const std::string& container, bool warning,
                         const std::string& reason, const std::string& message) {
  events_.record({client::ref_to(pod, field_path(pod, container)),
                  warning ? client::EventType::kWarning : client::EventType::kNormal, reason,
                  message.substr(0, kEventMessageBytes)});
}

ObjectSource PodApiClient::objects() {
  ObjectSource out;
  out.config_map = [this](const std::string& ns, const std::string& name) {
    return config_maps_.get(ns, name);
  };
  out.secret = [this](const std::string& ns, const std::string& name) { return secrets_.get(ns, name); };
  out.is_unread = [this](const std::string& kind, const std::string& ns, const std::string& name) {
    return kind == "secret" ? secrets_.is_unread(ns, name) : config_maps_.is_unread(ns, name);
  };
  out.services = [this] {
    const auto all = services_.lister().list();
    return std::vector<std::shared_ptr<const v1::Service>>(all.begin(), all.end());
  };
  out.claim = [this](const std::string& ns, const std::string& claim, const std::string& owner_uid) {
    return find_claimed_volume(client_, node_name_, ns, claim, owner_uid);
  };
  out.token = [this](const v1::Pod& pod, const v1::ServiceAccountTokenProjection& wanted) {
    return tokens_.get(pod, wanted);
  };
  out.runtime_handler = [this](const std::string& name) {
    const auto found = runtime_classes_.get("", name);
    return found ? std::optional(found->handler) : std::nullopt;
  };
  return out;
}

void PodApiClient::watch_references(const v1::Pod& pod) {
  const PodReferences refs = references_of(pod);
  config_maps_.add(pod.metadata.namespace_, refs.config_maps, pod.metadata.uid);
  secrets_.add(pod.metadata.namespace_, refs.secrets, pod.metadata.uid);
  if (const std::string name = pod.spec.runtimeClassName.value_or(""); !name.empty())
    runtime_classes_.add("", {name}, pod.metadata.uid);
}

void PodApiClient::unwatch_references(const std::string& pod_uid) {
  config_maps_.remove(pod_uid);
  secrets_.remove(pod_uid);
  runtime_classes_.remove(pod_uid);
  tokens_.forget(pod_uid);
}

}  // namespace coxswain::kubelet
