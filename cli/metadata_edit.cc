#include "cli/metadata_edit.h"

#include <algorithm>

#include "cli/change.h"
#include "cli/change_cause.h"
#include "libs/api/meta/names.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

struct MetadataOptions {
  Selection selection;
  ChangeOptions change;
  OutputOptions output;
  bool overwrite = false;
  bool list = false;
};

std::string noun_of(MetadataMap map) { return map == MetadataMap::kLabels ? "label" : "annotation"; }

bool sets_key(const std::string& word) { return word.contains('=') && word[0] != '='; }
bool removes_key(const std::string& word) { return word.size() > 1 && word.ends_with('-'); }

Error bad_metadata(std::string message) {
  return make_error(ErrorCode::kInvalidArgument, std::move(message));
}

int list_metadata(const GlobalOptions& global, MetadataMap map, const MetadataOptions& options,
                  const MetadataChanges& changes) {
  if (!options.output.format.empty()) return fail_usage("--list and --output may not be specified together");
  auto selected = select_objects(global, options.selection);
  if (!selected) return 1;
  for (Item& item : selected->items) {
    if (const auto changed = change_metadata(map, changes, options.overwrite, item.object); !changed.ok())
      return fail(changed.error());
    if (!selected->is_single)
      say("Listing " + noun_of(map) + "s for " + item.kind->kind + "." + item.kind->group + "/" + item.name +
          ":\n");
    const json::Value& values = member_at(item.object, {"metadata", noun_of(map) + "s"});
    std::vector<std::string> lines;
    for (const auto& member : values.as_object())
      lines.push_back((selected->is_single ? "" : " ") + member.first + "=" +
                      values.get_string(member.first) + "\n");
    std::ranges::sort(lines);
    say(join(lines, ""));
  }
  return selected->code;
}

int run_metadata(const GlobalOptions& global, MetadataMap map, MetadataOptions& options) {
  const auto changes = take_metadata_changes(map, options.selection.words);
  if (!changes.ok()) return fail(changes.error());
  if (options.list) return list_metadata(global, map, options, *changes);
  if (changes->set.empty() && changes->remove.empty())
    return fail_usage("at least one " + noun_of(map) + " update is required: add KEY=VALUE or KEY-");
  const bool names_missing =
      map == MetadataMap::kLabels && !options.selection.local && options.change.dry_run != "client";
  return edit_objects(global, options.selection, options.change, options.output, [&](Item& item) {
    for (const std::string& key : changes->remove)
      if (names_missing && item.object.find_path({"metadata", "labels", key}) == nullptr)
        say("label \"" + key + "\" not found.\n");
    return change_metadata(map, *changes, options.overwrite, item.object);
  });
}

}  // namespace

Result<MetadataChanges> take_metadata_changes(MetadataMap map, std::vector<std::string>& words) {
  const auto first =
      std::ranges::find_if(words, [](const auto& word) { return sets_key(word) || removes_key(word); });
  MetadataChanges changes;
  for (auto word = first; word != words.end(); ++word) {
    if (sets_key(*word)) {
      const std::string value = word->substr(word->find('=') + 1);
      if (const api::NameErrors errors = api::check_label_value(value);
          map == MetadataMap::kLabels && !errors.empty())
        return bad_metadata("invalid label value: \"" + *word + "\": " + join(errors, ";"));
      changes.set[word->substr(0, word->find('='))] = value;
    } else if (removes_key(*word)) {
      changes.remove.push_back(word->substr(0, word->size() - 1));
    } else {
      return bad_metadata("all resources must be specified before " + noun_of(map) + " changes: " + *word);
    }
  }
  words.erase(first, words.end());
  for (const std::string& key : changes.remove)
    if (changes.set.contains(key))
      return bad_metadata("the " + noun_of(map) + " " + key + " cannot be both set and removed");
  return changes;
}

Result<std::string> change_metadata(MetadataMap map, const MetadataChanges& changes, bool overwrite,
                                    json::Value& object) {
  const bool of_labels = map == MetadataMap::kLabels;
  const std::string field = noun_of(map) + "s";
  bool added = false, removed = false;
  for (const auto& [key, value] : changes.set) {
    json::Value& values = member_at(object, {"metadata", field});
    const bool differs = values.find(key) != nullptr && values.get_string(key) != value;
    if (differs && !overwrite && (of_labels || key != kChangeCause)) {
      const std::string what = "'" + key + "' already has a value (" + values.get_string(key) + ")";
      return bad_metadata(
          of_labels ? what + ", and --overwrite is false"
                    : "--overwrite is false but found the following declared annotation(s): " + what);
    }
    added |= differs || values.find(key) == nullptr;
    values.set(key, value);
  }
  if (json::Value* values = object.find_path({"metadata", field}))
    for (const std::string& key : changes.remove) removed |= values->erase(key);
  return std::string(!of_labels         ? "annotated"
                     : added && removed ? "modified"
                     : added            ? "labeled"
                     : removed          ? "unlabeled"
                                        : "not labeled");
}

Command metadata_command(MetadataMap map, Command command) {
  auto o = std::make_shared<MetadataOptions>();
  o->change.field_manager = "kubectl-" + command.name;
  command.arguments = joined(
      {{{"target",
         &o->selection.words,
         "TYPE NAME... or TYPE/NAME..., and then KEY=VALUE to set and KEY- to remove",
         {.offer = Offer::kObjects}},
        {"--overwrite", &o->overwrite, "Allow a new value for a key that has one"},
        {"--list", &o->list, "Print the " + noun_of(map) + "s, and change nothing"}},
       selection_arguments(o->selection, kByFile | kByLabel | kByField | kByAll | kLocalFlag),
       change_arguments(o->change, kDryRunFlag | kFieldManagerFlag | kResourceVersionFlag | kRecordFlag),
       output_arguments(o->output)});
  command.run = [o, map](const GlobalOptions& global) { return run_metadata(global, map, *o); };
  command.all_namespaces = true;
  return command;
}

}  // namespace coxswain::cli
