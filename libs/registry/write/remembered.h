// The data that a write keeps from one attempt to the next.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "libs/common/json/json.h"

namespace coxswain::registry {

struct Remembered {
  int attempt = 0;

  // The generated values of a new object. All attempts reuse them, so that the webhook requests stay the same
  // and their stored responses still apply.
  std::string uid;
  std::string name_suffix;  // the suffix for generateName

  std::string request_id;  // see AdmissionRequest::id

  std::map<std::string, json::Value> answers;          // the webhook responses, by Question::key
  std::map<std::string, std::shared_ptr<void>> holds;  // WebhookCall::hold for these responses
};

}  // namespace coxswain::registry
