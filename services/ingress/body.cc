#include "services/ingress/body.h"

#include <algorithm>
#include <charconv>
#include <limits>

namespace coxswain::ingress {

Body::Body(const Framing& framing, bool write_chunks)
    : framing_(framing),
      write_chunks_(write_chunks),
      done_(framing.kind == Framing::Kind::kNone ||
            (framing.kind == Framing::Kind::kLength && framing.length == 0)) {}

void Body::write(std::string_view data, std::string& out) const {
  if (data.empty()) return;
  char size[16];
  if (write_chunks_)
    out.append(size, std::to_chars(size, size + sizeof size, data.size(), 16).ptr).append("\r\n");
  out += data;
  if (write_chunks_) out += "\r\n";
}

void Body::finish(std::string& out) {
  if (write_chunks_) out += "0\r\n\r\n";
  done_ = true;
}

bool Body::pass(std::string& in, std::string& out) {
  if (done_) return true;
  if (framing_.kind == Framing::Kind::kChunked) {
    using State = http::ChunkedBody::State;
    std::string_view rest = in;
    std::string data;
    const State state = chunks_.take(rest, {std::numeric_limits<std::size_t>::max(), kLongestHead}, data);
    if (state != State::kNeedMore && state != State::kDone) return false;
    in.erase(0, in.size() - rest.size());
    write(data, out);
    if (state == State::kDone) finish(out);
    return true;
  }
  const bool counted = framing_.kind == Framing::Kind::kLength;
  const std::size_t count = counted ? std::min<std::uint64_t>(framing_.length, in.size()) : in.size();
  write(std::string_view(in).substr(0, count), out);
  in.erase(0, count);
  if (counted && (framing_.length -= count) == 0) finish(out);
  return true;
}

void Body::end(std::string& out) {
  if (!done_ && framing_.kind == Framing::Kind::kUntilClose) finish(out);
}

}  // namespace coxswain::ingress
