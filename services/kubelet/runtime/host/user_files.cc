#include "services/kubelet/runtime/host/user_files.h"

#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <vector>

#include "libs/common/base/strings.h"
#include "libs/common/log/log.h"

namespace coxswain::kubelet {
namespace {

constexpr int kMostPathSteps = 256;
constexpr std::size_t kMostRememberedImages = 1000;

// Runtimes mount their own files at these paths, so a link through them cannot be resolved from the image.
bool is_replaced_by_runtime(const std::string& path) {
  for (const char* own : {"/dev", "/proc", "/sys", "/.dockerenv", "/etc/mtab", "/etc/hosts", "/etc/hostname",
                          "/etc/resolv.conf"})
    if (path == own) return true;
  return false;
}

// Follows links as the runtimes do. Unlike the kernel, they continue past a missing folder, so
// "missing/../device" resolves to the device. They disagree about links to folders: containerd applies ".."
// before it follows such a link, and lets the kernel follow a second one, which then escapes the image.
// So a path may have only one of these links, and then no "..".
bool is_harmless_user_file(const std::string& root, const std::string& name) {
  std::vector<std::string> left = {name, "etc"};  // a stack: the next part is at the back
  std::string path;                               // the resolved part, without links
  bool went_up = false;
  int links_to_folders = 0;
  for (int steps = 0; !left.empty(); ++steps) {
    const std::string part = std::move(left.back());
    left.pop_back();
    if (steps == kMostPathSteps) return false;
    went_up = went_up || part == "..";
    if (part == ".." && !path.empty()) path.erase(path.rfind('/'));
    if (part.empty() || part == "." || part == "..") continue;
    const std::string next = path + "/" + part;
    if (is_replaced_by_runtime(next)) return false;
    std::error_code error;
    const std::string target = std::filesystem::read_symlink(root + next, error).string();
    if (error) {
      if (error.value() != EINVAL && error.value() != ENOENT && error.value() != ENOTDIR) return false;
      path = next;
      continue;
    }
    if (!left.empty()) ++links_to_folders;
    if (target.starts_with('/')) path.clear();
    const std::vector<std::string> parts = split(target, '/');
    left.insert(left.end(), parts.rbegin(), parts.rend());
  }
  if (links_to_folders > (went_up ? 0 : 1)) return false;
  struct stat file {};
  if (::lstat((root + path).c_str(), &file) != 0) return errno == ENOENT || errno == ENOTDIR;
  return S_ISDIR(file.st_mode) || (S_ISREG(file.st_mode) && file.st_size <= kMostUserFileBytes);
}

Result<void> mount_and_check(Runtime& runtime, const std::string& image) {
  // The folder is in /run, because pods can fill the disk but not /run.
  std::string folder = "/run/coxswain-image-XXXXXX";
  if (::mkdtemp(folder.data()) == nullptr)
    return make_error(ErrorCode::kIo, std::string("cannot make a folder in /run: ") + std::strerror(errno));
  Result<void> checked = runtime.mount_image(image, folder);
  if (checked.ok()) {
    checked = check_user_files(folder);
    ::umount2(folder.c_str(), MNT_DETACH);
  }
  ::rmdir(folder.c_str());
  return checked;
}

}  // namespace

Result<void> check_user_files(const std::string& root) {
  for (const std::string name : {"passwd", "group"}) {
    if (is_harmless_user_file(root, name)) continue;
    return make_error(
        ErrorCode::kInvalidArgument,
        "/etc/" + name + " of the image must be an ordinary file of at most " +
            std::to_string(kMostUserFileBytes >> 10) +
            " KiB, or a simple link to one, because the container runtime reads it: use another image");
  }
  return {};
}

Result<void> UserFiles::check(Runtime& runtime, const std::string& image) {
  {
    const std::lock_guard lock(mutex_);
    if (harmless_.contains(image)) return {};
  }
  if (const Result<void> checked = mount_and_check(runtime, image); !checked.ok()) {
    const Error& error = checked.error();
    // A pod could make a mount fail at the right moment, so a failure is tolerated only if no mount has ever
    // worked.
    if (error.code != ErrorCode::kUnimplemented && (error.code != ErrorCode::kIo || can_mount_)) return error;
    if (!said_unchecked_.exchange(true))
      log_warning("cannot check /etc/passwd and /etc/group of an image: run only images that you trust",
                  {{"image", image}, {"error", error.message}});
    return {};
  }
  can_mount_ = true;
  const std::lock_guard lock(mutex_);
  if (harmless_.size() == kMostRememberedImages) harmless_.clear();
  if (image.starts_with("sha256:")) harmless_.insert(image);
  return {};
}

}  // namespace coxswain::kubelet
