#include <dirent.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstring>

#include "cli/colour.h"
#include "cli/editing.h"
#include "cli/generate/creation.h"
#include "cli/generate/generators.h"
#include "cli/raw_request.h"
#include "cli/waiting.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/json/string_list.h"

namespace coxswain::cli {
namespace {

// `create` and its subcommands share these, so a flag such as --dry-run also counts before the subcommand.
struct CreateOptions {
  Selection selection;
  ChangeOptions change{.field_manager = "kubectl-create"};
  OutputOptions output;
  std::string raw;
  bool edits = false, windows_line_endings = false;
  generate::Inputs inputs;
  std::vector<std::string> audiences;
  std::string duration = "0", bound_kind, bound_name, bound_uid;

  bool names_files() const {
    return selection.has_files() || selection.has_selector() || selection.recursive || !raw.empty();
  }
};

class RealSources final : public generate::Sources {
 public:
  explicit RealSources(const GlobalOptions& global) : global_(global) {}

  Result<std::string> read(const std::string& path) override { return read_file(path); }
  Result<std::optional<generate::Words>> files_in(const std::string& path) override {
    DIR* const folder = ::opendir(path.c_str());
    if (folder == nullptr && errno != ENOTDIR)
      return generate::invalid_input("error reading " + path + ": " + std::strerror(errno));
    std::optional<generate::Words> names;
    if (folder == nullptr) return names;
    names.emplace();
    struct stat status {};
    while (const dirent* entry = ::readdir(folder))
      if (::lstat((path + "/" + entry->d_name).c_str(), &status) == 0 && S_ISREG(status.st_mode))
        names->push_back(entry->d_name);
    ::closedir(folder);
    return names;
  }
  std::string environment(const std::string& name) override {
    const char* value = std::getenv(name.c_str());
    return value == nullptr ? "" : value;
  }
  bool is_key_pair(const std::string& certificate, const std::string& key) override {
    return generate::key_fits_certificate(certificate, key);
  }
  Result<generate::Words> find_type(const std::string& name) override {
    COX_RETURN_IF_ERROR(open());
    if (const ServedKind* kind = session_->discovery.find(name))
      return generate::Words{kind->plural, kind->group};
    COX_RETURN_IF_ERROR(session_->discovery.loaded());
    return generate::Words();
  }
  Result<json::Value> get(const std::string& type_and_name) override {
    COX_RETURN_IF_ERROR(open());
    COX_ASSIGN_OR_RETURN(const auto targets,
                         parse_targets(session_->discovery, session_->ns, {type_and_name}));
    if (targets.size() != 1 || targets[0].name.empty())
      return generate::invalid_input("--from must be TYPE/NAME");
    Change::Answer object = session_->api->get_json(targets[0].kind->info(), targets[0].ns, targets[0].name);
    if (!object.ok()) return generate::invalid_input(object.error().message);
    return *std::move(object);
  }
  std::string random_suffix() override { return make_name_suffix(system_random()); }
  void warn(const std::string& text) override { complain("Warning: " + text + "\n"); }

  // Connects at the first call. Most dry runs need no connection, and so no kubeconfig.
  Result<void> open() {
    if (session_) return {};
    COX_ASSIGN_OR_RETURN(const Session session, connect(global_));
    session_.emplace(ObjectSession{session, Discovery::on_demand(session.api)});
    return {};
  }
  const ObjectSession* session() const { return session_ ? &*session_ : nullptr; }

