#include <rocksdb/cache.h>
#include <rocksdb/convenience.h>
#include <rocksdb/db.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/listener.h>
#include <rocksdb/table.h>
#include <rocksdb/write_batch.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstdarg>
#include <filesystem>
#include <mutex>
#include <set>
#include <shared_mutex>
#include <thread>

#include "libs/common/files/mounts.h"
#include "libs/store/engine/adoption.h"
#include "libs/store/engine/engine.h"
#include "libs/store/engine/manifest.h"
#include "libs/store/engine/rocksdb.h"
#include "libs/store/engine/tables.h"

namespace coxswain::store {
namespace {

constexpr std::array<const char*, kFamilies> kFamilyNames = {"default", "versions", "events"};
constexpr std::size_t kRowOverhead = 16;  // bytes per row in a WriteBatch: tag, family, two lengths

rocksdb::Slice slice(std::string_view text) { return {text.data(), text.size()}; }

// RocksDB 7.8 can hang in an atomic flush when it recovers from a full disk, either automatically or through
// DB::Resume. So the store reopens the engine instead.
class NoAutoRecovery : public rocksdb::EventListener {
 public:
  void OnErrorRecoveryBegin(rocksdb::BackgroundErrorReason, rocksdb::Status, bool* auto_recovery) override {
    *auto_recovery = false;
  }
};

// RocksDB 7.8 crashes the process when the file that it logs to cannot grow. Important errors are also
// returned as a status.
class NoLog : public rocksdb::Logger {
 public:
  NoLog() : Logger(rocksdb::InfoLogLevel::FATAL_LEVEL) {}
  using Logger::Logv;
  void Logv(const char*, va_list) override {}
};

// The store keeps current values in memory, so RocksDB's caches and buffers can be small.
//
// Without a WAL, the state on the disk is consistent only if every flush includes all column families. In
// RocksDB 7.8, two kinds of flush do so: the flush of a full memtable, and Flush() with the list of all
// families.
// CompactRange(), GetLiveFiles(), checkpoints, IngestExternalFile(), Resume() and the flush at a shutdown
// choose the families before they stop the writers, and so can store a part of a batch
// (facebook/rocksdb#11148). Never use them.
rocksdb::DBOptions db_options(rocksdb::Env* env, bool create) {
  rocksdb::DBOptions options;
  options.env = env;
  options.create_if_missing = create;
  options.create_missing_column_families = true;
  options.atomic_flush = true;  // the applied index and its data reach the disk together
  options.avoid_flush_during_shutdown = true;
  // One flush and up to three merges. RocksDB starts more than one merge only when new files pile up behind a
  // long one. With only one merge, it would stop all writes.
  options.max_background_jobs = 4;
  options.bytes_per_sync = 1u << 20;  // syncing a whole file at once would delay the log's fdatasync
  options.max_open_files = 256;
  options.max_file_opening_threads = 1;
  options.skip_stats_update_on_db_open = true;
  options.skip_checking_sst_file_sizes_on_db_open = true;
  options.listeners.push_back(std::make_shared<NoAutoRecovery>());
  options.max_bgerror_resume_count = 0;
  options.fail_if_options_file_error = false;  // rocksdb_files.cc refuses that file
  options.stats_dump_period_sec = 0;
  options.stats_persist_period_sec = 0;
  options.info_log = std::make_shared<NoLog>();
  return options;
}

// `versions` is rarely read, except at startup, which reads all of it. So many sorted runs cost little, while
// rewriting costs much. A run is merged when there are about twenty others of its size. All runs are merged
// when the newer ones are five times as large as the oldest, and only then is the space of swept rows freed.
void keep_many_runs(rocksdb::ColumnFamilyOptions* options) {
  constexpr int kRuns = 24;
  options->compaction_style = rocksdb::kCompactionStyleUniversal;
  options->compaction_options_universal.size_ratio = 1;
  options->compaction_options_universal.max_size_amplification_percent = 500;
  options->level0_file_num_compaction_trigger = kRuns;
  options->level0_slowdown_writes_trigger = 3 * kRuns;
  options->level0_stop_writes_trigger = 6 * kRuns;
}

rocksdb::ColumnFamilyOptions family_options(Family family, const std::shared_ptr<rocksdb::Cache>& cache) {
  rocksdb::ColumnFamilyOptions options;
  options.write_buffer_size = family == Family::kVersions ? 8u << 20 : 2u << 20;
  // malloc would map each block of the default size, and the kernel would clear its pages again and again.
  options.arena_block_size = 128u << 10;
  options.max_write_buffer_number = 4;
  options.compression = rocksdb::kLZ4Compression;
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = cache;
  table.cache_index_and_filter_blocks = true;
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
  // table_rows.cc depends on these three options, and on the compression.
  table.format_version = 5;
  table.checksum = rocksdb::kXXH3;
  table.block_restart_interval = 16;
  table.block_size = 16u << 10;  // compresses better than 4 KiB, and single rows are rarely read
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  if (family == Family::kVersions) keep_many_runs(&options);
  return options;
}

std::vector<rocksdb::ColumnFamilyDescriptor> family_descriptors(
    const std::shared_ptr<rocksdb::Cache>& cache) {
  std::vector<rocksdb::ColumnFamilyDescriptor> descriptors;
  for (std::size_t i = 0; i < kFamilyNames.size(); ++i)
    descriptors.emplace_back(kFamilyNames[i], family_options(static_cast<Family>(i), cache));
  return descriptors;
}

// Merges all files of a family into its deepest level, which drops the deleted rows. It flushes nothing.
rocksdb::Status merge_files(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family) {
  rocksdb::ColumnFamilyMetaData found;
  db.GetColumnFamilyMetaData(family, &found);
  const rocksdb::Options own = db.GetOptions(family);
  // Universal compaction keeps its oldest run in the last level.
  int deepest = own.compaction_style == rocksdb::kCompactionStyleUniversal ? own.num_levels - 1 : 1;
  std::vector<std::string> names;
  for (const rocksdb::LevelMetaData& level : found.levels) {
    for (const rocksdb::SstFileMetaData& file : level.files) names.push_back(file.name);
    if (!level.files.empty()) deepest = std::max(deepest, level.level);
  }
  if (names.empty()) return rocksdb::Status::OK();
  rocksdb::CompactionOptions options;
  options.compression = own.compression;
  options.output_file_size_limit = own.target_file_size_base;
  return db.CompactFiles(options, family, names, deepest);
}

// RocksDB refuses the merge while it merges one of the files itself, or if it has just replaced one.
rocksdb::Status merge_when_free(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family) {
  constexpr int kAttempts = 200;
  constexpr std::chrono::milliseconds kPause(25);
  for (int attempt = 1;; ++attempt) {
    const rocksdb::Status status = merge_files(db, family);
    if (attempt == kAttempts || !(status.IsAborted() || status.IsInvalidArgument())) return status;
    std::this_thread::sleep_for(kPause);
  }
}

bool no_more_space(std::uint64_t) { return false; }

class RocksImage;

// The readers that must release the database before it is closed.
struct Readers {
  std::mutex mutex;
  std::set<RocksImage*> images;
};

class RocksEngine : public Engine {
 public:
  RocksEngine(std::string dir, MakeSpace make_space, std::shared_ptr<rocksdb::FileSystem> files)
      : dir_(std::move(dir)),
        make_space_(std::move(make_space)),
        files_(std::move(files)),
        env_(rocksdb_env(make_space_, files_)) {}
  ~RocksEngine() override { close(); }

