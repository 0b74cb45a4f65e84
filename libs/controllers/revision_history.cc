#include "libs/controllers/revision_history.h"

#include <algorithm>

#include "libs/client/event_recorder.h"
#include "libs/controllers/name_hash.h"
#include "libs/controllers/turn.h"

namespace coxswain::controllers {
namespace {

using api::core::v1::PodTemplateSpec;

constexpr client::ResourceInfo kRevisions = client::resource_of<RevisionView>();
constexpr std::size_t kLongestPrefix = 223;  // the bytes of a name before the hash
constexpr int kMostCollisions = 10;          // hash collisions per reconciliation

// Go's encoder writes these members even when they are empty.
void add_zero_values(json::Value& value) {
  if (value.is_array()) {
    for (json::Value& item : value.as_array()) add_zero_values(item);
  } else if (value.is_object()) {
    for (json::Member& member : value.as_object()) {
      add_zero_values(member.second);
      // A map of texts, such as nodeSelector, may have this key, too.
      if (member.first == "resourceFieldRef" && member.second.is_object() &&
          member.second.find("divisor") == nullptr)
        member.second.set("divisor", "0");
    }
  }
}

void add_resources(json::Value& spec) {
  for (const char* list : {"containers", "initContainers"}) {
    json::Value* containers = spec.find(list);
    if (containers == nullptr || !containers->is_array()) continue;
    for (json::Value& container : containers->as_array()) {
      if (container.find("resources") == nullptr) container.set("resources", json::Value::object());
    }
  }
}

json::Value sorted(json::Value value) {
  if (value.is_array()) {
    for (json::Value& item : value.as_array()) item = sorted(std::move(item));
  } else if (value.is_object()) {
    std::vector<json::Member> members;
    for (json::Member& member : value.as_object())
      members.push_back({std::move(member.first), sorted(std::move(member.second))});
    std::sort(members.begin(), members.end(),
              [](const json::Member& a, const json::Member& b) { return a.first < b.first; });
    json::Object out;
    out.reserve(members.size());
    for (json::Member& member : members) out.append(std::move(member.first), std::move(member.second));
    return json::Value(std::move(out));
  }
  return value;
}

// The api-server does not validate the data of a revision, and an empty list element can take a kilobyte
// when it is decoded.
constexpr std::size_t kMostDecodedElements = 4096;

std::size_t count_elements(const json::Value& value) {
  std::size_t count = 0;
  if (value.is_array()) {
    for (const json::Value& item : value.as_array()) count += 1 + count_elements(item);
  } else if (value.is_object()) {
    for (const json::Member& member : value.as_object()) count += count_elements(member.second);
  }
  return count;
}

bool newer(const RevisionView& a, const RevisionView& b) {
  if (a.revision != b.revision) return a.revision > b.revision;
  if (a.metadata.created_ms != b.metadata.created_ms) return a.metadata.created_ms > b.metadata.created_ms;
  return a.metadata.name > b.metadata.name;
}

RevisionPointer read_revision(const json::Value& object) {
  auto revision = std::make_shared<RevisionView>();
  from_json(object, *revision);
  return revision;
}

json::Value texts(const std::map<std::string, std::string>& map) {
  json::Value out = json::Value::object();
  for (const auto& [key, text] : map) out.set(key, text);
  return out;
}

}  // namespace

json::Value template_patch(const PodTemplateSpec& pod_template) {
  json::Value out = to_json(pod_template);
  if (json::Value* spec = out.find("spec")) {
    add_zero_values(*spec);
    add_resources(*spec);
  }
  out.set("$patch", "replace");
  return json::Value::object({{"spec", json::Value::object({{"template", sorted(std::move(out))}})}});
}

std::size_t revision_digest(const json::Value& patch) { return hash_text(json::write(patch)); }

void from_json(const json::Value& value, RevisionView& revision) {
  read_metadata(value, revision.metadata);
  revision.revision = value.get_int("revision");
  const json::Value* data = value.find("data");
  if (data == nullptr) return;
  // Another client may have written the revision, with its fields in a different order.
  const json::Value* saved = data->find_path({"spec", "template"});
  if (saved == nullptr || !saved->is_object() || count_elements(*saved) > kMostDecodedElements) {
    revision.digest = revision_digest(sorted(*data));
    return;
  }
  PodTemplateSpec pod_template;
  api::from_json(*saved, pod_template);
  revision.digest = revision_digest(template_patch(pod_template));
}

std::vector<std::string> owner_of_changed(const client::ResourceInfo& owner,
                                          const client::Change<RevisionView>& change) {
  const auto owner_key = [&](const RevisionView& revision) {
    return controller_key(owner, revision.metadata.namespace_, revision.metadata.ownerReferences);
  };
  if (change.type == client::ChangeType::kAdded) return {};
  const std::string key = owner_key(change.old_object ? *change.old_object : *change.object);
  const bool same = change.old_object && change.type != client::ChangeType::kDeleted &&
                    change.old_object->revision == change.object->revision &&
                    key == owner_key(*change.object);
  if (key.empty() || same) return {};
  return {key};
}

RevisionPlan plan_revisions(const std::vector<RevisionPointer>& revisions, std::size_t digest) {
  RevisionPlan plan;
  for (const auto& revision : revisions) {
    if (revision->digest != digest) {
      plan.number = std::max(plan.number, std::min(revision->revision, INT64_MAX - 1) + 1);
    } else if (!plan.current || newer(*revision, *plan.current)) {
      plan.current = revision;
    }
  }
  return plan;
}

std::vector<RevisionPointer> surplus_revisions(std::vector<RevisionPointer> old, std::int32_t limit,
                                               const std::function<bool(const RevisionView&)>& used) {
  std::erase_if(old, [&](const RevisionPointer& revision) { return used(*revision); });
  std::sort(old.begin(), old.end(),
            [](const RevisionPointer& a, const RevisionPointer& b) { return newer(*a, *b); });
  const auto kept = static_cast<std::size_t>(limit < 0 ? kMaxRevisions : std::min(limit, kMaxRevisions));
  if (old.size() <= kept) return {};
  old.erase(old.begin(), old.begin() + static_cast<std::ptrdiff_t>(kept));
  std::reverse(old.begin(), old.end());
  return old;
}

RevisionHistory::RevisionHistory(const Tools& tools, const client::ResourceInfo& owner,
                                 std::string hash_label)
    : tools_(tools),
      hash_label_(std::move(hash_label)),
      revisions_(tools.informers.get<RevisionView>().lister()) {
  tools.informers.get<RevisionView>().add_handler([this, owner](const client::Change<RevisionView>& change) {
    if (change.type != client::ChangeType::kAdded) return;
    const MetaView& meta = change.object->metadata;
    const std::string key = controller_key(owner, meta.namespace_, meta.ownerReferences);
    if (!key.empty()) expectations_.creation_observed(key);
  });
}

// The digest is cached per generation, because a template change increments the owner's generation.
std::size_t RevisionHistory::digest_of(const std::string& key, const RevisionOwner& owner) {
  {
    const std::lock_guard lock(mutex_);
    const auto known = digests_.find(key);
    if (known != digests_.end() && known->second.uid == owner.claimant.uid &&
        known->second.generation == owner.generation) {
      return known->second.number;
    }
  }
  const std::size_t number = revision_digest(template_patch(owner.pod_template));
  const std::lock_guard lock(mutex_);
  digests_.insert_or_assign(key, Digest{std::string(owner.claimant.uid), owner.generation, number});
  return number;
}

void RevisionHistory::forget(const std::string& owner_key) {
  expectations_.forget(owner_key);
  const std::lock_guard lock(mutex_);
  digests_.erase(owner_key);
}

api::ApiResult<RevisionPointer> RevisionHistory::create(const RevisionOwner& owner, std::int64_t number,
                                                        std::optional<std::int32_t>& collisions) {
  const Claimant& claimant = owner.claimant;
  const std::string key = client::object_key(claimant.ns, claimant.name);
  const json::Value patch = template_patch(owner.pod_template);
  const std::string text = json::write(patch);
  const std::size_t digest = hash_text(text);
  std::map<std::string, std::string> annotations = owner.annotations;
  annotations.erase("kubectl.kubernetes.io/last-applied-configuration");
  const client::ObjectRef ref = client::ref_to(claimant.resource, std::string(claimant.ns),
                                               std::string(claimant.name), std::string(claimant.uid), {}, {});
  for (int attempt = 0;; ++attempt) {
    const std::string hash = name_hash(collisions ? text + "#" + std::to_string(*collisions) : text);
    const std::string name = std::string(claimant.name.substr(0, kLongestPrefix)) + "-" + hash;
    std::map<std::string, std::string> labels = owner.pod_template.metadata.labels;
    labels[hash_label_] = hash;
    json::Value metadata =
        json::Value::object({{"name", name},
                             {"labels", texts(labels)},
                             {"annotations", texts(annotations)},
                             {"ownerReferences", json::Value::array({to_json(owner_reference(ref))})}});
    expectations_.expect_creations(key, 1, tools_.clock.now_ms());
    const auto created = tools_.client.create_json(
        kRevisions, claimant.ns,
        json::Value::object({{"metadata", std::move(metadata)}, {"data", patch}, {"revision", number}}));
    if (created.ok()) return read_revision(*created);
    expectations_.creation_observed(key);
    if (!client::is_already_exists(created.error()) || attempt == kMostCollisions) return created.error();
    // The existing revision has either the same template or only the same hash.
    const auto existing = tools_.client.get_json(kRevisions, claimant.ns, name);
    if (!existing.ok()) return existing.error();
    RevisionPointer revision = read_revision(*existing);
    if (revision->digest == digest) return revision;
    const auto* controller = controller_of(revision->metadata.ownerReferences);
    if (controller != nullptr && controller->uid == claimant.uid &&
        collision_wait_ms(collisions.value_or(0), revision->metadata.created_ms, tools_.clock.unix_ms()) >
            0) {
      return api::Status(500, "InternalError",
                         "the ControllerRevision " + name +
                             " differs from the submitted template: check whether admission changes it");
    }
    collisions = collisions.value_or(0) + 1;
  }
}

api::ApiResult<std::optional<Revisions>> RevisionHistory::update(const RevisionOwner& owner) {
  const std::string key = client::object_key(owner.claimant.ns, owner.claimant.name);
  if (!expectations_.satisfied(key, tools_.clock.now_ms())) return std::optional<Revisions>();
  const auto claimed = claim(tools_.client, owner.claimant, revisions_);
  if (!claimed.ok()) return claimed.error();
  if (!claimed->has_value()) return std::optional<Revisions>();
  const std::vector<RevisionPointer>& owned = **claimed;
  const RevisionPlan plan = plan_revisions(owned, digest_of(key, owner));
  Revisions out{plan.current, {}, owner.collisions};
  for (const auto& revision : owned) {
    if (revision != plan.current) out.others.push_back(revision);
  }
  if (!plan.current) {
    auto created = create(owner, plan.number, out.collisions);
    if (!created.ok()) return std::move(created).error();
    out.current = std::move(*created);
  } else if (plan.current->revision < plan.number) {
    const MetaView& meta = plan.current->metadata;
    const auto moved =
        tools_.client.patch_json(kRevisions, meta.namespace_, meta.name, client::PatchType::kMerge,
                                 json::Value::object({{"metadata", json::Value::object({{"uid", meta.uid}})},
                                                      {"revision", plan.number}}));
    if (!moved.ok()) return moved.error();
    out.current = read_revision(*moved);
  }
  return std::optional(std::move(out));
}

api::ApiResult<void> RevisionHistory::remove(const std::vector<RevisionPointer>& revisions) {
  const Turn turn(tools_.clock);
  for (const auto& revision : revisions) {
    if (turn.over()) break;  // the events of these revisions trigger the next reconciliation
    if (revision->metadata.deleting) continue;
    client::DeleteOptions options;
    options.precondition_uid = revision->metadata.uid;
    auto removed = tools_.client.remove_json(kRevisions, revision->metadata.namespace_,
                                             revision->metadata.name, options);
    if (!removed.ok() && !client::is_not_found(removed.error())) return std::move(removed).error();
  }
  return {};
}

api::ApiResult<json::Value> RevisionHistory::template_of(const RevisionView& revision) {
  auto object = tools_.client.get_json(kRevisions, revision.metadata.namespace_, revision.metadata.name);
  if (!object.ok()) return std::move(object).error();
  json::Value* saved = object->find_path({"data", "spec", "template"});
  if (saved == nullptr) return json::Value::object();
  // Controllers add fields to these parts. The api-server checks the rest when the pod is created.
  for (const json::Value* part :
       {saved, saved->find("spec"), saved->find("metadata"), saved->find_path({"metadata", "labels"})}) {
    if (part != nullptr && !part->is_null() && !part->is_object())
      return api::bad_request("the ControllerRevision " + revision.metadata.name +
                              " has no valid pod template; delete it");
  }
  saved->erase("$patch");
  return std::move(*saved);
}

}  // namespace coxswain::controllers
