// Measures the cost of reading the answers of admission webhooks, conversion webhooks and the servers of
// APIServices.
#include <memory>
#include <string>
#include <vector>

#include "libs/api/openapi/extension_part.h"
#include "libs/api/patch/patch.h"
#include "libs/common/base/check.h"
#include "libs/common/base/strings.h"
#include "libs/registry/admission/webhook.h"
#include "libs/registry/custom/conversion_review.h"
#include "libs/registry/documents/incoming_object.h"
#include "tests/cost/requests.h"

namespace coxswain::cost {
namespace {

using MakeText = std::function<std::string(std::size_t bytes)>;

// Each element is a number between `before` and `after`.
MakeText repeated(const std::string& head, const std::string& before, const std::string& after,
                  const std::string& tail) {
  return [=](std::size_t bytes) {
    return fill(
        bytes, head, [&](std::size_t i) { return before + number(i) + after; }, tail);
  };
}

Row answer_row(std::string_view name, const MakeText& make, void (*read)(json::Value answer)) {
  return {name, [=](std::size_t bytes) {
            const std::string text = make(bytes);
            return Work{text.size(), [=] {
                          Result<json::Value> answer = registry::parse_json(text);
                          COX_CHECK(answer.ok());
                          read(*std::move(answer));
                        }};
          }};
}

MakeText with_patch(const MakeText& patch) {
  return [=](std::size_t bytes) {
    return R"({"response":{"allowed":true,"patch":")" + base64_encode(patch(bytes / 4 * 3)) + "\"}}";
  };
}

void read_admission(json::Value review) {
  const json::Value settings = json::Value::object();
  Result<registry::WebhookVerdict> verdict =
      registry::read_verdict({settings, settings, true}, "v1beta1", "", review);
  COX_CHECK(verdict.ok());
  const json::Value object =
      *json::parse(R"({"kind":"ConfigMap","apiVersion":"v1","metadata":{},"data":{}})");
  const auto patched = api::apply_json_patch(json::Value(std::move(verdict->patch)), object);
  if (!patched.ok()) return;  // the largest patch has too many operations
  registry::AdmissionRequest request;
  request.entry = registry::Catalogue::built_in()->find("", "configmaps");
  request.object = &object;
  COX_CHECK(
      registry::change_object(request, *request.entry, *patched, true, registry::FieldValidation::kIgnore)
          .ok());
}

void read_conversion(json::Value review) {
  constexpr const char* kText = R"({"metadata":{"name":"ws.a.b"},"status":{"acceptedNames":{"kind":"W"}},
    "spec":{"group":"a.b","names":{"plural":"ws"},
    "conversion":{"strategy":"Webhook","webhook":{"conversionReviewVersions":["v1beta1"]}},
    "versions":[{"name":"v2","storage":true,"schema":{"openAPIV3Schema":{"type":"object","properties":{"list":{
    "type":"array","items":{"type":"object","properties":{"size":{"type":"integer","default":1}}}}}}}}]}})";
  static const registry::Definition definition(store::make_entry("k", kText, 1, 1, 1), *json::parse(kText));
  const json::Array objects(review["response"]["convertedObjects"].as_array().size(),
                            *json::parse(R"({"metadata":{}})"));
  COX_CHECK(registry::converted_objects(definition.storage_version(), "", objects, std::move(review)).ok());
}

// The second merge renames all definitions.
void read_openapi(json::Value document) {
  document = api::openapi::extension_part(document, "a.b", "v1");
  COX_CHECK(!document["paths"].as_object().empty());
  json::Value merged = *json::parse(R"({"paths":{},"definitions":{}})");
  api::openapi::merge_extension_part(document, {}, merged);
  api::openapi::merge_extension_part(std::move(document), {}, merged);
}

std::string chain_of_definitions(std::size_t bytes) {
  const auto link = [](std::size_t i) { return R"({"$ref":"#/definitions/)" + number(i) + "\"}"; };
  return fill(
      bytes,
      R"({"paths":{"/apis/a.b/v1/":{"get":{"responses":{"200":{"schema":)" + link(0) +
          R"(}}}}},"definitions":{)",
      [&](std::size_t i) { return '"' + number(i) + R"(":{"additionalProperties":)" + link(i + 1) + "}"; },
      "}}");
}

std::string uses_of_a_large_parameter(std::size_t bytes) {
  return fill(
      bytes,
      R"({"parameters":{"p":{"name":"p","in":"query","description":")" + std::string(bytes / 2, 'x') +
          R"("}},"paths":{"/apis/a.b/v1/":{"parameters":[)",
      [](std::size_t) { return R"({"$ref":"#/parameters/p"})"; }, "]}}}");
}

}  // namespace

std::vector<Row> answer_rows() {
  const std::string converted = R"({"response":{"result":{"status":"Success"},"convertedObjects":[)";
  const std::string object = R"({"apiVersion":"a.b/v2","kind":"W","metadata":{)";
  const std::string managers = R"([{"op":"add","path":"/metadata/managedFields","value":[)";
  const std::string manager =
      R"({"operation":"Apply","apiVersion":"v1","fieldsType":"FieldsV1","fieldsV1":{)";
  return {
      answer_row("admission: warnings", repeated(R"({"response":{"warnings":[)", "\"", "\"", "]}}"),
                 read_admission),
      answer_row("admission: causes of a denial",
                 repeated(R"({"response":{"status":{"details":{"causes":[)", R"({"field":")", "\"}", "]}}}}"),
                 read_admission),
      answer_row("admission: operations of a patch",
                 with_patch(repeated("[", R"({"op":"add","value":"","path":"/data/)", "\"}", "]")),
                 read_admission),
      answer_row(
          "admission: one large operation",
          with_patch(repeated(R"([{"op":"add","path":"/data","value":{)", "\"", R"(":"value")", "}}]")),
          read_admission),
      answer_row("admission: managers",
                 with_patch(repeated(managers, manager + R"("f:data":{}},"manager":")", "\"}", "]}]")),
                 read_admission),
      answer_row("conversion: objects", repeated(converted, object + R"(},"a":")", "\"}", "]}}"),
                 read_conversion),
      answer_row("conversion: labels",
                 repeated(converted + object + R"("labels":{)", "\"", R"(":"")", "}}}]}}"), read_conversion),
      answer_row("conversion: unknown fields", repeated(converted + object + "},", "\"", R"(":"")", "}]}}"),
                 read_conversion),
      answer_row("conversion: defaults",
                 repeated(converted + object + R"(},"list":[)", R"({"a":")", "\"}", "]}]}}"),
                 read_conversion),
      answer_row("OpenAPI: a chain of definitions", chain_of_definitions, read_openapi),
      answer_row("OpenAPI: uses of a large parameter", uses_of_a_large_parameter, read_openapi),
  };
}

}  // namespace coxswain::cost
