#include "libs/registry/write/admission.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <utility>

#include "libs/api/meta/names.h"
#include "libs/registry/admission/plugin.h"
#include "libs/registry/catalogue/catalogue.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/request/authorization.h"
#include "libs/registry/request/deadline.h"
#include "libs/registry/request/payer.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/request/webhook_reviews.h"
#include "libs/registry/transaction/premises.h"
#include "libs/registry/write/defaults.h"
#include "libs/registry/write/shown_write.h"

namespace coxswain::registry {

#define COXSWAIN_LISTED(plugin) AdmissionPlugin plugin();
#include "lists/registry_admission.inc"
#undef COXSWAIN_LISTED

namespace {

constexpr std::size_t kMostListed = 1000;
constexpr std::size_t kMostListedMiB = 1;
// The limit for the objects of kAdmissionGroup, which only administrators write.
constexpr std::size_t kMostConfiguredMiB = 4;

// Converts the result of a webhook call to the form in Remembered::answers. A failure that is not the
// webhook's fault ends the request.
json::Value answer_of(Result<json::Value> result) {
  json::Value answer = json::Value::object();
  if (result.ok()) {
    answer.set("review", *std::move(result));
  } else if (const Error& error = result.error(); error.code == ErrorCode::kResourceExhausted) {
    answer.set("refusal", api::too_many_requests(error.message + "; try again", 1).to_json());
  } else if (error.code == ErrorCode::kCancelled) {
    answer.set("refusal", api::service_unavailable(error.message, 1).to_json());
  } else {
    answer.set("failure", error.message);
  }
  return answer;
}

// A plugin's view of other objects during one attempt. Repeated reads of an object return the same version.
class View : public AdmissionView {
 public:
  View(Attempt& attempt, const Context& context) : AdmissionView(context), attempt_(attempt) {}

  const json::Value* find(std::string_view group, std::string_view plural, std::string_view ns,
                          const std::string& name) override {
    auto& objects = attempt_.seen->objects;
    const std::tuple key(plural, group, ns, std::string_view(name));
    if (const auto seen = objects.find(key); seen != objects.end()) return seen->second.get();
    const CatalogueEntry* kind = attempt_.call.catalogue->find(group, plural);
    // Rejects invalid names, which could form the store key of another object.
    if (kind == nullptr || !failed_.ok() || !api::check_path_segment(name).empty()) return nullptr;
    if (!kind->resource->namespaced && !ns.empty()) return find(group, plural, "", name);
    ParsedObjects::Pointer object = read(object_key(*kind->resource, ns, name));
    return failed_.ok() ? objects.emplace(key, std::move(object)).first->second.get() : nullptr;
  }

  const ObjectList& list(std::string_view group, std::string_view plural, std::string_view ns) override {
    static const ObjectList none;
    auto& lists = attempt_.seen->lists;
    const std::tuple key(plural, group, ns, std::string_view());
    if (const auto seen = lists.find(key); seen != lists.end()) return seen->second;
    const CatalogueEntry* kind = attempt_.call.catalogue->find(group, plural);
    if (kind == nullptr || !failed_.ok()) return none;
    if (!kind->resource->namespaced && !ns.empty()) return list(group, plural, "");
    ObjectList objects;
    read_list(key_prefix(*kind->resource, ns),
              std::string(plural) + (ns.empty() ? "" : " in the namespace " + std::string(ns)),
              group == kAdmissionGroup ? kMostConfiguredMiB : kMostListedMiB, objects);
    return failed_.ok() ? lists.emplace(key, std::move(objects)).first->second : none;
  }

