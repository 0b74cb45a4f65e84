#include "libs/registry/insight/reader.h"

#include <algorithm>
#include <set>

#include "libs/api/meta/group_version.h"
#include "libs/common/base/cpu_time.h"
#include "libs/common/base/strings.h"
#include "libs/registry/authorization/node_access.h"
#include "libs/registry/authorization/rule_cost.h"
#include "libs/registry/custom/definition.h"
#include "libs/registry/documents/selection.h"
#include "libs/registry/documents/stored_managers.h"
#include "libs/registry/insight/secret_values.h"
#include "libs/registry/request/authorization.h"
#include "libs/registry/request/respond.h"
#include "libs/registry/request/webhook_reviews.h"

namespace coxswain::registry::insight {
namespace {

// One run of an endpoint holds a worker for at most this much processor time.
constexpr std::int64_t kMostRunMs = 500;

bool is_stored_version(const Kind& kind) {
  if (const CustomKind* custom = custom_kind(*kind.resource))
    return custom == &custom->definition.storage_version() || !custom->definition.storage_version().served;
  return kind.strategy->to_storage == nullptr &&
         std::ranges::count(kind.resource->verbs, std::string_view("watch")) != 0;
}

// A slash would reach the keys of another namespace than the authorized one.
bool is_key_part(std::string_view text) { return !text.contains('/'); }

Access access_of(std::string_view verb, const Kind& kind, std::string_view ns, std::string_view name) {
  const api::schema::Resource& resource = *kind.resource;
  // A RoleBinding must not open a kind that has no namespaces. But a Namespace counts as inside itself.
  if (!resource.namespaced)
    ns = resource.group.empty() && resource.plural == "namespaces" && verb != "list" ? name : "";
  return {.verb = verb, .group = resource.group, .resource = resource.plural, .ns = ns, .name = name};
}

Reader::Visit collect_selected(const Kind& kind, const Selection* selection, Entries& out) {
  return [&kind, selection, &out](Entries& part) {
    for (store::EntryPtr& entry : part) {
      if (selection == nullptr || selection->selects(*kind.resource, *kind.strategy, *entry))
        out.push_back(std::move(entry));
    }
    return true;
  };
}

}  // namespace

std::string name_of_kind(const Kind& kind) {
  return api::GroupResource{std::string(kind.resource->group), std::string(kind.resource->plural)}
      .qualified();
}

json::Value object_of(const store::Entry& entry) {
  api::ApiResult<json::Value> object = decode_without(entry.value, managed_fields_text(entry.value));
  return object.ok() ? *std::move(object) : json::Value::object();
}

json::Value served_object(const Kind& kind, const store::Entry& entry) {
  return served_form(*kind.resource, *kind.strategy, entry, object_of(entry));
}

json::Value describe_kind(const Kind& kind) {
  return json::Value::object({{"apiVersion", api_version(*kind.resource)},
                              {"kind", kind.resource->kind},
                              {"resource", name_of_kind(kind)},
                              {"namespaced", kind.resource->namespaced}});
}

json::Value reference_to(const Kind& kind, std::string_view ns, std::string_view name) {
  json::Value out = json::Value::object({{"apiVersion", api_version(*kind.resource)},
                                         {"kind", kind.resource->kind},
                                         {"resource", name_of_kind(kind)}});
  if (kind.resource->namespaced) out.set("namespace", ns);
  out.set("name", name);
  return out;
}

json::Value reference_to(const Kind& kind, const store::Entry& entry) {
  const KeyParts key = split_key(entry.key);
  return reference_to(kind, key.ns, key.name);
}

Reader::Reader(const Call& call, bool asks_webhook)
    : call_(call),
      asks_webhook_(asks_webhook),
      began_cpu_us_(thread_cpu_us()),
      next_look_ms_(call.core.clock.now_ms() + kMostRunMs) {
  for (const Kind& kind : call.catalogue->entries()) {
    const bool is_known = !kinds_.empty() && kinds_.back()->resource->plural == kind.resource->plural &&
                          kinds_.back()->resource->group == kind.resource->group;
    if (kind.resource->served && !is_known && is_stored_version(kind)) kinds_.push_back(&kind);
  }
  // A custom kind must not take a name away from a built-in one.
  std::ranges::stable_partition(kinds_, [](const Kind* kind) { return !kind->resource->custom; });
}

api::ApiResult<const Kind*> Reader::kind_named(std::string_view name) const {
  const std::size_t dot = name.find('.');
  const std::string word = to_lower(name.substr(0, dot));
  for (const Kind* kind : kinds_) {
    const api::schema::Resource& resource = *kind->resource;
    if (dot != name.npos && name.substr(dot + 1) != resource.group) continue;
    if (word == resource.plural || word == resource.singular || iequals(word, resource.kind) ||
        std::ranges::count(resource.short_names, word) != 0)
      return kind;
  }
  return api::bad_request("the server stores no kind \"" + std::string(name) +
                          "\"; `coxctl api-resources` lists the kinds");
}

const Kind* Reader::kind_of(std::string_view api_version, std::string_view kind) const {
  const auto [group, version] = api::split_api_version(api_version);
  for (const Kind* one : kinds_) {
    if (one->resource->kind == kind && one->resource->group == group) return one;
  }
  return nullptr;
}

const UserInfo& Reader::user() const { return call_.user; }

bool Reader::may(const Access& access) {
  // Each such question would search the pods of the node.
  if (const auto node = node_of(user()); node && node_may(*node, access, {}) == Permission::kIfRelated)
    return false;
  const bool allowed = registry::may(call_, user(), access);
  if (!has_open_review(call_)) return allowed;
  if (asks_webhook_) {
    is_late_ = true;  // this run will be discarded
  } else {
    const std::lock_guard lock(call_.reviews->mutex);
    call_.reviews->open.clear();
  }
  return false;
}

bool Reader::may(std::string_view verb, const Kind& kind, std::string_view ns, std::string_view name) {
  return may(access_of(verb, kind, ns, name));
}

bool Reader::may_read(const Kind& kind, std::string_view ns, std::string_view name) {
  return may("get", kind, ns, name) || may("list", kind, ns, name);
}

bool Reader::may_read_anything(std::string_view ns) {
  if (call_.reviews != nullptr) return true;  // only the webhook knows what it allows
  if (std::ranges::any_of(kinds_, [&](const Kind* kind) { return may("list", *kind, ns); })) return true;
  for (const auto& [home, rules] : own_rules(ns)) {
    for (const PolicyRule& rule : rules) {
      const std::string_view name = rule.names.empty() ? std::string_view() : rule.names[0];
      const auto opens = [&](const Kind* kind) {
        return allows(rule, access_of("get", *kind, home, name)) ||
               allows(rule, access_of("list", *kind, home, name));
      };
      if (is_out_of_time() || std::ranges::any_of(kinds_, opens)) return true;
    }
  }
  return is_out_of_time();
}

api::Status Reader::refusal(std::string_view verb, const Kind& kind, std::string_view ns,
                            std::string_view name) const {
  return api::forbidden({std::string(kind.resource->group), std::string(kind.resource->plural)},
                        std::string(name), describe_refusal(user().name, access_of(verb, kind, ns, name)));
}

api::ApiResult<store::EntryPtr> Reader::get(const Kind& kind, std::string_view ns, std::string_view name) {
  if (kind.resource->namespaced && ns.empty())
    return api::bad_request(name_of_kind(kind) + " are in namespaces: name the namespace, too");
  if (!may_read(kind, ns, name)) return refusal("get", kind, ns, name);
  if (store::EntryPtr entry = unfiltered_get(kind, ns, name)) return entry;
  return api::not_found({std::string(kind.resource->group), std::string(kind.resource->plural)},
                        std::string(name));
}

store::EntryPtr Reader::unfiltered_get(const Kind& kind, std::string_view ns, std::string_view name) {
  if (!is_key_part(ns) || !is_key_part(name)) return nullptr;
  Result<store::EntryPtr> entry = call_.core.store.get(object_key(*kind.resource, ns, name));
  if (entry.ok()) return without_secret_values(*std::move(entry));
  if (entry.error().code != ErrorCode::kNotFound) failure_ = status_of_store_error(entry.error());
  return nullptr;
}

bool Reader::unfiltered_scan(const Kind& kind, std::string_view ns, const Visit& visit,
                             const Selection* hint) {
  if (!kind.resource->namespaced) ns = {};
  if (!is_key_part(ns)) return true;
  const bool is_secret = kind.resource->group.empty() && kind.resource->plural == "secrets";
  // Secrets are decrypted into new memory.
  store::RangeRequest range{.prefix = key_prefix(*kind.resource, ns), .limit = is_secret ? 32U : 256U};
  const store::Sieve sieve = hint != nullptr ? hint->sieve(*kind.resource, *kind.strategy) : store::Sieve();
  if (!sieve.skips_nothing()) range.sieve = &sieve;
  while (!is_out_of_time()) {
    Result<store::RangeResult> part = call_.core.store.range(range);
    if (!part.ok()) {
      failure_ = status_of_store_error(part.error());
      return false;
    }
    if (part->entries.empty()) return true;
    range.after = part->entries.back()->key;
    if (is_secret) {
      for (store::EntryPtr& entry : part->entries) entry = without_secret_values(std::move(entry));
    }
    if (!visit(part->entries)) return false;
    if (!part->more) return true;
  }
  note_not_searched(kind, !range.after.empty());
  return false;
}

Entries Reader::unfiltered_list(const Kind& kind, std::string_view ns, const Selection* selection) {
  Entries out;
  unfiltered_scan(kind, ns, collect_selected(kind, selection, out), selection);
  return out;
}

const std::map<std::string, Reader::Rules>& Reader::own_rules(std::string_view ns) {
  const RoleBindings& roles = call_.core.roles;
  if (rules_.empty()) rules_[""] = roles.rules_of(user(), "");
  const auto add = [&](std::string_view name) {
    Rules rules = roles.rules_of(user(), name);  // begins with the cluster-wide ones
    if (rules.size() > rules_[""].size() || name == ns)
      rules_.try_emplace(std::string(name), std::move(rules));
  };
  if (!ns.empty()) {
    if (!rules_.contains(std::string(ns))) add(ns);
  } else if (!std::exchange(has_all_rules_, true)) {
    for (const store::EntryPtr& entry : unfiltered_list(*kind_of("v1", "Namespace"), "")) {
      if (is_out_of_time()) break;
      add(split_key(entry->key).name);
    }
  }
  return rules_;
}

bool Reader::scan_named(const Kind& kind, std::string_view ns, const Rules& rules, const Visit& visit,
                        bool& may_read_any) {
  // The administrator of any namespace can bind roles to the caller, and must not use up its time that way.
  // Each question for a permission may compare all strings of the rules, so long rules allow fewer names.
  constexpr std::size_t kMostNames = 1'000, kMostComparisons = 1'100'000;
  std::size_t texts = 1;
  for (const PolicyRule& rule : rules) texts += texts_of(rule);
  const std::size_t most_names = std::min(kMostNames, kMostComparisons / texts + 1);
  std::set<std::string_view> names;
  for (const PolicyRule& rule : rules) {
    if (rule.names.empty() || (!allows(rule, access_of("get", kind, ns, rule.names[0])) &&
                               !allows(rule, access_of("list", kind, ns, rule.names[0]))))
      continue;
    const std::size_t taken = std::min(rule.names.size(), most_names - names.size());
    names.insert(rule.names.begin(), rule.names.begin() + static_cast<std::ptrdiff_t>(taken));
    if (taken < rule.names.size()) note_cut();
  }
  // The permission for the first name is checked even if its object is missing, so that the notes of the
  // answer do not reveal which objects exist.
  may_read_any = may_read_any || (!names.empty() && may_read(kind, ns, *names.begin()));
  for (const std::string_view name : names) {
    if (is_out_of_time()) break;
    Entries one = {unfiltered_get(kind, ns, name)};
    if (one[0] == nullptr || !may_read(kind, ns, name)) continue;
    may_read_any = true;
    if (!visit(one)) return false;
  }
  return true;
}

void Reader::scan(const Kind& kind, std::string_view ns, const Visit& visit, const Selection* hint) {
  const auto listed = [&](std::string_view name) { return unfiltered_scan(kind, name, visit, hint); };
  scan_namespaces(kind, ns, listed, visit);
}

void Reader::scan_namespaces(const Kind& kind, std::string_view ns, const VisitNamespace& listed,
                             const Visit& named) {
  if (!kind.resource->namespaced) ns = {};
  if (may("list", kind, ns)) {
    if (is_key_part(ns)) listed(ns);
    return;
  }
  bool may_read_any = false;
  if (!ns.empty() || !kind.resource->namespaced) {
    scan_named(kind, ns, own_rules(ns).at(std::string(ns)), named, may_read_any);
  } else {
    for (const auto& [name, rules] : own_rules("")) {
      if (name.empty() || is_out_of_time()) continue;
      const Access access = access_of("list", kind, name, "");
      const bool lists =
          std::ranges::any_of(rules, [&](const PolicyRule& rule) { return allows(rule, access); }) &&
          may(access);
      may_read_any |= lists;
      if (!(lists ? listed(name) : scan_named(kind, name, rules, named, may_read_any))) break;
    }
  }
  note_not_searched(kind, may_read_any);
}

Entries Reader::list(const Kind& kind, std::string_view ns, const Selection* selection) {
  Entries out;
  scan(kind, ns, collect_selected(kind, selection, out), selection);
  return out;
}

std::size_t Reader::count(const Kind& kind, std::string_view ns) {
  if (!is_key_part(ns) || !may("list", kind, ns)) return list(kind, ns).size();
  return static_cast<std::size_t>(call_.core.store.count(key_prefix(*kind.resource, ns)));
}

bool Reader::is_out_of_time() {
  // The processor time needs a system call, so it is read only when it can have reached the limit.
  if (const std::int64_t now_ms = call_.core.clock.now_ms(); !is_late_ && now_ms >= next_look_ms_) {
    const std::int64_t left_ms = kMostRunMs - (thread_cpu_us() - began_cpu_us_) / 1000;
    next_look_ms_ = now_ms + left_ms;
    is_late_ = left_ms <= 0;
  }
  is_cut_ |= is_late_;
  return is_late_;
}

void Reader::note_not_searched(const Kind& kind, bool partly) { not_searched_[name_of_kind(kind)] |= partly; }

void Reader::add_notes(json::Value& answer) const {
  json::Array none, some;
  for (const auto& [name, partly] : not_searched_) (partly ? some : none).emplace_back(name);
  answer.set("notSearched", std::move(none));
  answer.set("partlySearched", std::move(some));
  answer.set("cut", is_cut_);
}

}  // namespace coxswain::registry::insight
