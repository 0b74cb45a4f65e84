// An endpoint /insight/v1/NAME is one file endpoints/FILE.cc that defines `Endpoint make_FILE()`. The build
// finds it by its name. endpoints/who_can.cc is a short example.
#pragma once

#include <string_view>
#include <vector>

#include "libs/registry/insight/query.h"
#include "libs/registry/insight/reader.h"

namespace coxswain::registry::insight {

struct Request {
  const Query& query;
  const json::Value& body;  // the JSON object of a POST; null for GET
  Reader& reader;
  std::int64_t now_unix_ms = 0;
};

struct Endpoint {
  std::string_view name;            // "who-can"
  std::string_view method = "GET";  // or "POST"
  std::string_view help;
  std::vector<Parameter> parameters;
  // Runs on a worker, when the store is fresh, and returns a JSON object. The server adds the members
  // `notSearched`, `partlySearched` and `cut` from the reader. This function must change nothing, because it
  // runs again after each question to an authorization webhook.
  api::ApiResult<json::Value> (*answer)(const Request& request) = nullptr;
  bool reads_history = false;  // the request first waits up to a second if the history lags
};

}  // namespace coxswain::registry::insight
