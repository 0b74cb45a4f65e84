#include "libs/registry/write/commit.h"

#include <algorithm>

#include "libs/common/json/paths.h"
#include "libs/registry/authorization/node_access.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/documents/stored_managers.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/transaction/staged_store.h"
#include "libs/registry/write/companion.h"
#include "libs/registry/write/deletion.h"
#include "libs/registry/write/managers.h"
#include "libs/registry/write/namespace.h"
#include "libs/registry/write/store_share.h"
#include "libs/store/open.h"

namespace coxswain::registry {
namespace {

using Outcome = api::ApiResult<std::optional<Written>>;
using store::Op;

// Returns the object in its stored form, without managedFields.
json::Value storage_form(Attempt& attempt, json::Value object) {
  if (!attempt.converted.is_null()) object = std::move(attempt.converted);
  if (json::Value* metadata = object.find("metadata")) {
    metadata->erase("managedFields");
    metadata->erase("selfLink");
    metadata->erase("resourceVersion");
  }
  if (const CustomKind* kind = custom_kind(attempt.resource())) return kind->stored_form(std::move(object));
  const Strategy& strategy = attempt.strategy();
  return strategy.to_storage == nullptr ? std::move(object) : strategy.to_storage(std::move(object));
}

// Completes an answer that is not made of stored bytes, unless the client wants no managedFields.
void add_managers_to_answer(const Attempt& attempt, json::Value& object) {
  set_managed_fields(attempt.call.output.drops_managers ? std::string_view() : managed_fields(attempt),
                     object);
}

// Returns the answer of a dry run. As in a real write, a custom object loses the fields that its storage
// version does not have, and gets the defaults of that version. With a conversion webhook,
// convert_to_storage() has already done this.
json::Value as_if_stored(const Attempt& attempt, json::Value object) {
  if (const CustomKind* kind = custom_kind(attempt.resource()); kind && kind->definition.webhook.is_null())
    object = kind->served_with_defaults(kind->stored_form(std::move(object)));
  add_managers_to_answer(attempt, object);
  return object;
}

// Puts the object's own condition and operation first in the transaction, so that its result is the first
// one.
void add_object(store::Txn& txn, const std::string& key, store::Revision revision, Op::Type type,
                Encoded encoded) {
  txn.compares.insert(txn.compares.begin(), {key, revision});
  txn.ops.insert(txn.ops.begin(), {type, key, std::move(encoded.bytes), encoded.splice_at});
}

// Adds the objects that are created together with the new object.
void add_companions(Attempt& attempt) {
  if (attempt.strategy().companions == nullptr) return;
  for (json::Value& companion : attempt.strategy().companions(attempt.operation.object))
    add_companion(attempt, std::move(companion));
}

// Returns the size limit of the object for this write. The limit for users reserves space for the status and
// the node name, which daemons add. The limit for daemons reserves space for the deletion. The limit for
// nodes also reserves space for the controller that marks their pods as not ready.
std::size_t largest(const Attempt& attempt) {
  constexpr std::size_t kRoomForDaemons = 64u << 10, kRoomForControllers = 8u << 10,
                        kRoomForDeletion = 4u << 10;
  constexpr std::size_t kMost = store::StoreLimits().max_value_bytes;
  if (attempt.operation.action == Action::kDelete) return kMost;
  if (attempt.rules == Rules::kObject) return kMost - kRoomForDaemons;
  return kMost - (node_of(*attempt.operation.user) ? kRoomForControllers : kRoomForDeletion);
}

// Returns how many bytes a write frees by removing finalizers.
std::size_t freed_by_finalizers(const Attempt& attempt) {
  const auto bytes = [](const json::Value& object) {
    const json::Value* list = object.find_path({"metadata", "finalizers"});
    return list == nullptr ? 0 : std::string_view(R"("finalizers":,)").size() + json::write(*list).size();
  };
  const std::size_t before = bytes(attempt.old);
  return before - std::min(before, bytes(attempt.operation.object));
}

// A node must leave room for others. Otherwise their next write would drop the managedFields.
bool leaves_no_room(const Attempt& attempt, std::size_t bytes) {
  constexpr std::size_t kMostBytes = 1 << 20, kMostStatusBytes = 128 << 10;
  const Operation& operation = attempt.operation;
  if (bytes <= kMostBytes || operation.action == Action::kDelete || !node_of(*operation.user)) return false;
  // Each apply under a new name adds a manager, even if the status stays the same.
  return operation.resource == "nodes" || attempt.managers.applied ||
         json::write(json::member_or_null(operation.object, "status")).size() > kMostStatusBytes;
}

// An object that is too large already may still become smaller. If its managedFields make an object too
// large, they are dropped, as in Kubernetes, except in a server-side apply.
api::ApiResult<void> check_size(Attempt& attempt, std::size_t bytes_without_managers) {
  const std::size_t most = largest(attempt);
  const store::EntryPtr& old = attempt.current;
  const std::size_t before = size_without_revision(old);
  const std::size_t bytes = bytes_without_managers + managed_fields_bytes(managed_fields(attempt));
  if (bytes > before && leaves_no_room(attempt, bytes))
    return api::request_too_large(
        "a node may not make an object larger than 1 MiB, including its managedFields");
  // The managedFields of daemons, and the finalizers that a deletion adds, use the space that largest()
  // reserves. A user must not replace them with other content.
  const bool content_fits =
      bytes_without_managers <= most ||
      bytes_without_managers + managed_fields_bytes(attempt.managers.stored) + freed_by_finalizers(attempt) <=
          before;
  if (content_fits && bytes <= std::max(most, before)) return {};
  // Without the managers, the next apply could remove the taints of a Node, or keep a label of a pod.
  if (content_fits && !attempt.managers.applied && !node_of(*attempt.operation.user)) {
    attempt.managers.list = "";
    return {};
  }
  return api::request_too_large("the object takes " + std::to_string(bytes) +
                                " bytes, and may take at most " + std::to_string(most));
}

Outcome plan_create(Attempt& attempt) {
  Operation& operation = attempt.operation;
  const std::string key = attempt.key();
  if (operation.dry_run) {
    if (attempt.call.store().get(key).ok())
      return api::already_exists(attempt.call.group_resource(), operation.name);
    const Encoded encoded = encode(storage_form(attempt, operation.object));
    COX_RETURN_IF_ERROR(check_size(attempt, encoded.bytes.size()));
    COX_RETURN_IF_ERROR(check_depth(encoded.bytes));
    return std::optional(
        Written{.object = as_if_stored(attempt, std::move(operation.object)), .created = true});
  }
  add_companions(attempt);
  open_namespace(attempt);
  operation.object = storage_form(attempt, std::move(operation.object));
  Encoded encoded = encode(operation.object);
  COX_RETURN_IF_ERROR(check_size(attempt, encoded.bytes.size()));
  add_object(attempt.txn, key, 0, Op::Type::kPut, std::move(encoded));
  return std::optional<Written>();
}

// Frees all of `attempt.old` but its metadata. A large object must not be in memory a third time, and its
// text not together with two parsed versions (decision 0086).
void release_old(Attempt& attempt) {
  attempt.old.as_object().erase_if([](const json::Member& member) { return member.first != "metadata"; });
}

// Watches receive the final state of the object. An update that removes the last finalizer is never stored,
// so only its own client sees its result.
Outcome plan_removal(Attempt& attempt) {
  Operation& operation = attempt.operation;
  release_old(attempt);
  Encoded encoded = encode(storage_form(attempt, operation.object));
  if (!check_size(attempt, encoded.bytes.size()).ok()) attempt.managers.list = "";
  add_managers_to_answer(attempt, operation.object);
  if (operation.dry_run)
    return std::optional(Written{.object = std::move(operation.object), .removed = true});
  if (operation.action == Action::kUpdate) {
    COX_ASSIGN_OR_RETURN(const json::Value stored,
                         decode_without(attempt.current->value, attempt.managers.stored));
    encoded = encode(stored);
    attempt.managers.list = std::string(attempt.managers.stored);
  }
  add_object(attempt.txn, std::string(attempt.current->key), attempt.current->mod_revision, Op::Type::kDelete,
             std::move(encoded));
  close_namespace(attempt);
  return std::optional<Written>();
}

// Returns `stored` as text, or nothing if it equals the currently stored object, ignoring the order of
// members and the timestamps in managedFields. Afterwards, only the metadata of `attempt.old` is left.
api::ApiResult<std::optional<Encoded>> encode_change(Attempt& attempt, const json::Value& stored) {
  const bool may_be_same = !attempt.managers.changed;
  const bool is_old_as_stored =
      may_be_same && is_served_as_stored(attempt.resource(), attempt.strategy(), *attempt.current) &&
      attempt.old.get_string("apiVersion") == stored.get_string("apiVersion");
  if (json::Value* metadata = attempt.old.find("metadata")) metadata->erase("resourceVersion");
  if (is_old_as_stored && attempt.old == stored) return std::optional<Encoded>();
  release_old(attempt);
  std::optional<Encoded> encoded = encode(stored);
  if (!may_be_same) return encoded;
  if (same_content(*encoded, *attempt.current, managed_fields_bytes(attempt.managers.stored))) {
    encoded.reset();
  } else if (!is_old_as_stored) {
    COX_ASSIGN_OR_RETURN(json::Value old, decode_without(attempt.current->value, attempt.managers.stored));
    if (json::Value* metadata = old.find("metadata")) metadata->erase("resourceVersion");
    if (old == stored) encoded.reset();
  }
  return encoded;
}

Outcome plan_update(Attempt& attempt) {
  Operation& operation = attempt.operation;
  // The answer of a dry run is kept as text, which is much smaller than a third parsed object.
  const std::string answer_text = operation.dry_run ? json::write(operation.object) : "";
  operation.object = storage_form(attempt, std::move(operation.object));
  COX_ASSIGN_OR_RETURN(std::optional<Encoded> change, encode_change(attempt, operation.object));
  if (!change) {
    if (attempt.call.staged != nullptr) attempt.call.staged->depend_on(*attempt.current);
    return std::optional(Written{.entry = attempt.current});
  }
  Encoded& encoded = *change;
  if (!attempt.replaced.is_null()) attempt.managers.list = "";  // a successor inherits no managedFields
  COX_RETURN_IF_ERROR(check_size(attempt, encoded.bytes.size()));
  if (operation.dry_run) {
    if (operation.action != Action::kDelete) COX_RETURN_IF_ERROR(check_depth(encoded.bytes));
    operation.object = nullptr;
    Result<json::Value> answer = json::parse(answer_text);
    if (!answer.ok()) return api::bad_request("the object could not be stored: " + answer.error().message);
    return std::optional(Written{.object = as_if_stored(attempt, std::move(*answer))});
  }
  if (operation.object.find_path({"metadata", "deletionTimestamp"}) != nullptr) close_namespace(attempt);
  attempt.txn.deletes = advances_deletion(attempt.old, operation.object);
  attempt.begins_deletion =
      attempt.txn.deletes && attempt.old.find_path({"metadata", "deletionTimestamp"}) == nullptr;
  add_object(attempt.txn, std::string(attempt.current->key), attempt.current->mod_revision, Op::Type::kPut,
             std::move(encoded));
  return std::optional<Written>();
}

// Returns how many bytes a write adds to the events of its namespace.
std::size_t added_event_bytes(const Attempt& attempt, std::string_view key, std::string_view value,
                              std::size_t bytes_before) {
  if (attempt.operation.action == Action::kDelete || !key.starts_with(kEventsPrefix)) return 0;
  if (attempt.current == nullptr) return key.size() + value.size();
  return value.size() - std::min(value.size(), bytes_before);
}

// A node may write events to any namespace. So each of its daemons also has a share of its own there, in
// which each byte counts this many times.
constexpr std::size_t kWeightOfNodeDaemon = 16;

// The code is 403, as for a quota. After 429, a daemon would try again and delay the events of other
// namespaces.
api::ApiResult<void> use_event_share(const Attempt& attempt, const Op& own) {
  const std::size_t bytes =
      added_event_bytes(attempt, own.key, own.value, size_without_revision(attempt.current));
  if (bytes == 0) return {};
  const auto refusal = [&attempt](std::size_t limit, const char* sender) {
    return api::forbidden(attempt.call.group_resource(), attempt.operation.name,
                          "the namespace has received " + std::to_string(limit >> 20) + " MiB of events" +
                              sender + " since the last clean-up: try again in a minute");
  };
  EventShares& shares = attempt.call.core.event_shares;
  if (!shares.has_room(attempt.operation.ns)) return refusal(kEventBytesOfNamespace, "");
  if (!is_daemon_of_node(attempt.call.user)) return {};
  const std::string own_share = attempt.operation.ns + "/" + attempt.call.payer;
  if (!shares.has_room(own_share))
    return refusal(kEventBytesOfNamespace / kWeightOfNodeDaemon, " from this daemon");
  // The daemon pays before the commit. Otherwise all of its concurrent requests would pass.
  shares.add(own_share, bytes * kWeightOfNodeDaemon);
  return {};
}

// The parsers refuse invalid UTF-8, but text also comes from certificates and from the server's own code. One
// unreadable object would stop the informers of its kind.
api::ApiResult<void> check_utf8(const Attempt& attempt) {
  const auto is_text = [](const Op& op) { return json::is_utf8(op.value); };
  if (attempt.operation.action == Action::kDelete || std::ranges::all_of(attempt.txn.ops, is_text)) return {};
  return api::bad_request("the object has text that is not valid UTF-8");
}

// The store's thread serves all writes, so it must do little work for each one. So the data for selectors is
// computed before the commit, and documents that the response does not need are freed.
void relieve_store_thread(Attempt& attempt) {
  attempt.old = nullptr;
  if (attempt.removes) return;
  json::Value& stored = attempt.operation.object;
  attempt.selectable =
      make_selectable(attempt.resource(), attempt.strategy(), stored, attempt.txn.ops.front().value);
  stored = nullptr;
}

}  // namespace

Outcome plan_commit(Attempt& attempt) {
  // Later requests of a transaction would otherwise be admitted because of a state that is never stored.
  if (attempt.call.staged != nullptr && attempt.call.staged->has_written_object(attempt.key()))
    return api::bad_request("a transaction may write each object only once");
  Outcome outcome = attempt.removes                               ? plan_removal(attempt)
                    : attempt.operation.action == Action::kCreate ? plan_create(attempt)
                                                                  : plan_update(attempt);
  if (!outcome.ok() || *outcome) return outcome;
  // An object that an earlier release accepted can still be deleted.
  if (attempt.operation.action != Action::kDelete) COX_RETURN_IF_ERROR(check_depth(attempt.txn));
  relieve_store_thread(attempt);
  // managedFields are inserted last, so that the two calls above need not scan them. Label offsets stay
  // valid, because they count from the end of the text.
  Op& own = attempt.txn.ops.front();
  insert_managed_fields(managed_fields(attempt), own.splice_at, own.value);
  COX_RETURN_IF_ERROR(check_utf8(attempt));
  COX_RETURN_IF_ERROR(use_event_share(attempt, own));
  COX_RETURN_IF_ERROR(check_store_share(attempt));  // last, because it expects the write to be committed
  return outcome;
}

Written committed(Attempt& attempt, const store::TxnResult& result) {
  if (attempt.removes) return {.object = std::move(attempt.operation.object), .removed = true};
  const store::EntryPtr& entry = result.entries.front();
  const std::size_t before = attempt.current == nullptr ? 0 : attempt.current->value.size();
  if (const std::size_t bytes = added_event_bytes(attempt, entry->key, entry->value, before); bytes > 0)
    attempt.call.core.event_shares.add(attempt.operation.ns, bytes);
  if (attempt.selectable != nullptr) entry->set_attachment(std::move(attempt.selectable));
  if (!attempt.replaced.is_null()) return {.object = std::move(attempt.replaced), .removed = true};
  return {.entry = entry, .created = attempt.operation.action == Action::kCreate};
}

}  // namespace coxswain::registry