  std::size_t visit(std::string_view group, std::string_view plural, std::string_view ns, Most most,
                    const std::function<void(const json::Value&)>& look) override {
    const CatalogueEntry* kind = attempt_.call.catalogue->find(group, plural);
    if (kind == nullptr) return 0;
    const std::string prefix = key_prefix(*kind->resource, ns);
    const store::Store& store = attempt_.call.store();
    // Pods change all the time, and are visited only for warnings.
    if (premises_ != nullptr && plural != "pods") premises_->add_list(prefix, most.objects);
    const Result<store::RangeResult> range = store.range({.prefix = prefix, .limit = most.objects});
    if (!range.ok()) {
      failed_ = status_of_store_error(range.error());
      return 0;
    }
    std::size_t bytes = 0;
    for (const store::EntryPtr& entry : range->entries) {
      bytes += entry->value.size();
      if (bytes > most.bytes) break;
      if (const api::ApiResult<json::Value> object = decode_stored(*entry); object.ok()) look(*object);
    }
    return range->more ? static_cast<std::size_t>(store.count(prefix)) : range->entries.size();
  }

  const json::Value* find_holder(std::string_view group, std::string_view plural,
                                 const std::string& claim) override {
    if (premises_ != nullptr) premises_->add_object(claim_key(claim));
    const Result<store::EntryPtr> entry = attempt_.call.store().get(claim_key(claim));
    if (!entry.ok()) {
      if (entry.error().code != ErrorCode::kNotFound) failed_ = status_of_store_error(entry.error());
      return nullptr;
    }
    const KeyParts holder = split_key((*entry)->value);  // NAMESPACE/NAME
    return find(group, plural, holder.ns, std::string(holder.name));
  }

  std::int64_t count_claims(const std::string& prefix) override {
    return attempt_.call.store().count(claim_key(prefix));
  }

  bool user_may(const Access& access) override { return decide(attempt_.call.user, access).allowed; }
  std::vector<PolicyRule> rules_of_user(std::string_view ns) override {
    if (premises_ != nullptr) premises_->add_rules(attempt_.call.user, ns);
    return attempt_.call.core.roles.rules_of(attempt_.call.user, ns);
  }

  const json::Value* ask(Question question) override {
    const auto& answers = attempt_.remembered.answers;
    if (const auto known = answers.find(question.key); known != answers.end()) return &known->second;
    std::vector<Question>& asked = attempt_.questions;
    const auto same = [&](const Question& other) { return other.key == question.key; };
    if (std::none_of(asked.begin(), asked.end(), same)) asked.push_back(std::move(question));
    return nullptr;
  }

  WebhookAnswer ask_webhook(const std::string& key, const std::function<WebhookCall()>& make) override {
    const auto& answers = attempt_.remembered.answers;
    if (const auto known = answers.find(key); known != answers.end()) {
      const json::Value& answer = known->second;
      if (const json::Value* refusal = answer.find("refusal")) failed_ = api::Status::from_json(*refusal);
      // The client chooses the deadline, so this must not count as a failure that a webhook ignores.
      if (answer.find("failure") != nullptr && time_left_ms(attempt_.call).value_or(1) <= 0)
        failed_ = deadline_exceeded();
      return {answer.find("review"), answer.get_string("failure")};
    }
    Call& call = attempt_.call;
    const auto made = std::make_shared<WebhookCall>(make());
    const int configured =
        std::exchange(made->timeout_seconds, seconds_until_deadline(call, made->timeout_seconds));
    made->is_hurried = made->timeout_seconds < configured;
    made->hold = &attempt_.remembered.holds[key];
    ask({key, [&call, made](Question::Answer answer) {
           call.core.webhooks.call(
               payer_of_call(call), std::move(*made),
               [answer](Result<json::Value> result) { answer(answer_of(std::move(result))); });
         }});
    return {};
  }

  const Catalogue& catalogue() const override { return *attempt_.call.catalogue; }
  AccessDecision decide(const UserInfo& user, const Access& access) override {
    AccessDecision decision = decide_access(attempt_.call, user, access);
    if (has_open_review(attempt_.call))
      failed_ = api::service_unavailable("the authorization webhook has not answered yet", 1);
    return decision;
  }
  bool is_on_worker() const override { return attempt_.call.on_worker; }
  void continue_on_worker() override {
    // The key must be unique, because a plugin that adds no new Question counts as finished.
    ask({"worker " + std::to_string(attempt_.questions.size()),
         [&call = attempt_.call](Question::Answer answer) {
           call.on_worker = true;
           answer(nullptr);
         }});
  }

  // Returns the error of a failed read, which must not be mistaken for a missing object.
  const api::ApiResult<void>& failed() const { return failed_; }

