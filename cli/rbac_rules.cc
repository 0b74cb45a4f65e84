#include "cli/rbac_rules.h"

#include <algorithm>
#include <map>

#include "cli/change.h"
#include "cli/suggest.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"

namespace coxswain::cli {
namespace {

constexpr std::size_t kMostPermissions = 200'000;  // a small rule can multiply into very many
constexpr double kMostPermissionBytes = 32 << 20;  // each permission has a copy of its strings

std::vector<std::string> rule_part(const json::Value& rule, std::string_view key) {
  return json::strings_in(json::list_at(rule, key));
}

std::string in_brackets(const json::Value& rule, std::string_view key) {
  return "[" + join(rule_part(rule, key), " ") + "]";
}

// "{Verbs:[get] APIGroups:[apps] ...}". With commas, the text is the key by which kubectl sorts.
std::string rule_text(const json::Value& rule, const std::string& gap) {
  return "{Verbs:" + in_brackets(rule, "verbs") + gap + "APIGroups:" + in_brackets(rule, "apiGroups") + gap +
         "Resources:" + in_brackets(rule, "resources") + gap +
         "ResourceNames:" + in_brackets(rule, "resourceNames") + gap +
         "NonResourceURLs:" + in_brackets(rule, "nonResourceURLs") + "}";
}

// Splits rules into rules that have one verb, and one URL or one resource with at most one name.
Result<json::Array> single_permissions(const json::Array& rules) {
  using json::Value;
  json::Array out;
  double bytes = 0;
  for (const Value& rule : rules) {
    const auto verbs = rule_part(rule, "verbs"), groups = rule_part(rule, "apiGroups"),
               resources = rule_part(rule, "resources"), names = rule_part(rule, "resourceNames"),
               urls = rule_part(rule, "nonResourceURLs");
    const auto count = [](const std::vector<std::string>& list) {
      return std::max(1.0, static_cast<double>(list.size()));
    };
    if (count(verbs) * (count(groups) * count(resources) * count(names) + count(urls)) +
            static_cast<double>(out.size()) >
        kMostPermissions)
      return make_error(ErrorCode::kResourceExhausted,
                        "the rules have more than 200000 permissions: read the roles with `coxctl get`");
    const auto mean = [&](const std::vector<std::string>& list) {
      return static_cast<double>(join(list, "").size()) / count(list);
    };
    bytes += count(verbs) * (count(groups) * count(resources) * count(names) *
                                 (mean(verbs) + mean(groups) + mean(resources) + mean(names)) +
                             count(urls) * (mean(verbs) + mean(urls)));
    if (bytes > kMostPermissionBytes)
      return make_error(
          ErrorCode::kResourceExhausted,
          "the permissions of the rules take more than 32 MiB: read the roles with `coxctl get`");
    for (const std::string& group : groups)
      for (const std::string& resource : resources)
        for (const std::string& verb : verbs) {
          Value one = Value::object({{"verbs", Value::array({verb})},
                                     {"apiGroups", Value::array({group})},
                                     {"resources", Value::array({resource})}});
          if (names.empty()) out.push_back(one);
          for (const std::string& name : names)
            out.emplace_back(one).set("resourceNames", Value::array({name}));
        }
    for (const std::string& url : urls)
      for (const std::string& verb : verbs)
        out.push_back(
            Value::object({{"verbs", Value::array({verb})}, {"nonResourceURLs", Value::array({url})}}));
  }
  return out;
}

std::string only_value(const json::Value& permission, std::string_view key) {
  return join(rule_part(permission, key), "");
}

bool rule_allows(const json::Value& rule, const json::Value& permission) {
  const auto has = [&](std::string_view key, const std::string& value) {
    return json::has_string(json::list_at(rule, key), value);
  };
  const auto matches = [&](std::string_view key) {
    return has(key, "*") || has(key, only_value(permission, key));
  };
  if (!matches("verbs")) return false;
  if (permission.find("nonResourceURLs") != nullptr) {
    const std::string url = only_value(permission, "nonResourceURLs");
    return std::ranges::any_of(rule_part(rule, "nonResourceURLs"), [&](const std::string& own) {
      return own == url || (own.ends_with('*') && url.starts_with(own.substr(0, own.size() - 1)));
    });
  }
  const std::string resource = only_value(permission, "resources");
  const std::size_t slash = resource.find('/');
  return matches("apiGroups") &&
         (matches("resources") ||
          (slash != std::string::npos && has("resources", "*" + resource.substr(slash)))) &&
         (json::list_at(rule, "resourceNames").empty() ||
          (permission.find("resourceNames") != nullptr &&
           has("resourceNames", only_value(permission, "resourceNames"))));
}

// The permissions of `role` that `other` does not have.
Result<json::Array> permissions_beyond(const json::Value& role, const json::Value& other) {
  COX_ASSIGN_OR_RETURN(json::Array out, single_permissions(json::list_at(role, "rules")));
  std::erase_if(out, [&](const json::Value& permission) {
    return std::ranges::any_of(json::list_at(other, "rules"),
                               [&](const json::Value& rule) { return rule_allows(rule, permission); });
  });
  return out;
}

// Leaves out the group, which follows from the kind, and which the server fills in.
std::string reference_key(const json::Value& reference) {
  return json::write(json::Value::array(
      {reference.get_string("kind"), reference.get_string("namespace"), reference.get_string("name")}));
}

json::Array elements_beyond(json::Array list, const json::Array& other, bool are_subjects) {
  std::erase_if(list, [&](const json::Value& one) {
    return std::ranges::any_of(other, [&](const json::Value& another) {
      return are_subjects ? reference_key(one) == reference_key(another) : one == another;
    });
  });
  return list;
}

struct ListDifference {
  json::Array missing, extra;

