// deletion-preview: what the deletion of an object would remove, and what of that cannot be taken back.
#include <algorithm>

#include "libs/common/json/compact_text.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/insight/past.h"
#include "libs/registry/insight/relations.h"

namespace coxswain::registry::insight {
namespace {

constexpr std::size_t kMostPreviewNames = 20, kMostPreviewVolumes = 200;

class Cascade {
 public:
  Cascade(Reader& reader, const Dependents::Object& root, std::string_view ns) : reader_(reader), ns_(ns) {
    add(root);
  }

  void follow(bool orphans) {
    for (std::size_t i = 0; i < removed.size() && !reader_.is_out_of_time(); ++i) {
      const Dependents::Object owner = removed[i];
      add_content(owner);
      // Other tenants can make this slow, so the content of a namespace is listed first.
      if (!dependents_) dependents_.emplace(reader_, ns_);
      for (const Dependents::Object& dependent : dependents_->of(*owner.kind, *owner.entry)) {
        if (reader_.is_out_of_time()) return;
        if ((orphans && i == 0) || has_surviving_owner(*dependent.entry))
          survivors_.insert(std::string(dependent.entry->key));
        else
          add(dependent);
      }
    }
  }

  // The dependents that stay, because they are orphaned or have another owner.
  std::size_t kept() const {
    return static_cast<std::size_t>(
        std::ranges::count_if(survivors_, [&](const std::string& key) { return !keys_.contains(key); }));
  }

  std::vector<Dependents::Object> removed;

 private:
  void add(const Dependents::Object& object) {
    if (!keys_.insert(object.entry->key).second) return;
    uids_.insert(uid_text(object.entry->value));
    removed.push_back(object);
  }

  void add_content(const Dependents::Object& container) {
    const std::string type = name_of_kind(*container.kind);
    const bool is_namespace = type == "namespaces";
    if (!is_namespace && type != "customresourcedefinitions.apiextensions.k8s.io") return;
    const std::string_view name = split_key(container.entry->key).name;
    for (const Kind* kind : reader_.kinds()) {
      const bool is_inside = is_namespace ? kind->resource->namespaced && name_of_kind(*kind) != "events"
                                          : kind->resource->custom && name_of_kind(*kind) == name;
      if (!is_inside) continue;
      for (const store::EntryPtr& entry : reader_.list(*kind, is_namespace ? name : "")) add({kind, entry});
    }
  }

  // An owner that the caller may not read counts as gone, so the preview rather shows too much.
  bool has_surviving_owner(const store::Entry& entry) {
    if (owner_uids(entry.value).size() == 1) return false;
    return std::ranges::any_of(owners_of(reader_, object_of(entry)), [&](const Related& owner) {
      return owner.entry != nullptr && !uids_.contains(uid_text(owner.entry->value));
    });
  }

  Reader& reader_;
  const std::string ns_;
  std::optional<Dependents> dependents_;
  TextViewSet keys_, uids_;  // parts of `removed`
  TextSet survivors_;
};

bool is_in_phase(const store::Entry& entry, std::string_view phase) {
  const std::string_view text = entry.value;
  const std::size_t at = json::find_member(text, json::find_member(text, 0, "status"), "phase");
  return at != text.npos && json::string_at(text, at) == phase;
}

// Returns {object, volume, data}, where `data` is "deleted", "retained" or "unknown".
json::Value fate_of_data(Reader& reader, const Dependents::Object& object, bool is_claim) {
  const std::string name = is_claim ? object_of(*object.entry).get_string_path({"spec", "volumeName"})
                                    : std::string(split_key(object.entry->key).name);
  const auto volume = reader.get(*reader.kind_of("v1", "PersistentVolume"), "", name);
  const std::string policy =
      volume.ok() ? object_of(**volume).get_string_path({"spec", "persistentVolumeReclaimPolicy"}) : "";
  return json::Value::object({{"object", reference_to(*object.kind, *object.entry)},
                              {"volume", name},
                              {"data", policy.empty()       ? "unknown"
                                       : policy == "Retain" ? "retained"
                                                            : "deleted"}});
}

api::ApiResult<json::Value> answer_deletion_preview(const Request& request) {
  Reader& reader = request.reader;
  const std::string propagation = request.query.text("propagation");
  if (!propagation.empty() && propagation != "Background" && propagation != "Foreground" &&
      propagation != "Orphan")
    return api::bad_request("`propagation` must be Background, Foreground or Orphan");
  COX_ASSIGN_OR_RETURN(const Kind* kind, reader.kind_named(request.query.text("kind")));
  const std::string ns = kind->resource->namespaced ? request.query.text("namespace") : "";
  COX_ASSIGN_OR_RETURN(const store::EntryPtr root, reader.get(*kind, ns, request.query.text("name")));
  Cascade cascade(reader, {kind, root}, ns);
  cascade.follow(propagation == "Orphan");
  std::map<const Kind*, std::size_t> places;
  json::Array groups, volumes;
  std::int64_t running = 0;
  for (const Dependents::Object& one : cascade.removed) {
    const auto [place, is_new] = places.try_emplace(one.kind, groups.size());
    if (is_new) groups.push_back(describe_kind(*one.kind));
    json::Value& group = groups[place->second];
    const std::int64_t count = group.get_int("count");
    group.set("count", count + 1);
    if (count < static_cast<std::int64_t>(kMostPreviewNames))
      group["names"].push_back(split_key(one.entry->key).name);
    const std::string_view plural = one.kind->resource->custom ? "" : one.kind->resource->plural;
    if (plural == "pods" && is_in_phase(*one.entry, "Running")) ++running;
    const bool is_claim = plural == "persistentvolumeclaims" && is_in_phase(*one.entry, "Bound");
    if (!is_claim && plural != "persistentvolumes") continue;
    if (volumes.size() == kMostPreviewVolumes)
      reader.note_cut();
    else
      volumes.push_back(fate_of_data(reader, one, is_claim));
  }
  return json::Value::object({{"object", reference_to(*kind, *root)},
                              {"total", cascade.removed.size()},
                              {"removed", groups},
                              {"keptDependents", cascade.kept()},
                              {"runningPods", running},
                              {"volumes", volumes},
                              {"hasHistory", Past::open(request).ok()}});
}

}  // namespace

Endpoint make_deletion_preview() {
  return {.name = "deletion-preview",
          .help = "Lists what the deletion of an object would remove, and what could not be taken back.",
          .parameters = {required_parameter("kind", "The kind of the object."),
                         text_parameter("namespace", "Its namespace, if its kind has namespaces."),
                         required_parameter("name", "Its name."),
                         text_parameter("propagation", "Background (the default), Foreground or Orphan.")},
          .answer = answer_deletion_preview};
}

}  // namespace coxswain::registry::insight
