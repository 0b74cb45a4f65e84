// Tells whether files have changed since they were read (see reloaded.h).
#pragma once

#include <sys/stat.h>

#include <string>
#include <vector>

namespace coxswain {

// This text changes when one of the files is written, replaced, created or removed.
inline std::string stamp_of_files(const std::vector<std::string>& paths) {
  std::string out;
  for (const std::string& path : paths) {
    struct stat info {};
    if (!path.empty() && ::stat(path.c_str(), &info) == 0)
      out += std::to_string(info.st_ino) + ":" + std::to_string(info.st_size) + ":" +
             std::to_string(info.st_mtim.tv_sec) + "." + std::to_string(info.st_mtim.tv_nsec);
    out += ";";
  }
  return out;
}

}  // namespace coxswain
