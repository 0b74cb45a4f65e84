#include "libs/registry/write/companion.h"

#include "libs/registry/documents/stored_object.h"

namespace coxswain::registry {

std::string companion_key(const json::Value& companion) {
  const CatalogueEntry* kind =
      Catalogue::built_in()->find_kind(companion.get_string("apiVersion"), companion.get_string("kind"));
  COX_CHECK(kind != nullptr);
  return object_key(*kind->resource, companion.get_string_path({"metadata", "namespace"}),
                    companion.get_string_path({"metadata", "name"}));
}

void add_companion(Attempt& attempt, json::Value companion) {
  Call& call = attempt.call;
  const std::string key = companion_key(companion);
  if (call.store().get(key).ok()) return;
  companion["metadata"].set("uid", make_uuid(call.core.random));
  companion["metadata"].set("creationTimestamp", format_rfc3339(call.now_unix_ms));
  Encoded encoded = encode(companion);
  attempt.txn.compares.push_back({key, 0});
  attempt.txn.ops.push_back({store::Op::Type::kPut, key, std::move(encoded.bytes), encoded.splice_at});
}

}  // namespace coxswain::registry
