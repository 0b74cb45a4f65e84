// Tests the validation of metadata. libs/registry/kinds/rules_test.cc tests the rules of each kind.
#include "libs/registry/validation/validation.h"

#include <catch2/catch.hpp>

using namespace coxswain;
using namespace coxswain::registry;

namespace {

struct Case {
  const char* merge;  // JSON with the members to replace in a valid object
  const char* field;
  const char* reason;
  const char* message;  // a substring of the expected message
};

template <typename Validate>
void expect(const Case& c, const Validate& validate) {
  api::StatusCauses causes;
  FieldErrors errors(causes);
  validate(*json::parse(c.merge), errors);
  INFO(c.merge);
  bool found = false;
  for (const api::StatusCause& cause : causes) {
    INFO(cause.field << " " << cause.reason << " " << cause.message);
    found =
        found || (cause.field == c.field && cause.reason == c.reason && cause.message.contains(c.message));
  }
  CHECK(found);
}

}  // namespace

TEST_CASE("good objects have no errors") {
  api::StatusCauses causes;
  FieldErrors errors(causes);
  validate_object_meta(
      *json::parse(
          R"({"name":"a","namespace":"b","labels":{"x/y":"z"},"ownerReferences":[{"apiVersion":"apps/v1","kind":"K","name":"n","uid":"u","controller":true}]})"),
      api::check_dns1123_subdomain, true, errors);
  for (const api::StatusCause& cause : causes) UNSCOPED_INFO(cause.field << ": " << cause.message);
  CHECK(causes.empty());
}

TEST_CASE("metadata errors") {
  const Case cases[] = {
      {R"({"namespace":"d"})", "metadata.name", "FieldValueRequired",
       "Required value: name or generateName is required"},
      {R"({"name":"A","namespace":"d"})", "metadata.name", "FieldValueInvalid",
       "Invalid value: \"A\": a lowercase RFC 1123 subdomain"},
      {R"({"name":"a"})", "metadata.namespace", "FieldValueRequired", "Required value"},
      {R"({"name":"a","namespace":"d","labels":{"-":"x"}})", "metadata.labels", "FieldValueInvalid",
       "name part must consist"},
      {R"({"name":"a","namespace":"d","labels":{"a":"-"}})", "metadata.labels", "FieldValueInvalid",
       "a valid label must be"},
      {R"({"name":"a","namespace":"d","annotations":{"a b":""}})", "metadata.annotations",
       "FieldValueInvalid", "name part"},
      {R"({"name":"a","namespace":"d","finalizers":["x y"]})", "metadata.finalizers", "FieldValueInvalid",
       "name part"},
      {R"({"name":"a","namespace":"d","ownerReferences":[{"apiVersion":"v1","kind":"K","name":"n"}]})",
       "metadata.ownerReferences.uid", "FieldValueInvalid", "must not be empty"},
  };
  for (const Case& c : cases) {
    expect(c, [](const json::Value& metadata, FieldErrors& errors) {
      validate_object_meta(metadata, api::check_dns1123_subdomain, true, errors);
    });
  }
  api::StatusCauses causes;
  FieldErrors errors(causes);
  const json::Value big = json::Value::object({{"a", std::string(kMaxAnnotationBytes, 'x')}});
  validate_annotations(&big, "metadata.annotations", errors);
  REQUIRE(causes.size() == 1);
  CHECK(causes[0].message == "Too long: may not be more than 262144 bytes");
}
