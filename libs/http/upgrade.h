// Connections that leave HTTP after the answer 101, for example for SPDY: bytes in both directions, without
// any framing of this server. The client's side is in tunnel.h.
#pragma once

#include <functional>
#include <string_view>

#include "libs/http/server.h"

namespace coxswain::http {

// An exchange that can take over its connection for another protocol.
class Upgradable {
 public:
  // Receives the client's bytes, on the I/O thread. If it returns false, the server stops reading until
  // read_on().
  using OnBytes = std::function<bool(std::string_view)>;
  virtual void upgrade(Headers headers, OnBytes on_bytes) = 0;
  virtual void read_on() = 0;

 protected:
  ~Upgradable() = default;
};

// Answers 101, instead of begin(). write() and end() then work as for a stream. Returns false, without
// answering, if this exchange cannot be upgraded.
bool upgrade(Exchange& exchange, Headers headers, Upgradable::OnBytes on_bytes);
void read_on(Exchange& exchange);

}  // namespace coxswain::http
