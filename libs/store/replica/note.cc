#include "libs/store/replica/note.h"

#include <charconv>
#include <filesystem>
#include <string_view>

#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/store/membership/identity.h"

namespace coxswain::store {
namespace {

constexpr std::string_view kVolumeLine = "A volume is mounted at the folder store.";
constexpr std::string_view kRevisionLine = "The store has reached revision ";
constexpr std::string_view kDataLine = "The data of this member has the id ";
constexpr std::string_view kIndexLine = "That data has applied the log up to entry ";

// Leaves `number` as it is, unless the line has this beginning and a number after it.
template <typename Number>
void read_noted_number(std::string_view line, std::string_view beginning, Number* number) {
  if (line.starts_with(beginning))
    std::from_chars(line.data() + beginning.size(), line.data() + line.size(), *number);
}

}  // namespace

std::string note_path(const std::string& dir) {
  return std::filesystem::path(dir).replace_filename("STORE").string();
}

Note read_note(const std::string& dir) {
  Note note;
  for (const std::string& line : split(read_file(note_path(dir)).value_or(""), '\n')) {
    note.on_volume |= line == kVolumeLine;
    read_noted_number(line, kRevisionLine, &note.revision);
    read_noted_number(line, kDataLine, &note.data_id);
    read_noted_number(line, kIndexLine, &note.applied_index);
  }
  return note;
}

Result<void> write_note(const std::string& dir, const Note& note) {
  std::string text =
      "This api-server keeps its data in the folder store, beside this file. When that folder is empty,\n"
      "the api-server does not start. To begin with an empty cluster, delete this file, too.\n";
  if (note.on_volume) text.append(kVolumeLine).append("\n");
  text.append(kRevisionLine).append(std::to_string(note.revision)).append("\n");
  if (note.data_id != 0) {
    text.append(kDataLine).append(std::to_string(note.data_id)).append("\n");
    text.append(kIndexLine).append(std::to_string(note.applied_index)).append("\n");
  }
  if (read_file(note_path(dir)).value_or("") == text) return {};
  return write_file_atomic(note_path(dir), text, 0644);
}

std::uint64_t data_id_of(const std::string& dir) {
  const Result<std::optional<Identity>> identity = load_identity(posix_env(), dir);
  return identity.ok() && identity->has_value() ? (*identity)->data_id : 0;
}

}  // namespace coxswain::store
