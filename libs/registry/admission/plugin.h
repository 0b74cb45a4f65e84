// Admission: rules for writes that do not belong to one kind, or that depend on other objects.
// Each plugin is one file in this folder: NAME.cc defines `AdmissionPlugin NAME()`. The build lists the
// files. write/admission.h runs them.
//
// Plugins are pure functions over documents. They run again when another client changed the object first, and
// when the answer to a question of theirs has arrived.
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

// Something that takes time, such as the call of a webhook.
struct Question {
  using Answer = std::function<void(json::Value)>;
  std::string key;  // equal for equal questions: each is sent once for a write
  // Must not block. Must call `answer` exactly once, from any thread, also when it has run out of time: that
  // is an answer, too.
  std::function<void(Answer answer)> send;
};

using ObjectList = std::vector<std::shared_ptr<const json::Value>>;

// The information that a plugin can read besides the operation. Objects are parsed once for each of their
// versions, and not for each write.
class Surroundings {
 public:
  explicit Surroundings(const Context& c) : context(c) {}
  virtual ~Surroundings() = default;
  // Another object as it is stored now, by group, plural resource, namespace ("" for cluster scope) and name;
  // null: it does not exist. Valid until the plugin returns.
  virtual const json::Value* find(std::string_view group, std::string_view resource, std::string_view ns,
                                  const std::string& name) = 0;
  // All objects of a kind in a namespace, or of a cluster-wide kind. It is for kinds with few objects, such
  // as LimitRange: when there are more than 1,000 of them, or more than 1 MiB, the write is refused. Valid
  // until the plugin returns.
  virtual const ObjectList& list(std::string_view group, std::string_view resource, std::string_view ns) = 0;
  // Calls `look` for the first objects of a kind in a namespace, in name order, and returns how many there
  // are in all. Each is parsed for this call, so call it on a worker.
  struct Most {
    std::size_t objects = 0;
    std::size_t bytes = 0;
  };
  virtual std::size_t visit(std::string_view group, std::string_view resource, std::string_view ns, Most most,
                            const std::function<void(const json::Value&)>& look) = 0;
  // The object of this kind that has a claim (Strategy::claims); null: none has it. It costs the same however
  // many objects there are. Valid until the plugin returns.
  virtual const json::Value* find_holder(std::string_view group, std::string_view resource,
                                         const std::string& claim) = 0;
  // The kinds that are served.
  virtual const Catalogue& catalogue() const = 0;
  // Whether the user who writes may do something else, too.
  virtual bool user_may(const Access& access) = 0;
  virtual bool other_user_may(const UserInfo& user, const Access& access) = 0;
  // The rules of all roles that the user has in a namespace; "": in the whole cluster.
  virtual std::vector<PolicyRule> rules_of_user(std::string_view ns) = 0;
  // The answer to a question. Null: it is not here yet. Return then, with any result: the plugin runs again
  // when the answer is here. No thread waits meanwhile.
  virtual const json::Value* ask(Question question) = 0;
  // The same for the call of a webhook. `make` is not called when the answer is here.
  struct WebhookAnswer {
    const json::Value* review = nullptr;  // null, and no failure: it is not here yet
    std::string failure;
  };
  virtual WebhookAnswer ask_webhook(const std::string& key, const std::function<WebhookCall()>& make) = 0;
  // Small requests run on threads that serve many clients, where a plugin must not take long.
  virtual bool is_on_worker() const = 0;
  // Like a question: return then, with any result. The plugin runs again on a worker.
  virtual void continue_on_worker() = 0;

  const Context& context;
};

struct AdmissionPlugin {
  std::string_view name;  // the one that Kubernetes has for it, if any
  int order = 0;          // ascending; plugins from Kubernetes keep their upstream order

  // Rules of the server. Each function returns why the write is refused (403); empty: it goes on.
  // May change operation.object. It runs a second time when a webhook or a policy has changed the object.
  std::string (*mutate)(Surroundings&, Operation& operation) = nullptr;
  // Sees the object as it will be stored, when the rules of its kind hold.
  std::string (*validate)(Surroundings&, const Operation& operation) = nullptr;

  // Rules that administrators configure with objects of kAdmissionGroup. These functions run after those
  // above, and only when there is such an object. They do not see requests for these objects, which must
  // always be repairable, or those that the server makes to itself. The client gets an error as it is.
  api::ApiResult<void> (*mutate_request)(Surroundings&, AdmissionRequest& request) = nullptr;
  api::ApiResult<void> (*validate_request)(Surroundings&, const AdmissionRequest& request) = nullptr;
};

}  // namespace coxswain::registry
