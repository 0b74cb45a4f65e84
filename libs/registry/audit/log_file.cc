#include "libs/registry/audit/log_file.h"

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "libs/common/files/descriptor.h"

namespace coxswain::registry {
namespace {

Error audit_file_error(const std::string& path) {
  return make_error(ErrorCode::kIo, "cannot write " + path + ": " + std::strerror(errno));
}

Result<void> write_lines(int file, const std::string& path, std::string_view lines) {
  while (!lines.empty()) {
    const ssize_t written = ::write(file, lines.data(), lines.size());
    if (written < 0 && errno != EINTR) return audit_file_error(path);
    if (written > 0) lines.remove_prefix(static_cast<std::size_t>(written));
  }
  return {};
}

}  // namespace

Result<void> AuditFile::append(std::string_view lines) const {
  if (path.empty()) return {};
  if (path == "-") return write_lines(STDOUT_FILENO, "standard output", lines);
  struct stat state {};
  const bool has_events = ::stat(path.c_str(), &state) == 0 && S_ISREG(state.st_mode) && state.st_size > 0;
  if (has_events && static_cast<std::uint64_t>(state.st_size) + lines.size() > max_bytes) {
    for (int age = backups; age > 0; --age) {
      if (std::rename(name(age - 1).c_str(), name(age).c_str()) != 0 && errno != ENOENT)
        return audit_file_error(name(age));
    }
  }
  if (const std::size_t slash = path.rfind('/'); !has_events && slash != std::string::npos)
    ::mkdir(path.substr(0, slash).c_str(), 0700);  // open() reports a failure
  const Descriptor file(::open(path.c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
  if (!file) return audit_file_error(path);
  struct statvfs disk {};
  if (::fstatvfs(file.get(), &disk) == 0 && disk.f_bavail * disk.f_frsize < least_free_bytes) {
    return make_error(ErrorCode::kResourceExhausted,
                      "the disk of " + path + " has less than " + std::to_string(least_free_bytes >> 20) +
                          " MiB free, which is kept for the store; free disk space, or set --audit-log-path");
  }
  // A crash or a full disk may have left an incomplete line at the end of the file.
  if (char last = 0; ::pread(file.get(), &last, 1, ::lseek(file.get(), 0, SEEK_END) - 1) == 1 && last != '\n')
    COX_RETURN_IF_ERROR(write_lines(file.get(), path, "\n"));
  return write_lines(file.get(), path, lines);
}

void AuditFile::remove_backups_before(std::int64_t unix_s) const {
  if (path.empty() || path == "-") return;
  for (int age = 1; age <= backups; ++age) {
    struct stat state {};
    if (::stat(name(age).c_str(), &state) == 0 && state.st_mtime < unix_s) ::unlink(name(age).c_str());
  }
}

}  // namespace coxswain::registry
