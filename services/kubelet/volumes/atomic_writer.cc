#include "services/kubelet/volumes/atomic_writer.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <set>
#include <vector>

#include "libs/common/base/strings.h"
#include "libs/common/files/remove_tree.h"
#include "libs/common/files/whole_file.h"

namespace coxswain::kubelet {
namespace fs = std::filesystem;
namespace {

Error io_error(const std::string& what, const std::string& path) {
  return make_error(ErrorCode::kIo, what + " " + path + ": " + std::strerror(errno));
}

bool is_safe(const std::string& path) {
  if (path.empty() || path[0] == '/' || path.compare(0, 2, "..") == 0) return false;
  for (const auto& part : split(path, '/')) {
    if (part.empty() || part == "." || part == "..") return false;
  }
  return true;
}

std::string first_part(const std::string& path) { return path.substr(0, path.find('/')); }

bool same_as_published(const std::string& folder, const VolumeFiles& files) {
  const fs::path data = fs::path(folder) / "..data";
  std::error_code ec;
  if (!fs::exists(data, ec)) return false;
  std::size_t count = 0;
  for (auto it = fs::recursive_directory_iterator(fs::canonical(data, ec), ec); !ec && it != fs::end(it);
       it.increment(ec)) {
    if (it->is_regular_file(ec)) ++count;
  }
  if (ec || count != files.size()) return false;
  for (const auto& [path, file] : files) {
    struct stat st {};
    if (::stat((data / path).c_str(), &st) != 0 || (st.st_mode & 07777) != static_cast<mode_t>(file.mode) ||
        static_cast<std::size_t>(st.st_size) != file.content->size())
      return false;
    // A program of the pod may hold a lease on the file. Then it counts as changed, and all files are
    // replaced.
    const auto text = read_file_at_once(data / path, file.content->size() + 1);
    if (!text.ok() || *text != *file.content) return false;
  }
  return true;
}

Result<void> write_files(const fs::path& folder, const VolumeFiles& files, std::int64_t group) {
  for (const auto& [path, file] : files) {
    const fs::path target = folder / path;
    std::error_code ec;
    fs::create_directories(target.parent_path(), ec);
    std::ofstream out(target, std::ios::binary | std::ios::trunc);
    out << *file.content;
    out.close();
    if (!out) return io_error("cannot write", target.string());
    if ((group >= 0 || file.user >= 0) &&
        ::chown(target.c_str(), static_cast<uid_t>(file.user), static_cast<gid_t>(group)) != 0) {
      return io_error("cannot set the owner of", target.string());
    }
    if (::chmod(target.c_str(), static_cast<mode_t>(file.mode)) != 0)
      return io_error("cannot chmod", target.string());
  }
  return {};
}

// Links each top-level name to ..data/name, and removes obsolete links. Folders stay, because they are mount
// points.
Result<void> link_parts(const std::string& folder, const VolumeFiles& files) {
  std::set<std::string> wanted;
  for (const auto& [path, file] : files) wanted.insert(first_part(path));
  for (const auto& name : wanted) {
    const std::string link = folder + "/" + name;
    if (::symlink(("..data/" + name).c_str(), link.c_str()) != 0 && errno != EEXIST)
      return io_error("cannot link", link);
  }
  std::error_code ec;
  for (const auto& entry : fs::directory_iterator(folder, ec)) {
    const std::string name = entry.path().filename();
    if (name.compare(0, 2, "..") != 0 && !wanted.count(name) && entry.is_symlink(ec))
      fs::remove(entry.path(), ec);
  }
  return {};
}

// Deletes the generations that no container can see: those that were replaced, and those of writers that died
// before their swap.
void sweep(const std::string& folder) {
  std::error_code ec;
  const fs::path current = fs::read_symlink(folder + "/..data", ec);
  if (ec) return;
  std::vector<fs::path> stale;
  for (const auto& entry : fs::directory_iterator(folder, ec)) {
    const fs::path name = entry.path().filename();
    if (name.string().rfind("..data_", 0) == 0 && name != current) stale.push_back(entry.path());
  }
  for (const auto& path : stale) (void)remove_tree(path);
}

}  // namespace

Result<bool> write_atomically(const std::string& folder, const VolumeFiles& files, std::int64_t group) {
  for (const auto& [path, file] : files) {
    if (!is_safe(path))
      return make_error(ErrorCode::kInvalidArgument, "volume path \"" + path + "\" is not allowed");
  }
  VolumeFiles wanted = files;
  if (group >= 0) {
    for (auto& [path, file] : wanted) file.mode |= 0440;  // the fsGroup may read its files
  }
  std::error_code ec;
  fs::create_directories(folder, ec);
  if (ec) return make_error(ErrorCode::kIo, "cannot make " + folder + ": " + ec.message());
  if (same_as_published(folder, wanted)) {
    COX_RETURN_IF_ERROR(link_parts(folder, wanted));  // the writer may have died right after its swap
    sweep(folder);
    return false;
  }

  sweep(folder);  // a failed swap leaves its files, and a subPath can make a folder named ..data_tmp
  std::string fresh = folder + "/..data_XXXXXX";
  if (!::mkdtemp(fresh.data())) return io_error("cannot make a folder in", folder);
  ::chmod(fresh.c_str(), 0755);
  if (auto written = write_files(fresh, wanted, group); !written.ok()) {
    (void)remove_tree(fresh);
    return std::move(written).error();
  }
  const std::string data = folder + "/..data";
  const std::string swap = folder + "/..data_tmp";
  ::unlink(swap.c_str());
  if (::symlink(fs::path(fresh).filename().c_str(), swap.c_str()) != 0) return io_error("cannot link", swap);
  if (::rename(swap.c_str(), data.c_str()) != 0) return io_error("cannot rename", swap);
  COX_RETURN_IF_ERROR(link_parts(folder, wanted));
  sweep(folder);
  return true;
}

}  // namespace coxswain::kubelet
