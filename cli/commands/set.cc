#include <algorithm>

#include "cli/change.h"
#include "cli/generate/edits.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

struct SetOptions {
  Selection selection;
  ChangeOptions change{.field_manager = "kubectl-set"};
  OutputOptions output;
  std::string containers = "*", limits, requests, from, prefix;
  std::vector<std::string> env, keys;
  bool lists = false, resolves = false, overwrite = true;
  generate::Subjects subjects;
};

// kubectl prints nothing for an object that stays the same, except in `set selector` and `set
// serviceaccount`.
enum class IfUnchanged : std::uint8_t { kSilent, kReport };

int set_in_each(const GlobalOptions& global, const SetOptions& o, const std::string& what,
                IfUnchanged if_unchanged, const std::function<Result<void>(Item&)>& edit) {
  Result<Change> change = Change::make(o.change, o.output);
  if (!change.ok()) return fail(change.error());
  const auto selected = select_objects(global, o.selection);
  if (!selected) return 1;
  if (!o.change.resource_version.empty() && !selected->is_single)
    return fail_usage("--resource-version may only be used with a single resource");
  int code = selected->code;
  for (const Item& item : selected->items) {
    Item tried = item;
    if (if_unchanged == IfUnchanged::kSilent && edit(tried).ok() && tried.object == item.object) continue;
    code |= change->edit(selected->api.get(), item, [&](Item& edited) -> Result<std::string> {
      COX_RETURN_IF_ERROR(edit(edited));
      return what + " updated";
    });
  }
  return code;
}

// Removes the words from the first KEY=VALUE or KEY- on, and returns them.
std::vector<std::string> take_changes(std::vector<std::string>& words) {
  const auto first = std::ranges::find_if(
      words, [](const std::string& word) { return word.contains('=') || word.ends_with('-'); });
  const std::vector<std::string> changes(first, words.end());
  words.erase(first, words.end());
  return changes;
}

int run_set_image(const GlobalOptions& global, SetOptions& o) {
  const Result<json::Value> images =
      generate::map_of("each word after the objects", take_changes(o.selection.words));
  if (!images.ok()) return fail(images.error());
  for (const auto& [name, image] : images->as_object())
    if (image == "") return fail_usage("the image for " + name + " is empty");
  if (images->as_object().empty())
    return fail_usage("at least one image update is required: add CONTAINER=IMAGE");
  if (images->as_object().size() > 1 && images->find("*") != nullptr)
    return fail_usage("*=IMAGE must be the only image");
  return set_in_each(global, o, "image", IfUnchanged::kSilent,
                     [&](Item& item) { return generate::set_images(item.object, *images); });
}

int run_set_resources(const GlobalOptions& global, SetOptions& o) {
  if (o.limits.empty() && o.requests.empty()) return fail_usage("add --limits or --requests");
  const Result<json::Value> limits = generate::amounts_of("--limits", o.limits),
                            requests = generate::amounts_of("--requests", o.requests);
  if (!limits.ok() || !requests.ok()) return fail((limits.ok() ? requests : limits).error());
  const json::Value amounts = json::Value::object({{"limits", *limits}, {"requests", *requests}});
  return set_in_each(global, o, "resource requirements", IfUnchanged::kSilent,
                     [&](Item& item) { return generate::set_amounts(item.object, o.containers, amounts); });
}

// For the subcommands whose last word is the new value.
int set_last_word(const GlobalOptions& global, SetOptions& o, const std::string& what,
                  Result<void> (*set)(json::Value&, const std::string&)) {
  if (o.selection.words.size() < (o.selection.has_files() ? 1u : 2u))
    return fail_usage("name the objects, and then the " + what);
  const std::string value = o.selection.words.back();
  o.selection.words.pop_back();
  return set_in_each(global, o, what, IfUnchanged::kReport,
                     [&](Item& item) { return set(item.object, value); });
}

int run_set_subject(const GlobalOptions& global, SetOptions& o) {
  if (o.subjects.users.empty() && o.subjects.groups.empty() && o.subjects.accounts.empty())
    return fail_usage("add --user, --group or --serviceaccount");
  return set_in_each(global, o, "subjects", IfUnchanged::kSilent,
                     [&](Item& item) { return generate::add_subjects(item.object, o.subjects, item.ns); });
}

