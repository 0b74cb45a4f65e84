// Tells from the rows of the store whether old versions have yet to be erased (decision 0070).
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "libs/registry/sealing/data_keys.h"
#include "libs/store/admin.h"
#include "libs/store/erasure.h"

namespace coxswain::registry::sealing {

// This row is written before the first plain value is rewritten. When none is left, one transaction deletes
// it and requests an erasure. So the request survives a crash, and covers values that were too large to seal.
inline constexpr std::string_view kPlainMarkKey = "/coxswain/sealing/plain";

// Returns the revision of that row, or 0.
inline store::Revision plain_mark(const store::Store& store) {
  const Result<store::EntryPtr> row = store.get(kPlainMarkKey);
  return row.ok() ? (*row)->mod_revision : 0;
}

inline store::Revision last_erasure_request(const store::Store& store) {
  const Result<store::EntryPtr> row = store.get(store::kErasureKey);
  return row.ok() ? (*row)->mod_revision : 0;
}

// Deleted objects of a new prefix have plain versions, too. A new cluster, which gets its prefixes together
// with its ring, has none.
inline bool prefixes_need_erasure(const store::Store& store, const DataKeys& keys, store::Revision prefixes) {
  return prefixes > std::max(last_erasure_request(store), keys.row->create_revision);
}

// With `is_due`, the values are still being rewritten, and the request will follow.
inline std::vector<std::string> members_that_erase(const store::Store& store, const store::GroupStatus& group,
                                                   bool is_due) {
  std::vector<std::string> ids;
  const store::Revision request = last_erasure_request(store);
  for (const store::MemberStatus& member : group.members) {
    if ((request == 0 && !is_due) || !member.in_group) continue;
    const Result<store::EntryPtr> done = store.get(store::erased_key(member.record.id));
    if (is_due || !done.ok() || (*done)->value != std::to_string(request))
      ids.push_back(std::to_string(member.record.id));
  }
  return ids;
}

}  // namespace coxswain::registry::sealing
