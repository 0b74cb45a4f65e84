#include "cli/generate/generators.h"

#include <algorithm>
#include <climits>
#include <map>

#include "cli/json_text.h"
#include "libs/api/meta/names.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/string_list.h"
#include "libs/store/backup/sha256.h"

namespace coxswain::cli::generate {
namespace {

using json::list_of_strings;

constexpr char kRbacVersion[] = "rbac.authorization.k8s.io/v1";

Value named(const Inputs& in, const char* api_version, const char* kind, Value object = {}) {
  object.set("apiVersion", api_version);
  object.set("kind", kind);
  object["metadata"].set("name", in.name);
  return object;
}

Value part_of(const Value& object, std::initializer_list<std::string_view> path) {
  const Value* found = object.find_path(path);
  return found == nullptr ? Value() : *found;
}

bool is_in(const Words& words, const std::string& word) { return std::ranges::count(words, word) > 0; }

Words without_repeats(const Words& words) {
  Words unique;
  for (const std::string& word : words)
    if (!is_in(unique, word)) unique.push_back(word);
  return unique;
}

// --- ConfigMaps and Secrets

using Entries = std::map<std::string, std::string>;

Result<void> add_entry(Entries& entries, const std::string& key, std::string value) {
  if (const api::NameErrors errors = api::check_config_map_key(key); !errors.empty())
    return invalid_input("\"" + key + "\" is not a valid key name: " + errors[0]);
  if (entries.emplace(key, std::move(value)).second) return {};
  return invalid_input("cannot add key \"" + key + "\", another key by that name already exists");
}

// `source` is FILE, KEY=FILE or FOLDER.
Result<void> add_files(Entries& entries, const std::string& source, Sources& sources) {
  const Words parts = split(source, '=');
  const std::string& path = parts.back();
  if (parts.size() > 2 || parts[0].empty() || path.empty())
    return invalid_input("--from-file must be FILE, KEY=FILE or FOLDER, not \"" + source + "\"");
  COX_ASSIGN_OR_RETURN(const std::optional<Words> folder, sources.files_in(path));
  if (folder && parts.size() == 2) return invalid_input("cannot give a key name for a directory path");
  const std::string own_key = parts.size() == 2 ? parts[0] : path.substr(path.rfind('/') + 1);
  for (const std::string& key : folder.value_or(Words{own_key})) {
    COX_ASSIGN_OR_RETURN(std::string content, sources.read(folder ? path + "/" + key : path));
    COX_RETURN_IF_ERROR(add_entry(entries, key, std::move(content)));
  }
  return {};
}

// A line without "=" takes its value from the environment. Quotes are a part of the value.
Result<void> add_env_file(Entries& entries, const std::string& path, Sources& sources) {
  COX_ASSIGN_OR_RETURN(std::string text, sources.read(path));
  if (!json::is_utf8(text)) return invalid_input(path + " is not UTF-8: use --from-file for it");
  if (text.starts_with("\xEF\xBB\xBF")) text.erase(0, 3);
  int number = 0;
  for (std::string& line : split(text, '\n')) {
    ++number;
    if (line.ends_with('\r')) line.pop_back();
    line.erase(0, line.find_first_not_of(" \t"));
    if (line.empty() || line[0] == '#') continue;
    const std::string key = line.substr(0, line.find('='));
    if (!api::check_config_map_key(key).empty())
      return invalid_input(path + ", line " + std::to_string(number) +
                           ": write KEY=VALUE, with a key of letters, digits, -, _ and .");
    COX_RETURN_IF_ERROR(
        add_entry(entries, key, key == line ? sources.environment(key) : line.substr(key.size() + 1)));
  }
  return {};
}

Result<Entries> entries_of(const Inputs& in, Sources& sources) {
  if (!in.env_files.empty() && !(in.files.empty() && in.literals.empty()))
    return invalid_input("from-env-file cannot be combined with from-file or from-literal");
  Entries entries;
  for (const std::string& source : comma_separated(in.files))
    COX_RETURN_IF_ERROR(add_files(entries, source, sources));
  for (const std::string& path : comma_separated(in.env_files))
    COX_RETURN_IF_ERROR(add_env_file(entries, path, sources));
  for (const std::string& literal : in.literals) {
    COX_ASSIGN_OR_RETURN(const Assignment pair, assignment("--from-literal", literal));
    COX_RETURN_IF_ERROR(add_entry(entries, pair.key, pair.value));
  }
  return entries;
}

Value with_entries(const Inputs& in, const Entries& entries, bool is_secret, const std::string& type = {}) {
  Value data = Value::object(), binary;
  for (const auto& [key, bytes] : entries) {
    const bool is_text = !is_secret && json::is_utf8(bytes);
    (is_text || is_secret ? data : binary).set(key, is_text ? bytes : base64_encode(bytes));
  }
  const char* kind = is_secret ? "Secret" : "ConfigMap";
  Value object = named(in, "v1", kind, shaped("{data: $0, binaryData: $1, type: $2}", {data, binary, type}));
  if (!in.append_hash) return object;
  Value hashed = shaped("{kind: $0, name: $1, binaryData: $2}", {kind, in.name, binary});
  hashed.set("data", data);
  if (is_secret) hashed.set("type", type);
  store::Sha256 hash;
  hash.add(compact_json(hashed));
  std::string name = in.name + "-";
  for (const char byte : hash.finish().substr(0, 5))  // kubectl's digits, which cannot form words
    for (const int shift : {4, 0}) name += "gh2k456789mbcdtf"[(byte >> shift) & 15];
  object["metadata"].set("name", name);
  return object;
}

Result<Value> config_map(const Inputs& in, Sources& sources) {
  COX_ASSIGN_OR_RETURN(const Entries entries, entries_of(in, sources));
  return with_entries(in, entries, false);
}

Result<Value> generic_secret(const Inputs& in, Sources& sources) {
  COX_ASSIGN_OR_RETURN(const Entries entries, entries_of(in, sources));
  return with_entries(in, entries, true, in.type);
}

Result<Value> registry_secret(const Inputs& in, Sources& sources) {
  const std::string key = ".dockerconfigjson";
  const bool has_login = !in.username.empty() && !in.password.empty() && !in.registry.empty();
  if (in.files.empty() != has_login)
    return invalid_input("give either --from-file, or --docker-username and --docker-password");
  Entries entries;
  for (const std::string& file : comma_separated(in.files))
    COX_RETURN_IF_ERROR(add_files(entries, !file.contains('=') ? key + "=" + file : file, sources));
  if (has_login) {
    entries[key] = "{\"auths\":{" + compact_json(in.registry) +
                   ":{\"username\":" + compact_json(in.username) +
                   ",\"password\":" + compact_json(in.password) +
                   (in.email.empty() ? "" : ",\"email\":" + compact_json(in.email)) + ",\"auth\":\"" +
                   base64_encode(in.username + ":" + in.password) + "\"}}}";
  }
  return with_entries(in, entries, true, "kubernetes.io/dockerconfigjson");
}

Result<Value> tls_secret(const Inputs& in, Sources& sources) {
  COX_ASSIGN_OR_RETURN(const std::string certificate, sources.read(in.certificate));
  COX_ASSIGN_OR_RETURN(const std::string key, sources.read(in.key));
  if (!sources.is_key_pair(certificate, key))
    return invalid_input(
        "--cert and --key must be a certificate and its private key, in PEM and without a password");
  return with_entries(in, {{"tls.crt", certificate}, {"tls.key", key}}, true, "kubernetes.io/tls");
}

// --- Workloads

Value container_of(const Inputs& in, const std::string& name, const std::string& image) {
  return shaped("{name: $0, image: $1, command: $2, resources: {}}",
                {name, image, list_of_strings(in.command)});
}

Result<Value> deployment(const Inputs& in, Sources& sources) {
  const Words images = comma_separated(in.images);
  if (images.empty() || (images.size() > 1 && !in.command.empty()))
    return invalid_input("give one --image, or several without a command");
  COX_ASSIGN_OR_RETURN(const Value replicas, number_of("--replicas", in.replicas, 0, INT_MAX));
  COX_ASSIGN_OR_RETURN(const Value port, port_of("--port", in.port));
  json::Array containers;
  for (const std::string& image : images) {
    std::string name = image.substr(image.rfind('/') + 1);
    name = name.substr(0, name.find_first_of(":@"));
    if (name.find_first_of("_.") != std::string::npos) name += "-" + sources.random_suffix();
    std::ranges::replace_if(
        name, [](char c) { return c == '_' || c == '.'; }, '-');
    containers.push_back(container_of(in, name, image));
  }
  if (!port.is_null()) containers[0].set("ports", shaped("[{containerPort: $0}]", {port}));
  return named(in, "apps/v1", "Deployment",
               shaped("{metadata: {labels: {app: $0}}, status: {}, spec: {replicas: $1, strategy: {},"
                      " selector: {matchLabels: {app: $0}},"
                      " template: {metadata: {labels: {app: $0}}, spec: {containers: $2}}}}",
                      {in.name, replicas, containers}));
}

Result<Value> job_spec(const Inputs& in, const std::string& restart) {
  if (in.images.size() != 1) return invalid_input("give one --image");
  return shaped("{template: {metadata: {}, spec: {containers: [$0], restartPolicy: $1}}}",
                {container_of(in, in.name, in.images[0]), restart});
}

Result<Value> job(const Inputs& in, Sources& sources) {
  if (in.images.empty() == in.from.empty())
    return invalid_input("either --image or --from must be specified");
  if (in.from.empty()) {
    COX_ASSIGN_OR_RETURN(const Value spec, job_spec(in, "Never"));
    return named(in, "batch/v1", "Job", shaped("{spec: $0, status: {}}", {spec}));
  }
  if (!in.command.empty()) return invalid_input("cannot specify --from and command");
  COX_ASSIGN_OR_RETURN(const Value cron, sources.get(in.from));
  if (cron.get_string("kind") != "CronJob") return invalid_input("--from must be cronjob/NAME");
  const Value model = part_of(cron, {"spec", "jobTemplate"});
  Value annotations = part_of(model, {"metadata", "annotations"});
  if (!annotations.is_object()) annotations = Value::object();
  if (Value& how = annotations["cronjob.kubernetes.io/instantiate"]; how.is_null()) how = "manual";
  return named(in, "batch/v1", "Job",
               shaped("{spec: $0, status: {}, metadata: {annotations: $1, labels: $2, ownerReferences:"
                      " [{apiVersion: batch/v1, kind: CronJob, name: $3, uid: $4, controller: true}]}}",
                      {part_of(model, {"spec"}), annotations, part_of(model, {"metadata", "labels"}),
                       part_of(cron, {"metadata", "name"}), part_of(cron, {"metadata", "uid"})}));
}

Result<Value> cron_job(const Inputs& in, Sources&) {
  COX_ASSIGN_OR_RETURN(const Value spec, job_spec(in, in.restart));
  return named(in, "batch/v1", "CronJob",
               shaped("{spec: {schedule: $0, jobTemplate: {metadata: {name: $1}, spec: $2}}, status: {}}",
                      {in.schedule, in.name, spec}));
}

// --- Services and Ingresses

Result<Value> service(const Inputs& in, const std::string& type) {
  if (in.tcp.empty() && in.cluster_ip != "None" && type != "ExternalName")
    return invalid_input("at least one tcp port specifier must be provided: add --tcp=PORT[:TARGET]");
  if (type == "ExternalName" && !api::check_dns1123_subdomain(in.external_name).empty())
    return invalid_input("--external-name must be a DNS name such as db.example.com");
  COX_ASSIGN_OR_RETURN(const Value node_port,
                       port_of("--node-port", in.node_port == "0" ? "" : in.node_port));
  Value ports;
  for (const std::string& text : comma_separated(in.tcp)) {
    const Words pair = split(text, ':');
    if (pair.size() > 2) return invalid_input("--tcp must be PORT or PORT:TARGET");
    COX_ASSIGN_OR_RETURN(const Value port, number_of("--tcp", pair[0], 1, 65'535));
    COX_ASSIGN_OR_RETURN(const Value target, port_or_name("--tcp", pair.back()));
    ports.push_back(shaped("{name: $0, port: $1, targetPort: $2, nodePort: $3, protocol: TCP}",
                           {join(pair, "-"), port, target, node_port}));
  }
  return named(in, "v1", "Service",
               shaped("{metadata: {labels: {app: $0}}, status: {loadBalancer: {}},"
                      " spec: {selector: {app: $0}, type: $1, ports: $2, clusterIP: $3, externalName: $4}}",
                      {in.name, type, ports, in.cluster_ip, in.external_name}));
}

Result<Value> backend_of(const std::string& text) {
  const Words pair = split(text, ':');
  if (pair.size() != 2 || pair[0].empty())
    return invalid_input("write the backend \"" + text + "\" as SERVICE:PORT");
  COX_ASSIGN_OR_RETURN(const Value port, port_or_name("the port of a backend", pair[1]));
  return shaped("{service: {name: $0, port: $1}}",
                {pair[0], Value::object({{port.is_string() ? "name" : "number", port}})});
}

// The element of `list` whose field `key` is `value`. It is added if there is none.
Value& element_with(json::Array& list, const char* key, const std::string& value) {
  for (Value& element : list)
    if (element.get_string(key) == value) return element;
  return list.emplace_back(value.empty() ? Value::object() : Value::object({{key, value}}));
}

Result<Value> ingress(const Inputs& in, Sources&) {
  if (in.rules.empty() && in.default_backend.empty()) return invalid_input("add --rule or --default-backend");
  json::Array rules, tls;
  Words secured;
  for (const std::string& rule : in.rules) {
    const Words parts = split(rule, ','), route = split(parts[0], '='), security = split(parts.back(), '=');
    const std::size_t slash = route[0].find('/');
    if (route.size() != 2 || slash == std::string::npos || parts.size() > 2 ||
        (parts.size() == 2 && (security[0] != "tls" || security.size() > 2)))
      return invalid_input("write the rule \"" + rule + "\" as HOST/PATH=SERVICE:PORT[,tls[=SECRET]]");
    const std::string host = route[0].substr(0, slash);
    std::string path = route[0].substr(slash);
    const bool is_prefix = path.ends_with('*');
    if (is_prefix) path.pop_back();
    COX_ASSIGN_OR_RETURN(const Value backend, backend_of(route[1]));
    element_with(rules, "host", host)["http"]["paths"].push_back(
        shaped("{path: $0, pathType: $1, backend: $2}", {path, is_prefix ? "Prefix" : "Exact", backend}));
    if (parts.size() == 1 || is_in(secured, host)) continue;
    secured.push_back(host);
    const std::string secret = security.size() == 2 ? security[1] : "";
    if (!secret.empty()) element_with(tls, "secretName", secret);
    if (!host.empty()) element_with(tls, "secretName", secret)["hosts"].push_back(host);
  }
  COX_ASSIGN_OR_RETURN(const Value fallback,
                       in.default_backend.empty() ? Value() : backend_of(in.default_backend));
  COX_ASSIGN_OR_RETURN(const Value annotations, map_of("--annotation", in.annotations));
  return named(in, "networking.k8s.io/v1", "Ingress",
               shaped("{metadata: {annotations: $0}, status: {loadBalancer: {}},"
                      " spec: {ingressClassName: $1, defaultBackend: $2, rules: $3, tls: $4}}",
                      {annotations, in.ingress_class, fallback, rules, tls}));
}

// --- Roles and bindings

// Verbs that have a meaning only for some resources, of which discovery does not list all.
constexpr std::pair<const char*, const char*> kSpecialVerbs[] = {
    {"bind", "roles.rbac.authorization.k8s.io clusterroles.rbac.authorization.k8s.io"},
    {"escalate", "roles.rbac.authorization.k8s.io clusterroles.rbac.authorization.k8s.io"},
    {"impersonate", "users groups serviceaccounts userextras.authentication.k8s.io"},
    {"use", "podsecuritypolicies.policy podsecuritypolicies.extensions"}};

// The plural and the group of TYPE[.GROUP].
Result<Words> resource_of_rule(const std::string& type, const Words& verbs, Sources& sources) {
  const std::size_t dot = type.find('.');
  const Words given = {type.substr(0, dot), dot == std::string::npos ? "" : type.substr(dot + 1)};
  if (given[0] == "*") return given;
  COX_ASSIGN_OR_RETURN(Words found, sources.find_type(type));
  for (const auto& [verb, types] : kSpecialVerbs) {
    if (!is_in(verbs, verb)) continue;
    if (found.empty()) found = given;
    if (!is_in(split(types, ' '), found[1].empty() ? found[0] : join(found, ".")))
      return invalid_input("the verb " + std::string(verb) + " applies only to " +
                           join(split(types, ' '), ", "));
  }
  if (found.empty()) return invalid_input("the server doesn't have a resource type \"" + given[0] + "\"");
  return found;
}

Result<void> check_urls(const Words& urls, const Words& verbs) {
  for (const std::string& url : urls) {
    if (url != "*" && (!url.starts_with('/') || url.find('*') < url.size() - 1))
      return invalid_input("--non-resource-url must begin with /, and may have * only at its end");
    for (const std::string& verb : verbs)
      if (!is_in(split("* get post put delete patch head options", ' '), verb))
        return invalid_input("--non-resource-url needs methods of HTTP as verbs, such as get, not " + verb);
  }
  return {};
}

Result<Value> rules_of(const Inputs& in, Sources& sources) {
  Words verbs = without_repeats(comma_separated(in.verbs)), resources = comma_separated(in.resources);
  const Words urls = without_repeats(comma_separated(in.urls));
  if (is_in(verbs, "*")) verbs = {"*"};
  if (is_in(resources, "*")) resources = {"*"};
  if (verbs.empty()) return invalid_input("at least one verb must be specified: add --verb");
  if (resources.empty() && urls.empty())
    return invalid_input("at least one resource must be specified: add --resource");
  COX_RETURN_IF_ERROR(check_urls(urls, verbs));
  const Words usual = split(
      "* get list watch create update patch delete deletecollection proxy use bind escalate impersonate",
      ' ');
  for (const std::string& verb : verbs)
    if (!resources.empty() && !is_in(usual, verb))
      sources.warn("'" + verb + "' is not a standard resource verb");
  std::map<std::string, Words> by_group;
  for (const std::string& resource : resources) {
    const std::string type = resource.substr(0, resource.find('/'));
    COX_ASSIGN_OR_RETURN(const Words found, resource_of_rule(type, verbs, sources));
    by_group[found[1]].push_back(found[0] + resource.substr(type.size()));
  }
  Value rules;
  for (const auto& [group, plurals] : by_group) {
    rules.push_back(shaped("{verbs: $0, apiGroups: [$1], resources: $2, resourceNames: $3}",
                           {list_of_strings(verbs), group, list_of_strings(without_repeats(plurals)),
                            list_of_strings(without_repeats(in.resource_names))}));
  }
  if (!urls.empty())
    rules.push_back(
        shaped("{verbs: $0, nonResourceURLs: $1}", {list_of_strings(verbs), list_of_strings(urls)}));
  return shaped("{rules: $0}", {rules});
}

Result<Value> role(const Inputs& in, Sources& sources, const char* kind) {
  if (in.aggregation.empty()) {
    COX_ASSIGN_OR_RETURN(Value rules, rules_of(in, sources));
    return named(in, kRbacVersion, kind, std::move(rules));
  }
  if (in.verbs.size() + in.resources.size() + in.resource_names.size() + in.urls.size() > 0)
    return invalid_input("an aggregated role has no rules of its own: use only --aggregation-rule");
  COX_ASSIGN_OR_RETURN(const Value labels, map_of("--aggregation-rule", comma_separated(in.aggregation)));
  if (labels.as_object().empty()) return invalid_input("--aggregation-rule must be KEY=VALUE");
  return named(
      in, kRbacVersion, kind,
      shaped("{rules: null, aggregationRule: {clusterRoleSelectors: [{matchLabels: $0}]}}", {labels}));
}

Result<Value> binding(const Inputs& in, const char* kind) {
  if (in.role.empty() == in.cluster_role.empty())
    return invalid_input("exactly one of clusterrole or role must be specified");
  COX_ASSIGN_OR_RETURN(const json::Array subjects, subjects_of(in.subjects));
  return named(in, kRbacVersion, kind,
               shaped("{roleRef: {apiGroup: rbac.authorization.k8s.io, kind: $0, name: $1}, subjects: $2}",
                      {in.role.empty() ? "ClusterRole" : "Role", in.role + in.cluster_role, subjects}));
}

// --- Policies

Result<Value> quota(const Inputs& in, Sources&) {
  COX_ASSIGN_OR_RETURN(const Value hard, amounts_of("--hard", in.hard));
  return named(in, "v1", "ResourceQuota",
               shaped("{spec: {hard: $0, scopes: $1}, status: {}}",
                      {hard, list_of_strings(comma_separated({in.scopes}))}));
}

Result<Value> priority_class(const Inputs& in, Sources&) {
  COX_ASSIGN_OR_RETURN(const Value value, number_of("--value", in.value, INT_MIN, INT_MAX));
  return named(in, "scheduling.k8s.io/v1", "PriorityClass",
               shaped("{value: $0, globalDefault: $1, description: $2, preemptionPolicy: $3}",
                      {value, in.global_default, in.description, in.preemption}));
}

Result<Value> disruption_budget(const Inputs& in, Sources&) {
  if (in.min_available.empty() == in.max_unavailable.empty())
    return invalid_input("give either --min-available or --max-unavailable");
  if (in.selector.empty()) return invalid_input("a selector must be specified");
  const std::string limit = in.min_available + in.max_unavailable;
  const bool is_least = in.max_unavailable.empty(), is_share = limit.ends_with('%');
  COX_ASSIGN_OR_RETURN(const Value number, number_of(is_least ? "--min-available" : "--max-unavailable",
                                                     limit.substr(0, limit.size() - is_share), 0, INT_MAX));
  COX_ASSIGN_OR_RETURN(const Value selector, selector_of(in.selector));
  Value budget = shaped(
      "{spec: {selector: $0}, status: {currentHealthy: 0, desiredHealthy: 0, disruptionsAllowed: 0, "
      "expectedPods: 0}}",
      {selector});
  budget["spec"].set(is_least ? "minAvailable" : "maxUnavailable", is_share ? Value(limit) : number);
  return named(in, "policy/v1", "PodDisruptionBudget", std::move(budget));
}

constexpr Generator kGenerators[] = {
    {"clusterrole", "", "Create a ClusterRole", "reader --verb=get,list --resource=nodes",
     "--verb --resource --resource-name --non-resource-url --aggregation-rule", "",
     [](const Inputs& in, Sources& sources) { return role(in, sources, "ClusterRole"); }},
    {"clusterrolebinding", "", "Grant a ClusterRole in the whole cluster",
     "viewers --clusterrole=view --group=staff", "--clusterrole! --user --group --serviceaccount",
     "clusterrolebinding: ", [](const Inputs& in, Sources&) { return binding(in, "ClusterRoleBinding"); }},
    {"configmap", "cm", "Create a ConfigMap from files or values",
     "web --from-file=nginx.conf --from-literal=mode=fast",
     "--from-file --from-literal --from-env-file --append-hash", "configmap: ", config_map},
    {"cronjob", "cj", "Create a CronJob", "clock --image=busybox --schedule='*/5 * * * *' -- date",
     "--image! --schedule! --restart --", "cronjob: ", cron_job},
    {"deployment", "deploy", "Create a Deployment", "web --image=nginx --replicas=3 --port=80",
     "--image! --replicas --port --", "deployment: ", deployment},
    {"ingress", "ing", "Create an Ingress", "shop --rule='shop.example.com/*=web:80,tls=shop-tls'",
     "--rule --default-backend --class --annotation", "ingress: ", ingress},
    {"job", "", "Create a Job, or run a CronJob now", "backup-now --from=cronjob/backup", "--image --from --",
     "job: ", job},
    {"namespace", "ns", "Create a Namespace", "shop", "", "",
     [](const Inputs& in, Sources&) -> Result<Value> {
       return named(in, "v1", "Namespace", shaped("{spec: {}, status: {}}"));
     }},
    {"poddisruptionbudget", "pdb", "Create a PodDisruptionBudget",
     "web --selector=app=web --min-available=50%", "--selector! --min-available --max-unavailable",
     "poddisruptionbudgets: ", disruption_budget},
    {"priorityclass", "pc", "Create a PriorityClass", "urgent --value=1000",
     "--value --global-default --description --preemption-policy", "priorityclass: ", priority_class},
    {"quota", "resourcequota", "Create a ResourceQuota", "team --hard=cpu=8,memory=16Gi,pods=50",
     "--hard --scopes", "quota: ", quota},
    {"role", "", "Create a Role", "reader --verb=get,list,watch --resource=pods,pods/log",
     "--verb --resource --resource-name", "",
     [](const Inputs& in, Sources& sources) { return role(in, sources, "Role"); }},
    {"rolebinding", "", "Grant a Role or a ClusterRole in one namespace",
     "editors --clusterrole=edit --user=ann", "--role --clusterrole --user --group --serviceaccount",
     "rolebinding: ", [](const Inputs& in, Sources&) { return binding(in, "RoleBinding"); }},
    {"secret docker-registry", "", "Create a Secret for pulling images",
     "pull --from-file=$HOME/.docker/config.json",
     "--docker-server --docker-username --docker-password --docker-email --from-file --append-hash",
     "secret ", registry_secret},
    {"secret generic", "", "Create a Secret from files or values", "db --from-file=password=db.txt",
     "--from-file --from-literal --from-env-file --type --append-hash", "secret ", generic_secret},
    {"secret tls", "", "Create a Secret with a certificate and its key",
     "shop-tls --cert=shop.crt --key=shop.key", "--cert! --key! --append-hash", "secret ", tls_secret},
    {"service clusterip", "", "Create a Service with an address in the cluster", "web --tcp=80:8080",
     "--tcp --clusterip",
     "ClusterIP service: ", [](const Inputs& in, Sources&) { return service(in, "ClusterIP"); }},
    {"service externalname", "", "Create a Service that stands for another DNS name",
     "db --external-name=db.example.com", "--external-name! --tcp",
     "ExternalName service: ", [](const Inputs& in, Sources&) { return service(in, "ExternalName"); }},
    {"service loadbalancer", "", "Create a Service with an external address", "web --tcp=80:8080", "--tcp",
     "LoadBalancer service: ", [](const Inputs& in, Sources&) { return service(in, "LoadBalancer"); }},
    {"service nodeport", "", "Create a Service with a port on every node", "web --tcp=80:8080",
     "--tcp --node-port",
     "NodePort service: ", [](const Inputs& in, Sources&) { return service(in, "NodePort"); }},
    {"serviceaccount", "sa", "Create a ServiceAccount", "builder", "", "serviceaccount: ",
     [](const Inputs& in, Sources&) -> Result<Value> { return named(in, "v1", "ServiceAccount"); }},
};

}  // namespace

std::span<const Generator> all_generators() { return kGenerators; }

}  // namespace coxswain::cli::generate
