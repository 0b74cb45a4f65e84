#include "libs/netfilter/nftables.h"

#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>

#include <cerrno>
#include <cstring>

namespace coxswain::netfilter {
namespace {

// The time that the kernel needs to list the rules of a table, or the elements of a set, grows with the
// square of their number: 14 s for 160,000 rules. So chains and sets are read one by one, and only some of
// them in each call.
constexpr std::size_t kWorkOfCall = 30'000;               // each rule and each element counts as one
constexpr std::size_t kWorkOfChain = 2, kWorkOfSet = 20;  // the kernel searches all sets for a name
constexpr std::size_t kMostCountedElements = 50'000;

constexpr std::uint16_t message_type(int message) { return (NFNL_SUBSYS_NFTABLES << 8) | message; }

Failure describe(const std::string& table, const Transaction& commands,
                 const std::vector<KernelError>& refusals) {
  const KernelError& first = refusals.front();
  if (first.error == EPERM)
    return make_error(ErrorCode::kPermissionDenied,
                      "no permission to change nftables: root or CAP_NET_ADMIN is needed");
  const auto is_command = [&](const KernelError& refusal) {
    return refusal.sequence > 0 && refusal.sequence <= commands.size();
  };
  std::string text = "nftables table " + table + ": cannot " +
                     (is_command(first) ? to_string(commands[first.sequence - 1]) : "apply the changes") +
                     ": " + std::strerror(first.error);
  if (!first.message.empty()) text += " (" + first.message + ")";
  if (refusals.size() > 1) text += "; " + std::to_string(refusals.size() - 1) + " more refused";
  Failure out(make_error(ErrorCode::kInternal, std::move(text)));
  for (const KernelError& refusal : refusals) {
    if (is_command(refusal)) out.refused.push_back(refusal.sequence - 1);
  }
  return out;
}

template <typename Attributes>
std::string dump_request(Family family, int message, Attributes&& attributes) {
  MessageWriter out;
  out.begin(message_type(message), NLM_F_DUMP, 1, number_of(family));
  attributes(out);
  out.end();
  return out.take();
}

std::string elements_request(Family family, const std::string& table, const std::string& set) {
  return dump_request(family, NFT_MSG_GETSETELEM, [&](MessageWriter& out) {
    out.text(NFTA_SET_ELEM_LIST_TABLE, table);
    out.text(NFTA_SET_ELEM_LIST_SET, set);
  });
}

}  // namespace

Result<Table> Table::open(std::string name, Family family) {
  COX_ASSIGN_OR_RETURN(Socket socket, Socket::open());
  return Table(std::move(name), family, std::move(socket));
}

Result<void, Failure> Table::commit(const Transaction& commands) {
  if (commands.empty()) return {};
  const auto before = generation();
  const auto refusals = socket_.send(encode(name_, commands, family_));
  if (!refusals.ok()) return Failure(refusals.error());
  if (!refusals->empty()) return describe(name_, commands, *refusals);
  count(commands);
  // If the generation has grown by exactly one since the last check, no other program has changed nftables.
  const auto after = generation();
  const bool alone = before.ok() && after.ok() && *before == checked_generation_ && *after == *before + 1;
  if (checked_ && alone) checked_generation_ = *after;
  return {};
}

Result<void, Failure> Table::remove() { return commit({AddTable{}, DeleteTable{}}); }

Result<std::uint32_t> Table::generation() {
  MessageWriter out;
  out.begin(message_type(NFT_MSG_GETGEN), NLM_F_ACK, 1, NFPROTO_UNSPEC);
  out.end();
  std::uint32_t found = 0;
  COX_RETURN_IF_ERROR(socket_.dump(out.data(), [&](std::string_view body) {
    found = AttributeReader(body).u32(NFTA_GEN_ID).value_or(0);
  }));
  return found;
}

Result<bool> Table::intact() {
  COX_ASSIGN_OR_RETURN(const std::uint32_t now, generation());
  if (!checked_ || now != checked_generation_) check_until_ = {cursor_.first + 1, cursor_.second};
  checked_ = false;
  for (std::size_t work = 0; work < kWorkOfCall && cursor_ < check_until_;) {
    const auto next = sizes_.upper_bound(cursor_.second);
    if (next == sizes_.end()) {
      cursor_ = {cursor_.first + 1, {}};
      continue;
    }
    const auto& [object, size] = *next;
    const Result<bool> holds =
        object.is_set ? holds_elements(object.name, size) : holds_rules(object.name, size);
    if (!holds.ok() && holds.error().code != ErrorCode::kNotFound) return holds;
    if (!holds.value_or(false)) return false;
    cursor_.second = object;
    work += size + (object.is_set ? kWorkOfSet : kWorkOfChain);
  }
  checked_ = true;
  checked_generation_ = now;
  return true;
}

Result<bool> Table::holds_rules(const std::string& chain, std::size_t count) {
  std::size_t found = 0;
  const auto of_chain = [&](MessageWriter& out) {
    out.text(NFTA_RULE_TABLE, name_);
    out.text(NFTA_RULE_CHAIN, chain);
  };
  COX_RETURN_IF_ERROR(
      socket_.dump(dump_request(family_, NFT_MSG_GETRULE, of_chain), [&](std::string_view) { ++found; }));
  return found == count;
}

Result<bool> Table::holds_elements(const std::string& set, std::size_t count) {
  if (count > kMostCountedElements) {
    COX_ASSIGN_OR_RETURN(const std::string body, Socket::first_answer(elements_request(family_, name_, set)));
    return !AttributeReader(body).find(NFTA_SET_ELEM_LIST_ELEMENTS).value_or("").empty();
  }
  std::size_t found = 0;
  COX_RETURN_IF_ERROR(elements(set, [&](const Element&) { ++found; }));
  return found == count;
}

Result<void> Table::elements(const std::string& set, const std::function<void(const Element&)>& visit) {
  return socket_.dump(elements_request(family_, name_, set), [&](std::string_view body) {
    const auto list = AttributeReader(body).find(NFTA_SET_ELEM_LIST_ELEMENTS);
    if (!list) return;
    AttributeReader(*list).each([&](std::uint16_t, std::string_view element) {
      const AttributeReader parts(element);
      const auto key = parts.find(NFTA_SET_ELEM_KEY);
      const auto data = parts.find(NFTA_SET_ELEM_DATA);
      const auto value = [](const std::optional<std::string_view>& part) {
        return part ? AttributeReader(*part).find(NFTA_DATA_VALUE).value_or("") : "";
      };
      Element out{value(key), value(data)};
      for (const char byte : parts.find(NFTA_SET_ELEM_EXPIRATION).value_or(""))
        out.left_ms = out.left_ms << 8 | static_cast<unsigned char>(byte);
      visit(out);
    });
  });
}

void Table::count(const Transaction& commands) {
  for (const Command& command : commands) {
    if (std::holds_alternative<DeleteTable>(command)) {
      sizes_.clear();
    } else if (const auto* chain = std::get_if<AddChain>(&command)) {
      sizes_.try_emplace({false, chain->name});
    } else if (const auto* flushed = std::get_if<FlushChain>(&command)) {
      sizes_[{false, flushed->name}] = 0;
    } else if (const auto* deleted = std::get_if<DeleteChain>(&command)) {
      sizes_.erase({false, deleted->name});
    } else if (const auto* rule = std::get_if<AddRule>(&command)) {
      ++sizes_[{false, rule->chain}];
    } else if (const auto* set = std::get_if<AddSet>(&command)) {
      if (!set->dynamic) sizes_.try_emplace({true, set->name});
    } else if (const auto* gone = std::get_if<DeleteSet>(&command)) {
      sizes_.erase({true, gone->name});
    } else if (const auto* added = std::get_if<AddElement>(&command)) {
      if (const auto found = sizes_.find({true, added->set}); found != sizes_.end()) ++found->second;
    } else if (const auto* removed = std::get_if<DeleteElement>(&command)) {
      if (const auto found = sizes_.find({true, removed->set}); found != sizes_.end()) --found->second;
    }
  }
}

}  // namespace coxswain::netfilter
