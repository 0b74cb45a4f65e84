#include "libs/store/mvcc/memory_image.h"

#include <utility>

#include "libs/store/raft/mutants.h"

namespace coxswain::store {
namespace {

class ImageOfIndex : public EngineImage {
 public:
  ImageOfIndex(Index entries, EngineBatch metadata)
      : entries_(std::move(entries)), metadata_(std::move(metadata)) {}

  Result<EngineBatch> next(std::size_t max_bytes) override {
    EngineBatch rows = std::exchange(metadata_, {});
    std::size_t bytes = 0;
    EntryPtr last;
    entries_.scan(from_, [&](const EntryPtr& entry) {
      last = entry;
      rows.push_back(History::version_row(*entry));
      bytes += entry->key.size() + entry->value.size();
      return bytes < max_bytes;
    });
    if (last != nullptr) from_ = std::string(last->key) + '\0';
    return rows;
  }

 private:
  const Index entries_;
  EngineBatch metadata_;
  std::string from_;
};

}  // namespace

std::unique_ptr<EngineImage> image_of_memory(Applied applied, Index entries, EngineBatch metadata) {
  if (!raft::planted(raft::Mutant::kRepairClaimsHistory)) applied.swept = applied.revision;
  History::record_applied(applied, &metadata);
  return std::make_unique<ImageOfIndex>(std::move(entries), std::move(metadata));
}

}  // namespace coxswain::store
