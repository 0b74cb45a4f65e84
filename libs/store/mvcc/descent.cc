#include "libs/store/mvcc/descent.h"

namespace coxswain::store {

bool may_descend(const State::Snapshot& later, const State::Snapshot& earlier) {
  if (later.revision < earlier.revision) return false;
  bool fits = true;
  later.index.scan("", [&](const EntryPtr& entry) {
    if (entry->create_revision > earlier.revision) return true;
    // The key has existed since before the earlier state. It is unchanged, or was changed after that state.
    const EntryPtr before = earlier.index.find(entry->key);
    fits = before != nullptr && before->create_revision == entry->create_revision &&
           (before->mod_revision == entry->mod_revision || entry->mod_revision > earlier.revision);
    return fits;
  });
  return fits;
}

}  // namespace coxswain::store
