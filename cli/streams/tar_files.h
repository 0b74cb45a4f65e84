// Makes an archive of local files, and local files of an archive.
#pragma once

#include <sys/types.h>

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "cli/streams/tar.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::cli::streams {

using Warn = std::function<void(const std::string&)>;

// A path, divided into the arguments for `tar -C FOLDER NAME`. The name is "." if the path ends with "/", "."
// or "..".
struct FolderAndName {
  std::string folder, name;
};
FolderAndName divide_path(const std::string& path);

// Packs a file or a folder under another name. Links are packed as links.
class TarPacker {
 public:
  TarPacker(std::string path, std::string name, Warn warn);
  Result<std::string> next();  // the next piece of the archive; "" after its end

 private:
  Result<std::string> begin_entry();
  Result<std::string> read_content();

  std::vector<std::pair<std::string, std::string>> left_;  // paths and their names, the next one last
  const Warn warn_;
  Descriptor file_;
  std::string path_;
  std::uint64_t size_ = 0, unread_ = 0;
  bool has_ended_ = false;
};

// Unpacks the entry `root` of an untrusted archive as `target`. It writes nothing outside of the target,
// follows no link inside of it, and creates only folders and regular files, without setuid, setgid or sticky
// bits. It warns about all other entries. If the root is a file and the target a folder, the file goes into
// it. The content of a folder goes only into a new or empty target, or one with the root's name, unless the
// root is ".".
class TarUnpacker final : public TarReader::Visitor {
 public:
  TarUnpacker(std::string root, std::string target, Warn warn);
  ~TarUnpacker();  // removes an incomplete file
  Result<void> begin(const TarEntry& entry) override;
  Result<void> write(std::string_view content) override;
  Result<void> end() override;
  std::size_t unpacked() const { return unpacked_; }

 private:
  Result<Descriptor> open_folder(const std::vector<std::string>& parts, std::size_t count, bool creates);
  Result<void> begin_root(const TarEntry& entry);
  Result<void> create(Descriptor folder, const std::string& name, const TarEntry& entry);
  Result<void> link(const std::vector<std::string>& parts, const TarEntry& entry);

  const std::string root_, target_;
  const bool takes_only_root_file_;
  const Warn warn_;
  Descriptor file_, folder_;  // the file that is being written, and its folder
  std::string name_;
  std::set<std::pair<dev_t, ino_t>> created_;  // hard links may lead only to these files
  std::size_t unpacked_ = 0;
};

}  // namespace coxswain::cli::streams