 private:
  const GlobalOptions& global_;
  std::optional<ObjectSession> session_;
};

Result<Item> item_to_create(const ObjectSession& session, Manifest manifest) {
  json::Value& metadata = member_at(manifest.object, {"metadata"});
  const bool is_nameless =
      metadata.get_string("name").empty() && !metadata.get_string("generateName").empty();
  if (is_nameless) metadata.set("name", metadata.get_string("generateName"));  // reference_to() needs a name
  const Result<ObjectReference> reference = reference_to(session, manifest.object);
  if (!reference.ok()) return generate::invalid_input(manifest.source + ": " + reference.error().message);
  if (is_nameless) metadata.erase("name");
  metadata.erase("namespace");
  if (reference->kind->namespaced) metadata.set("namespace", reference->ns);
  return Item{*reference, std::move(manifest.object), manifest.source};
}

int edit_and_create(const ObjectSession& session, Change& change, const Manifest& manifest,
                    const CreateOptions& o) {
  const EditOptions options{.format = o.output.format,
                            .windows_line_endings = o.windows_line_endings,
                            .confirm = false,
                            .is_new_object = true};
  int code = 0;
  const SaveEdit save = [&](std::size_t, const json::Value&,
                            const json::Value& after) -> api::ApiResult<void> {
    Manifest edited = manifest;
    edited.object = after;
    const Result<Item> item = item_to_create(session, std::move(edited));
    if (!item.ok()) {
      api::Status mistake = own_error(item.error().message);
      mistake.reason = "BadRequest";  // the editor opens again
      return mistake;
    }
    COX_ASSIGN_OR_RETURN(json::Value created, change.create(*session.api, *item));
    code = change.report(std::move(created), "created");
    return {};
  };
  return report_edit(edit_until_saved({manifest.object}, save, options, terminal_dialog(options))) | code;
}

int create_from_files(const GlobalOptions& global, const CreateOptions& o) {
  Result<Change> change = Change::make(o.change, o.output);
  if (!change.ok()) return fail(change.error());
  if (!o.selection.has_files())
    return fail_usage("name a file with -f, or a subcommand: `coxctl create --help` lists them");
  if (!o.raw.empty()) {
    if (change->dry_run() != DryRun::kNone || o.change.save_config || o.change.record || o.edits ||
        !o.output.format.empty() || o.selection.has_selector() || o.selection.recursive ||
        o.selection.files.empty())
      return fail_usage("--raw sends the file as it is: it can only be combined with -f FILE");
    return send_raw_request(global, "POST", o.raw, o.selection.files);
  }
  Result<std::vector<Manifest>> manifests = read_selected_files(o.selection);
  if (!manifests.ok()) return fail(manifests.error());
  if (manifests->empty()) return fail_usage("no objects passed to create");
  RealSources sources(global);
  if (const Result<void> opened = sources.open(); !opened.ok()) return fail(opened.error());
  int code = 0;
  for (Manifest& manifest : *manifests) {
    if (o.edits) {
      code |= edit_and_create(*sources.session(), *change, manifest, o);
      continue;
    }
    const Result<Item> item = item_to_create(*sources.session(), std::move(manifest));
    code |= item.ok() ? change->report(change->create(*sources.session()->api, *item), "created")
                      : fail(item.error());
  }
  return code;
}

int fail_to_create(std::string_view what, const api::Status& status) {
  return fail(what.empty() ? status : own_error("failed to create " + std::string(what) + status.message));
}

int create_from_flags(const GlobalOptions& global, const CreateOptions& o,
                      const generate::Generator& generator) {
  if (o.names_files()) return fail_usage("use either a subcommand of `create`, or files");
  if (o.edits || o.change.record) return fail_usage("--edit and --record work only with `create -f FILE`");
  Result<Change> change = Change::make(o.change, o.output);
  if (!change.ok()) return fail(change.error());
  if (o.inputs.name.empty()) return fail_usage("name must be specified");
  RealSources sources(global);
  Result<json::Value> object = generator.make(o.inputs, sources);
  if (!object.ok()) return fail(object.error());
  if (change->dry_run() != DryRun::kClient) {
    if (const Result<void> opened = sources.open(); !opened.ok()) return fail(opened.error());
  }
  const ObjectSession* session = sources.session();
  Change::Answer created = generate::create_built(*change, session ? session->api.get() : nullptr, global,
                                                  session ? session->ns : global.ns, *std::move(object));
  if (!created.ok()) return fail_to_create(generator.failure, created.error());
  return change->report(std::move(created), "created");
}

int create_token(const GlobalOptions& global, const CreateOptions& o) {
  if (o.names_files() || o.change.dry_run != "none" || o.change.save_config)
    return fail_usage("`create token` takes no files and has no dry run");
  if (!is_object_name(o.inputs.name)) return fail_usage("name a ServiceAccount");
  const Result<std::int64_t> ms = parse_timeout("--duration", o.duration);
  if (!ms.ok()) return fail(ms.error());
  if (o.duration.starts_with('-') || *ms % 1000 != 0)
    return fail_usage("--duration must be whole seconds, and not negative");
  if (o.bound_kind.empty() != o.bound_name.empty() || (o.bound_kind.empty() && !o.bound_uid.empty()))
    return fail_usage("a bound token needs both --bound-object-kind and --bound-object-name");
  if (std::ranges::count(o.audiences, "") > 0) return fail_usage("--audience must not be an empty string");
  Result<Output> output = Output::make(o.output);
  if (!output.ok()) return fail(output.error());
  const Result<Session> session = connect(global);
  if (!session.ok()) return fail(session.error());
  const json::Value bound = generate::shaped("{apiVersion: v1, kind: $0, name: $1, uid: $2}",
                                             {o.bound_kind, o.bound_name, o.bound_uid});
  const json::Value request = generate::shaped(
      "{apiVersion: authentication.k8s.io/v1, kind: TokenRequest, spec: {audiences: $0, expirationSeconds: "
      "$1, boundObjectRef: $2}}",
      {json::list_of_strings(o.audiences), *ms > 0 ? json::Value(*ms / 1000) : json::Value(),
       o.bound_kind.empty() ? json::Value() : bound});
  constexpr client::ResourceInfo kAccounts{"", "v1", "ServiceAccount", "serviceaccounts"};
  const Change::Answer answer =
      session->api->raw("POST", kAccounts.path(session->ns, o.inputs.name, "token"), json::write(request));
  if (!answer.ok()) return fail_to_create("token: ", answer.error());
  const std::string token = answer->get_string_path({"status", "token"});
  if (token.empty()) return fail_usage("failed to create token: no token in server response");
  if (!output->is_for_people()) {
    const Result<void> printed = output->print(*answer);
    return printed.ok() ? 0 : fail(printed.error());
  }
  say(token + (stdout_is_terminal() ? "\n" : ""));
  return 0;
}

// Each subcommand takes some of these: see Generator::flags.
std::vector<Argument> generator_arguments(generate::Inputs& in) {
  const std::tuple<const char*, Target, const char*> rows[] = {
      {"--", &in.command, "The command of the container"},
      {"--image", &in.images, "The image of the container; a Deployment may have several"},
      {"--port", &in.port, "The port of the container"},
      {"-r,--replicas", &in.replicas, "The number of pods"},
      {"--from", &in.from, "Copy the Job from cronjob/NAME"},
      {"--schedule", &in.schedule, "When the Jobs start, in the format of cron"},
      {"--restart", &in.restart, "The restart policy: OnFailure or Never"},
      {"--from-file", &in.files, "FILE, KEY=FILE, or a folder, whose files each become a key"},
      {"--from-literal", &in.literals, "KEY=VALUE"},
      {"--from-env-file", &in.env_files, "A file with lines of KEY=VALUE"},
      {"--append-hash", &in.append_hash, "Add a hash of the content to the name"},
      {"--type", &in.type, "The type of the Secret (default: Opaque)"},
      {"--cert", &in.certificate, "A file with the certificate, in PEM"},
      {"--key", &in.key, "A file with the private key, in PEM"},
      {"--docker-server", &in.registry, "The registry"},
      {"--docker-username", &in.username, "The user at the registry"},
      {"--docker-password", &in.password, "The password of that user"},
      {"--docker-email", &in.email, "The email address of that user"},
      {"--tcp", &in.tcp, "PORT or PORT:TARGET"},
      {"--clusterip", &in.cluster_ip, "The address of the Service; None makes it headless"},
      {"--node-port", &in.node_port, "The port on the nodes (default: a free one)"},
      {"--external-name", &in.external_name, "The DNS name that the Service stands for"},
      {"--verb", &in.verbs, "The allowed verbs, for example get,list"},
      {"--resource", &in.resources, "TYPE[.GROUP][/SUBRESOURCE]"},
      {"--resource-name", &in.resource_names, "Allow only the object with this name"},
      {"--non-resource-url", &in.urls, "A path of the server, for example /metrics"},
      {"--aggregation-rule", &in.aggregation, "Take the rules of all ClusterRoles with the label KEY=VALUE"},
      {"--role", &in.role, "The Role to grant"},
      {"--clusterrole", &in.cluster_role, "The ClusterRole to grant"},
      {"--user", &in.subjects.users, "A user who gets the role"},
      {"--group", &in.subjects.groups, "A group that gets the role"},
      {"--serviceaccount", &in.subjects.accounts, "NAMESPACE:NAME of a ServiceAccount that gets the role"},
      {"--hard", &in.hard, "The limits, for example cpu=8,pods=50"},
      {"--scopes", &in.scopes, "Count only the objects in these scopes, for example BestEffort"},
      {"--value", &in.value, "The priority"},
      {"--global-default", &in.global_default, "Give this priority to pods that name no class"},
      {"--description", &in.description, "When this class should be used"},
      {"--preemption-policy", &in.preemption, "PreemptLowerPriority or Never"},
      {"--selector", &in.selector, "The labels of the pods, for example app=web"},
      {"--min-available", &in.min_available, "How many pods must stay: a number or a percentage"},
      {"--max-unavailable", &in.max_unavailable, "How many pods may be missing: a number or a percentage"},
      {"--rule", &in.rules, "HOST/PATH=SERVICE:PORT[,tls[=SECRET]]; a path that ends with * is a prefix"},
      {"--default-backend", &in.default_backend, "SERVICE:PORT for requests that match no rule"},
      {"--class", &in.ingress_class, "The IngressClass"},
      {"--annotation", &in.annotations, "KEY=VALUE"}};
  std::vector<Argument> arguments;
  for (const auto& [name, target, help] : rows) {
    Rules& rules = arguments.emplace_back(Argument{name, target, help}).rules;
    const auto* text = std::get_if<std::string*>(&target);
    rules.one_value = true;
    rules.show_default = text != nullptr && !(*text)->empty();
    if (std::string_view(help).starts_with("A file") || std::string_view(name).ends_with("-file"))
      rules.offer = Offer::kFiles;
  }
  return arguments;
}

Command token_command(const std::shared_ptr<CreateOptions>& o) {
  return {.name = "token",
          .summary = "Print a new token of a ServiceAccount",
          .examples = "Example:\n  coxctl create token builder --duration=10m",
          .arguments = joined(
              {{{"name", &o->inputs.name, "The ServiceAccount", {.required = true}},
                {"--audience",
                 &o->audiences,
                 "A service that should accept the token (default: the api-server)",
                 {.one_value = true}},
                {"--duration", &o->duration,
                 "How long the token should be valid: 10m, 8h (default: the server decides)"},
                {"--bound-object-kind",
                 &o->bound_kind,
                 "The token ends with an object of this kind",
                 {.one_of = {"Pod", "Secret", "Node"}}},
                {"--bound-object-name", &o->bound_name, "The name of that object"},
                {"--bound-object-uid", &o->bound_uid, "The UID of that object (default: its present one)"}},
               output_arguments(o->output)}),
          .run = [o](const GlobalOptions& global) { return create_token(global, *o); }};
}

}  // namespace

Command create_command() {
  auto o = std::make_shared<CreateOptions>();
  const std::vector<Argument> own = generator_arguments(o->inputs);
  const std::vector<Argument> common =
      joined({change_arguments(o->change, kDryRunFlag | kFieldManagerFlag | kValidateFlag | kSaveConfigFlag),
              output_arguments(o->output)});
  Command create{
      .name = "create",
      .summary = "Create objects from files or from flags",
      .examples =
          "Examples:\n  coxctl create -f job.yaml\n  coxctl create deployment web --image=nginx "
          "--dry-run=client -o yaml",
      .arguments = joined({selection_arguments(o->selection, kByFile | kByLabel),
                           {{"--raw", &o->raw, "Send the file with POST to this path of the server"},
                            {"--edit", &o->edits, "Change each object in your editor before it is created"},
                            {"--windows-line-endings", &o->windows_line_endings,
                             "With --edit: end the lines of the file with CR LF"}},
                           change_arguments(o->change, kRecordFlag),
                           common}),
      .run = [o](const GlobalOptions& global) { return create_from_files(global, *o); }};
  for (const generate::Generator& generator : generate::all_generators()) {
    const std::vector<std::string> path = split(generator.command, ' ');
    Command command{
        .name = path.back(),
        .summary = std::string(generator.summary),
        .examples = "Example:\n  coxctl create " + join(path, " ") + " " + std::string(generator.example),
        .arguments = {{"name", &o->inputs.name, "The name of the new object", {.required = true}}},
        .run = [o,
                &generator](const GlobalOptions& global) { return create_from_flags(global, *o, generator); },
        .alias = generator.alias};
    for (std::string& flag : split(generator.flags, ' ')) {
      const bool is_required = std::erase(flag, '!') > 0;
      for (const Argument& argument : own)
        if (std::string_view(argument.name).substr(argument.name.find(',') + 1) == flag)
          command.arguments.emplace_back(argument).rules.required = is_required;
    }
    command.arguments.insert(command.arguments.end(), common.begin(), common.end());
    if (path.size() == 2 && create.commands.back().name != path[0]) {
      const bool is_service = path[0] == "service";
      create.commands.push_back({.name = path[0],
                                 .summary = is_service ? "Create a Service" : "Create a Secret",
                                 .alias = is_service ? "svc" : ""});
    }
    (path.size() == 2 ? create.commands.back().commands : create.commands).push_back(std::move(command));
  }
  create.commands.push_back(token_command(o));
  return create;
}

}  // namespace coxswain::cli
