#include "cli/connection/access.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <map>

#include "cli/connection/config_disk.h"
#include "cli/connection/tracing.h"
#include "cli/session.h"
#include "cli/terminal.h"
#include "libs/common/base/host_port.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/descriptor.h"
#include "libs/common/files/whole_file.h"
#include "libs/http/proxy.h"

namespace coxswain::cli {
namespace {

constexpr std::int64_t kTokenFileMs = 60'000;   // the kubelet renews the token file of a pod
constexpr std::int64_t kFailedLoginMs = 5'000;  // parallel requests share one failed login

// Reads from the terminal itself, because standard input may have the data of the command. Returns nothing if
// no person can answer.
std::optional<std::string> ask_on_terminal(const std::string& question) {
  const Descriptor terminal(::open("/dev/tty", O_RDONLY | O_CLOEXEC));
  if (!terminal || ::isatty(STDERR_FILENO) != 1) return std::nullopt;
  complain(question);
  std::string line;
  for (char c = 0; line.size() < 4096 && ::read(terminal.get(), &c, 1) == 1 && c != '\n' && c != '\r';)
    line += c;
  return std::string(trim(line));
}

// Asks once in the life of the process, even if a command opens several sessions.
std::optional<std::string> confirmation_of(const std::string& context, const std::string& action) {
  static std::mutex mutex;
  static std::map<std::string, std::optional<std::string>> answers;
  const std::lock_guard lock(mutex);
  if (!answers.contains(context))
    answers[context] =
        ask_on_terminal("The context \"" + context + "\" is protected. This command's first change is " +
                        action + "\nType the name of the context to continue: ");
  return answers[context];
}

std::string upper_or_lower_variable(const char* name) {
  const std::string value = environment_value(name);
  return value.empty() ? environment_value(to_lower(name).c_str()) : value;
}

std::string proxy_of_environment(const UrlParts& server) {
  if (bypasses_proxy(server, upper_or_lower_variable("NO_PROXY"))) return "";
  return upper_or_lower_variable(server.scheme == "https" ? "HTTPS_PROXY" : "HTTP_PROXY");
}

}  // namespace

void use_proxy_of_environment(const std::string& base_url) {
  if (const Result<UrlParts> parts = split_url(base_url); parts.ok())
    http::set_proxy(base_url, proxy_of_environment(*parts));
}

ClusterAccess::ClusterAccess(Endpoint endpoint, std::string ca_pem, ClientCredentials credentials,
                             GlobalOptions flags, std::int64_t timeout_ms)
    : endpoint_(std::move(endpoint)),
      ca_pem_(std::move(ca_pem)),
      flags_(std::move(flags)),
      timeout_ms_(timeout_ms),
      command_id_(make_uuid(system_random())),
      credentials_(std::move(credentials)) {
  if (endpoint_.plugin || !endpoint_.token_file.empty()) credentials_.expires_unix_ms = 0;
}

Result<void> ClusterAccess::check_protection(const http::ClientRequest& request) const {
  if (endpoint_.protection == Protection::kNone || !may_change_cluster(request)) return {};
  const std::string& name = endpoint_.context;
  const auto refuse = [&](const std::string& why) {
    return make_error(ErrorCode::kPermissionDenied, "the context \"" + name + "\" is " + why);
  };
  if (endpoint_.protection == Protection::kReadOnly)
    return refuse("read-only, so nothing was changed. `coxctl use " + name +
                  " --protect` allows confirmed changes");
  if (flags_.confirm_context == name) return {};
  const std::optional<std::string> typed = confirmation_of(
      name, printable_line(request.method + " " + request.target.substr(0, request.target.find('?'))));
  if (typed == name) return {};
  return refuse(
      typed ? "protected, and you have not typed its name, so nothing was changed"
            : "protected, so nothing was changed. Run the command in a terminal, or add --confirm-context=" +
                  name);
}

Result<void> ClusterAccess::renew() {
  if (endpoint_.plugin) {
    COX_ASSIGN_OR_RETURN(credentials_, run_credential_plugin(*endpoint_.plugin, ca_pem_));
    return {};
  }
  const Result<std::string> text = read_file(endpoint_.token_file);
  if (!text.ok() && credentials_.token.empty()) return text.error();
  if (text.ok()) credentials_.token = trim(*text);
  credentials_.expires_unix_ms = system_clock().unix_ms() + kTokenFileMs;
  return {};
}

Result<void> ClusterAccess::add_credentials(Prepared& prepared, http::ClientRequest& request) {
  const std::lock_guard lock(mutex_);
  if (system_clock().unix_ms() >= credentials_.expires_unix_ms) {
    const Result<void> renewed = renew();
    ++login_;
    was_accepted_ = false;
    failure_ = renewed.ok() ? std::nullopt : std::optional(renewed.error());
    if (failure_) credentials_.expires_unix_ms = system_clock().unix_ms() + kFailedLoginMs;
  }
  if (failure_) return *failure_;
  prepared.login = login_;
  prepared.server.certificate_pem = credentials_.certificate_pem;
  prepared.server.key_pem = credentials_.key_pem;
  prepared.server.bearer_token = credentials_.token;
  if (!endpoint_.basic.empty())
    request.headers.emplace_back("Authorization", "Basic " + base64_encode(endpoint_.basic));
  return {};
}

Result<ClusterAccess::Prepared> ClusterAccess::prepare(const std::string& url, http::ClientRequest& request) {
  COX_RETURN_IF_ERROR(check_protection(request));
  COX_ASSIGN_OR_RETURN(const UrlParts parts, split_url(url));
  Prepared out{{.base_url = parts.scheme + "://" + parts.authority,
                .ca_pem = ca_pem_,
                .insecure_skip_verify = endpoint_.insecure,
                .user_agent = "coxctl"}};
  // Like kubectl, coxctl never sends credentials without TLS.
  if (parts.scheme == "https") COX_RETURN_IF_ERROR(add_credentials(out, request));
  if (parts.scheme == "https" && url == endpoint_.server && !endpoint_.tls_server_name.empty()) {
    const std::int64_t port = parse_int64(parts.port).value_or(0);
    out.server.base_url = "https://" + join_host_port(endpoint_.tls_server_name, port);
    out.server.connect_to = join_host_port(parts.host, port);
    if (http::find_header(request.headers, "Host").empty())
      request.headers.emplace_back("Host", parts.authority);
  }
  http::set_proxy(out.server.base_url,
                  endpoint_.proxy_url.empty() ? proxy_of_environment(parts) : endpoint_.proxy_url);
  request.target.insert(0, parts.path);
  request.headers.insert(request.headers.end(), endpoint_.impersonation.begin(),
                         endpoint_.impersonation.end());
  if (!command_id_.empty() && request.method != "GET")
    request.headers.emplace_back("Kubectl-Session", command_id_);
  if (timeout_ms_ > 0 && (request.timeout_ms == 0 || request.timeout_ms > timeout_ms_))
    request.timeout_ms = timeout_ms_;
  if (flags_.verbosity > 0) complain(trace_request(flags_.verbosity, out.server, request));
  return out;
}

bool ClusterAccess::note_status(std::uint64_t login, int status) {
  if (!endpoint_.plugin && endpoint_.token_file.empty()) return false;
  const std::lock_guard lock(mutex_);
  if (login != login_) return status == 401;
  if (status != 401) {
    was_accepted_ = true;
    return false;
  }
  credentials_.expires_unix_ms = 0;
  return was_accepted_;  // if new credentials are refused, a second login would not help
}

}  // namespace coxswain::cli
