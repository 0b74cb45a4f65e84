// Builds the API paths for the metrics of a HorizontalPodAutoscaler, and parses the responses. Pure.
//
// The controller has permission to read everything, and users choose the names that become parts of these
// paths. So these functions ensure that every path stays in the autoscaler's namespace.
#pragma once

#include <string>

#include "libs/client/discovery.h"
#include "services/controller-manager/controllers/autoscaler_proposal.h"

namespace coxswain::controllers {

// Returns the path of the target's `scale` subresource.
api::ApiResult<std::string> scale_path(const client::ServedKinds& served, const std::string& ns,
                                       const scaling::CrossVersionObjectReference& target);

// The path of the metric, including the query. `pods` is the label selector of the scaled pods.
api::ApiResult<std::string> metric_path(const client::ServedKinds& served, const std::string& ns,
                                        const std::string& pods, const scaling::MetricSpec& metric);

// `answer` is the response to a GET of metric_path().
Result<MetricReading, std::string> read_metric(const scaling::MetricSpec& metric, const json::Value& answer);

}  // namespace coxswain::controllers
