#include "libs/store/engine/adoption.h"

#include <rocksdb/env.h>

#include <filesystem>
#include <memory>
#include <vector>

#include "libs/store/engine/rocksdb.h"

namespace coxswain::store {

std::string Adoption::parent() const { return std::filesystem::path(dir_).parent_path().string(); }

Result<bool> Adoption::exists(const std::string& path) const {
  const rocksdb::Status found = env_.FileExists(path);
  if (!found.ok() && !found.IsNotFound()) return rocksdb_error(found);
  return found.ok();
}

Result<void> Adoption::sync_parent() const {
  std::unique_ptr<rocksdb::Directory> directory;
  COX_RETURN_IF_ERROR(rocksdb_result(env_.NewDirectory(parent(), &directory)));
  return rocksdb_result(directory->Fsync());
}

Result<void> Adoption::remove_tree(const std::string& path) const {
  COX_ASSIGN_OR_RETURN(const bool there, exists(path));
  if (!there) return {};
  std::vector<std::string> names;
  COX_RETURN_IF_ERROR(rocksdb_result(env_.GetChildren(path, &names)));
  for (const std::string& name : names) {
    if (name == "." || name == "..") continue;
    const std::string child = path + "/" + name;
    bool directory = false;
    COX_RETURN_IF_ERROR(rocksdb_result(env_.IsDirectory(child, &directory)));
    COX_RETURN_IF_ERROR(directory ? remove_tree(child) : rocksdb_result(env_.DeleteFile(child)));
  }
  return rocksdb_result(env_.DeleteDir(path));
}

Result<void> Adoption::begin() const {
  COX_RETURN_IF_ERROR(sync_parent());  // the copy's name must be durable before the marker
  std::unique_ptr<rocksdb::WritableFile> file;
  COX_RETURN_IF_ERROR(rocksdb_result(env_.NewWritableFile(mark(), &file, rocksdb::EnvOptions())));
  COX_RETURN_IF_ERROR(rocksdb_result(file->Sync()));
  COX_RETURN_IF_ERROR(rocksdb_result(file->Close()));
  return sync_parent();
}

Result<void> Adoption::finish() const {
  COX_ASSIGN_OR_RETURN(const bool marked, exists(mark()));
  if (!marked) return {};
  // If the copy has no database, there is nothing to adopt, and the current state stays.
  COX_ASSIGN_OR_RETURN(const bool whole, exists(copy_dir() + "/CURRENT"));
  if (whole) {
    COX_RETURN_IF_ERROR(sync_parent());  // makes the marker durable, in case begin() failed before its sync
    COX_RETURN_IF_ERROR(remove_tree(dir_));
    COX_RETURN_IF_ERROR(rocksdb_result(env_.RenameFile(copy_dir(), dir_)));
    COX_RETURN_IF_ERROR(sync_parent());
  }
  COX_RETURN_IF_ERROR(rocksdb_result(env_.DeleteFile(mark())));
  return sync_parent();
}

Result<void> Adoption::drop_copy() const {
  COX_ASSIGN_OR_RETURN(const bool marked, exists(mark()));
  if (marked)
    return make_error(ErrorCode::kUnavailable, "the state that another member sent is being installed");
  return remove_tree(copy_dir());
}

Result<void> Adoption::make_room() const {
  COX_RETURN_IF_ERROR(drop_copy());
  return sync_parent();
}

}  // namespace coxswain::store
