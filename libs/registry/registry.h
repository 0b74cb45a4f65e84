// The Kubernetes API over a Store: takes HTTP requests, and answers them. The HTTP protocol itself is in
// libs/http.
#pragma once

#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "libs/common/base/clock.h"
#include "libs/common/base/result.h"
#include "libs/common/json/json.h"
#include "libs/http/client.h"
#include "libs/http/server.h"
#include "libs/registry/admission/plugin.h"
#include "libs/registry/catalogue/strategy.h"
#include "libs/store/admin.h"
#include "libs/store/store.h"

namespace coxswain::registry {

class Auditor;               // audit/auditor.h
class AuthorizationWebhook;  // authorization/webhook.h
class ExternalTokens;        // authentication/external_tokens.h

struct Options {
  ClusterSettings settings;
  std::string advertise_address = "127.0.0.1";  // the endpoint address of the Service `kubernetes`
  std::int32_t advertise_port = 6443;
  // Whether other api-servers may share the store: then the `kubernetes` Service has the addresses of all
  // api-servers that are alive.
  bool several_servers = false;
  bool authenticate = true;        // if false, every client is an administrator (for tests without TLS)
  bool authorize = true;           // false: all users may do everything except administer the store
  bool extends_pod_tokens = true;  // whether the default token of a pod is valid for a year
  std::vector<std::string> token_issuers;  // see AccountTokens::issuers(); empty: the default one
  // How to reach kubelets (certificates); base_url is filled in per node.
  http::ClientOptions kubelet_client;
  std::int64_t event_ttl_ms = 3'600'000;
  std::int64_t bookmark_interval_ms = 60'000;
  int workers = 4;                           // threads for slow requests; one user gets at most half
  store::StoreAdmin* store_admin = nullptr;  // optional and not owned; lives as long as the store
  Clock* clock = nullptr;                    // null: the system clock
  Random* random = nullptr;                  // null: the system's random source
  std::vector<AdmissionPlugin> admission;    // plugins in addition to the built-in ones
  std::shared_ptr<Auditor> auditor;          // null: no request is recorded

  std::shared_ptr<ExternalTokens> external_tokens;              // optional
  std::shared_ptr<AuthorizationWebhook> authorization_webhook;  // optional
  std::int64_t seats = 600;  // the concurrency that the priority levels share (flow/seats.h)
  std::vector<std::pair<std::string, std::string>> flags;  // the names and values that /flagz shows
};

struct Core;
struct FrontProxy;  // aggregation/extension_apis.h
class ApiServiceWatch;
class CurrentCatalogue;
class DefinitionWatch;
class EventExpiry;
class LocalExchange;
class PrefixFollower;
class RoleWatch;
class ServerEndpoints;

class Registry {
 public:
  // `store` must outlive the registry, or be closed between end_shutdown() and the registry's destruction.
  Registry(store::Store& store, Options options);
  ~Registry();

  // Checks a request before its body is read: finds its user, its target and its body limit. An accepted
  // request is then passed to handle().
  http::GateDecision gate(http::Request& head);
  // Responds on the calling thread, on the store's thread or on a worker, and never blocks for long. If
  // gate() was not called for the request, this function makes the same checks.
  void handle(std::shared_ptr<http::Exchange> exchange);
  // For http::ServerOptions::on_own_error.
  void note_transport_error(int status);

  // The client certificate for the servers of APIServices. Call it before bootstrap(), or not at all.
  void set_front_proxy(FrontProxy front_proxy);

  // Creates the system namespaces, the Service `kubernetes` and its endpoints if they are missing, and
  // corrects them if they are wrong. Adds the new rules of this release to the default roles. Until then,
  // requests for objects get 503. Other servers may do the same at the same time. Waits for a store that does
  // not serve yet, and logs the reason every 5 s. kCancelled: `stop` was requested. Call it once.
  Result<void> bootstrap(std::stop_token stop = {});

  // Sends an in-process request as the api-server's own user, and waits for the response. A PATCH is a merge
  // patch.
  struct Answer {
    int code = 0;
    std::string body;
  };
  // Gives up with 503 when `stop` is requested, with 504 after 30 s; a write may still take effect.
  Answer call(const std::string& method, const std::string& target, const std::string& body = {},
              std::stop_token stop = {});

  // The catalogue of served kinds. Another catalogue takes effect for the requests that come after it is
  // published.
  CurrentCatalogue& catalogue();

  // Removes events that are older than Options::event_ttl_ms; returns how many. Called from a control thread.
  int expire_events();

  // Makes readyz fail and ends watches; responses in flight continue. If there are other api-servers, removes
  // this one from the endpoints of the Service `kubernetes`, which takes up to 3 s.
  void begin_shutdown();
  // Makes the requests that wait for webhooks fail, and all later ones that need a webhook. Call it after
  // begin_shutdown(), while the HTTP server can still send their answers.
  void cancel_webhook_calls();
  // Call it when no more requests arrive. It stops the threads, so that only the store's own callbacks still
  // use the store. Then close the store, which answers the requests that still wait for it, and finally the
  // server and the registry.
  void end_shutdown();

 private:
  void serve(std::shared_ptr<http::Exchange> exchange, bool from_inside);
  // Starts a request of the api-server itself. Returns null if that fails.
  std::shared_ptr<LocalExchange> begin_call(const std::string& method, const std::string& target,
                                            const std::string& body);
  void fill_new_cluster(const std::stop_token& stop);
  std::unique_ptr<Core> core_;
  bool has_filled_cluster_ = false;  // this process has created all default objects, so none needs an update
  std::function<Result<void>(std::stop_token)> make_objects_;  // make_system_objects() of system/bootstrap.h
  std::unique_ptr<ServerEndpoints> endpoints_;
  std::unique_ptr<EventExpiry> event_expiry_;
  std::unique_ptr<RoleWatch> role_watch_;
  std::unique_ptr<DefinitionWatch> definition_watch_;
  std::unique_ptr<ApiServiceWatch> api_service_watch_;
  std::unique_ptr<PrefixFollower> address_repair_;
  std::unique_ptr<PrefixFollower> flow_watch_;
};

}  // namespace coxswain::registry
