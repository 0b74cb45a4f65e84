#include "services/api-server/store_note.h"

#include <algorithm>
#include <filesystem>

#include "libs/common/base/sleep.h"
#include "libs/common/files/mounts.h"
#include "libs/common/log/log.h"
#include "libs/store/note.h"

namespace coxswain::apiserver {
namespace {

std::string store_dir(const ServerOptions& options) { return options.data_dir + "/store"; }

// An existing STORE file that cannot be read is kept, because it may record other data directories.
Result<void> note_progress(const std::string& dir, std::uint64_t data_id, const store::StoreAdmin& admin,
                           store::Revision revision, bool may_go_back) {
  COX_ASSIGN_OR_RETURN(store::Note note, store::read_note(dir));
  const store::GroupStatus status = admin.status();
  note.on_volume = note.on_volume || is_mount_point(dir);
  note.add({data_id, status.applied_index, status.applied_term});
  note.revision = may_go_back ? revision : std::max(note.revision, revision);
  return store::write_note(dir, note);
}

void warn_of_old_note(const Error& error) {
  log_warning("cannot update the file STORE, so the next start may not notice a missing or old store",
              {{"error", error.message}});
}

}  // namespace

Result<void> check_store_is_there(const ServerOptions& options) {
  std::error_code ignored;
  const std::string dir = store_dir(options), note = store::note_path(dir);
  const bool had_store = std::filesystem::exists(note, ignored);
  // `coxctl store member replace` leaves only the file MEMBER. If `state` exists without the file FORMAT,
  // open_store() reports that error.
  const auto has = [&](const char* name) { return std::filesystem::exists(dir + name, ignored); };
  const bool has_store = has("/FORMAT") || has("/MEMBER") || has("/state");
  COX_ASSIGN_OR_RETURN(const store::Note noted, store::read_note(dir));
  if (has_store && noted.on_volume && !is_mount_point(dir)) {
    return make_error(ErrorCode::kInvalidArgument,
                      "a volume was mounted at " + dir +
                          ", but now there is none, and the files in that folder may be old. Mount the "
                          "volume. If the store is no longer on a volume, remove its /etc/fstab entry, and "
                          "delete " +
                          note);
  }
  if (!had_store || has_store) return {};
  const std::string replace = options.initial_cluster.empty()
                                  ? ""
                                  : "and a majority of the other members runs: coxctl store member replace " +
                                        std::to_string(options.member_id) + " --data-dir " +
                                        options.data_dir +
                                        ". Without a majority, run `coxctl store member force-alone` on the "
                                        "member with the newest data. If no member has the data, ";
  return make_error(ErrorCode::kCorruption,
                    dir +
                        " is empty, but this api-server has had a store there. Is its disk mounted? If the "
                        "data is lost, " +
                        replace + "restore a backup (coxctl store snapshot restore), or delete " + note +
                        " to begin with an empty store, for example as a new member");
}

void note_store(const ServerOptions& options, store::Store& store) {
  const std::string dir = store_dir(options);
  const Result<void> written = note_progress(dir, store::data_id_of(dir), *store::admin_of(store),
                                             store.revision(), /*may_go_back=*/false);
  if (!written.ok()) warn_of_old_note(written.error());
}

void note_revisions(const ServerOptions& options, const store::Store& store, const store::StoreAdmin* admin,
                    const std::stop_token& stop) {
  constexpr std::int64_t kFirstMs = 1'000, kEveryMs = 5'000;
  if (options.store_backend != "local") return;
  const std::string dir = store_dir(options);
  const std::uint64_t data_id = store::data_id_of(dir);  // read once, because the folder may be swapped
  const store::Revision at_start = store.revision();
  std::int64_t pause_ms = kFirstMs;
  bool failed = false;
  for (bool goes_on = true; goes_on;) {
    goes_on = sleep_for_ms(pause_ms, stop);
    // STORE is updated only after the revision has changed, because a restored group that has no leader yet
    // still needs the revision that was recorded before the restore.
    const store::Revision now = store.revision();
    if (now == at_start) continue;
    const Result<void> written = note_progress(dir, data_id, *admin, now, /*may_go_back=*/true);
    if (!written.ok() && !failed) warn_of_old_note(written.error());
    failed = !written.ok();
    pause_ms = kEveryMs;
  }
}

}  // namespace coxswain::apiserver
