#include "services/controller-manager/controllers/garbage_collector_graph.h"

#include "libs/common/base/text_map.h"

namespace coxswain::controllers {
namespace {

constexpr std::size_t kMostLinks = 1'000;  // cycle detection follows at most this many links

// Whether two versions of an object have the same ownership data, so that the collector need not re-evaluate
// any object.
bool same_relations(const GraphObject& a, const GraphObject& b) {
  return a.deleting == b.deleting && a.foreground == b.foreground && a.orphan == b.orphan && a.ns == b.ns &&
         a.owners == b.owners;
}

}  // namespace

const GraphObject* GarbageGraph::find(const std::string& uid) const {
  const auto it = objects_.find(uid);
  return it == objects_.end() ? nullptr : &it->second;
}

std::vector<std::string> GarbageGraph::dependents(const std::string& uid) const {
  const auto it = dependents_.find(uid);
  if (it == dependents_.end()) return {};
  std::vector<std::string> uids(it->second.blocking.begin(), it->second.blocking.end());
  uids.append_range(it->second.others);
  return uids;
}

// An object may name the same owner several times.
void GarbageGraph::link(const GraphObject& object, const OwnerLink& owner, bool is_foreign) {
  Dependents& dependents = dependents_[owner.uid];
  if (owner.block_deletion && !is_foreign) {
    dependents.others.erase(object.uid);
    dependents.blocking.insert(object.uid);
  } else if (!dependents.blocking.contains(object.uid)) {
    dependents.others.insert(object.uid);
  }
}

void GarbageGraph::unlink(const GraphObject& object) {
  for (const auto& owner : object.owners) {
    const auto it = dependents_.find(owner.uid);
    if (it == dependents_.end()) continue;
    auto& [blocking, others] = it->second;
    blocking.erase(object.uid);
    others.erase(object.uid);
    if (blocking.empty() && others.empty()) dependents_.erase(it);
  }
}

std::vector<std::string> GarbageGraph::upsert(GraphObject object) {
  TextSet affected;
  if (const auto it = objects_.find(object.uid); it != objects_.end()) {
    if (same_relations(it->second, object)) {
      it->second = std::move(object);
      return {};
    }
    for (const auto& owner : it->second.owners) {
      const GraphObject* known = find(owner.uid);
      if (known != nullptr && known->deleting) affected.insert(owner.uid);  // its deletion may be unblocked
    }
    unlink(it->second);
  }
  for (const auto& owner : object.owners) {
    const GraphObject* known = find(owner.uid);
    const bool is_foreign = known != nullptr && !is_owner_of(*known, object);
    link(object, owner, is_foreign);
    if (known == nullptr || known->deleting || is_foreign) affected.insert(object.uid);
  }
  if (object.deleting && (object.foreground || object.orphan)) {
    affected.insert(object.uid);
    const GraphObject* before = find(object.uid);
    if (object.foreground && !(before != nullptr && before->deleting && before->foreground))
      began_to_wait_.insert(object.uid);
  }
  const std::string uid = object.uid;
  objects_[uid] = std::move(object);
  return {affected.begin(), affected.end()};
}

std::vector<std::string> GarbageGraph::erase(const std::string& uid) {
  const auto it = objects_.find(uid);
  if (it == objects_.end()) return {};
  std::vector<std::string> affected = dependents(uid);
  for (const auto& owner : it->second.owners) {
    const GraphObject* known = find(owner.uid);
    if (known != nullptr && known->deleting && known->foreground) affected.push_back(owner.uid);
  }
  unlink(it->second);
  began_to_wait_.erase(uid);
  objects_.erase(it);
  return affected;
}

std::vector<std::string> GarbageGraph::take_newly_awaited(const std::string& uid) {
  return began_to_wait_.erase(uid) != 0 ? dependents(uid) : std::vector<std::string>();
}

// An owner must be cluster-scoped, or in the same namespace as its dependent.
bool GarbageGraph::is_owner_of(const GraphObject& owner, const GraphObject& object) const {
  return owner.ns.empty() || owner.ns == object.ns;
}

TextSet GarbageGraph::waiting_for(const GraphObject& object) const {
  TextSet found;
  std::vector<const GraphObject*> todo{&object};
  std::size_t followed = 0;
  while (!todo.empty()) {
    const GraphObject& dependent = *todo.back();
    todo.pop_back();
    for (const OwnerLink& link : dependent.owners) {
      if (++followed > kMostLinks) return found;
      const GraphObject* owner = find(link.uid);
      const bool waits = link.block_deletion && owner != nullptr && owner->deleting && owner->foreground &&
                         is_owner_of(*owner, dependent);
      if (waits && found.insert(link.uid).second) todo.push_back(owner);
    }
  }
  return found;
}

CollectionPlan GarbageGraph::judge_deleting(const GraphObject& object) const {
  CollectionPlan verdict;
  if (object.orphan) {
    verdict.action = CollectionPlan::Action::kOrphan;
    for (std::string& uid : dependents(object.uid)) {
      const GraphObject* dependent = find(uid);
      if (dependent != nullptr && is_owner_of(object, *dependent)) verdict.uids.push_back(std::move(uid));
    }
    return verdict;
  }
  if (!object.foreground) return verdict;
  // Objects that own each other would wait for each other for ever. So a dependent that itself waits for this
  // object does not block its deletion.
  static const TextSet kNone;
  const TextSet circle = waiting_for(object);
  const auto listed = dependents_.find(object.uid);
  for (const std::string& uid : listed == dependents_.end() ? kNone : listed->second.blocking) {
    // A dependent in another namespace is in this set if it came into the graph before its owner.
    const GraphObject* dependent = find(uid);
    if (dependent != nullptr && is_owner_of(object, *dependent) && !circle.contains(uid)) return verdict;
  }
  verdict.action = CollectionPlan::Action::kFinishForeground;
  return verdict;
}

CollectionPlan GarbageGraph::judge(const std::string& uid,
                                   const std::map<std::string, bool>& presence) const {
  CollectionPlan verdict;
  const GraphObject* object = find(uid);
  if (object == nullptr) return verdict;
  if (object->deleting) return judge_deleting(*object);
  if (object->owners.empty()) return verdict;

  bool solid = false;
  bool waiting = false;
  std::vector<std::string> droppable;
  for (const auto& owner : object->owners) {
    const GraphObject* known = find(owner.uid);
    if (known != nullptr && is_owner_of(*known, *object)) {
      if (known->deleting && known->foreground) {
        waiting = true;
        droppable.push_back(owner.uid);
      } else {
        solid = true;
      }
      continue;
    }
    const auto answer = presence.find(owner.uid);
    if (answer == presence.end()) {
      verdict.owners.push_back(owner);
    } else if (answer->second) {
      solid = true;
    } else {
      droppable.push_back(owner.uid);
    }
  }
  if (!verdict.owners.empty()) {
    verdict.action = CollectionPlan::Action::kCheckOwners;
    return verdict;
  }
  if (solid) {
    if (droppable.empty()) return verdict;
    verdict.action = CollectionPlan::Action::kDropOwners;
    verdict.uids = std::move(droppable);
    return verdict;
  }
  verdict.action = CollectionPlan::Action::kDelete;
  // An owner waits for the deletion of this object. So the dependents of this object are deleted first, too.
  verdict.policy = waiting && dependents_.count(uid) ? "Foreground" : "Background";
  if (object->orphan) verdict.policy = "Orphan";
  if (object->foreground) verdict.policy = "Foreground";
  return verdict;
}

}  // namespace coxswain::controllers
