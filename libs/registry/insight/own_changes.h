// Finds the caller's own changes in the history, for the endpoints undo and last-command.
#pragma once

#include "libs/registry/insight/past.h"

namespace coxswain::registry::insight {

// Fails for a caller without roles. Every pod has a token, and must not cause a scan of the whole history.
api::ApiResult<void> check_may_search(const Request& request);

// Returns the caller's last write up to `upto`, without values, or nothing. One write may have changed
// several objects. Only the namespace of the request is searched, if it names one.
api::ApiResult<std::vector<archive::Change>> own_write(const Request& request, Past& past,
                                                       store::Revision upto,
                                                       std::int64_t since_unix_ms = INT64_MIN);

// Returns the object that an own change has written. Fails if the caller may not see that change.
api::ApiResult<PastObject> object_of_own_change(const Request& request, Past& past,
                                                const archive::Change& change);

// Whether a user has made this change, and not a controller or a write of the status.
bool is_by_user(const archive::Change& change);

// Compares the user and the command ID of two encoded authors.
bool is_same_command(std::string_view author, std::string_view other);

// Whether the request behind this change was a deletion. A finalizer may have kept the object.
bool is_by_deletion(const archive::Change& change);

}  // namespace coxswain::registry::insight
