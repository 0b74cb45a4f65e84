#include "cli/connection/endpoint.h"

#include <arpa/inet.h>

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::cli {
namespace {

constexpr std::string_view kPluginApi = "client.authentication.k8s.io/";

Error config_mistake(std::string message) {
  return make_error(ErrorCode::kInvalidArgument, std::move(message));
}

// A copy of an entry of the kubeconfig, with the file that it is from.
struct ChosenEntry {
  json::Value body = json::Value::object();
  const ConfigFile* file = nullptr;

  std::string text(std::string_view field, const std::string& flag = "") const {
    return flag.empty() ? body.get_string(field) : flag;
  }
  std::string path(std::string_view field) const { return file == nullptr ? "" : file->resolve(text(field)); }
  Result<PemSource> pem(const std::string& field, const std::string& flag) const {
    if (!flag.empty()) return PemSource{"", flag};
    std::string data = text(field + "-data");
    std::erase(data, '\n');
    std::optional<std::string> decoded = base64_decode(data);
    if (!decoded) return config_mistake(file->path + ": " + field + "-data is not base64");
    return PemSource{*decoded, decoded->empty() ? path(field) : ""};
  }
};

Result<ChosenEntry> choose_entry(const ConfigFiles& config, ConfigSection section, const std::string& name,
                                 bool is_required) {
  if (const json::Value* body = config.find(section, name))
    return ChosenEntry{*body, config.file_of(section, name)};
  if (is_required && !name.empty()) return config.missing(section, name);
  return ChosenEntry();
}

Result<void> choose_server(const ChosenEntry& cluster, const GlobalOptions& flags, Endpoint& out) {
  out.server = cluster.text("server", flags.server);
  out.tls_server_name =
      flags.server.empty() ? cluster.text("tls-server-name", flags.tls_server_name) : flags.tls_server_name;
  out.proxy_url = cluster.text("proxy-url");
  // Each of these two flags replaces both settings of the file.
  const bool flags_decide = flags.insecure || !flags.certificate_authority.empty();
  out.insecure = flags_decide ? flags.insecure : cluster.body.get_bool("insecure-skip-tls-verify");
  COX_ASSIGN_OR_RETURN(
      out.ca,
      (flags_decide ? ChosenEntry() : cluster).pem("certificate-authority", flags.certificate_authority));
  if (out.insecure && !out.ca.empty())
    return config_mistake(
        "certificate-authority and insecure-skip-tls-verify exclude each other: remove one");
  if (!out.server.contains("://")) out.server.insert(0, "https://");
  while (out.server.ends_with('/') && !out.server.ends_with("://")) out.server.pop_back();
  return split_url(out.server).ok()
             ? Result<void>()
             : config_mistake("the server \"" + out.server + "\" is not a URL like https://HOST:PORT");
}

Result<CredentialPlugin> choose_plugin(const ChosenEntry& user, const json::Value& exec) {
  CredentialPlugin plugin{.api_version = exec.get_string("apiVersion"),
                          .command = {exec.get_string("command")},
                          .install_hint = exec.get_string("installHint")};
  const auto refuse = [&](const std::string& rule) {
    return config_mistake(user.file->path + ": in the user's exec, " + rule);
  };
  const bool is_beta = plugin.api_version == std::string(kPluginApi) + "v1beta1";
  if (!is_beta && plugin.api_version != std::string(kPluginApi) + "v1")
    return refuse("apiVersion must be " + std::string(kPluginApi) + "v1 or v1beta1");
  plugin.interactive_mode = exec.get_string("interactiveMode");
  if (is_beta && plugin.interactive_mode.empty()) plugin.interactive_mode = "IfAvailable";
  if (plugin.interactive_mode != "Never" && plugin.interactive_mode != "IfAvailable" &&
      plugin.interactive_mode != "Always")
    return refuse("interactiveMode must be Never, IfAvailable or Always");
  if (plugin.command[0].empty()) return refuse("command must name a program");
  if (plugin.command[0].contains('/')) plugin.command[0] = user.file->resolve(plugin.command[0]);
  for (const json::Value& argument : json::list_at(exec, "args")) {
    if (!argument.is_string()) return refuse("all args must be text; put numbers in quotes");
    plugin.command.push_back(argument.as_string());
  }
  for (const json::Value& variable : json::list_at(exec, "env")) {
    const json::Value* value = variable.find("value");
    if (variable.get_string("name").empty() || (value != nullptr && !value->is_string()))
      return refuse("each entry of env needs a name and a value; put numbers in quotes");
    plugin.environment.push_back(variable.get_string("name") + "=" + variable.get_string("value"));
  }
  return plugin;
}

json::Value cluster_for_plugin(const ChosenEntry& cluster, const Endpoint& endpoint) {
  json::Value out = json::Value::object({{"server", endpoint.server}});
  if (!endpoint.tls_server_name.empty()) out.set("tls-server-name", endpoint.tls_server_name);
  if (endpoint.insecure) out.set("insecure-skip-tls-verify", true);
  if (!endpoint.proxy_url.empty()) out.set("proxy-url", endpoint.proxy_url);
  if (const json::Value* config = find_extension(cluster.body, std::string(kPluginApi) + "exec"))
    out.set("config", *config);
  return out;
}

Result<void> choose_credentials(const ChosenEntry& user, const ChosenEntry& cluster,
                                const GlobalOptions& flags, Endpoint& out) {
  COX_ASSIGN_OR_RETURN(out.certificate, user.pem("client-certificate", flags.client_certificate));
  COX_ASSIGN_OR_RETURN(out.key, user.pem("client-key", flags.client_key));
  if (!out.certificate.empty() && out.key.empty())
    return config_mistake("a client certificate needs its key: set client-key, too");
  out.token = user.text("token", flags.token);
  if (flags.token.empty()) out.token_file = user.path("tokenFile");
  out.basic = user.text("username", flags.username) + ":" + user.text("password", flags.password);
  if (out.basic == ":") out.basic.clear();
  const bool has_token = !out.token.empty() || !out.token_file.empty();
  if (has_token && !out.basic.empty())
    return config_mistake("a token and a username with a password exclude each other: remove one");
  if (has_token || !out.basic.empty() || !out.certificate.empty()) return {};
  if (const json::Value* exec = json::object_at(user.body, "exec")) {
    COX_ASSIGN_OR_RETURN(out.plugin, choose_plugin(user, *exec));
    if (exec->get_bool("provideClusterInfo")) out.plugin->cluster = cluster_for_plugin(cluster, out);
  } else if (const json::Value* provider = json::object_at(user.body, "auth-provider")) {
    if (provider->get_string("name") == "oidc") out.token = provider->get_string_path({"config", "id-token"});
    if (out.token.empty())
      return config_mistake("coxctl cannot log in with the auth-provider of the user \"" + out.user +
                            "\": use your provider's exec plugin instead");
  }
  return {};
}

Result<void> choose_impersonation(const ChosenEntry& user, const GlobalOptions& flags, Endpoint& out) {
  auto& headers = out.impersonation;
  const std::string name = user.text("as", flags.as), uid = user.text("as-uid", flags.as_uid);
  if (!uid.empty()) headers.emplace_back("Impersonate-Uid", uid);
  for (const std::string& group :
       flags.as_groups.empty() ? json::strings_in(json::list_at(user.body, "as-groups")) : flags.as_groups)
    headers.emplace_back("Impersonate-Group", group);
  for (const std::string& pair : flags.as_extras) {
    const std::size_t equals = pair.find('=');
    if (equals == 0 || equals == std::string::npos) return config_mistake("--as-user-extra needs KEY=VALUE");
    headers.emplace_back("Impersonate-Extra-" + url_encode(pair.substr(0, equals)), pair.substr(equals + 1));
  }
  if (const json::Value* extras = json::object_at(user.body, "as-user-extra");
      extras && flags.as_extras.empty())
    for (const json::Member& extra : extras->as_object())
      for (const std::string& value : json::strings_in(json::list_at(*extras, extra.first)))
        headers.emplace_back("Impersonate-Extra-" + url_encode(extra.first), value);
  if (name.empty() && !headers.empty())
    return config_mistake("only a user can be impersonated with groups, a UID or extras: add --as");
  if (!name.empty()) headers.emplace(headers.begin(), "Impersonate-User", name);
  return {};
}

// The bytes of an IP address; "" for other text.
std::string address_bytes(const std::string& text) {
  char bytes[16];
  if (::inet_pton(AF_INET, text.c_str(), bytes) == 1) return {bytes, 4};
  return ::inet_pton(AF_INET6, text.c_str(), bytes) == 1 ? std::string(bytes, 16) : "";
}

bool range_has(const std::string& range, const std::string& address) {
  const std::size_t slash = range.find('/');
  const std::string first = address_bytes(range.substr(0, slash));
  const std::uint64_t bits = parse_uint64(range.substr(slash + 1)).value_or(UINT64_MAX);
  if (address.empty() || first.size() != address.size() || bits > first.size() * 8) return false;
  for (std::size_t bit = 0; bit < bits; ++bit)
    if (((first[bit / 8] ^ address[bit / 8]) & (0x80 >> bit % 8)) != 0) return false;
  return true;
}

// Splits HOST, HOST:PORT, [HOST] or [HOST]:PORT. A bare IPv6 address has no port.
std::pair<std::string, std::string> host_and_port(const std::string& text) {
  const std::size_t colon = text.rfind(':');
  const bool has_port =
      colon != std::string::npos && colon > 0 && (text[colon - 1] == ']' || text.find(':') == colon);
  std::string host = has_port ? text.substr(0, colon) : text;
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  return {to_lower(host), has_port ? text.substr(colon + 1) : ""};
}

}  // namespace

Result<Endpoint> choose_endpoint(const ConfigFiles& config, const GlobalOptions& flags) {
  Endpoint out;
  out.context = flags.context.empty() ? config.current_context() : flags.context;
  COX_ASSIGN_OR_RETURN(const ChosenEntry context, choose_entry(config, kContextSection, out.context, true));
  out.ns = context.text("namespace");
  out.user = context.text("user", flags.user);
  out.protection = protection_of(context.body);
  const std::string cluster_name = context.text("cluster", flags.cluster);
  const bool needs_cluster = flags.server.empty() || !flags.cluster.empty();
  COX_ASSIGN_OR_RETURN(const ChosenEntry cluster,
                       choose_entry(config, kClusterSection, cluster_name, needs_cluster));
  COX_ASSIGN_OR_RETURN(const ChosenEntry user,
                       choose_entry(config, kUserSection, out.user, !flags.user.empty()));
  if (cluster.text("server", flags.server).empty()) {
    if (std::ranges::none_of(config.files, &ConfigFile::exists))
      return make_error(ErrorCode::kNotFound,
                        "no kubeconfig found (" + config.paths() +
                            "): set KUBECONFIG to the file of your cluster, or use --kubeconfig");
    return config_mistake(config.paths() + (out.context.empty() && cluster_name.empty()
                                                ? " has no current-context: choose one with `coxctl use`"
                                                : " has no server for the cluster \"" + cluster_name +
                                                      "\": add it with `coxctl config set-cluster`"));
  }
  COX_RETURN_IF_ERROR(choose_server(cluster, flags, out));
  COX_RETURN_IF_ERROR(choose_credentials(user, cluster, flags, out));
  COX_RETURN_IF_ERROR(choose_impersonation(user, flags, out));
  return out;
}

ConfigFile config_of_pod(const std::string& server, const std::string& folder, const std::string& ns) {
  const std::string name = "in-cluster";
  ConfigFiles config{{{.path = folder + "/"}}};
  config.find_or_add(kClusterSection, name) =
      json::Value::object({{"server", server}, {"certificate-authority", "ca.crt"}});
  config.find_or_add(kUserSection, name).set("tokenFile", "token");
  config.find_or_add(kContextSection, name) =
      json::Value::object({{"cluster", name}, {"user", name}, {"namespace", ns}});
  config.set_current_context(name);
  return config.files[0];
}

Result<UrlParts> split_url(const std::string& url) {
  const std::size_t colon = url.find("://");
  const Error wrong = config_mistake("\"" + url + "\" is not a URL like https://HOST:PORT");
  if (colon == std::string::npos) return wrong;
  const std::size_t slash = std::min(url.find('/', colon + 3), url.size());
  UrlParts out{.scheme = to_lower(url.substr(0, colon)),
               .authority = url.substr(colon + 3, slash - colon - 3),
               .path = url.substr(slash)};
  while (out.path.ends_with('/')) out.path.pop_back();
  std::tie(out.host, out.port) = host_and_port(out.authority);
  if (out.port.empty()) out.port = out.scheme == "http" ? "80" : "443";
  const bool is_valid = (out.scheme == "http" || out.scheme == "https") && !out.host.empty() &&
                        parse_uint64(out.port).value_or(UINT64_MAX) <= 65535 &&
                        url.find_first_of("?# ") == std::string::npos && !out.host.contains('@');
  if (!is_valid) return wrong;
  return out;
}

bool bypasses_proxy(const UrlParts& server, const std::string& no_proxy) {
  const std::string address = address_bytes(server.host);
  if (server.host == "localhost" || range_has("127.0.0.0/8", address) || range_has("::1/128", address))
    return true;
  return std::ranges::any_of(split(no_proxy, ','), [&](const std::string& written) {
    const std::string rule(trim(written));
    if (rule == "*") return true;
    if (rule.contains('/')) return range_has(rule, address);
    const auto [host, port] = host_and_port(rule.substr(rule.starts_with("*.") ? 1 : 0));
    if (host.empty() || (!port.empty() && port != server.port)) return false;
    if (!address.empty()) return address_bytes(host) == address;
    return server.host == host || server.host.ends_with(host.starts_with('.') ? host : "." + host);
  });
}

Result<std::int64_t> parse_request_timeout_ms(const std::string& text) {
  if (text == "0") return 0;
  if (const auto ms = parse_duration_ms(parse_uint64(text) ? text + "s" : text)) return *ms;
  return config_mistake("--request-timeout must be a number of seconds, or a duration like 500ms or 2m");
}

}  // namespace coxswain::cli
