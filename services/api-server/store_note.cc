#include "services/api-server/store_note.h"

#include <filesystem>
#include <string_view>

#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/mounts.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/log/log.h"

namespace coxswain::apiserver {
namespace {

// The folder below a volume may have an old copy of the store, so the file also remembers the volume.
constexpr std::string_view kVolumeLine = "A volume is mounted at the folder store.";
constexpr std::string_view kRevisionLine = "The store has reached revision ";

std::string store_note(const ServerOptions& options) { return options.data_dir + "/STORE"; }

// Returns the rest of the line that has this beginning.
std::optional<std::string> noted_line(const ServerOptions& options, std::string_view beginning) {
  for (const std::string& line : split(read_file(store_note(options)).value_or(""), '\n'))
    if (line.starts_with(beginning)) return line.substr(beginning.size());
  return std::nullopt;
}

bool had_volume(const ServerOptions& options) { return noted_line(options, kVolumeLine).has_value(); }

}  // namespace

Result<void> check_store_is_there(const ServerOptions& options) {
  std::error_code ignored;
  const std::string dir = options.data_dir + "/store", note = store_note(options);
  const bool had_store = std::filesystem::exists(note, ignored);
  // `coxctl store member replace` leaves only the file MEMBER.
  const bool has_store =
      std::filesystem::exists(dir + "/FORMAT", ignored) || std::filesystem::exists(dir + "/MEMBER", ignored);
  if (has_store && had_volume(options) && !is_mount_point(dir)) {
    return make_error(ErrorCode::kInvalidArgument,
                      "a volume was mounted at " + dir +
                          ", but now there is none, and the files in that folder may be old. Mount the "
                          "volume. If the store is no longer on a volume, take that out of /etc/fstab, and "
                          "delete " +
                          note);
  }
  if (!had_store || has_store) return {};
  const std::string replace = options.initial_cluster.empty()
                                  ? ""
                                  : "and a majority of the other members runs: coxctl store member replace " +
                                        std::to_string(options.member_id) + " --data-dir " +
                                        options.data_dir + ". Otherwise ";
  return make_error(ErrorCode::kCorruption,
                    dir +
                        " is empty, but this api-server has had a store there. Is its disk mounted? If the "
                        "data is lost, " +
                        replace + "restore a backup (coxctl store snapshot restore), or delete " + note +
                        " to begin with an empty store, for example as a new member");
}

store::Revision noted_revision(const ServerOptions& options) {
  return parse_int64(noted_line(options, kRevisionLine).value_or("")).value_or(0);
}

void note_store(const ServerOptions& options, store::Revision revision) {
  std::string text =
      "This api-server keeps its data in the folder store, beside this file. When that folder is empty,\n"
      "the api-server does not start. To begin with an empty cluster, delete this file, too.\n";
  if (had_volume(options) || is_mount_point(options.data_dir + "/store"))
    text.append(kVolumeLine).append("\n");
  text.append(kRevisionLine).append(std::to_string(revision)).append("\n");
  if (read_file(store_note(options)).value_or("") == text) return;
  if (const Result<void> written = write_file_atomic(store_note(options), text, 0644); !written.ok())
    log_warning("the next start may not notice a missing or old store", {{"error", written.error().message}});
}

void note_revisions(const ServerOptions& options, const store::Store& store, const std::stop_token& stop) {
  constexpr std::int64_t kFirstMs = 1'000, kEveryMs = 30'000;
  if (options.store_backend != "local") return;
  const store::Revision at_start = store.revision();
  std::int64_t pause_ms = kFirstMs;
  for (bool goes_on = true; goes_on;) {
    goes_on = sleep_for_ms(pause_ms, stop);
    // A restored group that has no leader yet still needs the revision from before the restore.
    const store::Revision now = store.revision();
    if (now == at_start) continue;
    note_store(options, now);
    pause_ms = kEveryMs;
  }
}

}  // namespace coxswain::apiserver
