// The basics of every coxctl command: the flags that all commands share, a connection to the server, and
// output.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "libs/client/api_client.h"
#include "libs/common/kubeconfig/kubeconfig.h"

namespace coxswain::http {
struct ClientResponse;
}

namespace coxswain::cli {

struct GlobalOptions {
  std::string kubeconfig;       // --kubeconfig; "": $KUBECONFIG, then ~/.kube/config
  std::string context;          // --context; "": the file's current one
  std::string ns;               // -n
  bool all_namespaces = false;  // -A
};

struct Session {
  kubeconfig::Config config;
  std::shared_ptr<client::ApiClient> api;
  std::string ns;            // from -n, else from the context of the kubeconfig, else "default"
  bool ns_is_given = false;  // -n was given, so files may not name other namespaces
};

Result<Session> connect(const GlobalOptions& options, std::int64_t timeout_ms = 30'000);

// Connects to another server with the credentials of the kubeconfig.
Result<std::shared_ptr<client::ApiClient>> connect_to(const kubeconfig::Config& config,
                                                      const std::string& url, std::int64_t timeout_ms,
                                                      std::int64_t connect_timeout_ms);

// Output for people. Control characters from the server are made visible, so that they cannot change the
// terminal. say() and sayf(), which takes a format like printf(), write to stdout, complain() writes to
// stderr.
void say(std::string_view text);
[[gnu::format(printf, 1, 2)]] void sayf(const char* format, ...);
void complain(std::string_view text);
// Output for programs (JSON, YAML, JSONPath, logs of containers): written to stdout as it is.
void put(std::string_view text);

// The Status in an answer that reports an error.
api::Status status_of(const http::ClientResponse& response);

// Prints the error in kubectl's words (errors.h). Returns 1.
int fail(const api::Status& status);
int fail(const Error& error);
// Prints what is wrong with the command line. Returns 1, as kubectl does.
int fail_usage(const std::string& message);

}  // namespace coxswain::cli
