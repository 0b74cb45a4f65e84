// FlowSchemas, which sort requests into priority levels and flows. Pure.
#pragma once

#include <string>
#include <vector>

#include "libs/registry/authorization/access.h"
#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

class FlowSchema {
 public:
  enum class Distinguisher : std::uint8_t { kNone, kByUser, kByNamespace };

  explicit FlowSchema(const json::Value& object);
  bool matches(const UserInfo& user, const Access& access) const;

  std::string name, uid, level;
  std::int64_t precedence = 0;
  Distinguisher distinguisher = Distinguisher::kNone;

 private:
  using Texts = std::vector<std::string>;
  struct Target {
    Texts verbs, groups, resources, namespaces, urls;
    bool cluster_scope = false;
    bool matches(const Access& access) const;
  };
  struct Rule {
    Texts users, user_prefixes, groups;
    std::vector<Target> targets;
    bool applies_to(const UserInfo& user) const;
  };
  std::vector<Rule> rules_;
};

}  // namespace coxswain::registry
