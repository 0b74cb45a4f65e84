#include "services/kubelet/volumes/volume_manager.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "libs/api/rules/ephemeral_volume.h"
#include "libs/common/base/text_map.h"
#include "libs/common/files/descriptor.h"
#include "libs/common/files/disk_use.h"
#include "libs/common/files/mounts.h"
#include "libs/common/files/remove_tree.h"
#include "libs/common/files/whole_file.h"
#include "services/kubelet/core/devices.h"
#include "services/kubelet/core/memory_limits.h"
#include "services/kubelet/volumes/fs_group.h"
#include "services/kubelet/volumes/sub_path.h"
#include "services/kubelet/volumes/volume_files.h"

namespace coxswain::kubelet {
namespace fs = std::filesystem;
namespace {

constexpr std::size_t kFewFileBytes = 1 << 20;
constexpr const char* kUnfinished = ".new";        // names of volumes have no dots
constexpr const char* kReadOnlyPoint = "volume.";  // among the subPaths, which have numbers as names
constexpr const char* kLocalVolumes = "/local-volumes";

Error io_error(const std::string& what) {
  return make_error(ErrorCode::kIo, what + ": " + std::strerror(errno));
}

Result<void> make_dirs(const std::string& path) {
  std::error_code ec;
  fs::create_directories(path, ec);
  if (ec) return make_error(ErrorCode::kIo, "cannot make " + path + ": " + ec.message());
  return {};
}

// Names of pods, volumes and containers become names of folders. The api-server has checked them; they are
// checked again because an invalid name would do harm here.
Result<void> check_name(const std::string& name) {
  if (!name.empty() && name.size() <= NAME_MAX && name != "." && name != ".." &&
      name.find_first_of(std::string_view("/\0", 2)) == std::string::npos) {
    return {};
  }
  return make_error(ErrorCode::kInvalidArgument, "\"" + name + "\" cannot be the name of a folder");
}

Result<void> set_mode(const std::string& path, mode_t mode) {
  if (::chmod(path.c_str(), mode) != 0) return io_error("cannot set the mode of " + path);
  return {};
}

struct MemoryLimits {
  std::int64_t bytes = 0;  // 0: none
  std::int64_t files = 0;
};

// Leaves an existing mount at `path` unchanged. `group`: -1 for the kubelet's group.
Result<void> mount_tmpfs(const std::string& path, mode_t mode, std::int64_t group,
                         const MemoryLimits& limits) {
  COX_RETURN_IF_ERROR(make_dirs(path));
  if (is_mount_point(path)) return {};
  char options[64];
  std::snprintf(options, sizeof options, "mode=%04o", mode);
  if (group >= 0)
    std::snprintf(options, sizeof options, "mode=%04o,gid=%lld", mode, static_cast<long long>(group));
  const std::string size = limits.bytes > 0 ? ",size=" + std::to_string(limits.bytes) +
                                                  ",nr_inodes=" + std::to_string(limits.files)
                                            : "";
  if (::mount("tmpfs", path.c_str(), "tmpfs", MS_NOSUID | MS_NODEV, (options + size).c_str()) != 0) {
    return io_error("cannot mount tmpfs on " + path);
  }
  return {};
}

// The memory usage of a volume, including deleted files that are still open. It is charged to the kubelet,
// which wrote the files, and not to the pod.
std::size_t tmpfs_bytes(const std::string& path) {
  constexpr std::size_t kInodeBytes = 1024;
  struct statvfs seen {};
  if (!is_mount_point(path) || ::statvfs(path.c_str(), &seen) != 0) return 0;
  return std::max((seen.f_blocks - seen.f_bfree) * seen.f_frsize,
                  (seen.f_files - seen.f_ffree) * kInodeBytes);
}

// Sets the mode and group before renaming the folder into place, so that they are set only once. The pod may
// change them later.
Result<void> prepare_empty_dir(const std::string& dir, const v1::EmptyDirVolumeSource& source,
                               std::int64_t group, const MemoryLimits& memory) {
  const mode_t mode = group >= 0 ? 02777 : 0777;
  if (source.medium == "Memory") return mount_tmpfs(dir, mode, group, memory);
  struct stat known {};
  if (::lstat(dir.c_str(), &known) == 0) return {};
  const std::string fresh = dir + kUnfinished;
  COX_RETURN_IF_ERROR(make_dirs(fresh));
  if (group >= 0 && ::chown(fresh.c_str(), static_cast<uid_t>(-1), static_cast<gid_t>(group)) != 0) {
    return io_error("cannot change the group of " + fresh + " to the fsGroup");
  }
  COX_RETURN_IF_ERROR(set_mode(fresh, mode));
  if (::rename(fresh.c_str(), dir.c_str()) != 0) return io_error("cannot make " + dir);
  return {};
}

// An empty variable or ".." would expose more of the volume than the pod's author has intended.
Result<std::string> sub_path_of(const v1::VolumeMount& mount, const Environment& environment) {
  if (mount.subPathExpr.empty()) return mount.subPath;
  COX_ASSIGN_OR_RETURN(std::string path, expand(mount.subPathExpr, environment, /*needs_values=*/true));
  if (("/" + path + "/").contains("/../") || path.contains('\0'))
    return make_error(ErrorCode::kInvalidArgument, "the expanded subPathExpr must not contain '..' or NUL");
  if (path.starts_with('/'))
    return make_error(ErrorCode::kInvalidArgument, "the expanded subPathExpr must be a relative path");
  return path;
}

// hostPath types: https://kubernetes.io/docs/concepts/storage/volumes/#hostpath
Result<void> check_host_path(const v1::HostPathVolumeSource& source) {
  const std::string type = source.type.value_or("");
  const std::string& path = source.path;
  struct stat st {};
  if (type == "DirectoryOrCreate") {
    COX_RETURN_IF_ERROR(make_dirs(path));
  } else if (type == "FileOrCreate" && ::stat(path.c_str(), &st) != 0) {
    std::ofstream out(path);
    if (!out) return io_error("cannot make " + path);
  }
  const bool exists = ::stat(path.c_str(), &st) == 0;
  const auto require = [&](bool right, const char* what) -> Result<void> {
    if (exists && right) return {};
    return make_error(ErrorCode::kInvalidArgument,
                      "hostPath type check failed: " + path + " is not a " + what);
  };
  if (type == "Directory" || type == "DirectoryOrCreate") return require(S_ISDIR(st.st_mode), "directory");
  if (type == "File" || type == "FileOrCreate") return require(S_ISREG(st.st_mode), "file");
  if (type == "Socket") return require(S_ISSOCK(st.st_mode), "socket");
  if (type == "CharDevice") return require(S_ISCHR(st.st_mode), "character device");
  if (type == "BlockDevice") return require(S_ISBLK(st.st_mode), "block device");
  if (!exists) return make_dirs(path);  // a bind mount needs something to bind
  return {};
}

std::vector<std::string> names_in(const std::string& folder) {
  std::vector<std::string> out;
  std::error_code ec;
  for (const auto& entry : fs::directory_iterator(folder, ec)) out.push_back(entry.path().filename());
  return out;
}

std::int64_t fs_group(const v1::Pod& pod) {
  return pod.spec.securityContext ? pod.spec.securityContext->fsGroup.value_or(-1) : -1;
}

// Writes in place. If the file were replaced, running containers would keep the old one, and could fill it
// unnoticed by evictions. A file that the pod executes or holds a lease on is left unchanged, because waiting
// would block the kubelet.
Result<void> rewrite_mounted_file(const std::string& path, const std::string& text) {
  const auto now = read_file_at_once(path, text.size() + 1);
  if (now.ok() && *now == text) return {};
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_NONBLOCK | O_CLOEXEC, 0644));
  if (!file && (errno == EWOULDBLOCK || errno == ETXTBSY)) return {};
  const auto size = static_cast<ssize_t>(text.size());
  if (!file || ::fchmod(file.get(), 0644) != 0 || ::write(file.get(), text.data(), text.size()) != size ||
      ::ftruncate(file.get(), size) != 0)
    return io_error("cannot write " + path);
  return {};
}

}  // namespace

