// PodApi over libs/client: statuses as merge patches, events, and copies of the objects that pods name.
#pragma once

#include <functional>
#include <string>

#include "api/types/node_v1.h"
#include "libs/api/rules/routed.h"
#include "libs/client/api_client.h"
#include "libs/client/event_recorder.h"
#include "libs/client/informer.h"
#include "services/kubelet/node/referenced_objects.h"
#include "services/kubelet/node/token_source.h"
#include "services/kubelet/pods/pod_api.h"

namespace coxswain::kubelet {

class PodApiClient : public PodApi {
 public:
  // `references_changed` is called from any thread.
  PodApiClient(client::ApiClient& client, const std::string& node_name,
               std::function<void(const std::string& ns)> references_changed);
  ~PodApiClient() override { stop(); }
  void start();  // keeps Services and referenced objects fresh
  void stop();

  api::ApiResult<std::size_t> write_status(const v1::Pod& pod, const v1::PodStatus& status) override;
  api::ApiResult<void> delete_pod(const v1::Pod& pod) override;
  api::ApiResult<v1::Node> node() override;
  void event(const v1::Pod& pod, const std::string& container, bool warning, const std::string& reason,
             const std::string& message) override;
  ObjectSource objects() override;
  void watch_references(const v1::Pod& pod) override;
  void unwatch_references(const std::string& pod_uid) override;
  bool services_synced() const { return services_.synced(); }

 private:
  client::ApiClient& client_;
  const std::string node_name_;
  client::EventRecorder events_;
  client::Informer<api::RoutedService> services_;
  ReferencedObjects<v1::ConfigMap> config_maps_;
  ReferencedObjects<v1::Secret> secrets_;
  ReferencedObjects<api::node::v1::RuntimeClass> runtime_classes_;
  TokenSource tokens_;
};

}  // namespace coxswain::kubelet
