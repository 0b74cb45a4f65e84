#include "libs/store/env/ballast.h"

#include <algorithm>
#include <utility>

namespace coxswain::store {
namespace {

constexpr std::uint64_t kStep = 1u << 20;  // the minimum to free at once, because each release costs a sync

constexpr std::uint64_t kFewFiles = 8;  // an unprivileged process may be unable to use the last few inodes

}  // namespace

class BallastFile : public File {
 public:
  BallastFile(BallastEnv& env, std::unique_ptr<File> file) : env_(env), file_(std::move(file)) {}

  Result<void> write_at(std::uint64_t offset, std::string_view data) override {
    return env_.write(data.size(), [&] { return file_->write_at(offset, data); });
  }
  Result<void> allocate(std::uint64_t size) override {
    return env_.write(size, [&] { return file_->allocate(size); });
  }
  Result<std::string> read_at(std::uint64_t offset, std::size_t size) override {
    return file_->read_at(offset, size);
  }
  void prepare_small_writes(std::uint64_t offset, std::uint64_t end) override {
    file_->prepare_small_writes(offset, end);
  }
  Result<void> sync() override { return file_->sync(); }
  bool on_disk(std::string_view bytes) override { return file_->on_disk(bytes); }
  Result<void> truncate(std::uint64_t size) override { return file_->truncate(size); }
  Result<std::uint64_t> size() override { return file_->size(); }
  Result<std::uint64_t> disk_bytes() override { return file_->disk_bytes(); }
  bool is_at(const std::string& path) const override { return file_->is_at(path); }

 private:
  BallastEnv& env_;
  const std::unique_ptr<File> file_;
};

BallastEnv::BallastEnv(Env& env, std::string path) : env_(env), path_(std::move(path)) {
  if (const auto names = env_.list(path_ + ".files"); names.ok()) held_files_ = names->size();
  auto file = env_.open(path_, false);
  if (!file.ok()) return;
  const Result<std::uint64_t> size = (*file)->size();
  if (!size.ok()) return;
  file_ = *std::move(file);
  held_ = std::min(*size, file_->disk_bytes().value_or(0));
}

bool BallastEnv::can_hold() const {
  const std::lock_guard lock(mutex_);
  return can_hold_;
}
std::uint64_t BallastEnv::held() const {
  const std::lock_guard lock(mutex_);
  return held_;
}
std::uint64_t BallastEnv::lent() const {
  const std::lock_guard lock(mutex_);
  return lent_;
}

void BallastEnv::drop() {
  file_.reset();
  held_ = 0;
  (void)env_.remove(path_);
}

void BallastEnv::hold(std::uint64_t size) {
  const std::lock_guard lock(mutex_);
  if (!can_hold_ || size == held_) return;
  if (file_ == nullptr) {
    auto file = env_.open(path_, true);
    if (!file.ok()) return;
    file_ = *std::move(file);
  }
  if (size < held_) {
    if (file_->truncate(size).ok()) held_ = size;
    return;
  }
  if (!file_->allocate(size).ok()) {
    (void)file_->truncate(held_);  // a part may have been allocated
    return;
  }
  can_hold_ = file_->disk_bytes().value_or(0) >= size / 2;
  if (!can_hold_) return drop();
  lent_ -= std::min(lent_, size - held_);
  held_ = size;
}

std::uint64_t BallastEnv::held_files() const {
  const std::lock_guard lock(mutex_);
  return held_files_;
}

std::string BallastEnv::file_name(std::uint64_t number) const {
  return path_ + ".files/" + std::to_string(number);
}

void BallastEnv::hold_files(std::uint64_t count) {
  const std::lock_guard lock(mutex_);
  if (held_files_ >= count || !env_.make_dir(path_ + ".files").ok()) return;
  while (held_files_ < count && env_.open(file_name(held_files_), true).ok()) ++held_files_;
}

bool BallastEnv::lend_files() {
  const Result<DiskSpace> space = env_.space(path_.substr(0, path_.rfind('/')));
  if (!space.ok() || space->files == 0 || space->free_files >= kFewFiles) return false;
  bool gave = false;
  for (std::uint64_t i = 0; i < kFewFiles && held_files_ > 0; ++i)
    gave = env_.remove(file_name(--held_files_)).ok() || gave;
  return gave;
}

bool BallastEnv::lend(std::uint64_t bytes) {
  const std::lock_guard lock(mutex_);
  if (lend_files()) return true;
  if (held_ == 0) return false;
  const std::uint64_t taken = std::min(held_, std::max(bytes, kStep));
  if (!file_->truncate(held_ - taken).ok()) return false;
  held_ -= taken;
  lent_ += taken;
  (void)file_->sync();  // some file systems reuse freed space only after a sync
  return true;
}

Result<void> BallastEnv::write(std::uint64_t bytes, const std::function<Result<void>()>& attempt) {
  Result<void> outcome = attempt();
  while (!outcome.ok() && outcome.error().code == ErrorCode::kResourceExhausted && lend(bytes))
    outcome = attempt();
  return outcome;
}

// An open may also fail for lack of descriptors. Freeing space does not help then.
Result<std::unique_ptr<File>> BallastEnv::open(const std::string& path, bool create) {
  auto file = env_.open(path, create);
  while (create && !file.ok() && file.error().code == ErrorCode::kResourceExhausted) {
    const Result<DiskSpace> space = env_.space(path_.substr(0, path_.rfind('/')));
    const bool lacks_inodes = space.ok() && space->files != 0 && space->free_files < kFewFiles;
    if (!space.ok() || (space->free >= kStep && !lacks_inodes) || !lend(kStep)) break;
    file = env_.open(path, create);
  }
  if (!file.ok()) return file;
  return std::unique_ptr<File>(std::make_unique<BallastFile>(*this, *std::move(file)));
}

}  // namespace coxswain::store
