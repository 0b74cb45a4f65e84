#include "libs/store/log/remains.h"

#include "libs/store/log/payload.h"
#include "libs/store/log/record.h"

namespace coxswain::store {

void LogRemains::take_file(std::string_view bytes) {
  constexpr std::size_t kAlignment = 8;
  if (parse_segment_header(bytes) == record_ + 1) closed_ = false;
  for (std::size_t at = bytes.find_first_not_of('\0', kSegmentHeaderBytes); at != std::string_view::npos;
       at = bytes.find_first_not_of('\0', at)) {
    at -= at % kAlignment;
    const std::optional<Record> record = parse_record(bytes.substr(at));
    at += record.has_value() ? record->bytes : kAlignment;
    if (!record.has_value()) unreadable_end_ = true;
    if (record.has_value() && record->index == 0) closed_ = true;
    if (!record.has_value() || record->index <= record_ || record->payload.empty()) continue;
    unreadable_end_ = closed_ = false;
    after_gap_ = after_gap_ || record->index != record_ + 1;
    record_ = record->index;
    take_payload(record->payload);
  }
}

void LogRemains::take_payload(std::string_view payload) {
  const auto kind = static_cast<PayloadKind>(payload.front());
  WireReader reader(payload.substr(1));
  if (kind == PayloadKind::kEntry) {
    if (std::optional<raft::Entry> entry = read_log_entry(reader)) take_entry(*std::move(entry));
    return;
  }
  if (kind != PayloadKind::kMark && kind != PayloadKind::kBegin) return;
  read_hard_state(reader);
  last_named_ = reader.varint();
  const raft::Term term = reader.varint();
  if (last_named_ == index_) follows_ = term == term_;
  if (kind != PayloadKind::kBegin) return;
  entries_.clear();
  readable_.clear();
}

void LogRemains::take_entry(raft::Entry entry) {
  last_named_ = entry.index;
  while (!readable_.empty() && readable_.back().index >= entry.index) readable_.pop_back();
  if (entry.index <= index_ || entry.term >= term_) readable_.push_back(entry);
  if (entry.index <= index_) {
    entries_.clear();
    follows_ = entry.index < index_ || entry.term == term_;
    return;
  }
  if (!follows_ || entry.index > last() + 1) return;
  entries_.resize(entry.index - index_ - 1);
  const raft::Term before = entries_.empty() ? term_ : entries_.back().term;
  if (entry.term < before) return;
  // A missing record may have replaced earlier entries, unless the entries on both sides of the gap have the
  // same term.
  if (after_gap_ && !entries_.empty() && entry.term != before) return;
  after_gap_ = false;
  entries_.push_back(std::move(entry));
}

}  // namespace coxswain::store
