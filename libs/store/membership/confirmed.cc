#include "libs/store/membership/confirmed.h"

#include <algorithm>

#include "libs/common/base/strings.h"

namespace coxswain::store {

Confirmed read_confirmed(const Index& state) {
  Confirmed out;
  const EntryPtr row = state.find(kConfirmedKey);
  if (row == nullptr) return out;
  for (const std::string& line : split(row->value, '\n')) {
    const std::vector<std::string> words = split(line, ' ');
    if (words.size() < 2) continue;
    const auto data_id = parse_uint64(words[0]), index = parse_uint64(words[1]);
    if (data_id && index) out[*data_id] = *index;
  }
  return out;
}

raft::Index confirmed_by(raft::MemberId member, const State::Snapshot& state) {
  const Confirmed recorded = read_confirmed(state.index);
  const MemberList list = read_members(state);
  const MemberRecord* record = list.find(member);
  return record != nullptr && recorded.contains(record->data_id) ? recorded.at(record->data_id) : 0;
}

Txn plan_confirmed(const Confirmed& recorded, const MemberList& list,
                   const std::map<raft::MemberId, raft::Index>& seen) {
  if (seen.size() < 2) return {};  // there is no other member that could tell
  std::string value;
  bool has_news = false;
  for (const MemberRecord& member : list.records) {
    if (member.data_id == 0 || !seen.contains(member.id)) continue;
    const raft::Index before = recorded.contains(member.data_id) ? recorded.at(member.data_id) : 0;
    const raft::Index now = std::max(before, seen.at(member.id));
    // This write is itself an entry. If that counted, an idle group would never stop writing.
    has_news = has_news || now > before + 1;
    value += std::to_string(member.data_id) + " " + std::to_string(now) + "\n";
  }
  Txn txn;
  if (has_news) txn.ops.push_back({Op::Type::kPut, std::string(kConfirmedKey), std::move(value)});
  return txn;
}

}  // namespace coxswain::store
