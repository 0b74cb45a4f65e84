// The basics of every coxctl command: a connection to the server, and output.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cli/global_options.h"
#include "libs/client/api_client.h"
#include "libs/common/kubeconfig/kubeconfig.h"

namespace coxswain::http {
struct ClientOptions;
struct ClientRequest;
struct ClientResponse;
}  // namespace coxswain::http

namespace coxswain::cli {

class ClusterAccess;

// The context in use. Credentials from a plugin or a token file are not in the fields; `access` adds them.
struct SessionConfig : kubeconfig::Config {
  std::shared_ptr<ClusterAccess> access;
};

struct Session {
  SessionConfig config;
  std::shared_ptr<client::ApiClient> api;
  std::string ns;            // from -n, else from the context of the kubeconfig, else "default"
  bool ns_is_given = false;  // -n was given, so files may not name other namespaces

  // For a request on a connection of its own, such as that of http::open_tunnel(). Returns the server with
  // valid credentials, and adds the headers of --as and the path of the server's URL to `request`. Call it
  // once for each request, and before you switch the terminal to raw mode: it may run a credential plugin, or
  // ask the user to confirm a change. Requests through `api` need no such call. Thread-safe.
  Result<http::ClientOptions> prepare(http::ClientRequest& request) const;
};

// Sends nothing yet, except for --match-server-version. --request-timeout replaces `timeout_ms`.
Result<Session> connect(const GlobalOptions& options, std::int64_t timeout_ms = 30'000);

// Connects to another server of the same cluster, as the same user.
Result<std::shared_ptr<client::ApiClient>> connect_to(const SessionConfig& config, const std::string& url,
                                                      std::int64_t timeout_ms,
                                                      std::int64_t connect_timeout_ms);
// Connects with the credentials of a daemon.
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
