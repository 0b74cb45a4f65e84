// How a member sends messages to the others. A message may be lost, or arrive late, twice or out of order.
// But its sender is verified: it comes from the member that it names.
#pragma once

#include <memory>

#include "libs/store/engine/engine.h"
#include "libs/store/raft/types.h"

namespace coxswain::store {

class Transport {
 public:
  // Called from the transport's threads. Only start_copy() may wait for the disk.
  class Receiver {
   public:
    virtual ~Receiver() = default;
    virtual void receive(raft::Message message) = 0;
    // The snapshot of another member arrives: its rows are written to this copy. When all rows are there,
    // receive_state() gets the copy and the Raft message.
    virtual Result<std::unique_ptr<EngineCopy>> start_copy() = 0;
    virtual void receive_state(raft::Message message, std::unique_ptr<EngineCopy> copy) = 0;
    // The connection from member `id` ended, or messages do not reach that member.
    virtual void unreachable(raft::MemberId id) = 0;
    virtual void state_sent(raft::MemberId id, bool arrived) = 0;
  };

  virtual ~Transport() = default;
  virtual Result<void> start(Receiver& receiver) = 0;  // must be called only once
  virtual void stop() = 0;                             // nothing is received once it returns
  // Sends a message to the member that it names. Any thread; never waits.
  virtual void send(raft::Message message) = 0;
  // Sends a snapshot in the background, with a limit on bytes per second. state_sent() tells how it ended.
  virtual void send_state(raft::Message message, std::unique_ptr<EngineImage> image) = 0;
  // Whether entries are still being sent to member `to`, while other messages overtake them.
  virtual bool sends_entries(raft::MemberId to) { return (void)to, false; }
};

}  // namespace coxswain::store
