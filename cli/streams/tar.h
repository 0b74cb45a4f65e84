// The tar format, as far as `coxctl cp` needs it: ustar, with the long names of GNU and pax. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain::cli::streams {

inline constexpr std::size_t kTarBlockBytes = 512;

struct TarEntry {
  enum class Type : char { kFile = '0', kHardLink = '1', kSymbolicLink = '2', kFolder = '5', kOther = '6' };
  Type type = Type::kFile;
  std::string name, link;
  std::uint64_t size = 0, mode = 0644, user = 0, group = 0, modified = 0;
};

// An archive has the head, the content and the padding of each entry, and then two empty blocks.
std::string tar_head(const TarEntry& entry);
std::string tar_padding(std::uint64_t size);

// Reads an archive in pieces of any size. It holds at most kMostExtensionBytes.
class TarReader {
 public:
  static constexpr std::size_t kMostExtensionBytes = 1024 * 1024, kMostNameBytes = 4096;
  struct Visitor {
    virtual Result<void> begin(const TarEntry& entry) = 0;
    virtual Result<void> write(std::string_view content) = 0;
    virtual Result<void> end() = 0;

   protected:
    ~Visitor() = default;
  };

  Result<void> feed(std::string_view bytes, Visitor& visitor);
  bool is_complete() const { return is_complete_; }  // the mark of the end has arrived

 private:
  Result<void> take_head(Visitor& visitor);
  Result<void> take_extension();
  Result<void> end_content(Visitor& visitor);

  std::string held_;    // an incomplete head or extension
  char extension_ = 0;  // the type of the extension that is arriving
  std::uint64_t content_left_ = 0, padding_left_ = 0;
  // What extensions have said about the next entry.
  std::optional<std::string> name_, link_;
  std::optional<std::uint64_t> size_;
  bool is_complete_ = false;
};

// The parts of `name` below `root`, which is one name or ".". Nothing: the name is absolute, has "..", or is
// not below the root.
std::optional<std::vector<std::string>> parts_below(std::string_view root, std::string_view name);

}  // namespace coxswain::cli::streams
