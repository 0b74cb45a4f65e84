#include "libs/registry/authorization/role_bindings.h"

#include <algorithm>
#include <atomic>
#include <thread>
#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::registry {
namespace {

using RbacKey = std::tuple<std::string, std::string, std::string>;  // resource, namespace, name
using RbacObjects = std::map<RbacKey, json::Value>;

// These two functions follow the documentation of RBAC, and share no code with the index.
bool naive_rule_allows(const json::Value& rule, const Access& access) {
  const auto lists = [&](const char* field, std::string_view text) {
    return json::has_string(json::list_at(rule, field), text);
  };
  const auto covers = [&](const char* field, std::string_view text) {
    return lists(field, "*") || lists(field, text);
  };
  if (!covers("verbs", access.verb)) return false;
  for (std::size_t size = 1; size <= access.path.size(); ++size)
    if (lists("nonResourceURLs", std::string(access.path.substr(0, size)) + "*")) return true;
  if (!access.path.empty()) return covers("nonResourceURLs", access.path);
  const std::string suffix = access.subresource.empty() ? "" : "/" + std::string(access.subresource);
  return covers("apiGroups", access.group) &&
         (covers("resources", std::string(access.resource) + suffix) || lists("resources", "*" + suffix)) &&
         (json::list_at(rule, "resourceNames").empty() || lists("resourceNames", access.name));
}

bool naively_allowed(const RbacObjects& objects, const UserInfo& user, const Access& access) {
  for (const auto& [key, binding] : objects) {
    const std::string &ns = std::get<1>(key), name = binding.get_string_path({"roleRef", "name"});
    const auto role = objects.find(binding.get_string_path({"roleRef", "kind"}) == "Role"
                                       ? RbacKey{"roles", ns, name}
                                       : RbacKey{"clusterroles", "", name});
    if (role == objects.end() || (!ns.empty() && ns != access.ns)) continue;
    for (const json::Value& subject : json::list_at(binding, "subjects")) {
      const std::string kind = subject.get_string("kind"), who = subject.get_string("name");
      const std::string prefix =
          kind == "User" ? "" : "system:serviceaccount:" + subject.get_string("namespace", ns) + ":";
      if (kind == "Group" ? std::ranges::count(user.groups, who) == 0 : user.name != prefix + who) continue;
      for (const json::Value& rule : json::list_at(role->second, "rules"))
        if (naive_rule_allows(rule, access)) return true;
    }
  }
  return false;
}

struct RandomRbac {
  using Texts = std::initializer_list<const char*>;
  const char* one(Texts texts) { return texts.begin()[random->below(texts.size())]; }
  json::Value some(Texts texts) { return json::Value::array({one(texts), one(texts)}); }

  json::Value role(bool is_namespaced) {
    json::Value out;
    for (int i = 0; i < 3; ++i) {
      json::Value& rule =
          out["rules"].push_back(json::Value::object({{"verbs", some({"get", "list", "delete", "*"})}}));
      if (!is_namespaced && random->below(4) == 0) {
        rule.set("nonResourceURLs", some({"/a", "/a/*", "/ab", "/b", "*"}));
        continue;
      }
      rule.set("apiGroups", some({"", "apps", "*"}));
      rule.set("resources", some({"pods", "pod", "pods/log", "*/log", "pods/*", "*"}));
      if (random->below(3) == 0) rule.set("resourceNames", some({"a", "b", "*"}));
    }
    return out;
  }

  json::Value binding(bool is_namespaced) {
    json::Value out;
    out.set("roleRef",
            json::Value::object({{"kind", is_namespaced ? one({"Role", "ClusterRole"}) : "ClusterRole"},
                                 {"name", one({"a", "b"})}}));
    for (int i = 0; i < 2; ++i) {
      json::Value& subject = out["subjects"].push_back(json::Value::object(
          {{"kind", one({"User", "Group", "ServiceAccount"})}, {"name", one({"a", "b"})}}));
      if (!is_namespaced || random->below(2) == 0) subject.set("namespace", one({"a", "b"}));
    }
    return out;
  }

  Access access() {
    const char* verb = one({"get", "list", "delete"});
    if (random->below(5) == 0) return {.verb = verb, .path = one({"/a", "/a/", "/a/b", "/ab"})};
    return {verb,
            "",
            one({"", "apps"}),
            one({"pods", "pod"}),
            one({"", "log", "exec"}),
            one({"", "a", "b"}),
            one({"", "a", "b"})};
  }

  std::unique_ptr<Random> random;
};

TEST_CASE("10,000 random decisions agree with a naive evaluator while roles and bindings change") {
  const std::uint64_t seed = system_random().next();
  CAPTURE(seed);
  RandomRbac any{seeded_random(seed)};
  RoleBindings index;
  RbacObjects objects;
  int allowed = 0;
  for (int i = 0; i < 10'000; ++i) {
    RoleBindings::Changes changes;
    std::set<RbacKey> changed;
    for (std::uint64_t left = 1 + any.random->below(3); left > 0; --left) {
      const std::string ns = any.one({"", "a", "b"}), name = any.one({"a", "b", "c"});
      const std::string resource =
          std::string(ns.empty() ? "cluster" : "") + any.one({"roles", "rolebindings"});
      if (!changed.insert({resource, ns, name}).second) continue;
      const json::Value object =
          resource.ends_with("roles") ? any.role(!ns.empty()) : any.binding(!ns.empty());
      const bool deletes = any.random->below(6) == 0;
      changes.add(resource, ns, name, deletes ? nullptr : &object);
      objects[{resource, ns, name}] = deletes ? json::Value() : object;
    }
    index.apply(changes);

    const UserInfo user{any.one({"a", "b", "system:serviceaccount:a:b", "system:serviceaccount:b:b"}),
                        {any.one({"a", "b", "c"})}};
    const Access access = any.access();
    const bool wanted = naively_allowed(objects, user, access);
    INFO(describe_refusal(user.name, access));
    REQUIRE(index.allows(user, access) == wanted);
    allowed += wanted ? 1 : 0;
  }
  CHECK((allowed > 1'000 && allowed < 9'000));
}

// The administrator of a namespace may empty a powerful Role, and may then bind it.
TEST_CASE("a binding and the rules of its role are never of different revisions") {
  const json::Value powerful =
      *json::parse(R"({"rules":[{"verbs":["*"],"apiGroups":["*"],"resources":["*"]}]})");
  for (const int subjects : {5'000, 25'000}) {
    json::Value binding = *json::parse(R"({"roleRef":{"kind":"Role","name":"ops"}})");
    for (int i = 0; i < subjects; ++i)
      binding["subjects"].push_back(json::Value::object({{"kind", "User"}, {"name", std::to_string(i)}}));
    RoleBindings index;
    std::atomic<bool> was_allowed = false;
    std::jthread reader([&](const std::stop_token& stop) {
      for (; !stop.stop_requested(); std::this_thread::yield())
        if (index.allows({"0", {}}, {.verb = "get", .resource = "secrets", .ns = "a"})) was_allowed = true;
    });
    for (int round = 0; round < 10; ++round) {
      const bool is_bound = round % 2 == 1;
      RoleBindings::Changes changes;
      for (const char* name : {"1", "2"})
        changes.add("rolebindings", "a", name, is_bound ? &binding : nullptr);
      changes.add("roles", "a", "ops", is_bound ? nullptr : &powerful);
      index.apply(changes);
    }
    CHECK_FALSE(was_allowed);
  }
}

}  // namespace
}  // namespace coxswain::registry
