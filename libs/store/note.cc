#include "libs/store/note.h"

#include <algorithm>
#include <cinttypes>
#include <cstdio>
#include <filesystem>
#include <string_view>

#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/store/membership/identity.h"

namespace coxswain::store {
namespace {

constexpr std::string_view kVolumeLine = "A volume is mounted at the folder store.";
constexpr std::string_view kRevisionLine = "The store has reached revision ";
constexpr char kEntryLine[] =
    "The data with the id %" PRIu64 " has applied entry %" PRIu64 " of term %" PRIu64;
constexpr std::size_t kMostFolders = 8;

}  // namespace

NotedEntry Note::entry_of(std::uint64_t data_id) const {
  const auto found = std::ranges::find(entries, data_id, &NotedEntry::data_id);
  return found != entries.end() ? *found : NotedEntry{data_id};
}

void Note::add(NotedEntry entry) {
  if (entry.data_id == 0) return;
  if (const NotedEntry known = entry_of(entry.data_id); known.index > entry.index) entry = known;
  std::erase_if(entries, [&](const NotedEntry& other) { return other.data_id == entry.data_id; });
  entries.insert(entries.begin(), entry);
  if (entries.size() > kMostFolders) entries.resize(kMostFolders);
}

std::string note_path(const std::string& dir) {
  return std::filesystem::path(dir).replace_filename("STORE").string();
}

Result<Note> read_note(const std::string& dir) {
  const Result<std::string> text = read_file(note_path(dir));
  std::error_code ignored;
  if (!text.ok() &&
      std::filesystem::status(note_path(dir), ignored).type() != std::filesystem::file_type::not_found) {
    return make_error(ErrorCode::kIo, text.error().message + ". This file tells whether " + dir +
                                          " is an old copy. Repair it, or delete it if you are sure that "
                                          "the folder has the latest data");
  }
  Note note;
  for (const std::string& line : split(text.value_or(""), '\n')) {
    note.on_volume |= line == kVolumeLine;
    if (line.starts_with(kRevisionLine))
      note.revision = parse_int64(line.substr(kRevisionLine.size())).value_or(0);
    if (NotedEntry entry;
        std::sscanf(line.c_str(), kEntryLine, &entry.data_id, &entry.index, &entry.term) == 3)
      note.entries.push_back(entry);
  }
  return note;
}

Result<void> write_note(const std::string& dir, const Note& note) {
  std::string text =
      "This api-server keeps its data in the folder store, beside this file. When that folder is empty,\n"
      "the api-server does not start. To begin with an empty cluster, delete this file, too.\n";
  if (note.on_volume) text.append(kVolumeLine).append("\n");
  text.append(kRevisionLine).append(std::to_string(note.revision)).append("\n");
  for (const NotedEntry& entry : note.entries) {
    char line[160];
    std::snprintf(line, sizeof line, kEntryLine, entry.data_id, entry.index, entry.term);
    text.append(line).append("\n");
  }
  if (read_file(note_path(dir)).value_or("") == text) return {};
  return write_file_atomic(note_path(dir), text, 0600);
}

std::uint64_t data_id_of(const std::string& dir) {
  const Result<std::optional<Identity>> identity = load_identity(posix_env(), dir);
  return identity.ok() && identity->has_value() ? (*identity)->data_id : 0;
}

}  // namespace coxswain::store
