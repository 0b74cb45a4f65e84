// The behaviour that a kind adds to the generic resource pipeline. One file per kind in libs/registry/kinds
// (see kinds/kind.h). A kind without a strategy gets the generic behaviour: static defaults and checks of the
// schema table, names, metadata.
//
// A Strategy is a struct of optional pure functions over documents (json::Value): no clock, no I/O,
// no locks, no logs, no store. They run on I/O threads and workers at the same time.
//
// Order of a write (write/path.h):
//
//   create: decode -> schema defaults -> default_object -> [metadata filled] -> prepare_create
//           -> plugins that change it -> metadata and schema checks -> allocate -> validate_create
//           -> plugins that refuse it -> claims -> commit
//   update, patch:
//           decode -> schema defaults -> default_object -> [immutable metadata and status restored]
//           -> prepare_update -> plugins that change it -> metadata and schema checks -> allocate
//           -> validate_update -> plugins that refuse it -> [generation] -> claims -> commit
//   status: as an update, with prepare_status_update and validate_status_update, without allocate
//           and claims. [All but the status is restored; see also status_keeps_metadata.]
//   delete: forbids_deletion -> grace_period_seconds, may_be_removed -> on_terminating
//           -> plugins -> successor -> claims -> commit
//
// Steps in [brackets] are the pipeline's: a strategy need not care about uid, creationTimestamp,
// resourceVersion, deletionTimestamp, generation or managedFields, nor about keeping `.status` apart
// from the rest when the kind has a status subresource.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libs/api/apply/renamed_field.h"
#include "libs/api/meta/status.h"
#include "libs/api/schema/schema.h"
#include "libs/common/json/json.h"

namespace coxswain::registry {

using Causes = api::StatusCauses;

// Cluster-wide facts that some kinds need; constant after the api-server has started.
struct ClusterSettings {
  std::string service_cluster_ip_range = "10.96.0.0/16";
  std::int32_t node_port_first = 30000;
  std::int32_t node_port_last = 32767;
};

// The parts of an identity that only webhooks, policies and other servers use.
struct UserDetails {
  std::string uid;
  std::vector<std::pair<std::string, std::string>> extra;  // a key may have several values
  std::int64_t stale_after_s = 0;                          // see TokenClaims::stale_after_s
};

struct UserInfo {
  std::string name;
  std::vector<std::string> groups;
  std::shared_ptr<const UserDetails> details{};  // may be null
};

class AuditRecord;  // audit/record.h

struct Context {
  std::int64_t now_unix_ms = 0;                  // one instant for the whole request
  const UserInfo* user = nullptr;                // never null in a request
  const ClusterSettings* settings = nullptr;     // never null in a request
  std::vector<std::string>* warnings = nullptr;  // become `Warning: 299` headers; may be null
  AuditRecord* audit = nullptr;                  // takes annotations; null if the request is not recorded
  // The ranges of further ServiceCIDRs. Strategy::allocate gets those that accept new Services, and the
  // validation of such a kind gets all of them.
  std::span<const std::string> service_cidrs{};
};

// The format of metadata.name. It also applies to generateName, except for the rule about the last character.
enum class NameRule : std::uint8_t {
  kDnsSubdomain,  // RFC 1123 subdomain, up to 253 characters (most kinds)
  kDnsLabel,      // RFC 1123 label, up to 63 characters (Namespace, Service)
  kPathSegment,   // up to 1024 characters; not "." or "..", and without "/" or "%" (events, RBAC)
  kIpAddress,     // a canonical IP address (IPAddress)
};

// Answers "is this claim taken?" while allocating; backed by the store.
using ClaimTaken = std::function<bool(const std::string& claim)>;

using FieldValues = std::vector<std::pair<std::string, std::string>>;

struct Strategy {
  // --- declarative -----------------------------------------------------------------------------
  bool status_keeps_metadata =
      false;  // a write to the status cannot change labels, annotations or finalizers
  NameRule name_rule = NameRule::kDnsSubdomain;
  bool has_generation = false;                   // metadata.generation: 1, then +1 when spec changes
  const char* generation_of_metadata = nullptr;  // "annotations" or "labels", if their changes count, too
  bool allow_create_on_update = false;           // PUT of an absent name creates it (as for a Lease)
  bool allow_unconditional_update = true;        // PUT without resourceVersion
  bool deletion_returns_object = false;          // DELETE is answered with the object instead of a Status
  bool orphans_by_default = false;  // a deletion without a propagation policy orphans the dependents

  // The Kubernetes behaviour that is not implemented yet, such as "no pods are created". A user who creates
  // an object gets it as a warning. It is null if nothing is missing.
  const char* missing_effect = nullptr;
  const char* deprecation = nullptr;     // a warning for every request for the kind, or null
  const char* orphan_warning = nullptr;  // a warning for deletions without a propagation policy, or null

  // --- create ----------------------------------------------------------------------------------
  // Defaults that the schema's static ones cannot express (imagePullPolicy from the tag...). Must be
  // idempotent: also runs on updates and on status writes.
  void (*default_object)(json::Value& object) = nullptr;
  // Whether prepare_create must run after the plugins that change the object. It always does if webhooks or
  // policies see the write. Built-in plugins must not change the result.
  bool (*prepares_after_mutation)(const json::Value& object) = nullptr;
  // Resets the fields that users may not set, such as the status of kinds for which Kubernetes drops it.
  void (*prepare_create)(const Context&, json::Value& object) = nullptr;
  // Appends causes; the schema's checks (types, required, enumerations) have been done already.
  void (*validate_create)(const Context&, const json::Value& object, Causes& out) = nullptr;