Result<std::string> resolved_value(client::ApiClient* api, const Item& item, const json::Value& container,
                                   const json::Value& from) {
  const json::Value* secret = from.find("secretKeyRef");
  const json::Value* key = secret != nullptr ? secret : from.find("configMapKeyRef");
  if (key == nullptr) return generate::value_of_field(from, item.object, container);
  if (api == nullptr || !is_object_name(key->get_string("name")))
    return generate::invalid_input("it needs a server and a name");
  const auto source = api->get_json({"", "v1", "", secret != nullptr ? "secrets" : "configmaps"}, item.ns,
                                    key->get_string("name"));
  if (!source.ok()) return generate::invalid_input(source.error().message);
  const json::Value* value = source->find_path({"data", key->get_string("key")});
  if (value == nullptr || !value->is_string())
    return generate::invalid_input("there is no " + generate::reference_text(from));
  return secret != nullptr ? base64_decode(value->as_string()).value_or("") : value->as_string();
}

int list_variables(client::ApiClient* api, const Item& item, const json::Value& container, bool resolves) {
  int code = 0;
  say("# " + item.kind->kind + " " + item.name + ", container " + container.get_string("name") + "\n");
  for (const json::Value& variable : json::list_at(container, "env")) {
    const std::string name = variable.get_string("name");
    const json::Value* from = variable.find("valueFrom");
    Result<std::string> value = variable.get_string("value");
    if (from != nullptr && resolves) value = resolved_value(api, item, container, *from);
    const bool is_known = from == nullptr || (resolves && value.ok());
    say(is_known ? name + "=" + *value + "\n"
                 : "# " + name + " from " + generate::reference_text(*from) + "\n");
    if (!value.ok()) code = fail_usage("cannot resolve " + name + ": " + value.error().message);
  }
  return code;
}

int list_env(const GlobalOptions& global, const SetOptions& o, const generate::EnvChange& env) {
  if (!o.output.format.empty()) return fail_usage("--list and --output may not be specified together");
  auto selected = select_objects(global, o.selection);
  if (!selected) return 1;
  int code = selected->code;
  for (Item& item : selected->items) {
    const auto containers = generate::containers_matching(item.object, o.containers);
    if (!containers.ok()) code = fail(containers.error());
    for (json::Value* container : containers.value_or({})) {
      const Result<void> changed = env.apply_to(*container);
      code |= changed.ok() ? list_variables(selected->api.get(), item, *container, o.resolves)
                           : fail(changed.error());
    }
  }
  return code;
}

Result<void> add_env_word(generate::EnvChange& env, const std::string& word, const SetOptions& o) {
  if (word != "-") return env.add(word);
  if (std::ranges::count(o.selection.files, "-") > 0)
    return generate::invalid_input("standard input cannot have both variables and objects");
  COX_ASSIGN_OR_RETURN(const std::string text, read_input("-"));
  return env.add_lines(text);
}

int run_set_env(const GlobalOptions& global, SetOptions& o) {
  if (!o.keys.empty() && o.from.empty()) return fail_usage("--keys needs --from");
  if (o.resolves && !o.lists) return fail_usage("--resolve needs --list");
  generate::EnvChange env{.overwrite = o.overwrite};
  for (std::string& word : take_changes(o.selection.words)) o.env.push_back(std::move(word));
  if (o.env.empty() && o.from.empty() && !o.lists)
    return fail_usage("add NAME=VALUE, NAME-, --from or --list");
  for (const std::string& word : o.env)
    if (const Result<void> added = add_env_word(env, word, o); !added.ok()) return fail(added.error());
  if (!o.from.empty()) {
    if (o.selection.local)
      return fail_usage("--from needs a server: use --dry-run=client instead of --local");
    const auto source = select_objects(global, {.words = {o.from}});
    if (!source || source->items.empty()) return 1;
    const auto warnings = env.add_keys_of(source->items[0].object, generate::comma_separated(o.keys));
    if (!warnings.ok()) return fail(warnings.error());
    for (const std::string& warning : *warnings) complain("Warning: " + warning + "\n");
  }
  for (json::Value& variable : env.variables) variable.set("name", o.prefix + variable.get_string("name"));
  if (o.lists) return list_env(global, o, env);
  return set_in_each(global, o, "env", IfUnchanged::kSilent, [&](Item& item) -> Result<void> {
    COX_ASSIGN_OR_RETURN(const auto containers, generate::containers_matching(item.object, o.containers));
    if (containers.empty())
      complain("Warning: " + item.kind->kind + "/" + item.name + " does not have any containers matching \"" +
               o.containers + "\"\n");
    for (json::Value* container : containers) COX_RETURN_IF_ERROR(env.apply_to(*container));
    return {};
  });
}

}  // namespace

