#include "libs/registry/custom/definition_status.h"

#include <algorithm>
#include <utility>

#include "libs/api/schema/schema.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/documents/conditions.h"

namespace coxswain::registry {
namespace {

void set(json::Value& status, std::string_view type, bool holds, std::string_view reason,
         std::string_view message, std::int64_t now_unix_ms) {
  set_condition(status, json::Value::object({{"type", type},
                                             {"status", holds ? "True" : "False"},
                                             {"lastTransitionTime", format_rfc3339(now_unix_ms)},
                                             {"reason", reason},
                                             {"message", message}}));
}

const json::Value& part_of(const json::Value& definition, std::initializer_list<std::string_view> path) {
  static const json::Value empty = json::Value::object();
  const json::Value* found = definition.find_path(path);
  return found == nullptr ? empty : *found;
}

// The names that the definitions of one group have.
struct TakenNames {
  TextSet resources, kinds;

  void add(const json::Value& names) {
    for (const char* key : {"plural", "singular"}) resources.insert(names.get_string(key));
    for (std::string& name : json::strings_in(json::list_at(names, "shortNames")))
      resources.insert(std::move(name));
    for (const char* key : {"kind", "listKind"}) kinds.insert(names.get_string(key));
  }
};

struct Conflict {
  std::string_view reason;  // empty if there is no conflict
  std::string message;
};

// Copies the wanted names that are still free to `accepted`.
Conflict accept_names(const json::Value& wanted, const TakenNames& taken, json::Value& accepted) {
  Conflict conflict;
  const auto in_use = [](const std::string& name) { return json::write(name) + " is already in use"; };
  const auto accept = [&](const char* key, const TextSet& used, std::string_view reason) {
    const std::string name = wanted.get_string(key);
    if (name == accepted.get_string(key) || !used.contains(name))
      accepted.set(key, name);
    else
      conflict = {reason, in_use(name)};
  };
  const auto copy = [&](const char* key) {
    if (json::list_at(wanted, key).empty())
      accepted.erase(key);
    else
      accepted.set(key, json::list_at(wanted, key));
  };
  accept("plural", taken.resources, "PluralConflict");
  accept("singular", taken.resources, "SingularConflict");
  const std::vector<std::string> had = json::strings_in(json::list_at(accepted, "shortNames"));
  const TextViewSet own(had.begin(), had.end());
  const std::vector<std::string> names = json::strings_in(json::list_at(wanted, "shortNames"));
  const auto lost = std::find_if(names.begin(), names.end(), [&](const std::string& name) {
    return !own.contains(name) && taken.resources.contains(name);
  });
  if (lost == names.end())
    copy("shortNames");
  else
    conflict = {"ShortNamesConflict", in_use(*lost)};
  accept("kind", taken.kinds, "KindConflict");
  accept("listKind", taken.kinds, "ListKindConflict");
  copy("categories");
  return conflict;
}

void set_approval(const json::Value& definition, json::Value& status, std::int64_t now_unix_ms) {
  constexpr std::string_view kReasons[] = {"", "MissingAnnotation", "InvalidAnnotation",
                                           "UnapprovedAnnotation", "ApprovedAnnotation"};
  const Approval approval = approval_of(definition);
  if (approval.state == Approval::State::kNotNeeded) return;
  set(status, "KubernetesAPIApprovalPolicyConformant", approval.state == Approval::State::kApproved,
      kReasons[static_cast<int>(approval.state)], approval.message, now_unix_ms);
}

void set_established(const json::Value& definition, bool has_names, json::Value& status,
                     std::int64_t now_unix_ms) {
  if (!has_names)
    set(status, "Established", false, "NotAccepted", "not all names are accepted", now_unix_ms);
  else if (has_invalid_ca_bundle(definition))
    set(status, "Established", false, "InvalidCABundle", "The conversion webhook CABundle is invalid",
        now_unix_ms);
  else
    set(status, "Established", true, "InitialNamesAccepted", "the initial names have been accepted",
        now_unix_ms);
}

json::Value plan_status(const json::Value& definition, TakenNames& taken, std::int64_t now_unix_ms) {
  json::Value status = part_of(definition, {"status"});
  json::Value accepted = part_of(definition, {"status", "acceptedNames"});
  const std::string group = definition.get_string_path({"spec", "group"});
  const Conflict conflict = is_built_in_group(group)
                                ? Conflict{"GroupConflict", "the group \"" + group + "\" has built-in kinds"}
                                : accept_names(part_of(definition, {"spec", "names"}), taken, accepted);
  taken.add(accepted);
  status.set("acceptedNames", std::move(accepted));
  const bool free = conflict.reason.empty();
  set(status, "NamesAccepted", free, free ? "NoConflicts" : conflict.reason,
      free ? "no conflicts found" : conflict.message, now_unix_ms);
  if (!is_established(definition)) set_established(definition, free, status, now_unix_ms);
  set_approval(definition, status, now_unix_ms);
  return status;
}

}  // namespace

Approval approval_of(const json::Value& definition) {
  const std::string group = "." + definition.get_string_path({"spec", "group"});
  if (!group.ends_with(".k8s.io") && !group.ends_with(".kubernetes.io")) return {};
  const std::string text = definition.get_string_path({"metadata", "annotations", kApprovalAnnotation});
  if (text.starts_with("unapproved"))
    return {Approval::State::kBypassed, "not approved: " + json::write(text)};
  const std::size_t scheme = text.find("://");
  if (scheme != std::string::npos && scheme > 0 && scheme + 3 < text.size() && text[scheme + 3] != '/' &&
      text.find(' ') > scheme)
    return {Approval::State::kApproved, "approved in " + text};
  return {text.empty() ? Approval::State::kMissing : Approval::State::kInvalid,
          std::string("protected groups must have approval annotation \"api-approved.kubernetes.io\"") +
              (text.empty() ? "" : " with either a URL or a reason starting with \"unapproved\"") +
              ", see https://github.com/kubernetes/enhancements/pull/1111"};
}

bool is_established(const json::Value& definition) {
  for (const json::Value& condition : json::list_at_path(definition, {"status", "conditions"})) {
    if (condition.get_string("type") == "Established") return condition.get_string("status") == "True";
  }
  return false;
}

bool has_invalid_ca_bundle(const json::Value& definition) {
  const std::string bundle =
      definition.get_string_path({"spec", "conversion", "webhook", "clientConfig", "caBundle"});
  // The certificates are not parsed here, because a hostile one can take seconds.
  return !bundle.empty() && !base64_decode(bundle).value_or("").contains("-----BEGIN CERTIFICATE-----");
}

bool is_built_in_group(std::string_view group) {
  const auto resources = api::schema::tables().resources;
  return std::any_of(resources.begin(), resources.end(),
                     [group](const api::schema::Resource& resource) { return resource.group == group; });
}

json::Value summary_of(const json::Value& definition) {
  json::Value summary = json::Value::object();
  const auto copy = [&](const char* part, std::initializer_list<const char*> keys) {
    for (const char* key : keys) {
      if (const json::Value* value = definition.find_path({part, key})) summary[part].set(key, *value);
    }
  };
  copy("metadata", {"name", "resourceVersion", "deletionTimestamp", "finalizers"});
  copy("spec", {"group", "names"});
  // Only an invalid caBundle matters, and a valid one would take kilobytes.
  if (has_invalid_ca_bundle(definition)) copy("spec", {"conversion"});
  summary.set("status", part_of(definition, {"status"}));
  if (const json::Value* approval = definition.find_path({"metadata", "annotations", kApprovalAnnotation}))
    summary["metadata"]["annotations"].set(kApprovalAnnotation, *approval);
  return summary;
}

std::vector<json::Value> plan_statuses(const std::vector<const json::Value*>& definitions,
                                       std::int64_t now_unix_ms) {
  TextMap<TakenNames> by_group;
  for (const json::Value* definition : definitions)
    by_group[definition->get_string_path({"spec", "group"})].add(
        part_of(*definition, {"status", "acceptedNames"}));
  std::vector<json::Value> statuses;
  for (const json::Value* definition : definitions)
    statuses.push_back(
        plan_status(*definition, by_group[definition->get_string_path({"spec", "group"})], now_unix_ms));
  return statuses;
}

void set_terminating(json::Value& status, std::string_view reason, std::string_view message,
                     std::int64_t now_unix_ms) {
  set(status, "Terminating", true, reason, message, now_unix_ms);
}

}  // namespace coxswain::registry
