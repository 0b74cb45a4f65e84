// Runs the admission plugins without a server. For tests.
#pragma once

#include <list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <catch2/catch.hpp>

#include "libs/registry/catalogue/catalogue.h"
#include "libs/registry/write/admission.h"

namespace coxswain::registry {

inline json::Value parsed(const std::string& text) {
  auto value = json::parse(text);
  if (!value.ok()) FAIL(text << ": " << value.error().message);
  return *value;
}

// Looks up other objects by group, plural resource, namespace and name. To find the holder of a claim, it is
// called with no namespace and the claim as the name. For a list, it is called with no name and returns an
// array.
using FindObject = std::function<std::optional<json::Value>(std::string_view group, std::string_view resource,
                                                            std::string_view ns, const std::string& name)>;

class FoundObjects : public AdmissionView {
 public:
  FoundObjects(const Context& context, const FindObject& find) : AdmissionView(context), find_(find) {}
  const json::Value* find(std::string_view group, std::string_view resource, std::string_view ns,
                          const std::string& name) override {
    found_.push_back(find_(group, resource, ns, name));
    return found_.back() ? &*found_.back() : nullptr;
  }
  const json::Value* find_holder(std::string_view group, std::string_view resource,
                                 const std::string& claim) override {
    return find(group, resource, "", claim);
  }
  const ObjectList& list(std::string_view group, std::string_view resource, std::string_view ns) override {
    ObjectList& list = lists_.emplace_back();
    const std::optional<json::Value> all = find_(group, resource, ns, "");
    if (!all || !all->is_array()) return list;
    for (const json::Value& object : all->as_array())
      list.push_back(std::make_shared<const json::Value>(object));
    return list;
  }
  std::size_t visit(std::string_view group, std::string_view resource, std::string_view ns, Most,
                    const std::function<void(const json::Value&)>& look) override {
    const ObjectList& all = list(group, resource, ns);
    for (const auto& object : all) look(*object);
    return all.size();
  }
  std::int64_t count_claims(const std::string&) override { return 0; }
  const Catalogue& catalogue() const override { return *Catalogue::built_in(); }
  bool user_may(const Access&) override { return false; }
  AccessDecision decide(const UserInfo&, const Access&) override { return {}; }
  std::vector<PolicyRule> rules_of_user(std::string_view) override { return {}; }
  const json::Value* ask(Question) override { return nullptr; }
  WebhookAnswer ask_webhook(const std::string&, const std::function<WebhookCall()>&) override { return {}; }
  bool is_on_worker() const override { return true; }
  void continue_on_worker() override {}

 private:
  const FindObject& find_;
  std::list<std::optional<json::Value>> found_;
  std::list<ObjectList> lists_;
};

struct WrittenObject {
  std::string_view group;
  std::string_view resource;
  std::string_view subresource;
  const json::Value* old = nullptr;  // null for a new object
};

// Returns why the write of `object` is refused, or an empty string if it is admitted.
inline std::string run_admission(const Context& context, const FindObject& find, const WrittenObject& written,
                                 json::Value& object) {
  static const UserInfo anonymous;
  FoundObjects view(context, find);
  Operation operation;
  operation.action = written.old == nullptr ? Action::kCreate : Action::kUpdate;
  operation.group = written.group;
  operation.resource = written.resource;
  operation.subresource = written.subresource;
  operation.user = context.user == nullptr ? &anonymous : context.user;
  operation.old = written.old;
  operation.object = object;  // `old` may be the same object
  std::string why;
  for (const AdmissionPlugin& plugin : admission_plugins({})) {
    if (why.empty() && plugin.mutate != nullptr) why = plugin.mutate(view, operation);
    if (why.empty() && plugin.validate != nullptr) why = plugin.validate(view, operation);
  }
  object = std::move(operation.object);
  return why;
}

}  // namespace coxswain::registry
