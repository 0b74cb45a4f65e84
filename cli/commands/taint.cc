#include <algorithm>

#include "cli/change.h"
#include "libs/api/meta/names.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

struct TaintOptions {
  Selection selection;
  ChangeOptions change{.field_manager = "kubectl-taint"};
  OutputOptions output;
  bool overwrite = false;
};

struct TaintChange {
  std::string key, value;
  std::string effect;  // "": a removal matches every effect
  bool removes = false;

  bool matches(const json::Value& taint) const {
    return taint.get_string("key") == key && (effect.empty() || taint.get_string("effect") == effect);
  }
};

Error bad_taint(std::string message) { return make_error(ErrorCode::kInvalidArgument, std::move(message)); }

// KEY[=VALUE]:EFFECT adds a taint, and KEY[:EFFECT]- removes it.
Result<TaintChange> parse_taint_change(const std::string& word) {
  TaintChange change;
  change.removes = word.ends_with('-');
  const std::vector<std::string> parts = split(word.substr(0, word.size() - (change.removes ? 1 : 0)), ':');
  const std::size_t equals = parts[0].find('=');
  change.key = parts[0].substr(0, equals);
  if (equals != std::string::npos) change.value = parts[0].substr(equals + 1);
  if (parts.size() == 2) change.effect = parts[1];
  const bool has_effect =
      change.effect == "NoSchedule" || change.effect == "PreferNoSchedule" || change.effect == "NoExecute";
  if (!has_effect && !(change.removes && parts.size() == 1))
    return bad_taint("invalid taint spec: " + word +
                     "; write KEY[=VALUE]:EFFECT with NoSchedule, PreferNoSchedule or NoExecute");
  for (const api::NameErrors& errors :
       {api::check_qualified_name(change.key), api::check_label_value(change.value)})
    if (!errors.empty()) return bad_taint("invalid taint spec: " + word + ", " + join(errors, "; "));
  return change;
}

Result<std::vector<TaintChange>> take_taint_changes(std::vector<std::string>& words) {
  const auto first = std::ranges::find_if(words, [](const std::string& word) {
    return word.find_first_of("=:") != std::string::npos || word.ends_with('-');
  });
  std::vector<TaintChange> changes;
  for (auto word = first; word != words.end(); ++word) {
    COX_ASSIGN_OR_RETURN(TaintChange change, parse_taint_change(*word));
    for (const TaintChange& other : changes) {
      if (other.key == change.key &&
          (other.effect == change.effect || other.effect.empty() || change.effect.empty()))
        return bad_taint("the taint " + change.key + " is named twice");
    }
    changes.push_back(std::move(change));
  }
  if (changes.empty())
    return bad_taint("at least one taint update is required: add KEY[=VALUE]:EFFECT or KEY-");
  words.erase(first, words.end());
  return changes;
}

// As with kubectl, new taints come first.
Result<std::string> change_taints(Item& node, const std::vector<TaintChange>& changes, bool overwrite) {
  if (node.kind->kind != "Node") return bad_taint(node.label() + " is not a node: only nodes have taints");
  json::Array kept = json::list_at_path(node.object, {"spec", "taints"}), taints;
  bool removed = false;
  for (const TaintChange& change : changes) {
    const bool existed =
        std::erase_if(kept, [&](const json::Value& taint) { return change.matches(taint); }) > 0;
    if (change.removes && !existed)
      return bad_taint("taint \"" + change.key + (change.effect.empty() ? "" : ":" + change.effect) +
                       "\" not found");
    removed |= change.removes;
    if (change.removes) continue;
    if (existed && !overwrite)
      return bad_taint("node " + node.name + " already has " + change.key +
                       " taint(s) with same effect(s) and --overwrite is false");
    taints.push_back(json::Value::object({{"key", change.key}, {"effect", change.effect}}));
    if (!change.value.empty()) taints.back().set("value", change.value);
  }
  const bool added = !taints.empty();
  taints.insert(taints.end(), kept.begin(), kept.end());
  json::Value& spec = member_at(node.object, {"spec"});
  if (taints.empty())
    spec.erase("taints");
  else
    spec.set("taints", std::move(taints));
  return std::string(overwrite || (added && removed) ? "modified" : added ? "tainted" : "untainted");
}

int run_taint(const GlobalOptions& global, TaintOptions& options) {
  const auto changes = take_taint_changes(options.selection.words);
  if (!changes.ok()) return fail(changes.error());
  return edit_objects(global, options.selection, options.change, options.output,
                      [&](Item& node) { return change_taints(node, *changes, options.overwrite); });
}

}  // namespace

Command taint_command() {
  auto o = std::make_shared<TaintOptions>();
  return {
      .name = "taint",
      .summary = "Set or remove taints of nodes",
      .examples =
          "Examples:\n  coxctl taint node node-1 dedicated=db:NoSchedule\n  coxctl taint nodes --all "
          "dedicated-",
      .arguments = joined({{{"target",
                             &o->selection.words,
                             "node NAME..., and then KEY[=VALUE]:EFFECT to set and KEY[:EFFECT]- to remove",
                             {.offer = Offer::kObjects}},
                            {"--overwrite", &o->overwrite, "Allow a new value for a taint that exists"}},
                           selection_arguments(o->selection, kByLabel | kByAll),
                           change_arguments(o->change, kDryRunFlag | kFieldManagerFlag | kValidateFlag),
                           output_arguments(o->output)}),
      .run = [o](const GlobalOptions& global) { return run_taint(global, *o); },
  };
}

}  // namespace coxswain::cli
