// The past pod templates of DaemonSets and StatefulSets, as ControllerRevisions: `kubectl rollout history`
// shows them, and `kubectl rollout undo` applies one of them to its owner.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "api/types/core_v1.h"
#include "libs/common/base/text_map.h"
#include "libs/controllers/expectations.h"
#include "libs/controllers/loop.h"
#include "libs/controllers/meta_view.h"
#include "libs/controllers/ownership.h"

namespace coxswain::controllers {

// The pod label that names the revision from which the pod was created.
inline constexpr std::string_view kRevisionLabel = "controller-revision-hash";

// The ControllerRevision fields that controllers cache. The template is left out, because users can make it
// large.
struct RevisionView {
  static constexpr std::string_view kGroup = "apps";
  static constexpr std::string_view kVersion = "v1";
  static constexpr std::string_view kKind = "ControllerRevision";
  static constexpr std::string_view kPlural = "controllerrevisions";
  static constexpr bool kNamespaced = true;

  MetaView metadata;
  std::int64_t revision = 0;  // larger is newer
  std::size_t digest = 0;     // the template's digest; see revision_digest()
};
using RevisionPointer = std::shared_ptr<const RevisionView>;

void from_json(const json::Value& value, RevisionView& revision);
inline bool inactive(const RevisionView& revision) { return revision.metadata.deleting; }

// Returns the key of the owner to reconcile after a revision was deleted, or got another number or owner. New
// revisions are ignored, because the controller itself creates them.
std::vector<std::string> owner_of_changed(const client::ResourceInfo& owner,
                                          const client::Change<RevisionView>& change);

// Returns the data of a ControllerRevision: a patch that restores the owner's template. Go clients compare it
// byte by byte with their own encoding, so it uses Go's field order and zero values.
json::Value template_patch(const api::core::v1::PodTemplateSpec& pod_template);
// Equal digests mean equal templates, because users cannot find a collision (hash_text).
std::size_t revision_digest(const json::Value& patch);

// Which revision is current, and which number it should have.
struct RevisionPlan {
  RevisionPointer current;  // the revision with the owner's template, or null
  std::int64_t number = 1;  // the revision number that `current` should have: above all others
};
RevisionPlan plan_revisions(const std::vector<RevisionPointer>& revisions, std::size_t digest);
// Returns the revisions in `old` to delete, oldest first, so that `limit` remain. `used` tells which are in
// use.
std::vector<RevisionPointer> surplus_revisions(std::vector<RevisionPointer> old, std::int32_t limit,
                                               const std::function<bool(const RevisionView&)>& used);

// The maximum number of old revisions that an owner keeps, whatever its revisionHistoryLimit is. Even a small
// patch creates a revision with the whole template.
inline constexpr std::int32_t kMaxRevisions = 100;

struct RevisionOwner {
  Claimant claimant;
  std::int64_t generation = 0;
  const std::map<std::string, std::string>& annotations;
  const api::core::v1::PodTemplateSpec& pod_template;
  std::optional<std::int32_t> collisions;  // the owner's status.collisionCount
};
template <typename Owner>
RevisionOwner revision_owner(const Owner& owner) {
  return {claimant(owner), owner.metadata.generation, owner.metadata.annotations, owner.spec.template_,
          owner.status.collisionCount};
}

struct Revisions {
  RevisionPointer current;              // the revision with the owner's template
  std::vector<RevisionPointer> others;  // a few of them may have the same template
  std::optional<std::int32_t> collisions;
};

// Thread-safe. Construct it before the informers start.
class RevisionHistory {
 public:
  // `hash_label` gets the hash of the template, which is also the end of the name.
  RevisionHistory(const Tools& tools, const client::ResourceInfo& owner, std::string hash_label);

  // Adopts revisions, and writes the current one if it is missing or not the newest. Returns nullopt if the
  // informer is behind or more revisions must be adopted; the controller must then call it again soon.
  api::ApiResult<std::optional<Revisions>> update(const RevisionOwner& owner);
  // Deletes old revisions. See surplus_revisions().
  api::ApiResult<void> remove(const std::vector<RevisionPointer>& revisions);
  // The pod template of a revision, which the informer does not keep.
  api::ApiResult<json::Value> template_of(const RevisionView& revision);
  void forget(const std::string& owner_key);  // call it when the owner is deleted

 private:
  std::size_t digest_of(const std::string& key, const RevisionOwner& owner);
  api::ApiResult<RevisionPointer> create(const RevisionOwner& owner, std::int64_t number,
                                         std::optional<std::int32_t>& collisions);

  const Tools tools_;
  const std::string hash_label_;
  const client::Lister<RevisionView>& revisions_;
  Expectations expectations_;  // pending revision creations, by owner key

  struct Digest {
    std::string uid;
    std::int64_t generation = 0;
    std::size_t number = 0;
  };
  std::mutex mutex_;
  TextMap<Digest> digests_;  // template digests, by owner key; guarded by mutex_
};

}  // namespace coxswain::controllers
