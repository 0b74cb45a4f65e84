#include "services/kube-proxy/fake_kernel.h"

#include <arpa/inet.h>

#include <cstring>
#include <tuple>

#include "libs/common/base/check.h"

namespace coxswain::proxy {

using namespace netfilter;

namespace {

// The chains and sets that a rule names.
std::vector<std::string> names_in(const Rule& rule) {
  std::vector<std::string> out;
  for (const Expression& expression : rule) {
    if (const auto* set = std::get_if<InSet>(&expression)) out.push_back("set " + set->set);
    if (const auto* map = std::get_if<LookUp>(&expression)) out.push_back("set " + map->map);
    if (const auto* verdicts = std::get_if<FollowMap>(&expression)) out.push_back("set " + verdicts->map);
    if (const auto* clients = std::get_if<Remember>(&expression)) out.push_back("set " + clients->map);
    const auto* verdict = std::get_if<Verdict>(&expression);
    if (verdict && !verdict->chain.empty()) out.push_back("chain " + verdict->chain);
  }
  return out;
}

std::uint32_t number(const std::string& bytes) {
  std::uint32_t out = 0;
  std::memcpy(&out, bytes.data(), std::min(bytes.size(), sizeof out));
  return out;
}

}  // namespace

Result<void, Failure> FakeKernel::commit(const Transaction& commands) {
  const auto before = std::tuple(chains_, sets_, uses_, exists_);
  Failure failure(make_error(ErrorCode::kInternal, ""));
  for (std::size_t i = 0; i < commands.size(); ++i) {
    const char* wrong = apply(commands[i]);
    if (!wrong && !poison.empty() && to_string(commands[i]).contains(poison)) wrong = "poison";
    if (!wrong) continue;
    failure.message += to_string(commands[i]) + ": " + wrong + "\n";
    failure.refused.push_back(i);
  }
  if (!failure.refused.empty()) {
    std::tie(chains_, sets_, uses_, exists_) = before;
    return failure;
  }
  if (!commands.empty()) transactions.push_back(commands);
  if (std::holds_alternative<AddTable>(commands.empty() ? Command(DeleteTable{}) : commands[0]))
    flushed = false;
  return {};
}

const char* FakeKernel::apply(const Command& command) {
  const auto use = [this](const std::string& name, int by) { uses_[name] += by; };
  const auto drop_rules = [&](std::vector<Rule>& rules) {
    for (const Rule& rule : rules) {
      for (const std::string& name : names_in(rule)) use(name, -1);
    }
    rules.clear();
  };
  if (std::holds_alternative<AddTable>(command)) return exists_ = true, nullptr;
  if (!exists_) return "no table";
  if (std::holds_alternative<DeleteTable>(command)) {
    chains_.clear(), sets_.clear(), uses_.clear(), exists_ = false;
  } else if (const auto* chain = std::get_if<AddChain>(&command)) {
    if (!chains_.try_emplace(chain->name).second) return "chain exists";
  } else if (const auto* flushed_chain = std::get_if<FlushChain>(&command)) {
    if (!chains_.contains(flushed_chain->name)) return "no such chain";
    drop_rules(chains_[flushed_chain->name]);
  } else if (const auto* old_chain = std::get_if<DeleteChain>(&command)) {
    if (!chains_.contains(old_chain->name)) return "no such chain";
    drop_rules(chains_[old_chain->name]);
    if (uses_["chain " + old_chain->name] != 0) return "chain in use";
    chains_.erase(old_chain->name);
  } else if (const auto* rule = std::get_if<AddRule>(&command)) {
    if (!chains_.contains(rule->chain)) return "no such chain";
    for (const std::string& name : names_in(rule->rule)) {
      const bool known =
          name.starts_with("set ") ? sets_.contains(name.substr(4)) : chains_.contains(name.substr(6));
      if (!known) return "the rule names something that does not exist";
      use(name, 1);
    }
    chains_[rule->chain].push_back(rule->rule);
  } else if (const auto* set = std::get_if<AddSet>(&command)) {
    if (!sets_.try_emplace(set->name, Set{*set, {}}).second) return "set exists";
  } else if (const auto* old_set = std::get_if<DeleteSet>(&command)) {
    if (!sets_.contains(old_set->name)) return "no such set";
    if (uses_["set " + old_set->name] != 0) return "set in use";
    sets_.erase(old_set->name);
  } else if (const auto* row = std::get_if<AddElement>(&command)) {
    if (!sets_.contains(row->set)) return "no such set";
    if (!row->chain.empty() && !chains_.contains(row->chain)) return "no such chain";
    if (!sets_[row->set].rows.try_emplace(row->key, row->value, row->chain).second) return "element exists";
    if (!row->chain.empty()) use("chain " + row->chain, 1);
  } else if (const auto* old_row = std::get_if<DeleteElement>(&command)) {
    if (!sets_.contains(old_row->set)) return "no such set";
    auto& rows = sets_[old_row->set].rows;
    const auto found = rows.find(old_row->key);
    if (found == rows.end()) return "no such element";
    if (!found->second.second.empty()) use("chain " + found->second.second, -1);
    rows.erase(found);
  }
  return nullptr;
}

Result<void> FakeKernel::forget_udp(const std::function<bool(const Flow&)>& stale) {
  std::erase_if(flows, stale);
  return {};
}

Result<void> FakeKernel::forget_clients(const std::string& map,
                                        const std::function<bool(const AffinityEntry&)>& stale) {
  if (!sets_.contains(map)) return make_error(ErrorCode::kNotFound, "no map " + map);
  std::erase_if(clients[map], stale);
  return {};
}

std::vector<AddElement> FakeKernel::remembered(const std::string& map,
                                               const std::function<bool(const AffinityEntry&)>&) {
  std::vector<AddElement> out;
  if (!sets_.contains(map)) return out;
  for (const auto& [key, row] : sets_.at(map).rows) out.push_back({map, key, row.first, ""});
  return out;
}

std::size_t FakeKernel::size() const {
  std::size_t out = chains_.size();
  for (const auto& [name, rules] : chains_) out += rules.size();
  for (const auto& [name, set] : sets_) out += set.rows.size() + 1;
  return out;
}

// The path of one packet through the rules. A register holds the set of its possible values; only the results
// of NumberGenerator have more than one.
struct FakeKernel::Walk {
  enum Step { kNext, kNoMatch, kLeavesChain, kDecided };
  using Values = std::set<std::string>;

