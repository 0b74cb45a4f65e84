#include "libs/registry/insight/relations.h"

#include <algorithm>
#include <set>

#include "libs/common/json/compact_text.h"
#include "libs/common/json/members.h"
#include "libs/common/json/paths.h"
#include "libs/registry/authorization/pod_references.h"
#include "libs/registry/documents/selection.h"
#include "libs/registry/insight/word_search.h"

namespace coxswain::registry::insight {
namespace {

// Collects the references of one object, each once.
class Links {
 public:
  Links(Reader& reader, const json::Value& object)
      : reader_(reader), ns_(object.get_string_path({"metadata", "namespace"})) {}

  void add(std::string_view relation, const Kind* kind, const std::string& name, bool is_optional = false) {
    if (kind == nullptr || name.empty() || (kind->resource->namespaced && ns_.empty())) return;
    if (reader_.is_out_of_time() || !known_.emplace(kind, name).second) return;
    const api::ApiResult<store::EntryPtr> entry = reader_.get(*kind, ns_, name);
    all.push_back({relation, kind, kind->resource->namespaced ? ns_ : "", name, entry.value_or(nullptr),
                   !entry.ok() && entry.error().code == 403, is_optional});
  }
  void add(std::string_view relation, std::string_view kind, const std::string& name,
           bool is_optional = false) {
    add(relation, reader_.kind_named(kind).value_or(nullptr), name, is_optional);
  }

  // `selector` is a LabelSelector.
  void add_pods(const json::Value& selector) {
    const Result<api::LabelSelector> parsed = api::LabelSelector::from_json(selector);
    if (!parsed.ok() || selector.is_null()) return;
    const Kind& pods = *reader_.kind_of("v1", "Pod");
    const api::ApiResult<Selection> selection = Selection::parse(*pods.resource, parsed->to_string(), "");
    if (!selection.ok()) return;
    for (store::EntryPtr& pod : reader_.list(pods, ns_, &*selection))
      all.push_back({"selects", &pods, ns_, std::string(split_key(pod->key).name), pod});
  }

  std::vector<Related> all;

