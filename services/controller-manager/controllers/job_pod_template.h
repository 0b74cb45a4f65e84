// The pods of a Job, as they are created; pure.
#pragma once

#include "api/types/batch_v1.h"
#include "libs/common/json/json.h"
#include "services/controller-manager/controllers/job_plan.h"

namespace coxswain::controllers {

// The template that all pods of the Job share.
json::Value job_pod_template(const api::batch::v1::Job& job);

// Adds the index to a pod of an Indexed Job, and to the pod's name. Pods of other Jobs are not changed.
void set_job_index(const api::batch::v1::Job& job, const NewJobPod& wanted, json::Value& pod);

}  // namespace coxswain::controllers
