// Takes back one change of an object that may have been changed again since. Pure.
#pragma once

#include <set>
#include <string>

#include "libs/common/json/json.h"

namespace coxswain::registry::insight {

// Returns the part of an object that undo changes: it has no status, and of the metadata only the labels and
// annotations. Finalizers and owners are left out, because old ones could delete an object or keep it
// forever.
json::Value editable_part(json::Value object);

// Returns `now` without the change from `before` to `after`. A field that has got another value since then
// keeps it, and its path (field_changes.h) is added to `conflicts`.
json::Value take_back(const json::Value& before, const json::Value& after, const json::Value& now,
                      std::set<std::string>& conflicts);

// Whether a user name is that of a part of the cluster. Other ServiceAccounts count as users.
bool is_controller_user(std::string_view user);

}  // namespace coxswain::registry::insight
