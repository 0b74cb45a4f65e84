#include "libs/client/informer.h"

#include <map>
#include <typeindex>
#include <utility>

#include "libs/common/base/check.h"
#include "libs/common/base/sleep.h"

namespace coxswain::client {

InformerCore::InformerCore(ApiClient& client, Type type, const ReflectorOptions& options)
    : type_(std::move(type)), reflector_(client, type_.resource, options, *this) {}
InformerCore::~InformerCore() { stop(); }

void InformerCore::start() { reflector_.start(); }
void InformerCore::stop() { reflector_.stop(); }
void InformerCore::add_core_handler(CoreHandler handler) {
  COX_CHECK(!reflector_.started());
  handlers_.push_back(std::move(handler));
}
void InformerCore::deliver(ChangeType type, const Pointer& old_object, const Pointer& object) const {
  for (const CoreHandler& handler : handlers_) handler(type, old_object, object);
}

void InformerCore::begin_replace() {
  replacing_ = true;
  seen_.clear();
}

void InformerCore::upsert(const json::Value& value) {
  Decoded fresh = type_.decode(value);
  const Pointer old = objects_.put(fresh.key, fresh.object);
  if (replacing_) seen_.insert(std::move(fresh.key));
  // After a new list, most objects are the same as before.
  if (old && type_.version(old.get()) == type_.version(fresh.object.get())) return;
  const ChangeType type = old ? ChangeType::kUpdated : ChangeType::kAdded;
  deliver(type, old, fresh.object);
}

void InformerCore::erase(const json::Value& value) {
  Decoded last = type_.decode(value);
  if (objects_.take(last.key)) deliver(ChangeType::kDeleted, nullptr, last.object);
}

void InformerCore::end_replace() {
  for (const std::string& key : objects_.keys()) {
    if (!seen_.count(key)) deliver(ChangeType::kDeleted, nullptr, objects_.take(key));
  }
  seen_ = {};
  replacing_ = false;
  synced_.store(true, std::memory_order_release);
}

class InformerSet::Views
    : public std::map<std::pair<std::type_index, ReflectorOptions>, std::unique_ptr<InformerCore>> {};

InformerSet::InformerSet(ApiClient& client) : client_(client), views_(std::make_unique<Views>()) {}
InformerSet::~InformerSet() { stop(); }

InformerCore& InformerSet::find_or_make(const std::type_info& type, const ReflectorOptions& options,
                                        InformerCore* (*make)(ApiClient&, const ReflectorOptions&)) {
  std::unique_ptr<InformerCore>& slot = (*views_)[{std::type_index(type), options}];
  if (!slot) slot.reset(make(client_, options));
  return *slot;
}

void InformerSet::start() {
  for (auto& [view, informer] : *views_) informer->start();
}

bool InformerSet::wait_for_sync(std::stop_token stop) const {
  for (const auto& [view, informer] : *views_) {
    while (!view.second.is_optional && !informer->synced()) {
      if (!sleep_for_ms(5, stop)) return false;
    }
  }
  return !stop.stop_requested();
}

void InformerSet::stop() {
  for (auto& [view, informer] : *views_) informer->stop();
}

}  // namespace coxswain::client
