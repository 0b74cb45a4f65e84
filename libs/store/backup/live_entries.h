// The entries that exist at one revision, read from an image of an engine in the order of their keys. The
// reader needs little memory, however many entries there are. One thread.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "libs/store/engine/engine.h"
#include "libs/store/mvcc/history.h"

namespace coxswain::store {

class LiveEntries {
 public:
  // `revision` 0 means the image's revision. Errors: kOutOfRange (image too old), kCompacted, engine errors.
  static Result<std::unique_ptr<LiveEntries>> open(std::unique_ptr<EngineImage> image, Revision revision);

  const Applied& applied() const { return applied_; }
  Revision revision() const { return revision_; }

  // Returns the next entries, from about `max_bytes` of rows. Empty: there are no more. Skipping old versions
  // takes time, but no memory. When the image's own revision is read, the last call returns kCorruption if
  // the entries do not match the stored hash.
  Result<std::vector<EntryPtr>> next(std::size_t max_bytes);

 private:
  explicit LiveEntries(std::unique_ptr<EngineImage> image) : image_(std::move(image)) {}
  Result<void> read_applied();
  Result<void> take(const EngineBatch& rows, std::vector<EntryPtr>* out);
  Result<void> check_content() const;

  const std::unique_ptr<EngineImage> image_;
  Applied applied_;
  Revision revision_ = 0;
  EngineBatch begun_;  // rows that were read together with the metadata rows
  std::string last_key_;
  StateHash content_;  // the hash of the entries returned so far
  bool ended_ = false;
};

}  // namespace coxswain::store
