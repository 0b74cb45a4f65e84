#include "services/kubelet/volumes/volume_files.h"
#include "libs/common/base/strings.h"

#include <algorithm>

namespace coxswain::kubelet {
namespace {

constexpr int kDefaultMode = 0644;

Error missing(std::string message) { return make_error(ErrorCode::kNotFound, std::move(message)); }

using Data = std::map<std::string, std::string>;
using Text = std::shared_ptr<const std::string>;

// Returns the runAsUser that all containers share, or -1.
std::int64_t common_user(const v1::PodSpec& spec) {
  const std::int64_t of_pod = spec.securityContext ? spec.securityContext->runAsUser.value_or(-1) : -1;
  std::optional<std::int64_t> common;
  for (const auto* list : {&spec.initContainers, &spec.containers}) {
    for (const v1::Container& container : *list) {
      const std::int64_t user =
          container.securityContext ? container.securityContext->runAsUser.value_or(of_pod) : of_pod;
      if (common.value_or(user) != user) return -1;
      common = user;
    }
  }
  return common.value_or(-1);
}

class Collector {
 public:
  Collector(const v1::Pod& pod, const PodFacts& facts, const ObjectSource& objects, std::size_t& left)
      : pod_(pod), facts_(facts), objects_(objects), left_(left) {}

  Result<void> config_map(const std::string& name, const std::vector<v1::KeyToPath>& items, int mode,
                          bool optional) {
    const auto map = objects_.config_map(pod_.metadata.namespace_, name);
    if (!map) return do_without("configmap", name, optional);
    return take({&map->binaryData, &map->data}, items, mode, optional, "configmap");
  }
  Result<void> secret(const std::string& name, const std::vector<v1::KeyToPath>& items, int mode,
                      bool optional) {
    const auto secret = objects_.secret(pod_.metadata.namespace_, name);
    if (!secret) return do_without("secret", name, optional);
    return take({&secret->data}, items, mode, optional, "secret");
  }
  Result<void> downward(const std::vector<v1::DownwardAPIVolumeFile>& items, int mode) {
    for (const auto& item : items) {
      std::string value;
      if (item.fieldRef) {
        COX_ASSIGN_OR_RETURN(value, pod_field(pod_, item.fieldRef->fieldPath, facts_));
      } else if (item.resourceFieldRef) {
        COX_ASSIGN_OR_RETURN(value, pod_resource(pod_, *item.resourceFieldRef, nullptr, facts_.node));
      }
      COX_RETURN_IF_ERROR(
          put(item.path, std::make_shared<const std::string>(std::move(value)), item.mode.value_or(mode)));
    }
    return {};
  }
  Result<void> token(const v1::ServiceAccountTokenProjection& wanted, int mode) {
    COX_ASSIGN_OR_RETURN(std::string token, objects_.token(pod_, wanted));
    const std::int64_t user = common_user(pod_.spec);
    const bool has_owner = user >= 0 || (pod_.spec.securityContext && pod_.spec.securityContext->fsGroup);
    return put(wanted.path, std::make_shared<const std::string>(std::move(token)), has_owner ? 0600 : mode,
               user);
  }
  VolumeFiles files;

