#include "libs/store/replica/disk_damage.h"

#include <utility>

namespace coxswain::store {
namespace {

// Its metadata has the hash of the entries, so a reader notices damage in the memory, too.
class ImageOfIndex : public EngineImage {
 public:
  ImageOfIndex(Applied applied, Index entries) : entries_(std::move(entries)) {
    applied.compacted = applied.swept = applied.revision;
    History::record_applied(applied, &metadata_);
  }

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

class DiskDamage::WatchedImage : public EngineImage {
 public:
  WatchedImage(std::unique_ptr<EngineImage> image, std::shared_ptr<DiskDamage> damage)
      : image_(std::move(image)), damage_(std::move(damage)) {}

  Result<EngineBatch> next(std::size_t max_bytes) override {
    Result<EngineBatch> rows = image_->next(max_bytes);
    if (rows.ok() || !damage_->record(rows.error())) return rows;
    return make_error(rows.error().code, damage_->alarm());
  }

 private:
  const std::unique_ptr<EngineImage> image_;
  const std::shared_ptr<DiskDamage> damage_;
};

std::unique_ptr<EngineImage> DiskDamage::watch(std::unique_ptr<EngineImage> image) {
  return std::make_unique<WatchedImage>(std::move(image), shared_from_this());
}

bool DiskDamage::record(const Error& error) {
  if (error.code != ErrorCode::kCorruption && error.code != ErrorCode::kIo) return false;
  const std::lock_guard lock(mutex_);
  error_ = error.message;
  found_ = true;
  new_error_ = true;
  return true;
}

std::string DiskDamage::alarm() const {
  if (!found()) return "";
  const std::lock_guard lock(mutex_);
  return kDiskDamageAlarm + (" (" + error_) +
         "), so its next start may fail: do not restart it. Run `coxctl store snapshot save --local`, "
         "which now reads its memory. If there are other voters, start them and replace this member: they "
         "may have later writes. Only if none of them has its data, stop the clients, save again, and "
         "restore that on a good disk";
}

void DiskDamage::keep(const Applied& applied, Index entries) {
  const std::lock_guard lock(mutex_);
  applied_ = applied;
  entries_ = std::move(entries);
}

void DiskDamage::drop_kept() {
  const std::lock_guard lock(mutex_);
  if (!applied_.has_value()) return;
  applied_.reset();
  entries_ = Index();
}

std::unique_ptr<EngineImage> DiskDamage::image_from_memory() const {
  const std::lock_guard lock(mutex_);
  return applied_.has_value() ? std::make_unique<ImageOfIndex>(*applied_, entries_) : nullptr;
}

}  // namespace coxswain::store
