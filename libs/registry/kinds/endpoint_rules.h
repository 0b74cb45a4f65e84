// Rules that Endpoints and EndpointSlices have in common.
#pragma once

#include <cstddef>
#include <string>

#include "libs/registry/kinds/kind.h"

namespace coxswain::registry {

// Collects the first three strings, and counts the rest.
class FirstFew {
 public:
  static constexpr std::size_t kShown = 3;
  bool full() const { return count_ >= kShown; }
  void add(const std::string& item) {
    if (count_ < kShown) text_ += (count_ == 0 ? "" : ",") + item;
    ++count_;
  }
  void count(std::size_t more) { count_ += more; }
  std::string text(const char* none) const {
    if (count_ > kShown) return text_ + " + " + std::to_string(count_ - kShown) + " more...";
    return text_.empty() ? none : text_;
  }

 private:
  std::string text_;
  std::size_t count_ = 0;
};

// Whether Endpoints or an EndpointSlice may have loopback addresses. Only the api-servers' endpoints may,
// because on a single machine the api-servers can listen on loopback.
bool may_have_special_addresses(const json::Value& object);

}  // namespace coxswain::registry