  // Objects that are created together with a new one, in its transaction, unless they exist. (Namespace: its
  // ServiceAccount "default", which every pod needs.) Each has kind, apiVersion and metadata.
  std::vector<json::Value> (*companions)(const json::Value& object) = nullptr;

  // Returns the objects that every cluster must have. The api-servers create them whenever they are missing.
  // Each has metadata.name and the fields that a client would send; kind and apiVersion are implied.
  std::vector<json::Value> (*system_objects)() = nullptr;
  // Updates an existing system object when an api-server starts, because an earlier release may have created
  // it. `wanted` comes from system_objects(). Returns nullopt to keep the object. A result without a uid
  // replaces the object (delete and create). If this function is null, objects of the kind are never updated.
  std::optional<json::Value> (*update_system_object)(const json::Value& known,
                                                     const json::Value& wanted) = nullptr;

  // --- update ----------------------------------------------------------------------------------
  void (*prepare_update)(const Context&, const json::Value& old, json::Value& object) = nullptr;
  // When null, validate_create is used for the new object.
  void (*validate_update)(const Context&, const json::Value& old, const json::Value& object,
                          Causes& out) = nullptr;

  // --- status subresource ----------------------------------------------------------------------
  void (*prepare_status_update)(const Context&, const json::Value& old, json::Value& object) = nullptr;
  void (*validate_status_update)(const Context&, const json::Value& old, const json::Value& object,
                                 Causes& out) = nullptr;

  // --- claims: cluster-unique things an object owns (cluster IPs, node ports) -------------------
  // The claims of a complete object, e.g. "clusterip/10.96.0.10", "nodeport/TCP/30080". The pipeline
  // takes new ones and drops old ones in the transaction of the object itself, so that a crash or a
  // race can neither leak nor double-allocate. Admission plugins can ask which object has a claim.
  void (*claims)(const json::Value& object, std::vector<std::string>& out) = nullptr;
  // Returns the cluster-scoped object that shows a claim in the API (an IPAddress), or null if there is none.
  // It is created and deleted with the claim. If a user has created it, the claim counts as taken.
  json::Value (*record_of_claim)(const std::string& claim, std::string_view ns,
                                 std::string_view name) = nullptr;
  // Allocates values for unset fields. `old` is null for a creation. It is called again if another writer
  // took the same claim first. Errors are appended as causes (422).
  void (*allocate)(const Context&, const json::Value* old, json::Value& object, const ClaimTaken& taken,
                   Causes& out) = nullptr;

  // --- delete ----------------------------------------------------------------------------------
  // Returns why the object may never be deleted (403), or null if it may be deleted.
  const char* (*forbids_deletion)(const json::Value& object) = nullptr;
  // For objects that the cluster cannot work without: returns the object that replaces the deleted one in the
  // same transaction. The pipeline gives it a new uid. If the function or its result is null, there is no
  // replacement.
  json::Value (*successor)(const json::Value& deleted) = nullptr;
  // Returns the grace period in seconds; 0 removes the object at once. `requested` is
  // DeleteOptions.gracePeriodSeconds. If the function is null, the period is always 0. (Pods default to the
  // value in their spec, and get 0 when they are unbound or finished.)
  std::int64_t (*grace_period_seconds)(const json::Value& object,
                                       std::optional<std::int64_t> requested) = nullptr;
  // Runs when deletionTimestamp is set for the first time (Namespace: status.phase Terminating).
  void (*on_terminating)(const Context&, json::Value& object) = nullptr;
  // Whether the object may be removed once metadata.finalizers is empty (Namespace: spec.finalizers is
  // empty).
  bool (*may_be_removed)(const json::Value& object) = nullptr;

  // --- reading ---------------------------------------------------------------------------------
  // Values for field selectors besides metadata.name/namespace. null: each name in
  // Resource::field_selectors is read as a JSON path (booleans "true"/"false", absent "").
  // It must not read lists, which are left out when a stored object is parsed for selectors.
  void (*selectable_fields)(const json::Value& object, FieldValues& out) = nullptr;
  // One cell for a column whose json_path is empty. `column` is PrinterColumn::name.
  json::Value (*table_cell)(const json::Value& object, std::string_view column,
                            std::int64_t now_unix_ms) = nullptr;
  // All fields that the columns read, as paths of a json::Projection. Tables then skip the other fields,
  // which is faster. If it is empty, they parse all fields.
  std::span<const std::string_view> table_fields{};
  // Conversions for kinds that are stored as another version (events.k8s.io <-> core events). Arguments and
  // results include apiVersion and kind. Selectors see the stored form, and the other functions see the
  // served form.
  json::Value (*to_storage)(json::Value object) = nullptr;
  json::Value (*from_storage)(json::Value object) = nullptr;
  // Maps renamed fields, so that server-side apply detects conflicts between managers that use different
  // versions.
  std::span<const api::apply::RenamedField> renamed_fields{};

  // --- after the other rules have passed ---------------------------------------------------------
  // The fields with IP addresses or ranges, which get the rules of validation/address_fields.h.
  std::span<const std::string_view> address_fields{}, status_address_fields{};
  // Appends warnings about a new or updated object (validation/warnings.h). `old` is null for a creation.
  void (*warn)(const json::Value* old, const json::Value& object, std::vector<std::string>& out) = nullptr;
};

}  // namespace coxswain::registry
