// Tells users what a component did to an object: core/v1 Events, as `kubectl describe` shows them.
// Repeats raise the count of one Event; floods are combined, then dropped. Never blocks its caller.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "libs/client/resource.h"
#include "libs/common/base/clock.h"

namespace coxswain::client {

class ApiClient;

struct ObjectRef {
  std::string api_version;
  std::string kind;
  std::string ns;
  std::string name;
  std::string uid;
  std::string resource_version;
  std::string field_path;  // e.g. "spec.containers{web}"
};

ObjectRef ref_to(const ResourceInfo& kind, const std::string& ns, const std::string& name,
                 const std::string& uid, const std::string& resource_version, std::string field_path);
template <typename T>
ObjectRef ref_to(const T& object, std::string field_path = {}) {
  const auto& meta = object.metadata;
  return ref_to(resource_of<T>(), meta.namespace_, meta.name, meta.uid, meta.resourceVersion,
                std::move(field_path));
}

enum class EventType { kNormal, kWarning };

struct EventRecord {
  ObjectRef object;
  EventType type = EventType::kNormal;
  std::string reason;   // CamelCase, for machines
  std::string message;  // for people; cut at 1024 bytes
};

class EventRecorder {
 public:
  // `component` is source.component ("kubelet", "default-scheduler", "deployment-controller"); `host` may
  // be empty. The thread starts with the first event.
  EventRecorder(ApiClient& client, std::string component, std::string host = {},
                Clock& clock = system_clock());
  ~EventRecorder();  // waits up to one second until the queued events are sent

  // Queues an event. Namespaces are served round-robin. If 1000 events are waiting, the event is dropped,
  // unless its namespace has only a few of them.
  void record(EventRecord event);
  template <typename T>
  void record(const T& object, EventType type, std::string reason, std::string message) {
    record(EventRecord{ref_to(object), type, std::move(reason), std::move(message)});
  }
  template <typename T>
  void warning(const T& object, std::string reason, std::string message) {
    record(object, EventType::kWarning, std::move(reason), std::move(message));
  }
  // Records an event for another component of the same process (the controller-manager's loops share one
  // recorder).
  void record_as(const std::string& component, EventRecord event);

 private:
  class Impl;  // keeps the implementation out of this header
  const std::unique_ptr<Impl> impl_;
};

}  // namespace coxswain::client
