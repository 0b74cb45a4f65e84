// One attempt to write an object: the value that all steps of the write path work on, one after the other.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/registry/admission/plugin.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/request/call.h"
#include "libs/registry/write/operation.h"
#include "libs/registry/write/remembered.h"
#include "libs/registry/write/seen_objects.h"

namespace coxswain::registry {

// Selects which of the kind's Strategy functions (catalogue/strategy.h) run for a write.
enum class Rules : std::uint8_t {
  kObject,  // the functions for the object
  kStatus,  // the functions for the status
  kOwn,     // none: a deletion, or a subresource that checks all that it changes
};

struct Attempt {
  Attempt(Call& call_in, Remembered& remembered_in) : call(call_in), remembered(remembered_in) {}
  Attempt(const Attempt&) = delete;  // operation.old refers to `old`
  Attempt& operator=(const Attempt&) = delete;

  Call& call;
  Remembered& remembered;
  Rules rules = Rules::kObject;
  Operation operation;
  store::EntryPtr current;          // the stored object; null for a new object
  json::Value old;                  // `current`, parsed and in its served form
  bool removes = false;             // this write removes the object
  bool begins_deletion = false;     // this write gives the object its deletionTimestamp
  bool is_shown = false;            // webhooks and admission policies see this write
  json::Value replaced;             // the deleted object, if a successor takes its place; else null
  json::Value converted;            // the conversion webhook's result for storage, or null
  Causes causes;                    // the validation errors so far
  std::vector<Question> questions;  // pending webhook calls; the write is retried with their responses
  store::Txn txn;                   // the changes that are committed together with the object
  bool changes_others = false;      // `txn` also changes shared objects, such as quotas (other_object.h)
  // The object's data for selectors. It is null if there is none, or if it is computed on demand.
  std::shared_ptr<const Selectable> selectable;
  // metadata.managedFields as JSON text. It is neither in `old` nor in `operation.object` (managers.h).
  struct Managers {
    std::string_view stored;          // a part of `current`
    std::optional<std::string> list;  // the list after the write; nullopt keeps the stored list
    bool changed = false;             // `list` differs from `stored` in more than its times
    bool applied = false;             // the write is a server-side apply
    bool recorded = false;            // `list` already has the changes of this write
  } managers;
  std::map<std::string, std::string> review_uids;  // see AdmissionRequest::known_uids
  SeenObjects own_seen;
  // While the attempt is in a group (commit_group.h), this points to the objects of the group.
  SeenObjects* seen = &own_seen;

  const api::schema::Resource& resource() const { return *call.resource; }
  const Strategy& strategy() const { return *call.strategy; }
  bool status_keeps_metadata() const { return resource().custom || strategy().status_keeps_metadata; }
  std::string key() const;
};

// Reads the stored object into `current`, `old` and `operation.old`. Fails with 404 or the store's error.
api::ApiResult<void> read_old(Attempt& attempt);

// Turns a PUT or PATCH of a missing object into a creation. Returns 403 if the user may not create it.
api::ApiResult<void> create_instead(Attempt& attempt);

// Returns 400 if `body` names another object than the URL. A missing name or namespace is accepted.
api::ApiResult<void> check_target(const Attempt& attempt, const json::Value& body);

// Returns 409 if `body` has the uid of an earlier object of the same name. A missing uid is accepted.
api::ApiResult<void> check_uid(const Attempt& attempt, const json::Value& body);

// Returns 409 if the resourceVersion of `object` is not the stored one. A missing resourceVersion is
// accepted, and so is "0".
api::ApiResult<void> check_revision(const Attempt& attempt, const json::Value& object);

// Returns the 409 for a conflict with another writer.
api::Status modified(const Attempt& attempt);

// 422 with all `causes`.
api::Status invalid_object(const Attempt& attempt, Causes causes);

}  // namespace coxswain::registry
