#include "libs/registry/write/definition.h"

#include <algorithm>
#include <utility>

#include "libs/common/base/text_map.h"
#include "libs/registry/custom/conversion_review.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/request/conversion.h"
#include "libs/registry/request/deadline.h"
#include "libs/registry/request/definition.h"

namespace coxswain::registry {
namespace {

constexpr char kQuestionPrefix[] = "conversion for ";

// A write may need a dozen conversions, and keeps all of them until it ends. They fit into its user's memory
// budget only as text, so each attempt parses them again.
Question question_for(Attempt& attempt, std::string key, std::string uid, std::string review) {
  std::shared_ptr<void>& hold = attempt.remembered.holds[key];
  return {std::move(key), [&call = attempt.call, &hold, uid = std::move(uid),
                           review = std::move(review)](Question::Answer answer) {
            call.on_worker = true;  // the answer may be large even for a small request
            send_conversion_review(call, review, KeptOfReview::kText, hold,
                                   [uid, answer](Result<json::Value> result) {
                                     json::Value out = json::Value::object({{"uid", uid}});
                                     if (result.ok()) {
                                       out.set("review", std::move(*result));
                                     } else {
                                       out.set("code", static_cast<int>(result.error().code));
                                       out.set("failure", result.error().message);
                                     }
                                     answer(std::move(out));
                                   });
          }};
}

// A new call discards the earlier answers for the same `purpose`, except those whose keys continue with
// `kept`.
api::ApiResult<json::Value> convert(Attempt& attempt, const CustomKind& to, json::Value object,
                                    const std::string& purpose = "storage", const std::string& kept = {}) {
  const std::string prefix = kQuestionPrefix + purpose + " " + to.api_version + " ";
  std::string key = prefix + kept + std::to_string(hash_text(json::write(object)));
  json::Array objects;
  objects.push_back(std::move(object));
  const auto known = attempt.remembered.answers.find(key);
  if (known == attempt.remembered.answers.end()) {
    // Validating policies and validating webhooks can need the same conversion in one attempt.
    if (std::ranges::any_of(attempt.questions, [&](const Question& asked) { return asked.key == key; }))
      return waiting_for_conversion();
    // After a conflict, the conversions of the object's previous version must no longer count against the
    // user's memory budget.
    const auto is_outdated = [&](const auto& entry) {
      return entry.first.starts_with(prefix) && (kept.empty() || !entry.first.starts_with(prefix + kept));
    };
    std::erase_if(attempt.remembered.answers, is_outdated);
    std::erase_if(attempt.remembered.holds, is_outdated);
    const std::string uid = make_uuid(attempt.call.core.random);
    attempt.questions.push_back(
        question_for(attempt, std::move(key), uid, conversion_review(to, uid, objects)));
    return waiting_for_conversion();
  }
  const json::Value& answer = known->second;
  Result<json::Value> review =
      make_error(static_cast<ErrorCode>(answer.get_int("code")), answer.get_string("failure"));
  if (const json::Value* given = answer.find("review"))
    review = json::parse(given->as_string(), {.max_values = given->as_string().size()});
  // The client chooses the deadline, so this must not count as a failure that a policy ignores.
  if (!review.ok() && time_left_ms(attempt.call).value_or(1) <= 0) return deadline_exceeded();
  COX_ASSIGN_OR_RETURN(json::Array converted,
                       converted_objects(to, answer.get_string("uid"), objects, std::move(review)));
  return std::move(converted.front());
}

std::string revision_key(const Attempt& attempt) {
  return std::to_string(attempt.current == nullptr ? 0 : attempt.current->mod_revision) + " ";
}

}  // namespace

api::ApiResult<void> hold_definition(Attempt& attempt) {
  const CustomKind* kind = custom_kind(attempt.resource());
  if (kind == nullptr) return {};
  if (!has_current_definition(attempt.call))
    return api::service_unavailable("the CustomResourceDefinition has changed", 1);
  const DefinitionState state = attempt.call.catalogue->definition(kind->definition.name);
  if (state.terminating && attempt.operation.action == Action::kCreate) {
    return api::forbidden(attempt.call.group_resource(),
                          attempt.operation.object.get_string_path({"metadata", "name"}),
                          "create not allowed while custom resource definition is terminating");
  }
  attempt.txn.compares.push_back({std::string(kDefinitionPrefix) + kind->definition.name, state.revision});
  return {};
}

api::ApiResult<json::Value> convert_from_storage(Attempt& attempt, json::Value stored) {
  const CustomKind* kind = custom_kind(attempt.resource());
  if (kind == nullptr || kind->definition.webhook.is_null() ||
      stored.get_string("apiVersion") == kind->api_version)
    return served_with_defaults(attempt.resource(), attempt.strategy(), std::move(stored));
  return convert(attempt, *kind, as_written(*kind, std::move(stored)));
}

api::ApiResult<void> convert_to_storage(Attempt& attempt) {
  const CustomKind* kind = custom_kind(attempt.resource());
  if (kind == nullptr || kind->definition.webhook.is_null()) return {};
  const CustomKind& storage = kind->definition.storage_version();
  // A removed object needs no conversion here. Only watches get its final state, and each watch converts it
  // to its own version.
  if (kind == &storage || attempt.removes) return {};
  COX_ASSIGN_OR_RETURN(attempt.converted, convert(attempt, storage, attempt.operation.object));
  if (!attempt.operation.dry_run) return {};
  // A real write answers with the stored object, so a dry run must also show what the storage version loses.
  json::Value stored = as_written(*kind, kind->stored_form(attempt.converted));
  COX_ASSIGN_OR_RETURN(attempt.operation.object, convert(attempt, *kind, std::move(stored), "dry run"));
  return {};
}

// Each attempt repeats all mutations, so it needs all conversions that belong to the stored revision.
api::ApiResult<json::Value> convert_for_admission(Attempt& attempt, const CatalogueEntry& to,
                                                  json::Value object) {
  return convert(attempt, *custom_kind(*to.resource), std::move(object), "admission", revision_key(attempt));
}

api::ApiResult<json::Value> convert_for_manager(Attempt& attempt, const CustomKind& to, json::Value object) {
  return convert(attempt, to, std::move(object), "managers", revision_key(attempt));
}

api::Status waiting_for_conversion() {
  return api::service_unavailable("the conversion webhook has not answered yet", 1);
}

bool is_waiting_for_conversion(const Attempt& attempt) {
  return std::ranges::any_of(attempt.questions,
                             [](const Question& asked) { return asked.key.starts_with(kQuestionPrefix); });
}

}  // namespace coxswain::registry
