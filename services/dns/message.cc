#include "services/dns/message.h"

#include <algorithm>

#include "libs/common/base/strings.h"

namespace coxswain::dns {
namespace {

constexpr std::size_t kHeadBytes = 12;
constexpr std::size_t kMostNameBytes = 255;
constexpr int kMostJumps = kMostNameBytes / 2;  // at most one compression pointer per label
constexpr std::uint32_t kSeconds = 5;           // the TTL of answers, as in Kubernetes' cluster DNS
constexpr std::uint16_t kInternet = 1;
constexpr std::uint16_t kOptions = 41;
constexpr std::uint16_t kCutOff = 0x0200;
constexpr std::size_t kMostUdpBytes = 4096;

std::uint16_t number_at(std::string_view message, std::size_t at) {
  return static_cast<std::uint16_t>(static_cast<std::uint8_t>(message[at]) << 8 |
                                    static_cast<std::uint8_t>(message[at + 1]));
}

void append(std::string& out, std::uint16_t number) {
  out += static_cast<char>(number >> 8);
  out += static_cast<char>(number & 0xff);
}

// Moves `at` past the name. A name can end with a compression pointer. The pointer must lead to an offset
// before all offsets that were read, so that the loop ends.
std::optional<std::string> read_name(std::string_view message, std::size_t& at) {
  std::string name;
  std::size_t place = at, least = at;
  int jumps = 0;
  while (true) {
    if (place >= message.size()) return std::nullopt;
    const auto length = static_cast<std::uint8_t>(message[place]);
    if (length >= 0xc0) {
      if (place + 2 > message.size()) return std::nullopt;
      const std::size_t target = number_at(message, place) & 0x3fff;
      if (jumps == 0) at = place + 2;
      if (target < kHeadBytes || target >= least || ++jumps > kMostJumps) return std::nullopt;
      place = least = target;
      continue;
    }
    if (length > 63 || place + 1 + length > message.size()) return std::nullopt;
    if (length == 0) break;
    if (!name.empty()) name += '.';
    name += message.substr(place + 1, length);
    if (name.size() > kMostNameBytes) return std::nullopt;
    place += 1 + length;
  }
  if (jumps == 0) at = place + 1;
  return to_lower(name);
}

}  // namespace

std::optional<Query> parse_query(std::string_view message) {
  if (message.size() < kHeadBytes) return std::nullopt;
  const std::uint16_t flags = number_at(message, 2);
  if ((flags & 0xf800) != 0 || number_at(message, 4) != 1)
    return std::nullopt;  // the message is a response, or not a standard query
  Query out;
  out.id = number_at(message, 0);
  std::size_t at = kHeadBytes;
  std::optional<std::string> name = read_name(message, at);
  if (!name || at + 4 > message.size() || number_at(message, at + 2) != kInternet) return std::nullopt;
  out.question = {*std::move(name), number_at(message, at)};
  out.question_end = at + 4;
  // The client's UDP size limit is in a record with an empty name after the question (RFC 6891).
  if (number_at(message, 10) == 1 && message.size() >= out.question_end + 11 &&
      message[out.question_end] == '\0' && number_at(message, out.question_end + 1) == kOptions) {
    out.most_bytes = std::clamp<std::size_t>(number_at(message, out.question_end + 3), 512, kMostUdpBytes);
    out.edns_flags = number_at(message, out.question_end + 7);
  }
  return out;
}

std::string make_answer(std::string_view message, const Query& query, Code code,
                        const std::vector<Record>& records, std::size_t most_bytes) {
  constexpr std::uint16_t kAnswer = 0x8480;  // authoritative, recursion available
  std::string body(message.substr(kHeadBytes, query.question_end - kHeadBytes));
  constexpr std::uint16_t kPointerToQuestion = 0xc000 | kHeadBytes;
  std::uint16_t count = 0;
  for (const Record& record : records) {
    const std::size_t before = body.size();
    if (record.name == query.question.name)
      append(body, kPointerToQuestion);
    else
      body += name_data(record.name);
    append(body, record.type);
    append(body, kInternet);
    append(body, 0);
    append(body, kSeconds);
    append(body, static_cast<std::uint16_t>(record.data.size()));
    body += record.data;
    if (kHeadBytes + body.size() > most_bytes) {
      body.resize(before);
      break;
    }
    ++count;
  }
  const bool fits = count == records.size();
  std::string out;
  append(out, query.id);
  append(out, static_cast<std::uint16_t>(kAnswer | (number_at(message, 2) & 0x0100) | code |
                                         (fits ? 0 : kCutOff)));
  append(out, 1);
  append(out, count);
  append(out, 0);
  append(out, 0);
  return out + body;
}

std::string make_alias_answer(std::string_view message, const Query& query, std::vector<Record> aliases,
                              const std::string& target, std::string_view other_answer,
                              std::size_t most_bytes) {
  const int code = other_answer.size() < kHeadBytes ? kFormatError : other_answer[3] & 0xf;
  if (code != kNoError && code != kNoSuchName)
    return make_answer(message, query, kServerFailure, {}, most_bytes);
  for (Record& record : parse_answer(other_answer, query.question.type).value_or(std::vector<Record>()))
    if (record.type == kA || record.type == kAaaa)  // other types may have compressed names
      aliases.push_back({target, record.type, std::move(record.data)});
  std::string out = make_answer(message, query, kNoError, aliases, most_bytes);
  out[2] = static_cast<char>(out[2] | (other_answer[2] & kCutOff >> 8));
  return out;
}

std::string forwarded_query(std::string_view message, const Query& query, std::uint16_t id) {
  constexpr int kRecursion = 0x0100, kDnssecFlags = 0x0030, kDnssecOk = 0x8000;
  std::string out;
  append(out, id);
  for (const int number :
       {kRecursion | (number_at(message, 2) & kDnssecFlags), 1, 0, 0, query.edns_flags ? 1 : 0})
    append(out, static_cast<std::uint16_t>(number));
  out += message.substr(kHeadBytes, query.question_end - kHeadBytes);
  if (!query.edns_flags) return out;
  out += '\0';
  // Larger UDP answers are split into IP fragments, which makes them easier to forge.
  const int size = std::min(static_cast<int>(query.most_bytes), 1232);
  for (const int number : {int{kOptions}, size, 0, *query.edns_flags & kDnssecOk, 0})
    append(out, static_cast<std::uint16_t>(number));
  return out;
}

std::string make_query(std::uint16_t id, const Question& question) {
  std::string out;
  append(out, id);
  for (const std::uint16_t number : {0x0100, 1, 0, 0, 0}) append(out, number);  // recursion, one question
  out += name_data(question.name);
  append(out, question.type);
  append(out, kInternet);
  return out;
}

std::optional<std::vector<Record>> parse_answer(std::string_view message, std::uint16_t type) {
  if (message.size() < kHeadBytes) return std::nullopt;
  std::size_t at = kHeadBytes;
  for (int i = number_at(message, 4); i > 0; --i) {
    if (!read_name(message, at) || at + 4 > message.size()) return std::nullopt;
    at += 4;
  }
  std::vector<Record> out;
  for (int i = number_at(message, 6); i > 0; --i) {
    std::optional<std::string> name = read_name(message, at);
    if (!name || at + 10 > message.size()) return std::nullopt;
    const std::uint16_t found = number_at(message, at);
    const std::size_t size = number_at(message, at + 8);
    at += 10;
    if (at + size > message.size()) return std::nullopt;
    if (found == type) out.push_back({*std::move(name), found, std::string(message.substr(at, size))});
    at += size;
  }
  return out;
}

std::string name_data(std::string_view name) {
  std::string out;
  for (const std::string& label : split(name, '.')) {
    if (label.empty()) continue;
    out += static_cast<char>(std::min<std::size_t>(label.size(), 63));
    out += label.substr(0, 63);
  }
  return out + '\0';
}

std::string address_data(std::uint32_t ipv4) {
  std::string out;
  append(out, static_cast<std::uint16_t>(ipv4 >> 16));
  append(out, static_cast<std::uint16_t>(ipv4 & 0xffff));
  return out;
}

std::string srv_data(std::uint16_t port, std::string_view target) {
  std::string out;
  append(out, 0);    // priority
  append(out, 100);  // weight
  append(out, port);
  return out + name_data(target);
}

}  // namespace coxswain::dns
