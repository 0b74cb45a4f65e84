// Field ownership: metadata.managedFields, and how updates and applies change it. Pure.
//
// The list is passed as the JSON text that is stored and served, and is never parsed into a json::Value: most
// writes only copy most of it (decision 0024). The empty text is the empty list.
//
// Source: Kubernetes documentation, "Server-Side Apply".
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "libs/api/apply/kind_schema.h"
#include "libs/api/apply/renamed_field.h"
#include "libs/api/meta/status.h"
#include "libs/common/json/json.h"

namespace coxswain::api::apply {

struct OtherVersions;  // other_versions.h

inline constexpr std::size_t kMaxManagerBytes = 128;

struct Writer {
  std::string_view manager;
  std::string_view api_version;
  std::string_view subresource;
  std::string_view time;  // RFC 3339
  // A request cannot own fields that it cannot write.
  bool without_status = false;
  std::string_view only;  // the writable fields and their children (field_set.h); empty: all fields
  std::span<const RenamedField> renamed{};
  const OtherVersions* other_versions = nullptr;  // null: only the `renamed` fields differ between versions
};

struct ManagedFields {
  std::string text;
  bool owners_changed = false;  // false: the list is the same as before, apart from its times
};

// Makes the writer the owner of the fields that it has changed. `old` is null for a new object. An update
// adds no managers to an existing object that has none. If the object cannot be converted to the version of
// another manager, that manager's paths are taken as they are.
ManagedFields record_update(const KindSchema& kind, const json::Value* old, const json::Value& object,
                            std::string_view managed_fields, const Writer& writer);

struct ApplyResult {
  json::Value object;  // the merged object before defaulting; may contain nulls
  ManagedFields managed_fields;
};

// `configuration` has passed check_configuration() (merge.h). Fails with 409 if it changes fields of other
// managers and is not forced.
ApiResult<ApplyResult> apply_configuration(const KindSchema& kind, const json::Value* old,
                                           const json::Value& configuration, std::string_view managed_fields,
                                           const Writer& writer, bool force);

// The text of a list that a client has sent in an update. `[]` and `[{}]` give the empty text. Returns
// nullopt if the list is malformed.
std::optional<std::string> managed_fields_of(const json::Value& list);

}  // namespace coxswain::api::apply
