#include "cli/commands/config_set.h"

#include <unistd.h>

#include <climits>
#include <map>

#include "cli/connection/config_disk.h"
#include "cli/connection/config_edit.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::cli {
namespace {

// The flags of one subcommand. An empty value removes a field, so it differs from a flag that is not given.
class EntryFlags {
 public:
  std::string name;
  bool embeds = false, current = false;
  std::vector<std::string> exec_args, exec_env, provider_args;

  Argument text(const std::string& flag, std::string help, Rules rules = {}) {
    return {flag, &(values_[flag.substr(flag.rfind("--") + 2)] = kNotGiven), std::move(help),
            std::move(rules)};
  }
  Argument yes_or_no(const std::string& flag, std::string help) {
    return text(flag, std::move(help), {.one_of = {"true", "false"}, .without_value = "true"});
  }
  // A flag before the name of the command has been read as a global one.
  void adopt(const std::string& flag, const std::string& global_value) {
    if (!given(flag) && !global_value.empty()) values_[flag] = global_value;
  }
  bool given(const std::string& flag) const { return values_.at(flag) != kNotGiven; }
  std::string operator[](const std::string& flag) const { return given(flag) ? values_.at(flag) : ""; }

  void copy_to(json::Value& entry, const std::string& flag, const std::string& field = "") const {
    if (!given(flag)) return;
    const std::string& key = field.empty() ? flag : field;
    if ((*this)[flag].empty())
      entry.erase(key);
    else
      entry.set(key, (*this)[flag]);
  }

