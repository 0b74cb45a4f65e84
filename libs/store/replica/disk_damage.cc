#include "libs/store/replica/disk_damage.h"

#include <utility>

#include "libs/store/mvcc/memory_image.h"

namespace coxswain::store {

class DiskDamage::WatchedImage : public EngineImage {
 public:
  WatchedImage(std::unique_ptr<EngineImage> image, std::shared_ptr<DiskDamage> damage)
      : image_(std::move(image)), damage_(std::move(damage)) {
    ++damage_->images_;
  }
  ~WatchedImage() override {
    image_.reset();
    --damage_->images_;
  }

  Result<EngineBatch> next(std::size_t max_bytes) override {
    Result<EngineBatch> rows = image_->next(max_bytes);
    if (rows.ok() || !damage_->record(rows.error())) return rows;
    return make_error(rows.error().code, damage_->alarm());
  }

 private:
  std::unique_ptr<EngineImage> image_;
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
  return true;
}

bool DiskDamage::repair_failed(const Error& error) {
  const std::lock_guard lock(mutex_);
  return std::exchange(repair_error_, error.message).empty();
}

void DiskDamage::repaired() {
  const std::lock_guard lock(mutex_);
  found_ = false;
  repair_error_.clear();
}

std::string DiskDamage::alarm() const {
  const std::lock_guard lock(mutex_);
  if (error_.empty()) return "";
  if (!found()) {
    return "this member has repaired the state on its disk (" + error_ +
           "). No object was lost. Check the disk; a restart clears this alarm";
  }
  const std::string what = kDiskDamageAlarm + (" (" + error_ + ")");
  if (repair_error_.empty()) return what + ", and is being repaired from memory: try again in a moment";
  return what + ", and the repair from memory has failed so far (" + repair_error_ +
         "). Do not restart this member, because it may not start again. Run `coxctl store snapshot save "
         "FILE --local`, which now reads its memory. If another voter still has its data, start that voter "
         "and replace this member. Otherwise stop all clients, save another snapshot, and restore it on a "
         "good disk";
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
  return applied_.has_value() ? image_of_memory(*applied_, entries_) : nullptr;
}

}  // namespace coxswain::store
