// Fuzzes the messages that pods and upstream resolvers send to coxswain-dns.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "libs/common/base/check.h"
#include "services/dns/names.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain::dns;  // NOLINT
  static const Names names("cluster.local");
  const std::string_view message(reinterpret_cast<const char*>(data), size);
  if (const auto query = parse_query(message)) {
    const Names::Answer found = names.look_up(query->question);
    const std::string answer = make_answer(message, *query, kNoError, found.records, query->most_bytes);
    COX_CHECK(answer.size() <= query->most_bytes || found.records.empty());
    COX_CHECK(parse_answer(answer, kA).has_value());
    COX_CHECK(parse_query(forwarded_query(message, *query, 1)).has_value());
    (void)make_alias_answer(message, *query, {}, "a", message, 512);
  }
  (void)parse_answer(message, kA);
  return 0;
}
