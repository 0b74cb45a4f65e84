#include "services/kubelet/volumes/sub_path_sources.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstring>
#include <optional>

namespace coxswain::kubelet {
namespace {

constexpr std::size_t kMostSourceBytes = 32 << 10;  // for all subPaths of a container

// Returns the length of a file's path in the table of mounts, or nullopt if it exceeds PATH_MAX. The kernel
// stops at that length, so the cost does not depend on the depth of the file.
std::optional<std::size_t> bytes_in_mount_table(const Descriptor& file) {
  char path[PATH_MAX];
  const ssize_t size = ::readlink(path_of_descriptor(file).c_str(), path, sizeof path);
  if (size < 0) return errno == ENAMETOOLONG ? std::nullopt : std::optional<std::size_t>(0);
  const auto is_escaped = [](char c) { return c == ' ' || c == '\t' || c == '\n' || c == '\\'; };
  return static_cast<std::size_t>(size + 3 * std::count_if(path, path + size, is_escaped));
}

}  // namespace

std::size_t SubPathSources::Source::bytes() const {
  const std::optional<std::size_t> whole = bytes_in_mount_table(*file);
  return whole ? *whole - std::min(*whole, volume_bytes) : kMostSourceBytes + 1;
}

Result<void> SubPathSources::add(const Owner& owner, const Descriptor& volume, const Descriptor& source) {
  Descriptor copy(::fcntl(source.get(), F_DUPFD_CLOEXEC, 0));
  if (!copy) return make_error(ErrorCode::kIo, std::string("cannot open a subPath: ") + std::strerror(errno));
  Source added{std::make_shared<const Descriptor>(std::move(copy)), bytes_in_mount_table(volume).value_or(0)};
  const std::size_t bytes = added.bytes();
  const std::lock_guard lock(mutex_);
  Sources& sources = sources_[owner];
  if (sources.added_bytes + bytes > kMostSourceBytes)
    return make_error(ErrorCode::kInvalidArgument, kSubPathsTooLong);
  sources.added_bytes += bytes;
  sources.all.push_back(std::move(added));
  return {};
}

bool SubPathSources::has(const Owner& owner) const {
  const std::lock_guard lock(mutex_);
  return sources_.contains(owner);
}

void SubPathSources::forget(const Owner& owner) {
  const std::lock_guard lock(mutex_);
  sources_.erase(owner);
}

void SubPathSources::forget_pod(const std::string& pod_uid) {
  const std::lock_guard lock(mutex_);
  std::erase_if(sources_, [&](const auto& entry) { return entry.first.pod_uid == pod_uid; });
}

std::vector<SubPathSources::Owner> SubPathSources::too_long() const {
  std::unique_lock lock(mutex_);
  const std::map<Owner, Sources> copy = sources_;
  lock.unlock();
  std::vector<Owner> out;
  for (const auto& [owner, sources] : copy) {
    std::size_t bytes = 0;
    for (const Source& source : sources.all) bytes += source.bytes();
    if (bytes > kMostSourceBytes) out.push_back(owner);
  }
  return out;
}

}  // namespace coxswain::kubelet
