#include "libs/registry/kinds/autoscaling/scaler_cells.h"

#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"

namespace coxswain::registry {
namespace {

constexpr const char* kUnknown = "<unknown>";

std::string text_at(const json::Value* object, const char* member, const std::string& otherwise) {
  const json::Value* value = object == nullptr ? nullptr : object->find(member);
  if (value == nullptr) return otherwise;
  return value->is_string() ? value->as_string() : json::write(*value);
}

std::string percent_at(const json::Value* object, const char* member, const std::string& otherwise) {
  const json::Value* value = object == nullptr ? nullptr : object->find(member);
  return value == nullptr ? otherwise : json::write(*value) + "%";
}

// Returns "current/target", in the format for the metric's type.
std::string metric_text(const json::Value& metric, const json::Value* status) {
  struct Source {
    std::string_view type;
    const char* member;
    bool of_resource;
  };
  constexpr Source kSources[] = {{"External", "external", false},
                                 {"Pods", "pods", false},
                                 {"Object", "object", false},
                                 {"Resource", "resource", true},
                                 {"ContainerResource", "containerResource", true}};
  const std::string type = metric.get_string("type");
  for (const Source& source : kSources) {
    if (type != source.type) continue;
    const json::Value* wanted = metric.find_path({source.member, "target"});
    const json::Value* current = status == nullptr ? nullptr : status->find_path({source.member, "current"});
    const bool average = wanted != nullptr && wanted->find("averageValue") != nullptr;
    const std::string prefix =
        source.of_resource ? metric.get_string_path({source.member, "name"}) + ": " : std::string();
    if (average) {
      return prefix + text_at(current, "averageValue", kUnknown) + "/" + text_at(wanted, "averageValue", "") +
             (source.of_resource || type == "Pods" ? "" : " (avg)");
    }
    if (source.of_resource) {
      return prefix + percent_at(current, "averageUtilization", kUnknown) + "/" +
             percent_at(wanted, "averageUtilization", "<auto>");
    }
    return text_at(current, "value", kUnknown) + "/" + text_at(wanted, "value", "");
  }
  return "<unknown type>";
}

std::string metrics_text(const json::Value& scaler) {
  constexpr std::size_t kShown = 2;
  const json::Array& metrics = list_at(spec_of(scaler), "metrics");
  const json::Array& statuses = list_at(status_of(scaler), "currentMetrics");
  if (metrics.empty()) return "<none>";
  std::string text;
  for (std::size_t i = 0; i < metrics.size() && i < kShown; ++i)
    text += (i == 0 ? "" : ", ") + metric_text(metrics[i], i < statuses.size() ? &statuses[i] : nullptr);
  if (metrics.size() > kShown) text += " + " + std::to_string(metrics.size() - kShown) + " more...";
  return text;
}

}  // namespace

json::Value scaler_cell(const json::Value& scaler, std::string_view column) {
  const json::Value& spec = spec_of(scaler);
  if (column == "Reference") {
    return spec.get_string_path({"scaleTargetRef", "kind"}) + "/" +
           spec.get_string_path({"scaleTargetRef", "name"});
  }
  if (column == "Targets") return metrics_text(scaler);
  if (column == "MinPods") return text_at(&spec, "minReplicas", "<unset>");
  if (column == "MaxPods") return spec.get_int("maxReplicas");
  if (column == "Replicas") return number_in(scaler, "status", "currentReplicas");
  return nullptr;
}

}  // namespace coxswain::registry
