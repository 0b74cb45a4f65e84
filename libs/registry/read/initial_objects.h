// Tracks which initial objects a watch has sent to its client. These are the objects that existed when the
// watch began. A few objects are read at a time, as fast as the client takes them. So a slow client keeps no
// objects in memory, and no old versions of objects that change in the meantime. If an object changes before
// it was sent, it is left out, and the event of the change says ADDED. Pure.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "libs/store/store.h"

namespace coxswain::registry {

class InitialObjects {
 public:
  InitialObjects() = default;  // the state of a watch without initial events
  explicit InitialObjects(store::Revision began_at) : began_at_(began_at), ended_(false) {}

  // The key after which reading continues.
  const std::string& after() const { return after_; }
  // Whether the entry is unchanged since the watch began. Otherwise an event reports it.
  bool shows(const store::Entry& entry) const { return entry.mod_revision <= began_at_; }
  // Records that all keys up to `key` were read at `revision`.
  void read(std::string_view key, store::Revision revision) {
    after_ = key;
    if (parts_.empty() || parts_.back().revision != revision) parts_.push_back({{}, revision});
    parts_.back().last_key = key;
  }
  // Records that no keys were left to read at `revision`.
  void end(store::Revision revision) {
    ended_ = true;
    ended_at_ = revision;
  }
  bool ended() const { return ended_; }

  // Whether the client was told of `before`, which an event at `revision` has replaced or deleted.
  bool has_shown(const store::Entry& before, store::Revision revision) const {
    if (began_at_ == 0 || before.mod_revision > began_at_) return true;  // an event has reported it
    const auto part =
        std::lower_bound(parts_.begin(), parts_.end(), before.key,
                         [](const Part& each, std::string_view key) { return each.last_key < key; });
    return revision > (part == parts_.end() ? ended_at_ : part->revision);
  }
  // Whether a client that has all events up to `revision` knows all objects that existed at that revision.
  bool complete_at(store::Revision revision) const { return ended_ && revision >= ended_at_; }
  // Records that all events up to `revision` were sent. These events report the skipped objects.
  void caught_up(store::Revision revision) {
    if (began_at_ != 0 && complete_at(revision)) *this = InitialObjects();
  }

 private:
  struct Part {  // a key range that starts after the previous part
    std::string last_key;
    store::Revision revision = 0;
  };
  store::Revision began_at_ = 0;
  store::Revision ended_at_ = 0;
  std::string after_;
  std::vector<Part> parts_;
  bool ended_ = true;
};

}  // namespace coxswain::registry
