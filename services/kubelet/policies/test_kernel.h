// For tests: a model of the nftables table for NetworkPolicies. Like the kernel, it refuses commands that
// name missing objects.
#pragma once

#include <linux/rtnetlink.h>

#include <map>
#include <optional>
#include <string>

#include "libs/common/base/check.h"
#include "services/kubelet/policies/ruleset.h"

namespace coxswain::kubelet::policies {

// The first packet of a connection, after the translation of a Service's address.
struct Packet {
  Address from = 0, to = 0;
  Port port = 0;
  bool to_node = false;
};

class ModelKernel {
 public:
  void apply(const netfilter::Transaction& commands) {
    for (const netfilter::Command& command : commands) apply(command);
  }

  bool passes(const Packet& packet) const {
    const auto where = packet.to_node ? netfilter::Hook::kInput : netfilter::Hook::kForward;
    for (const auto& [chain, hook] : hooks_)
      if (hook == where && run(chain, packet) == netfilter::Verdict::kDrop) return false;
    return true;
  }

  std::size_t size() const {
    std::size_t out = 0;
    for (const auto& [name, rules] : chains_) out += 1 + rules.size();
    for (const auto& [name, set] : sets_) out += 1 + set.elements.size();
    return out;
  }
  bool operator==(const ModelKernel&) const = default;

 private:
  struct KernelSet {
    std::size_t key_bytes = 0;
    std::map<std::string, std::string> elements{};  // maps each element to its target chain
    bool operator==(const KernelSet&) const = default;
  };

  void apply(const netfilter::Command& command) {
    using namespace netfilter;
    if (std::holds_alternative<DeleteTable>(command)) {
      *this = {};
    } else if (const auto* chain = std::get_if<AddChain>(&command)) {
      COX_CHECK(chain->name.size() < 256 && chains_.try_emplace(chain->name).second);
      if (chain->hook) hooks_[chain->name] = chain->hook->where;
    } else if (const auto* flushed = std::get_if<FlushChain>(&command)) {
      chains_.at(flushed->name).clear();
    } else if (const auto* deleted = std::get_if<DeleteChain>(&command)) {
      COX_CHECK(!is_used(deleted->name) && chains_.erase(deleted->name) == 1);
    } else if (const auto* rule = std::get_if<AddRule>(&command)) {
      const auto* verdict = std::get_if<Verdict>(&rule->rule.back());
      COX_CHECK(verdict == nullptr || verdict->chain.empty() || chains_.contains(verdict->chain));
      chains_.at(rule->chain).push_back(rule->rule);
    } else if (const auto* set = std::get_if<AddSet>(&command)) {
      sets_[set->name] = {4 * set->key.size()};
    } else if (const auto* added = std::get_if<AddElement>(&command)) {
      COX_CHECK(added->chain.empty() || chains_.contains(added->chain));
      COX_CHECK(added->key.size() == sets_.at(added->set).key_bytes);
      COX_CHECK(sets_.at(added->set).elements.emplace(added->key, added->chain).second);
    } else if (const auto* removed = std::get_if<DeleteElement>(&command)) {
      COX_CHECK(sets_.at(removed->set).elements.erase(removed->key) == 1);
    }
  }

  bool is_used(const std::string& chain) const {
    for (const auto& [name, set] : sets_)
      for (const auto& [key, target] : set.elements)
        if (target == chain) return true;
    for (const auto& [name, rules] : chains_)
      for (const netfilter::Rule& rule : rules)
        if (const auto* last = std::get_if<netfilter::Verdict>(&rule.back()); last && last->chain == chain)
          return true;
    return false;
  }

  netfilter::Verdict::Code run(const std::string& chain, const Packet& packet) const {
    using netfilter::Verdict;
    for (const netfilter::Rule& rule : chains_.at(chain)) {
      const auto verdict = verdict_of(rule, packet);
      if (!verdict) continue;
      const Verdict::Code code = verdict->chain.empty() ? verdict->code : run(verdict->chain, packet);
      if (verdict->code != Verdict::kJump || code != Verdict::kReturn) return code;
    }
    return Verdict::kReturn;
  }

  std::optional<netfilter::Verdict> verdict_of(const netfilter::Rule& rule, const Packet& packet) const {
    using namespace netfilter;
    std::string registers(64, '?');
    const auto at = [](int number) { return static_cast<std::size_t>(4 * number); };
    const auto load = [&](int to, std::string value) {
      value.resize((value.size() + 3) / 4 * 4);
      registers.replace(at(to), value.size(), value);
    };
    const auto find = [&](const std::string& name, int key) -> const std::string* {
      const KernelSet& set = sets_.at(name);
      const auto found = set.elements.find(registers.substr(at(key), set.key_bytes));
      return found == set.elements.end() ? nullptr : &found->second;
    };
    for (const Expression& expression : rule) {
      if (const auto* field = std::get_if<LoadField>(&expression)) {
        load(field->to, field->field == PacketField::kDestinationPort ? big_endian_16(number_of(packet.port))
                        : field->field == PacketField::kSourceAddress ? key_of(packet.from)
                                                                      : key_of(packet.to));
      } else if (const auto* protocol = std::get_if<LoadProtocol>(&expression)) {
        load(protocol->to, std::string(1, static_cast<char>(protocol_of(packet.port))));
      } else if (const auto* mark = std::get_if<LoadMark>(&expression)) {
        load(mark->to, "mark");
      } else if (const auto* connection = std::get_if<LoadConnection>(&expression)) {
        load(connection->to, host_order_32(~0u));  // the connection counts as new and translated
      } else if (const auto* type = std::get_if<LoadAddressType>(&expression)) {
        load(type->to, host_order_32(packet.to_node ? RTN_LOCAL : RTN_UNICAST));
      } else if (const auto* interface = std::get_if<LoadOutputInterface>(&expression)) {
        load(interface->to, "another-bridge-0");
      } else if (const auto* bits = std::get_if<Bits>(&expression)) {
        for (std::size_t i = 0; i < 4; ++i) {
          char& byte = registers[at(bits->in) + i];
          byte = static_cast<char>((byte & bits->keep[i]) ^ bits->flip[i]);
        }
      } else if (const auto* compare = std::get_if<Compare>(&expression)) {
        const int order = registers.compare(at(compare->from), compare->value.size(), compare->value);
        const bool equal = compare->operation == Compare::kEqual;
        if (compare->operation == Compare::kLess ? order >= 0 : equal != (order == 0)) return std::nullopt;
      } else if (const auto* in = std::get_if<InSet>(&expression)) {
        if (find(in->set, in->key) == nullptr) return std::nullopt;
      } else if (const auto* map = std::get_if<FollowMap>(&expression)) {
        if (const std::string* chain = find(map->map, map->key)) return Verdict{Verdict::kGoto, *chain};
      } else {
        return std::get<Verdict>(expression);
      }
    }
    return std::nullopt;
  }

  std::map<std::string, std::vector<netfilter::Rule>> chains_;
  std::map<std::string, netfilter::Hook::Where> hooks_;
  std::map<std::string, KernelSet> sets_;
};

}  // namespace coxswain::kubelet::policies
