// A client's TCP connection, which carries one query at a time. It never blocks: it tells its owner which
// socket to wait for.
#pragma once

#include <netinet/in.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "libs/common/files/descriptor.h"
#include "services/dns/names.h"

namespace coxswain::dns {

class Connection {
 public:
  // `names` and `others` (the upstream resolvers) must outlive the connection.
  Connection(Descriptor client, const Names& names, const std::vector<sockaddr_in>& others,
             std::size_t first_other, std::int64_t step_ms, std::int64_t now_ms);

  int socket() const { return step_ == kAsk || step_ == kHear ? other_.get() : client_.get(); }
  bool writes() const { return step_ == kAsk || step_ == kAnswer; }
  bool is_late(std::int64_t now_ms) const { return now_ms >= until_ms_; }

  // Both return false when the connection has ended.
  bool go_on(std::int64_t now_ms);    // performs at most one step; call it when the socket is ready
  bool give_up(std::int64_t now_ms);  // abandons the current step, and asks the next resolver, if any

 private:
  // kAsk and kHear talk to an upstream resolver.
  enum Step { kReceive, kAsk, kHear, kAnswer };

  void begin(Step step, std::string bytes, std::int64_t now_ms);
  bool look_up(std::int64_t now_ms);
  bool ask_next(std::int64_t now_ms);

  const Descriptor client_;
  const Names& names_;
  const std::vector<sockaddr_in>& others_;
  const std::size_t first_other_;
  const std::int64_t step_ms_;  // the time for each step
  Descriptor other_;
  std::size_t next_other_ = 0;
  // These are set while the query is forwarded.
  std::string message_;
  Query query_;
  Names::Answer known_;
  Step step_ = kReceive;
  std::string bytes_;  // the bytes received so far, or those still to be sent
  std::int64_t until_ms_ = 0;
};

}  // namespace coxswain::dns
