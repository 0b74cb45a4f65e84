#include "libs/store/env/fault_env.h"

#include <algorithm>

namespace coxswain::store {
namespace {

Error gone() { return make_error(ErrorCode::kIo, "the machine has crashed"); }
Error broken(const char* what) {
  return make_error(ErrorCode::kIo, std::string("input/output error: ") + what);
}
Error full() { return make_error(ErrorCode::kResourceExhausted, "no space left on device"); }

constexpr std::size_t kPage = 4096;

// Returns one page of `bytes`, padded with zeros to the length that this page has in `like`.
std::string page_of(const std::string& bytes, std::size_t page, const std::string& like) {
  const std::size_t at = page * kPage, size = std::min(kPage, like.size() - at);
  std::string out = at < bytes.size() ? bytes.substr(at, size) : std::string();
  out.resize(size, '\0');
  return out;
}

Error no_descriptors() { return make_error(ErrorCode::kResourceExhausted, "too many open files"); }

std::string parent(const std::string& path) { return path.substr(0, path.rfind('/')); }

}  // namespace

void FaultEnv::Inode::sync() {
  std::vector<std::pair<std::size_t, std::string>> kept;
  for (const std::size_t page : clean) kept.emplace_back(page * kPage, page_of(durable, page, now));
  durable = now;
  for (const auto& [at, bytes] : kept) durable.replace(at, bytes.size(), bytes);
}

void FaultEnv::Inode::fail_to_sync() {
  for (std::size_t page = 0; page * kPage < now.size(); ++page)
    if (page_of(now, page, now) != page_of(durable, page, now)) clean.insert(page);
}

class FaultFile : public File {
 public:
  FaultFile(FaultEnv* env, std::shared_ptr<FaultEnv::Inode> inode) : env_(env), inode_(std::move(inode)) {}

  Result<void> write_at(std::uint64_t offset, std::string_view data) override {
    const std::lock_guard lock(env_->mutex_);
    if (env_->crashed_) return gone();
    if (env_->broken_ || std::exchange(env_->fail_write_, false)) return broken("write");
    const Result<void> alive = env_->step();
    if (!data.empty())
      for (std::size_t page = offset / kPage; page <= (offset + data.size() - 1) / kPage; ++page)
        inode_->clean.erase(page);
    // A write that the power cut interrupts may be partly in the cache.
    if (!alive.ok()) data = data.substr(0, env_->random_->below(data.size() + 1));
    bool fits = true;
    if (env_->space_.has_value() && env_->no_reservations_) {
      const std::uint64_t left = *env_->space_ - std::min(*env_->space_, env_->used());
      const std::uint64_t room = left + (inode_->written > offset ? inode_->written - offset : 0);
      fits = data.size() <= room;
      if (!fits) data = data.substr(0, room);
    }
    if (inode_->now.size() < offset + data.size()) inode_->now.resize(offset + data.size(), '\0');
    std::copy(data.begin(), data.end(), inode_->now.begin() + static_cast<std::ptrdiff_t>(offset));
    inode_->written = std::max(inode_->written, static_cast<std::size_t>(offset + data.size()));
    if (!alive.ok()) return alive;
    return fits ? Result<void>() : full();
  }

  Result<std::string> read_at(std::uint64_t offset, std::size_t size) override {
    const std::lock_guard lock(env_->mutex_);
    if (env_->crashed_) return gone();
    if (env_->broken_) return broken("read");
    if (env_->good_reads_ >= 0 && env_->good_reads_-- == 0) {
      env_->read_failed_ = true;
      return broken("read");
    }
    if (offset >= inode_->now.size()) return std::string();
    return inode_->now.substr(offset, size);
  }

  Result<void> sync() override {
    const std::lock_guard lock(env_->mutex_);
    if (!env_->broken_) COX_RETURN_IF_ERROR(env_->step());
    if (env_->broken_ || std::exchange(env_->fail_sync_, false)) {
      if (env_->keep_unwritten_)
        inode_->fail_to_sync();
      else
        inode_->now = inode_->durable;  // the kernel has dropped the pages
      return broken("fsync");
    }
    inode_->sync();
    return {};
  }

