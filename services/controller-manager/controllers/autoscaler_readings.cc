#include "services/controller-manager/controllers/autoscaler_readings.h"

#include <algorithm>

#include "libs/api/meta/group_version.h"
#include "libs/api/meta/names.h"
#include "libs/api/rules/selector.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::controllers {
namespace {

api::ApiResult<std::string> path_part(const std::string& name) {
  if (name.empty() || !api::check_path_segment(name).empty())
    return api::bad_request(json::write(name) + " cannot be a part of a path");
  return url_encode(name);
}

// Finds the kind in the version that `object` names, or else in the preferred one.
api::ApiResult<const client::ServedKind*> kind_of_reference(
    const client::ServedKinds& served, const scaling::CrossVersionObjectReference& object) {
  const api::GroupVersion wanted = api::split_api_version(object.apiVersion);
  const client::ServedKind* found = nullptr;
  for (const client::ServedKind& kind : served.kinds) {
    if (kind.group != wanted.group || kind.kind != object.kind) continue;
    if (found == nullptr || kind.version == wanted.version) found = &kind;
  }
  if (found != nullptr) return found;
  return api::bad_request("no matches for kind " + json::write(object.kind) + " in group " +
                          json::write(wanted.group));
}

api::ApiResult<std::string> selector_text(const scaling::MetricIdentifier& metric) {
  if (!metric.selector) return std::string();
  const Result<api::LabelSelector> selector = api::LabelSelector::from_json(to_json(*metric.selector));
  if (!selector.ok()) return api::bad_request(selector.error().message);
  return selector->to_string();
}

// `object` is the part of the path between the namespace and the name of the metric.
api::ApiResult<std::string> custom_metric_path(const client::ServedKinds& served, const std::string& ns,
                                               const std::string& object, const std::string& pods,
                                               const scaling::MetricIdentifier& metric) {
  const auto serves = [&](const char* version) {
    return std::ranges::any_of(served.kinds, [&](const client::ServedKind& kind) {
      return kind.group == "custom.metrics.k8s.io" && kind.version == version;
    });
  };
  const std::string version = serves("v1beta1") && !serves("v1beta2") ? "v1beta1" : "v1beta2";
  COX_ASSIGN_OR_RETURN(const std::string name, path_part(metric.name));
  COX_ASSIGN_OR_RETURN(const std::string labels, selector_text(metric));
  return "/apis/custom.metrics.k8s.io/" + version + "/namespaces/" + url_encode(ns) + "/" + object + "/" +
         name + client::make_query({{"labelSelector", pods}, {"metricLabelSelector", labels}});
}

// Parses a Go duration, such as "1m0.5s". Parts of a second are dropped, as in the time stamp beside it.
std::int64_t window_ms_of(const std::string& text) {
  const std::size_t dot = text.find('.');
  if (dot == std::string::npos) return parse_duration_ms(text).value_or(0);
  const std::size_t unit = std::min(text.find_first_not_of("0123456789", dot + 1), text.size());
  return parse_duration_ms(text.substr(0, dot) + text.substr(unit)).value_or(0);
}

MetricReading read_resource_metric(const json::Array& items, const std::string& resource,
                                   const std::string& only_container) {
  MetricReading reading;
  for (const json::Value& item : items) {
    MetricReading::OfPod pod;
    std::size_t wanted = 0, found = 0;
    for (const json::Value& container : json::list_at(item, "containers")) {
      if (!only_container.empty() && container.get_string("name") != only_container) continue;
      const std::optional<double> used = thousandths_of(container.get_string_path({"usage", resource}));
      ++wanted;
      found += used.has_value();
      pod.value += used.value_or(0);
    }
    if (wanted == 0 || found < wanted) continue;
    if (parse_rfc3339(item.get_string("timestamp"), &pod.window_began_ms))
      pod.window_began_ms -= window_ms_of(item.get_string("window"));
    reading.pods[item.get_string_path({"metadata", "name"})] = pod;
  }
  return reading;
}

}  // namespace

api::ApiResult<std::string> scale_path(const client::ServedKinds& served, const std::string& ns,
                                       const scaling::CrossVersionObjectReference& target) {
  COX_ASSIGN_OR_RETURN(const client::ServedKind* kind, kind_of_reference(served, target));
  if (!kind->namespaced)
    return api::bad_request(kind->plural + " are not in a namespace, so an autoscaler cannot scale them");
  COX_RETURN_IF_ERROR(path_part(target.name));
  return kind->info().path(ns, target.name, "scale");
}

api::ApiResult<std::string> metric_path(const client::ServedKinds& served, const std::string& ns,
                                        const std::string& pods, const scaling::MetricSpec& metric) {
  if (metric.type == "Pods" && metric.pods)
    return custom_metric_path(served, ns, "pods/*", pods, metric.pods->metric);
  if (metric.type == "Object" && metric.object) {
    const scaling::CrossVersionObjectReference& object = metric.object->describedObject;
    COX_ASSIGN_OR_RETURN(const client::ServedKind* kind, kind_of_reference(served, object));
    if (kind->group.empty() && kind->kind == "Namespace")  // always the autoscaler's namespace
      return custom_metric_path(served, ns, "metrics", "", metric.object->metric);
    const api::GroupResource plural{kind->group, kind->plural};
    COX_ASSIGN_OR_RETURN(const std::string resource, path_part(plural.qualified()));
    COX_ASSIGN_OR_RETURN(const std::string name, path_part(object.name));
    return custom_metric_path(served, ns, resource + "/" + name, "", metric.object->metric);
  }
  if (metric.type == "External" && metric.external) {
    COX_ASSIGN_OR_RETURN(const std::string name, path_part(metric.external->metric.name));
    COX_ASSIGN_OR_RETURN(const std::string labels, selector_text(metric.external->metric));
    return "/apis/external.metrics.k8s.io/v1beta1/namespaces/" + url_encode(ns) + "/" + name +
           client::make_query({{"labelSelector", labels}});
  }
  return "/apis/metrics.k8s.io/v1beta1/namespaces/" + url_encode(ns) + "/pods" +
         client::make_query({{"labelSelector", pods}});
}

Result<MetricReading, std::string> read_metric(const scaling::MetricSpec& metric, const json::Value& answer) {
  const json::Array& items = json::list_at(answer, "items");
  if (items.empty()) return std::string("no metrics returned from the metrics API");
  if (metric.type == "Resource" && metric.resource)
    return read_resource_metric(items, metric.resource->name, "");
  if (metric.type == "ContainerResource" && metric.containerResource)
    return read_resource_metric(items, metric.containerResource->name, metric.containerResource->container);
  if (metric.type == "Object" && items.size() != 1)
    return "the custom metrics API returned " + std::to_string(items.size()) + " values for one object";
  MetricReading reading;
  for (const json::Value& item : items) {
    const json::Value* given = item.find("value");
    const std::optional<double> value = thousandths_of(
        given != nullptr && given->is_number() ? json::write(*given) : item.get_string("value"));
    if (!value) return std::string("the metrics API returned a value that is not a valid quantity");
    reading.total += *value;
    if (metric.type == "Pods") reading.pods[item.get_string_path({"describedObject", "name"})].value = *value;
  }
  return reading;
}

}  // namespace coxswain::controllers