  Result<void> start() {
    // The hard links only help a rescue, so an error here, such as a full disk, does not prevent startup.
    if (env_->FileExists(dir_ + "/CURRENT").ok()) (void)keep_uncut_state(*env_, dir_);
    COX_RETURN_IF_ERROR(reopen());
    return adoption_.drop_copy();  // an earlier process may have left a copy
  }
  Result<void> reopen() override {
    const std::unique_lock lock = lock_all();
    close();
    COX_RETURN_IF_ERROR(adoption_.finish());
    return open();
  }

  Result<void> write(const EngineBatch& batch) override {
    const std::shared_lock lock(mutex_);
    if (db_ == nullptr) return closed();
    // Allocates once, because a growing buffer would be copied to fresh pages again and again.
    std::size_t bytes = 64;
    for (const EngineWrite& write : batch)
      bytes += write.key.size() + (write.value.has_value() ? write.value->size() : 0) + kRowOverhead;
    rocksdb::WriteBatch writes(bytes);
    for (const EngineWrite& write : batch) {
      auto* family = handle(write.family);
      if (write.value.has_value()) {
        writes.Put(family, write.key, *write.value);
      } else {
        writes.Delete(family, write.key);
      }
    }
    rocksdb::WriteOptions options;
    options.disableWAL = true;  // libs/store/log is the only write-ahead log
    return rocksdb_result(db_->Write(options, &writes));
  }

