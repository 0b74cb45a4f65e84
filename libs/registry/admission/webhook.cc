#include "libs/registry/admission/webhook.h"

#include <algorithm>
#include <utility>

#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/members.h"
#include "libs/registry/admission/matching.h"
#include "libs/registry/audit/record.h"
#include "libs/registry/backends/webhook_caller.h"
#include "libs/registry/documents/incoming_object.h"
#include "libs/registry/policies/invocations.h"
#include "libs/registry/policies/policy_run.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostWarnings = 100;
constexpr std::size_t kMostWarningBytes = 4096;

// Returns the first AdmissionReview version that both the webhook and this server support. Validation ensures
// that there is one.
std::string review_version_of(const Webhook& webhook) {
  for (const json::Value& version : json::list_at(webhook.settings, "admissionReviewVersions")) {
    if (version == json::Value("v1") || version == json::Value("v1beta1")) return version.as_string();
  }
  return "v1";
}

api::Status denial_of(const Webhook& webhook, const json::Value* given) {
  api::Status status = given == nullptr ? api::Status(400, "", "") : api::Status::from_json(*given);
  const std::int64_t code = given == nullptr ? 0 : given->get_int("code");
  status.code = code >= 400 && code <= 599 ? static_cast<int>(code) : 400;
  if (status.causes.size() > api::StatusCauses::kMax) status.causes.resize(api::StatusCauses::kMax);
  const std::string why = status.message.empty() ? status.reason : status.message;
  status.message = "admission webhook " + json::write(webhook.name()) + " denied the request" +
                   (why.empty() ? " without explanation" : ": " + why);
  return status;
}

// `review` is null if the call has failed.
void annotate_call(AuditRecord& audit, const Webhook& webhook, const json::Value* review) {
  if (review == nullptr)
    return audit.annotate(webhook.name() + "/failure-policy", webhook.settings.get_string("failurePolicy"),
                          AuditRecord::Source::kWebhookCall);
  const json::Value* given = review->find_path({"response", "auditAnnotations"});
  if (given == nullptr || !given->is_object()) return;
  for (const auto& [key, value] : given->as_object()) {
    if (value.is_string())
      audit.annotate(webhook.name() + "/" + key, value.as_string(), AuditRecord::Source::kWebhook);
  }
}

Error invalid_answer(const std::string& why) {
  return make_error(ErrorCode::kInvalidArgument, "received invalid webhook response: " + why);
}

bool has_patch(const json::Value& response) {
  return !response.get_string("patch").empty() || !json::list_at(response, "patch").empty();
}

// Go reads bytes from base64 with line breaks, and from a list of numbers, which Rust's kube library sends.
std::optional<std::string> patch_text(const json::Value& response) {
  std::string text = response.get_string("patch");
  std::erase_if(text, [](char c) { return c == '\n' || c == '\r'; });
  if (!text.empty()) return base64_decode(text);
  for (const json::Value& byte : json::list_at(response, "patch")) {
    if (byte.type() != json::Type::kInt || byte.as_int() < 0 || byte.as_int() > 255) return std::nullopt;
    text += static_cast<char>(byte.as_int());
  }
  return text;
}

// Go cannot decode a response whose fields have other types. So the call has failed, and has not denied the
// request.
Result<void> check_types(const json::Value& response) {
  constexpr std::pair<const char*, json::Type> kFields[] = {{"allowed", json::Type::kBool},
                                                            {"status", json::Type::kObject},
                                                            {"warnings", json::Type::kArray},
                                                            {"auditAnnotations", json::Type::kObject}};
  for (const auto& [name, type] : kFields) {
    if (const json::Value* value = response.find(name);
        value != nullptr && !value->is_null() && value->type() != type)
      return invalid_answer(std::string("response.") + name + " must be of the type " +
                            json::to_string(type));
  }
  return {};
}

// Kubernetes drops a warning that has a control character.
bool is_shown_warning(const json::Value& warning) {
  const auto is_control = [](unsigned char c) { return c < 0x20 || c == 0x7f; };
  return warning.is_string() && !warning.as_string().empty() &&
         std::ranges::none_of(warning.as_string(), is_control);
}

