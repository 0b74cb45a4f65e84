// Only the api-server that has sent a write knows its author and its time. When several share a store, each
// writes its recent notes to one row, and the others see every version of that row in their watch (decision
// 0093). Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/wire.h"
#include "libs/store/store.h"

namespace coxswain::store::archive {

inline constexpr std::string_view kNotesKey = "/history-notes";

struct Note {
  Revision revision = 0;
  std::int64_t unix_ms = 0;
  std::string author;  // never empty
};

// Encodes notes until the row has `most_bytes`, and returns their number. An author that repeats the previous
// one is stored as an empty text.
inline std::size_t encode_notes(std::span<const Note> notes, std::size_t most_bytes, std::string& row) {
  put_varint(&row, 1);
  std::size_t count = 0;
  for (; count < notes.size() && row.size() < most_bytes; ++count) {
    const Note& note = notes[count];
    put_varint(&row, static_cast<std::uint64_t>(note.revision));
    put_varint(&row, static_cast<std::uint64_t>(note.unix_ms));
    put_bytes(&row, count > 0 && note.author == notes[count - 1].author ? std::string_view() : note.author);
  }
  return count;
}

// Returns the notes up to the first malformed one, and none for a format of a later release.
inline std::vector<Note> decode_notes(std::string_view row) {
  constexpr std::size_t kMostNotes = 16'384, kMostAuthorBytes = 2048;
  std::vector<Note> notes;
  WireReader in(row);
  if (in.varint() != 1) return notes;
  while (!in.done() && notes.size() < kMostNotes) {
    Note note{static_cast<Revision>(in.varint()), static_cast<std::int64_t>(in.varint()),
              std::string(in.bytes())};
    if (note.author.empty() && !notes.empty()) note.author = notes.back().author;
    if (!in.ok() || note.author.empty() || note.author.size() > kMostAuthorBytes) break;
    notes.push_back(std::move(note));
  }
  return notes;
}

}  // namespace coxswain::store::archive