  bool on_disk(std::string_view bytes) override {
    const std::lock_guard lock(env_->mutex_);
    return inode_->clean.empty() || std::string_view(inode_->durable).substr(0, bytes.size()) == bytes;
  }

  Result<void> allocate(std::uint64_t size) override {
    const std::lock_guard lock(env_->mutex_);
    COX_RETURN_IF_ERROR(env_->step());
    const std::uint64_t grow = size - std::min<std::uint64_t>(size, inode_->now.size());
    if (!env_->no_reservations_ && env_->space_.has_value() && env_->used() + grow > *env_->space_)
      return full();
    if (grow > 0) inode_->now.resize(size, '\0');
    return {};
  }

  Result<void> truncate(std::uint64_t size) override {
    const std::lock_guard lock(env_->mutex_);
    COX_RETURN_IF_ERROR(env_->step());
    inode_->now.resize(size, '\0');
    inode_->clean.erase(inode_->clean.lower_bound(size / kPage), inode_->clean.end());
    inode_->written = std::min(inode_->written, static_cast<std::size_t>(size));
    return {};
  }

  Result<std::uint64_t> size() override {
    const std::lock_guard lock(env_->mutex_);
    if (env_->crashed_) return gone();
    return static_cast<std::uint64_t>(inode_->now.size());
  }

  Result<std::uint64_t> disk_bytes() override {
    const std::lock_guard lock(env_->mutex_);
    if (env_->crashed_) return gone();
    return static_cast<std::uint64_t>(env_->no_reservations_ ? inode_->written : inode_->now.size());
  }

 private:
  FaultEnv* const env_;
  const std::shared_ptr<FaultEnv::Inode> inode_;
};

namespace {

class FaultDir : public File {
 public:
  FaultDir(FaultEnv* env, std::string path) : env_(env), path_(std::move(path)) {}
  Result<void> sync() override { return env_->sync_dir(path_); }
  Result<void> write_at(std::uint64_t, std::string_view) override { return broken("a directory"); }
  Result<std::string> read_at(std::uint64_t, std::size_t) override { return broken("a directory"); }
  Result<void> allocate(std::uint64_t) override { return broken("a directory"); }
  Result<void> truncate(std::uint64_t) override { return broken("a directory"); }
  Result<std::uint64_t> size() override { return broken("a directory"); }

