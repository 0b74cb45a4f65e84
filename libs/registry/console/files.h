// The files of web/, which embed.py compiles into the program.
#pragma once

#include <span>
#include <string_view>

namespace coxswain::registry {

struct ConsoleFile {
  std::string_view name;  // "views/list.js"
  std::string_view type;
  std::string_view etag;
  std::string_view gzipped;
};

std::span<const ConsoleFile> console_files();

}  // namespace coxswain::registry
