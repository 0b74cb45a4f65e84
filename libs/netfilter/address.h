// Short names for IPv4 addresses and ranges in packet rules.
#pragma once

#include "libs/common/base/ipv4.h"

namespace coxswain::netfilter {

using Address = Ipv4Address;
using Range = Ipv4Range;

}  // namespace coxswain::netfilter
