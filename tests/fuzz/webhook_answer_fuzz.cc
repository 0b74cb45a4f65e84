// Input: the answer of a webhook. It is read as an AdmissionReview and as a ConversionReview.
#include "libs/registry/admission/webhook.h"
#include "libs/registry/custom/conversion_review.h"
#include "libs/registry/documents/incoming_object.h"
#include "tests/fuzz/grow.h"

namespace {

constexpr const char* kDefinition = R"({"metadata":{"name":"ws.a.b"},"status":{"acceptedNames":{"kind":"W"}},
  "spec":{"group":"a.b","names":{"plural":"ws"},"conversion":{"webhook":{"conversionReviewVersions":["v1"]}},
  "versions":[{"name":"v2","storage":true,"schema":{"openAPIV3Schema":{"type":"object",
  "properties":{"size":{"type":"integer","default":1}}}}}]}})";
constexpr const char* kObject =
    R"({"kind":"W","apiVersion":"a.b/v1","metadata":{"name":"n","uid":"1","finalizers":["f"]}})";

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain;
  using namespace coxswain::registry;
  static const Definition definition(store::make_entry("k", kDefinition, 1, 1, 1), *json::parse(kDefinition));
  static const json::Value object = *json::parse(kObject), settings = json::Value::object();
  const Result<json::Value> answer = parse_json(grow({reinterpret_cast<const char*>(data), size}));
  if (!answer.ok()) return 0;

  for (const char* version : {"v1", "v1beta1"}) {
    for (const bool is_mutating : {false, true}) {
      const Result<WebhookVerdict> verdict =
          read_verdict({settings, settings, is_mutating}, version, "u", *answer);
      if (!verdict.ok()) continue;
      COX_CHECK(is_mutating || verdict->patch.empty());
      COX_CHECK(verdict->denial.has_value() != answer->find("response")->get_bool("allowed"));
      if (verdict->denial)
        COX_CHECK(verdict->denial->code >= 400 && json::parse(json::write(verdict->denial->to_json())).ok());
      (void)apply_patch(*definition.storage_version().type, PatchType::kJson, json::Value(verdict->patch),
                        object);
    }
  }

  auto converted = converted_objects(definition.storage_version(), "u", json::Array(1, object), answer);
  if (!converted.ok()) return 0;
  COX_CHECK(converted->size() == 1 && converted->front().get_string("apiVersion") == "a.b/v2");
  json::Value& metadata = converted->front()["metadata"];
  for (const char* changeable : {"labels", "annotations"}) metadata.erase(changeable);
  COX_CHECK(metadata == *object.find("metadata"));
  return 0;
}