  const FakeKernel& kernel;
  const Packet& packet;
  Outcome out{};
  bool marked = false;
  std::map<int, Values> r{};
  Values priority{};
  bool always = true;  // the rule matches whatever the random numbers are

  // Returns true if the chain has decided what happens to the packet.
  bool follow(const std::string& chain) {
    for (const Rule& rule : kernel.chains_.at(chain)) {
      r.clear();
      always = true;
      Step step = kNext;
      for (const Expression& expression : rule) {
        step = std::visit(*this, expression);
        if (step != kNext) break;
      }
      if (step == kDecided) return true;
      if (step == kLeavesChain) return false;  // a goto led to a chain without a verdict
    }
    return false;
  }

  bool is_local(Address a) const { return a >> 24 == 127 || kernel.own_addresses.contains(a); }
  const std::string& one(int reg) const { return *r.at(reg).begin(); }
  Step load(int to, std::string value) {
    r[to] = {std::move(value)};
    return kNext;
  }
  std::string key(int first, const Set& set) const {
    std::string out;
    for (std::size_t i = 0; i < set.declared.key.size(); ++i) {
      out += one(first + static_cast<int>(i));
      out.resize(4 * (i + 1));
    }
    return out;
  }

  Step operator()(const LoadField& e) {
    return load(e.to, e.field == PacketField::kSourceAddress        ? key_of(packet.from)
                      : e.field == PacketField::kDestinationAddress ? key_of(packet.to)
                                                                    : big_endian_16(packet.port));
  }
  Step operator()(const LoadProtocol& e) {
    return load(e.to, std::string(1, static_cast<char>(packet.protocol)));
  }
  Step operator()(const LoadMark& e) { return load(e.to, host_order_32(marked ? 0x4000 : 0)); }
  Step operator()(const SetMark& e) {
    marked = number(one(e.from)) & 0x4000;
    return kNext;
  }
  Step operator()(const LoadPriority& e) {
    r[e.to] = priority;
    return kNext;
  }
  Step operator()(const SetPriority& e) {
    priority = r.at(e.from);
    return kNext;
  }
  Step operator()(const LoadConnection& e) {
    return load(e.to, host_order_32(e.what == LoadConnection::kState ? packet.state : 0));
  }
  Step operator()(const LoadAddressType& e) {
    return load(
        e.to,
        host_order_32(is_local(e.address == PacketField::kSourceAddress ? packet.from : packet.to) ? 2 : 1));
  }
  Step operator()(const LoadOutputInterface& e) { return load(e.to, std::string(16, '\0')); }
  Step operator()(const LoadInputName& e) { return load(e.to, packet.interface); }
  Step operator()(const LoadValue& e) { return load(e.to, e.value); }
  Step operator()(const Bits& e) {
    return load(e.in, host_order_32((number(one(e.in)) & number(e.keep)) ^ number(e.flip)));
  }
  Step operator()(const ToNetworkOrder&) { return kNext; }
  Step operator()(const Compare& e) {
    if (e.operation == Compare::kLess) {  // kLess is used only for random choices
      always = false;
      return kNext;
    }
    std::string left = one(e.from), right = e.value;
    left.resize(16), right.resize(16);
    return (left == right) == (e.operation == Compare::kEqual) ? kNext : kNoMatch;
  }
  Step operator()(const NumberGenerator& e) {
    r[e.to].clear();
    for (std::uint32_t i = 0; i < e.count; ++i) r[e.to].insert(host_order_32(e.first + i));
    return kNext;
  }
  Step operator()(const Hash& e) { return (*this)(NumberGenerator{e.groups, e.first, e.to}); }
  Step operator()(const InSet& e) {
    const Set& set = kernel.sets_.at(e.set);
    return set.rows.contains(key(e.key, set)) ? kNext : kNoMatch;
  }
  Step operator()(const LookUp& e) {
    const auto& rows = kernel.sets_.at(e.map).rows;
    Values found;
    for (const std::string& key : r.at(e.key)) {
      const auto row = rows.find(key);
      if (row != rows.end()) found.insert(row->second.first);
      missed |= row == rows.end() && e.map.starts_with("endpoints/");
    }
    r[e.to] = std::move(found);
    return r[e.to].empty() ? kNoMatch : kNext;
  }
  Step operator()(const FollowMap& e) {
    const Set& set = kernel.sets_.at(e.map);
    const auto row = set.rows.find(key(e.key, set));
    if (row == set.rows.end()) return kNoMatch;
    return follow(row->second.second) ? kDecided : kLeavesChain;
  }
  Step operator()(const Remember&) { return kNext; }
  Step operator()(const Verdict& e) {
    if (e.code == Verdict::kDrop) return end(Outcome::kDropped);
    if (e.code == Verdict::kReturn) return kLeavesChain;
    return follow(e.chain) ? kDecided : e.code == Verdict::kJump ? kNext : kLeavesChain;
  }
  Step operator()(const TranslateDestination& e) {
    if (e.port < 0) {
      COX_CHECK(r.at(e.address) == Values{key_of(packet.to)});
      stays = true;
      return kDecided;
    }
    const std::string& port = one(e.port);
    for (const std::string& address : r.at(e.address))
      out.endpoints.emplace(ntohl(number(address)), static_cast<std::uint16_t>(ntohs(number(port) & 0xffff)));
    return always ? kDecided : kNoMatch;
  }
  Step operator()(const Masquerade&) { return kNext; }
  Step operator()(const Reject&) { return end(Outcome::kRejected); }
  template <typename Other>
  Step operator()(const Other&) {
    COX_CHECK(false);  // kube-proxy has no rules with the other expressions
    return kNoMatch;
  }
  Step end(decltype(Outcome::otherwise) how) {
    out.otherwise = how;
    return kDecided;
  }

  bool missed = false;  // a random number selected no endpoint
  bool stays = false;   // the destination is translated to itself
};

Outcome FakeKernel::route(const Packet& packet) const {
  Walk walk{*this, packet};
  const bool from_here = own_addresses.contains(packet.from);
  const bool decided =
      packet.state == Packet::kNew && walk.follow(from_here ? "nat_output" : "nat_prerouting");
  walk.out.settled = decided;
  walk.out.masqueraded = walk.marked && !walk.out.endpoints.empty();
  COX_CHECK(!walk.missed);
  if (!decided || walk.stays)
    walk.follow(from_here                           ? "filter_output"
                : own_addresses.contains(packet.to) ? "filter_input"
                                                    : "filter_forward");
  return walk.out;
}

bool FakeKernel::reaches_itself(Address pod) const {
  return sets_.at("neighbours").rows.contains(key_of(pod) + key_of(pod));
}

}  // namespace coxswain::proxy
