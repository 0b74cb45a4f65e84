#include "services/kubelet/core/env.h"

#include <algorithm>
#include <cctype>

#include "services/kubelet/core/env_file.h"
#include "services/kubelet/core/pod_state.h"

namespace coxswain::kubelet {

constexpr std::size_t kVariableCost = 32;  // the overhead per variable, in bytes

void Environment::set(const std::string& name, std::string value) {
  written_bytes_ += name.size() + value.size() + kVariableCost;
  const auto [place, fresh] = places_.emplace(name, variables_.size());
  bytes_ += value.size();
  if (fresh) {
    bytes_ += name.size() + 2;  // '=' and the terminating NUL
    variables_.emplace_back(name, std::move(value));
    return;
  }
  std::string& old = variables_[place->second].second;
  bytes_ -= old.size();
  old = std::move(value);
}

const std::string* Environment::find(const std::string& name) const {
  const auto place = places_.find(name);
  return place == places_.end() ? nullptr : &variables_[place->second].second;
}

namespace {

std::string variable_name(const std::string& service) {
  std::string out;
  for (const char c : service)
    out += c == '-' ? '_' : static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return out;
}

void add_service(Environment& env, const v1::Service& service) {
  const std::string& ip = service.spec.clusterIP;
  if (ip.empty() || ip == "None" || service.spec.ports.empty()) return;
  const std::string prefix = variable_name(service.metadata.name);
  const auto& first = service.spec.ports.front();
  env.set(prefix + "_SERVICE_HOST", ip);
  env.set(prefix + "_SERVICE_PORT", std::to_string(first.port));
  for (const auto& port : service.spec.ports) {
    if (!port.name.empty())
      env.set(prefix + "_SERVICE_PORT_" + variable_name(port.name), std::to_string(port.port));
  }
  const auto url = [&](const v1::ServicePort& port) {
    std::string protocol = port.protocol.empty() ? "tcp" : port.protocol;
    std::transform(protocol.begin(), protocol.end(), protocol.begin(),
                   [](unsigned char c) { return std::tolower(c); });
    return std::pair(protocol, protocol + "://" + ip + ":" + std::to_string(port.port));
  };
  env.set(prefix + "_PORT", url(first).second);
  for (const auto& port : service.spec.ports) {
    const auto [protocol, text] = url(port);
    const std::string base = prefix + "_PORT_" + std::to_string(port.port) + "_" + variable_name(protocol);
    env.set(base, text);
    env.set(base + "_PROTO", protocol);
    env.set(base + "_PORT", std::to_string(port.port));
    env.set(base + "_ADDR", ip);
  }
}

Error config_error(std::string message) { return make_error(ErrorCode::kNotFound, std::move(message)); }

class Builder {
 public:
  Builder(const v1::Pod& pod, const v1::Container& container, const PodFacts& facts,
          const ObjectSource& objects)
      : pod_(pod), container_(container), facts_(facts), objects_(objects), ns_(pod.metadata.namespace_) {}

  Result<Environment> run() {
    COX_RETURN_IF_ERROR(services());
    for (const auto& source : container_.envFrom) COX_RETURN_IF_ERROR(from(source));
    for (const auto& variable : container_.env) {
      if (variable.valueFrom) {
        COX_RETURN_IF_ERROR(from_reference(variable.name, *variable.valueFrom));
      } else {
        COX_ASSIGN_OR_RETURN(std::string value, expand(variable.value, env_));
        env_.set(variable.name, std::move(value));
      }
      COX_RETURN_IF_ERROR(check_size());
    }
    return std::move(env_);
  }

 private:
  // The size is limited, because a few variables that expand each other could fill all memory.
  Result<void> check_size() const {
    if (env_.written_bytes() > kMostWrittenBytes) {
      return make_error(ErrorCode::kInvalidArgument,
                        "the environment defines the same variables several times, with more than " +
                            std::to_string(kMostWrittenBytes >> 20) +
                            " MiB together: list each ConfigMap or Secret only once");
    }
    if (env_.bytes() <= kMostProgramBytes) return {};
    return make_error(ErrorCode::kInvalidArgument, "the environment has more than the " +
                                                       std::to_string(kMostProgramBytes >> 20) +
                                                       " MiB that Linux takes");
  }

  // Every pod gets variables for the Service `kubernetes`. Other Services need enableServiceLinks.
  Result<void> services() {
    if (!objects_.services) return {};
    const bool links = pod_.spec.enableServiceLinks.value_or(true);
    auto all = objects_.services();
    std::sort(all.begin(), all.end(),
              [](const auto& a, const auto& b) { return a->metadata.name < b->metadata.name; });
    for (const auto& s : all) {
      const bool master = s->metadata.namespace_ == "default" && s->metadata.name == "kubernetes";
      if (master && ns_ != "default") add_service(env_, *s);
    }
    for (const auto& s : all) {
      const bool master = s->metadata.namespace_ == "default" && s->metadata.name == "kubernetes";
      if (s->metadata.namespace_ == ns_ && (links || master)) add_service(env_, *s);
      if (!check_size().ok()) {
        return make_error(ErrorCode::kInvalidArgument,
                          "the variables for the Services of the namespace are larger than Linux allows: set "
                          "enableServiceLinks to false");
      }
    }
    return {};
  }

