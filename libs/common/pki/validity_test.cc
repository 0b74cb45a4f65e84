#include "libs/common/pki/validity.h"

#include <catch2/catch.hpp>

TEST_CASE("a certificate is due for renewal only near its end") {
  struct Row {
    std::int64_t lifetime_days, days_left;
    bool is_due;
  };
  constexpr std::int64_t kDayMs = 86'400'000, kNowMs = 20'000 * kDayMs;
  for (const Row& row : {Row{90, 29, false},
                         {90, 15, false},
                         {90, 14, true},
                         {3650, 15, false},
                         {6, 2, false},
                         {6, 1, true},
                         {90, -1, true},
                         {-5, -1, true}}) {
    const std::int64_t end_ms = kNowMs + row.days_left * kDayMs;
    INFO(row.days_left << " of " << row.lifetime_days << " days are left");
    CHECK(coxswain::pki::ends_soon({end_ms - row.lifetime_days * kDayMs, end_ms}, kNowMs) == row.is_due);
  }
}
