#include "libs/store/membership/confirmed.h"

#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/store/mvcc/command.h"

namespace coxswain::store {
namespace {

void add_record(std::string_view value, Confirmed& out) {
  for (const std::string& line : split(value, '\n')) {
    const std::vector<std::string> words = split(line, ' ');
    if (words.size() < 2) continue;
    const auto data_id = parse_uint64(words[0]), index = parse_uint64(words[1]);
    if (data_id && index) out[*data_id] = std::max(out[*data_id], *index);
  }
}

}  // namespace

Confirmed read_confirmed(const Index& state) {
  Confirmed out;
  if (const EntryPtr row = state.find(kConfirmedKey)) add_record(row->value, out);
  return out;
}

void add_confirmed(const std::vector<raft::Entry>& entries, Confirmed& confirmed) {
  for (const raft::Entry& entry : entries) {
    if (entry.kind != raft::EntryKind::kData || entry.data == nullptr) continue;
    const Result<Command> command = decode_command(*entry.data);
    if (!command.ok()) continue;
    for (const Op& op : command->txn.ops)
      if (op.key == kConfirmedKey) add_record(op.value, confirmed);
  }
}

Txn plan_confirmed(const Confirmed& recorded, const MemberList& list,
                   const std::map<raft::MemberId, raft::Index>& seen) {
  if (seen.size() < 2) return {};  // only another member could use the record
  std::string value;
  bool has_news = false;
  for (const MemberRecord& member : list.records) {
    if (member.data_id == 0 || !seen.contains(member.id)) continue;
    const raft::Index before = recorded.contains(member.data_id) ? recorded.at(member.data_id) : 0;
    const raft::Index now = std::max(before, seen.at(member.id));
    // Writing the record adds an entry itself. If that entry counted as progress, an idle group would never
    // stop writing.
    has_news = has_news || now > before + 1;
    value += std::to_string(member.data_id) + " " + std::to_string(now) + "\n";
  }
  Txn txn;
  if (has_news) txn.ops.push_back({Op::Type::kPut, std::string(kConfirmedKey), std::move(value)});
  return txn;
}

}  // namespace coxswain::store
