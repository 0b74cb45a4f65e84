#include "services/kubelet/node/claims.h"

#include <algorithm>
#include <ranges>

#include "libs/api/rules/ephemeral_volume.h"
#include "libs/api/rules/local_volume.h"
#include "libs/api/rules/node_affinity.h"
#include "libs/client/finalizers.h"
#include "libs/common/base/sleep.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/common/log/contain.h"
#include "libs/common/log/log.h"
#include "services/kubelet/core/model.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kLookEveryMs = 5'000;
constexpr std::ptrdiff_t kFoldersOfRound = 5;  // limits the load on the api-server
constexpr int kLooksForEachList = 12;

client::ResourceInfo volumes() { return client::resource_of<v1::PersistentVolume>(); }

bool has_finalizer(const json::Value& object, std::string_view name) {
  return json::has_string(json::list_at_path(object, {"metadata", "finalizers"}), name);
}

// While the volume has its protection, its claim still exists, and pods may use the files.
bool is_ready_for_removal(const json::Value& volume) {
  return volume.find_path({"metadata", "deletionTimestamp"}) != nullptr &&
         !has_finalizer(volume, api::kVolumeProtection);
}

}  // namespace

Result<ClaimedVolume> find_claimed_volume(client::ApiClient& client, const std::string& node,
                                          const std::string& ns, const std::string& name,
                                          const std::string& owner_uid) {
  const auto failed = [&](const std::string& why) {
    return make_error(ErrorCode::kUnavailable, "persistentvolumeclaim \"" + name + "\" " + why);
  };
  const auto claim = client.get_json(client::resource_of<v1::PersistentVolumeClaim>(), ns, name);
  if (!claim.ok()) return failed("cannot be read: " + claim.error().message);
  if (!owner_uid.empty() && api::owner_of_claim(*claim) != owner_uid)
    return make_error(ErrorCode::kUnavailable, api::foreign_claim_message(name));
  // A deleted claim is usable only while it has the protection finalizer. Otherwise its files could be
  // deleted while the pod runs.
  if (claim->find_path({"metadata", "deletionTimestamp"}) != nullptr &&
      !has_finalizer(*claim, api::kClaimProtection))
    return failed("is being deleted");
  const std::string volume_name = claim->get_string_path({"spec", "volumeName"});
  if (volume_name.empty() || claim->get_string_path({"status", "phase"}) != "Bound")
    return failed("is not bound");
  const auto volume = client.get_json(volumes(), "", volume_name);
  if (!volume.ok()) return failed("has a volume that cannot be read: " + volume.error().message);
  if (volume->get_string_path({"spec", "claimRef", "uid"}) != claim->get_string_path({"metadata", "uid"}))
    return failed("has a volume that belongs to another claim");
  if (api::is_on_disk_of(*volume, node))
    return ClaimedVolume{volume->get_string_path({"spec", "csi", "volumeHandle"}), ""};
  if (volume->get_string_path({"spec", "csi", "driver"}) == api::kLocalDriver)
    return failed("has its files on the disk of another node");
  // Check the node affinity, because a pod can bypass the scheduler with spec.nodeName. On this node, the
  // same path may be another tenant's volume.
  if (const auto affinity = api::VolumeAffinity::of(*volume); !affinity.terms.empty()) {
    const auto own = client.get_json(client::resource_of<v1::Node>(), "", node);
    if (!own.ok())
      return failed("needs the labels of this node, which cannot be read: " + own.error().message);
    v1::Node parsed;
    from_json(*own, parsed);
    if (!affinity.allows(node, parsed.metadata.labels))
      return failed("has a volume whose nodeAffinity excludes this node");
  }
  if (const json::Value* host = volume->find_path({"spec", "hostPath"}))
    return ClaimedVolume{"", host->get_string("path"), host->get_string("type")};
  if (const json::Value* local = volume->find_path({"spec", "local"}))
    return ClaimedVolume{"", local->get_string("path")};
  return failed("has a volume of a kind that Coxswain cannot mount: only local and hostPath are supported");
}

void LocalVolumes::start() {
  thread_ = std::jthread([this](const std::stop_token& stop) {
    while (sleep_for_ms(kLookEveryMs, stop)) contain("local volumes", [&] { run_round(stop); });
  });
}

void LocalVolumes::run_round(const std::stop_token& stop) {
  std::vector<std::string> folders = volumes_.local_volumes();
  // An unused volume has no folder, but this node must still remove its finalizer.
  if (++rounds_ % kLooksForEachList == 0 || !folders.empty()) look_at_deleted(stop);
  // A deleted volume lacks the label if the name of the node is too long for one. So the folders take turns,
  // too.
  std::ranges::sort(folders);
  std::ranges::rotate(folders, std::ranges::upper_bound(folders, last_folder_));
  for (const std::string& name : folders | std::views::take(kFoldersOfRound)) look(last_folder_ = name);
}

void LocalVolumes::look_at_deleted(const std::stop_token& stop) {
  std::vector<std::string> names;
  client::ListOptions mine;
  mine.label_selector = api::deleted_on_node_selector(node_);
  const auto read = client_.for_each(volumes(), "", mine, [&](const json::Value& volume) {
    // Another finalizer may keep a volume in this list after this node has done its part.
    if (has_finalizer(volume, api::kLocalFinalizer) && is_ready_for_removal(volume) &&
        api::is_on_disk_of(volume, node_))
      names.push_back(volume.get_string_path({"metadata", "name"}));
  });
  if (!read.ok() && rounds_ % kLooksForEachList == 0)
    log_warning("cannot look for deleted volumes", {{"error", read.error().message}});
  for (const std::string& name : names) {
    if (!stop.stop_requested()) look(name);
  }
}

void LocalVolumes::look(const std::string& name) {
  const auto volume = client_.get_json(volumes(), "", name);
  if (!volume.ok() || !is_ready_for_removal(*volume) ||
      volume->get_string_path({"spec", "csi", "volumeHandle"}) != name)
    return;
  if (volume->get_string_path({"spec", "persistentVolumeReclaimPolicy"}) == "Delete") {
    if (const auto removed = volumes_.remove_local_volume(name); !removed.ok())
      return log_warning("cannot delete the files of a volume",
                         {{"volume", name}, {"error", removed.error().message}});
    log_info("deleted the files of a volume", {{"volume", name}});
  }
  const std::string uid = volume->get_string_path({"metadata", "uid"});
  const auto told = client::remove_finalizer(client_, volumes(), {"", name, uid}, api::kLocalFinalizer);
  if (!told.ok())
    log_warning("cannot remove the finalizer of a deleted volume; trying again",
                {{"volume", name}, {"error", told.error().message}});
}

}  // namespace coxswain::kubelet
