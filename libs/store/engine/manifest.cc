#include "libs/store/engine/manifest.h"

#include <rocksdb/env.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <vector>

#include "libs/common/base/strings.h"
#include "libs/store/engine/rocksdb.h"
#include "libs/store/engine/tables.h"

namespace coxswain::store {
namespace {

// Blocks of records: masked CRC-32C of what follows the length, u16 length, u8 type, payload; little-endian.
constexpr std::size_t kBlock = 32768;
constexpr std::size_t kHead = 7;
enum Part : std::uint8_t { kFull = 1, kFirst = 2, kMiddle = 3, kLast = 4 };

std::uint32_t number(std::string_view bytes) {
  std::uint32_t out = 0;
  for (std::size_t i = bytes.size(); i-- > 0;) out = out << 8 | static_cast<std::uint8_t>(bytes[i]);
  return out;
}

std::uint32_t masked(std::uint32_t crc) { return ((crc >> 15) | (crc << 17)) + 0xa282ead8u; }

// Returns the length of the record fragment at offset `at`, or 0 if it is missing or damaged.
std::size_t part_at(std::string_view manifest, std::size_t at) {
  if (at + kHead > manifest.size() || at % kBlock + kHead > kBlock) return 0;
  const std::size_t length = kHead + number(manifest.substr(at + 4, 2));
  const auto part = static_cast<std::uint8_t>(manifest[at + 6]);
  if (part < kFull || part > kLast || length > kBlock - at % kBlock || at + length > manifest.size())
    return 0;
  return masked(crc32c(manifest.substr(at + 6, length - 6))) == number(manifest.substr(at, 4)) ? length : 0;
}

Result<std::string> read_from_disk(rocksdb::Env& env, const std::string& path) {
  COX_RETURN_IF_ERROR(drop_from_cache(env, path));
  std::string bytes;
  COX_RETURN_IF_ERROR(rocksdb_result(rocksdb::ReadFileToString(&env, path, &bytes)));
  return bytes;
}

Result<std::string> manifest_path(rocksdb::Env& env, const std::string& dir) {
  COX_ASSIGN_OR_RETURN(const std::string name, read_from_disk(env, dir + "/CURRENT"));
  if (!name.ends_with('\n')) return make_error(ErrorCode::kCorruption, dir + "/CURRENT is damaged");
  return dir + "/" + name.substr(0, name.size() - 1);
}

}  // namespace

std::size_t whole_records(std::string_view manifest) {
  std::size_t whole = 0, at = 0;
  bool inside = false;
  for (;;) {
    if (const std::size_t left = kBlock - at % kBlock; left < kHead) at += left;
    const std::size_t length = part_at(manifest, at);
    if (length == 0) break;
    const auto part = static_cast<std::uint8_t>(manifest[at + 6]);
    const bool begins = part == kFull || part == kFirst;
    if (begins == inside) break;
    inside = part == kFirst || part == kMiddle;
    at += length;
    if (!inside) whole = at;
  }
  // Only the last record can be torn. The start of a later record is unknown, so every offset is tried.
  for (++at; at < manifest.size(); ++at)
    if (part_at(manifest, at) > kHead) return 0;
  return whole;
}

std::string uncut_state(const std::string& dir) { return dir + ".uncut"; }

void remove_uncut_state(const std::string& dir) {
  std::error_code ignored;
  std::filesystem::remove_all(uncut_state(dir), ignored);
}

Result<void> keep_uncut_state(rocksdb::Env& env, const std::string& dir) {
  const std::string kept = uncut_state(dir);
  if (env.FileExists(kept + "/CURRENT").ok()) return {};  // an earlier process created the links
  std::vector<std::string> names;
  COX_RETURN_IF_ERROR(rocksdb_result(env.GetChildren(dir, &names)));
  COX_RETURN_IF_ERROR(rocksdb_result(env.CreateDirIfMissing(kept)));
  std::sort(names.begin(), names.end());
  std::partition(names.begin(), names.end(), [](const std::string& name) { return name != "CURRENT"; });
  for (const std::string& name : names) {
    if (name == "." || name == ".." || name == "LOCK") continue;
    const rocksdb::Status linked = env.LinkFile(dir + "/" + name, kept + "/" + name);
    // Linux answers "not permitted" where a file system has no hard links.
    if (linked.IsNotSupported() || linked.ToString().contains("not permitted")) return {};
    if (!linked.ok() && !env.FileExists(kept + "/" + name).ok()) return rocksdb_result(linked);
  }
  return {};
}

Result<void> verify_manifest(rocksdb::Env& env, const std::string& dir) {
  constexpr int kAttempts = 4;  // a flush may be appending a record, or beginning a new file
  const auto check = [&]() -> Result<void> {
    COX_ASSIGN_OR_RETURN(const std::string path, manifest_path(env, dir));
    COX_ASSIGN_OR_RETURN(const std::string bytes, read_from_disk(env, path));
    if (!bytes.empty() && whole_records(bytes) == bytes.size()) return {};
    return make_error(ErrorCode::kCorruption, path + " is damaged");
  };
  for (int attempt = 1;; ++attempt) {
    if (Result<void> checked = check(); checked.ok() || attempt == kAttempts) return checked;
    env.SleepForMicroseconds(50'000);
  }
}

Result<bool> cut_torn_manifest(rocksdb::Env& env, const std::string& dir) {
  COX_ASSIGN_OR_RETURN(const std::string path, manifest_path(env, dir));
  COX_ASSIGN_OR_RETURN(std::string bytes, read_from_disk(env, path));
  const std::size_t whole = whole_records(bytes);
  if (whole == 0 || whole == bytes.size()) return false;
  COX_RETURN_IF_ERROR(keep_uncut_state(env, dir));
  bytes.resize(whole);
  const std::string fresh = dir + "/000000.dbtmp";  // RocksDB deletes leftover .dbtmp files
  COX_RETURN_IF_ERROR(rocksdb_result(rocksdb::WriteStringToFile(&env, bytes, fresh, /*should_sync=*/true)));
  COX_RETURN_IF_ERROR(rocksdb_result(env.RenameFile(fresh, path)));
  std::unique_ptr<rocksdb::Directory> directory;
  COX_RETURN_IF_ERROR(rocksdb_result(env.NewDirectory(dir, &directory)));
  COX_RETURN_IF_ERROR(rocksdb_result(directory->Fsync()));
  return true;
}

}  // namespace coxswain::store