 private:
  static constexpr std::string_view kNotGiven{"\0", 1};  // no argument of a process can be this
  std::map<std::string, std::string> values_;
};

Error flag_mistake(std::string message) {
  return make_error(ErrorCode::kInvalidArgument, std::move(message));
}

// Sets the field FLAG to the path of a certificate or key, or with --embed-certs FLAG-data to its content.
Result<void> set_pem_field(const EntryFlags& flags, const std::string& flag, const ConfigFile& file,
                           json::Value& entry) {
  if (flags.given(flag)) entry.erase(flag);
  if (flags[flag].empty()) return {};
  entry.erase(flag + "-data");
  if (flags.embeds) {
    COX_ASSIGN_OR_RETURN(const std::string bytes, read_file(flags[flag]));
    entry.set(flag + "-data", base64_encode(bytes));
    return {};
  }
  char folder[PATH_MAX];
  if (::getcwd(folder, sizeof folder) == nullptr)
    return flag_mistake("the current folder is gone: change to another one");
  entry.set(flag, path_for_config(flags[flag], file.path, folder));
  return {};
}

Result<std::string> set_cluster(ConfigFiles& config, EntryFlags& flags, const GlobalOptions& global) {
  const std::string ca = "certificate-authority", insecure = "insecure-skip-tls-verify";
  flags.adopt("server", global.server);
  flags.adopt("tls-server-name", global.tls_server_name);
  flags.adopt(ca, global.certificate_authority);
  flags.adopt(insecure, global.insecure ? "true" : "");
  if (flags[insecure] == "true" && !flags[ca].empty())
    return flag_mistake("--" + ca + " and --" + insecure + " exclude each other: leave out one");
  if (flags.embeds && flags[ca].empty()) return flag_mistake("--embed-certs needs --" + ca);
  json::Value& cluster = config.find_or_add(kClusterSection, flags.name);
  if (flags.given("server")) cluster.erase("tls-server-name");
  for (const char* flag : {"server", "tls-server-name", "proxy-url"}) flags.copy_to(cluster, flag);
  if (flags.given(insecure) || !flags[ca].empty()) cluster.erase(insecure);
  if (flags[insecure] == "true") {
    cluster.set(insecure, true);
    cluster.erase(ca);
    cluster.erase(ca + "-data");
  }
  COX_RETURN_IF_ERROR(set_pem_field(flags, ca, *config.file_of(kClusterSection, flags.name), cluster));
  return "Cluster \"" + flags.name + "\" set.";
}

std::vector<std::string> split_at_commas(const std::vector<std::string>& values) {
  return values.empty() ? values : split(join(values, ","), ',');
}

// Applies KEY=VALUE, and KEY- which removes the key.
Result<void> apply_pairs(const std::vector<std::string>& pairs, const std::string& flag, json::Value& map) {
  for (const std::string& pair : pairs) {
    const std::size_t equals = pair.find('=');
    if (equals != std::string::npos && equals > 0)
      map.set(pair.substr(0, equals), pair.substr(equals + 1));
    else if (pair.size() > 1 && pair.ends_with('-'))
      map.erase(pair.substr(0, pair.size() - 1));
    else
      return flag_mistake(flag + " must be KEY=VALUE, or KEY- to remove the key");
  }
  return {};
}

Result<void> set_exec(const EntryFlags& flags, json::Value& user) {
  if (flags.given("exec-command")) {
    object_member(user, "exec").set("command", flags["exec-command"]);
    user["exec"].erase("args");
  }
  if (json::object_at(user, "exec") == nullptr) {
    const bool has_flags = flags.given("exec-api-version") || flags.given("exec-interactive-mode") ||
                           flags.given("exec-provide-cluster-info") || !flags.exec_args.empty() ||
                           !flags.exec_env.empty();
    return has_flags ? flag_mistake("the user has no credential plugin yet: add --exec-command")
                     : Result<void>();
  }
  json::Value& exec = user["exec"];
  flags.copy_to(exec, "exec-api-version", "apiVersion");
  flags.copy_to(exec, "exec-interactive-mode", "interactiveMode");
  if (flags.given("exec-provide-cluster-info"))
    exec.set("provideClusterInfo", flags["exec-provide-cluster-info"] == "true");
  if (!flags.exec_args.empty()) exec.set("args", json::list_of_strings(split_at_commas(flags.exec_args)));
  if (flags.exec_env.empty()) return {};
  json::Value variables = json::Value::object();
  for (const json::Value& variable : json::list_at(exec, "env"))
    variables.set(variable.get_string("name"), variable.get_string("value"));
  COX_RETURN_IF_ERROR(apply_pairs(flags.exec_env, "--exec-env", variables));
  json::Value& list = exec.set("env", json::Value::array());
  for (const auto& [name, value] : variables.as_object())
    list.push_back(json::Value::object({{"name", name}, {"value", value}}));
  return {};
}

Result<std::string> set_credentials(ConfigFiles& config, EntryFlags& flags, const GlobalOptions& global) {
  flags.adopt("client-certificate", global.client_certificate);
  flags.adopt("client-key", global.client_key);
  flags.adopt("token", global.token);
  flags.adopt("username", global.username);
  flags.adopt("password", global.password);
  const bool sets_token = !flags["token"].empty(),
             sets_basic = !(flags["username"] + flags["password"]).empty();
  if (sets_token && sets_basic)
    return flag_mistake("--token excludes --username and --password: leave out one");
  if (flags.embeds && (flags["client-certificate"] + flags["client-key"]).empty())
    return flag_mistake("--embed-certs needs --client-certificate or --client-key");
  json::Value& user = config.find_or_add(kUserSection, flags.name);
  for (const char* flag : {"client-certificate", "client-key"})
    COX_RETURN_IF_ERROR(set_pem_field(flags, flag, *config.file_of(kUserSection, flags.name), user));
  for (const char* flag : {"token", "username", "password"}) flags.copy_to(user, flag);
  if (sets_basic) user.erase("token");
  if (sets_token)
    for (const char* field : {"username", "password"}) user.erase(field);
  if (flags.given("auth-provider") &&
      user.get_string_path({"auth-provider", "name"}) != flags["auth-provider"])
    user.set("auth-provider", json::Value::object({{"name", flags["auth-provider"]}}));
  if (json::object_at(user, "auth-provider") != nullptr)
    COX_RETURN_IF_ERROR(apply_pairs(split_at_commas(flags.provider_args), "--auth-provider-arg",
                                    object_member(user["auth-provider"], "config")));
  else if (!flags.provider_args.empty())
    return flag_mistake("--auth-provider-arg needs --auth-provider");
  COX_RETURN_IF_ERROR(set_exec(flags, user));
  return "User \"" + flags.name + "\" set.";
}

Result<std::string> set_context(ConfigFiles& config, EntryFlags& flags, const GlobalOptions& global) {
  flags.adopt("cluster", global.cluster);
  flags.adopt("user", global.user);
  flags.adopt("namespace", global.ns);
  const std::string name = flags.current ? config.current_context() : flags.name;
  if (name.empty()) return flag_mistake("there is no current context: name one instead of --current");
  const bool exists = config.find(kContextSection, name) != nullptr;
  json::Value& context = config.find_or_add(kContextSection, name);
  for (const char* flag : {"cluster", "user", "namespace"}) flags.copy_to(context, flag);
  return "Context \"" + name + (exists ? "\" modified." : "\" created.");
}

std::function<int(const GlobalOptions&)> entry_action(std::shared_ptr<EntryFlags> flags,
                                                      Result<std::string> (*set)(ConfigFiles&, EntryFlags&,
                                                                                 const GlobalOptions&)) {
  return [flags, set](const GlobalOptions& global) {
    if (flags->name.empty() != flags->current)
      return fail_usage(flags->current ? "a name and --current exclude each other: leave out one"
                                       : "give the name of the entry");
    return change_config(global, [&](ConfigFiles& config) { return set(config, *flags, global); });
  };
}

Command set_credentials_command() {
  auto f = std::make_shared<EntryFlags>();
  const Rules file{.offer = Offer::kFiles}, each{.one_value = true};
  return {
      .name = "set-credentials",
      .summary = "Add a user, or change some of its fields",
      .examples =
          "Examples:\n"
          "  coxctl config set-credentials ann --client-certificate ann.crt --client-key ann.key\n"
          "  coxctl config set-credentials sso --exec-command kubelogin --exec-arg get-token \\\n"
          "    --exec-api-version client.authentication.k8s.io/v1 --exec-interactive-mode IfAvailable",
      .arguments =
          {{"name", &f->name, "The name of the user", {.required = true, .offer = Offer::kUsers}},
           f->text("--client-certificate", "File with the certificate", file),
           f->text("--client-key", "File with its key", file),
           {"--embed-certs", &f->embeds, "Copy these files into the kubeconfig"},
           f->text("--token", "Bearer token"),
           f->text("--username", "Name for basic authentication"),
           f->text("--password", "Password for basic authentication"),
           f->text("--exec-command", "Program that prints credentials; removes the old arguments"),
           f->text("--exec-api-version", "Version of its ExecCredential"),
           {"--exec-arg", &f->exec_args, "Its arguments, with commas between them; may be repeated", each},
           {"--exec-env", &f->exec_env, "NAME=VALUE for its environment, or NAME- to remove one", each},
           f->text("--exec-interactive-mode", "Whether it reads from the terminal",
                   {.one_of = {"Never", "IfAvailable", "Always"}}),
           f->yes_or_no("--exec-provide-cluster-info", "Tell it the server and the CA"),
           f->text("--auth-provider", "Name of an authentication provider of older clients"),
           {"--auth-provider-arg", &f->provider_args, "KEY=VALUE for it, or KEY- to remove one", each}},
      .run = entry_action(f, &set_credentials)};
}

}  // namespace

