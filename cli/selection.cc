#include "cli/selection.h"

#include "cli/colour.h"
#include "cli/download.h"
#include "cli/errors.h"
#include "cli/kustomize/kustomize.h"
#include "cli/suggest.h"
#include "libs/api/rules/selector.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

Error bad_selection(std::string message) {
  return make_error(ErrorCode::kInvalidArgument, std::move(message));
}

Result<void> check_selection(const Selection& selection) {
  // The server takes a selector of spaces for one that matches everything. A script makes it from "$A $B".
  for (const std::string* selector : {&selection.label_selector, &selection.field_selector})
    if (!selector->empty() && selector->find_first_not_of(" \t\r\n\v\f,") == std::string::npos)
      return bad_selection("the selector is blank: write one such as app=web, or leave out the flag");
  if (selection.has_files() && !selection.words.empty())
    return bad_selection("name the objects or use -f FILE, not both");
  if (selection.local && !selection.has_files()) return bad_selection("--local needs files: add -f FILE");
  if (!selection.has_files() && selection.words.empty())
    return bad_selection("say which resource, for example `pod NAME` or `deployment/NAME`, or use -f FILE");
  if (selection.has_files() && !selection.field_selector.empty())
    return bad_selection("--field-selector cannot be combined with -f FILE");
  if (selection.chunk_size < 0) return bad_selection("--chunk-size must be 0 or more");
  return {};
}

// Without a server, an object is known only by its apiVersion and kind.
Result<ObjectReference> local_reference(Selected& selected, const json::Value& object) {
  const std::string api_version = object.get_string("apiVersion");
  ServedKind& kind = selected.local_kinds.emplace_back();
  kind.kind = object.get_string("kind");
  if (kind.kind.empty() || api_version.empty())
    return bad_selection("an object has no kind or no apiVersion: add both");
  const std::size_t slash = api_version.find('/');
  kind.group = slash == std::string::npos ? "" : api_version.substr(0, slash);
  kind.version = api_version.substr(slash + 1);
  return ObjectReference{&kind, object.get_string_path({"metadata", "namespace"}),
                         object.get_string_path({"metadata", "name"}), ""};
}

// A selector would take a label with a number for a missing one, so `-l version!=1` would match it.
Result<void> check_labels(const Manifest& manifest) {
  const json::Value* labels = manifest.object.find_path({"metadata", "labels"});
  if (labels == nullptr || !labels->is_object()) return {};
  for (const auto& [key, value] : labels->as_object())
    if (!value.is_string() && !value.is_null())
      return bad_selection(manifest.source + ": the label " + key + " must be text: put it in quotes");
  return {};
}

Result<std::vector<Manifest>> read_kustomization(const Selection& selection) {
  if (!selection.files.empty() || selection.recursive)
    return bad_selection("-k cannot be combined with -f or -R");
  COX_ASSIGN_OR_RETURN(std::vector<json::Value> objects,
                       kustomize::build(selection.kustomization, kustomize::files_on_disk()));
  std::vector<Manifest> manifests;
  for (json::Value& object : objects)
    manifests.push_back({std::move(object), without_password(selection.kustomization)});
  return manifests;
}

Result<void> add_from_files(Selected& selected, const GlobalOptions& global, const Selection& selection) {
  COX_ASSIGN_OR_RETURN(std::vector<Manifest> manifests, read_selected_files(selection));
  selected.is_single = manifests.size() == 1 && selection.files.size() == 1 &&
                       without_password(selection.files[0]) == manifests[0].source;
  for (auto& [object, source] : manifests) {
    auto reference = selection.local ? local_reference(selected, object) : reference_to(selected, object);
    if (reference.ok() && global.all_namespaces && reference->kind->namespaced &&
        object.get_string_path({"metadata", "namespace"}).empty())
      reference = bad_selection(reference->label() + " has no namespace: add one, or use -n instead of -A");
    if (!reference.ok()) {
      selected.code = fail(bad_selection(source + ": " + reference.error().message));
      continue;
    }
    if (!selection.local && reference->kind->namespaced)
      object["metadata"].set("namespace", reference->ns);
    else if (!selection.local)
      object["metadata"].erase("namespace");
    selected.items.push_back({*std::move(reference), std::move(object), source});
  }
  return {};
}

