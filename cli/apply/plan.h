// Finds out with dry runs what an apply would do, and which objects it would prune. Nothing is written.
#pragma once

#include <optional>

#include "cli/apply/applier.h"
#include "cli/apply/membership.h"

namespace coxswain::cli {

struct ApplyStep {
  Item item;
  Applied applied = {};  // the result of the dry run
  std::optional<api::Status> refusal = {};
  // The server can judge this object only when another one of the files is written: "namespace/shop".
  std::string waits_for = {};
};

struct NamedSet {
  Item parent;  // its object is null for a new set
  std::string id;
  SetScope recorded, wanted;  // according to the parent, and to the files
};

struct ApplyPlan {
  std::vector<ApplyStep> steps;  // in the order in which they are written
  std::vector<ApplyStep> pruned;
  // The Namespaces and CustomResourceDefinitions that leave the set. Deleting them would delete objects that
  // are not members.
  std::vector<Item> released;
  std::optional<NamedSet> set;

  // Whether the first step creates the namespace of the set's parent.
  bool creates_parent_namespace() const {
    return steps.front().item.label() == "namespace/" + set->parent.ns &&
           steps.front().applied.before.is_null();
  }
};

api::ApiResult<ApplyPlan> plan_apply(Applier& applier);

// One dry run. For a set, it also refuses objects that belong to another set or are being deleted.
api::ApiResult<Applied> check_apply(Applier& applier, const ApplyPlan& plan, const Item& item);

// Returns the step that may change the server's answer about `item` once it is written, or null.
const ApplyStep* awaited_step(const std::vector<ApplyStep>& earlier, const Item& item,
                              const api::Status& refusal);

// The objects that --prune deletes: all that were applied on the client, match -l, and are not in the files.
api::ApiResult<std::vector<Item>> find_pruned(Applier& applier);

// Deletes an object that was listed before, unless it was replaced since, or has left the set `set_id`.
// Returns whether it did.
api::ApiResult<bool> prune_object(Applier& applier, const Item& item, const std::string& set_id,
                                  DryRun dry_run);
// The request of prune_object() for a member of a set, as it is now. Empty if nothing is to be deleted.
api::ApiResult<std::optional<WriteRequest>> prepare_pruning(Applier& applier, const Item& item,
                                                            const std::string& set_id);
// With --wait, waits until the objects are gone. Returns the exit code.
int wait_for_pruned(Applier& applier, const std::vector<Item>& items);

// Creates or replaces the parent. Fails if another client has changed it since it was read.
WriteRequest parent_request(const Item& parent, const SetScope& scope, DryRun dry_run = DryRun::kNone);
// Takes the label of its set away from an object.
json::Value label_removal_patch();

}  // namespace coxswain::cli
