// Changes of one nftables table as values. A list of them is applied whole or not at all (nftables.h).
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "libs/netfilter/address.h"
#include "libs/netfilter/rule.h"

namespace coxswain::netfilter {

enum class Family { kIpv4, kBridge };  // the nftables family of a table

// The components of the keys and values of sets. Each part takes one register, and a hardware address two.
enum class Part {
  kAddress,
  kProtocol,
  kPort,
  kNumber,  // the output of NumberGenerator
  kInterface,
  kHardwareAddress,
  kVerdict
};

struct Hook {
  enum Where { kPrerouting, kInput, kForward, kOutput, kPostrouting } where;
  enum Type { kFilter, kNat } type;
  int priority;
  bool operator==(const Hook&) const = default;
};

struct AddTable {};     // does nothing if the table exists
struct DeleteTable {};  // fails if the table does not exist
struct AddChain {
  std::string name;
  std::optional<Hook> hook;  // nullopt: only reached from other chains
};
struct FlushChain {  // deletes the chain's rules
  std::string name;
};
struct DeleteChain {  // also deletes the rules; fails while a rule or a map refers to the chain
  std::string name;
};
struct AddRule {
  std::string chain;
  Rule rule;
};
struct AddSet {
  std::string name;
  std::vector<Part> key;
  std::vector<Part> value;  // the value type of a map; empty for a set
  // Rules fill the set (Remember), each element for a limited time. The kernel allows 65,535 elements, and
  // allocates memory as they are added. With an explicit size, it would allocate all memory at once.
  bool dynamic = false;
  bool expires = true;  // false for dynamic sets that MoreConnections and MorePackets fill
};
struct DeleteSet {
  std::string name;
};
struct AddElement {
  std::string set;
  std::string key;
  std::string value;             // only in maps
  std::string chain;             // the target chain, only in verdict maps
  std::uint64_t timeout_ms = 0;  // the element's lifetime, only in dynamic sets
};
struct DeleteElement {
  std::string set;
  std::string key;
};

// Its special members are compiled once, like those of Rule.
struct Command : std::variant<AddTable, DeleteTable, AddChain, FlushChain, DeleteChain, AddRule, AddSet,
                              DeleteSet, AddElement, DeleteElement> {
  using variant::variant;
  Command(const Command&);
  Command(Command&&) noexcept;
  Command& operator=(const Command&);
  Command& operator=(Command&&) noexcept;
  ~Command();
};
using Transaction = std::vector<Command>;

// The messages of a whole batch. Command i has sequence number i + 1.
std::string encode(const std::string& table, const Transaction& commands, Family family = Family::kIpv4);
std::uint8_t number_of(Family family);          // the family's number in netlink messages
std::string to_string(const Command& command);  // one line, for people

// An element's key: parts padded to registers.
std::string key_of(std::uint32_t address);
std::string key_of(std::uint8_t protocol, std::uint16_t port);
std::string key_of(std::uint32_t address, std::uint8_t protocol, std::uint16_t port);

}  // namespace coxswain::netfilter
