// Reserves disk space in a file, so that the store can continue when its disk is full. When a write
// through this Env finds no space, the Env frees enough of the reserve and repeats the write. RocksDB does
// its own I/O, and calls lend() for that. A disk with free space can still lack inodes, when other
// programs have created very many small files. So the Env also keeps some empty files, and deletes them
// when the store must create a file. replica/room.h decides which writes are accepted when space is short.
// Thread-safe.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string>

#include "libs/store/env/env.h"

namespace coxswain::store {

class BallastEnv : public Env {
 public:
  // `path` is the reserve file. If an earlier process has left one, its space is taken over.
  BallastEnv(Env& env, std::string path);

  // Returns false if this file system creates only sparse files, and so cannot reserve space.
  bool can_hold() const;
  std::uint64_t held() const;
  std::uint64_t lent() const;     // bytes that were freed from the reserve and not reserved again yet
  void hold(std::uint64_t size);  // resizes the reserve, as far as the disk has space

  std::uint64_t held_files() const;
  void hold_files(std::uint64_t count);  // reserves at least `count` inodes, if the disk has them

  Result<std::unique_ptr<File>> open(const std::string& path, bool create) override;
  Result<std::vector<std::string>> list(const std::string& dir) override { return env_.list(dir); }
  Result<void> make_dir(const std::string& dir) override { return env_.make_dir(dir); }
  Result<void> remove(const std::string& path) override { return env_.remove(path); }
  Result<void> rename(const std::string& from, const std::string& to) override {
    return env_.rename(from, to);
  }
  Result<void> sync_dir(const std::string& dir) override { return env_.sync_dir(dir); }
  Result<std::unique_ptr<File>> open_dir(const std::string& dir) override { return env_.open_dir(dir); }
  Result<DiskSpace> space(const std::string& dir) override { return env_.space(dir); }
  Result<std::unique_ptr<FileLock>> lock(const std::string& path) override { return env_.lock(path); }

  // Frees at least `bytes` of the reserve, or some inodes if the disk lacks inodes. Returns false if the
  // reserve has nothing left that would help.
  bool lend(std::uint64_t bytes);

 private:
  friend class BallastFile;
  // Runs a write. While it fails on a full disk, frees a part of the reserve and retries.
  Result<void> write(std::uint64_t bytes, const std::function<Result<void>()>& attempt);
  void drop();        // mutex_ held
  bool lend_files();  // mutex_ held
  std::string file_name(std::uint64_t number) const;

  Env& env_;
  const std::string path_;
  mutable std::mutex mutex_;    // guards the rest
  std::unique_ptr<File> file_;  // null: nothing is held
  std::uint64_t held_ = 0;
  std::uint64_t lent_ = 0;
  bool can_hold_ = true;
  std::uint64_t held_files_ = 0;
};

}  // namespace coxswain::store