Command set_command() {
  auto o = std::make_shared<SetOptions>();
  const std::vector<Argument> common =
      joined({selection_arguments(o->selection, kByName | kByFile | kByLabel | kByAll | kLocalFlag),
              change_arguments(o->change), output_arguments(o->output)});
  Command set{.name = "set",
              .summary = "Change the images, variables, resources or other settings of objects"};
  const auto add = [&](const std::string& name, const char* summary, const char* example,
                       int (*run)(const GlobalOptions&, SetOptions&), const std::vector<Argument>& own = {}) {
    set.commands.push_back({.name = name,
                            .summary = summary,
                            .examples = "Example:\n  coxctl set " + name + " " + example,
                            .arguments = joined({own, common}),
                            .run = [o, run](const GlobalOptions& global) { return run(global, *o); },
                            .alias = name == "serviceaccount" ? "sa" : ""});
  };
  const std::vector<Argument> record = change_arguments(o->change, kRecordFlag);
  const Argument containers{"-c,--containers",
                            &o->containers,
                            "The name of the containers; * stands for any text",
                            {.show_default = true}};
  add("env", "Set (NAME=VALUE), remove (NAME-) or list environment variables",
      "deployment/web MODE=fast DEBUG-", run_set_env,
      {containers,
       {"-e,--env", &o->env, "NAME=VALUE; - reads such lines from standard input", {.one_value = true}},
       {"--from", &o->from, "Refer to the keys of configmap/NAME or secret/NAME"},
       {"--keys", &o->keys, "Take only these keys of --from", {.one_value = true}},
       {"--prefix", &o->prefix, "Put this text before the names"},
       {"--overwrite", &o->overwrite, "With =false, a variable that has another value is an error"},
       {"--list", &o->lists, "Change nothing, and print the variables"},
       {"--resolve", &o->resolves,
        "With --list: print the values of references, including those of Secrets"}});
  add("image", "Set the images of containers (CONTAINER=IMAGE; * means all)",
      "deployment/web nginx=nginx:1.27", run_set_image, record);
  add("resources", "Set the requests and limits of containers",
      "deployment/web --requests=cpu=100m --limits=memory=1Gi", run_set_resources,
      joined({record,
              {containers,
               {"--limits", &o->limits, "For example cpu=1,memory=1Gi"},
               {"--requests", &o->requests, "For example cpu=100m,memory=256Mi"}}}));
  add(
      "selector", "Set the selector of a Service", "service/web app=web,track=blue",
      [](const GlobalOptions& global, SetOptions& options) {
        return set_last_word(global, options, "selector", generate::set_selector);
      },
      change_arguments(o->change, kResourceVersionFlag | kRecordFlag));
  add(
      "serviceaccount", "Set the ServiceAccount of a pod template", "deployment/web builder",
      [](const GlobalOptions& global, SetOptions& options) {
        return set_last_word(global, options, "serviceaccount", generate::set_account);
      },
      record);
  add("subject", "Add users, groups or ServiceAccounts to a binding", "rolebinding/editors --user=bob",
      run_set_subject,
      {{"--user", &o->subjects.users, "A user who gets the role", {.one_value = true}},
       {"--group", &o->subjects.groups, "A group that gets the role", {.one_value = true}},
       {"--serviceaccount",
        &o->subjects.accounts,
        "NAMESPACE:NAME of a ServiceAccount that gets the role",
        {.one_value = true}}});
  return set;
}

}  // namespace coxswain::cli
