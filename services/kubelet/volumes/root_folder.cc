#include "services/kubelet/volumes/root_folder.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>

#include "services/kubelet/volumes/volume_manager.h"

namespace coxswain::kubelet {

// Restricts access to the root folder if it is new or contains only the kubelet's files. Otherwise its mode
// is kept. Access to `pods`, which contains Secrets, is always restricted.
Result<std::string> open_root(const std::string& path) {
  namespace fs = std::filesystem;
  std::error_code ec;
  fs::create_directories(path, ec);
  if (ec) return make_error(ErrorCode::kIo, "cannot make --root-dir " + path + ": " + ec.message());
  bool ours = true;
  for (const auto& entry : fs::directory_iterator(path, ec)) {
    const std::string name = entry.path().filename();
    ours = ours && (name == "pods" || name == "local-volumes" || name == kPodRecords || name == kImagePulls ||
                    name == kRootLock || name == kRuntimeFiles);
  }
  if (ours) fs::permissions(path, fs::perms(0750), ec);
  const std::string root = fs::canonical(path, ec);
  if (ec) return make_error(ErrorCode::kIo, "cannot use --root-dir " + path + ": " + ec.message());
  return root;
}

Result<Descriptor> take_root(const std::string& root, const std::string& node) {
  const std::string path = root + "/" + kRootLock;
  const auto failed = [&](const char* what) {
    return make_error(ErrorCode::kIo, std::string(what) + " " + path + ": " + std::strerror(errno));
  };
  Descriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!file) return failed("cannot open");
  if (::flock(file.get(), LOCK_EX | LOCK_NB) != 0) {
    if (errno != EWOULDBLOCK) return failed("cannot lock");
    return make_error(ErrorCode::kUnavailable,
                      "another kubelet uses " + root + ": stop it, or choose another folder with --root-dir");
  }
  char text[512];
  const ssize_t size = ::pread(file.get(), text, sizeof text, 0);
  if (size < 0) return failed("cannot read");
  const std::string owner(text, static_cast<std::size_t>(size));
  if (owner == node) return file;
  if (!owner.empty()) {
    return make_error(ErrorCode::kConflict, root + " has the pods of node \"" + owner +
                                                "\", and this is node \"" + node +
                                                "\": choose another folder with --root-dir, or delete " +
                                                path + " if the other node is gone permanently");
  }
  if (::pwrite(file.get(), node.data(), node.size(), 0) != static_cast<ssize_t>(node.size()))
    return failed("cannot write");
  return file;
}

}  // namespace coxswain::kubelet