Result<void> add_from_words(Selected& selected, const GlobalOptions& global, const Selection& selection) {
  COX_ASSIGN_OR_RETURN(
      std::vector<ObjectReference> targets,
      parse_targets(selected.discovery, global.all_namespaces ? "" : selected.ns, selection.words));
  for (ObjectReference& target : targets) {
    if (!target.kind->namespaced) target.ns.clear();
    if (target.name.empty() && !selection.all && !selection.has_selector())
      return bad_selection("resource(s) were provided, but no name was specified");
    if (target.name.empty() && !selection.subresource.empty())
      return bad_selection("--subresource needs the name of an object");
    if (!target.name.empty() && selection.has_selector())
      return bad_selection("name cannot be provided when a selector is specified");
    if (!target.name.empty() && target.kind->namespaced && global.all_namespaces)
      return bad_selection("a resource cannot be retrieved by name across all namespaces");
    selected.items.push_back({target, {}, ""});
  }
  selected.is_single = targets.size() == 1 && !targets[0].name.empty();
  return {};
}

// Replaces the targets in `selected.items` with the objects that they stand for.
void read_items(Selected& selected, const Selection& selection, Want want) {
  for (Item& target : std::exchange(selected.items, {})) {
    if (target.name.empty()) {
      const auto listed = list_chunks(*selected.api, target, selection, [&](json::Value chunk) {
        for (Item& item : listed_items(*target.kind, std::move(chunk)))
          selected.items.push_back(std::move(item));
      });
      if (!listed.ok()) selected.code = fail(listed.error());
      continue;
    }
    if (want == Want::kLive) {
      auto live = selected.api->raw("GET", target.path(selection.subresource));
      if (!live.ok()) {
        if (!selection.ignore_not_found || !client::is_not_found(live.error()))
          selected.code = fail_about(*selected.api, target, live.error());
        continue;
      }
      target.object = *std::move(live);
      target.uid = target.object.get_string_path({"metadata", "uid"});
    }
    selected.items.push_back(std::move(target));
  }
}

// --all next to a name may be a slip that would change many objects.
Result<void> check_all_flag(const Selection& selection) {
  if (!selection.all || !selection.has_all_flag) return {};
  if (selection.has_selector()) return bad_selection("cannot set --all and a selector at the same time");
  if (selection.words.size() > 1 || (!selection.words.empty() && selection.words[0].contains('/')))
    return bad_selection("name cannot be provided when --all is specified");
  return {};
}

Result<Selected> find_targets(const GlobalOptions& global, Selection selection) {
  const std::string& type = selection.implied_type;
  if (!type.empty()) {
    for (std::string& word : selection.words)
      if (!word.contains('/')) word = type + "/" + word;
    if (selection.words.empty() && selection.has_selector()) selection.words = {type};
    if (selection.words.empty() && !selection.has_files()) return bad_selection("name one or more " + type);
  }
  COX_RETURN_IF_ERROR(check_selection(selection));
  COX_RETURN_IF_ERROR(check_all_flag(selection));
  Session session;
  if (!selection.local) {
    COX_ASSIGN_OR_RETURN(session, connect(global));
  }
  Discovery discovery = selection.local ? Discovery({}) : Discovery::on_demand(session.api);
  Selected selected{{std::move(session), std::move(discovery)}, {}, false, 0, {}};
  COX_RETURN_IF_ERROR(selection.has_files() ? add_from_files(selected, global, selection)
                                            : add_from_words(selected, global, selection));
  for (const Item& item : selected.items)
    if (!type.empty() && item.kind->plural != type)
      return bad_selection("this command is for " + type + ", not for " + item.label());
  return selected;
}

}  // namespace