 private:
  ParsedObjects::Pointer read(const std::string& key) {
    if (premises_ != nullptr) premises_->add_object(key);
    const Result<store::EntryPtr> entry = attempt_.call.store().get(key);
    if (entry.ok()) return parse(**entry);
    if (entry.error().code != ErrorCode::kNotFound) failed_ = status_of_store_error(entry.error());
    return nullptr;
  }

  void read_list(const std::string& prefix, const std::string& what, std::size_t most_mib,
                 ObjectList& objects) {
    if (premises_ != nullptr) premises_->add_list(prefix, kMostListed);
    const Result<store::RangeResult> range =
        attempt_.call.store().range({.prefix = prefix, .limit = kMostListed});
    if (!range.ok()) {
      failed_ = status_of_store_error(range.error());
      return;
    }
    std::size_t bytes = 0;
    for (const store::EntryPtr& entry : range->entries) bytes += entry->value.size();
    if (range->more || bytes > most_mib << 20) {
      failed_ = refused(attempt_, "there are more than 1,000 " + what + ", or more than " +
                                      std::to_string(most_mib) +
                                      " MiB of them, and this request has to read them: "
                                      "delete some of them first");
      return;
    }
    for (const store::EntryPtr& entry : range->entries) {
      if (ParsedObjects::Pointer object = parse(*entry)) objects.push_back(std::move(object));
    }
  }

  // Returns null if the entry cannot be parsed. The write then fails.
  ParsedObjects::Pointer parse(const store::Entry& entry) {
    api::ApiResult<ParsedObjects::Pointer> object = attempt_.call.parsed_objects().get(entry);
    if (object.ok()) return *std::move(object);
    failed_ = object.error();
    return nullptr;
  }

  Attempt& attempt_;
  Premises* const premises_ = attempt_.call.premises();  // null outside of transactions
  api::ApiResult<void> failed_;
};

api::ApiResult<void> mutate_by_own_rules(Attempt& attempt) {
  const Context context = attempt.call.context();
  View view(attempt, context);
  for (const AdmissionPlugin& plugin : attempt.call.core.admission) {
    if (plugin.mutate == nullptr) continue;
    const std::string why = plugin.mutate(view, attempt.operation);
    if (!view.failed().ok()) return view.failed();
    if (!attempt.questions.empty()) return {};
    if (!why.empty()) return refused(attempt, why);
  }
  return {};
}

api::ApiResult<void> mutate_by_configuration(Attempt& attempt) {
  static const std::string prefix = "/registry/" + std::string(kAdmissionGroup) + "/mutating";
  std::optional<bool>& is_configured = attempt.seen->has_mutating_objects;
  if (!is_configured) is_configured = attempt.call.store().count(prefix) > 0;
  if (!*is_configured) return {};
  ShownWrite shown(attempt, true);
  AdmissionRequest& request = shown.request();
  COX_RETURN_IF_ERROR(mutate_request(attempt, request));
  if (!attempt.questions.empty() || request.changes == 0) return {};
  // The built-in plugins run again, so that, for example, a container added by a webhook gets its token and
  // limits.
  COX_RETURN_IF_ERROR(shown.take_changes());
  COX_RETURN_IF_ERROR(mutate_by_own_rules(attempt));
  if (!attempt.questions.empty()) return {};
  shown.show_again();
  request.is_second_round = true;
  const int changes = request.changes;
  COX_RETURN_IF_ERROR(mutate_request(attempt, request));
  if (!attempt.questions.empty() || request.changes == changes) return {};
  return shown.take_changes();
}

}  // namespace

// For an object with generateName, the error shows that prefix, because the client does not know the
// generated name.
api::Status refused(const Attempt& attempt, const std::string& why) {
  std::string shown = attempt.operation.name;
  if (!attempt.remembered.name_suffix.empty())
    shown = attempt.operation.object.get_string_path({"metadata", "generateName"});
  return api::forbidden(attempt.call.group_resource(), shown.empty() ? "Unknown" : shown, why);
}

api::ApiResult<ObjectList> list_objects(Attempt& attempt, std::string_view group, std::string_view resource) {
  const Context context = attempt.call.context();
  View view(attempt, context);
  const ObjectList& objects = view.list(group, resource, attempt.operation.ns);
  if (!view.failed().ok()) return view.failed().error();
  return objects;
}

std::vector<AdmissionPlugin> admission_plugins(std::vector<AdmissionPlugin> more) {
#define COXSWAIN_LISTED(plugin) plugin(),
  std::vector<AdmissionPlugin> all = {
#include "lists/registry_admission.inc"
  };
#undef COXSWAIN_LISTED
  std::move(more.begin(), more.end(), std::back_inserter(all));
  std::stable_sort(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.order < b.order; });
  return all;
}