std::string VolumeManager::volume_dir(const std::string& uid, const std::string& name) const {
  return pod_dir(uid) + "/volumes/" + name;
}

Result<void> VolumeManager::close_to_others() {
  for (const char* folder : {"/pods", kLocalVolumes}) {
    COX_RETURN_IF_ERROR(make_dirs(root_dir_ + folder));
    COX_RETURN_IF_ERROR(set_mode(root_dir_ + folder, 0750));
  }
  return {};
}

Result<void> VolumeManager::make_pod_dirs(const std::string& uid, const std::string& relative) {
  COX_RETURN_IF_ERROR(make_dirs(root_dir_ + "/" + kPodRecords));
  const Descriptor made(::open(record(uid).c_str(), O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!made) return io_error("cannot make " + record(uid));
  return make_dirs(pod_dir(uid) + relative);
}

Result<void> VolumeManager::prepare(const v1::Pod& pod, const PodFacts& facts, const ObjectSource& objects) {
  COX_RETURN_IF_ERROR(check_name(pod.metadata.uid));
  COX_RETURN_IF_ERROR(close_to_others());
  COX_RETURN_IF_ERROR(make_pod_dirs(pod.metadata.uid, "/volumes"));
  const auto failed = [](const v1::Volume& volume, const Error& error) {
    return make_error(error.code,
                      "MountVolume.SetUp failed for volume \"" + volume.name + "\" : " + error.message);
  };
  // A volume that fails keeps its old files. The others are still refreshed, so that tokens do not expire.
  std::vector<Result<VolumeFiles>> files;
  std::size_t left = kMostFileBytes, held = 0, kept = 0;
  for (const auto& volume : pod.spec.volumes) {
    if (auto named = check_name(volume.name); !named.ok()) return failed(volume, named.error());
    const auto& found = files.emplace_back(volume_files(pod, volume, facts, objects, left));
    if (!found.ok()) {
      const std::string dir = volume_dir(pod.metadata.uid, volume.name);
      if (::access(dir.c_str(), F_OK) != 0 || found.error().code == ErrorCode::kResourceExhausted)
        return failed(volume, found.error());
      COX_ASSIGN_OR_RETURN(const DiskUse old, disk_use(dir, kMostFileBytes, {}));
      kept += std::max(static_cast<std::size_t>(old.bytes), static_cast<std::size_t>(old.files) * kPageBytes);
      if (kept > kMostFileBytes) return failed(volume, found.error());
    }
    if (keeps_secrets(volume)) held += tmpfs_bytes(volume_dir(pod.metadata.uid, volume.name));
  }
  if (held > 2 * kMostFileBytes) {
    return make_error(ErrorCode::kResourceExhausted,
                      "the programs of this pod keep " + std::to_string(held >> 20) +
                          " MiB of old files of its Secrets and projected volumes open. It gets new files "
                          "when they have closed them");
  }
  COX_RETURN_IF_ERROR(claim_file_bytes(pod.metadata.uid, std::max(held, kept + kMostFileBytes - left)));
  Result<void> outcome;
  for (std::size_t i = 0; i < files.size(); ++i) {
    const v1::Volume& volume = pod.spec.volumes[i];
    if (!files[i].ok()) {
      if (outcome.ok()) outcome = failed(volume, files[i].error());
      continue;
    }
    if (!outcome.ok() && !has_files(volume)) continue;  // only files need a refresh
    auto made = volume.persistentVolumeClaim || volume.ephemeral
                    ? mount_claim(pod, volume, objects)
                    : prepare_one(pod, volume, *files[i], facts.node.memory_bytes);
    if (!made.ok() && outcome.ok()) outcome = failed(volume, made.error());
  }
  return outcome;
}

// Pods with few files never wait, so pods with many files cannot keep them from starting. Files that do not
// grow are always refreshed.
Result<void> VolumeManager::claim_file_bytes(const std::string& uid, std::size_t bytes) {
  const std::lock_guard lock(mutex_);
  std::size_t sum = bytes;
  for (const auto& [other, size] : file_bytes_) sum += other == uid ? 0 : size;
  if (bytes > std::max(kFewFileBytes, file_bytes_[uid]) && sum > most_file_bytes_) {
    return make_error(ErrorCode::kResourceExhausted,
                      "the files of ConfigMaps, Secrets and the downward API would take more than " +
                          std::to_string(most_file_bytes_ >> 20) +
                          " MiB of this node's memory; this pod has " + std::to_string(bytes >> 20) +
                          " MiB of them and waits until other pods have ended");
  }
  file_bytes_[uid] = bytes;
  return {};
}

// Limits the folders that are created for missing subPaths in Secret and similar volumes, because they are
// charged to no pod. With a subPathExpr that uses a changing annotation, each container start would add more.
Result<void> VolumeManager::count_missing_sub_path(const std::string& uid) {
  constexpr std::size_t kMostMissing = 512;  // above the number of subPaths that a pod may have
  const std::lock_guard lock(mutex_);
  if (++missing_sub_paths_[uid] <= kMostMissing) return {};
  return make_error(ErrorCode::kResourceExhausted,
                    "this pod has named more than " + std::to_string(kMostMissing) +
                        " subPaths that its ConfigMaps, Secrets and downward API volumes do not have: use "
                        "the names of their files, or create the pod again");
}

// Records that the pod uses this folder. Returns false if the folder is already in use.
bool VolumeManager::record_first_use(const std::string& uid, const std::string& folder) {
  struct stat seen {};
  if (::stat(folder.c_str(), &seen) != 0) return false;
  const std::pair<std::uint64_t, std::uint64_t> id(seen.st_dev, seen.st_ino);
  const std::lock_guard lock(mutex_);
  const bool is_used =
      std::ranges::any_of(used_folders_, [&](const auto& pod) { return pod.second.contains(id); });
  used_folders_[uid].insert(id);
  return !is_used;
}

void VolumeManager::forget_pod(const std::string& uid) {
  const std::lock_guard lock(mutex_);
  missing_sub_paths_.erase(uid);
  file_bytes_.erase(uid);
  used_folders_.erase(uid);
  sub_path_files_.erase(uid);
  sub_path_sources_.forget_pod(uid);
}

Result<void> VolumeManager::prepare_one(const v1::Pod& pod, const v1::Volume& volume,
                                        const VolumeFiles& files, std::int64_t node_memory_bytes) {
  const std::string dir = volume_dir(pod.metadata.uid, volume.name);
  if (has_files(volume)) {
    if (keeps_secrets(volume)) {
      COX_RETURN_IF_ERROR(mount_tmpfs(dir, 0755, -1, {}));
      COX_RETURN_IF_ERROR(set_mode(dir, 0755));  // an older release may have mounted it
    }
    auto written = write_atomically(dir, files, fs_group(pod));
    if (!written.ok()) return std::move(written).error();
    return {};
  }
  if (volume.emptyDir) {
    const std::int64_t bytes = memory_volume_bytes(pod, *volume.emptyDir, node_memory_bytes);
    return prepare_empty_dir(dir, *volume.emptyDir, fs_group(pod), {bytes, memory_volume_files(pod, bytes)});
  }
  if (volume.hostPath) return check_host_path(*volume.hostPath);
  if (volume.image) return make_dirs(dir);  // the runtime mounts it when the image is there
  // A volume without a source is an emptyDir. All remaining kinds are unsupported.
  if (to_json(volume).as_object().size() <= 1) return prepare_empty_dir(dir, {}, fs_group(pod), {});
  return make_error(
      ErrorCode::kUnimplemented,
      "Coxswain supports emptyDir, configMap, secret, downwardAPI, projected, hostPath, image, ephemeral and "
      "persistentVolumeClaim volumes only");
}

// Mounts the claim's folder among the pod's volumes. Its files outlive the pod, because cleanup deletes
// nothing below a mount.
Result<void> VolumeManager::mount_claim(const v1::Pod& pod, const v1::Volume& volume,
                                        const ObjectSource& objects) {
  const std::string dir = volume_dir(pod.metadata.uid, volume.name);
  if (is_mount_point(dir)) {
    record_first_use(pod.metadata.uid, dir);  // an earlier kubelet may have mounted it
    return {};
  }
  const std::string claim = volume.ephemeral ? api::ephemeral_claim_name(pod.metadata.name, volume.name)
                                             : volume.persistentVolumeClaim->claimName;
  COX_ASSIGN_OR_RETURN(const ClaimedVolume found, objects.claim(pod.metadata.namespace_, claim,
                                                                volume.ephemeral ? pod.metadata.uid : ""));
  std::string source = found.host_path;
  if (!found.local_volume.empty()) {
    COX_RETURN_IF_ERROR(check_name(found.local_volume));
    source = root_dir_ + kLocalVolumes + "/" + found.local_volume;
    COX_RETURN_IF_ERROR(prepare_empty_dir(source, {}, fs_group(pod), {}));
  }
  if (found.host_path_type) {
    v1::HostPathVolumeSource host;
    host.path = source;
    host.type = *found.host_path_type;
    COX_RETURN_IF_ERROR(check_host_path(host));
  }
  struct stat known {};
  if (::stat(source.c_str(), &known) != 0 || !S_ISDIR(known.st_mode))
    return make_error(ErrorCode::kNotFound, "the folder " + source + " of the volume does not exist");
  // The files of a volume that is in use must not change under its pod.
  if (record_first_use(pod.metadata.uid, source) && fs_group(pod) >= 0 && !found.host_path_type &&
      (volume.ephemeral || !volume.persistentVolumeClaim->readOnly)) {
    // Our own volumes get their group when they are created, so their files keep the modes that their
    // programs chose.
    const std::string policy = pod.spec.securityContext->fsGroupChangePolicy.value_or(
        found.local_volume.empty() ? "Always" : "OnRootMismatch");
    COX_RETURN_IF_ERROR(give_to_group(source, fs_group(pod), policy == "OnRootMismatch"));
  }
  COX_RETURN_IF_ERROR(make_dirs(dir));
  if (::mount(source.c_str(), dir.c_str(), nullptr, MS_BIND | MS_REC, nullptr) != 0)
    return io_error("cannot mount " + source);
  return {};
}

Result<std::string> VolumeManager::read_env_file(const v1::Pod& pod, const v1::FileKeySelector& file) const {
  constexpr off_t kMostBytes = 1 << 20;
  const auto volume = std::ranges::find(pod.spec.volumes, file.volumeName, &v1::Volume::name);
  if (volume == pod.spec.volumes.end() || !volume->emptyDir)
    return make_error(ErrorCode::kInvalidArgument, "the volume must be an emptyDir of this pod");
  COX_RETURN_IF_ERROR(check_name(volume->name));
  const Descriptor root(
      ::open(volume_dir(pod.metadata.uid, volume->name).c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!root) return io_error("open");
  const Descriptor found = open_inside(root.get(), file.path, O_PATH, Inside::kRoot);
  struct stat seen {};
  if (!found || ::fstat(found.get(), &seen) != 0) return io_error("open");
  if (!S_ISREG(seen.st_mode) || seen.st_size > kMostBytes)
    return make_error(ErrorCode::kInvalidArgument, "it must be a regular file of at most 1 MiB");
  return read_file_at_once(path_of_descriptor(found), static_cast<std::size_t>(seen.st_size));
}

std::vector<std::string> VolumeManager::local_volumes() const { return names_in(root_dir_ + kLocalVolumes); }

Result<void> VolumeManager::remove_local_volume(const std::string& name) {
  COX_RETURN_IF_ERROR(check_name(name));
  return remove_tree(root_dir_ + kLocalVolumes + "/" + name);
}

// The runtime cannot create a mount point inside a volume of a ConfigMap or Secret, because that is
// read-only.
Result<void> VolumeManager::make_nested_points(const std::string& uid, const std::vector<Mount>& mounts,
                                               const std::vector<bool>& is_projected) {
  std::map<std::string, std::size_t> by_target;
  for (std::size_t i = 0; i < mounts.size(); ++i)
    by_target[fs::path(mounts[i].target + "/").lexically_normal()] = i;
  std::vector<std::pair<std::string_view, std::size_t>> enclosing;
  for (const auto& [target, i] : by_target) {
    while (!enclosing.empty() && !target.starts_with(enclosing.back().first)) enclosing.pop_back();
    if (!enclosing.empty() && is_projected[enclosing.back().second]) {
      const std::size_t start = enclosing.back().first.size();
      COX_RETURN_IF_ERROR(make_nested_point(mounts[enclosing.back().second].source,
                                            target.substr(start, target.size() - start - 1),
                                            [&] { return count_missing_sub_path(uid); }));
    }
    enclosing.emplace_back(target, i);
  }
  return {};
}

// runc 1.1 makes a mount read-only by its path, and a symlink can lead it to another mount. So the runtime
// gets the kubelet's own files through a mount that is read-only already. It is released like a subPath.
Result<void> VolumeManager::bind_read_only(const SubPathSources::Owner& owner, std::vector<Mount>& mounts,
                                           const std::vector<bool>& is_projected) {
  // A pod cannot move these sources, so they need no record.
  const auto may_mount = [](const Descriptor&, const Descriptor&) { return Result<void>(); };
  const std::string start = pod_dir(owner.pod_uid) + "/subpaths/" + owner.container + "/" + kReadOnlyPoint;
  std::map<std::string, std::string> points;  // by source
  for (std::size_t i = 0; i < mounts.size(); ++i) {
    if (!is_projected[i]) continue;
    const auto [known, is_new] = points.try_emplace(mounts[i].source, start + std::to_string(i));
    const auto& [source, point] = *known;
    if (is_new) {
      COX_RETURN_IF_ERROR(mount_sub_path(source, ".", point, "", nullptr, may_mount));
      COX_RETURN_IF_ERROR(make_read_only(point));
    }
    mounts[i].source = point;
    mounts[i].propagation.clear();  // nothing is ever mounted below these files on the host
  }
  return {};
}

Result<std::vector<Mount>> VolumeManager::mounts(const v1::Pod& pod, const v1::Container& container,
                                                 const Environment& environment) {
  std::vector<Mount> out;
  std::vector<bool> is_projected;
  const std::string& uid = pod.metadata.uid;
  COX_RETURN_IF_ERROR(check_name(uid));
  COX_RETURN_IF_ERROR(check_name(container.name));
  remove_sub_paths({uid, container.name});  // an earlier attempt may have left some
  sub_path_sources_.forget({uid, container.name});
  TextViewMap<const v1::Volume*> volumes;
  for (const auto& v : pod.spec.volumes) volumes.emplace(v.name, &v);
  for (std::size_t i = 0; i < container.volumeMounts.size(); ++i) {
    const auto& m = container.volumeMounts[i];
    const auto found = volumes.find(m.name);
    if (found == volumes.end())
      return make_error(ErrorCode::kInvalidArgument, "volume \"" + m.name + "\" is not in the pod");
    const v1::Volume* volume = found->second;
    COX_RETURN_IF_ERROR(check_name(volume->name));
    if (m.recursiveReadOnly.value_or("") == "Enabled") {
      return make_error(ErrorCode::kUnimplemented,
                        "volume \"" + m.name +
                            "\" requested recursive read-only mode, but it is not supported by the runtime");
    }
    Mount mount;
    mount.source = volume->hostPath ? volume->hostPath->path : volume_dir(uid, m.name);
    mount.target = m.mountPath[0] == '/' ? m.mountPath : "/" + m.mountPath;
    const bool privileged =
        container.securityContext && container.securityContext->privileged.value_or(false);
    if (!volume->hostPath && !privileged && replaces_devices(mount.target)) {
      return make_error(ErrorCode::kInvalidArgument,
                        "volume \"" + m.name + "\" would replace devices that the container runtime needs: " +
                            "choose another mountPath, such as /dev/shm");
    }
    mount.read_only = m.readOnly || has_files(*volume) || volume->image ||
                      (volume->persistentVolumeClaim && volume->persistentVolumeClaim->readOnly);
    const std::string propagation = m.mountPropagation.value_or("None");
    mount.propagation = propagation == "HostToContainer" ? "rslave"
                        : propagation == "Bidirectional" ? "rshared"
                                                         : "";
    COX_ASSIGN_OR_RETURN(const std::string relative, sub_path_of(m, environment));
    if (!relative.empty()) {
      const std::string point = pod_dir(uid) + "/subpaths/" + container.name + "/" + std::to_string(i);
      const auto may_create = [&] {
        return has_files(*volume) ? count_missing_sub_path(uid) : Result<void>();
      };
      const auto may_mount = [&](const Descriptor& folder, const Descriptor& source) {
        return sub_path_sources_.add({uid, container.name}, folder, source);
      };
      COX_RETURN_IF_ERROR(
          mount_sub_path(mount.source, relative, point, mount.propagation, may_create, may_mount));
      if (mount.read_only) COX_RETURN_IF_ERROR(make_read_only(point));
      mount.source = point;
    }
    is_projected.push_back(has_files(*volume) && relative.empty());
    out.push_back(std::move(mount));
  }
  COX_RETURN_IF_ERROR(make_nested_points(uid, out, is_projected));
  COX_RETURN_IF_ERROR(bind_read_only({uid, container.name}, out, is_projected));
  const auto has = [&](const char* target) {
    return std::any_of(out.begin(), out.end(), [&](const Mount& m) { return m.target == target; });
  };
  if (!has("/etc/hosts")) out.push_back({pod_dir(uid) + "/etc-hosts", "/etc/hosts", false, ""});
  if (!has("/etc/resolv.conf")) out.push_back({pod_dir(uid) + "/resolv.conf", "/etc/resolv.conf", false, ""});
  // The runtime's own /etc/hostname is in a folder of the sandbox, where evictions would not see it grow.
  const bool read_only =
      container.securityContext && container.securityContext->readOnlyRootFilesystem.value_or(false);
  if (!has("/etc/hostname")) out.push_back({pod_dir(uid) + "/hostname", "/etc/hostname", read_only, ""});
  return out;
}

void VolumeManager::release_sub_paths(const std::string& uid, const std::string& container) {
  if (!check_name(uid).ok() || !check_name(container).ok()) return;
  const std::string folder = pod_dir(uid) + "/subpaths/" + container;
  for (const std::string& name : names_in(folder)) {
    const std::string point = folder + "/" + name;
    Descriptor file = release_sub_path(point);
    const std::lock_guard lock(mutex_);
    sub_path_files_[uid][point] = file ? std::make_shared<const Descriptor>(std::move(file)) : nullptr;
  }
  sub_path_sources_.forget({uid, container});
}

// Only the pod's worker drops the records of subPath sources, because it may be about to mount one. The
// read-only mounts of whole volumes stay, because a container that was created earlier needs them to start.
void VolumeManager::remove_sub_paths(const SubPathSources::Owner& owner) {
  const std::string folder = pod_dir(owner.pod_uid) + "/subpaths/" + owner.container;
  for (const std::string& name : names_in(folder)) {
    if (!name.starts_with(kReadOnlyPoint)) release_sub_path(folder + "/" + name);
  }
}

std::vector<std::string> VolumeManager::remove_long_sub_paths() {
  std::vector<std::string> uids;
  for (const SubPathSources::Owner& owner : sub_path_sources_.too_long()) {
    remove_sub_paths(owner);
    uids.push_back(owner.pod_uid);
  }
  return uids;
}

void VolumeManager::remove_earlier_sub_paths() {
  for (const std::string& uid : pods_on_disk()) {
    for (const std::string& container : names_in(pod_dir(uid) + "/subpaths"))
      if (!sub_path_sources_.has({uid, container})) remove_sub_paths({uid, container});
  }
}

std::vector<std::shared_ptr<const Descriptor>> VolumeManager::sub_path_files(const std::string& uid) const {
  std::vector<std::shared_ptr<const Descriptor>> out;
  const std::lock_guard lock(mutex_);
  if (const auto pod = sub_path_files_.find(uid); pod != sub_path_files_.end()) {
    for (const auto& [point, file] : pod->second)
      if (file != nullptr) out.push_back(file);
  }
  return out;
}

Result<void> VolumeManager::remove_volumes(const v1::Pod& pod) {
  COX_RETURN_IF_ERROR(check_name(pod.metadata.uid));
  // The node's limit on mounts does not count finished pods, and a mounted subPath would keep a volume in
  // memory.
  const auto unmounted = unmount_below(pod_dir(pod.metadata.uid));
  for (const auto& volume : pod.spec.volumes) {
    if (!volume.emptyDir && !volume.image && !has_files(volume)) continue;
    COX_RETURN_IF_ERROR(check_name(volume.name));
    const std::string dir = volume_dir(pod.metadata.uid, volume.name);
    if (!is_mount_point(dir)) COX_RETURN_IF_ERROR(remove_tree(dir));
  }
  if (!unmounted.ok() && unmounted.error().code != ErrorCode::kNotFound) return unmounted;
  forget_pod(pod.metadata.uid);
  return {};
}

Result<void> VolumeManager::tear_down(const std::string& pod_uid) {
  COX_RETURN_IF_ERROR(check_name(pod_uid));
  const auto unmounted = unmount_below(pod_dir(pod_uid));
  if (unmounted.ok()) {
    COX_RETURN_IF_ERROR(remove_tree(pod_dir(pod_uid)));
  } else if (unmounted.error().code != ErrorCode::kNotFound) {
    return unmounted;
  }
  if (::unlink(record(pod_uid).c_str()) != 0 && errno != ENOENT)
    return io_error("cannot delete " + record(pod_uid));
  forget_pod(pod_uid);
  return {};
}

std::vector<std::string> VolumeManager::pods_on_disk() const {
  return names_in(root_dir_ + "/" + kPodRecords);
}

std::vector<std::string> VolumeManager::others_on_disk() const {
  std::vector<std::string> out = names_in(root_dir_ + "/pods");
  std::erase_if(out, [&](const std::string& name) { return ::access(record(name).c_str(), F_OK) == 0; });
  return out;
}

Result<std::string> VolumeManager::termination_file(const std::string& uid, const std::string& container,
                                                    int attempt) {
  COX_RETURN_IF_ERROR(check_name(uid));
  COX_RETURN_IF_ERROR(check_name(container));
  const std::string dir = "/containers/" + container;
  COX_RETURN_IF_ERROR(make_pod_dirs(uid, dir));
  const std::string path = pod_dir(uid) + dir + "/" + std::to_string(attempt) + ".msg";
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0666));
  // Every user may write the file, because the container may run as any user.
  if (!file || ::fchmod(file.get(), 0666) != 0) return io_error("cannot make " + path);
  return path;
}

Result<void> VolumeManager::write_etc_files(const std::string& uid, const std::string& hosts,
                                            const std::string& resolv, const std::string& hostname) {
  COX_RETURN_IF_ERROR(check_name(uid));
  COX_RETURN_IF_ERROR(make_pod_dirs(uid, ""));
  COX_RETURN_IF_ERROR(rewrite_mounted_file(pod_dir(uid) + "/etc-hosts", hosts));
  COX_RETURN_IF_ERROR(rewrite_mounted_file(pod_dir(uid) + "/hostname", hostname));
  // As in Kubernetes, a container can edit its pod's resolv.conf. The edit stays until the kubelet's own
  // version changes, or a power loss empties the file.
  const std::string path = pod_dir(uid) + "/resolv.conf", given = path + ".given";
  std::error_code error;
  if (fs::file_size(path, error) > 0 && !error && read_file(given).value_or("") == resolv) return {};
  COX_RETURN_IF_ERROR(rewrite_mounted_file(path, resolv));
  return write_file_atomic(given, resolv, 0600, Durability::kRemade);
}

}  // namespace coxswain::kubelet