std::vector<Argument> selection_arguments(Selection& selection, unsigned flags) {
  selection.has_all_flag |= (flags & kByAll) != 0;
  const std::pair<SelectionFlags, Argument> all[] = {
      {kByName, {"target", &selection.words, "TYPE [NAME...] or TYPE/NAME...", {.offer = Offer::kObjects}}},
      {kByFile,
       {"-f,--filename",
        &selection.files,
        "Take the objects from a file, folder or URL; - is standard input",
        {.one_value = true, .offer = Offer::kFiles}}},
      {kByFile, {"-R,--recursive", &selection.recursive, "With -f: read the folders in a folder, too"}},
      {kByFile,
       {"-k,--kustomize",
        &selection.kustomization,
        "Take the objects from the kustomization in this folder",
        {.offer = Offer::kFiles}}},
      {kByLabel,
       {"-l,--selector", &selection.label_selector, "Label selector, for example app=web,tier!=cache"}},
      {kByField,
       {"--field-selector", &selection.field_selector, "Field selector, for example status.phase=Running"}},
      {kByAll, {"--all", &selection.all, "Take all objects of the type in the namespace"}},
      {kLocalFlag, {"--local", &selection.local, "Work on the objects in the files, without a server"}},
      {kChunkFlag,
       {"--chunk-size",
        &selection.chunk_size,
        "Ask for this many objects at a time; 0: all at once",
        {.show_default = true}}},
  };
  std::vector<Argument> arguments;
  for (const auto& [flag, argument] : all)
    if ((flags & flag) != 0) arguments.push_back(argument);
  return arguments;
}

std::vector<Argument> joined(std::initializer_list<std::vector<Argument>> groups) {
  std::vector<Argument> arguments;
  for (const std::vector<Argument>& group : groups)
    arguments.insert(arguments.end(), group.begin(), group.end());
  return arguments;
}

std::optional<Selected> select_objects(const GlobalOptions& global, const Selection& selection, Want want) {
  Result<Selected> selected = find_targets(global, selection);
  if (!selected.ok()) {
    fail(selected.error());
    return std::nullopt;
  }
  if (!selection.local && want != Want::kTargets) read_items(*selected, selection, want);
  return *std::move(selected);
}

int fail_without_objects(const Selected& selected, const std::string& command) {
  return selected.code != 0 ? 1 : fail_usage("no objects passed to " + command);
}

Result<std::vector<Manifest>> read_selected_files(const Selection& selection) {
  COX_ASSIGN_OR_RETURN(const api::LabelSelector selector,
                       api::LabelSelector::parse(selection.label_selector));
  COX_ASSIGN_OR_RETURN(std::vector<Manifest> manifests,
                       selection.kustomization.empty() ? read_manifests(selection.files, selection.recursive)
                                                       : read_kustomization(selection));
  for (const Manifest& manifest : manifests)
    if (!selection.label_selector.empty()) COX_RETURN_IF_ERROR(check_labels(manifest));
  std::erase_if(manifests, [&](const Manifest& manifest) {
    return !selector.matches(manifest.object.find_path({"metadata", "labels"}));
  });
  return manifests;
}

api::ApiResult<std::string> list_chunks(client::ApiClient& api, const ObjectReference& target,
                                        const Selection& selection,
                                        const std::function<void(json::Value chunk)>& take,
                                        std::string_view accept, const std::string& query) {
  for (std::string token;;) {
    std::string parameters =
        client::make_query({{"labelSelector", selection.label_selector},
                            {"fieldSelector", selection.field_selector},
                            {"limit", selection.chunk_size > 0 ? std::to_string(selection.chunk_size) : ""},
                            {"continue", token}});
    if (!query.empty()) parameters += (parameters.empty() ? "?" : "&") + query;
    COX_ASSIGN_OR_RETURN(json::Value chunk,
                         api.raw("GET", target.kind->info().path(target.ns) + parameters, {}, {}, accept));
    std::string version = chunk.get_string_path({"metadata", "resourceVersion"});
    const std::string previous = std::exchange(token, chunk.get_string_path({"metadata", "continue"}));
    take(std::move(chunk));
    if (token.empty()) return version;
    if (token == previous) return own_error("the server repeats a chunk of the list; try --chunk-size=0");
  }
}

