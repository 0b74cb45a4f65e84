// The three patch formats of the API, as pure functions over documents. A patch applies as a whole or not at
// all. The depth and size of the result are bounded.
#pragma once

#include "libs/api/meta/status.h"
#include "libs/api/schema/schema.h"
#include "libs/common/json/json.h"

namespace coxswain::api {

inline constexpr std::size_t kMaxPatchOperations = 10'000;
inline constexpr std::size_t kMaxPatchCopyBytes = 3 * 1024 * 1024;  // all `copy` operations together
inline constexpr std::size_t kMaxPatchedDepth = 100;
// The limit on the list elements that a JSON patch shifts and the values that it scans, over all operations.
// An operation at the front of a list shifts the whole list. Other operations cost only what they change.
inline constexpr std::size_t kMaxPatchWork = 4'000'000;
// The limit on the values that a strategic merge patch merges again because one of its lists names an element
// more than once. This happens for Service ports with the same number and different protocols.
inline constexpr std::size_t kMaxPatchRepetitions = 100'000;

// Applies a JSON patch (RFC 6902). As in Kubernetes, an index may be negative, and a missing value is null.
// Fails with 400 if the patch is malformed, with 413 if it has too many operations, and with 422 if it copies
// too much or an operation fails, including `test`.
ApiResult<json::Value> apply_json_patch(const json::Value& patch, json::Value document);

// RFC 7386, except that null members are dropped inside of lists, too. The patch must be an object (400).
ApiResult<json::Value> apply_merge_patch(const json::Value& patch, json::Value document);

// Kubernetes' strategic merge patch: lists merge by the merge keys of `type` (null: nothing is known,
// lists are replaced), with the directives $patch (replace, delete), $retainKeys,
// $deleteFromPrimitiveList/F and $setElementOrder/F. 400: a directive is malformed; 413: the same elements
// are named too often; 422: an element lacks its merge key. Source: Kubernetes documentation, "Update API
// Objects in Place Using kubectl patch"; design proposal "preserve order in strategic merge patch".
ApiResult<json::Value> apply_strategic_merge_patch(const json::Value& patch, json::Value document,
                                                   const schema::Type* type);

// Turns numbers such as 2.0 and 1e3 into integers, as Kubernetes does in strategic merge patches and in apply
// configurations.
void make_integers(json::Value& value);

}  // namespace coxswain::api
