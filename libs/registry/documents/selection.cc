#include "libs/registry/documents/selection.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <span>
#include <tuple>

#include "libs/common/base/strings.h"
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
  return std::find(resource.field_selectors.begin(), resource.field_selectors.end(), field) !=
         resource.field_selectors.end();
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

std::uint32_t sieve_term(std::string_view key) { return fnv1a_32(key); }
std::uint32_t sieve_term(std::string_view key, std::string_view value) {
  // Only this many bytes are hashed, because a field can have a megabyte and false positives are allowed.
  constexpr std::size_t kMostHashed = 256;
  return 31 * fnv1a_32(key) + fnv1a_32(value.substr(0, kMostHashed));
}

void list_terms(const Selectable& selectable, const store::Entry& entry, store::Terms& out) {
  out.push_back(sieve_term("metadata.name", split_key(entry.key).name));
  for (std::size_t i = 0; i < selectable.labels(); ++i) {
    const auto [key, value] = selectable.label_at(entry.value, i);
    out.insert(out.end(), {sieve_term(key), sieve_term(key, value)});
  }
  for (const auto& [name, value] : selectable.fields()) out.push_back(sieve_term(name, value));
}

enum class TraitKind : char { kLabel, kLabelValue, kField };

// Leaves out long and numerous traits, which is safe: the store then skips fewer objects.
void add_trait(TraitKind kind, std::string_view key, std::string_view value, store::Traits& out) {
  constexpr std::size_t kMostTraits = 48, kMostBytes = 254;
  static_assert(sizeof(hash_text("")) == sizeof(out[0]));
  if (out.size() >= kMostTraits || key.size() + value.size() > kMostBytes) return;
  char text[2 + kMostBytes] = {static_cast<char>(kind), static_cast<char>(key.size())};
  const char* end = std::copy(value.begin(), value.end(), std::copy(key.begin(), key.end(), text + 2));
  out.push_back(hash_text({text, static_cast<std::size_t>(end - text)}));
}

void list_traits(const Selectable& selectable, const store::Entry& entry, store::Traits& out) {
  constexpr std::size_t kMostLabels = 20;
  add_trait(TraitKind::kField, "metadata.namespace", split_key(entry.key).ns, out);
  for (const auto& [name, value] : selectable.fields()) add_trait(TraitKind::kField, name, value, out);
  for (std::size_t i = 0; i < std::min(selectable.labels(), kMostLabels); ++i) {
    const auto [key, value] = selectable.label_at(entry.value, i);
    add_trait(TraitKind::kLabel, key, "", out);
    add_trait(TraitKind::kLabelValue, key, value, out);
  }
}

store::Traits unwanted_traits(std::span<const api::Requirement> labels,
                              std::span<const api::FieldTerm> fields) {
  store::Traits traits;
  for (const api::FieldTerm& term : fields) {
    if (!term.equals && term.field != "metadata.name")
      add_trait(TraitKind::kField, term.field, term.value, traits);
  }
  for (const api::Requirement& label : labels) {
    if (label.op == Op::kNotExists) add_trait(TraitKind::kLabel, label.key, "", traits);
    if (label.op != Op::kNotIn) continue;
    for (const std::string& value : label.values) add_trait(TraitKind::kLabelValue, label.key, value, traits);
  }
  return traits;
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
  selection.fields_ = std::move(*terms);
  return selection;
}

bool Selection::selects(const api::schema::Resource& resource, const Strategy& strategy,
                        const store::Entry& entry) const {
  if (everything()) return true;
  if (reads_custom_fields_) return matches(entry, custom_selectable(resource, strategy, entry));
  return matches(entry, *selectable_of(resource, strategy, entry));
}

store::Sieve Selection::sieve(const api::schema::Resource& resource, const Strategy& strategy) const {
  // The number of terms is limited, because the store looks each term up many times.
  constexpr std::size_t kMostLists = 8, kMostChoices = 32;
  store::Sieve sieve;
  // A conversion webhook may change the labels before such a selector sees them.
  if (reads_custom_fields_) return sieve;
  sieve.describe = [&resource, &strategy](const store::Entry& entry, store::Terms& out) {
    list_terms(*selectable_of(resource, strategy, entry), entry, out);
  };
  sieve.list_traits = [&resource, &strategy](const store::Entry& entry, store::Traits& out) {
    list_traits(*selectable_of(resource, strategy, entry), entry, out);
  };
  sieve.unwanted = unwanted_traits(labels_, fields_);
  for (const api::FieldTerm& term : fields_) {
    if (term.equals && !term.value.empty() && term.field != "metadata.namespace")
      sieve.wanted.push_back({sieve_term(term.field, term.value)});
  }
  for (const api::Requirement& requirement : labels_) {
    if (!needs_label(requirement)) break;
    store::Terms& choices = sieve.wanted.emplace_back();
    if (requirement.op != Op::kIn || requirement.values.size() > kMostChoices) {
      choices.push_back(sieve_term(requirement.key));
      continue;
    }
    for (const std::string& value : requirement.values) choices.push_back(sieve_term(requirement.key, value));
  }
  if (sieve.wanted.size() > kMostLists) sieve.wanted.resize(kMostLists);
  return sieve;
}

store::Sieve preparing_sieve(const api::schema::Resource& resource, const Strategy& strategy,
                             std::function<bool()> goes_on) {
  // Labels can be found without parsing, so an object that no client selects need not keep a Selectable in
  // memory.
  const auto describer = [&resource, &strategy](auto list) {
    return [&resource, &strategy, list](const store::Entry& entry, auto& out) {
      if (resource.field_selectors.empty() && entry.attachment() == nullptr)
        return list(Selectable(entry.value, {}), entry, out);
      list(*selectable_of(resource, strategy, entry), entry, out);
    };
  };
  return {.describe = describer(list_terms),
          .list_traits = describer(list_traits),
          .keeps_preparing = std::move(goes_on)};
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
