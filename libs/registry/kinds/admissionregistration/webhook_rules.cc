#include "libs/registry/kinds/admissionregistration/webhook_rules.h"

#include <algorithm>
#include <initializer_list>
#include <string>
#include <utility>
#include <vector>

#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/kinds/admissionregistration/match_rules.h"
#include "libs/registry/kinds/admissionregistration/policy_rules.h"
#include "libs/registry/validation/webhook_client.h"

namespace coxswain::registry {
namespace {

void set_if_missing(json::Value& webhook, std::string_view member, json::Value value) {
  if (json::Value& place = webhook[member]; place.is_null()) place = std::move(value);
}

void validate_name(const std::string& name, const std::string& path, FieldErrors& errors) {
  if (name.empty()) return errors.required(path);
  if (const api::NameErrors wrong = api::check_dns1123_subdomain(name); !wrong.empty())
    return errors.invalid(path, name, join(wrong, ","));
  if (std::count(name.begin(), name.end(), '.') < 2)
    errors.invalid(path, name, "should be a domain with at least three segments separated by dots");
}

void validate_choice(const json::Value& webhook, const std::string& member, const std::string& path,
                     std::initializer_list<std::string_view> supported, FieldErrors& errors) {
  const json::Value* value = webhook.find(member);
  if (value == nullptr || !value->is_string()) return;
  if (!std::ranges::contains(supported, value->as_string()))
    errors.not_supported(path + "." + member, *value, supported);
}

void validate_review_versions(const json::Value& webhook, const std::string& path, FieldErrors& errors) {
  const std::vector<std::string> versions = json::strings_in(list_at(webhook, "admissionReviewVersions"));
  if (versions.empty()) return errors.required(path, "must specify one of v1, v1beta1");
  TextViewSet seen;
  for (std::size_t i = 0; i < versions.size(); ++i) {
    if (seen.insert(versions[i]).second)
      errors.invalid_each(indexed(path, i), versions[i], api::check_dns1035_label(versions[i]));
    else
      errors.invalid(indexed(path, i), versions[i], "duplicate version");
  }
  if (!seen.contains("v1") && !seen.contains("v1beta1"))
    errors.invalid(path, *webhook.find("admissionReviewVersions"),
                   "must include at least one of v1, v1beta1");
}

std::string conditions_text(const json::Value& webhook) {
  std::string text;
  for (const json::Value& condition : list_at(webhook, "matchConditions"))
    text += json::write(condition.get_string("name")) + json::write(condition.get_string("expression"));
  return text;
}

// Stored conditions stay valid, so that stricter checks of CEL cannot prevent the renewal of a caBundle.
void validate_webhook(const json::Value& webhook, const TextSet& stored_conditions, const std::string& path,
                      FieldErrors& errors) {
  validate_name(webhook.get_string("name"), path + ".name", errors);
  const json::Array& rules = list_at(webhook, "rules");
  for (std::size_t i = 0; i < rules.size(); ++i)
    validate_match_rule(rules[i], indexed(path + ".rules", i), errors);
  validate_choice(webhook, "failurePolicy", path, {"Fail", "Ignore"}, errors);
  validate_choice(webhook, "matchPolicy", path, {"Equivalent", "Exact"}, errors);
  // Only sideEffects values that are safe for a dry run are allowed, so every webhook can be called for one.
  if (webhook.find("sideEffects") == nullptr)
    errors.required(path + ".sideEffects", "must specify one of None, NoneOnDryRun");
  else
    validate_choice(webhook, "sideEffects", path, {"None", "NoneOnDryRun"}, errors);
  if (const std::int64_t seconds = webhook.get_int("timeoutSeconds"); seconds < 1 || seconds > 30)
    errors.invalid(path + ".timeoutSeconds", seconds, "the timeout value must be between 1 and 30 seconds");
  for (const char* member : {"namespaceSelector", "objectSelector"}) {
    if (const json::Value* selector = object_at(webhook, member))
      validate_label_selector(*selector, path + "." + member, errors);
  }
  validate_choice(webhook, "reinvocationPolicy", path, {"IfNeeded", "Never"}, errors);
  static const json::Value none;
  const json::Value* client = object_at(webhook, "clientConfig");
  validate_webhook_client(client == nullptr ? none : *client, path + ".clientConfig", errors);
  if (!list_at(webhook, "matchConditions").empty() && !stored_conditions.contains(conditions_text(webhook)))
    validate_match_conditions(webhook, compile_new_policy(webhook), path + ".matchConditions", errors);
  validate_review_versions(webhook, path + ".admissionReviewVersions", errors);
}

void validate_each_webhook(const json::Value& configuration, const TextSet& stored_conditions,
                           FieldErrors& errors) {
  const json::Array& webhooks = list_at(configuration, "webhooks");
  TextSet names;
  for (std::size_t i = 0; i < webhooks.size(); ++i) {
    const std::string path = indexed("webhooks", i);
    validate_webhook(webhooks[i], stored_conditions, path, errors);
    const std::string name = webhooks[i].get_string("name");
    if (!name.empty() && !names.insert(name).second) errors.duplicate(path + ".name", name);
  }
}

}  // namespace

void default_webhooks(json::Value& configuration, bool is_mutating) {
  json::Value* webhooks = configuration.find("webhooks");
  if (webhooks == nullptr || !webhooks->is_array()) return;
  for (json::Value& webhook : webhooks->as_array()) {
    if (!webhook.is_object()) continue;
    set_if_missing(webhook, "failurePolicy", "Fail");
    set_if_missing(webhook, "matchPolicy", "Equivalent");
    set_if_missing(webhook, "namespaceSelector", json::Value::object());
    set_if_missing(webhook, "objectSelector", json::Value::object());
    set_if_missing(webhook, "timeoutSeconds", 10);
    if (is_mutating) set_if_missing(webhook, "reinvocationPolicy", "Never");
    default_match_rules(webhook, "rules");
    if (json::Value* client = webhook.find("clientConfig")) default_webhook_client(*client);
  }
}

void validate_webhooks(const json::Value& configuration, FieldErrors& errors) {
  validate_each_webhook(configuration, {}, errors);
}

void validate_webhooks_update(const Context&, const json::Value& old, const json::Value& configuration,
                              Causes& out) {
  TextSet stored_conditions;
  for (const json::Value& webhook : list_at(old, "webhooks"))
    stored_conditions.insert(conditions_text(webhook));
  FieldErrors errors(out);
  validate_each_webhook(configuration, stored_conditions, errors);
}

json::Value webhooks_cell(const json::Value& configuration, std::string_view column, std::int64_t) {
  if (column != "Webhooks") return nullptr;
  return list_at(configuration, "webhooks").size();
}

}  // namespace coxswain::registry
