#include "libs/registry/validation/stored_mistakes.h"

#include <catch2/catch.hpp>

namespace coxswain::registry {
namespace {

TEST_CASE("an update keeps only the causes that the stored object does not have") {
  const api::StatusCause known{"FieldValueInvalid", "Invalid value: 1", "spec.a"};
  const api::StatusCause other_value{"FieldValueInvalid", "Invalid value: 2", "spec.a"};
  const api::StatusCause other_field{"FieldValueInvalid", "Invalid value: 1", "spec.b"};
  CHECK(without_stored_mistakes({known}, {known}).empty());
  CHECK(without_stored_mistakes({known}, {}).total() == 1);
  CHECK(without_stored_mistakes({other_value, known, other_field}, {known}).total() == 2);

  api::StatusCauses with_unseen{known};
  with_unseen.count_one();
  CHECK(without_stored_mistakes(with_unseen, {known}).total() == 2);
}

}  // namespace
}  // namespace coxswain::registry