 private:
  FaultEnv* const env_;
  const std::string path_;
};

}  // namespace

FaultEnv::FaultEnv(std::uint64_t seed, std::size_t sector) : sector_(sector), random_(seeded_random(seed)) {}
FaultEnv::~FaultEnv() = default;

Result<void> FaultEnv::step() {
  if (crashed_) return gone();
  if (broken_) return broken("the disk");
  if (crash_at_ >= 0 && steps_ >= crash_at_) {
    crashed_ = true;
    return gone();
  }
  ++steps_;
  return {};
}

std::uint64_t FaultEnv::used() const {
  std::uint64_t total = 0;
  for (const auto& [path, inode] : names_) total += no_reservations_ ? inode->written : inode->now.size();
  return total;
}

void FaultEnv::crash_after(std::int64_t steps) {
  const std::lock_guard lock(mutex_);
  crash_at_ = steps_ + steps;
}

bool FaultEnv::crashed() const {
  const std::lock_guard lock(mutex_);
  return crashed_;
}

std::int64_t FaultEnv::steps() const {
  const std::lock_guard lock(mutex_);
  return steps_;
}

void FaultEnv::move_dir(const std::string& from, const std::string& to, Names* names) {
  Names moved;
  for (auto it = names->lower_bound(from + "/"); it != names->end() && it->first.starts_with(from + "/");) {
    moved[to + it->first.substr(from.size())] = it->second;
    it = names->erase(it);
  }
  names->merge(moved);
}

void FaultEnv::settle_moves() {
  for (; !moved_.empty(); moved_.pop_back()) {
    const auto& [from, to] = moved_.back();
    if (random_->below(2) == 0) {
      move_dir(to, from, &names_);
      continue;
    }
    // The rename has survived, so the earlier files at its target are gone.
    std::erase_if(durable_, [&to = to](const auto& item) { return item.first.starts_with(to + "/"); });
    move_dir(from, to, &durable_);
  }
}

void FaultEnv::power_on() {
  const std::lock_guard lock(mutex_);
  settle_moves();
  // Each name that was created or removed since the last sync_dir is kept or reverted at random.
  std::map<std::string, std::shared_ptr<Inode>> survivors = durable_;
  for (const auto& [path, inode] : names_) {
    if (durable_.count(path) == 0 && random_->below(2) == 0) survivors[path] = inode;
  }
  for (const auto& [path, inode] : durable_) {
    if (names_.count(path) == 0 && random_->below(2) == 0) survivors.erase(path);
  }
  names_.clear();
  for (const auto& [path, inode] : survivors) {
    auto after = std::make_shared<Inode>();
    std::string bytes = inode->durable;
    if (random_->below(4) != 0) {
      bytes.resize(random_->below(2) == 0 ? inode->now.size() : inode->durable.size(), '\0');
      for (std::size_t at = 0; at < std::min(bytes.size(), inode->now.size()); at += sector_) {
        if (random_->below(2) == 0 || inode->clean.count(at / kPage) > 0) continue;
        const std::size_t n = std::min({sector_, bytes.size() - at, inode->now.size() - at});
        std::copy_n(inode->now.begin() + static_cast<std::ptrdiff_t>(at), n,
                    bytes.begin() + static_cast<std::ptrdiff_t>(at));
      }
    }
    after->now = after->durable = std::move(bytes);
    after->written = after->now.size();
    names_[path] = after;
  }
  durable_ = names_;
  crashed_ = broken_ = false;
  crash_at_ = -1;
}

FaultEnv::Files FaultEnv::durable_files() const {
  const std::lock_guard lock(mutex_);
  Files files;
  for (const auto& [path, inode] : durable_) files[path] = inode->durable;
  return files;
}

void FaultEnv::replace_files(const Files& files) {
  const std::lock_guard lock(mutex_);
  names_.clear();
  moved_.clear();
  for (const auto& [path, bytes] : files)
    names_[path] = std::make_shared<Inode>(Inode{bytes, bytes, bytes.size()});
  durable_ = names_;
}

void FaultEnv::set_space(std::optional<std::uint64_t> bytes) {
  const std::lock_guard lock(mutex_);
  space_ = bytes;
}

void FaultEnv::set_inodes(std::uint64_t count) {
  const std::lock_guard lock(mutex_);
  inodes_ = count;
}

void FaultEnv::set_no_reservations(bool on) {
  const std::lock_guard lock(mutex_);
  no_reservations_ = on;
}

void FaultEnv::fail_next_sync(bool readable) {
  const std::lock_guard lock(mutex_);
  fail_sync_ = true;
  keep_unwritten_ = readable;
}

void FaultEnv::fail_next_write() {
  const std::lock_guard lock(mutex_);
  fail_write_ = true;
}

void FaultEnv::fail_read_after(std::int64_t reads) {
  const std::lock_guard lock(mutex_);
  good_reads_ = reads;
  read_failed_ = false;
}

bool FaultEnv::read_failed() const {
  const std::lock_guard lock(mutex_);
  return read_failed_;
}

void FaultEnv::break_disk() {
  const std::lock_guard lock(mutex_);
  broken_ = true;
}

void FaultEnv::cancel_faults() {
  const std::lock_guard lock(mutex_);
  fail_sync_ = fail_write_ = false;
  crash_at_ = good_reads_ = -1;
}

bool FaultEnv::flip_bit(const std::string& path, std::uint64_t offset) {
  const std::lock_guard lock(mutex_);
  const auto it = names_.find(path);
  if (it == names_.end() || offset >= it->second->now.size()) return false;
  it->second->now[offset] = static_cast<char>(it->second->now[offset] ^ 1);
  it->second->durable = it->second->now;
  return true;
}

void FaultEnv::set_no_descriptors(bool on) {
  const std::lock_guard lock(mutex_);
  no_descriptors_ = on;
}

Result<std::unique_ptr<File>> FaultEnv::open_dir(const std::string& dir) {
  const std::lock_guard lock(mutex_);
  if (crashed_) return gone();
  if (no_descriptors_) return no_descriptors();
  return std::unique_ptr<File>(std::make_unique<FaultDir>(this, dir));
}

Result<DiskSpace> FaultEnv::space(const std::string&) {
  const std::lock_guard lock(mutex_);
  if (crashed_) return gone();
  DiskSpace found{UINT64_MAX / 2, UINT64_MAX / 2};
  if (space_.has_value()) found = {*space_, *space_ - std::min(*space_, used())};
  found.files = inodes_;
  found.free_files = inodes_ - std::min<std::uint64_t>(inodes_, names_.size());
  return found;
}

Result<std::unique_ptr<File>> FaultEnv::open(const std::string& path, bool create) {
  const std::lock_guard lock(mutex_);
  if (crashed_) return gone();
  if (no_descriptors_) return no_descriptors();
  auto it = names_.find(path);
  if (it == names_.end()) {
    if (!create) return make_error(ErrorCode::kNotFound, "no such file: " + path);
    if (inodes_ != 0 && names_.size() >= inodes_)
      return make_error(ErrorCode::kResourceExhausted, "cannot open " + path + ": No space left on device");
    COX_RETURN_IF_ERROR(step());
    it = names_.emplace(path, std::make_shared<Inode>()).first;
  }
  return std::unique_ptr<File>(std::make_unique<FaultFile>(this, it->second));
}

Result<std::vector<std::string>> FaultEnv::list(const std::string& dir) {
  const std::lock_guard lock(mutex_);
  if (crashed_) return gone();
  std::vector<std::string> out;
  for (const auto& [path, inode] : names_) {
    if (parent(path) == dir) out.push_back(path.substr(dir.size() + 1));
  }
  return out;
}

Result<void> FaultEnv::make_dir(const std::string&) { return {}; }

Result<void> FaultEnv::remove(const std::string& path) {
  const std::lock_guard lock(mutex_);
  COX_RETURN_IF_ERROR(step());
  if (names_.erase(path) == 0) return make_error(ErrorCode::kNotFound, "no such file: " + path);
  return {};
}

Result<void> FaultEnv::rename(const std::string& from, const std::string& to) {
  const std::lock_guard lock(mutex_);
  COX_RETURN_IF_ERROR(step());
  const auto it = names_.find(from);
  if (it == names_.end()) {
    const auto next = names_.lower_bound(from + "/");
    if (next == names_.end() || !next->first.starts_with(from + "/"))
      return make_error(ErrorCode::kNotFound, "no such file: " + from);
    const auto there = names_.lower_bound(to + "/");
    if (there != names_.end() && there->first.starts_with(to + "/")) return broken("directory not empty");
    move_dir(from, to, &names_);
    moved_.emplace_back(from, to);
    return {};
  }
  names_[to] = it->second;
  names_.erase(from);
  return {};
}

Result<void> FaultEnv::sync_dir(const std::string& dir) {
  const std::lock_guard lock(mutex_);
  COX_RETURN_IF_ERROR(step());
  std::erase_if(moved_, [&](const auto& move) {
    const auto& [from, to] = move;
    if (parent(from) != dir) return false;
    std::erase_if(durable_, [&to = to](const auto& item) { return item.first.starts_with(to + "/"); });
    move_dir(from, to, &durable_);
    return true;
  });
  for (auto it = durable_.begin(); it != durable_.end();) {
    it = parent(it->first) == dir && names_.count(it->first) == 0 ? durable_.erase(it) : std::next(it);
  }
  for (const auto& [path, inode] : names_) {
    if (parent(path) == dir) durable_[path] = inode;
  }
  return {};
}

Result<std::unique_ptr<FileLock>> FaultEnv::lock(const std::string&) { return std::make_unique<FileLock>(); }

}  // namespace coxswain::store
