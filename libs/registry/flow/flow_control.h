// API Priority and Fairness: the stored FlowSchemas and priority levels, and the seats that requests occupy
// (decision 0056). A flood of lists is paced before it asks for seats (list_pacer.h).
#pragma once

#include <functional>
#include <memory>
#include <mutex>

#include "libs/common/threads/brief_mutex.h"
#include "libs/registry/flow/list_pacer.h"
#include "libs/registry/flow/schema.h"
#include "libs/registry/flow/seats.h"
#include "libs/registry/system/own_call.h"

namespace coxswain::registry {

inline constexpr std::string_view kFlowControlPrefix = "/registry/flowcontrol.apiserver.k8s.io/";

// Thread-safe.
class FlowControl {
 public:
  struct Route {
    FlowSchema schema;
    std::string level_uid;
    bool is_exempt = false;
  };
  struct Request : Seats::Request {
    std::function<void()> on_start;  // runs once if the request has waited, on any thread
  };
  struct List : ListPacer::List {
    std::function<void()> on_first;  // runs once when the list becomes the first of its queue, on any thread
  };

  // Reads the stored objects, and corrects the condition Dangling of the schemas. Returns false if a
  // condition could not be written; the configuration is in force anyway.
  Result<bool> read(const store::Store& store, std::int64_t total_seats, const OwnCall& call,
                    const std::stop_token& stop);

  // Returns null if no schema matches.
  std::shared_ptr<const Route> find_route(const UserInfo& user, const Access& access);
  Seats::Outcome enter(Request& request, const std::string& level, const std::string& flow);
  void leave(Request& request);
  bool leave_if_waiting(Request& request);

  Seats::Outcome enter(List& list, const std::string& user, bool has_backlog);
  // Call it after on_first. Returns 0 if the list may run, otherwise the microseconds to wait, or nothing if
  // it has left.
  std::optional<std::int64_t> try_start(List& list);
  void settle(List& list, std::int64_t cost_us);
  bool is_one_of_many(const List& list);
  bool is_of_flood(const List& list);
  std::int64_t pause_us(const List& list, std::int64_t cost_us);
  void leave(List& list);
  bool leave_if_waiting(List& list);

  void stop();  // no callback is called any more, because the I/O threads are about to end

  std::string metrics_text();

 private:
  void announce(const Seats::Started& started, std::unique_lock<BriefMutex>& lock);
  void announce(ListPacer::List* first, std::unique_lock<BriefMutex>& lock);

  BriefMutex mutex_;
  // Guarded by mutex_.
  std::shared_ptr<const std::vector<Route>> routes_ =
      std::make_shared<std::vector<Route>>();  // sorted by precedence
  Seats seats_;
  ListPacer pacer_;
  bool is_stopped_ = false;
};

}  // namespace coxswain::registry
