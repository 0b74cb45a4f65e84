#include <algorithm>
#include <cstdarg>
#include <cstdio>

#include "cli/errors.h"
#include "cli/session.h"
#include "cli/terminal.h"
#include "cli/warnings.h"
#include "libs/http/async_client.h"

namespace coxswain::cli {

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

Result<Session> connect(const GlobalOptions& options, std::int64_t timeout_ms) {
  Session session;
  COX_ASSIGN_OR_RETURN(session.config, kubeconfig::load(options.kubeconfig, options.context));
  COX_ASSIGN_OR_RETURN(session.api, connect_to(session.config, session.config.server, timeout_ms, 5'000));
  session.ns_is_given = !options.ns.empty();
  session.ns = session.ns_is_given ? options.ns : session.config.ns.empty() ? "default" : session.config.ns;
  return session;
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
