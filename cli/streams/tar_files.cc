#include "cli/streams/tar_files.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <memory>

#include "cli/streams/failure.h"
#include "cli/streams/sockets.h"

namespace coxswain::cli::streams {
namespace {

constexpr std::size_t kContentPieceBytes = 256 * 1024;
constexpr int kAsFolder = O_PATH | O_DIRECTORY | O_CLOEXEC;

Result<std::vector<std::string>> names_in(const std::string& folder) {
  const std::unique_ptr<DIR, int (*)(DIR*)> listing(::opendir(folder.c_str()), ::closedir);
  if (listing == nullptr) return system_error("read " + folder);
  std::vector<std::string> names;
  while (const dirent* entry = ::readdir(listing.get())) {
    const std::string_view name = entry->d_name;
    if (name != "." && name != "..") names.emplace_back(name);
  }
  std::sort(names.rbegin(), names.rend());
  return names;
}

// Opens a folder that the user has named, so links are followed. Creates it if it is missing.
Result<Descriptor> make_folders(const std::string& path) {
  if (Descriptor folder(::open(path.c_str(), kAsFolder)); folder) return folder;
  for (std::size_t slash = 0; slash != path.npos;) {
    slash = path.find('/', slash + 1);
    const std::string above = path.substr(0, slash);
    if (::mkdir(above.c_str(), 0755) != 0 && errno != EEXIST)
      return system_error("create the folder " + above);
  }
  Descriptor folder(::open(path.c_str(), kAsFolder));
  if (!folder) return system_error("use " + path + " as a folder");
  return folder;
}

// The user may expect one file to arrive in such a folder. If the container could send a folder instead, it
// would choose which of the user's files are replaced, such as .bashrc.
bool is_folder_of_other_files(const std::string& target, const std::string& root) {
  struct stat facts;
  if (root == "." || ::stat(target.c_str(), &facts) != 0 || !S_ISDIR(facts.st_mode)) return false;
  if (divide_path(target.substr(0, target.find_last_not_of('/') + 1)).name == root) return false;
  const Result<std::vector<std::string>> names = names_in(target);
  return !names.ok() || !names->empty();
}

}  // namespace

FolderAndName divide_path(const std::string& path) {
  const std::size_t slash = path.rfind('/');
  const std::string name = path.substr(slash + 1);
  if (name.empty() || name == "." || name == "..") return {path, "."};
  return {slash == path.npos ? "." : path.substr(0, std::max<std::size_t>(slash, 1)), name};
}

TarPacker::TarPacker(std::string path, std::string name, Warn warn) : warn_(std::move(warn)) {
  left_.emplace_back(std::move(path), std::move(name));
}

Result<std::string> TarPacker::next() {
  if (unread_ > 0) return read_content();
  while (!left_.empty()) {
    COX_ASSIGN_OR_RETURN(std::string head, begin_entry());
    if (!head.empty()) return head;
  }
  return std::string(std::exchange(has_ended_, true) ? 0 : 2 * kTarBlockBytes, '\0');
}

Result<std::string> TarPacker::begin_entry() {
  TarEntry entry;
  std::tie(path_, entry.name) = std::move(left_.back());
  left_.pop_back();
  struct stat facts;
  if (::lstat(path_.c_str(), &facts) != 0) return system_error("read " + path_);
  entry.mode = facts.st_mode & 07777;
  entry.user = facts.st_uid;
  entry.group = facts.st_gid;
  entry.modified = static_cast<std::uint64_t>(std::max<time_t>(facts.st_mtime, 0));
  if (S_ISDIR(facts.st_mode)) {
    COX_ASSIGN_OR_RETURN(const std::vector<std::string> names, names_in(path_));
    for (const std::string& name : names) left_.emplace_back(path_ + "/" + name, entry.name + "/" + name);
    // With an entry, tar would change the owner and the mode of a folder that the container has already.
    if (!names.empty() || entry.name == ".") return std::string();
    entry.type = TarEntry::Type::kFolder;
  } else if (S_ISLNK(facts.st_mode)) {
    char link[PATH_MAX];
    const ssize_t size = ::readlink(path_.c_str(), link, sizeof link);
    if (size < 0) return system_error("read " + path_);
    entry.type = TarEntry::Type::kSymbolicLink;
    entry.link.assign(link, static_cast<std::size_t>(size));
  } else if (S_ISREG(facts.st_mode)) {
    file_ = Descriptor(::open(path_.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
    if (!file_) return system_error("read " + path_);
    entry.size = size_ = unread_ = static_cast<std::uint64_t>(facts.st_size);
  } else {
    warn_("skipping " + path_ + ", which is not a file, a folder or a link");
    return std::string();
  }
  return tar_head(entry);
}

Result<std::string> TarPacker::read_content() {
  std::string bytes(std::min<std::uint64_t>(unread_, kContentPieceBytes), '\0');
  const ssize_t count = ::read(file_.get(), bytes.data(), bytes.size());
  if (count < 0) return system_error("read " + path_);
  if (count == 0) return refusal(path_ + " became shorter while it was copied: copy it again");
  bytes.resize(static_cast<std::size_t>(count));
  unread_ -= bytes.size();
  if (unread_ == 0) bytes += tar_padding(size_);
  return bytes;
}

TarUnpacker::TarUnpacker(std::string root, std::string target, Warn warn)
    : root_(std::move(root)),
      target_(std::move(target)),
      takes_only_root_file_(is_folder_of_other_files(target_, root_)),
      warn_(std::move(warn)) {}

TarUnpacker::~TarUnpacker() {
  if (file_ && folder_) ::unlinkat(folder_.get(), name_.c_str(), 0);
}

// Each step opens one name in the folder of the step before, so that no link can redirect it.
Result<Descriptor> TarUnpacker::open_folder(const std::vector<std::string>& parts, std::size_t count,
                                            bool creates) {
  COX_ASSIGN_OR_RETURN(Descriptor folder, make_folders(target_));
  std::string path = target_;
  for (std::size_t i = 0; i < count; ++i) {
    path += "/" + parts[i];
    if (creates && ::mkdirat(folder.get(), parts[i].c_str(), 0755) != 0 && errno != EEXIST)
      return system_error("create the folder " + path);
    Descriptor below(::openat(folder.get(), parts[i].c_str(), kAsFolder | O_NOFOLLOW));
    if (!below)
      return system_error("use " + path + " as a folder (cp follows no links inside of the target)");
    folder = std::move(below);
  }
  return folder;
}

Result<void> TarUnpacker::begin(const TarEntry& entry) {
  using Type = TarEntry::Type;
  const auto parts = parts_below(root_, entry.name);
  const auto skip = [&](const std::string& why) {
    warn_(why);
    return Result<void>();
  };
  if (!parts) return skip("file \"" + entry.name + "\" is outside target destination, skipping");
  if (entry.type == Type::kSymbolicLink)
    return skip("skipping symlink: \"" + entry.name + "\" -> \"" + entry.link + "\"");
  if (entry.type == Type::kOther)
    return skip("skipping \"" + entry.name + "\", which is not a file or a folder");
  if (entry.type == Type::kFile && parts->empty()) return begin_root(entry);
  if (takes_only_root_file_)
    return refusal(root_ + " is a folder, and its files could replace those in " + target_ +
                   ": copy it to a new folder, or end the source with / to merge them");
  if (entry.type == Type::kHardLink) return link(*parts, entry);
  const bool is_folder = entry.type == Type::kFolder;
  COX_ASSIGN_OR_RETURN(Descriptor folder, open_folder(*parts, parts->size() - (is_folder ? 0 : 1), true));
  if (!is_folder) return create(std::move(folder), parts->back(), entry);
  ++unpacked_;
  return {};
}

Result<void> TarUnpacker::begin_root(const TarEntry& entry) {
  struct stat facts;
  const bool exists = ::stat(target_.c_str(), &facts) == 0;
  FolderAndName place = divide_path(target_);
  if (place.name == "." || (exists && S_ISDIR(facts.st_mode))) {
    place = {target_, root_};
  } else if (::lstat(target_.c_str(), &facts) == 0 && !S_ISREG(facts.st_mode) && exists) {
    // The user has named a link or a device, such as /dev/stdout.
    name_ = target_;
    file_ = Descriptor(::open(target_.c_str(), O_WRONLY | O_TRUNC | O_CLOEXEC));
    if (!file_ || ::fstat(file_.get(), &facts) != 0) return system_error("write " + target_);
    if (S_ISREG(facts.st_mode) && (facts.st_mode & 06000) != 0 &&
        ::fchmod(file_.get(), facts.st_mode & 0777) != 0)
      return system_error("remove the setuid bit of " + target_);
    return {};
  }
  COX_ASSIGN_OR_RETURN(Descriptor folder, make_folders(place.folder));
  return create(std::move(folder), place.name, entry);
}

// An existing file is replaced and not overwritten, because it may be a link, or have a setuid bit.
Result<void> TarUnpacker::create(Descriptor folder, const std::string& name, const TarEntry& entry) {
  auto mode = static_cast<mode_t>((entry.mode & 0777) | 0600);
  struct stat facts;
  // A private file stays private.
  if (::fstatat(folder.get(), name.c_str(), &facts, AT_SYMLINK_NOFOLLOW) == 0) mode &= facts.st_mode | 0700;
  if (::unlinkat(folder.get(), name.c_str(), 0) != 0 && errno != ENOENT)
    return system_error("replace " + name);
  file_ = Descriptor(::openat(folder.get(), name.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode));
  if (!file_ || ::fstat(file_.get(), &facts) != 0) return system_error("create " + name);
  created_.emplace(facts.st_dev, facts.st_ino);
  folder_ = std::move(folder);
  name_ = name;
  return {};
}

Result<void> TarUnpacker::link(const std::vector<std::string>& parts, const TarEntry& entry) {
  const auto from = parts_below(root_, entry.link);
  const bool has_names = from && !from->empty() && !parts.empty() && *from != parts;
  const Result<Descriptor> source = has_names ? open_folder(*from, from->size() - 1, false) : Descriptor();
  struct stat facts;
  if (!has_names || !source.ok() ||
      ::fstatat(source->get(), from->back().c_str(), &facts, AT_SYMLINK_NOFOLLOW) != 0 ||
      !created_.contains({facts.st_dev, facts.st_ino})) {
    warn_("skipping hard link: \"" + entry.name + "\" -> \"" + entry.link + "\"");
    return {};
  }
  COX_ASSIGN_OR_RETURN(const Descriptor folder, open_folder(parts, parts.size() - 1, true));
  ::unlinkat(folder.get(), parts.back().c_str(), 0);
  if (::linkat(source->get(), from->back().c_str(), folder.get(), parts.back().c_str(), 0) != 0)
    return system_error("create " + entry.name);
  return {};
}

Result<void> TarUnpacker::write(std::string_view content) {
  if (!file_ || write_all(file_.get(), content).ok()) return {};
  return system_error("write " + name_);
}

Result<void> TarUnpacker::end() {
  if (!file_) return {};
  folder_ = Descriptor();
  if (::close(file_.release()) != 0) return system_error("write " + name_);
  ++unpacked_;
  return {};
}

}  // namespace coxswain::cli::streams
