// The ownership graph of the cluster's objects, and the garbage collector's decisions; pure. Not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "libs/common/base/text_map.h"

namespace coxswain::controllers {

struct OwnerLink {
  std::string api_version;
  std::string kind;
  std::string name;
  std::string uid;
  bool controller = false;
  bool block_deletion = false;  // blockOwnerDeletion
  friend bool operator==(const OwnerLink&, const OwnerLink&) = default;
};

struct GraphObject {
  int resource = 0;  // the caller's number of the kind
  std::string ns;    // "" at cluster scope
  std::string name;
  std::string uid;
  std::string resource_version;
  std::uint64_t seen = 0;  // how many changes the caller had seen when it added this object
  std::vector<OwnerLink> owners;
  bool deleting = false;
  bool foreground = false;  // the finalizer foregroundDeletion: dependents are deleted first
  bool orphan = false;      // the finalizer orphan: dependents only lose the owner reference
};

struct CollectionPlan {
  enum class Action {
    kNone,
    kCheckOwners,       // look up `owners`, which the graph lacks, on the server, and judge again
    kDelete,            // delete the object with `policy`
    kDropOwners,        // remove the references to the deleted owners `uids`; another owner remains
    kFinishForeground,  // nothing blocks any more: remove the finalizer
    kOrphan,            // remove the owner reference from the dependents `uids`, then the finalizer
  } action = Action::kNone;
  std::string policy;
  std::vector<std::string> uids;
  std::vector<OwnerLink> owners;
};

class GarbageGraph {
 public:
  // Both functions return the uids of the objects that must be re-evaluated after the change.
  std::vector<std::string> upsert(GraphObject object);
  std::vector<std::string> erase(const std::string& uid);
  // Call it before judge(). If the object has begun a foreground deletion since the last call, its dependents
  // must be re-evaluated, too. upsert() does not return them, because a user can repeat that change quickly.
  std::vector<std::string> take_newly_awaited(const std::string& uid);

  const GraphObject* find(const std::string& uid) const;  // nullptr: not known; valid until the next change
  std::vector<std::string> dependents(const std::string& uid) const;
  // `presence`: by uid, whether owners that are not in the graph exist. An owner whose kind is not served
  // counts as existing: it is worse to delete an object by mistake than to keep it.
  CollectionPlan judge(const std::string& uid, const std::map<std::string, bool>& presence) const;
  std::size_t size() const { return objects_.size(); }

 private:
  // The uids of the objects that name an owner. Each is in one set. A change of an object with thousands of
  // owners lets the collector judge all of them, so judging must not search for the blocking dependents.
  struct Dependents {
    TextSet blocking, others;
  };

  void link(const GraphObject& object, const OwnerLink& owner, bool is_foreign);
  void unlink(const GraphObject& object);
  // Returns the direct and indirect owners whose foreground deletion waits for `object`. The search is
  // limited, because users could otherwise make it take hours.
  TextSet waiting_for(const GraphObject& object) const;
  CollectionPlan judge_deleting(const GraphObject& object) const;
  bool is_owner_of(const GraphObject& owner, const GraphObject& object) const;

  TextMap<GraphObject> objects_;    // by uid
  TextMap<Dependents> dependents_;  // by the uid of the owner
  TextSet began_to_wait_;           // see take_newly_awaited()
};

}  // namespace coxswain::controllers