  Result<std::optional<std::string>> get(Family family, std::string_view key) const override {
    const std::shared_lock lock(mutex_);
    if (db_ == nullptr) return closed();
    std::string value;
    const rocksdb::Status status = db_->Get({}, handle(family), slice(key), &value);
    if (status.IsNotFound()) return std::optional<std::string>();
    if (!status.ok()) return rocksdb_error(status);
    return std::optional<std::string>(std::move(value));
  }

  Result<void> scan(Family family, std::string_view from, const Visitor& visit) const override {
    const std::shared_lock lock(mutex_);
    if (db_ == nullptr) return closed();
    rocksdb::ReadOptions options;
    options.fill_cache = false;
    const std::unique_ptr<rocksdb::Iterator> it(db_->NewIterator(options, handle(family)));
    for (it->Seek(slice(from)); it->Valid(); it->Next()) {
      if (!visit({it->key().data(), it->key().size()}, {it->value().data(), it->value().size()})) return {};
    }
    return rocksdb_result(it->status());
  }

  Result<void> flush() override {
    const std::shared_lock lock(mutex_);
    if (db_ == nullptr) return closed();
    cache_->EraseUnRefEntries();  // blocks of deleted files would stay until the cache is full
    return rocksdb_result(db_->Flush({}, families_));
  }

  Result<void> reclaim() override {
    const std::shared_lock lock(mutex_);
    if (db_ == nullptr) return closed();
    if (reclaims_no_more_) return {};
    rocksdb::FlushOptions options;
    // Otherwise Flush() waits for write stalls to end, which never happens on a full disk.
    options.allow_write_stall = true;
    COX_RETURN_IF_ERROR(rocksdb_result(db_->Flush(options, families_)));
    for (auto* family : families_) {
      if (reclaims_no_more_) return {};
      COX_RETURN_IF_ERROR(rocksdb_result(merge_when_free(*db_, family)));
    }
    return {};
  }
  void stop_reclaiming() override {
    reclaims_no_more_ = true;
    end_compactions();
  }

  Result<void> verify(const std::function<bool()>& cancelled) const override;
  Result<std::unique_ptr<EngineImage>> image() const override;
  Result<std::unique_ptr<EngineCopy>> start_copy() override;
  bool has_copy() const override { return slot_.taken(); }
  Result<void> adopt(std::unique_ptr<EngineCopy> copy) override;

  std::int64_t disk_bytes() const override {
    const std::shared_lock lock(mutex_);
    if (db_ == nullptr) return 0;
    std::uint64_t total = 0;
    for (auto* family : families_) {
      std::uint64_t bytes = 0;
      db_->GetIntProperty(family, rocksdb::DB::Properties::kTotalSstFilesSize, &bytes);
      total += bytes;
    }
    return static_cast<std::int64_t>(total);
  }

 private:
  // Takes the locks that are needed to replace the database.
  std::unique_lock<std::shared_mutex> lock_all() {
    end_compactions();
    return std::unique_lock(mutex_);
  }
  // Ends compactions permanently, so that closing need not wait for a reclaim(). DisableManualCompaction() is
  // not an alternative: after an error it waits forever, because it does not wake a compaction that waits for
  // another one.
  void end_compactions() {
    const std::shared_lock lock(mutex_);
    if (db_ != nullptr) rocksdb::CancelAllBackgroundWork(db_.get(), /*wait=*/false);
  }
  // Without the file CURRENT, RocksDB would create an empty database, and later delete the tables of this
  // one.
  Result<void> check_current_file() const {
    std::vector<std::string> names;
    if (!env_->FileExists(dir_ + "/CURRENT").IsNotFound() || !env_->GetChildren(dir_, &names).ok()) return {};
    if (std::none_of(names.begin(), names.end(),
                     [](const std::string& name) { return name.ends_with(".sst"); }))
      return {};
    return make_error(
        ErrorCode::kCorruption,
        dir_ + "/CURRENT is missing, but the tables beside it are there: bring that file back, if you can");
  }
  // `mutex_` must be held. Only the first open may create an empty database, so that a database that has
  // disappeared is not silently replaced.
  Result<void> open() {
    COX_RETURN_IF_ERROR(check_current_file());
    cache_ = rocksdb::NewLRUCache(8u << 20, 2);
    const auto descriptors = family_descriptors(cache_);
    rocksdb::DB* db = nullptr;
    const rocksdb::DBOptions options = db_options(env_.get(), !existed_);
    rocksdb::Status opened = rocksdb::DB::Open(options, dir_, descriptors, &families_, &db);
    if (opened.IsCorruption()) {
      COX_ASSIGN_OR_RETURN(const bool cut, cut_torn_manifest(*env_, dir_));
      if (cut) opened = rocksdb::DB::Open(options, dir_, descriptors, &families_, &db);
    }
    COX_RETURN_IF_ERROR(rocksdb_result(opened));
    db_.reset(db);
    existed_ = true;
    return {};
  }
  static Error closed() { return make_error(ErrorCode::kUnavailable, "the state is being reopened"); }
  rocksdb::ColumnFamilyHandle* handle(Family family) const {
    return families_[static_cast<std::size_t>(family)];
  }
  void close();
  std::set<std::string> tables() const;