// Checks the rules for responses that AdmissionReview v1 has in addition to those of v1beta1.
Result<void> check_v1(const Webhook& webhook, const std::string& uid, const json::Value& review,
                      const json::Value& response) {
  if (const std::string got = response.get_string("uid"); got != uid)
    return invalid_answer("expected response.uid=\"" + uid + "\", got " + json::write_start(got, 256));
  if (review.get_string("apiVersion") != "admission.k8s.io/v1" ||
      review.get_string("kind") != "AdmissionReview") {
    return invalid_answer("expected webhook response of admission.k8s.io/v1, Kind=AdmissionReview, got " +
                          std::string(utf8_start(review.get_string("apiVersion"), 256)) +
                          ", Kind=" + std::string(utf8_start(review.get_string("kind"), 256)));
  }
  const bool patches = has_patch(response);
  const std::string type = response.get_string("patchType");
  if (!webhook.is_mutating && (patches || !type.empty()))
    return invalid_answer("validating webhook may not return response." +
                          std::string(patches ? "patch" : "patchType"));
  if (patches && type.empty())
    return invalid_answer("webhook returned response.patch but not response.patchType");
  if (!patches && !type.empty())
    return invalid_answer("webhook returned response.patchType but not response.patch");
  if (patches && type != "JSONPatch")
    return invalid_answer("unsupported patch type " + json::write_start(type, 256));
  return {};
}

Result<json::Array> read_patch(const json::Value& response) {
  const auto undecodable = [](const std::string& why) {
    return make_error(ErrorCode::kInvalidArgument, "received undecodable patch in webhook response: " + why);
  };
  if (!has_patch(response)) return json::Array();
  const std::optional<std::string> text = patch_text(response);
  if (!text) return undecodable("it is not base64");
  Result<json::Value> patch = parse_json(*text);
  if (!patch.ok()) return undecodable(patch.error().message);
  if (patch->is_null()) return json::Array();  // Go encodes a nil slice as null
  if (!patch->is_array()) return undecodable("it is not a list");
  return std::move(patch->as_array());
}

// Appends `object` with its managedFields, which are already JSON text.
void write_with_managers(json::Value object, std::string_view managers, std::string& out) {
  json::Value* metadata = object.is_object() ? object.find("metadata") : nullptr;
  if (managers.empty() || metadata == nullptr || !metadata->is_object()) return json::write_to(object, out);
  metadata->erase("managedFields");
  out += '{';
  for (const auto& [name, value] : object.as_object()) {
    json::write_string(name, out);
    out += ':';
    json::write_to(value, out);
    if (&value == metadata) {
      out.pop_back();
      out.append(value.as_object().empty() ? "" : ",").append(R"("managedFields":)").append(managers) += '}';
    }
    out += ',';
  }
  out.back() = '}';
}

// The AdmissionRequest without its uid.
std::string request_text(const AdmissionRequest& request, const CatalogueEntry& version) {
  std::string text = json::write(describe_request(request, version));
  text.pop_back();
  text += R"(,"object":)";
  write_with_managers(object_as(request, version), request.managers, text);
  text += R"(,"oldObject":)";
  write_with_managers(old_object_as(request, version), request.old_managers, text);
  text += '}';
  return text;
}

// The uid is a hash of the webhook call, so it identifies the response when the plugin runs again. The hash
// has a secret key, so a client cannot craft two objects that share a response.
std::string review_uid(const AdmissionRequest& request, const std::string& key, const std::string& text) {
  const std::string question = std::string(request.id) + " " + key + " " +
                               (request.is_second_round ? "again " : "") + std::to_string(hash_text(text));
  return make_uuid(*seeded_random(hash_text(question)));
}

std::string name_of_version(const CatalogueEntry& version) {
  const api::schema::Resource& resource = *version.resource;
  return std::string(resource.group).append("/").append(resource.version).append("/").append(resource.plural);
}

}  // namespace

std::string Webhook::key() const {
  return (is_mutating ? "mutating/" : "validating/") + configuration.get_string_path({"metadata", "name"}) +
         "/" + name();
}

bool is_hidden_from_webhooks(const AdmissionRequest& request) {
  return request.entry->resource->group == kAdmissionGroup;
}

