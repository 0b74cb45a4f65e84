#include "services/dns/connection.h"

#include <algorithm>
#include <cerrno>
#include <optional>
#include <string_view>
#include <utility>

#include "libs/common/base/clock.h"
#include "services/dns/sockets.h"

namespace coxswain::dns {
namespace {

constexpr std::size_t kMostBytes = 0xffff;
constexpr std::size_t kLengthBytes = 2;  // the length prefix of each message

enum class Progress { kWaits, kDone, kFailed };

Progress after_error() { return errno == EAGAIN || errno == EINTR ? Progress::kWaits : Progress::kFailed; }

std::size_t missing_bytes(const std::string& bytes) {
  if (bytes.size() < kLengthBytes) return kLengthBytes - bytes.size();
  return kLengthBytes + static_cast<std::uint8_t>(bytes[0]) * 256u + static_cast<std::uint8_t>(bytes[1]) -
         bytes.size();
}

// Never reads past the end of the current message.
Progress receive_message(int socket, std::string& bytes) {
  char buffer[4096];
  while (const std::size_t missing = missing_bytes(bytes)) {
    const ssize_t count = ::recv(socket, buffer, std::min(missing, sizeof buffer), 0);
    if (count <= 0) return count == 0 ? Progress::kFailed : after_error();
    bytes.append(buffer, static_cast<std::size_t>(count));
  }
  return Progress::kDone;
}

Progress send_rest(int socket, std::string& bytes) {
  const ssize_t count = ::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL);
  if (count < 0) return after_error();
  bytes.erase(0, static_cast<std::size_t>(count));
  return bytes.empty() ? Progress::kDone : Progress::kWaits;
}

std::string with_length(const std::string& message) {
  return std::string{static_cast<char>(message.size() >> 8), static_cast<char>(message.size() & 0xff)} +
         message;
}

}  // namespace

Connection::Connection(Descriptor client, const Names& names, const std::vector<sockaddr_in>& others,
                       std::size_t first_other, std::int64_t step_ms, std::int64_t now_ms)
    : client_(std::move(client)),
      names_(names),
      others_(others),
      first_other_(first_other),
      step_ms_(step_ms),
      until_ms_(now_ms + step_ms) {}

void Connection::begin(Step step, std::string bytes, std::int64_t now_ms) {
  step_ = step;
  bytes_ = std::move(bytes);
  until_ms_ = now_ms + step_ms_;
}

bool Connection::go_on(std::int64_t now_ms) {
  const Progress progress = writes() ? send_rest(socket(), bytes_) : receive_message(socket(), bytes_);
  if (progress != Progress::kDone) return progress == Progress::kWaits || give_up(now_ms);
  if (step_ == kReceive) return look_up(now_ms);
  if (step_ == kHear) {
    other_ = Descriptor();
    if (known_.is_ours)
      bytes_ = with_length(make_alias_answer(message_, query_, known_.records, known_.alias,
                                             bytes_.substr(kLengthBytes), kMostBytes));
    begin(kAnswer, std::exchange(bytes_, {}), now_ms);
  } else {
    begin(step_ == kAsk ? kHear : kReceive, {}, now_ms);
  }
  return true;
}

bool Connection::give_up(std::int64_t now_ms) {
  return (step_ == kAsk || step_ == kHear) && ask_next(now_ms);
}

bool Connection::look_up(std::int64_t now_ms) {
  const std::string_view message = std::string_view(bytes_).substr(kLengthBytes);
  const std::optional<Query> query = parse_query(message);
  if (!query) return false;
  const Names::Answer known = names_.resolve(query->question, system_random().next());
  if (!known.is_ours || !known.alias.empty()) {
    message_ = message;
    query_ = *query;
    known_ = known;
    next_other_ = 0;
    return ask_next(now_ms);
  }
  begin(kAnswer,
        with_length(
            make_answer(message, *query, known.exists ? kNoError : kNoSuchName, known.records, kMostBytes)),
        now_ms);
  return true;
}

bool Connection::ask_next(std::int64_t now_ms) {
  while (next_other_ < others_.size()) {
    const sockaddr_in& server = others_[(first_other_ + next_other_++) % others_.size()];
    other_ = Descriptor(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    // The connection ends with a reset. Otherwise each query would leave a port of the node in TIME_WAIT for
    // a minute.
    const linger at_once{.l_onoff = 1, .l_linger = 0};
    ::setsockopt(other_.get(), SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
    if (::connect(other_.get(), generic(server), sizeof server) != 0 && errno != EINPROGRESS) continue;
    begin(kAsk,
          with_length(known_.is_ours ? make_query(query_.id, {known_.alias, query_.question.type})
                                     : forwarded_query(message_, query_, query_.id)),
          now_ms);
    return true;
  }
  return false;
}

}  // namespace coxswain::dns
