// A Store that consists of three members in one process, on a network that the test controls. Requests go to
// the members in turn.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "libs/store/open.h"

namespace coxswain::store::testing {

class GroupStore : public Store {
 public:
  virtual void cut_off(int member, bool on) = 0;  // drops all messages from and to the member
  virtual void mute(int member, bool on) = 0;     // drops only the messages from the member
  virtual void set_loss(double probability) = 0;
  virtual void stop(int member) = 0;     // also releases its directory
  virtual void restart(int member) = 0;  // keeps the member's data
  virtual int leader() = 0;              // waits for a leader that the other members follow
  virtual Store& member(int i) = 0;
  virtual std::uint64_t applied(int member) = 0;    // the index of the last applied entry
  virtual std::uint64_t log_first(int member) = 0;  // the oldest entry in its log
};

struct GroupOptions {
  int members = 3;
  std::uint64_t seed = 1;
  StoreLimits limits;
  std::size_t log_segment_bytes = 64 << 10;
  std::size_t checkpoint_log_bytes = 16 << 10;
  std::int64_t tick_ms = 20;
  int patience_ticks = 100;  // after this time without a quorum, writes and reads get an error
  bool tls = false;          // real connections; cut_off(), mute() and set_loss() have no effect then
  std::vector<Env*> logs;    // not owned: where each member keeps its log; empty: on the real disk
};
std::unique_ptr<GroupStore> open_group(const std::string& dir, GroupOptions options);

}  // namespace coxswain::store::testing
