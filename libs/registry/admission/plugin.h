// Admission: rules for writes that do not belong to one kind, or that depend on other objects.
// Each plugin is one file in this folder: NAME.cc defines `AdmissionPlugin NAME()`. The build lists the
// files. write/admission.h runs them.
//
// Plugins are pure functions over documents. They run again when another client changed the object first, and
// when the response to one of their asynchronous calls (see Question) has arrived.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "libs/registry/authorization/access.h"
#include "libs/registry/catalogue/strategy.h"
#include "libs/registry/write/operation.h"

namespace coxswain::registry {

class Catalogue;          // catalogue/catalogue.h
struct AdmissionRequest;  // request.h
struct WebhookCall;       // backends/webhook_caller.h

// The group of the objects with which administrators configure admission: webhooks and policies.
inline constexpr std::string_view kAdmissionGroup = "admissionregistration.k8s.io";

// An asynchronous request of a plugin, such as a webhook call.
struct Question {
  using Answer = std::function<void(json::Value)>;
  std::string key;  // a write sends only one call for each key
  // Must not block. Must call `answer` exactly once, from any thread, also after a timeout.
  std::function<void(Answer answer)> send;
};

using ObjectList = std::vector<std::shared_ptr<const json::Value>>;

// The information that a plugin can read besides the operation. Objects are parsed once for each of their
// versions, and not for each write.
class AdmissionView {
 public:
  explicit AdmissionView(const Context& c) : context(c) {}
  virtual ~AdmissionView() = default;
  // Returns another object as it was stored at some time after the request arrived, or null if it does not
  // exist. `resource` is the plural, and `ns` is "" for cluster scope. The result is valid until the plugin
  // returns.
  virtual const json::Value* find(std::string_view group, std::string_view resource, std::string_view ns,
                                  const std::string& name) = 0;
  // All objects of a kind in a namespace, or of a cluster-wide kind. It is for kinds with few objects, such
  // as LimitRange: when there are more than 1,000 of them, or more than 1 MiB, the write is refused. Valid
  // until the plugin returns.
  virtual const ObjectList& list(std::string_view group, std::string_view resource, std::string_view ns) = 0;
  // Calls `look` for the first objects of a kind in a namespace, in name order, and returns how many there
  // are in all. Each object is parsed again every time, so call this function on a worker.
  struct Most {
    std::size_t objects = 0;
    std::size_t bytes = 0;
  };
  virtual std::size_t visit(std::string_view group, std::string_view resource, std::string_view ns, Most most,
                            const std::function<void(const json::Value&)>& look) = 0;
  // Returns the object of this kind that holds a claim (Strategy::claims), or null. The cost does not depend
  // on the number of objects. Valid until the plugin returns.
  virtual const json::Value* find_holder(std::string_view group, std::string_view resource,
                                         const std::string& claim) = 0;
  // Returns how many claims begin with `prefix`, without reading them.
  virtual std::int64_t count_claims(const std::string& prefix) = 0;
  // The kinds that are served.
  virtual const Catalogue& catalogue() const = 0;
  // Whether the user who makes this write is also authorized for `access`.
  virtual bool user_may(const Access& access) = 0;
  virtual AccessDecision decide(const UserInfo& user, const Access& access) = 0;
  // Returns the rules of all roles that the user has in `ns`, or cluster-wide if `ns` is empty.
  virtual std::vector<PolicyRule> rules_of_user(std::string_view ns) = 0;
  // Starts an asynchronous call. Returns its response, or null while the call is pending. The plugin may then
  // return any result, because it runs again when the response arrives. No thread waits meanwhile.
  virtual const json::Value* ask(Question question) = 0;
  // Like ask(), for a webhook call. `make` is not called if the answer has already arrived.
  struct WebhookAnswer {
    const json::Value* review = nullptr;  // the call is pending if this is null and there is no failure
    std::string failure;
  };
  virtual WebhookAnswer ask_webhook(const std::string& key, const std::function<WebhookCall()>& make) = 0;
  // Small requests run on threads that serve many clients, where a plugin must not take long.
  virtual bool is_on_worker() const = 0;
  // Runs the plugin again on a worker thread. The plugin should return after this call, with any result.
  virtual void continue_on_worker() = 0;

  const Context& context;
  // A validating plugin that refuses a write can name a cause, by which programs tell its refusals apart.
  std::string_view cause;
  // A validating plugin that adds errors here refuses the write as invalid (422).
  Causes invalid;
  std::string_view verb;  // of the request, such as "patch"; set for validating plugins
};

struct AdmissionPlugin {
  std::string_view name;  // its name in Kubernetes, if it exists there
  int order = 0;          // ascending; plugins from Kubernetes keep their upstream order

  // Built-in rules. Each function returns why the write is refused (403), or an empty string to allow it.
  // `mutate` may change operation.object. It runs a second time when a webhook or a policy has changed the
  // object.
  std::string (*mutate)(AdmissionView&, Operation& operation) = nullptr;
  // Sees the object as it will be stored, after it has passed the validation of its kind.
  std::string (*validate)(AdmissionView&, const Operation& operation) = nullptr;

  // Rules that administrators configure with objects of kAdmissionGroup. These functions run after the
  // built-in ones, and only if such an object exists. They see neither requests for policies and bindings,
  // which must always be repairable, nor the server's requests to itself. Their errors reach the client
  // unchanged.
  api::ApiResult<void> (*mutate_request)(AdmissionView&, AdmissionRequest& request) = nullptr;
  api::ApiResult<void> (*validate_request)(AdmissionView&, const AdmissionRequest& request) = nullptr;
};

}  // namespace coxswain::registry
