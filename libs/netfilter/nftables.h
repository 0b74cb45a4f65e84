// One nftables table that belongs to this process.
//
// Why netlink and not `nft`: a change of one Service costs a message of some hundred bytes instead of a
// program that first reads the whole table, and the kernel names each message that it refuses. `nft list
// ruleset` prints everything that is created here.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/netfilter/socket.h"
#include "libs/netfilter/transaction.h"

namespace coxswain::netfilter {

// Why a transaction was not applied. The message names the first command that was refused.
struct Failure : Error {
  Failure(Error error) : Error(std::move(error)) {}
  std::vector<std::size_t> refused;  // indexes of refused commands; empty if the batch failed as a whole
};

// Not thread-safe.
class Table {
 public:
  static Result<Table> open(std::string name, Family family = Family::kIpv4);  // nothing is changed yet

  // Applies the commands atomically. The error names the first command that was refused; kPermissionDenied:
  // no CAP_NET_ADMIN.
  Result<void, Failure> commit(const Transaction& commands);
  Result<void, Failure> remove();  // succeeds if the table does not exist

  // Returns false if another program has deleted a committed part of the table. Costs next to nothing while
  // no other program changes nftables. Elements of dynamic sets do not count. A large table is checked in
  // parts, so it may take several calls to find a loss. A set with more than 50,000 elements is only checked
  // for being empty.
  Result<bool> intact();

  struct Element {
    std::string_view key, value;
    std::uint64_t left_ms = 0;  // the time until the element expires; 0: never
  };
  Result<void> elements(const std::string& set, const std::function<void(const Element&)>& visit);

 private:
  struct ChainOrSet {
    bool is_set;
    std::string name;
    auto operator<=>(const ChainOrSet&) const = default;
  };
  // The number of a pass over the table, and the chain or set that was checked last.
  using Cursor = std::pair<std::uint64_t, ChainOrSet>;

  Table(std::string name, Family family, Socket socket)
      : name_(std::move(name)), family_(family), socket_(std::move(socket)) {}
  Result<std::uint32_t> generation();
  Result<bool> holds_rules(const std::string& chain, std::size_t count);
  Result<bool> holds_elements(const std::string& set, std::size_t count);
  void count(const Transaction& commands);

  const std::string name_;
  const Family family_;
  Socket socket_;
  std::map<ChainOrSet, std::size_t>
      sizes_;                             // the rules or elements that were committed, without dynamic sets
  std::uint32_t checked_generation_ = 0;  // the nftables generation at which the table was last intact
  Cursor cursor_;
  Cursor check_until_;  // one whole pass after the last change by another program
  bool checked_ = false;
};

}  // namespace coxswain::netfilter
