// Test members that are set up like real ones: with a directory, an identity, certificates and connections.
#pragma once

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <future>
#include <map>
#include <mutex>
#include <thread>
#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/common/base/test_reserved_port.h"
#include "libs/store/backup/live_entries.h"
#include "libs/store/backup/restore.h"
#include "libs/store/conformance/stores.h"
#include "libs/store/membership/replace.h"
#include "libs/store/open.h"
#include "libs/store/peer/handshake.h"
#include "libs/store/peer/tls_transport.h"

namespace coxswain::store::testing {

using std::chrono::milliseconds;

inline bool eventually(const std::function<bool()>& holds) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  while (!holds()) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    std::this_thread::sleep_for(milliseconds(5));
  }
  return true;
}

template <typename T>
Result<T> wait(const std::function<void(std::function<void(Result<T>)>)>& ask) {
  auto promise = std::make_shared<std::promise<Result<T>>>();
  auto future = promise->get_future();
  ask([promise](Result<T> result) { promise->set_value(std::move(result)); });
  return future.get();
}

class Cluster {
 public:
  Cluster() { std::signal(SIGPIPE, SIG_IGN); }

  GroupStoreOptions options(std::uint64_t id, std::vector<std::uint64_t> others);
  void open(std::uint64_t id, GroupStoreOptions with, milliseconds founding_timeout = {});
  GroupStoreOptions of_three(std::uint64_t id);
  void open_three();
  // Starts two of three members, with --initial-cluster-timeout-seconds so that they do not wait for the
  // third.
  void open_without(std::uint64_t absent);
  // Member 1 starts alone and adds the others. Returns their flags, which name only earlier members.
  std::map<std::uint64_t, GroupStoreOptions> grow_to_three();
  bool says(std::uint64_t id, const std::string& words);
  bool all_have_said_who_they_are(std::uint64_t at);
  void close(std::uint64_t id) { stores_.erase(id); }
  void crash(std::uint64_t id);  // restores the directory as it was before the orderly shutdown
  // Copies the directory of a member, or one `part` of it. The member may be running.
  void keep_copy(std::uint64_t id, const std::string& part = "");
  void put_copy_back(std::uint64_t id, const std::string& part = "");
  // Starts a copy of a running member's machine at another address.
  std::unique_ptr<Store> start_copy(std::uint64_t id);
  // Acts like `coxctl store snapshot restore` of a file with `keys` keys, for a group of three or of one.
  void restore(std::uint64_t id, int keys, bool alone = false);
  GroupStoreOptions of_restored(std::uint64_t id);
  // Reads what the member has stored, even when it does not serve.
  bool has(std::uint64_t id, const std::string& key);
  void move(std::uint64_t id);  // gives the member a new address, and leaves the old address unused
  // Simulates a machine that hangs, and whose disk is attached to another machine: its kernel still accepts
  // connections, but nothing answers. The caller must close the returned descriptor.
  int hang(std::uint64_t id);
  // Connects like a port scan or a health check: the member refuses the connection and says so.
  void connect_as_stranger(std::uint64_t id);
  void wipe(std::uint64_t id) { std::filesystem::remove_all(temp_.path() + "/" + std::to_string(id)); }
  std::string dir(std::uint64_t id) const { return temp_.path() + "/" + std::to_string(id); }

  Store& operator[](std::uint64_t id) { return *stores_.at(id); }
  StoreAdmin& admin(std::uint64_t id) { return *admin_of(*stores_.at(id)); }
  std::uint64_t leader();
  Result<TxnResult> put(std::uint64_t at, const std::string& key, const std::string& value);
  // Reads as a client would, and retries while there is no leader.
  std::string get(std::uint64_t at, const std::string& key);
  Result<void> wait_barrier(std::uint64_t at);
  Result<MemberRecord> add(std::uint64_t at, std::uint64_t id);
  Result<MemberRecord> promote(std::uint64_t at, std::uint64_t id);
  Result<MemberRecord> remove(std::uint64_t at, std::uint64_t id);
  Result<std::uint64_t> transfer(std::uint64_t at, std::uint64_t id);
  // Acts like `coxctl store member replace` on the machine of member `id`, whose disk is lost. Its api-server
  // is then started with the same flags as before. Returns the id of the new member.
  std::uint64_t replace(std::uint64_t at, std::uint64_t id);
  // Returns the options of an api-server that restarts with `flags`, even if its member was replaced.
  GroupStoreOptions restarted(GroupStoreOptions flags);
  bool told(const std::string& what);

 private:
  static std::string address_of(const ReservedPort& port);
  std::string address(std::uint64_t id) { return address_of(ports_[id]); }

  TempDir temp_;
  std::mutex mutex_;
  std::string told_;  // guarded by mutex_
  std::map<std::uint64_t, ReservedPort> ports_;
  std::vector<ReservedPort> other_ports_;
  std::map<std::uint64_t, std::unique_ptr<Store>> stores_;
};

std::string force_alone_warning(const std::string& dir);

}  // namespace coxswain::store::testing
