#include "libs/common/base/token_bucket.h"

#include <catch2/catch.hpp>

TEST_CASE("a token bucket allows a burst, fills up to its capacity, and remembers a debt") {
  coxswain::TokenBucket bucket(100);
  CHECK(bucket.try_take(60, 1'000));
  CHECK_FALSE(bucket.try_take(41, 1'000));
  CHECK(bucket.try_take(40, 1'000));
  CHECK(bucket.debt_ms(1'000) == 0);
  CHECK_FALSE(bucket.is_full(1'099));
  CHECK(bucket.is_full(1'100));
  CHECK_FALSE(bucket.try_take(101, 5'000));
  bucket.take(130, 5'000);
  CHECK(bucket.debt_ms(5'010) == 20);
  CHECK(bucket.debt_ms(5'030) == 0);
}
