#include "libs/registry/custom/conversion_review.h"

#include <algorithm>
#include <utility>

#include "libs/common/base/utf8.h"
#include "libs/registry/custom/pruning.h"
#include "libs/registry/validation/validation.h"

namespace coxswain::registry {
namespace {

std::string review_version(const Definition& definition) {
  for (const json::Value& version : json::list_at(definition.webhook, "conversionReviewVersions")) {
    if (version == json::Value("v1beta1")) return "apiextensions.k8s.io/v1beta1";
    if (version == json::Value("v1")) break;
  }
  return "apiextensions.k8s.io/v1";
}

// Why the review as a whole failed; empty if it succeeded.
std::string failure_of(const CustomKind& to, const std::string& uid, const json::Value& review) {
  const std::string version = review_version(to.definition);
  const bool strict = version.ends_with("/v1");
  if (strict &&
      (review.get_string("apiVersion") != version || review.get_string("kind") != "ConversionReview")) {
    return "expected webhook response of " + version + ", Kind=ConversionReview, got " +
           review.get_string("apiVersion") + ", Kind=" + review.get_string("kind");
  }
  const json::Value* response = json::object_at(review, "response");
  if (response == nullptr) return "no response provided";
  if (strict && response->get_string("uid") != uid)
    return "expected response.uid=\"" + uid + "\", got " + json::write(response->get_string("uid"));
  const std::string status = response->get_string_path({"result", "status"});
  if (status == "Success") return {};
  const std::string message = response->get_string_path({"result", "message"});
  return message.empty() ? "response.result.status was '" + status + "', not 'Success'" : message;
}

// Like the next two functions, this one returns an error message, or an empty string.
std::string check_type(const CustomKind& to, const json::Value& converted) {
  if (const std::string version = converted.get_string("apiVersion"); version != to.api_version)
    return "invalid groupVersion (expected " + to.api_version + ", received " + version + ")";
  if (const std::string kind = converted.get_string("kind"); kind != to.kind)
    return "invalid kind (expected " + std::string(to.kind) + ", received " + kind + ")";
  return {};
}

std::string check_identity(const json::Value& original, const json::Value& converted) {
  if (json::object_at(converted, "metadata") == nullptr) return "missing metadata in converted object";
  for (const std::string key : {"name", "namespace", "uid"}) {
    const std::string before = original.get_string_path({"metadata", key});
    const std::string now = converted.get_string_path({"metadata", key});
    if (now != before)
      return "must have the same " + (key == "uid" ? "UID" : key) + ": " + before + " != " + now;
  }
  return {};
}

// Gives `converted` the metadata of `original`.
std::string adopt(const CustomKind& to, const json::Value& original, json::Value& converted) {
  json::Value metadata = *original.find("metadata");
  for (const std::string key : {"labels", "annotations"}) {
    json::Value* given = converted.find_path({"metadata", key});
    if (given == nullptr || given->is_null()) {
      metadata.erase(key);
      continue;
    }
    const auto is_text = [](const json::Member& member) { return member.second.is_string(); };
    if (!given->is_object() || !std::all_of(given->as_object().begin(), given->as_object().end(), is_text))
      return "metadata." + key + " must be a map of strings in converted object";
    metadata.set(key, std::move(*given));
  }
  api::StatusCauses causes;
  FieldErrors errors(causes);
  // Mutating admission converts objects that are not validated yet. Their mistakes are not the webhook's.
  if (!(metadata == *original.find("metadata"))) {
    validate_labels(metadata.find("labels"), "metadata.labels", errors);
    validate_annotations(metadata.find("annotations"), "metadata.annotations", errors);
  }
  if (!causes.empty()) return causes.front().field + ": " + causes.front().message;
  converted.set("metadata", std::move(metadata));
  // An object gets only the defaults of the version in which it was written, so none are added here.
  custom::prune(to.schema(), converted);
  return {};
}

}  // namespace

std::string conversion_review(const CustomKind& to, const std::string& uid, const json::Array& objects) {
  std::string text = R"({"kind":"ConversionReview","apiVersion":")" + review_version(to.definition) +
                     R"(","request":{"uid":")" + uid + R"(","desiredAPIVersion":")" + to.api_version +
                     R"(","objects":[)";
  for (const json::Value& object : objects) {
    if (&object != &objects.front()) text += ',';
    json::write_to(object, text);
  }
  return text + "]}}";
}

api::ApiResult<json::Array> converted_objects(const CustomKind& to, const std::string& uid,
                                              const json::Array& objects, Result<json::Value> answer) {
  const auto error = [&](const std::string& text) {
    return api::Status(500, "InternalError",
                       "conversion webhook for " + objects.front().get_string("apiVersion") +
                           ", Kind=" + std::string(to.kind) + " " + std::string(utf8_start(text, 4096)));
  };
  if (!answer.ok() && answer.error().code == ErrorCode::kResourceExhausted)
    return api::too_many_requests(answer.error().message, 1);
  if (!answer.ok() && answer.error().code == ErrorCode::kCancelled)
    return api::service_unavailable(answer.error().message, 1);
  if (!answer.ok())
    return error("failed: " + answer.error().message +
                 ". Repair the server in spec.conversion.webhook of this kind's CustomResourceDefinition. "
                 "Until then, an object can be read in the version in which it is stored, and changed if "
                 "that version has `storage: true`");
  if (const std::string failure = failure_of(to, uid, *answer); !failure.empty())
    return error("failed: " + failure);
  json::Value* list = answer->find_path({"response", "convertedObjects"});
  json::Array converted = list != nullptr && list->is_array() ? std::move(list->as_array()) : json::Array();
  if (converted.size() != objects.size())
    return error("returned " + std::to_string(converted.size()) + " objects, expected " +
                 std::to_string(objects.size()));
  for (std::size_t i = 0; i < converted.size(); ++i) {
    // Kubernetes has different words for a single object and for a list.
    const auto invalid = [&](const char* single, const char* in_list, const std::string& wrong) {
      const std::string what = objects.size() == 1 ? single : in_list + (" at index " + std::to_string(i));
      return error("returned invalid " + what + ": " + wrong);
    };
    if (const std::string wrong = check_type(to, converted[i]); !wrong.empty())
      return invalid("object at index 0", "converted object", wrong);
    if (const std::string wrong = check_identity(objects[i], converted[i]); !wrong.empty())
      return invalid("object", "converted object", wrong);
    if (const std::string wrong = adopt(to, objects[i], converted[i]); !wrong.empty())
      return invalid("metadata", "metadata in object", wrong);
  }
  return converted;
}

}  // namespace coxswain::registry