bool has_configured_admission(const Call& call, SeenObjects* seen) {
  static const std::string prefix = "/registry/" + std::string(kAdmissionGroup) + "/";
  // Internal requests skip webhooks: the server could not restart if its system objects needed a webhook that
  // runs in a pod.
  if (call.from_inside) return false;
  if (call.resource->group == kAdmissionGroup && !call.resource->plural.ends_with("webhookconfigurations"))
    return false;
  if (seen != nullptr && seen->has_admission_objects) return *seen->has_admission_objects;
  if (Premises* premises = call.premises())
    premises->add_list(prefix, 6 * kMostListed);  // the group has six kinds
  const bool has_objects = call.store().count(prefix) > 0;
  if (seen != nullptr) seen->has_admission_objects = has_objects;
  return has_objects;
}

api::ApiResult<void> mutate_request(Attempt& attempt, AdmissionRequest& request) {
  const Context context = attempt.call.context();
  View view(attempt, context);
  for (const AdmissionPlugin& plugin : attempt.call.core.admission) {
    if (plugin.mutate_request == nullptr) continue;
    const api::ApiResult<void> outcome = plugin.mutate_request(view, request);
    if (!view.failed().ok()) return view.failed();
    if (!attempt.questions.empty()) return {};
    COX_RETURN_IF_ERROR(outcome);
  }
  return {};
}

api::ApiResult<void> validate_request(Attempt& attempt, const AdmissionRequest& request) {
  const Context context = attempt.call.context();
  View view(attempt, context);
  for (const AdmissionPlugin& plugin : attempt.call.core.admission) {
    if (plugin.validate_request == nullptr) continue;
    const std::size_t questions = attempt.questions.size();
    const api::ApiResult<void> outcome = plugin.validate_request(view, request);
    if (!view.failed().ok()) return view.failed();
    if (attempt.questions.size() == questions) COX_RETURN_IF_ERROR(outcome);
  }
  return {};
}

api::ApiResult<void> mutate(Attempt& attempt) {
  COX_RETURN_IF_ERROR(mutate_by_own_rules(attempt));
  if (attempt.is_shown && attempt.questions.empty()) COX_RETURN_IF_ERROR(mutate_by_configuration(attempt));
  if (attempt.questions.empty()) prepare_after_mutation(attempt);
  return {};
}

api::ApiResult<void> run_validating_plugins(Attempt& attempt) {
  const Context context = attempt.call.context();
  View view(attempt, context);
  view.verb = attempt.call.info.verb;
  for (const AdmissionPlugin& plugin : attempt.call.core.admission) {
    if (plugin.validate == nullptr) continue;
    const std::size_t questions = attempt.questions.size();
    const std::string why = plugin.validate(view, attempt.operation);
    if (!view.failed().ok()) return view.failed();
    if (view.invalid.total() != 0) return invalid_object(attempt, std::move(view.invalid));
    if (why.empty() || attempt.questions.size() != questions) continue;
    api::Status status = refused(attempt, why);
    if (!view.cause.empty()) status.causes.push_back({.reason = std::string(view.cause)});
    return status;
  }
  return {};
}

api::ApiResult<void> validate_by_configuration(Attempt& attempt) {
  if (!attempt.is_shown) return {};
  ShownWrite shown(attempt, false);
  shown.request().known_uids = &attempt.review_uids;
  return validate_request(attempt, shown.request());
}

}  // namespace coxswain::registry
