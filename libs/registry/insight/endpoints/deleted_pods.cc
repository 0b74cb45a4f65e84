// deleted-pods: the recently deleted pods whose logs their nodes may still have (decision 0127).
#include "libs/api/rules/selector.h"
#include "libs/common/json/members.h"
#include "libs/common/json/paths.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/insight/past.h"

namespace coxswain::registry::insight {
namespace {

// Returns the part of a pod that a client needs to choose its containers and ask for their logs.
json::Value outline_of(const json::Value& pod) {
  constexpr std::string_view kDefaultContainer = "kubectl.kubernetes.io/default-container";
  constexpr std::size_t kMostContainers = 100, kLongestName = 63;  // a kubelet runs no larger pod
  json::Value out = json::Value::object();
  for (const std::string_view key : {"name", "uid"})
    out["metadata"].set(key, pod.get_string_path({"metadata", key}));
  if (const std::string chosen = pod.get_string_path({"metadata", "annotations", kDefaultContainer});
      !chosen.empty() && chosen.size() <= kLongestName)
    out["metadata"]["annotations"].set(kDefaultContainer, chosen);
  out["spec"].set("nodeName", pod.get_string_path({"spec", "nodeName"}));
  for (const std::string_view list : {"initContainers", "containers", "ephemeralContainers"}) {
    json::Array names;
    for (const json::Value& container : json::list_at_path(pod, {"spec", list})) {
      if (names.size() < kMostContainers)
        names.push_back(json::Value::object({{"name", container.get_string("name")}}));
    }
    if (!names.empty()) out["spec"].set(list, std::move(names));
  }
  return out;
}

api::ApiResult<json::Value> answer_deleted_pods(const Request& request) {
  COX_ASSIGN_OR_RETURN(Past past, Past::open(request));
  const std::string ns = request.query.text("namespace"), name = request.query.text("name");
  if (ns.empty() || (ns + name).contains('/'))
    return api::bad_request("name a namespace. Neither it nor `name` may contain a slash");
  const Result<api::LabelSelector> selector = api::LabelSelector::parse(request.query.text("labelSelector"));
  if (!selector.ok()) return api::bad_request(selector.error().message);
  COX_ASSIGN_OR_RETURN(const std::int64_t since_ms, since_unix_ms(request));
  const Kind& pods = *request.reader.kind_of("v1", "Pod");
  const std::optional<store::Revision> after = past.visible_after(pods, ns, name);
  if (!after) return request.reader.refusal(name.empty() ? "list" : "get", pods, ns, name);
  archive::Query query{.prefix = key_prefix(*pods.resource, ns) + name,
                       .is_key = !name.empty(),
                       .after = *after,
                       .since_ms = since_ms};
  query.wanted = [](std::string_view, archive::ChangeType type) {
    return type == archive::ChangeType::kDeleted;
  };
  json::Array items;
  COX_RETURN_IF_ERROR(past.unfiltered_changes(query, [&](const archive::Change& change) {
    const json::Value pod = object_of(*change.before);
    if (pod.get_string_path({"spec", "nodeName"}).empty() ||
        !selector->matches(pod.find_path({"metadata", "labels"})))
      return !request.reader.is_out_of_time();
    if (std::ssize(items) >= request.query.number("limit")) {
      request.reader.note_cut();
      return false;
    }
    items.emplace_back(describe_change(change)).set("pod", outline_of(pod));
    return !request.reader.is_out_of_time();
  }));
  json::Value answer = json::Value::object({{"items", std::move(items)}});
  past.add_coverage(answer);
  return answer;
}

}  // namespace

Endpoint make_deleted_pods() {
  return {
      .name = "deleted-pods",
      .help = "Lists the deleted pods that were bound to a node, the newest first.",
      .parameters = {text_parameter("namespace", "Their namespace."),
                     text_parameter("name", "Only the pods with this name."),
                     text_parameter("labelSelector", "A selector for their last labels, as in a list."),
                     text_parameter("since", "An age such as 2h, or a time in RFC 3339. The default is 1d."),
                     number_parameter("limit", "The number of pods.", 20, 200)},
      .answer = answer_deleted_pods,
      .reads_history = true};
}

}  // namespace coxswain::registry::insight
