#include "libs/store/peer/handshake.h"

#include <algorithm>
#include <array>
#include <cstdint>

#include "libs/common/base/strings.h"
#include "libs/common/base/wire.h"

namespace coxswain::store {
namespace {

constexpr std::string_view kMagic = "COXPEER";
constexpr std::size_t kMostText = 1000;

void put_big32(std::string* out, std::uint32_t value) {
  for (int shift = 24; shift >= 0; shift -= 8) out->push_back(static_cast<char>(value >> shift));
}

std::uint32_t get_big32(std::string_view bytes) {
  std::uint32_t value = 0;
  for (std::size_t i = 0; i < 4; ++i) value = value << 8 | static_cast<unsigned char>(bytes[i]);
  return value;
}

void put_start(std::string* out, const Start& start) {
  put_varint(out, start.number);
  put_varint(out, start.process);
}

Start read_start(WireReader* reader) {
  const std::uint64_t number = reader->varint();
  return {number, reader->varint()};
}

void put_before(std::string* out, const std::vector<std::uint64_t>& before) {
  put_varint(out, before.size());
  for (const std::uint64_t process : before) put_varint(out, process);
}

std::vector<std::uint64_t> read_before(WireReader* reader) {
  std::vector<std::uint64_t> before;
  const std::uint64_t count = reader->varint();
  for (std::uint64_t i = 0; i < count && reader->ok(); ++i) before.push_back(reader->varint());
  return before;
}

// The reasons of a refusal, in the order of their codes in the answer: 1, 2, ...
struct Refusal {
  ErrorCode code;
  std::uint8_t since;  // the first handshake version with this code; older ones get code 1
};
constexpr std::array<Refusal, 5> kRefusals = {{{ErrorCode::kPermissionDenied, kOldestPeerVersion},
                                               {kOtherDirectory, 3},
                                               {kOldCopy, 3},
                                               {kOtherHistory, kHistoryPeerVersion},
                                               {kRemovedMember, 7}}};

std::uint64_t number_of_refusal(ErrorCode code, std::uint8_t version) {
  for (std::size_t i = 0; i < kRefusals.size(); ++i)
    if (kRefusals[i].code == code && version >= kRefusals[i].since) return i + 1;
  return 1;
}

}  // namespace

std::string frame(std::string_view payload) {
  std::string out;
  out.reserve(kFrameHead + payload.size());
  put_big32(&out, static_cast<std::uint32_t>(payload.size()));
  put_big32(&out, crc32c(payload));
  out.append(payload);
  return out;
}

Result<std::size_t> frame_length(std::string_view head, std::size_t most) {
  if (head.size() < kFrameHead)
    return make_error(ErrorCode::kCorruption, "the header of a frame is incomplete");
  const std::size_t length = get_big32(head);
  if (length > most)
    return make_error(ErrorCode::kCorruption, "a frame of " + std::to_string(length) + " bytes, where " +
                                                  std::to_string(most) + " are allowed");
  return length;
}

Result<void> check_frame(std::string_view head, std::string_view payload) {
  if (get_big32(head.substr(4)) == crc32c(payload)) return {};
  return make_error(ErrorCode::kCorruption, "a frame was damaged in transit");
}

std::string encode_hello(const Hello& hello) {
  std::string out(kMagic);
  out.push_back(static_cast<char>(hello.version));
  put_varint(&out, static_cast<std::uint64_t>(hello.purpose));
  put_bytes(&out, hello.cluster);
  put_varint(&out, hello.from);
  put_varint(&out, hello.data_id);
  put_varint(&out, hello.to);
  put_varint(&out, static_cast<std::uint64_t>(std::max<std::int64_t>(hello.unix_ms, 0)));
  if (hello.version > 2) put_start(&out, hello.start);
  if (hello.version > 3) put_varint(&out, hello.level);
  if (hello.version > 4) put_before(&out, hello.before);
  if (hello.version >= kHistoryPeerVersion) put_varint(&out, hello.history);
  if (hello.version >= kAddressPeerVersion) {
    put_bytes(&out, hello.host);
    put_varint(&out, hello.port);
  }
  if (hello.version >= kObjectsPeerVersion) put_varint(&out, hello.objects);
  return out;
}

bool is_hello(std::string_view bytes) { return bytes.substr(0, kMagic.size()) == kMagic; }

Result<Hello> decode_hello(std::string_view bytes, std::uint8_t newest) {
  if (bytes.size() <= kMagic.size() || bytes.substr(0, kMagic.size()) != kMagic)
    return make_error(ErrorCode::kCorruption, "the peer sent an invalid handshake");
  const auto version = static_cast<std::uint8_t>(bytes[kMagic.size()]);
  if (version < kOldestPeerVersion || version > newest) {
    return make_error(ErrorCode::kUnimplemented, "it speaks version " + std::to_string(version) +
                                                     ", this member speaks version " +
                                                     std::to_string(newest) + ": upgrade the older member");
  }
  WireReader reader(bytes.substr(kMagic.size() + 1));
  Hello hello;
  hello.version = version;
  const std::uint64_t purpose = reader.varint();
  if (purpose != static_cast<std::uint64_t>(Purpose::kMail) &&
      purpose != static_cast<std::uint64_t>(Purpose::kState))
    reader.fail();
  hello.purpose = static_cast<Purpose>(purpose);
  hello.cluster = std::string(reader.bytes());
  hello.from = reader.varint();
  hello.data_id = reader.varint();
  hello.to = reader.varint();
  const std::uint64_t unix_ms = reader.varint();
  if (unix_ms > static_cast<std::uint64_t>(INT64_MAX)) reader.fail();
  hello.unix_ms = static_cast<std::int64_t>(unix_ms);
  if (version > 2) hello.start = read_start(&reader);
  if (version > 3) hello.level = static_cast<Level>(reader.varint());
  if (version > 4) hello.before = read_before(&reader);
  if (version >= kHistoryPeerVersion) hello.history = reader.varint();
  if (version >= kAddressPeerVersion) {
    hello.host = std::string(reader.bytes());
    const std::uint64_t port = reader.varint();
    if (port > UINT16_MAX) reader.fail();
    hello.port = static_cast<std::uint16_t>(port);
  }
  if (version >= kObjectsPeerVersion) hello.objects = reader.varint();
  if (!reader.ok() || !reader.done() || hello.from == raft::kNoMember || hello.to == raft::kNoMember)
    return make_error(ErrorCode::kCorruption, "the peer sent an invalid handshake");
  return hello;
}

Result<void> check_clock(const Hello& hello, std::int64_t ours_unix_ms) {
  const bool ahead = hello.unix_ms > ours_unix_ms;
  const std::int64_t gap_ms = ahead ? hello.unix_ms - ours_unix_ms : ours_unix_ms - hello.unix_ms;
  if (gap_ms <= kMaxClockGapMs) return {};
  const std::int64_t minutes = gap_ms / 60'000;
  return make_error(ErrorCode::kPermissionDenied,
                    "the clock of member " + std::to_string(hello.from) + " is " +
                        std::to_string(minutes / 60) + " h " + std::to_string(minutes % 60) + " min " +
                        (ahead ? "ahead of" : "behind") + " that of member " + std::to_string(hello.to) +
                        ": synchronize both clocks, for example with NTP");
}

std::string encode_welcome(const Result<DataLife>& outcome, std::uint8_t version, std::uint8_t newest) {
  std::string out(1, static_cast<char>(newest));
  if (outcome.ok()) {
    put_varint(&out, 0);
    put_varint(&out, outcome->data_id);
    if (version > 2) put_start(&out, outcome->start);
    if (version > 3) put_varint(&out, outcome->level);
    if (version > 4) put_before(&out, outcome->before);
    if (version >= kHistoryPeerVersion) put_varint(&out, outcome->history);
    return out;
  }
  put_varint(&out, number_of_refusal(outcome.error().code, version));
  put_bytes(&out, std::string_view(outcome.error().message).substr(0, kMostText));
  return out;
}

std::uint8_t version_of_answer(std::string_view bytes) {
  return bytes.empty() ? std::uint8_t{0} : static_cast<std::uint8_t>(bytes.front());
}

Result<DataLife> decode_welcome(std::string_view bytes) {
  if (bytes.empty()) return make_error(ErrorCode::kCorruption, "no answer");
  WireReader reader(bytes.substr(1));
  const std::uint64_t refused = reader.varint();
  DataLife life;
  if (refused == 0) {
    life.data_id = reader.varint();
    if (!reader.done()) life.start = read_start(&reader);
    if (!reader.done()) life.level = static_cast<Level>(reader.varint());
    if (!reader.done()) life.before = read_before(&reader);
    if (!reader.done()) life.history = reader.varint();
  }
  const std::string text(refused == 0 ? std::string_view() : reader.bytes());
  if (!reader.ok() || !reader.done() || refused > kRefusals.size() || text.size() > kMostText)
    return make_error(ErrorCode::kCorruption, "the peer sent an invalid answer");
  if (refused == 0) return life;
  return make_error(kRefusals[refused - 1].code, text);
}

std::string encode_answer(const Result<std::uint64_t>& outcome) {
  std::string out(1, static_cast<char>(this_release().peer_version));  // not read by any release
  put_varint(&out, outcome.ok() ? 0 : 1);
  if (outcome.ok())
    put_varint(&out, *outcome);
  else
    put_bytes(&out, std::string_view(outcome.error().message).substr(0, kMostText));
  return out;
}

Result<std::uint64_t> decode_answer(std::string_view bytes) {
  if (bytes.empty()) return make_error(ErrorCode::kCorruption, "no answer");
  WireReader reader(bytes.substr(1));
  const std::uint64_t refused = reader.varint();
  const std::uint64_t data_id = refused == 0 ? reader.varint() : 0;
  const std::string text(refused == 0 ? std::string_view() : reader.bytes());
  if (!reader.ok() || !reader.done() || refused > 1 || text.size() > kMostText)
    return make_error(ErrorCode::kCorruption, "the peer sent an invalid answer");
  if (refused == 1) return make_error(ErrorCode::kPermissionDenied, text);
  return data_id;
}

std::string member_name(raft::MemberId id) { return "system:store-member:" + std::to_string(id); }

}  // namespace coxswain::store
