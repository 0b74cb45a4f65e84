// The copy of all data in memory, which etcd's watch keeps up to date. Revisions in this file are etcd's,
// unless a comment says otherwise.
//
// One thread changes the copy. Any thread may read state(), hub() and base().
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "libs/store/etcd/write.h"
#include "libs/store/open.h"
#include "libs/store/watch/hub.h"

namespace coxswain::store::etcd {

class Copy {
 public:
  Copy(const Layout& layout, const StoreLimits& limits);

  const State& state() const { return state_; }
  Hub& hub() const { return *hub_; }
  bool loaded() const { return loaded_; }
  Revision base() const { return base_; }        // etcd's revision that is revision 0 of the store
  Revision applied() const { return applied_; }  // the copy contains all changes up to this revision

  // Replaces the copy by the data as of `revision`. Revisions before `compacted` cannot be read any more (0:
  // not known). If there was a copy before, events may be missing, so every watcher gets kCompacted.
  void load(std::unique_ptr<State> fresh, std::set<std::string> foreign, Revision base, Revision revision,
            Revision compacted);
  // The keys in etcd whose values another program wrote. The store ignores them.
  const std::set<std::string>& foreign() const { return foreign_; }

  // Takes a response of the watch. Calls `changed` for each revision that is complete now, after readers can
  // see it.
  using Changed = std::function<void(const RevisionChange&)>;
  Result<void> feed(WatchResponse response, Hub::Wakes* wakes, const Changed& changed);
  void interrupted() { partial_.clear(), partial_bytes_ = 0; }  // the watch begins again after applied()
  void compacted(Revision revision);

 private:
  void apply_partial(Hub::Wakes* wakes, const Changed& changed);

  const Layout& layout_;
  const std::shared_ptr<Hub> hub_;
  State state_;
  bool loaded_ = false;
  std::atomic<Revision> base_{0};
  Revision applied_ = 0;
  std::set<std::string> foreign_;
  std::vector<WatchEvent> partial_;  // events of a revision that is not complete yet
  std::size_t partial_bytes_ = 0;
};

}  // namespace coxswain::store::etcd
