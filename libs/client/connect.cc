#include "libs/client/connect.h"

#include "libs/client/failover.h"
#include "libs/client/renewing_client.h"
#include "libs/common/kubeconfig/kubeconfig.h"
#include "libs/http/multiplexing_client.h"

namespace coxswain::client {

namespace {

using MakeTransport = Result<std::unique_ptr<http::AsyncClient>> (*)(const http::ClientOptions&);

Result<std::shared_ptr<http::AsyncClient>> connect(const std::string& path, const std::string& user_agent,
                                                   const std::vector<std::string>& servers,
                                                   MakeTransport make_transport) {
  COX_ASSIGN_OR_RETURN(const kubeconfig::Config config, kubeconfig::load(path));
  COX_ASSIGN_OR_RETURN(std::vector<std::string> urls, parse_server_urls(servers));
  if (urls.empty()) urls.push_back(config.server);
  http::ClientOptions http_options;
  http_options.ca_pem = config.ca_pem;
  http_options.certificate_pem = config.certificate_pem;
  http_options.key_pem = config.key_pem;
  http_options.bearer_token = config.token;
  http_options.insecure_skip_verify = config.insecure_skip_verify;
  http_options.user_agent = user_agent;
  std::vector<ApiServer> all;
  for (const std::string& url : urls) {
    http_options.base_url = url;
    COX_ASSIGN_OR_RETURN(auto transport, make_transport(http_options));
    all.push_back({url, std::move(transport)});
  }
  if (all.size() == 1) return all[0].transport;
  return make_failover_client(std::move(all));
}

Result<std::shared_ptr<ApiClient>> make_api_client(const std::string& path, const std::string& user_agent,
                                                   ApiClient::Options options, MakeTransport make_transport) {
  const auto make = [path, user_agent, servers = options.servers, make_transport] {
    return connect(path, user_agent, servers, make_transport);
  };
  COX_ASSIGN_OR_RETURN(auto transport, make_renewing_client(path, make));
  return std::make_shared<ApiClient>(std::move(transport), std::move(options));
}

}  // namespace

Result<std::shared_ptr<ApiClient>> ApiClient::from_kubeconfig(const std::string& path,
                                                              const std::string& user_agent,
                                                              Options options) {
  return make_api_client(path, user_agent, std::move(options), http::make_async_client);
}

Result<std::shared_ptr<ApiClient>> connect_multiplexed(const std::string& kubeconfig_path,
                                                       const std::string& user_agent,
                                                       ApiClient::Options options) {
  return make_api_client(
      kubeconfig_path, user_agent, std::move(options),
      [](const http::ClientOptions& server) { return http::make_multiplexing_client(server); });
}

}  // namespace coxswain::client
