#include "libs/registry/subresources/pod_on_node.h"

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/members.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/subresources/kubelet_target.h"
#include "libs/registry/system/service_cidrs.h"

namespace coxswain::registry {
namespace {

std::string names_of(const json::Value& pod, std::string_view list) {
  std::string text;
  for (const json::Value& container : json::list_at_path(pod, {"spec", list})) {
    if (!text.empty()) text += ' ';
    text += container.get_string("name");
  }
  return text;
}

bool has_container(const json::Value& pod, const std::string& name) {
  for (const char* list : {"containers", "initContainers", "ephemeralContainers"}) {
    const std::vector<std::string> names = split(names_of(pod, list), ' ');
    if (std::ranges::contains(names, name)) return true;
  }
  return false;
}

}  // namespace

api::ApiResult<json::Value> read_pod(const Call& call) {
  const Result<store::EntryPtr> entry = call.core.store.get(call.key());
  if (!entry.ok()) return status_of_read_error(entry.error(), call.group_resource(), call.info.name);
  return decode_stored(**entry);
}

api::ApiResult<std::string> choose_container(const Call& call, const json::Value& pod) {
  const std::string asked(call.request().query_value("container"));
  const std::string& name = call.info.name;
  const std::string all = names_of(pod, "containers");
  if (!asked.empty()) {
    if (has_container(pod, asked)) return asked;
    return api::bad_request("container " + asked + " is not valid for pod " + name);
  }
  if (!all.contains(' ')) return all;  // init containers do not count
  std::string known;
  for (const char* list : {"initContainers", "containers", "ephemeralContainers"}) {
    const std::string names = names_of(pod, list);
    known += (known.empty() || names.empty() ? "" : " ") + names;
  }
  return api::bad_request("a container name must be specified for pod " + name + ", choose one of: [" +
                          known + "]");
}

api::ApiResult<http::ClientOptions> find_kubelet(Core& core, const std::string& node_name) {
  const Result<store::EntryPtr> entry = core.store.get("/registry/core/nodes/" + node_name);
  if (!entry.ok()) return status_of_read_error(entry.error(), {"", "nodes"}, node_name);
  COX_ASSIGN_OR_RETURN(const json::Value node, decode_stored(**entry));
  const Options& options = core.options;
  COX_ASSIGN_OR_RETURN(ServiceCidrs cidrs, read_service_cidrs(core));
  cidrs.all.push_back(options.settings.service_cluster_ip_range);
  const ServerPlace self{options.advertise_address, options.advertise_port, std::move(cidrs.all)};
  return kubelet_client_of(node, self, options.kubelet_client);
}

UserPlaces::Place take_place_for_stream(const Call& call) {
  if (UserPlaces::Place place = call.core.log_places.take(call.payer)) return place;
  return call.core.spare_log_places.take(call.payer);
}

api::Status refusal_of_kubelet(const Call& call, const http::ClientResponse& response) {
  constexpr std::size_t kMostBytes = 16 << 10;  // parsed JSON can take much more memory than its text
  const std::string why = utf8_repaired(trim(std::string_view(response.body).substr(0, kMostBytes)));
  if (const Result<json::Value> parsed = json::parse(why);
      parsed.ok() && parsed->get_string("kind") == "Status") {
    // The node controls this body and its status code, so they are not trusted. The client must get an error
    // in any case.
    api::Status status = api::Status::from_json(*parsed);
    // A 401 would make the client discard its own credentials.
    if (status.code < 400 || status.code > 599 || status.code == 401)
      status = api::internal_error(status.message);
    status.retry_after_seconds = std::min(status.retry_after_seconds, 10);
    return status;
  }
  if (response.status == 404) return api::not_found({"", "pods"}, call.info.name);
  if (response.status == 429) return api::too_many_requests(why, 1);
  return response.status < 500 ? api::bad_request(why) : api::internal_error(why);
}

}  // namespace coxswain::registry
