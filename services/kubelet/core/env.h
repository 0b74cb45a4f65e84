// The environment of a container, and $(NAME) expansion. Pure: objects come through callbacks.
#pragma once

#include <functional>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/base/text_map.h"
#include "services/kubelet/core/model.h"
#include "services/kubelet/core/resources.h"

namespace coxswain::kubelet {

// Where the files of a PersistentVolumeClaim are on this node: in a folder of the kubelet, or of the host.
struct ClaimedVolume {
  std::string local_volume;  // the name of the kubelet's folder; "": the files are in `host_path`
  std::string host_path;
  std::optional<std::string> host_path_type{};  // set only for a PersistentVolume with `hostPath`
};

// Look-ups return nullptr when the object does not exist, or could not be read.
struct ObjectSource {
  std::function<std::shared_ptr<const v1::ConfigMap>(const std::string& ns, const std::string& name)>
      config_map;
  std::function<std::shared_ptr<const v1::Secret>(const std::string& ns, const std::string& name)> secret;
  std::function<std::vector<std::shared_ptr<const v1::Service>>()> services;
  // Finds the volume of a claim. It blocks while it asks the api-server. Unless `owner_uid` is empty, the
  // claim must have that controller.
  std::function<Result<ClaimedVolume>(const std::string& ns, const std::string& claim,
                                      const std::string& owner_uid)>
      claim;
  // Returns a token of the pod's ServiceAccount. It may block while it asks the api-server.
  std::function<Result<std::string>(const v1::Pod& pod, const v1::ServiceAccountTokenProjection& wanted)>
      token;
  // The handler of a RuntimeClass; nullopt: there is no such class.
  std::function<std::optional<std::string>(const std::string& name)> runtime_handler;
  // Whether a look-up has failed only because the API gave no answer. `kind` is "configmap" or "secret".
  std::function<bool(const std::string& kind, const std::string& ns, const std::string& name)> is_unread{};
  // Reads a file in one of the pod's emptyDir volumes.
  std::function<Result<std::string>(const v1::FileKeySelector& file)> env_file{};

  // Returns the pod's error message for a look-up that returned nullptr, or "" if the pod does not need the
  // object.
  std::string why_needed(const std::string& kind, const std::string& ns, const std::string& name,
                         bool optional) const;
};

struct PodFacts {
  std::string pod_ip;
  std::string host_ip;
  std::string node_name;
  NodeCapacity node;
};

// Linux's limits for one argument or variable of a program, and for all of them together at the usual stack
// limit of 8 MiB. All containers of a pod share the second limit, because the runtime keeps their arguments
// and variables in its memory. The containers' other settings also count toward that limit.
inline constexpr std::size_t kMostArgumentBytes = 128 << 10;
inline constexpr std::size_t kMostProgramBytes = 2 << 20;
// The most bytes that the kubelet copies to build an environment: a pod may name one object many times.
inline constexpr std::size_t kMostWrittenBytes = 16 << 20;
// The size limit for a pod's commands and arguments in the runtime's container list. The kubelet reads this
// list every few seconds.
inline constexpr std::size_t kMostListedBytes = 256 << 10;

// Variables in the order in which they were set first; a later value replaces the earlier one.
class Environment {
 public:
  Environment() = default;
  Environment(std::initializer_list<std::pair<std::string, std::string>> variables) {
    for (const auto& [name, value] : variables) set(name, value);
  }
  void set(const std::string& name, std::string value);
  const std::string* find(const std::string& name) const;  // null: not set
  std::size_t bytes() const { return bytes_; }
  std::size_t written_bytes() const { return written_bytes_; }  // includes replaced values
  auto begin() const { return variables_.begin(); }
  auto end() const { return variables_.end(); }

 private:
  std::vector<std::pair<std::string, std::string>> variables_;
  TextMap<std::size_t> places_;
  std::size_t bytes_ = 0;
  std::size_t written_bytes_ = 0;
};

// Service variables, then envFrom, then env. The error is a CreateContainerConfigError message, for example
// when the environment exceeds Linux's limit.
Result<Environment> make_environment(const v1::Pod& pod, const v1::Container& container,
                                     const PodFacts& facts, const ObjectSource& objects);

// "$(NAME)" becomes its value when known, else stays; "$$(NAME)" is a literal "$(NAME)". Fails if the result
// has more than kMostArgumentBytes. With `needs_values`, it also fails for an unknown or empty variable.
Result<std::string> expand(const std::string& text, const Environment& environment,
                           bool needs_values = false);

// fieldRef of the downward API. The error says which path is not supported.
Result<std::string> pod_field(const v1::Pod& pod, const std::string& path, const PodFacts& facts);
// resourceFieldRef of the downward API. `own`: the container with the reference, or null for a volume.
Result<std::string> pod_resource(const v1::Pod& pod, const v1::ResourceFieldSelector& ref,
                                 const v1::Container* own, const NodeCapacity& node);

}  // namespace coxswain::kubelet
