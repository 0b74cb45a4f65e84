// An audit policy (audit.k8s.io/v1): which requests are recorded, and in how much detail. Pure.
#pragma once

#include <string>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/registry/authorization/access.h"
#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

enum class AuditLevel : std::uint8_t { kNone, kMetadata, kRequest, kRequestResponse };
enum class AuditStage : std::uint8_t { kRequestReceived, kResponseStarted, kResponseComplete, kPanic };
std::string_view name_of(AuditLevel level);
std::string_view name_of(AuditStage stage);

struct AuditDecision {
  AuditLevel level = AuditLevel::kNone;
  unsigned omitted_stages = 0;  // one bit for each AuditStage
  bool omits_managed_fields = false;
  bool shows_arguments = false;  // the arguments of a command are recorded, although they may be passwords
  bool is_routine = false;       // a write that is recorded only if it turns out to be notable (notable.h)

  bool omits(AuditStage stage) const { return (omitted_stages >> static_cast<unsigned>(stage) & 1U) != 0; }
};

struct AuditPolicy {
  using Texts = std::vector<std::string>;  // an empty list matches everything
  struct Resources {
    std::string group;
    Texts resources, names;
  };
  struct Rule {
    Texts users, groups, verbs, namespaces, urls;
    std::vector<Resources> resources;
    AuditDecision decision;
  };
  std::vector<Rule> rules;
  // Whether the writes that the rules leave out are still recorded if they are notable. The format of
  // Kubernetes cannot express this, so only the default policy has it.
  bool records_notable_writes = false;

  // Records changes, reads of Secrets, and connections to pods. It leaves out the routine traffic of daemons.
  static Result<AuditPolicy> make_default();
  // Unknown fields are errors, because a misspelled condition would match every request.
  static Result<AuditPolicy> parse(std::string_view yaml_text);
  // The first matching rule decides. Requests whose bodies contain credentials get at most the level
  // Metadata.
  AuditDecision decide(const UserInfo& user, const Access& access) const;
};

}  // namespace coxswain::registry
