// Regular expressions that clients write, in the syntax of Go. A search takes time in proportion to the size
// of the text times the size of the pattern, at worst. Only regex.cc includes RE2.
#pragma once

#include <cstddef>
#include <memory>
#include <string_view>

#include "libs/common/base/result.h"

namespace coxswain {

// Copies are cheap, and all functions are thread-safe.
class Regex {
 public:
  // The error uses Go's wording: "error parsing regexp: missing closing ): `(a`". A pattern whose size()
  // would exceed about 100,000 is refused.
  static Result<Regex> compile(std::string_view pattern);
  // For patterns from objects, which any user may write. Compiling can take quadratic time, so this refuses
  // more than 4 KiB or 3,000 repetitions.
  static Result<Regex> compile_small(std::string_view pattern);

  // Parses the pattern without compiling it. Callers must limit syntax_work(), whose unit is that of size().
  static bool has_valid_syntax(std::string_view pattern);
  static std::size_t syntax_work(std::string_view pattern);

  // Whether the pattern matches any part of the text.
  bool search(std::string_view text) const;
  // The first match that starts at `from` or later; its data() is null when there is none.
  std::string_view find(std::string_view text, std::size_t from = 0) const;
  // How many steps a search needs for each byte of the text, at worst. `a{1000}` is a short pattern with a
  // large size.
  std::size_t size() const;

 private:
  struct Compiled;
  std::shared_ptr<const Compiled> compiled_;
};

}  // namespace coxswain