  const std::string dir_;
  const MakeSpace make_space_;
  const std::shared_ptr<rocksdb::FileSystem> files_;
  const std::unique_ptr<rocksdb::Env> env_;
  const Adoption adoption_{*env_, dir_};
  CopySlot slot_;
  bool existed_ = false;  // guarded by `mutex_`
  std::atomic<bool> reclaims_no_more_{false};
  mutable std::shared_mutex mutex_;  // held exclusively to replace the fields below
  std::shared_ptr<rocksdb::Cache> cache_;
  std::unique_ptr<rocksdb::DB> db_;  // null: the last reopen failed
  std::vector<rocksdb::ColumnFamilyHandle*> families_;
  std::uint64_t closings_ = 0;
  std::set<std::string> tables_when_closed_;
  const std::shared_ptr<Readers> readers_ = std::make_shared<Readers>();
};

// The iterators of all families use one RocksDB snapshot, so that they see the same point in time.
class RocksImage : public EngineImage {
 public:
  RocksImage(rocksdb::DB* db, const std::vector<rocksdb::ColumnFamilyHandle*>& families,
             std::shared_ptr<Readers> readers)
      : readers_(std::move(readers)), db_(db), snapshot_(db->GetSnapshot()) {
    rocksdb::ReadOptions options;
    options.snapshot = snapshot_;
    options.fill_cache = false;
    for (auto* family : families) {
      iterators_.emplace_back(db_->NewIterator(options, family));
      iterators_.back()->SeekToFirst();
    }
    const std::lock_guard lock(readers_->mutex);
    readers_->images.insert(this);
  }
  ~RocksImage() override {
    const std::lock_guard lock(readers_->mutex);
    readers_->images.erase(this);
    release();
  }

  Result<EngineBatch> next(std::size_t max_bytes) override {
    const std::lock_guard lock(readers_->mutex);
    if (db_ == nullptr) return make_error(ErrorCode::kUnavailable, "the state was replaced");
    EngineBatch batch;
    for (std::size_t bytes = 0; family_ < iterators_.size() && bytes < max_bytes;) {
      rocksdb::Iterator& it = *iterators_[family_];
      if (!it.Valid()) {
        if (!it.status().ok()) return rocksdb_error(it.status());
        ++family_;
        continue;
      }
      bytes += it.key().size() + it.value().size();
      batch.push_back({static_cast<Family>(family_), it.key().ToString(), it.value().ToString()});
      it.Next();
    }
    return batch;
  }

  void release() {  // the readers' mutex must be held
    if (db_ == nullptr) return;
    iterators_.clear();
    db_->ReleaseSnapshot(snapshot_);
    db_ = nullptr;
  }

 private:
  const std::shared_ptr<Readers> readers_;
  rocksdb::DB* db_;  // null: the database is closed
  const rocksdb::Snapshot* const snapshot_;
  std::vector<std::unique_ptr<rocksdb::Iterator>> iterators_;
  std::size_t family_ = 0;
};

class RocksCopy : public EngineCopy {
 public:
  RocksCopy(CopySlot::Hold slot, const Adoption& adoption, MakeSpace make_space,
            std::shared_ptr<rocksdb::FileSystem> files)
      : slot_(std::move(slot)),
        adoption_(adoption),
        engine_(std::make_unique<RocksEngine>(adoption.copy_dir(), std::move(make_space), std::move(files))) {
  }
  ~RocksCopy() override {
    close();
    (void)adoption_.drop_copy();  // leftovers are removed by the next copy or at the next startup
  }
  Result<void> write(const EngineBatch& batch) override { return engine_->write(batch); }
  Engine& rows() override { return *engine_; }
  void close() { engine_ = nullptr; }

