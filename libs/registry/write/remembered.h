// The data that a write keeps from one attempt to the next.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::registry {

struct Remembered {
  int attempt = 0;

  // The generated values of a new object. They stay the same in all attempts, and so do the questions of
  // plugins about the object.
  std::string uid;
  std::string name_suffix;  // of a generated name

  std::string request_id;  // see AdmissionRequest::id

  // Other objects that admission plugins have looked at, by key.
  struct Seen {
    int attempt = 0;  // in which it was last read: during one attempt it does not change
    std::shared_ptr<const json::Value> object;  // null: there is none
  };
  std::map<std::string, Seen> objects;
  struct List {
    int attempt = 0;  // as above
    std::vector<std::shared_ptr<const json::Value>> objects;
  };
  std::map<std::string, List> lists;           // by key prefix
  std::map<std::string, json::Value> answers;  // to questions of admission plugins, by key
};

}  // namespace coxswain::registry