  // Adds what is missing to `owner[key]`. If extra elements must go, the list becomes `wanted`.
  void apply(json::Value& owner, std::string_view key, const json::Array& wanted, bool removes) const {
    if (missing.empty() && (!removes || extra.empty())) return;
    json::Array list = removes ? wanted : json::list_at(owner, key);
    if (!removes) list.insert(list.end(), missing.begin(), missing.end());
    owner.set(key, std::move(list));
  }
};

std::string report_of(const json::Array& elements, const std::string& title, bool is_binding) {
  std::string out = elements.empty() ? "" : "\t" + title + ":\n";
  for (const json::Value& e : elements)
    out += "\t\t" +
           (is_binding ? "{Kind:" + e.get_string("kind") + " APIGroup:" + e.get_string("apiGroup") +
                             " Name:" + e.get_string("name") + " Namespace:" + e.get_string("namespace") + "}"
                       : rule_text(e, " ")) +
           "\n";
  return out;
}

void reconcile_aggregation(json::Value& role, const json::Value& wanted, bool removes) {
  if (json::object_at(wanted, "aggregationRule") == nullptr) {
    role.erase("aggregationRule");
    return;
  }
  const json::Array& selectors = json::list_at_path(wanted, {"aggregationRule", "clusterRoleSelectors"});
  const json::Array own = json::list_at_path(role, {"aggregationRule", "clusterRoleSelectors"});
  ListDifference{elements_beyond(selectors, own, false), elements_beyond(own, selectors, false)}.apply(
      member_at(role, {"aggregationRule"}), "clusterRoleSelectors", selectors, removes);
}

// Labels and annotations on the server keep their values.
void add_missing_metadata(json::Value& object, const json::Value& wanted) {
  for (const std::string_view map : {"labels", "annotations"}) {
    const json::Value* entries = wanted.find_path({"metadata", map});
    if (entries == nullptr || !entries->is_object()) continue;
    for (const auto& [key, value] : entries->as_object())
      if (object.find_path({"metadata", map, key}) == nullptr)
        member_at(object, {"metadata", map}).set(key, value);
  }
}

}  // namespace

Result<std::vector<std::vector<std::string>>> permission_rows(const json::Value& status) {
  json::Array rules = json::list_at(status, "resourceRules"), merged;
  for (const json::Value& rule : json::list_at(status, "nonResourceRules")) rules.push_back(rule);
  COX_ASSIGN_OR_RETURN(json::Array permissions, single_permissions(rules));
  std::map<std::string, std::size_t> position;  // in `merged`, by the rule without its verbs
  for (json::Value& permission : permissions) {
    const std::string verb = only_value(permission, "verbs");
    permission.erase("verbs");
    const auto [at, is_new] = position.emplace(json::write(permission), merged.size());
    if (is_new || permission.find("nonResourceURLs") != nullptr) {  // kubectl does not merge URLs
      at->second = merged.size();
      merged.push_back(permission);
    }
    if (!json::has_string(json::list_at(merged[at->second], "verbs"), verb))
      merged[at->second]["verbs"].push_back(verb);
  }
  std::multimap<std::string, std::vector<std::string>> sorted;
  for (const json::Value& rule : merged) {
    std::string resource = only_value(rule, "resources");
    if (const std::string group = only_value(rule, "apiGroups"); !group.empty())
      resource.insert(std::min(resource.find('/'), resource.size()), "." + group);
    sorted.emplace(rule_text(rule, ","),
                   std::vector{resource, in_brackets(rule, "nonResourceURLs"),
                               in_brackets(rule, "resourceNames"), in_brackets(rule, "verbs")});
  }
  std::vector<std::vector<std::string>> rows;
  for (auto& [key, row] : sorted) rows.push_back(std::move(row));
  return rows;
}

std::string warning_about_verb(const std::string& verb, bool is_url) {
  const std::vector<std::string> known =
      split(is_url ? "get put post head options delete patch *"
                   : "get list watch create update patch delete deletecollection use bind impersonate "
                     "approve sign escalate attest *",
            ' ');
  if (std::ranges::contains(known, verb)) return "";
  const std::string similar = suggest(verb, known);
  return "Warning: verb '" + verb + "' is not a known verb" +
         (similar.empty() ? "" : "; did you mean '" + similar + "'?") + "\n";
}

Result<Reconciliation> reconcile_rbac(const json::Value& existing, const json::Value& wanted,
                                      ReconcileOptions options) {
  const bool is_binding = wanted.get_string("kind").ends_with("Binding");
  const bool removes = is_binding ? options.remove_extra_subjects : options.remove_extra_permissions;
  const std::string key = is_binding ? "subjects" : "rules";
  const json::Array& list = json::list_at(wanted, key);
  const auto role_of = [](const json::Value& binding) {
    return reference_key(binding.find("roleRef") ? *binding.find("roleRef") : json::Value());
  };
  Reconciliation out{.object = wanted};
  out.has_opted_out = existing.get_string_path({"metadata", "annotations",
                                                "rbac.authorization.kubernetes.io/autoupdate"}) == "false";
  ListDifference difference;
  if (!existing.is_object()) {
    out.operation = "create";
    difference.missing = list;
  } else if (role_of(existing) != role_of(wanted)) {
    out.operation = "recreate";  // the role of a binding cannot change
  } else {
    out.object = existing;
    add_missing_metadata(out.object, wanted);
    if (is_binding) {
      difference = {elements_beyond(list, json::list_at(existing, key), true),
                    elements_beyond(json::list_at(existing, key), list, true)};
    } else {
      COX_ASSIGN_OR_RETURN(difference.missing, permissions_beyond(wanted, existing));
      // A controller writes the rules of an aggregated role.
      if (json::object_at(wanted, "aggregationRule") == nullptr ||
          json::object_at(existing, "aggregationRule") == nullptr) {
        COX_ASSIGN_OR_RETURN(difference.extra, permissions_beyond(existing, wanted));
      }
      reconcile_aggregation(out.object, wanted, removes);
    }
    difference.apply(out.object, key, list, removes);
    if (out.object == existing) return out;
    out.operation = "update";
  }
  out.report =
      "\treconciliation required " + out.operation +
      (out.has_opted_out ? ", but object opted out (rbac.authorization.kubernetes.io/autoupdate: false)\n"
                         : "\n") +
      report_of(difference.missing, "missing " + key + " added", is_binding) +
      (removes ? report_of(difference.extra, "extra " + key + " removed", is_binding) : "");
  return out;
}

}  // namespace coxswain::cli
