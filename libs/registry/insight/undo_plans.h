// Reads the history, and returns the answers of the endpoints undo and undelete (decision 0098).
#pragma once

#include "libs/registry/insight/past.h"

namespace coxswain::registry::insight {

// The field manager of the requests that carry out a plan.
inline constexpr std::string_view kUndoManager = "coxctl-undo";

// Plans to take back the last deletion of the object, with all that went with it. `into_recreated` also
// allows a namespace or a definition that was created again since then.
api::ApiResult<json::Value> plan_undelete(const Request& request, Past& past, const PastObject& object,
                                          bool into_recreated = false);

// Returns TYPE/NAME as a word for a suggested command. The names of some kinds can contain shell syntax.
std::string label_of(const PastObject& object);

// Whether this change has removed the object, or marked it for deletion.
bool begins_deletion(const archive::Change& change);

// Fails with 410 if a version of the change has lost its value.
api::ApiResult<void> check_readable(const archive::Change& change);

// Keeps the old values of Secrets from callers who could not read them at the time.
class OldSecrets {
 public:
  OldSecrets(const Request& request, Past& past) : request_(request), past_(past) {}
  // Whether the caller may read and write the Secret now, and its roles let it read that just before
  // `revision`, too.
  api::ApiResult<bool> may_read(const std::string& ns, const std::string& name, store::Revision revision);
  // Without the parameter `secretValues`, removes the body of a step that has such values.
  void withhold(json::Value& step) const;

 private:
  // Returns the caller's rules at `revision`, as far as their roles and bindings were unchanged at `read_at`.
  api::ApiResult<std::vector<PolicyRule>> rules_at(const std::string& ns, store::Revision revision,
                                                   store::Revision read_at);

  bool may_be_another_user(const std::string& ns, store::Revision revision) const;

  const Request& request_;
  Past& past_;
  std::map<std::tuple<std::string, store::Revision, bool>, std::vector<PolicyRule>> rules_;
};

Parameter secret_values_parameter();

}  // namespace coxswain::registry::insight
