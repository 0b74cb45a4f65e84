// Queues the reports about unschedulable pods. A pod can be tried thousands of times, so a message is
// reported once, and again only when it changes or its Event expires. Each pod has at most one waiting
// report, and namespaces take turns while the api-server works through them. Pure: time is passed in. Not
// thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "libs/common/base/text_map.h"
#include "libs/common/base/turns.h"
#include "libs/scheduling/model.h"

namespace coxswain::scheduler {

class FailureReports {
 public:
  struct Report {
    PodPointer pod;
    std::string message;
    std::string nominated_node = {};  // the node on which victims are preempted for the pod, or ""
    bool first = true;                // the pod's status does not show yet that it is unschedulable
    bool changed = true;  // false: its Event has to be renewed, because Events are deleted after an hour
  };
  static constexpr std::int64_t kRenewMs = 30 * 60'000;

  // Records, after a restart, that the pod's status already has a message with the hash_text `message`.
  void shown(const PodInfo& pod, std::size_t message, std::int64_t now_ms);
  // Call it after each failed attempt. Returns false if there is nothing new to report.
  bool add(PodPointer pod, std::string message, std::int64_t now_ms, std::string nominated_node = {});
  // Returns the next report to send.
  std::optional<Report> next(std::int64_t now_ms);
  // Requeues a report that could not be sent, unless the pod was forgotten meanwhile.
  void failed(const Report& report, std::int64_t now_ms);
  // Call it when the pod has a node, or is deleted.
  void forget(const std::string& key);
  bool empty() const { return turns_.empty(); }

 private:
  struct Told {
    std::string uid;
    std::size_t message = 0;  // the hash of the message
    std::int64_t at_ms = 0;
    std::string nominated_node = {};
    std::int64_t generation = 0;
  };
  struct Waiting {
    std::uint64_t number = 0;
    std::string key;
    bool operator<(const Waiting& other) const { return number < other.number; }
  };
  struct Numbered {
    std::uint64_t number = 0;
    Report report;
  };
  void stop_waiting(const std::string& key);

  TextMap<Told> told_;         // by the key of the pod
  TextMap<Numbered> waiting_;  // by the key of the pod
  Turns<Waiting> turns_;       // the keys of waiting_
  std::uint64_t number_ = 0;
  std::int64_t swept_ms_ = 0;
};

}  // namespace coxswain::scheduler
