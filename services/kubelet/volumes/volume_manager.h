// Creates, refreshes and removes the volumes of the pods on this node.
// Layout: <root>/pods/<uid>/{volumes/<name>, subpaths/<container>/<n>, containers/<name>/<attempt>.msg,
// etc-hosts, hostname, resolv.conf}, and an empty file <root>/pod-records/<uid> as long as there is such a
// folder of ours. Thread-safe as long as one pod is used by one thread at a time.
#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "libs/common/files/descriptor.h"
#include "services/kubelet/core/env.h"
#include "services/kubelet/runtime/containers.h"
#include "services/kubelet/volumes/atomic_writer.h"
#include "services/kubelet/volumes/sub_path_sources.h"

namespace coxswain::kubelet {

inline constexpr const char* kPodRecords = "pod-records";  // in the root folder

class VolumeManager {
 public:
  // `most_file_bytes` limits the total size of ConfigMap, Secret and downward API files on this node. A pod
  // that would exceed it waits, unless its own files take at most 1 MiB.
  explicit VolumeManager(std::string root_dir, std::size_t most_file_bytes = 1 << 30)
      : root_dir_(std::move(root_dir)), most_file_bytes_(most_file_bytes) {}

  // Denies other users of this machine access to the folder of all pods, which contains Secrets, and to the
  // local volumes. Call it whenever the kubelet starts; prepare() does it, too.
  Result<void> close_to_others();

  // Idempotent; also refreshes contents. The error is the message of a FailedMount event.
  Result<void> prepare(const v1::Pod& pod, const PodFacts& facts, const ObjectSource& objects);
  Result<std::vector<Mount>> mounts(const v1::Pod& pod, const v1::Container& container,
                                    const Environment& environment);
  // Removes the subPath mounts of a container from the node. Call it when the container has started, and so
  // has its own copies, or when it will never start. A pod can move a subPath below thousands of folders, and
  // runc starts no container while the node has a mount with such a path.
  void release_sub_paths(const std::string& uid, const std::string& container);
  // Removes subPath mounts with overlong paths without waiting for the container's start, which a pod can
  // make hang. Returns the uids of their pods. Any thread may call it, and it costs nothing while no subPath
  // is mounted.
  std::vector<std::string> remove_long_sub_paths();
  // Removes the subPath mounts that an earlier kubelet has left, because their paths cannot be measured.
  void remove_earlier_sub_paths();
  // The regular files among the released subPaths. Even if deleted, they take disk space while they are
  // mounted.
  std::vector<std::shared_ptr<const Descriptor>> sub_path_files(const std::string& uid) const;
  // Removes the volumes of a finished pod, except host paths. Its other files stay until tear_down().
  Result<void> remove_volumes(const v1::Pod& pod);
  // Succeeds when there is nothing to remove. Mounts are unmounted, and their contents are never deleted.
  Result<void> tear_down(const std::string& pod_uid);
  std::vector<std::string> pods_on_disk() const;  // the uids of the pod folders that this kubelet created
  // The other entries in the folder of all pods. They belong to a user, to another program, or to an earlier
  // release that kept no records.
  std::vector<std::string> others_on_disk() const;

  // Reads a file that the pod has written. It follows no link out of the volume, and opens no device or FIFO.
  Result<std::string> read_env_file(const v1::Pod& pod, const v1::FileKeySelector& file) const;

  // Volumes of PersistentVolumeClaims on the disk of this node, by name. They outlive the pods.
  std::vector<std::string> local_volumes() const;
  Result<void> remove_local_volume(const std::string& name);

  const std::string& root_dir() const { return root_dir_; }
  std::string pod_dir(const std::string& uid) const { return root_dir_ + "/pods/" + uid; }
  std::string volume_dir(const std::string& uid, const std::string& name) const;
  Result<std::string> termination_file(const std::string& uid, const std::string& container, int attempt);
  Result<void> write_etc_files(const std::string& uid, const std::string& hosts, const std::string& resolv,
                               const std::string& hostname);

 private:
  std::string record(const std::string& uid) const { return root_dir_ + "/" + kPodRecords + "/" + uid; }
  // Creates the pod's folder `relative`. The pod's record is created before its folder, and removed after it.
  Result<void> make_pod_dirs(const std::string& uid, const std::string& relative);
  Result<void> prepare_one(const v1::Pod& pod, const v1::Volume& volume, const VolumeFiles& files,
                           std::int64_t node_memory_bytes);
  Result<void> mount_claim(const v1::Pod& pod, const v1::Volume& volume, const ObjectSource& objects);
  Result<void> make_nested_points(const std::string& uid, const std::vector<Mount>& mounts,
                                  const std::vector<bool>& is_projected);
  Result<void> claim_file_bytes(const std::string& uid, std::size_t bytes);
  Result<void> count_missing_sub_path(const std::string& uid);
  Result<void> bind_read_only(const SubPathSources::Owner& owner, std::vector<Mount>& mounts,
                              const std::vector<bool>& is_projected);
  void remove_sub_paths(const SubPathSources::Owner& owner);
  bool record_first_use(const std::string& uid, const std::string& folder);
  void forget_pod(const std::string& uid);
  const std::string root_dir_;
  const std::size_t most_file_bytes_;
  SubPathSources sub_path_sources_;
  mutable std::mutex mutex_;
  std::map<std::string, std::size_t> file_bytes_;         // by pod uid; guarded by mutex_
  std::map<std::string, std::size_t> missing_sub_paths_;  // by pod uid; guarded by mutex_
  // The device and inode of each claim, by pod uid; guarded by mutex_.
  std::map<std::string, std::set<std::pair<std::uint64_t, std::uint64_t>>> used_folders_;
  // By pod uid and mount point; guarded by mutex_.
  std::map<std::string, std::map<std::string, std::shared_ptr<const Descriptor>>> sub_path_files_;
};

}  // namespace coxswain::kubelet
