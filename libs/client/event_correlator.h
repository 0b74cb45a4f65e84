// Decides which events become a new Event object, and which raise the count of an existing one.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>

#include "libs/client/event_recorder.h"
#include "libs/common/base/text_map.h"

namespace coxswain::client {

// Decides how to record one event; pure. The rules of Kubernetes' own recorder, whose numbers users know from
// `kubectl describe` ("x5 over 3m"):
//   1. the tenth different message of one source, object, type and reason, each within 10 minutes of the one
//      before, and all that follow, become one "(combined from similar events)" Event;
//   2. the same event again raises the count of the Event that exists;
//   3. each source and object has 25 tokens and gets one more every 5 minutes. An event without a token is
//      not sent, but it is counted: the next one that is sent shows the count.
class EventCorrelator {
 public:
  struct Decision {
    enum class Action { kCreate, kBump, kDrop } action = Action::kCreate;
    std::string name;  // the name of the Event to create or update
    std::string ns;
    std::int64_t count = 1;
    std::int64_t first_unix_ms = 0;
    std::string message;  // may have the prefix "(combined from similar events)"
  };
  // `source` names the reporting component. If the Event to update has expired, the caller must create it
  // again with the same name and count.
  Decision decide(const EventRecord& event, std::int64_t now_unix_ms, std::string_view source = {});

 private:
  struct Seen {
    std::string name;
    std::int64_t count = 0;
    std::int64_t first_unix_ms = 0;
    std::int64_t last_unix_ms = 0;
  };
  struct Group {
    std::set<std::string> messages;
    std::int64_t last_unix_ms = 0;
  };
  struct Bucket {
    double tokens = 25;
    std::int64_t refilled_unix_ms = 0;
  };
  bool combine(const std::string& key, const std::string& message, std::int64_t now_unix_ms);
  bool take_token(const std::string& key, std::int64_t now_unix_ms);
  void trim(std::int64_t now_unix_ms);

  TextMap<Seen> seen_;
  TextMap<Group> groups_;
  TextMap<Bucket> buckets_;
  std::uint64_t sequence_ = 0;
};

}  // namespace coxswain::client
