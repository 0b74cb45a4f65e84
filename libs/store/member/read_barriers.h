// Makes reads wait until this member has applied all previously acknowledged writes (Raft, §6.4). For each
// read, the member sends a ReadIndex request with a context, and the leader answers with a log index. This
// class does no I/O; member.h drives it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/store/raft/types.h"

namespace coxswain::store {

class ReadBarriers {
 public:
  using Done = std::function<void(Result<void>)>;

  explicit ReadBarriers(std::uint64_t first_context) : next_context_(first_context) {}

  // Registers a read, and returns the context for its ReadIndex request.
  std::uint64_t add(Done done, std::uint64_t tick);
  // The leader has answered: the read may be served when the entry `index` is applied.
  void confirm(std::uint64_t context, raft::Index index);
  // Returns new contexts for the reads that have waited at least `age` ticks for the leader. A context is not
  // reused, because an answer to it may rest on an old confirmation by the quorum.
  std::vector<std::uint64_t> to_ask_again(std::uint64_t tick, std::uint64_t age);

  std::vector<Done> take_served(raft::Index applied);
  std::vector<Done> take_expired(std::uint64_t tick, std::uint64_t patience);
  std::vector<Done> take_all();

 private:
  struct Waiting {
    Done done;
    std::optional<raft::Index> index;
    std::uint64_t since_tick = 0;
    std::uint64_t asked_tick = 0;
  };
  template <typename Test>
  std::vector<Done> take_if(const Test& test);

  std::uint64_t next_context_;
  std::map<std::uint64_t, Waiting> waiting_;  // keyed by context
};

}  // namespace coxswain::store
