// The data that a write keeps from one attempt to the next.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "libs/common/json/json.h"

namespace coxswain::registry {

struct Remembered {
  int attempt = 0;

  // The generated values of a new object. They stay the same in all attempts, and so do the questions of
  // plugins about the object.
  std::string uid;
  std::string name_suffix;  // the suffix for generateName

  std::string request_id;  // see AdmissionRequest::id

  std::map<std::string, json::Value> answers;          // the answers to the plugins' questions, by key
  std::map<std::string, std::shared_ptr<void>> holds;  // WebhookCall::hold for these answers
};

}  // namespace coxswain::registry