 private:
  Result<void> do_without(const std::string& kind, const std::string& name, bool optional) const {
    const std::string why = objects_.why_needed(kind, pod_.metadata.namespace_, name, optional);
    return why.empty() ? Result<void>() : missing(why);
  }
  Result<void> put(const std::string& path, Text value, int mode, std::int64_t user = -1) {
    const auto folders = static_cast<std::size_t>(std::count(path.begin(), path.end(), '/'));
    // Walking a path takes a descriptor for each folder, and memory that grows with the square of its depth.
    constexpr std::size_t kMostFolders = 32;
    if (folders > kMostFolders) {
      return make_error(
          ErrorCode::kInvalidArgument,
          "the path of an item has more than " + std::to_string(kMostFolders) + " folders: shorten it");
    }
    const std::size_t bytes = (value->size() / kPageBytes + 1 + folders) * kPageBytes;
    if (bytes > left_) {
      return make_error(ErrorCode::kResourceExhausted, "the files of the pod's volumes take more than " +
                                                           std::to_string(kMostFileBytes >> 20) + " MiB");
    }
    left_ -= bytes;
    std::vector<std::string> parts = split(path, '/');
    std::erase_if(parts, [](const std::string& part) { return part.empty() || part == "."; });
    VolumeFile file(std::move(value), mode & 0777);
    file.user = user;
    files.insert_or_assign(join(parts, "/"), std::move(file));
    return {};
  }
  // Adds a file for each listed key, or for all keys if none are listed. The values are copied: otherwise
  // each tiny file could keep its own copy of a large object alive.
  Result<void> take(const std::vector<const Data*>& data, const std::vector<v1::KeyToPath>& items, int mode,
                    bool optional, const std::string& what) {
    if (items.empty()) {
      for (const Data* part : data)
        for (const auto& [key, value] : *part)
          COX_RETURN_IF_ERROR(put(key, std::make_shared<const std::string>(value), mode));
      return {};
    }
    for (const auto& item : items) {
      Text value;
      for (const Data* part : data)
        if (const auto it = part->find(item.key); it != part->end())
          value = std::make_shared<const std::string>(it->second);
      if (!value && optional) continue;
      if (!value) return missing(what + " references non-existent key: " + item.key);
      COX_RETURN_IF_ERROR(put(item.path, std::move(value), item.mode.value_or(mode)));
    }
    return {};
  }
  const v1::Pod& pod_;
  const PodFacts& facts_;
  const ObjectSource& objects_;
  std::size_t& left_;
};

Result<void> project(Collector& out, const v1::VolumeProjection& source, int mode) {
  if (source.configMap) {
    return out.config_map(source.configMap->name, source.configMap->items, mode,
                          source.configMap->optional.value_or(false));
  }
  if (source.secret) {
    return out.secret(source.secret->name, source.secret->items, mode,
                      source.secret->optional.value_or(false));
  }
  if (source.downwardAPI) return out.downward(source.downwardAPI->items, mode);
  if (source.serviceAccountToken) return out.token(*source.serviceAccountToken, mode);
  return make_error(ErrorCode::kUnimplemented,
                    "projected volumes of this kubelet support configMap, secret, downwardAPI and "
                    "serviceAccountToken sources only");
}

}  // namespace

bool show_metadata(const v1::Pod& pod) {
  const auto shows = [](const std::vector<v1::DownwardAPIVolumeFile>& items) {
    return std::any_of(items.begin(), items.end(), [](const v1::DownwardAPIVolumeFile& item) {
      return item.fieldRef && (item.fieldRef->fieldPath.starts_with("metadata.labels") ||
                               item.fieldRef->fieldPath.starts_with("metadata.annotations"));
    });
  };
  return std::any_of(pod.spec.volumes.begin(), pod.spec.volumes.end(), [&](const v1::Volume& volume) {
    if (volume.downwardAPI) return shows(volume.downwardAPI->items);
    if (!volume.projected) return false;
    const auto& sources = volume.projected->sources;
    return std::any_of(sources.begin(), sources.end(), [&](const v1::VolumeProjection& source) {
      return source.downwardAPI && shows(source.downwardAPI->items);
    });
  });
}

std::int64_t token_seconds(const v1::Pod& pod) {
  std::int64_t least = 0;
  for (const v1::Volume& volume : pod.spec.volumes) {
    if (!volume.projected) continue;
    for (const v1::VolumeProjection& source : volume.projected->sources) {
      if (!source.serviceAccountToken) continue;
      const std::int64_t seconds = source.serviceAccountToken->expirationSeconds.value_or(3600);
      least = least == 0 ? seconds : std::min(least, seconds);
    }
  }
  return least;
}

Result<VolumeFiles> volume_files(const v1::Pod& pod, const v1::Volume& volume, const PodFacts& facts,
                                 const ObjectSource& objects, std::size_t& left) {
  Collector out(pod, facts, objects, left);
  if (const auto& v = volume.configMap) {
    COX_RETURN_IF_ERROR(out.config_map(v->name, v->items, v->defaultMode.value_or(kDefaultMode),
                                       v->optional.value_or(false)));
  } else if (const auto& v = volume.secret) {
    COX_RETURN_IF_ERROR(out.secret(v->secretName, v->items, v->defaultMode.value_or(kDefaultMode),
                                   v->optional.value_or(false)));
  } else if (const auto& v = volume.downwardAPI) {
    COX_RETURN_IF_ERROR(out.downward(v->items, v->defaultMode.value_or(kDefaultMode)));
  } else if (const auto& v = volume.projected) {
    for (const auto& source : v->sources) {
      COX_RETURN_IF_ERROR(project(out, source, v->defaultMode.value_or(kDefaultMode)));
    }
  }
  return std::move(out.files);
}

}  // namespace coxswain::kubelet
