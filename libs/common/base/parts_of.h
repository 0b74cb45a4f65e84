// The parts of a text between its separators, for use in a `for` loop. Unlike split(), which takes 32 bytes
// for each part, this takes no memory. Use it for a client's text whose length is not limited.
#pragma once

#include <iterator>
#include <string_view>

namespace coxswain {

// Empty parts are included. The text must outlive this object, which is its own iterator.
class PartsOf {
 public:
  PartsOf(std::string_view text, char separator) : rest_(text), separator_(separator) {}

  PartsOf begin() const { return *this; }
  std::default_sentinel_t end() const { return {}; }
  bool operator==(std::default_sentinel_t) const { return is_done_; }
  std::string_view operator*() const { return rest_.substr(0, rest_.find(separator_)); }
  void operator++() {
    const std::size_t at = rest_.find(separator_);
    is_done_ = at == std::string_view::npos;
    if (!is_done_) rest_.remove_prefix(at + 1);
  }

 private:
  std::string_view rest_;
  char separator_;
  bool is_done_ = false;
};

}  // namespace coxswain
