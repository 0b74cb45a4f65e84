#include "cli/connection/credential_plugin.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstring>

#include "cli/connection/config_disk.h"
#include "libs/api/yaml/yaml.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::cli {
namespace {

constexpr std::size_t kMostPluginOutput = 1 << 20;
std::atomic<bool> login_may_use_terminal = true;
PluginPolicy plugin_policy;

Error login_failure(std::string message) {
  return make_error(ErrorCode::kUnauthenticated, std::move(message));
}

std::vector<std::string> plugin_environment(const CredentialPlugin& plugin, const std::string& ca_pem,
                                            bool is_interactive) {
  json::Value spec = json::Value::object({{"interactive", is_interactive}});
  if (plugin.cluster.is_object()) {
    json::Value& cluster = spec.set("cluster", plugin.cluster);
    if (!ca_pem.empty()) cluster.set("certificate-authority-data", base64_encode(ca_pem));
  }
  std::vector<std::string> own = plugin.environment, all;
  own.push_back("KUBERNETES_EXEC_INFO=" +
                json::write(json::Value::object(
                    {{"kind", "ExecCredential"}, {"apiVersion", plugin.api_version}, {"spec", spec}})));
  for (char** variable = environ; *variable != nullptr; ++variable) all.emplace_back(*variable);
  for (const std::string& variable : own) {
    const std::string name = variable.substr(0, variable.find('=') + 1);
    std::erase_if(all, [&](const std::string& other) { return other.starts_with(name); });
    all.push_back(variable);
  }
  return all;
}

// Returns the file that posix_spawnp() runs for `command`, or "".
std::string program_in_path(const std::string& command) {
  if (command.contains('/')) return command;
  for (const std::string& folder : split(environment_value("PATH"), ':')) {
    std::string path = (folder.empty() ? "." : folder) + "/" + command;
    if (struct stat status{};
        ::stat(path.c_str(), &status) == 0 && S_ISREG(status.st_mode) && ::access(path.c_str(), X_OK) == 0)
      return path;
  }
  return "";
}

bool is_allowed_plugin(const std::string& command) {
  if (plugin_policy.name != "Allowlist") return plugin_policy.name != "DenyAll";
  const std::string path = program_in_path(command);
  return std::ranges::any_of(plugin_policy.allowed, [&](const std::string& entry) {
    return entry == command || (!path.empty() && program_in_path(entry) == path);
  });
}

std::vector<char*> pointers_to(const std::vector<std::string>& texts) {
  std::vector<char*> out;
  for (const std::string& text : texts) out.push_back(const_cast<char*>(text.c_str()));
  out.push_back(nullptr);
  return out;
}

// Returns 0 or an errno. Without a terminal, the plugin must not take input that is meant for the command.
int start_plugin(const CredentialPlugin& plugin, const std::vector<std::string>& environment,
                 bool is_interactive, int output, pid_t& pid) {
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  ::posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
  if (!is_interactive) ::posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
  posix_spawnattr_t attributes;  // a command may have blocked Ctrl-C in order to wait for it
  sigset_t none;
  ::sigemptyset(&none);
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setsigmask(&attributes, &none);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
  const int error = ::posix_spawnp(&pid, plugin.command[0].c_str(), &actions, &attributes,
                                   pointers_to(plugin.command).data(), pointers_to(environment).data());
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&actions);
  return error;
}

}  // namespace

Result<ClientCredentials> parse_plugin_output(std::string_view output, std::string_view api_version) {
  const Result<json::Value> as_json = json::parse(output);
  const json::Value answer = as_json.ok() ? *as_json : yaml::parse(output).value_or({});
  if (answer.get_string("kind") != "ExecCredential") return login_failure("did not print an ExecCredential");
  if (answer.get_string("apiVersion") != api_version)
    return login_failure("does not answer in the apiVersion of the kubeconfig, " + std::string(api_version));
  ClientCredentials out{answer.get_string_path({"status", "token"}),
                        answer.get_string_path({"status", "clientCertificateData"}),
                        answer.get_string_path({"status", "clientKeyData"})};
  if (out.certificate_pem.empty() != out.key_pem.empty() || (out.token.empty() && out.key_pem.empty()))
    return login_failure("printed neither a token nor a certificate with its key");
  const std::string expiration = answer.get_string_path({"status", "expirationTimestamp"});
  if (!expiration.empty() && !parse_rfc3339(expiration, &out.expires_unix_ms))
    return login_failure("printed an expirationTimestamp that is not a time");
  return out;
}

void restrict_credential_plugins(PluginPolicy policy) { plugin_policy = std::move(policy); }

void allow_interactive_login(bool is_allowed) { login_may_use_terminal = is_allowed; }

Result<ClientCredentials> run_credential_plugin(const CredentialPlugin& plugin, const std::string& ca_pem) {
  const auto failure = [&](const std::string& what, const std::string& advice) {
    return login_failure("the credential plugin " + plugin.command[0] + " " + what + ". " + advice);
  };
  if (!is_allowed_plugin(plugin.command[0]))
    return failure("is not allowed by the credentialPluginPolicy of your kuberc file",
                   "If you trust it, allow it with `coxctl kuberc set --section credentialplugin`");
  const bool is_interactive =
      login_may_use_terminal && plugin.interactive_mode != "Never" && ::isatty(STDIN_FILENO) == 1;
  if (plugin.interactive_mode == "Always" && !is_interactive)
    return failure("needs a terminal as its standard input", "Run the command in a terminal");
  int ends[2] = {-1, -1};
  pid_t pid = 0;
  int error = ::pipe2(ends, O_CLOEXEC) == 0 ? 0 : errno;
  const Descriptor reading(ends[0]);
  if (const Descriptor writing(ends[1]); writing)
    error = start_plugin(plugin, plugin_environment(plugin, ca_pem, is_interactive), is_interactive, ends[1],
                         pid);
  if (error != 0)
    return failure(
        std::string("cannot be started: ") + std::strerror(error),
        plugin.install_hint.empty() ? "Install it, or correct the kubeconfig" : plugin.install_hint);
  std::string output;
  char buffer[4096];
  for (ssize_t count = 0; output.size() <= kMostPluginOutput;) {
    count = ::read(reading.get(), buffer, sizeof buffer);
    if (count == 0 || (count < 0 && errno != EINTR)) break;
    if (count > 0) output.append(buffer, static_cast<std::size_t>(count));
  }
  if (output.size() > kMostPluginOutput) ::kill(pid, SIGKILL);
  int status = 0;
  while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) continue;
  const std::string advice = "Run it by itself to see why";
  if (output.size() > kMostPluginOutput) return failure("printed more than 1 MiB", advice);
  if (WIFSIGNALED(status))
    return failure("was ended by the signal " + std::to_string(WTERMSIG(status)), advice);
  if (status != 0) return failure("failed with the exit code " + std::to_string(WEXITSTATUS(status)), advice);
  Result<ClientCredentials> credentials = parse_plugin_output(output, plugin.api_version);
  if (!credentials.ok()) return failure(credentials.error().message, advice);
  return credentials;
}

}  // namespace coxswain::cli
