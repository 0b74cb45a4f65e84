// The state of one question: the objects that were read, and the findings so far. The rules of each theme are
// in one file; a rule takes an object, adds findings, and passes related objects to examine().
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <set>

#include "libs/common/base/text_map.h"
#include "libs/why/why.h"
#include "libs/why/words.h"

namespace coxswain::why {

// Findings are listed in this order.
enum class Level : std::uint8_t {
  kCause,    // something is broken, and this is the reason
  kEffect,   // something is broken because of another finding
  kWarning,  // it may be wrong, or may pass by itself
  kNote,     // it is probably intended
};

struct Finding {
  Level level = Level::kCause;
  std::string reason;  // a word for programs, such as "OutOfMemory"
  const Value* object = nullptr;
  // One sentence. It does not name a pod, so that the findings about the pods of a workload can be merged.
  std::string cause;
  Value evidence = Value::array(), next = Value::array();
  Value log = {};    // for a failed container: the parameters with which a client gets its last output
  Value nodes = {};  // for a pending pod: the refused nodes by plugin and reason

  Finding& because(std::string_view fact);  // ignores ""
  Finding& step(std::string_view advice, const std::string& command_line = "");
};

// The few fields of listed pods that most rules need. The healthy pods of a workload share one.
struct PodBrief {
  std::string_view json, owners;  // `owners` is the JSON of metadata.ownerReferences
  bool is_deleted = false, is_ready = false, waits_for_resize = false, has_restarted = false;
};

// A listed object. Most are never parsed, because a namespace may have 100,000 pods.
struct Item {
  std::string_view json;
  const PodBrief* brief = nullptr;  // for a listed pod; part() then finds only its fields, and the name
  std::unique_ptr<const Value> parsed = nullptr;

  std::string_view part(std::string_view path) const;  // the JSON of a field, or ""
  std::string_view string(std::string_view path) const;
  std::string name() const { return std::string(string("metadata.name")); }
  std::string_view owners() const {
    return brief != nullptr ? brief->owners : part("metadata.ownerReferences");
  }
  bool is_deleted() const;
  bool is_finished_pod() const;
  bool is_ready_pod() const;
};
using Items = std::vector<Item*>;
// Returns the JSON of one of the objects, and lets the processor load the next one meanwhile.
std::string_view text_in_series(const Items& objects, std::size_t index);

struct Lookup {
  const Value* object = nullptr;
  bool is_missing = false;  // false without an object: the caller may not read it
};

// The pods of a namespace that have the same labels.
struct PodGroup {
  Value labels;
  Items pods;
};

struct SchedulingState;  // see pending.cc

class Inquiry {
 public:
  Inquiry(Source& source, std::int64_t now_unix_ms) : source(source), now_ms(now_unix_ms) {}

  // Runs the rules for the object, unless they have run already. Returns whether they found an error or a
  // warning.
  bool examine(const Value& object);
  // Examines the first hundred of these objects that may have a problem.
  bool examine_all(const Items& objects);
  Finding& add(Level level, std::string_view reason, const Value& object, std::string_view cause);
  // Tells the caller what could not be checked.
  void note(std::string sentence);

  Lookup get(const std::string& resource, const std::string& ns, const std::string& name);
  const Items& list(const std::string& resource, const std::string& ns);  // empty if it is not allowed
  // Like list(), but faster for pods. Their Item::part() may then be slow.
  const Items& list_unread(const std::string& resource, const std::string& ns);
  bool may_list(const std::string& resource, const std::string& ns);  // adds no note
  const Value& open(Item& item);                                      // a null value when the budget is spent
  const Items& owned(const std::string& resource, const Value& owner);
  const std::vector<PodGroup>& pod_groups(const std::string& ns);
  // Returns the name of an object that was probably meant, or "".
  std::string similar_name(const std::string& resource, const std::string& ns, const std::string& name);
  // If the missing object was deleted recently, says so in the finding, and proposes `undelete`.
  void offer_undelete(Finding& finding, const std::string& resource, const std::string& ns,
                      const std::string& name);
  // If the field was changed recently, says in the finding when and by whom.
  void name_author(Finding& finding, const std::string& resource, const Value& object,
                   const std::string& field);
  // Returns the latest Warning event of the object with this reason ("": any), or a null value. The message
  // must contain `part`, and the event must be about `container` if one is given.
  const Value& warning(const Value& object, std::string_view reason, std::string_view part = "",
                       const std::string& container = "");
  // Returns the workload whose template the object was made from, as far as it can be read, or else the
  // object.
  const Value& workload_of(const Value& object);

  std::string since(std::int64_t unix_ms) const;  // "5m"
  std::string event_text(const Value& event) const;
  // Accounts for work, in units of one parsed byte. Returns false once the question has taken too much.
  bool spend(std::size_t units);

  Value answer(const std::string& subject, const std::string& state);

  Source& source;
  const std::int64_t now_ms;
  std::deque<Finding> findings;
  std::shared_ptr<SchedulingState> scheduling;

 private:
  struct Listing {
    bool is_allowed = false;
    std::vector<Item> storage;
    Items all;
    TextMap<PodBrief> briefs;
    std::optional<std::map<std::string_view, Items>>
        by_uid;  // by owner; events by the object that they concern
    std::optional<std::vector<PodGroup>> groups;
  };
  Listing& listing(const std::string& resource, const std::string& ns);
  // Returns words such as "5m ago by bob" for the write that `search` finds, or "". Runs each search once.
  template <typename Search>
  std::string recall(const std::string& key, Search search);

  std::map<std::string, Listing> listings_;
  std::map<std::string, std::optional<Item>> objects_;
  std::map<std::string, std::optional<Source::PastWrite>> past_writes_;  // by object, or by object and field
  std::map<std::string, bool> examined_;
  std::map<const Value*, const Value*> workloads_;  // the results of workload_of()
  std::set<std::string> notes_;
  std::size_t spent_ = 0, problems_ = 0, depth_ = 0;
};

}  // namespace coxswain::why
