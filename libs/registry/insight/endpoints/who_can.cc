// who-can: the subjects that RBAC allows an action, each with the binding and the role that grant it.
#include <algorithm>

#include "libs/common/base/text_map.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/insight/endpoint.h"

namespace coxswain::registry::insight {
namespace {

constexpr std::size_t kMostGrants = 2'000, kMostGrantedNames = 20, kMostGrantBytes = 4 << 20;
constexpr std::size_t kLongestName = 1'024;  // of an object; a role may contain longer ones
constexpr std::string_view kRbacVersion = "rbac.authorization.k8s.io/v1";

struct Granted {
  bool is_whole = false;
  std::vector<std::string> names;  // if the question names no object: the only objects that the role opens
  std::size_t omitted_names = 0;
};

Granted granted_by(const json::Value& role, const Access& access) {
  Granted granted;
  for (const PolicyRule& rule : rules_of_role(role)) {
    if (allows(rule, access)) return {.is_whole = true};
    if (!access.name.empty() || rule.names.empty()) continue;
    Access named = access;
    named.name = rule.names[0];
    if (!allows(rule, named)) continue;
    for (const std::string& name : rule.names) {
      if (name.size() > kLongestName) continue;
      if (granted.names.size() < kMostGrantedNames)
        granted.names.push_back(name);
      else
        ++granted.omitted_names;
    }
  }
  return granted;
}

class GrantSearch {
 public:
  GrantSearch(Reader& reader, const Access& access) : reader_(reader), access_(access) {}

  void add_bindings(const Kind& kind, std::string_view ns) {
    for (const store::EntryPtr& entry : reader_.list(kind, ns)) {
      if (reader_.is_out_of_time()) return;
      const json::Value binding = object_of(*entry);
      const std::string home = binding.get_string_path({"metadata", "namespace"});
      const Kind* role_kind = reader_.kind_of(kRbacVersion, binding.get_string_path({"roleRef", "kind"}));
      if (role_kind == nullptr) continue;
      const std::string role = binding.get_string_path({"roleRef", "name"});
      const Granted& granted = of_role(*role_kind, role_kind->resource->namespaced ? home : "", role);
      if (!granted.is_whole && granted.names.empty()) continue;
      for (json::Value subject : json::list_at(binding, "subjects")) {
        if (grants.size() == kMostGrants || bytes_ > kMostGrantBytes) return reader_.note_cut();
        subject.erase("apiGroup");
        if (subject.get_string("kind") != "ServiceAccount")
          subject.erase("namespace");  // it has no effect, but would make a user look like an account
        else if (subject.get_string("namespace").empty())
          subject.set("namespace", home);
        grants.push_back(json::Value::object({{"subject", std::move(subject)},
                                              {"binding", reference_to(kind, *entry)},
                                              {"role", reference_to(*role_kind, home, role)}}));
        if (!granted.is_whole) grants.back().set("onlyNames", json::list_of_strings(granted.names));
        if (granted.omitted_names > 0) grants.back().set("omittedNames", granted.omitted_names);
        bytes_ += json::write(grants.back()).size();
      }
    }
  }

  json::Array grants;

 private:
  const Granted& of_role(const Kind& kind, const std::string& ns, const std::string& name) {
    const auto [known, is_new] = roles_.try_emplace(ns + "/" + name);
    if (!is_new) return known->second;
    const api::ApiResult<store::EntryPtr> role = reader_.get(kind, ns, name);
    if (role.ok())
      known->second = granted_by(object_of(**role), access_);
    else if (role.error().code == 403)
      reader_.note_not_searched(kind);
    return known->second;
  }

  Reader& reader_;
  const Access& access_;
  TextMap<Granted> roles_;
  std::size_t bytes_ = 0;
};

api::ApiResult<json::Value> answer_who_can(const Request& request) {
  Reader& reader = request.reader;
  const std::string verb = request.query.text("verb"), target = request.query.text("kind");
  const std::string name = request.query.text("name");
  std::string ns = request.query.text("namespace");
  Access access{.verb = verb, .name = name};
  bool reads_role_bindings = false;
  if (target.starts_with('/')) {
    access.path = target;
  } else {
    const std::size_t slash = target.find('/');
    COX_ASSIGN_OR_RETURN(const Kind* kind, reader.kind_named(target.substr(0, slash)));
    access.group = kind->resource->group;
    access.resource = kind->resource->plural;
    if (slash != target.npos) access.subresource = std::string_view(target).substr(slash + 1);
    const bool is_namespace = name_of_kind(*kind) == "namespaces" && !name.empty();
    if (is_namespace) ns = name;  // a RoleBinding can open its own Namespace
    reads_role_bindings = kind->resource->namespaced || is_namespace;
  }
  GrantSearch search(reader, access);
  search.add_bindings(*reader.kind_of(kRbacVersion, "ClusterRoleBinding"), "");
  if (reads_role_bindings) search.add_bindings(*reader.kind_of(kRbacVersion, "RoleBinding"), ns);
  std::ranges::stable_sort(search.grants, {}, [](const json::Value& grant) {
    return grant.get_string_path({"subject", "kind"}) + "/" + grant.get_string_path({"subject", "name"});
  });
  return json::Value::object({{"grants", std::move(search.grants)}});
}

}  // namespace

Endpoint make_who_can() {
  return {
      .name = "who-can",
      .help = "Lists the subjects that RBAC allows an action, with the binding and the role that grant it.",
      .parameters = {required_parameter("verb", "The verb, such as get or delete."),
                     required_parameter("kind", "A kind such as secrets or pods/exec, or a path."),
                     text_parameter("name", "The name of one object."),
                     text_parameter("namespace", "The namespace. Without it, all namespaces are searched.")},
      .answer = answer_who_can};
}

}  // namespace coxswain::registry::insight
