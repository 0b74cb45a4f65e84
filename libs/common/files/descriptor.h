// Owns a file descriptor, and opens paths without escaping from a folder.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace coxswain {

class Descriptor {
 public:
  Descriptor() = default;
  explicit Descriptor(int fd) : fd_(fd) {}
  Descriptor(Descriptor&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  Descriptor& operator=(Descriptor&& other) noexcept {
    std::swap(fd_, other.fd_);
    return *this;
  }
  ~Descriptor();

  explicit operator bool() const { return fd_ >= 0; }
  int get() const { return fd_; }
  int release() { return std::exchange(fd_, -1); }

 private:
  int fd_ = -1;
};

// Returns a path that names exactly this open file, even if a link has taken its place meanwhile.
std::string path_of_descriptor(const Descriptor& file);

// Writes all bytes to a regular file. On failure, returns false and sets errno.
bool write_fully(const Descriptor& file, std::string_view bytes);

enum class Inside {
  kFolder,     // links are followed as long as they stay inside of the folder
  kSameMount,  // no links are followed, and no mount points are crossed
  kRoot,       // links are followed as if the folder were the root; no mount points are crossed
};

// Opens `relative` below `folder`; the kernel refuses any path that escapes from it (openat2). `flags` are
// open()'s; O_CLOEXEC is added. On failure, the descriptor converts to false and errno is set.
Descriptor open_inside(int folder, const std::string& relative, int flags, Inside inside);

}  // namespace coxswain
