#include "services/kubelet/runtime/docker/docker_bridge.h"

#include <utility>

#include "libs/common/base/strings.h"
#include "libs/common/log/log.h"
#include "libs/netfilter/docker_user_chain.h"
#include "services/kubelet/runtime/docker/docker_client.h"
#include "services/kubelet/runtime/docker/docker_json.h"

namespace coxswain::kubelet {
namespace {

constexpr const char* kMtuOption = "com.docker.network.driver.mtu";

class DockerBridge : public Bridge {
 public:
  DockerBridge(DockerClient client, std::string network, std::string owner)
      : client_(std::move(client)), network_(std::move(network)), owner_(std::move(owner)) {}

  Result<void> make(const BridgeSpec& spec) override {
    const std::string path = "/networks/" + url_encode(network_);
    const auto existing = client_.call("GET", path);
    if (existing.ok()) {
      const json::Value* configs = existing->find_path({"IPAM", "Config"});
      const bool same = configs && configs->is_array() && !configs->as_array().empty() &&
                        configs->as_array().front().get_string("Subnet") == spec.subnet;
      const bool is_ours = existing->find_path({"Labels", std::string(kLabelPrefix) + "owner"}) != nullptr;
      const std::int64_t mtu =
          parse_int64(existing->get_string_path({"Options", kMtuOption})).value_or(kEthernetMtu);
      if (same && (mtu == spec.mtu || !is_ours)) return {};
      if (!is_ours) {
        return make_error(ErrorCode::kConflict,
                          "Docker has a network \"" + network_ +
                              "\" that the kubelet has not made: remove it (docker network rm " + network_ +
                              "), or create it with another name");
      }
      // The node got another podCIDR or MTU. Docker refuses to delete a network that containers use.
      if (const Result<void> deleted = client_.order("DELETE", path); !deleted.ok()) {
        if (!same) return deleted;
        log_warning("the pod network keeps its MTU while pods use it: stop them, and restart the kubelet",
                    {{"mtu", std::to_string(mtu)}, {"wanted", std::to_string(spec.mtu)}});
        return {};
      }
    } else if (existing.error().code != ErrorCode::kNotFound) {
      return existing.error();
    }
    // From Docker 28 on, other nodes reach the pods only with this mode, which Docker 27 does not know.
    auto made = create(spec, "nat-unprotected");
    if (!made.ok() && made.error().message.contains("gateway mode")) made = create(spec, "nat");
    if (!made.ok() && made.error().code != ErrorCode::kConflict) return made.error();
    return {};
  }

  void accept_traffic(const std::string& name, const std::string& cluster_cidr) override {
    if (!netfilter::add_docker_user_rules(name, cluster_cidr))
      log_debug("no DOCKER-USER chain: Docker does not filter here");
  }

 private:
  Result<json::Value> create(const BridgeSpec& spec, const char* gateway_mode) const {
    const json::Value body = json::Value::object({
        {"Name", network_},
        {"CheckDuplicate", true},
        {"Driver", "bridge"},
        {"IPAM",
         json::Value::object({{"Driver", "default"},
                              {"Config", json::Value::array({json::Value::object(
                                             {{"Subnet", spec.subnet}, {"Gateway", spec.gateway}})})}})},
        {"Options", json::Value::object({{"com.docker.network.bridge.name", spec.name},
                                         {kMtuOption, std::to_string(spec.mtu)},
                                         {"com.docker.network.bridge.enable_ip_masquerade", "false"},
                                         {"com.docker.network.bridge.gateway_mode_ipv4", gateway_mode}})},
        {"Labels", json::Value::object({{std::string(kLabelPrefix) + "owner", owner_}})},
    });
    return client_.call("POST", "/networks/create", &body);
  }

  const DockerClient client_;
  const std::string network_;
  const std::string owner_;
};

}  // namespace

Result<std::unique_ptr<Bridge>> make_docker_bridge(const std::string& socket_path, const std::string& owner,
                                                   const std::string& network) {
  COX_ASSIGN_OR_RETURN(DockerClient client, DockerClient::make(socket_path));
  return std::unique_ptr<Bridge>(std::make_unique<DockerBridge>(std::move(client), network, owner));
}

}  // namespace coxswain::kubelet
