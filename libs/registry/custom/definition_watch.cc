#include "libs/registry/custom/definition_watch.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "libs/common/base/strings.h"
#include "libs/common/base/thread_cache.h"
#include "libs/common/json/compact_text.h"
#include "libs/common/json/members.h"
#include "libs/common/log/log.h"
#include "libs/registry/custom/definition_status.h"
#include "libs/registry/documents/stored_object.h"

namespace coxswain::registry {
namespace {

// Users can write the status too, so the condition Established is not sufficient.
bool can_be_served(const json::Value& object) {
  return is_established(object) && !is_built_in_group(object.get_string_path({"spec", "group"})) &&
         !object.get_string_path({"status", "acceptedNames", "kind"}).empty() &&
         !object.get_string_path({"status", "acceptedNames", "listKind"}).empty() &&
         !json::list_at_path(object, {"spec", "versions"}).empty();
}

// Schemas are nearly all of a definition, and Definition::compile() parses them when they are needed. Until
// then, only the fingerprint depends on them, so each one is replaced by its hash.
std::string with_hashed_schemas(std::string_view text) {
  std::string out;
  std::size_t copied = 0;
  std::size_t at = json::find_member(text, json::find_member(text, 0, "spec"), "versions");
  for (; at < text.size() && (text[at] == '[' || text[at] == ','); at = json::behind_value(text, at + 1)) {
    const std::size_t schema = json::find_member(text, at + 1, "schema");
    if (schema == std::string_view::npos) continue;
    out += text.substr(copied, schema - copied);
    copied = json::behind_value(text, schema);
    out += std::to_string(fnv1a_64(text.substr(schema, copied - schema)));
  }
  return out.append(text.substr(copied));
}

// `before` is the previous state of the definition, or null if it is new. Unchanged kinds are reused, so that
// their watches continue.
std::shared_ptr<const KnownDefinition> load(const store::EntryPtr& entry, const KnownDefinition* before) {
  auto known = std::make_shared<KnownDefinition>();
  known->name = entry->key.substr(kDefinitionPrefix.size());
  known->created = entry->create_revision;
  known->revision = entry->mod_revision;
  const api::ApiResult<json::Value> object = decode_stored(with_hashed_schemas(entry->value));
  if (!object.ok()) {
    log_error("a stored CustomResourceDefinition cannot be read",
              {{"name", known->name}, {"error", object.error().message}});
    return known;
  }
  known->summary = summary_of(*object);
  if (!can_be_served(*object)) return known;
  const bool same = before != nullptr && before->served != nullptr &&
                    before->served->fingerprint == Definition::fingerprint_of(*object);
  known->served = same ? before->served : std::make_shared<const Definition>(entry, *object);
  return known;
}

}  // namespace

DefinitionWatch::DefinitionWatch(store::Store& store, CurrentCatalogue& catalogue, Clock& clock, OwnCall call,
                                 std::function<void()> on_published)
    : store_(store),
      catalogue_(catalogue),
      on_published_(std::move(on_published)),
      controller_(store, clock, std::move(call)),
      follower_(store, kDefinitionPrefix, [this](const std::stop_token&) { return look(); }) {}

Result<void> DefinitionWatch::read() {
  COX_ASSIGN_OR_RETURN(const store::RangeResult all,
                       store_.range({.prefix = std::string(kDefinitionPrefix)}));
  decltype(known_) other;
  bool changed = all.entries.size() != known_.size();
  for (const store::EntryPtr& entry : all.entries) {
    const auto found = known_.find(std::string(entry->key.substr(kDefinitionPrefix.size())));
    std::shared_ptr<const KnownDefinition> known = found == known_.end() ? nullptr : found->second;
    if (known == nullptr || known->revision != entry->mod_revision) {
      known = load(entry, known.get());
      // Compiles the schema now if the kind has objects. Reading older objects needs the schema, and could
      // otherwise compile it on an I/O thread.
      if (known->served != nullptr && store_.count(key_prefix(known->served->storage_version(), "")) > 0)
        known->served->compile();
      changed = true;
    }
    other.emplace(known->name, known);
  }
  if (!changed) return {};
  release_thread_cache();  // the next change may be weeks away
  known_.swap(other);
  try {
    publish();
  } catch (const std::bad_alloc&) {
    known_.swap(other);  // restores the old state, so that the next read() retries
    return make_error(ErrorCode::kUnavailable, "out of memory");
  }
  for (const auto& [name, before] : other) {
    const auto now = known_.find(name);
    if (before->served != nullptr && (now == known_.end() || now->second->served != before->served))
      before->served->retire();
  }
  return {};
}

void DefinitionWatch::publish() {
  static const Strategy strategy{.has_generation = true, .allow_unconditional_update = false};
  std::vector<CatalogueEntry> entries = Catalogue::built_in()->entries();
  DefinitionStates states;
  for (const auto& [name, known] : known_) {
    states[name] = {known->revision, known->summary.find_path({"metadata", "deletionTimestamp"}) != nullptr};
    if (known->served == nullptr) continue;
    // The storage version is included even if it is not served, because the server uses it to delete objects.
    for (const CustomKind& kind : known->served->versions()) {
      if (kind.served || &kind == &known->served->storage_version())
        entries.push_back({&kind, &strategy, known->served});
    }
  }
  // The order matters, because clients resolve an ambiguous name to the first matching kind in discovery.
  const auto place = [](const CatalogueEntry& entry) {
    const api::schema::Resource& kind = *entry.resource;
    return std::make_tuple(entry.owner != nullptr, kind.group, kind.version, kind.plural);
  };
  std::sort(entries.begin(), entries.end(),
            [&](const auto& a, const auto& b) { return place(a) < place(b); });
  catalogue_.publish(std::make_shared<const Catalogue>(std::move(entries), std::move(states)));
  on_published_();
}

void DefinitionWatch::stop() {
  follower_.stop();
  controller_.stop();
}

Result<PrefixFollower::Next> DefinitionWatch::look() {
  COX_RETURN_IF_ERROR(read());
  KnownDefinitions all;
  for (const auto& [name, known] : known_) all.push_back(known);
  controller_.set(std::move(all));
  return PrefixFollower::Next{};
}

}  // namespace coxswain::registry