api::ApiResult<const CatalogueEntry*> match_webhook(AdmissionView& view, const Webhook& webhook,
                                                    const AdmissionRequest& request) {
  const json::Value& settings = webhook.settings;
  const CatalogueEntry* version =
      match_rules(json::list_at(settings, "rules"), settings.get_string("matchPolicy"), request);
  if (version == nullptr) return version;
  COX_ASSIGN_OR_RETURN(const bool is_selected, match_selectors(view, settings, request));
  if (!is_selected || json::list_at(settings, "matchConditions").empty())
    return is_selected ? version : nullptr;
  COX_RETURN_IF_ERROR(convert_objects(request, *version));
  const std::shared_ptr<const CompiledPolicy> conditions = remembered_policy(webhook.key(), settings);
  PolicyWork work(view);
  const Result<bool> matches = PolicyRun(work, request, *version, *conditions, nullptr).matches();
  if (matches.ok()) return *matches ? version : nullptr;
  // If the request will be retried on a worker thread, return the error even if failurePolicy is Ignore.
  if (settings.get_string("failurePolicy") == "Ignore" && !work.starts_again) return nullptr;
  return forbidden_request(request, matches.error().message);
}

std::optional<WebhookVerdict> consult_webhook(AdmissionView& view, const Webhook& webhook,
                                              const AdmissionRequest& request,
                                              const CatalogueEntry& version) {
  const std::string key = webhook.key();
  std::string text, own_uid;
  std::string& uid =
      request.known_uids == nullptr ? own_uid : (*request.known_uids)[key + " " + name_of_version(version)];
  if (uid.empty()) {
    text = request_text(request, version);
    uid = review_uid(request, key, text);
  }
  const std::string review_version = review_version_of(webhook);
  const AdmissionView::WebhookAnswer answer = view.ask_webhook(uid, [&] {
    if (text.empty()) text = request_text(request, version);
    const json::Value* client_config = webhook.settings.find("clientConfig");
    return WebhookCall{
        .client_config = client_config == nullptr ? json::Value() : *client_config,
        .body = R"({"kind":"AdmissionReview","apiVersion":"admission.k8s.io/)" + review_version +
                R"(","request":{"uid":")" + uid + "\"," + text.substr(1) + "}",
        .timeout_seconds =
            static_cast<int>(std::clamp<std::int64_t>(webhook.settings.get_int("timeoutSeconds", 10), 1, 30)),
        .name = key};
  });
  if (answer.review == nullptr && answer.failure.empty()) return std::nullopt;
  Result<WebhookVerdict> verdict =
      answer.review != nullptr
          ? read_verdict(webhook, review_version, uid, *answer.review)
          : make_error(ErrorCode::kUnavailable, "failed to call webhook: " + answer.failure);
  if (AuditRecord* audit = view.context.audit)
    annotate_call(*audit, webhook, verdict.ok() ? answer.review : nullptr);
  if (verdict.ok()) {
    if (std::vector<std::string>* warnings = view.context.warnings)
      warnings->insert(warnings->end(), verdict->warnings.begin(), verdict->warnings.end());
    return *std::move(verdict);
  }
  WebhookVerdict failed;
  if (webhook.settings.get_string("failurePolicy") != "Ignore") {
    failed.denial = api::internal_error("failed calling webhook " + json::write(webhook.name()) + ": " +
                                        verdict.error().message);
    // The error keeps the text of Kubernetes, because programs look for it.
    if (std::vector<std::string>* warnings = view.context.warnings) {
      warnings->push_back(
          "webhook " + json::write(webhook.name()) +
          " blocks this request until its server works. If that prevents the repair, an administrator can "
          "run `kubectl edit " +
          (webhook.is_mutating ? "mutating" : "validating") + "webhookconfiguration " +
          webhook.configuration.get_string_path({"metadata", "name"}) +
          "` and set failurePolicy to Ignore. Requests then pass unchecked, so undo it afterwards");
    }
  }
  return failed;
}

Result<WebhookVerdict> read_verdict(const Webhook& webhook, const std::string& review_version,
                                    const std::string& uid, const json::Value& review) {
  const json::Value* response = json::object_at(review, "response");
  if (response == nullptr) return invalid_answer("webhook response was absent");
  COX_RETURN_IF_ERROR(check_types(*response));
  if (review_version == "v1") COX_RETURN_IF_ERROR(check_v1(webhook, uid, review, *response));
  WebhookVerdict verdict;
  for (const json::Value& warning : json::list_at(*response, "warnings")) {
    if (verdict.warnings.size() == kMostWarnings) break;
    if (is_shown_warning(warning))
      verdict.warnings.emplace_back(utf8_start(warning.as_string(), kMostWarningBytes));
  }
  if (!response->get_bool("allowed")) {
    verdict.denial = denial_of(webhook, json::object_at(*response, "status"));
  } else if (webhook.is_mutating) {
    COX_ASSIGN_OR_RETURN(verdict.patch, read_patch(*response));
  }
  return verdict;
}

}  // namespace coxswain::registry
