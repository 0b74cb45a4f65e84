// A local, always fresh copy of a collection: Informer<T> fills it, Lister<T> reads it.
//
//   InformerSet informers(client);
//   auto& pods = informers.get<core::v1::Pod>();
//   pods.add_handler([&](const Change<Pod>& c) { queue.add(key_of(*c.object)); });
//   informers.start();  informers.wait_for_sync(stop);
//   for (auto& pod : pods.lister().by_index(node_of, "n1")) ...
//
//   std::vector<std::string> node_of(const Pod& pod) { return {pod.spec.nodeName}; }
//
// Objects are immutable and shared: a reader may keep them indefinitely. Handlers run in order, after the
// cache has changed, on a thread that informers share: they must only enqueue. T is a generated struct or a
// slim one with the same constants, `metadata.{namespace_,name,resourceVersion}` and from_json.
//
// The templates only convert types. The code that works on untyped objects is compiled once (informer.cc,
// object_cache.cc).
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <typeinfo>
#include <vector>

#include "libs/client/codec.h"
#include "libs/client/object_cache.h"
#include "libs/client/reflector.h"
#include "libs/common/base/text_map.h"

namespace coxswain::client {

enum class ChangeType { kAdded, kUpdated, kDeleted };

template <typename T>
struct Change {
  ChangeType type;
  std::shared_ptr<const T> old_object;  // the previous state for kUpdated, otherwise null
  std::shared_ptr<const T> object;      // kDeleted: the last state known
};

// Thread-safe read access to an informer's cache.
template <typename T>
class Lister {
 public:
  using Pointer = std::shared_ptr<const T>;
  // Returns the index values of an object. The result must depend only on the object.
  using IndexFunction = std::vector<std::string> (*)(const T&);

  explicit Lister(const ObjectCache& objects) : objects_(objects) {}

  Pointer get(std::string_view ns, std::string_view name) const { return get(object_key(ns, name)); }
  Pointer get(const std::string& key) const {  // nullptr: no such object (yet)
    return std::static_pointer_cast<const T>(objects_.get(key));
  }
  std::vector<Pointer> list() const { return typed(objects_.list()); }  // in no particular order
  std::vector<Pointer> list(std::string_view ns) const {
    return typed(objects_.in_namespace(std::string(ns)));
  }
  // Returns the objects for which `function` gives `value`. The function itself identifies the index, so
  // there are no index names that could collide. The first call with a function builds its index from all
  // objects.
  std::vector<Pointer> by_index(IndexFunction function, const std::string& value) const {
    return typed(objects_.by_index({reinterpret_cast<void (*)()>(function), call}, value));
  }
  std::size_t size() const { return objects_.size(); }

  // For functions that are compiled once for all types, such as those of libs/controllers/ownership.h.
  const ObjectCache& untyped() const { return objects_; }
  static std::vector<Pointer> typed(std::vector<ObjectCache::Pointer> objects) {
    std::vector<Pointer> out;
    out.reserve(objects.size());
    for (auto& object : objects) out.push_back(std::static_pointer_cast<const T>(std::move(object)));
    return out;
  }

 private:
  static std::vector<std::string> call(void (*function)(), const void* object) {
    return reinterpret_cast<IndexFunction>(function)(*static_cast<const T*>(object));
  }

  const ObjectCache& objects_;
};

// An informer of untyped objects.
class InformerCore : private ReflectorSink {
 public:
  virtual ~InformerCore();
  void start();                                                            // call only once
  void stop();                                                             // waits for the handlers
  bool synced() const { return synced_.load(std::memory_order_acquire); }  // the first list was delivered

  using Pointer = ObjectCache::Pointer;
  using CoreHandler = std::function<void(ChangeType, const Pointer& old_object, const Pointer& object)>;
  void add_core_handler(CoreHandler handler);  // before start() only

 protected:
  struct Decoded {
    Pointer object;
    std::string key;
  };
  // The operations that depend on the type of the objects.
  struct Type {
    ResourceInfo resource;
    std::function<Decoded(const json::Value& value)> decode;
    const std::string& (*version)(const void* object);
  };
  InformerCore(ApiClient& client, Type type, const ReflectorOptions& options);

  ObjectCache objects_;

 private:
  void begin_replace() override;
  void upsert(const json::Value& value) override;
  void erase(const json::Value& value) override;
  void end_replace() override;
  void deliver(ChangeType type, const Pointer& old_object, const Pointer& object) const;

  const Type type_;
  std::vector<CoreHandler> handlers_;  // constant after start
  bool replacing_ = false;             // used only in the reflector's calls
  TextSet seen_;                       // used only in the reflector's calls
  std::atomic<bool> synced_{false};
  Reflector reflector_;  // declared last, because it calls this object until it is destroyed
};

template <typename T>
class Informer : public InformerCore {
 public:
  explicit Informer(ApiClient& client, const ReflectorOptions& options = kAllObjects)
      : InformerCore(client, {resource_of<T>(), decode_object, version_of}, options), lister_(objects_) {}

  // `handler` is called with a const Change<T>&. Before start() only.
  template <typename Handler>
  void add_handler(Handler handler) {
    add_core_handler(
        [handler = std::move(handler)](ChangeType type, const Pointer& old_object, const Pointer& object) {
          handler(Change<T>{type, std::static_pointer_cast<const T>(old_object),
                            std::static_pointer_cast<const T>(object)});
        });
  }
  const Lister<T>& lister() const { return lister_; }

 private:
  static Decoded decode_object(const json::Value& value) {
    auto object = std::make_shared<T>();
    decode_into(value, *object);
    std::string key = key_of(*object);
    return {std::move(object), std::move(key)};
  }
  static const std::string& version_of(const void* object) {
    return static_cast<const T*>(object)->metadata.resourceVersion;
  }

  const Lister<T> lister_;
};

// The shared informers of a process, one for each view. A view is a C++ type plus its list options. So a
// caller that selects only some ConfigMaps does not filter the cache of other callers.
class InformerSet {
 public:
  explicit InformerSet(ApiClient& client);
  ~InformerSet();

  // Returns the informer of T with these options, and creates it on first use. Call it only before start().
  template <typename T>
  Informer<T>& get(const ReflectorOptions& options = kAllObjects) {
    const auto make = [](ApiClient& client, const ReflectorOptions& view) -> InformerCore* {
      return new Informer<T>(client, view);
    };
    return static_cast<Informer<T>&>(find_or_make(typeid(T), options, make));
  }
  void start();
  bool wait_for_sync(std::stop_token stop) const;  // returns false if `stop` comes first
  void stop();

 private:
  InformerCore& find_or_make(const std::type_info& type, const ReflectorOptions& options,
                             InformerCore* (*make)(ApiClient&, const ReflectorOptions&));

  ApiClient& client_;
  class Views;
  const std::unique_ptr<Views> views_;
};

}  // namespace coxswain::client
