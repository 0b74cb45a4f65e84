// An in-memory disk for tests that can lose power, fill up and fail. The same seed gives the same faults.
//
// Every call that may change the disk is one step. crash_after(n) lets n more steps through; from then on
// every call fails as if the machine had lost power. power_on() then decides what survived: synced bytes
// always do, and each unsynced sector and file name survives at random.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "libs/common/base/clock.h"
#include "libs/store/env/env.h"

namespace coxswain::store {

class FaultEnv : public Env {
 public:
  // `sector` is the number of bytes that the disk writes atomically.
  explicit FaultEnv(std::uint64_t seed, std::size_t sector = 512);
  ~FaultEnv() override;

  void crash_after(std::int64_t steps);
  bool crashed() const;
  void power_on();
  std::int64_t steps() const;

  void set_space(std::optional<std::uint64_t> bytes);  // total size of all files; none: unlimited
  void set_inodes(std::uint64_t count);                // how many files there may be; 0: unlimited
  void set_no_reservations(bool on);                   // allocate() only sets sizes, as on some file systems
  // The next sync fails with EIO, and its dirty pages never reach the disk. With `readable`, they can still
  // be read and later syncs succeed, as on ext4 and XFS. Otherwise reads return what is on the disk.
  void fail_next_sync(bool readable = false);
  void fail_next_write();                    // the next write fails with EIO
  void fail_read_after(std::int64_t reads);  // one EIO after `reads` good reads; -1: never
  bool read_failed() const;                  // whether a read has failed since fail_read_after()
  void break_disk();                         // nothing is read or written any more, until power_on()
  void cancel_faults();                      // cancels the crash and the errors that are scheduled
  void set_no_descriptors(bool on);          // nothing can be opened: EMFILE
  bool flip_bit(const std::string& path, std::uint64_t offset);  // corrupts the data on disk

  // The durable contents of all files. Tests use it to copy a disk, and to restore one while no file is open.
  using Files = std::map<std::string, std::string>;
  Files durable_files() const;
  void replace_files(const Files& files);

  Result<std::unique_ptr<File>> open(const std::string& path, bool create) override;
  Result<std::vector<std::string>> list(const std::string& dir) override;
  Result<void> make_dir(const std::string& dir) override;
  Result<void> remove(const std::string& path) override;
  // Also renames a directory, if `to` is empty: all of its files move at once, or none.
  Result<void> rename(const std::string& from, const std::string& to) override;
  Result<void> sync_dir(const std::string& dir) override;
  Result<std::unique_ptr<File>> open_dir(const std::string& dir) override;
  Result<DiskSpace> space(const std::string& dir) override;
  Result<std::unique_ptr<FileLock>> lock(const std::string& path) override;

  struct Inode {
    std::string now;                   // the contents that reads return
    std::string durable;               // the contents that are certain to survive a crash
    std::size_t written = 0;           // the space after this offset is reserved, but has no data
    std::set<std::size_t> clean = {};  // pages of `now` that no sync writes, because an earlier one failed

    void sync();
    void fail_to_sync();  // the dirty pages become clean
  };

 private:
  friend class FaultFile;
  Result<void> step();         // mutex_ held
  std::uint64_t used() const;  // mutex_ held
  using Names = std::map<std::string, std::shared_ptr<Inode>>;
  static void move_dir(const std::string& from, const std::string& to, Names* names);
  void settle_moves();  // mutex_ held; after a power cut, keeps or undoes each rename in moved_

  const std::size_t sector_;
  mutable std::mutex mutex_;
  std::unique_ptr<Random> random_;
  Names names_;                                             // the names that readers see
  Names durable_;                                           // the names at the last sync_dir
  std::vector<std::pair<std::string, std::string>> moved_;  // directory renames since the last sync_dir
  std::int64_t steps_ = 0;
  std::int64_t crash_at_ = -1;
  bool crashed_ = false;
  std::optional<std::uint64_t> space_;
  std::uint64_t inodes_ = 0;
  bool no_reservations_ = false;
  bool fail_sync_ = false;
  bool keep_unwritten_ = false;  // the pages that a failed sync did not write can be read
  bool fail_write_ = false;
  bool read_failed_ = false;
  bool broken_ = false;
  std::int64_t good_reads_ = -1;  // reads left before one fails; -1: no read fails
  bool no_descriptors_ = false;
};

}  // namespace coxswain::store
