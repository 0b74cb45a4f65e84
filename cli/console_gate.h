// Decides which requests the proxy of `coxctl console` passes on with the user's identity (decision 0095).
#pragma once

#include <atomic>
#include <optional>
#include <string>

#include "libs/http/server.h"

namespace coxswain::cli {

struct ConsoleGate {
  // Returns the answer, or nothing if the request may pass. Then it has lost the headers that the api-server
  // must not get. Thread-safe.
  std::optional<http::Response> check(http::Request& head);

  std::string address;  // "127.0.0.1:4711"
  std::string code;     // the secret in the link; the first browser exchanges it for the token
  std::string token;    // the secret of all later requests
  std::string context, ns;
  std::string why_read_only;  // empty if changes are allowed
  std::atomic<bool> code_is_used = false;
};

}  // namespace coxswain::cli
