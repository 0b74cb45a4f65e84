#include "services/kubelet/runtime/host/image_mount.h"

#include <fcntl.h>
#include <sys/mount.h>

#include <cerrno>
#include <cstring>

#include "libs/common/files/descriptor.h"

namespace coxswain::kubelet {
namespace {

constexpr std::size_t kMostOptionBytes = 4095;  // the kernel cuts longer options without an error

Error io_error(const std::string& what) {
  return make_error(ErrorCode::kIo, what + ": " + std::strerror(errno));
}

}  // namespace

Result<void> mount_layers(const std::vector<std::string>& layers, const std::string& folder) {
  // The kernel wants two layers at least, so the empty folder is the lowest one.
  std::vector<std::string> paths = layers;
  paths.push_back(folder);
  // The layers are named by descriptor, because only about 40 full paths would fit into the mount options.
  std::vector<Descriptor> opened;
  std::string options = "lowerdir=";
  for (const std::string& path : paths) {
    opened.emplace_back(::open(path.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
    if (!opened.back()) return io_error("cannot open " + path);
    options +=
        (opened.size() == 1 ? "/proc/self/fd/" : ":/proc/self/fd/") + std::to_string(opened.back().get());
    if (options.size() > kMostOptionBytes)
      return make_error(ErrorCode::kResourceExhausted, "the image has too many layers for a volume");
  }
  if (::mount("overlay", folder.c_str(), "overlay", MS_RDONLY | MS_NOSUID | MS_NODEV, options.c_str()) != 0)
    return io_error("cannot mount the image on " + folder);
  return {};
}

}  // namespace coxswain::kubelet
