// DNS messages (RFC 1035) as far as coxswain-dns needs them. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coxswain::dns {

enum Type : std::uint16_t {
  kA = 1,
  kCname = 5,
  kSoa = 6,
  kPtr = 12,
  kTxt = 16,
  kAaaa = 28,
  kSrv = 33,
  kAny = 255
};
enum Code : std::uint8_t { kNoError = 0, kFormatError = 1, kServerFailure = 2, kNoSuchName = 3 };

struct Question {
  std::string name;  // in lower case, without a dot at the end
  std::uint16_t type = kA;
};

struct Query {
  std::uint16_t id = 0;
  Question question;
  std::size_t question_end = 0;               // the offset after the question
  std::size_t most_bytes = 512;               // the size limit for a UDP answer
  std::optional<std::uint16_t> edns_flags{};  // nullopt: the client does not use EDNS
};

struct Record {
  std::string name;
  std::uint16_t type = kA;
  std::string data;
};

// Returns nullopt unless the message is a query with one question.
std::optional<Query> parse_query(std::string_view message);

// The answer to `query`, which was parsed from `message`. An answer longer than `most_bytes` keeps the
// records that fit, and tells the client to retry over TCP.
std::string make_answer(std::string_view message, const Query& query, Code code,
                        const std::vector<Record>& records, std::size_t most_bytes);
// Like make_answer(), for `aliases` that resolve to the external name `target`. Adds the addresses from the
// upstream resolver's answer, and passes on its failure or truncation.
std::string make_alias_answer(std::string_view message, const Query& query, std::vector<Record> aliases,
                              const std::string& target, std::string_view other_answer,
                              std::size_t most_bytes);
// The query for an upstream resolver. It keeps the client's spelling, size limit and DNSSEC flags, but none
// of its EDNS options.
std::string forwarded_query(std::string_view message, const Query& query, std::uint16_t id);
std::string make_query(std::uint16_t id, const Question& question);

// Returns the records of this type in an upstream resolver's answer, or nullopt if the message is malformed.
std::optional<std::vector<Record>> parse_answer(std::string_view message, std::uint16_t type);

// These functions encode record data.
std::string name_data(std::string_view name);
std::string address_data(std::uint32_t ipv4);
std::string srv_data(std::uint16_t port, std::string_view target);

}  // namespace coxswain::dns