std::vector<json::Value> items_of(const ServedKind& kind, json::Value chunk) {
  json::Value* items = chunk.find("items");
  if (items == nullptr || !items->is_array()) return {};
  std::erase_if(items->as_array(), [](const json::Value& item) { return !item.is_object(); });
  const std::string api_version = kind.info().api_version();
  for (json::Value& item : items->as_array()) {
    item.set("apiVersion", api_version);
    item.set("kind", kind.kind);
  }
  return std::move(items->as_array());
}

std::vector<Item> listed_items(const ServedKind& kind, json::Value chunk) {
  std::vector<Item> items;
  for (json::Value& object : items_of(kind, std::move(chunk))) {
    const auto metadata = [&](const char* field) { return object.get_string_path({"metadata", field}); };
    ObjectReference found{&kind, metadata("namespace"), metadata("name"), metadata("uid")};
    if (is_object_name(found.name) && (found.ns.empty() || is_object_name(found.ns)))
      items.push_back({std::move(found), std::move(object), ""});
  }
  return items;
}

int fail_about(client::ApiClient& api, const ObjectReference& object, const api::Status& status) {
  fail(status);
  if (client::is_not_found(status) && status.name == object.name) suggest_other_object(api, object);
  return 1;
}

bool warn_if_namespace_is_missing(client::ApiClient& api, const std::string& ns) {
  constexpr client::ResourceInfo kNamespaces{"", "v1", "Namespace", "namespaces", false};
  if (!stderr_is_terminal() || !is_object_name(ns)) return false;
  const auto found = api.get_json(kNamespaces, "", ns);
  if (found.ok() || !client::is_not_found(found.error())) return false;
  complain("The namespace " + ns + " does not exist.\n");
  const ServedKind kind{.version = "v1", .kind = "Namespace", .plural = "namespaces", .namespaced = false};
  suggest_other_object(api, {&kind, "", ns, ""});
  return true;
}

void suggest_other_object(client::ApiClient& api, const ObjectReference& object) {
  if (object.name.empty() || !stderr_is_terminal()) return;
  const auto metadata_in = [&](const std::string& ns, const std::string& fields, const char* field) {
    std::vector<std::string> values;
    const auto page = api.list_page(object.kind->info(), ns,
                                    {.field_selector = fields, .limit = 5'000, .metadata_only = true});
    if (page.ok())
      for (const json::Value& item : page->items) values.push_back(item.get_string_path({"metadata", field}));
    return values;
  };
  if (object.kind->namespaced) {
    std::vector<std::string> namespaces = metadata_in("", "metadata.name=" + object.name, "namespace");
    if (std::ranges::count(namespaces, object.ns) > 0) return;
    if (namespaces.empty() && warn_if_namespace_is_missing(api, object.ns)) return;
    if (!namespaces.empty()) {
      namespaces.resize(std::min<std::size_t>(namespaces.size(), 3));
      complain("It exists in another namespace: add -n " + join(namespaces, " or -n ") + "\n");
      return;
    }
  }
  const std::vector<std::string> names = metadata_in(object.ns, "", "name");
  std::string meant = suggest(object.name, names);
  for (const std::string& name : names)
    if (meant.empty() && name.starts_with(object.name)) meant = name;
  if (!meant.empty() && meant != object.name) complain("Did you mean \"" + meant + "\"?\n");
}

}  // namespace coxswain::cli
