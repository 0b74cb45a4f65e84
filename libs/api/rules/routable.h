// Decides whether traffic may be sent to an address that an object names. Pure.
#pragma once

#include "libs/common/base/ipv4.h"

namespace coxswain::api {

inline bool is_loopback(Ipv4Address a) { return a >> 24 == 127; }

// Addresses that cannot be a destination, or that mean a different machine on each node.
inline bool is_special(Ipv4Address a) {
  return a >> 24 == 0 || is_loopback(a) || a >> 16 == 0xa9fe /* 169.254: link-local */ || a >> 28 >= 0xe;
}

}  // namespace coxswain::api
