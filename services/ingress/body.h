// Passes the body of one message on as it arrives. Chunks are decoded and encoded again, without extensions
// and trailers. Pure.
#pragma once

#include <string>

#include "libs/http/chunked_body.h"
#include "services/ingress/head.h"

namespace coxswain::ingress {

class Body {
 public:
  Body() = default;
  Body(const Framing& framing, bool write_chunks);

  // Moves the body's bytes from `in` to `out`. Returns false if the body is malformed.
  bool pass(std::string& in, std::string& out);
  // Call this when the sender has closed its connection cleanly, and all its bytes have been forwarded.
  void end(std::string& out);
  bool done() const { return done_; }

 private:
  void write(std::string_view data, std::string& out) const;
  void finish(std::string& out);

  Framing framing_;  // `length` counts the remaining bytes
  http::ChunkedBody chunks_;
  bool write_chunks_ = false;
  bool done_ = true;
};

}  // namespace coxswain::ingress