  template <typename Ref>
  Result<void> do_without(const std::string& kind, const Ref& ref) const {
    const std::string why = objects_.why_needed(kind, ns_, ref.name, ref.optional.value_or(false));
    if (why.empty()) return {};
    return config_error(why);
  }

  // The size is checked after each key, because each gets a copy of the prefix.
  Result<void> set_all(const std::string& prefix, const std::map<std::string, std::string>& data) {
    for (const auto& [key, value] : data) {
      env_.set(prefix + key, value);
      COX_RETURN_IF_ERROR(check_size());
    }
    return {};
  }

  Result<void> from(const v1::EnvFromSource& source) {
    if (source.configMapRef) {
      const auto map = objects_.config_map(ns_, source.configMapRef->name);
      if (!map) COX_RETURN_IF_ERROR(do_without("configmap", *source.configMapRef));
      if (map) COX_RETURN_IF_ERROR(set_all(source.prefix, map->data));
    }
    if (source.secretRef) {
      const auto secret = objects_.secret(ns_, source.secretRef->name);
      if (!secret) COX_RETURN_IF_ERROR(do_without("secret", *source.secretRef));
      if (secret) COX_RETURN_IF_ERROR(set_all(source.prefix, secret->data));
    }
    return {};
  }

  template <typename Object, typename Ref>
  Result<void> from_key(const std::string& variable, const std::string& kind, const Object& object,
                        const Ref& ref) {
    if (!object) return do_without(kind, ref);
    const auto it = object->data.find(ref.key);
    if (it != object->data.end()) {
      env_.set(variable, it->second);
      return {};
    }
    if (ref.optional.value_or(false)) return {};
    return config_error("couldn't find key " + ref.key + " in " +
                        (kind == "secret" ? "Secret " : "ConfigMap ") + ns_ + "/" + ref.name);
  }

  Result<void> from_file(const std::string& variable, const v1::FileKeySelector& ref) {
    const std::string file = "file \"" + ref.path + "\" of volume \"" + ref.volumeName + "\"";
    const Result<std::string> text = objects_.env_file(ref);
    if (!text.ok()) return config_error("cannot read " + file + ": " + text.error().message);
    constexpr std::size_t kCostOfOpening = 16 << 10;
    if ((file_bytes_ += kCostOfOpening + text->size()) > kMostWrittenBytes)
      return config_error(
          "the files of fileKeyRef take too long to read: use smaller files or fewer variables");
    const Result<std::string_view> value = find_in_env_file(*text, ref.key);
    if (!value.ok()) return config_error("couldn't parse env " + file + ": " + value.error().message);
    if (!value->empty())
      env_.set(variable, std::string(*value));
    else if (!ref.optional.value_or(false))
      return config_error("environment variable key \"" + ref.key + "\" not found in " + file);
    return {};
  }

  Result<void> from_reference(const std::string& name, const v1::EnvVarSource& source) {
    if (source.fieldRef) {
      COX_ASSIGN_OR_RETURN(std::string value, pod_field(pod_, source.fieldRef->fieldPath, facts_));
      env_.set(name, std::move(value));
    } else if (source.resourceFieldRef) {
      COX_ASSIGN_OR_RETURN(std::string value,
                           pod_resource(pod_, *source.resourceFieldRef, &container_, facts_.node));
      env_.set(name, std::move(value));
    } else if (source.configMapKeyRef) {
      return from_key(name, "configmap", objects_.config_map(ns_, source.configMapKeyRef->name),
                      *source.configMapKeyRef);
    } else if (source.secretKeyRef) {
      return from_key(name, "secret", objects_.secret(ns_, source.secretKeyRef->name), *source.secretKeyRef);
    } else if (source.fileKeyRef && objects_.env_file) {
      return from_file(name, *source.fileKeyRef);
    } else {
      return config_error("env " + name + " has a valueFrom that this kubelet does not support");
    }
    return {};
  }

