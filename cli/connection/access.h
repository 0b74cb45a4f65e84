// The way to a cluster. Every request of every command passes ClusterAccess::prepare(), which enforces the
// protection of the context and adds the credentials (decision 0088).
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "cli/connection/credential_plugin.h"
#include "libs/http/async_client.h"

namespace coxswain::cli {

// Thread-safe.
class ClusterAccess {
 public:
  // `credentials` are those of the kubeconfig itself. `timeout_ms` limits each request; 0: no limit.
  ClusterAccess(Endpoint endpoint, std::string ca_pem, ClientCredentials credentials, GlobalOptions flags,
                std::int64_t timeout_ms);

  struct Prepared {
    http::ClientOptions server;
    std::uint64_t login = 0;  // changes when the credentials do
  };
  // Completes a request for the server at `url`. May ask the user, or run a plugin. kPermissionDenied: the
  // context is protected.
  Result<Prepared> prepare(const std::string& url, http::ClientRequest& request);

  // Takes note of the status of an answer. Returns true if the request should be sent again, because the
  // credentials have expired earlier than they said.
  bool note_status(std::uint64_t login, int status);

  // The writes of a command carry one ID, so that `coxctl undo` finds them all. A command that runs on, and
  // writes whenever its user asks, calls this before its first write.
  void send_no_command_id() { command_id_.clear(); }

  const Endpoint& endpoint() const { return endpoint_; }
  std::int64_t verbosity() const { return flags_.verbosity; }

 private:
  Result<void> check_protection(const http::ClientRequest& request) const;
  Result<void> add_credentials(Prepared& prepared, http::ClientRequest& request);
  Result<void> renew();

  const Endpoint endpoint_;
  const std::string ca_pem_;
  const GlobalOptions flags_;
  const std::int64_t timeout_ms_;
  std::string command_id_;
  std::mutex mutex_;  // guards the members below
  ClientCredentials credentials_;
  std::uint64_t login_ = 0;
  bool was_accepted_ = false;     // the server has accepted the credentials
  std::optional<Error> failure_;  // why there are no credentials
};

// The transport appends this to the error if it cannot connect to the server.
inline constexpr std::string_view kUnreachableHint = ". Run `coxctl doctor` to find the cause";

// A client whose requests pass `access`. It also prints the trace of -v, and the warnings of the server.
std::shared_ptr<http::AsyncClient> make_cluster_transport(std::shared_ptr<ClusterAccess> access,
                                                          std::string url, std::int64_t connect_timeout_ms);

// For a download that has nothing to do with the cluster: obeys HTTPS_PROXY, HTTP_PROXY and NO_PROXY.
void use_proxy_of_environment(const std::string& base_url);

}  // namespace coxswain::cli
