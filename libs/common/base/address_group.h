// Clients without a certificate are identified by their source address.
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace coxswain {

// Returns a key for all addresses that count as one client. IPv6 addresses are grouped by /64, because a
// client can use any address in its /64.
std::string address_group(const std::string& ip);

// Finds the address that holds the most slots. Of several such addresses, it is the one that got there first.
class BusiestAddress {
 public:
  // The text must outlive this object.
  void add(std::string_view address) {
    const int slots = ++slots_[address];
    if (slots <= most_) return;
    most_ = slots;
    busiest_ = address;
  }
  std::string_view get() const { return busiest_; }  // empty if nothing was added

 private:
  std::map<std::string_view, int> slots_;
  std::string_view busiest_;
  int most_ = 0;
};

}  // namespace coxswain
