#include "libs/netfilter/transaction.h"

#include <arpa/inet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>

#include <algorithm>
#include <cstring>

#include "libs/common/base/strings.h"

namespace coxswain::netfilter {
namespace {

constexpr std::uint16_t message_type(int message) { return (NFNL_SUBSYS_NFTABLES << 8) | message; }

// nft's ids for the data types that it prints.
std::uint32_t type_number(Part part) {
  switch (part) {
    case Part::kAddress:
      return 7;
    case Part::kProtocol:
      return 12;
    case Part::kPort:
      return 13;
    case Part::kNumber:
      return 4;
    case Part::kInterface:
      return 20;
    case Part::kHardwareAddress:
      return 9;
    case Part::kVerdict:
      return NFT_DATA_VERDICT;
  }
  return 0;
}

std::uint32_t type_number(const std::vector<Part>& parts) {
  // nft's integer type has no fixed length, and nft 1.0.6 aborts when it sorts concatenated keys that contain
  // it. Such keys use the type "mark" instead, which has 4 bytes and the same byte order.
  constexpr std::uint32_t kMark = 19;
  std::uint32_t out = 0;
  for (const Part part : parts)
    out = out << 6 | (part == Part::kNumber && parts.size() > 1 ? kMark : type_number(part));
  return out;
}

std::uint32_t length_of(const std::vector<Part>& parts) {
  const auto wide = std::count(parts.begin(), parts.end(), Part::kHardwareAddress);
  if (parts.size() > 1) return static_cast<std::uint32_t>(parts.size() + static_cast<std::size_t>(wide)) * 4;
  return wide ? 6 : parts[0] == Part::kProtocol ? 1 : parts[0] == Part::kPort ? 2 : 4;
}

// nft needs this type description to print a map with plain numbers as keys, and to parse that output again.
// It is what nft 1.0.6 itself writes for `typeof numgen random mod 1 : ip daddr`.
const std::string& number_to_address() {
  static const std::string out(
      "\x00\x04\x01\x00\x00\x00\x01\x04\x02\x00\x00\x00\x03\x1a\x00\x04\x17\x00\x00\x00\x01\x12\x00\x04"
      "\x01\x00\x00\x00\x01\x04\x00\x00\x00\x00\x02\x04\x00\x00\x00\x00\x04\x14\x00\x04\x07\x00\x00\x00"
      "\x01\x0c\x00\x04\x0c\x00\x00\x00\x01\x04\x0c\x00\x00\x00\x06\x04\x00\x00\x00\x00",
      68);
  return out;
}

struct Writer {
  const std::string& table;
  std::uint8_t family;
  std::uint32_t sequence = 0;
  bool last = false;
  MessageWriter out;

  template <typename Attributes>
  void message(int type, int flags, Attributes&& attributes) {
    out.begin(message_type(type), static_cast<std::uint16_t>(flags | (last ? NLM_F_ACK : 0)), sequence,
              family);
    attributes();
    out.end();
  }

