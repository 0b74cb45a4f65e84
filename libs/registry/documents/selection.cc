#include "libs/registry/documents/selection.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <span>
#include <tuple>

#include "libs/common/base/text_map.h"
#include "libs/registry/custom/definition.h"

namespace coxswain::registry {
namespace {

std::string_view field_value(const store::Entry& entry, const Selectable& selectable, std::string_view key) {
  if (key == "metadata.name") return split_key(entry.key).name;
  if (key == "metadata.namespace") return split_key(entry.key).ns;
  return selectable.field(key);
}

bool is_pod(const api::schema::Resource& resource) {
  return resource.group.empty() && resource.kind == "Pod";
}

bool may_select(const api::schema::Resource& resource, std::string_view field) {
  if (field == "metadata.name") return true;
  // Kubernetes accepts this field, but its value is always "".
  if (is_pod(resource) && field == "status.podIPs") return true;
  // As in Kubernetes, a cluster-scoped kind accepts this field unless it has its own list of fields.
  if (field == "metadata.namespace")
    return resource.namespaced || (resource.field_selectors.empty() && custom_kind(resource) == nullptr);
  return std::ranges::contains(resource.field_selectors, field);
}

using Op = api::Requirement::Op;

// Whether the requirement fails for an object that lacks the label.
bool needs_label(const api::Requirement& requirement) {
  return requirement.op != Op::kNotIn && requirement.op != Op::kNotExists;
}

// Merges requirements with the same key and operator into one. Their values must be sorted.
api::Requirement combine(std::span<api::Requirement> same) {
  if (same.size() == 1) return std::move(same[0]);
  api::Requirement one = combine(same.first(same.size() / 2));
  const api::Requirement other = combine(same.subspan(same.size() / 2));
  const std::vector<std::string> mine = std::move(one.values);
  const std::vector<std::string>& more = other.values;
  one.values.clear();
  const auto add = std::back_inserter(one.values);
  if (one.op == Op::kIn) {
    std::set_intersection(mine.begin(), mine.end(), more.begin(), more.end(), add);
  } else if (one.op == Op::kNotIn) {
    one.values.reserve(mine.size() + more.size());
    std::set_union(mine.begin(), mine.end(), more.begin(), more.end(), add);
  } else if (one.op == Op::kGreater || one.op == Op::kLess) {
    one.values = mine;
    if (one.matches(&more[0])) one.values = more;
  }
  return one;
}

// Returns at most one requirement for each key and operator; those that need a label come first. Every event
// of a watch is checked against them, so duplicates from a client must not add to the cost.
std::vector<api::Requirement> combined(std::vector<api::Requirement> requirements) {
  for (api::Requirement& requirement : requirements) {
    if (requirement.op == Op::kEquals) requirement.op = Op::kIn;
    if (requirement.op == Op::kNotEquals) requirement.op = Op::kNotIn;
  }
  const auto place = [](const api::Requirement& requirement) {
    return std::make_tuple(!needs_label(requirement), std::string_view(requirement.key), requirement.op);
  };
  std::sort(requirements.begin(), requirements.end(),
            [&](const auto& a, const auto& b) { return place(a) < place(b); });
  std::vector<api::Requirement> out;
  for (auto from = requirements.begin(); from != requirements.end();) {
    const auto to = std::find_if(from, requirements.end(),
                                 [&](const auto& requirement) { return place(requirement) != place(*from); });
    out.push_back(combine({from, to}));
    from = to;
  }
  return out;
}

bool accepts(const api::Requirement& requirement, std::optional<std::string_view> value) {
  if (!value) return requirement.matches(nullptr);
  const std::string text(*value);
  return requirement.matches(&text);
}

// The requirements and the labels are both sorted by key, and each requirement matches an object without its
// label. So the items of the shorter list are looked up in the longer one.
bool none_refuses(std::span<const api::Requirement> requirements, std::string_view text,
                  const Selectable& selectable) {
  if (requirements.size() <= selectable.labels()) {
    return std::all_of(requirements.begin(), requirements.end(), [&](const api::Requirement& requirement) {
      return accepts(requirement, selectable.label(text, requirement.key));
    });
  }
  for (std::size_t i = 0; i < selectable.labels(); ++i) {
    const auto [key, value] = selectable.label_at(text, i);
    auto at = std::lower_bound(
        requirements.begin(), requirements.end(), key,
        [](const auto& requirement, std::string_view name) { return requirement.key < name; });
    for (; at != requirements.end() && at->key == key; ++at) {
      if (!accepts(*at, value)) return false;
    }
  }
  return true;
}

// The terms for the store's sieve. The term of a name means that the object has this label or field.
store::SieveTerm label_term(std::string_view key) { return hash_text(key); }
store::SieveTerm field_term(std::string_view name) { return ~hash_text(name); }
// The factor keeps `a=b` apart from `b=a`.
store::SieveTerm value_term(store::SieveTerm name, std::string_view value) {
  return 3 * name + hash_text(value);
}

store::SieveTerms value_terms(const api::Requirement& requirement) {
  const store::SieveTerm name = label_term(requirement.key);
  store::SieveTerms terms;
  for (const std::string& value : requirement.values) terms.push_back(value_term(name, value));
  return terms;
}

// Returns the version whose fields the store's index has, or null if it has none. All versions of a custom
// kind share the index, and only a webhook could tell the fields of some objects.
const api::schema::Resource* indexed_version(const api::schema::Resource& resource) {
  const CustomKind* kind = custom_kind(resource);
  if (kind != nullptr && !kind->definition.webhook.is_null()) return nullptr;
  const api::schema::Resource& version = kind != nullptr ? kind->definition.storage_version() : resource;
  return version.field_selectors.empty() ? nullptr : &version;
}

// It attaches nothing to the entry, so an object that no client selects takes no more memory.
void list_terms(const api::schema::Resource* indexed, const Strategy& strategy, const store::Entry& entry,
                store::SieveTerms& out) {
  static const store::SieveTerm kName = field_term("metadata.name"),
                                kNamespace = field_term("metadata.namespace");
  const auto add_field = [&](store::SieveTerm name, std::string_view value) {
    if (value.empty()) return;
    out.push_back(name);
    out.push_back(value_term(name, value));
  };
  const KeyParts key = split_key(entry.key);
  add_field(kName, key.name);
  add_field(kNamespace, key.ns);
  visit_labels(entry.value, [&](std::size_t label, std::size_t value) {
    out.push_back(label_term(json::string_at(entry.value, label)));
    out.push_back(value_term(out.back(), json::string_at(entry.value, value)));
    return out.size() <= store::kMostTerms;
  });
  if (indexed == nullptr || out.size() > store::kMostTerms) return;
  const auto add_fields = [&](const auto& fields) {
    for (const auto& [name, value] : fields) add_field(field_term(name), value);
  };
  if (custom_kind(*indexed) == nullptr && entry.attachment() != nullptr)
    return add_fields(selectable_of(*indexed, strategy, entry)->fields());
  add_fields(read_fields(*indexed, strategy, entry));
}

auto place_of(const api::FieldTerm& term) {
  return std::make_tuple(!term.equals, std::string_view(term.field), std::string_view(term.value));
}

}  // namespace

api::ApiResult<Selection> Selection::parse(const api::schema::Resource& resource, std::string_view labels,
                                           std::string_view fields) {
  Selection selection;
  Result<api::LabelSelector> parsed = api::LabelSelector::parse(labels);
  if (!parsed.ok()) return api::bad_request(parsed.error().message);
  selection.labels_ = combined(parsed->requirements());
  Result<std::vector<api::FieldTerm>> terms = api::parse_field_selector(fields);
  if (!terms.ok()) return api::bad_request(terms.error().message);
  for (api::FieldTerm& term : *terms) {
    if (is_pod(resource) && term.field == "spec.host") term.field = "spec.nodeName";  // its earlier name
    if (!may_select(resource, term.field)) {
      return api::bad_request("field label not supported: " + term.field);
    }
    if (term.field == "metadata.namespace" && !resource.namespaced) {
      // The term holds for all objects or for none, like a comparison of the name with "".
      term.equals = term.equals != term.value.empty();
      term.field = "metadata.name";
      term.value.clear();
      continue;
    }
    if (custom_kind(resource) != nullptr && !term.field.starts_with("metadata."))
      selection.reads_custom_fields_ = true;
    if (!term.equals) continue;
    if (term.field == "metadata.name") selection.name_ = term.value;
    if (term.field == "metadata.namespace") selection.ns_ = term.value;
  }
  std::sort(terms->begin(), terms->end(),
            [](const auto& a, const auto& b) { return place_of(a) < place_of(b); });
  const auto is_same = [](const auto& a, const auto& b) { return place_of(a) == place_of(b); };
  terms->erase(std::unique(terms->begin(), terms->end(), is_same), terms->end());
  selection.fields_ = std::move(*terms);
  return selection;
}

bool Selection::selects(const api::schema::Resource& resource, const Strategy& strategy,
                        const store::Entry& entry) const {
  if (everything()) return true;
  if (reads_custom_fields_)
    return matches(entry, Selectable(entry.value, read_fields(resource, strategy, entry)));
  return matches(entry, *selectable_of(resource, strategy, entry));
}

store::Sieve Selection::sieve(const api::schema::Resource& resource, const Strategy& strategy) const {
  const CustomKind* kind = custom_kind(resource);
  const api::schema::Resource* indexed = indexed_version(resource);
  store::Sieve sieve;
  sieve.describe = [indexed, &strategy](const store::Entry& entry, store::SieveTerms& out) {
    list_terms(indexed, strategy, entry, out);
    return true;
  };
  // The definition decides which fields there are, and their defaults.
  if (kind != nullptr && indexed != nullptr) sieve.edition = kind->definition.entry->mod_revision;
  // A conversion webhook may change the labels before such a selector sees them.
  if (reads_custom_fields_ && !kind->definition.webhook.is_null()) return sieve;
  store::SieveTerms unwanted;
  const auto require = [&](bool is_wanted, store::SieveTerms terms) {
    if (is_wanted)
      sieve.wanted.emplace_back(std::move(terms));
    else
      unwanted.insert(unwanted.end(), terms.begin(), terms.end());
  };
  for (const api::FieldTerm& term : fields_) {
    if (indexed != &resource && term.field != "metadata.name" && term.field != "metadata.namespace") continue;
    const store::SieveTerm name = field_term(term.field);
    // An empty field is the same as none.
    term.value.empty() ? require(!term.equals, {name}) : require(term.equals, {value_term(name, term.value)});
  }
  for (const api::Requirement& label : labels_) {
    const bool has_values = label.op == Op::kIn || label.op == Op::kNotIn;
    require(needs_label(label), has_values ? value_terms(label) : store::SieveTerms{label_term(label.key)});
  }
  sieve.unwanted = store::TermSet(std::move(unwanted));
  return sieve;
}

bool Selection::matches(const store::Entry& entry, const Selectable& selectable) const {
  // The check stops at the first missing label, so it takes no more steps than there are labels.
  const auto refusing = std::partition_point(labels_.begin(), labels_.end(), needs_label);
  for (auto at = labels_.begin(); at != refusing; ++at) {
    if (!accepts(*at, selectable.label(entry.value, at->key))) return false;
  }
  if (!none_refuses({refusing, labels_.end()}, entry.value, selectable)) return false;
  // This loop also ends early: a field has one value, so of two terms with different values, one fails.
  auto at = fields_.begin();
  for (; at != fields_.end() && at->equals; ++at) {
    if (field_value(entry, selectable, at->field) != at->value) return false;
  }
  while (at != fields_.end()) {
    const std::string_view field = at->field, value = field_value(entry, selectable, field);
    const auto end =
        std::partition_point(at, fields_.end(), [&](const auto& term) { return term.field == field; });
    // The value is not copied, because it can have a megabyte.
    const auto same = std::partition_point(at, end, [&](const auto& term) { return term.value < value; });
    if (same != end && same->value == value) return false;
    at = end;
  }
  return true;
}

}  // namespace coxswain::registry
