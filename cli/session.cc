#include <algorithm>
#include <cstdarg>
#include <cstdio>

#include "cli/connection/access.h"
#include "cli/connection/config_disk.h"
#include "cli/errors.h"
#include "cli/path_names.h"
#include "cli/session.h"
#include "cli/terminal.h"
#include "cli/warnings.h"
#include "libs/common/base/host_port.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/version.h"
#include "libs/common/files/whole_file.h"

namespace coxswain::cli {
namespace {

// In a pod without a kubeconfig, coxctl uses the pod's ServiceAccount.
void add_config_of_pod(ConfigFiles& config, const GlobalOptions& options) {
  const std::string folder = "/var/run/secrets/kubernetes.io/serviceaccount";
  const std::string host = environment_value("KUBERNETES_SERVICE_HOST");
  const auto port = parse_int64(environment_value("KUBERNETES_SERVICE_PORT"));
  if (host.empty() || !port ||
      !(config.current_context() + options.context + options.cluster + options.server).empty() ||
      !read_file(folder + "/token").ok())
    return;
  std::string ns = environment_value("POD_NAMESPACE");
  if (ns.empty()) ns = trim(read_file(folder + "/namespace").value_or(""));
  config.files.insert(config.files.begin(),
                      config_of_pod("https://" + join_host_port(host, *port), folder, ns));
}

Result<Endpoint> find_endpoint(const GlobalOptions& options) {
  COX_ASSIGN_OR_RETURN(ConfigFiles config, read_config_files(options.kubeconfig));
  if (!options.kubeconfig.empty() && !config.files[0].exists)
    return make_error(ErrorCode::kNotFound,
                      "cannot read " + options.kubeconfig + ": there is no such file; correct --kubeconfig");
  add_config_of_pod(config, options);
  COX_ASSIGN_OR_RETURN(Endpoint endpoint, choose_endpoint(config, options));
  if (!options.confirm_context.empty() && options.confirm_context != endpoint.context)
    return make_error(ErrorCode::kInvalidArgument, "--confirm-context names \"" + options.confirm_context +
                                                       "\", but the context is \"" + endpoint.context +
                                                       "\": choose the right one with --context");
  if (!endpoint.server.starts_with("https:") &&
      !(options.token + options.password + options.client_key).empty())
    complain("Warning: credentials are not sent to " + endpoint.server + ", because it does not use TLS\n");
  return endpoint;
}

Result<std::string> read_pem(const PemSource& source) {
  return source.path.empty() ? source.pem : read_file(source.path);
}

Result<void> check_server_version(client::ApiClient& api) {
  const api::ApiResult<json::Value> answer = api.raw("GET", "/version");
  if (!answer.ok())
    return make_error(ErrorCode::kUnavailable,
                      "couldn't read version from server: " + answer.error().message);
  const std::string version = answer->get_string("gitVersion");
  if (version.substr(0, version.find('+')) == kKubernetesVersion) return {};
  return make_error(ErrorCode::kInvalidArgument,
                    "server version (" + version + ") differs from client version (" +
                        std::string(kKubernetesVersion) + "); leave out --match-server-version");
}

}  // namespace

Result<std::shared_ptr<client::ApiClient>> connect_to(const kubeconfig::Config& config,
                                                      const std::string& url, std::int64_t timeout_ms,
                                                      std::int64_t connect_timeout_ms) {
  http::ClientOptions options;
  options.base_url = url;
  while (options.base_url.ends_with('/')) options.base_url.pop_back();
  options.ca_pem = config.ca_pem;
  options.certificate_pem = config.certificate_pem;
  options.key_pem = config.key_pem;
  options.bearer_token = config.token;
  options.insecure_skip_verify = config.insecure_skip_verify;
  options.user_agent = "coxctl";
  options.connect_timeout_ms = connect_timeout_ms;
  COX_ASSIGN_OR_RETURN(auto transport, http::make_async_client(options));
  client::ApiClient::Options limits;
  limits.timeout_ms = timeout_ms;
  return std::make_shared<client::ApiClient>(printing_warnings(std::move(transport)), limits);
}

Result<std::shared_ptr<client::ApiClient>> connect_to(const SessionConfig& config, const std::string& url,
                                                      std::int64_t timeout_ms,
                                                      std::int64_t connect_timeout_ms) {
  client::ApiClient::Options limits;
  limits.timeout_ms = timeout_ms;
  return std::make_shared<client::ApiClient>(make_cluster_transport(config.access, url, connect_timeout_ms),
                                             limits);
}

Result<Session> connect(const GlobalOptions& options, std::int64_t timeout_ms) {
  std::int64_t limit_ms = 0;
  if (!options.request_timeout.empty()) {
    COX_ASSIGN_OR_RETURN(limit_ms, parse_request_timeout_ms(options.request_timeout));
    timeout_ms = limit_ms;
  }
  COX_ASSIGN_OR_RETURN(const Endpoint endpoint, find_endpoint(options));
  Session session;
  SessionConfig& config = session.config;
  config.server = endpoint.server;
  config.ns = endpoint.ns;
  config.context = endpoint.context;
  config.user = endpoint.user;
  config.token = endpoint.token;
  config.insecure_skip_verify = endpoint.insecure;
  COX_ASSIGN_OR_RETURN(config.ca_pem, read_pem(endpoint.ca));
  COX_ASSIGN_OR_RETURN(config.certificate_pem, read_pem(endpoint.certificate));
  COX_ASSIGN_OR_RETURN(config.key_pem, read_pem(endpoint.key));
  config.access = std::make_shared<ClusterAccess>(
      endpoint, config.ca_pem, ClientCredentials{config.token, config.certificate_pem, config.key_pem},
      options, limit_ms);
  COX_ASSIGN_OR_RETURN(session.api, connect_to(config, config.server, timeout_ms, 5'000));
  session.ns_is_given = !options.ns.empty();
  session.ns = session.ns_is_given ? options.ns : config.ns.empty() ? "default" : config.ns;
  COX_RETURN_IF_ERROR(check_namespace(session.ns));
  if (options.match_server_version) COX_RETURN_IF_ERROR(check_server_version(*session.api));
  return session;
}

Result<http::ClientOptions> Session::prepare(http::ClientRequest& request) const {
  COX_ASSIGN_OR_RETURN(ClusterAccess::Prepared prepared, config.access->prepare(config.server, request));
  return std::move(prepared.server);
}

void put(std::string_view text) { std::fwrite(text.data(), 1, text.size(), stdout); }

void say(std::string_view text) { put(printable(text)); }

void sayf(const char* format, ...) {
  std::va_list arguments, again;
  va_start(arguments, format);
  va_copy(again, arguments);
  const int size = std::vsnprintf(nullptr, 0, format, arguments);
  std::string text(static_cast<std::size_t>(std::max(size, 0)) + 1, '\0');
  std::vsnprintf(text.data(), text.size(), format, again);
  va_end(again);
  va_end(arguments);
  text.pop_back();
  say(text);
}

void complain(std::string_view text) {
  std::fflush(stdout);
  const std::string shown = printable(text);
  std::fwrite(shown.data(), 1, shown.size(), stderr);
}

api::Status status_of(const http::ClientResponse& response) {
  const Result<json::Value> parsed = json::parse(response.body);
  api::Status status = parsed.ok() && parsed->is_object() ? api::Status::from_json(*parsed) : api::Status();
  status.code = response.status;
  if (!parsed.ok()) status.message = "the server answered " + std::to_string(response.status);
  return status;
}

int fail(const api::Status& status) {
  complain(error_text(status));
  return 1;
}

int fail(const Error& error) {
  complain("error: " + error.message + "\n");
  return 1;
}

int fail_usage(const std::string& message) {
  complain("error: " + message + "\n");
  return 1;
}

}  // namespace coxswain::cli