  void operator()(const AddTable&) {
    message(NFT_MSG_NEWTABLE, NLM_F_CREATE, [&] { out.text(NFTA_TABLE_NAME, table); });
  }
  void operator()(const DeleteTable&) {
    message(NFT_MSG_DELTABLE, 0, [&] { out.text(NFTA_TABLE_NAME, table); });
  }
  void operator()(const AddChain& c) {
    message(NFT_MSG_NEWCHAIN, NLM_F_CREATE, [&] {
      out.text(NFTA_CHAIN_TABLE, table);
      out.text(NFTA_CHAIN_NAME, c.name);
      if (!c.hook) return;
      out.nested(NFTA_CHAIN_HOOK | NLA_F_NESTED, [&] {
        static constexpr int kHooks[] = {NF_INET_PRE_ROUTING, NF_INET_LOCAL_IN, NF_INET_FORWARD,
                                         NF_INET_LOCAL_OUT, NF_INET_POST_ROUTING};
        out.u32(NFTA_HOOK_HOOKNUM, static_cast<std::uint32_t>(kHooks[c.hook->where]));
        out.u32(NFTA_HOOK_PRIORITY, static_cast<std::uint32_t>(c.hook->priority));
      });
      out.u32(NFTA_CHAIN_POLICY, NF_ACCEPT);
      out.text(NFTA_CHAIN_TYPE, c.hook->type == Hook::kNat ? "nat" : "filter");
    });
  }
  void operator()(const FlushChain& c) {
    message(NFT_MSG_DELRULE, 0, [&] {
      out.text(NFTA_RULE_TABLE, table);
      out.text(NFTA_RULE_CHAIN, c.name);
    });
  }
  void operator()(const DeleteChain& c) {
    message(NFT_MSG_DELCHAIN, 0, [&] {
      out.text(NFTA_CHAIN_TABLE, table);
      out.text(NFTA_CHAIN_NAME, c.name);
    });
  }
  void operator()(const AddRule& c) {
    message(NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND, [&] {
      out.text(NFTA_RULE_TABLE, table);
      out.text(NFTA_RULE_CHAIN, c.chain);
      write(c.rule, NFTA_RULE_EXPRESSIONS, out);
    });
  }
  void operator()(const AddSet& c) {
    message(NFT_MSG_NEWSET, NLM_F_CREATE, [&] {
      out.text(NFTA_SET_TABLE, table);
      out.text(NFTA_SET_NAME, c.name);
      std::uint32_t flags = c.value.empty() ? 0 : NFT_SET_MAP;
      if (c.dynamic) flags |= c.expires ? NFT_SET_EVAL | NFT_SET_TIMEOUT : NFT_SET_EVAL;
      out.u32(NFTA_SET_FLAGS, flags);
      out.u32(NFTA_SET_KEY_TYPE, type_number(c.key));
      out.u32(NFTA_SET_KEY_LEN, length_of(c.key));
      if (!c.value.empty()) {
        out.u32(NFTA_SET_DATA_TYPE, type_number(c.value));
        if (c.value[0] != Part::kVerdict) out.u32(NFTA_SET_DATA_LEN, length_of(c.value));
      }
      out.u32(NFTA_SET_ID, sequence);
      // nft prints interface indexes as names only if it is told that they are in host byte order.
      if (c.key == std::vector{Part::kInterface})
        out.bytes(NFTA_SET_USERDATA, std::string_view("\x00\x04\x01\x00\x00\x00", 6));
      if (c.key == std::vector{Part::kNumber} && c.value == std::vector{Part::kAddress})
        out.bytes(NFTA_SET_USERDATA, number_to_address());
    });
  }
  void operator()(const DeleteSet& c) {
    message(NFT_MSG_DELSET, 0, [&] {
      out.text(NFTA_SET_TABLE, table);
      out.text(NFTA_SET_NAME, c.name);
    });
  }
  void operator()(const AddElement& c) {
    element(NFT_MSG_NEWSETELEM, NLM_F_CREATE, c.set, c.key, [&] {
      if (c.timeout_ms > 0) out.u64(NFTA_SET_ELEM_TIMEOUT, c.timeout_ms);
      if (c.chain.empty() && c.value.empty()) return;
      out.nested(NFTA_SET_ELEM_DATA | NLA_F_NESTED, [&] {
        if (c.chain.empty()) return out.bytes(NFTA_DATA_VALUE, c.value);
        out.nested(NFTA_DATA_VERDICT | NLA_F_NESTED, [&] {
          out.u32(NFTA_VERDICT_CODE, static_cast<std::uint32_t>(NFT_GOTO));
          out.text(NFTA_VERDICT_CHAIN, c.chain);
        });
      });
    });
  }
  void operator()(const DeleteElement& c) {
    element(NFT_MSG_DELSETELEM, 0, c.set, c.key, [] {});
  }
  template <typename Value>
  void element(int type, int flags, const std::string& set, const std::string& key, Value&& value) {
    message(type, flags, [&] {
      out.text(NFTA_SET_ELEM_LIST_TABLE, table);
      out.text(NFTA_SET_ELEM_LIST_SET, set);
      out.nested(NFTA_SET_ELEM_LIST_ELEMENTS | NLA_F_NESTED, [&] {
        out.nested(NFTA_LIST_ELEM | NLA_F_NESTED, [&] {
          out.nested(NFTA_SET_ELEM_KEY | NLA_F_NESTED, [&] { out.bytes(NFTA_DATA_VALUE, key); });
          value();
        });
      });
    });
  }
};

struct Text {
  std::string operator()(const AddTable&) { return "add the table"; }
  std::string operator()(const DeleteTable&) { return "delete the table"; }
  std::string operator()(const AddChain& c) { return "add chain " + c.name; }
  std::string operator()(const FlushChain& c) { return "flush chain " + c.name; }
  std::string operator()(const DeleteChain& c) { return "delete chain " + c.name; }
  std::string operator()(const AddRule& c) {
    return "add to chain " + c.chain + " the rule: " + to_string(c.rule);
  }
  std::string operator()(const AddSet& c) { return "add set " + c.name; }
  std::string operator()(const DeleteSet& c) { return "delete set " + c.name; }
  std::string operator()(const AddElement& c) {
    const std::string value = !c.chain.empty()  ? " : goto " + c.chain
                              : c.value.empty() ? ""
                                                : " : " + readable(c.value);
    return "add to set " + c.set + " the element " + readable(c.key) + value;
  }
  std::string operator()(const DeleteElement& c) {
    return "delete from set " + c.set + " the element " + readable(c.key);
  }
  // The set's type is not known here, so the format is inferred from the length: an address, a protocol with
  // a port, or all three.
  static std::string readable(const std::string& bytes) {
    const auto address = [&](std::size_t at) {
      std::uint32_t part = 0;
      std::memcpy(&part, bytes.data() + at, sizeof part);
      return ipv4_text(ntohl(part));
    };
    const auto protocol_and_port = [&](std::size_t at) {
      std::uint16_t port = 0;
      std::memcpy(&port, bytes.data() + at + 4, sizeof port);
      return std::to_string(static_cast<unsigned char>(bytes[at])) + " . " + std::to_string(ntohs(port));
    };
    if (bytes.size() == 4) return address(0);
    if (bytes.size() == 8)
      return bytes[1] == 0 && bytes[2] == 0 ? protocol_and_port(0) : address(0) + " . " + address(4);
    if (bytes.size() == 12) return address(0) + " . " + protocol_and_port(4);
    return "0x" + hex_encode(bytes);
  }
};

void batch_mark(int type, std::uint32_t sequence, MessageWriter& out) {
  out.begin(static_cast<std::uint16_t>(type), 0, sequence, AF_UNSPEC, NFNL_SUBSYS_NFTABLES);
  out.end();
}

}  // namespace

std::uint8_t number_of(Family family) { return family == Family::kBridge ? NFPROTO_BRIDGE : NFPROTO_IPV4; }

std::string encode(const std::string& table, const Transaction& commands, Family family) {
  Writer writer{table, number_of(family)};
  batch_mark(NFNL_MSG_BATCH_BEGIN, 0, writer.out);
  for (const Command& command : commands) {
    writer.last = ++writer.sequence == commands.size();
    std::visit(writer, command);
  }
  batch_mark(NFNL_MSG_BATCH_END, writer.sequence + 1, writer.out);
  return writer.out.take();
}

Command::Command(const Command&) = default;
Command::Command(Command&&) noexcept = default;
Command& Command::operator=(const Command&) = default;
Command& Command::operator=(Command&&) noexcept = default;
Command::~Command() = default;

std::string to_string(const Command& command) { return std::visit(Text{}, command); }

std::string key_of(std::uint32_t address) { return big_endian_32(address); }

std::string key_of(std::uint8_t protocol, std::uint16_t port) {
  return std::string(1, static_cast<char>(protocol)) + std::string(3, '\0') + big_endian_16(port) +
         std::string(2, '\0');
}

std::string key_of(std::uint32_t address, std::uint8_t protocol, std::uint16_t port) {
  return key_of(address) + key_of(protocol, port);
}

}  // namespace coxswain::netfilter