  const v1::Pod& pod_;
  const v1::Container& container_;
  const PodFacts& facts_;
  const ObjectSource& objects_;
  const std::string& ns_;
  Environment env_;
  std::size_t file_bytes_ = 0;
};

// metadata.labels['key'] -> key
std::string subscript(const std::string& path, const std::string& base) {
  if (path.size() < base.size() + 4 || path.compare(0, base.size() + 2, base + "['") != 0) return {};
  if (path.compare(path.size() - 2, 2, "']") != 0) return {};
  return path.substr(base.size() + 2, path.size() - base.size() - 4);
}

// Quotes a character like Go's %q.
std::string quoted(char c) {
  static constexpr std::string_view kNamed = "\a\b\f\n\r\t\v\\\"", kNames = "abfnrtv\\\"";
  if (const auto at = kNamed.find(c); at != std::string_view::npos) return {'\\', kNames[at]};
  const auto code = static_cast<unsigned char>(c);
  if (code >= 0x20 && code != 0x7f) return {c};
  constexpr const char* kHex = "0123456789abcdef";
  return {'\\', 'x', kHex[code >> 4], kHex[code & 15]};
}

std::string format_map(const std::map<std::string, std::string>& map) {
  std::string out;
  for (const auto& [key, value] : map) {
    if (!out.empty()) out += '\n';
    out += key + "=\"";
    for (const char c : value) out += quoted(c);
    out += '"';
  }
  return out;
}

}  // namespace

Result<std::string> pod_field(const v1::Pod& pod, const std::string& path, const PodFacts& facts) {
  if (path == "metadata.name") return pod.metadata.name;
  if (path == "metadata.namespace") return pod.metadata.namespace_;
  if (path == "metadata.uid") return pod.metadata.uid;
  if (path == "metadata.labels") return format_map(pod.metadata.labels);
  if (path == "metadata.annotations") return format_map(pod.metadata.annotations);
  if (path == "spec.nodeName") return facts.node_name;
  if (path == "spec.serviceAccountName") return pod.spec.serviceAccountName;
  if (path == "status.hostIP" || path == "status.hostIPs") return facts.host_ip;
  if (path == "status.podIP" || path == "status.podIPs") return facts.pod_ip;
  const auto in = [](const std::map<std::string, std::string>& map, const std::string& key) {
    const auto it = map.find(key);
    return it == map.end() ? std::string() : it->second;
  };
  if (const auto key = subscript(path, "metadata.labels"); !key.empty()) return in(pod.metadata.labels, key);
  if (const auto key = subscript(path, "metadata.annotations"); !key.empty())
    return in(pod.metadata.annotations, key);
  return make_error(ErrorCode::kInvalidArgument, "unsupported fieldPath: " + path);
}

Result<std::string> pod_resource(const v1::Pod& pod, const v1::ResourceFieldSelector& ref,
                                 const v1::Container* own, const NodeCapacity& node) {
  const v1::Container* container = ref.containerName.empty() ? own : find_container(pod, ref.containerName);
  if (!container)
    return make_error(ErrorCode::kNotFound, "the pod has no container \"" + ref.containerName + "\"");
  if (auto value = resource_field(pod, *container, ref.resource, ref.divisor, node)) return *std::move(value);
  return make_error(ErrorCode::kInvalidArgument, "unsupported container resource: " + ref.resource);
}

Result<std::string> expand(const std::string& text, const Environment& environment, bool needs_values) {
  std::string out;
  std::size_t next_close = 0;  // each part of the text is searched once
  const auto find_close = [&](std::size_t from) {
    if (next_close < from) next_close = text.find(')', from);
    return next_close;
  };
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (out.size() > kMostArgumentBytes) break;
    if (text[i] != '$' || i + 1 >= text.size()) {
      out += text[i];
      continue;
    }
    if (text[i + 1] == '$') {
      out += '$';
      ++i;
      continue;
    }
    const auto close = text[i + 1] == '(' ? find_close(i + 2) : std::string::npos;
    if (close == std::string::npos) {
      out += '$';
      continue;
    }
    const std::string* value = environment.find(text.substr(i + 2, close - i - 2));
    if (needs_values && (value == nullptr || value->empty()))
      return config_error("missing value for " +
                          text.substr(i + 2, std::min<std::size_t>(close - i - 2, 256)));
    out += value ? *value : text.substr(i, close - i + 1);
    i = close;
  }
  if (out.size() <= kMostArgumentBytes) return out;
  return make_error(ErrorCode::kInvalidArgument, "\"" + text.substr(0, 64) + "\" has more than the " +
                                                     std::to_string(kMostArgumentBytes >> 10) +
                                                     " KiB that Linux allows for one argument or variable");
}

std::string ObjectSource::why_needed(const std::string& kind, const std::string& ns, const std::string& name,
                                     bool optional) const {
  if (is_unread && is_unread(kind, ns, name))
    return kind + " \"" + name + "\" could not be read from the API";
  return optional ? "" : kind + " \"" + name + "\" not found";
}

Result<Environment> make_environment(const v1::Pod& pod, const v1::Container& container,
                                     const PodFacts& facts, const ObjectSource& objects) {
  return Builder(pod, container, facts, objects).run();
}

}  // namespace coxswain::kubelet