 private:
  Reader& reader_;
  const std::string ns_;
  std::set<std::pair<const Kind*, std::string>> known_;
};

std::vector<std::string_view> uids_in_list(std::string_view stored, std::size_t at) {
  std::vector<std::string_view> uids;
  for (; at < stored.size() && (stored[at] == '[' || stored[at] == ',');
       at = json::behind_value(stored, at + 1)) {
    const std::size_t uid = json::find_member(stored, at + 1, "uid");
    if (uid < stored.size() && stored[uid] == '"') uids.push_back(json::string_at(stored, uid));
  }
  return uids;
}

// Adds the names in all references with `optional: true`.
void add_optional_names(const json::Value& value, TextSet& names) {
  if (value.is_array()) {
    for (const json::Value& item : value.as_array()) add_optional_names(item, names);
  } else if (value.is_object()) {
    if (value.get_bool("optional")) names.insert(value.get_string("name", value.get_string("secretName")));
    for (const json::Member& member : value.as_object()) add_optional_names(member.second, names);
  }
}

void link_pod(const json::Value& pod, Links& links) {
  TextSet optional;
  add_optional_names(pod, optional);
  for (const json::Value& secret : json::list_at_path(pod, {"spec", "imagePullSecrets"}))
    optional.insert(secret.get_string("name"));
  for (const PodReference& used : references_of(pod)) {
    // The claim of an ephemeral volume begins with the name of the pod, which a template lacks.
    if (!used.name.starts_with('-'))
      links.add("uses", used.resource, used.name, optional.contains(used.name));
  }
  links.add("runs on", "nodes", pod.get_string_path({"spec", "nodeName"}));
}

void link_ingress(const json::Value& spec, Links& links) {
  links.add("routes to", "services", spec.get_string_path({"defaultBackend", "service", "name"}));
  for (const json::Value& rule : json::list_at(spec, "rules")) {
    for (const json::Value& path : json::list_at_path(rule, {"http", "paths"}))
      links.add("routes to", "services", path.get_string_path({"backend", "service", "name"}));
  }
  for (const json::Value& tls : json::list_at(spec, "tls"))
    links.add("uses", "secrets", tls.get_string("secretName"));
  links.add("uses", "ingressclasses", spec.get_string("ingressClassName"));
}

}  // namespace

std::vector<std::string_view> owner_uids(std::string_view stored) {
  return uids_in_list(stored,
                      json::find_member(stored, json::find_member(stored, 0, "metadata"), "ownerReferences"));
}

Dependents::Dependents(Reader& reader, std::string_view ns, bool unfiltered) {
  std::vector<const Kind*> kinds;
  for (const Kind* kind : reader.kinds()) {
    if (!ns.empty() && !kind->resource->namespaced) continue;
    kinds.push_back(kind);
    // Each question to a webhook starts the endpoint again, so they come first.
    if (!unfiltered) reader.may("list", *kind, ns);
  }
  for (const Kind* kind : kinds) {
    const auto add = [&](const Entries& entries) {
      // A search is faster than following the structure. It may find the list of a template, so of() checks
      // again.
      constexpr std::string_view kMember = R"(,"ownerreferences":[)";
      for (std::size_t i = 0; i < entries.size(); ++i) {
        const std::string_view stored = entries[i]->value;
        const std::size_t at =
            find_ignoring_case(stored, kMember, entries[std::min(i + 1, entries.size() - 1)]->value.data());
        if (at == stored.npos) continue;
        if (reader.is_out_of_time()) return false;
        for (const std::string_view uid : uids_in_list(stored, at + kMember.size() - 1)) {
          std::vector<Object>& known = by_owner_[uid];
          if (known.empty() || known.back().entry != entries[i]) known.push_back({kind, entries[i]});
        }
      }
      return true;
    };
    if (unfiltered)
      reader.unfiltered_scan(*kind, ns, add, nullptr);
    else
      reader.scan(*kind, ns, add);
  }
}

std::vector<Dependents::Object> Dependents::of(const Kind& kind, const store::Entry& owner) const {
  return of(kind, owner.key, uid_text(owner.value));
}

std::vector<Dependents::Object> Dependents::of(const Kind& kind, std::string_view key,
                                               std::string_view uid) const {
  const auto found = by_owner_.find(uid);
  if (found == by_owner_.end()) return {};
  std::vector<Object> objects = found->second;
  std::erase_if(objects, [&](const Object& one) {
    // The garbage collector ignores a reference to an owner in another namespace.
    if (kind.resource->namespaced &&
        (!one.kind->resource->namespaced || split_key(one.entry->key).ns != split_key(key).ns))
      return true;
    return std::ranges::count(owner_uids(one.entry->value), found->first) == 0;
  });
  return objects;
}

std::vector<Related> owners_of(Reader& reader, const json::Value& object) {
  Links links(reader, object);
  for (const json::Value& owner : json::list_at_path(object, {"metadata", "ownerReferences"})) {
    const std::size_t known = links.all.size();
    links.add("owner", reader.kind_of(owner.get_string("apiVersion"), owner.get_string("kind")),
              owner.get_string("name"));
    if (links.all.size() == known) continue;
    store::EntryPtr& entry = links.all.back().entry;
    if (entry != nullptr && uid_text(entry->value) != owner.get_string("uid")) entry = nullptr;
  }
  return std::move(links.all);
}

std::vector<Related> used_by(Reader& reader, const Kind& kind, const json::Value& object) {
  if (kind.resource->custom) return {};
  const json::Value& spec = json::member_or_null(object, "spec");
  const std::string_view plural = kind.resource->plural;
  Links links(reader, object);
  if (plural == "pods") link_pod(object, links);
  if (plural == "ingresses") link_ingress(spec, links);
  for (const json::Value* pod :
       {spec.find("template"), spec.find_path({"jobTemplate", "spec", "template"})}) {
    if (pod != nullptr) link_pod(*pod, links);
  }
  if (const json::Value* selector = json::object_at(spec, "selector")) {
    if (plural == "services" && !selector->as_object().empty())
      links.add_pods(json::Value::object({{"matchLabels", *selector}}));
    if (plural == "poddisruptionbudgets") links.add_pods(*selector);
  }
  if (const json::Value* selector = spec.find("podSelector")) links.add_pods(*selector);
  if (const json::Value* target = spec.find("scaleTargetRef"))
    links.add("scales", reader.kind_of(target->get_string("apiVersion"), target->get_string("kind")),
              target->get_string("name"));
  if (plural == "persistentvolumeclaims") {
    links.add("uses", "persistentvolumes", spec.get_string("volumeName"));
    links.add("uses", "storageclasses", spec.get_string("storageClassName"), true);
  }
  if (const json::Value* role = object.find("roleRef"))
    links.add("uses", reader.kind_of("rbac.authorization.k8s.io/v1", role->get_string("kind")),
              role->get_string("name"));
  return std::move(links.all);
}

}  // namespace coxswain::registry::insight
