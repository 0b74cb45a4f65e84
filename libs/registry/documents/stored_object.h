// Stored objects: their keys, their bytes, and what is parsed out of the bytes for filters.
//
// Key:   /registry/GROUP/PLURAL/[NAMESPACE/]NAME, GROUP "core" for the legacy one.
// Bytes: compact JSON {"kind":..,"apiVersion":..,"metadata":{..,"resourceVersion":"R",..},...}; R is
// spliced in by the store at commit. They are sent to clients as they are.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "libs/api/meta/status.h"
#include "libs/api/schema/schema.h"
#include "libs/common/json/json.h"
#include "libs/registry/catalogue/strategy.h"
#include "libs/registry/documents/selectable.h"
#include "libs/store/store.h"

namespace coxswain::registry {

// The result ends with '/'. An empty `ns` means all namespaces.
std::string key_prefix(const api::schema::Resource& resource, std::string_view ns);
std::string object_key(const api::schema::Resource& resource, std::string_view ns, std::string_view name);
std::string claim_key(std::string_view claim);

std::string api_version(const api::schema::Resource& resource);  // "apps/v1", "v1"

struct Encoded {
  std::string bytes;  // the object without its resourceVersion
  std::size_t splice_at = 0;
};
// `object` is complete except for metadata.resourceVersion, which is ignored. The strategy's to_storage has
// been applied already.
Encoded encode(const json::Value& object);
// Whether `encoded` differs from `stored` only in the revision. The `skipped` bytes after the resourceVersion
// of `stored` are ignored (stored_managers.h).
bool same_content(const Encoded& encoded, const store::Entry& stored, std::size_t skipped = 0);
// The size to compare with that of an Encoded, which lacks the digits of the resourceVersion. 0 for null.
std::size_t size_without_revision(const store::EntryPtr& stored);

// Parses stored bytes. They were validated before their commit, so only corruption or data of an old release
// can make this fail; the request is then answered with 500.
api::ApiResult<json::Value> decode_stored(std::string_view bytes);
api::ApiResult<json::Value> decode_stored(const store::Entry& entry);
// The last check before every commit. Refuses objects with more than json::kMaxObjectDepth levels (400),
// because readers could not parse them.
api::ApiResult<void> check_depth(const store::Txn& txn);
api::ApiResult<void> check_depth(std::string_view bytes);  // the same for a dry run
// Converts a stored object to the form in which this group and version serve it. A custom object is always
// pruned, and gets the current defaults of the version that it is written in.
json::Value served_with_defaults(const api::schema::Resource& resource, const Strategy& strategy,
                                 json::Value stored);
// What clients get for the parsed `entry`. If it is served as stored, it stays as it is and gets no defaults.
// That includes the answer of a conversion webhook.
json::Value served_form(const api::schema::Resource& resource, const Strategy& strategy,
                        const store::Entry& entry, json::Value parsed);
// Whether clients get the object of this entry unchanged.
bool is_served_as_stored(const api::schema::Resource& resource, const Strategy& strategy,
                         const store::Entry& entry);
// Returns the object with `revision` as its resourceVersion, to send an old state at a later revision.
std::string with_revision(const store::Entry& entry, store::Revision revision);

// The last two parts of an object's key: its namespace, if the kind is namespaced, and its name.
struct KeyParts {
  std::string_view ns;
  std::string_view name;
};
KeyParts split_key(std::string_view key);

// `text` is the encoded `stored`. Returns null if only metadata.name and metadata.namespace can be selected.
std::shared_ptr<const Selectable> make_selectable(const api::schema::Resource& resource,
                                                  const Strategy& strategy, const json::Value& stored,
                                                  std::string_view text);
// Parses the fields that selectors compare. Those of a custom kind depend on its version and its definition,
// so they are not cached in the entry's attachment.
FieldValues read_fields(const api::schema::Resource& resource, const Strategy& strategy,
                        const store::Entry& entry);
// The entry's attachment, computed on first use.
std::shared_ptr<const Selectable> selectable_of(const api::schema::Resource& resource,
                                                const Strategy& strategy, const store::Entry& entry);

}  // namespace coxswain::registry