int change_config(const GlobalOptions& global,
                  const std::function<Result<std::string>(ConfigFiles&)>& change) {
  std::string line;
  const Result<void> done = change_config_files(global.kubeconfig, [&](ConfigFiles& config) -> Result<void> {
    COX_ASSIGN_OR_RETURN(line, change(config));
    return {};
  });
  if (!done.ok()) return fail(done.error());
  say(line + "\n");
  return 0;
}

std::vector<Command> config_set_commands() {
  auto cluster = std::make_shared<EntryFlags>(), context = std::make_shared<EntryFlags>();
  return {
      {.name = "set-cluster",
       .summary = "Add a cluster, or change some of its fields",
       .examples = "Example:\n  coxctl config set-cluster lab --server https://lab:6443 "
                   "--certificate-authority ca.crt",
       .arguments = {{"name",
                      &cluster->name,
                      "The name of the cluster",
                      {.required = true, .offer = Offer::kClusters}},
                     cluster->text("--server", "URL of the api-server"),
                     cluster->text("--certificate-authority", "File with the CA", {.offer = Offer::kFiles}),
                     {"--embed-certs", &cluster->embeds, "Copy that file into the kubeconfig"},
                     cluster->text("--tls-server-name", "Name that the server's certificate must have"),
                     cluster->yes_or_no("--insecure-skip-tls-verify", "Accept any certificate of the server"),
                     cluster->text("--proxy-url", "URL of a proxy: http, https or socks5")},
       .run = entry_action(cluster, &set_cluster)},
      {.name = "set-context",
       .summary = "Add a context, or change some of its fields",
       .examples = "Example:\n  coxctl config set-context lab --cluster lab --user ann",
       .arguments = {{"name", &context->name, "The name of the context", {.offer = Offer::kContexts}},
                     {"--current", &context->current, "Change the current context"},
                     context->text("--cluster", "Its cluster"),
                     context->text("--user", "Its user"),
                     context->text("-n,--namespace", "Its namespace")},
       .run = entry_action(context, &set_context)},
      set_credentials_command()};
}

}  // namespace coxswain::cli