 private:
  const CopySlot::Hold slot_;  // released last
  const Adoption& adoption_;
  std::unique_ptr<RocksEngine> engine_;
};

void RocksEngine::close() {
  if (db_ == nullptr) return;
  {
    const std::lock_guard lock(readers_->mutex);
    for (RocksImage* image : readers_->images) image->release();
  }
  ++closings_;
  tables_when_closed_ = tables();
  for (auto* family : families_) db_->DestroyColumnFamilyHandle(family);
  families_.clear();
  db_->Close();
  db_ = nullptr;
}

// Returns the paths of the tables that are in use. `mutex_` must be held.
std::set<std::string> RocksEngine::tables() const {
  if (db_ == nullptr) return tables_when_closed_;
  std::vector<rocksdb::LiveFileMetaData> files;
  db_->GetLiveFilesMetaData(&files);
  std::set<std::string> paths;
  for (const rocksdb::LiveFileMetaData& file : files) paths.insert(dir_ + "/" + file.relative_filename);
  return paths;
}

Result<void> RocksEngine::verify(const std::function<bool()>& cancelled) const {
  std::shared_lock lock(mutex_);
  COX_RETURN_IF_ERROR(verify_manifest(*env_, dir_));
  const std::uint64_t began = closings_;
  for (const std::string& path : tables()) {
    lock.unlock();
    const Result<void> read = verify_table(*env_, path, cancelled);
    lock.lock();
    if (closings_ != began)
      return make_error(ErrorCode::kCancelled, "the state was replaced during the check");
    if (!read.ok() && tables().contains(path)) return read;  // otherwise a merge has deleted the file
  }
  return {};
}

Result<std::unique_ptr<EngineImage>> RocksEngine::image() const {
  const std::shared_lock lock(mutex_);
  if (db_ == nullptr) return closed();
  return std::unique_ptr<EngineImage>(std::make_unique<RocksImage>(db_.get(), families_, readers_));
}

Result<std::unique_ptr<EngineCopy>> RocksEngine::start_copy() {
  if (std::error_code ignored; is_mount_point(dir_) || std::filesystem::is_symlink(dir_, ignored))
    return make_error(ErrorCode::kInvalidArgument,
                      dir_ + " is a mount point or a link, so it cannot be replaced");
  COX_ASSIGN_OR_RETURN(CopySlot::Hold slot, slot_.take());
  COX_RETURN_IF_ERROR(adoption_.make_room());
  auto copy = std::make_unique<RocksCopy>(std::move(slot), adoption_, make_space_, files_);
  COX_RETURN_IF_ERROR(copy->rows().reopen());
  return std::unique_ptr<EngineCopy>(std::move(copy));
}

Result<void> RocksEngine::adopt(std::unique_ptr<EngineCopy> copy) {
  COX_RETURN_IF_ERROR(copy->rows().flush());
  static_cast<RocksCopy&>(*copy).close();
  COX_RETURN_IF_ERROR(adoption_.begin());
  const std::unique_lock lock = lock_all();
  close();
  COX_RETURN_IF_ERROR(adoption_.finish());
  return open();
}

}  // namespace

Error rocksdb_error(const rocksdb::Status& status) {
  ErrorCode code = ErrorCode::kIo;
  if (status.IsCorruption()) code = ErrorCode::kCorruption;
  if (status.IsNoSpace()) code = ErrorCode::kResourceExhausted;
  // RocksDB reports a lack of file descriptors as an I/O error, although nothing is wrong with the disk.
  if (status.IsIOError() && status.ToString().contains("Too many open files"))
    code = ErrorCode::kResourceExhausted;
  return make_error(code, "RocksDB: " + status.ToString());
}

Result<void> rocksdb_result(const rocksdb::Status& status) {
  if (!status.ok()) return rocksdb_error(status);
  return {};
}

Result<std::unique_ptr<Engine>> open_rocksdb_engine(const std::string& dir) {
  return open_rocksdb_engine(dir, no_more_space);
}

Result<std::unique_ptr<Engine>> open_rocksdb_engine(const std::string& dir, MakeSpace make_space,
                                                    std::shared_ptr<rocksdb::FileSystem> files) {
  auto engine = std::make_unique<RocksEngine>(dir, std::move(make_space), std::move(files));
  COX_RETURN_IF_ERROR(engine->start());
  return std::unique_ptr<Engine>(std::move(engine));
}

}  // namespace coxswain::store
