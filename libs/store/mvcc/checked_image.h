// Computes the hash of a state while it is sent to another member, so that the transfer of a damaged state
// ends with an error. The receiver also reads all that has arrived on its disk before it uses it
// (Member::adopt).
#pragma once

#include <memory>
#include <string>

#include "libs/store/engine/engine.h"
#include "libs/store/mvcc/state_hash.h"

namespace coxswain::store {

// Computes the hash of a state from its rows, which arrive in key order per family. One thread.
class StateSum {
 public:
  StateSum();
  Result<void> add(const EngineBatch& rows);
  // Call it after the last row. kCorruption: the rows are not the complete state after that entry.
  Result<void> check(std::uint64_t index, std::uint64_t term) const;

 private:
  std::shared_ptr<Engine> meta_;  // the metadata rows of the state
  std::string key_;               // the key of the last version
  StateHash content_;
};

// An image that verifies its rows. next() fails with kCorruption if the rows cannot be
// read, or do not match their stored hash. One thread.
class CheckedImage : public EngineImage {
 public:
  CheckedImage(std::unique_ptr<EngineImage> image, std::uint64_t index, std::uint64_t term)
      : image_(std::move(image)), index_(index), term_(term) {}
  Result<EngineBatch> next(std::size_t max_bytes) override;

 private:
  const std::unique_ptr<EngineImage> image_;
  const std::uint64_t index_;
  const std::uint64_t term_;
  StateSum sum_;
};

}  // namespace coxswain::store
