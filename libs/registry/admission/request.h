// A request as webhooks and admission policies see it: the client's request, not the write that results from
// it. An eviction is the creation of an Eviction here, and `kubectl exec` is a CONNECT. Pure.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "libs/registry/catalogue/catalogue.h"
#include "libs/registry/documents/incoming_object.h"

namespace coxswain::registry {

struct AdmissionRequest {
  AdmissionRequest() = default;
  AdmissionRequest(const AdmissionRequest&) = delete;  // `object` may refer to `changed`
  AdmissionRequest& operator=(const AdmissionRequest&) = delete;

  std::string_view id;         // random, and the same each time that the plugins run for this request
  std::string_view operation;  // CREATE, UPDATE, DELETE or CONNECT
  const Catalogue* catalogue = nullptr;
  const CatalogueEntry* entry = nullptr;  // the resource, in the version that the client uses
  std::string_view subresource;
  // The resource in the URL, if it is another name for this subresource. It needs no permission of its own,
  // so it counts only for rules that do not match the subresource. Otherwise a client could evade them.
  const CatalogueEntry* alias = nullptr;
  // The request is a review, such as a TokenReview. Reviews contain tokens, and kubelets need them to let
  // anyone in. So policies never see them, and webhooks only through a rule that names their resource.
  bool is_review = false;
  // The kind of `object` and `old` for subresources that have one of their own, such as Scale.
  struct Body {
    std::string_view group;
    std::string_view version;
    std::string_view kind;  // empty if the objects have the resource's kind
  } body;
  std::string ns;  // a Namespace has its own name here
  std::string name;
  const UserInfo* user = nullptr;
  std::function<UserInfo()> shown_user;  // if set, it returns `user` with the fields that are added on demand
  bool dry_run = false;
  // Labels can be read from these objects directly. Webhooks and expressions need the objects in their own
  // API version, from object_as() and old_object_as().
  const json::Value* object = nullptr;  // null for DELETE
  const json::Value* old = nullptr;     // null for CREATE and CONNECT
  // The managedFields of these objects, as JSON text. They are parsed only for a plugin that needs them.
  std::string_view managers, old_managers;
  // CreateOptions, UpdateOptions or DeleteOptions; null for CONNECT.
  std::function<json::Value()> options;
  // Set only while the objects cannot change any more. It remembers the uids of the reviews for them, so that
  // a plugin that runs again finds its answers without writing the reviews again.
  std::map<std::string, std::string>* known_uids = nullptr;

  // --- only for custom kinds with a conversion webhook -----------------------------------------
  // Calls that webhook. While its answer is pending, this fails with a status other than 500.
  std::function<api::ApiResult<json::Value>(const CatalogueEntry& to, json::Value object)> convert;
  mutable std::map<const CatalogueEntry*, json::Value> converted, converted_old;  // see convert_objects()

  // --- only while plugins change the object ----------------------------------------------------
  // Plugins see a new object without its uid, creationTimestamp and generated name, which the server sets.
  bool is_new = false;
  std::string generated_name;
  // When a webhook or a policy has changed the object, all plugins run a second time.
  bool is_second_round = false;
  int changes = 0;                  // how often the object has been changed so far
  std::map<std::string, int> seen;  // the value of `changes` after each webhook or policy ran
  json::Value changed;
  bool has_damaged_managers = false;            // a plugin has returned managedFields that cannot be read
  std::optional<std::string> changed_managers;  // `managers` refers to it after a change
};

// Call it before the functions below. It asks the conversion webhook for the objects if `version` needs that.
// Returns 500 if the webhook has failed. A plugin must return any other error, whatever its failurePolicy is.
api::ApiResult<void> convert_objects(const AdmissionRequest& request, const CatalogueEntry& version);

// In the functions below, `version` is `request.entry`, or the alias or other version of the resource that a
// rule names (matching.h). These two return null if the request has no such object.
json::Value object_as(const AdmissionRequest& request, const CatalogueEntry& version);
json::Value old_object_as(const AdmissionRequest& request, const CatalogueEntry& version);

// Adds `request.managers` or `request.old_managers` to the result of one of these functions.
json::Value with_managers(json::Value object, std::string_view managers);

// The AdmissionRequest of admission.k8s.io/v1, without `uid`, `object` and `oldObject`.
json::Value describe_request(const AdmissionRequest& request, const CatalogueEntry& version);

// Replaces the object by `wanted`, which was made from object_as(). Drops or refuses unknown fields, and
// fills in defaults. 500: it is not a valid object of the kind. If `wanted` was made from with_managers(),
// its managedFields replace those of the request, unless they are malformed.
api::ApiResult<void> change_object(AdmissionRequest& request, const CatalogueEntry& version,
                                   const json::Value& wanted, bool had_managers, FieldValidation validation);

// Whether a mutating webhook or policy runs in this round. In the second round it runs only with the
// reinvocationPolicy IfNeeded, and only if the object was changed after its first run. `key` identifies the
// webhook or policy.
bool has_turn(const AdmissionRequest& request, const std::string& key, std::string_view reinvocation_policy);
void end_turn(AdmissionRequest& request, const std::string& key);  // call it after applying the changes

// Returns the schema of a subresource's own kind, or null if there is none.
const api::schema::Type* type_of_body(const AdmissionRequest::Body& body);

}  // namespace coxswain::registry
