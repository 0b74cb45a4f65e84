#include "services/kubelet/volumes/atomic_writer.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <set>
#include <vector>

#include "libs/common/base/strings.h"
#include "libs/common/files/descriptor.h"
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

// Follows no link. A fault of the runtime may let a pod plant links in its volume, so every file that is read
// or written here is opened by this function.
Descriptor open_below(const Descriptor& folder, const std::string& path, int flags) {
  return open_inside(folder.get(), path, flags, Inside::kSameMount);
}

bool is_published(const Descriptor& generation, const std::string& path, const VolumeFile& file) {
  const Descriptor found = open_below(generation, path, O_PATH);
  struct stat st {};
  if (!found || ::fstat(found.get(), &st) != 0 || st.st_mode != (S_IFREG | static_cast<mode_t>(file.mode)) ||
      static_cast<std::size_t>(st.st_size) != file.content->size())
    return false;
  // A program of the pod may hold a lease on the file. Then it counts as changed, and all files are replaced.
  const auto text = read_file_at_once(path_of_descriptor(found), file.content->size() + 1);
  return text.ok() && *text == *file.content;
}

bool same_as_published(const Descriptor& volume, const VolumeFiles& files) {
  std::error_code ec;
  const fs::path current = fs::read_symlink(path_of_descriptor(volume) + "/..data", ec);
  const Descriptor generation = ec ? Descriptor() : open_below(volume, current, O_PATH | O_DIRECTORY);
  if (!generation) return false;
  std::size_t count = 0;
  for (auto it = fs::recursive_directory_iterator(path_of_descriptor(generation), ec);
       !ec && it != fs::end(it) && count <= files.size(); it.increment(ec)) {
    if (it->is_symlink(ec) || it->is_regular_file(ec)) ++count;
  }
  return !ec && count == files.size() && std::ranges::all_of(files, [&](const auto& one) {
    return is_published(generation, one.first, one.second);
  });
}

// Sets errno and returns false on failure.
bool write_file(const Descriptor& generation, const std::string& path, const VolumeFile& file,
                std::int64_t group) {
  const std::vector<std::string> parts = split(path, '/');
  Descriptor parent = open_below(generation, ".", O_PATH | O_DIRECTORY);
  for (std::size_t i = 0; i + 1 < parts.size() && parent; ++i) {
    if (::mkdirat(parent.get(), parts[i].c_str(), 0777) != 0 && errno != EEXIST) return false;
    parent = open_below(parent, parts[i], O_PATH | O_DIRECTORY);
  }
  if (!parent) return false;
  Descriptor out = open_below(parent, parts.back(), O_WRONLY | O_CREAT | O_EXCL);
  if (!out || !write_fully(out, *file.content)) return false;
  // Some file systems report a full disk only at close().
  return ((group < 0 && file.user < 0) ||
          ::fchown(out.get(), static_cast<uid_t>(file.user), static_cast<gid_t>(group)) == 0) &&
         ::fchmod(out.get(), static_cast<mode_t>(file.mode)) == 0 && ::close(out.release()) == 0;
}

Result<void> write_files(const Descriptor& volume, const fs::path& fresh, const VolumeFiles& files,
                         std::int64_t group) {
  const Descriptor generation = open_below(volume, fresh.filename(), O_RDONLY | O_DIRECTORY);
  if (!generation || ::fchmod(generation.get(), 0755) != 0) return io_error("cannot open", fresh);
  for (const auto& [path, file] : files) {
    if (!write_file(generation, path, file, group)) return io_error("cannot write", fresh / path);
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
  const Descriptor volume(::open(folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!volume) return io_error("cannot open", folder);
  if (same_as_published(volume, wanted)) {
    COX_RETURN_IF_ERROR(link_parts(folder, wanted));  // the writer may have died right after its swap
    sweep(folder);
    return false;
  }

  sweep(folder);  // a failed swap leaves its files, and a subPath can make a folder named ..data_tmp
  std::string fresh = folder + "/..data_XXXXXX";
  if (!::mkdtemp(fresh.data())) return io_error("cannot make a folder in", folder);
  if (auto written = write_files(volume, fresh, wanted, group); !written.ok()) {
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
