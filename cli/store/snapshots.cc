// coxctl store snapshot: save (over HTTP, checked on arrival), rescue, verify and restore (without a server).
#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <optional>

#include "cli/store/members_table.h"
#include "cli/store/store.h"
#include "libs/common/base/clock.h"
#include "libs/http/async_client.h"
#include "libs/registry/sealing/key_ring.h"
#include "libs/store/backup/rescue.h"
#include "libs/store/backup/restore.h"
#include "libs/store/env/env.h"

namespace coxswain::cli {
namespace {

namespace fs = std::filesystem;
constexpr std::size_t kReadBytes = 1u << 20;

// On a terminal: one line that is rewritten a few times a second. Prints nothing elsewhere.
class Progress {
 public:
  explicit Progress(std::string verb) : verb_(std::move(verb)), shown_(isatty(STDERR_FILENO) == 1) {}
  ~Progress() { clear(); }
  void clear() {
    if (std::exchange(last_ms_, 0) != 0) std::fputs("\r\033[K", stderr);
  }
  void show(const std::string& line) {
    const std::int64_t now_ms = system_clock().now_ms();
    if (!shown_ || now_ms - last_ms_ < 200) return;
    last_ms_ = now_ms;
    std::fprintf(stderr, "\r\033[K%s", line.c_str());
    std::fflush(stderr);
  }
  void at(std::uint64_t bytes, std::uint64_t keys) {
    show(verb_ + ": " + human_bytes(static_cast<std::int64_t>(bytes)) +
         (keys == 0 ? "" : ", " + std::to_string(keys) + " keys"));
  }

 private:
  const std::string verb_;
  const bool shown_;
  std::int64_t last_ms_ = 0;
};

// Returns "revision 90", or "revision 90, with the objects of the revision 50" for a snapshot of the past.
std::string revision_of(const store::SnapshotHeader& header) {
  const std::size_t past = header.created_by.find(", with the objects");
  return "revision " + std::to_string(header.revision) +
         (past == std::string::npos ? "" : header.created_by.substr(past));
}

std::string describe(const store::SnapshotSummary& summary) {
  return revision_of(summary.header) + ", " + std::to_string(summary.entries) + " keys, " +
         human_bytes(static_cast<std::int64_t>(summary.bytes)) + ", taken " +
         format_rfc3339(summary.header.created_unix_ms) + " from member " +
         std::to_string(summary.header.member) + " of cluster " +
         (summary.header.cluster_id.empty() ? "<none>" : summary.header.cluster_id) +
         "\nsha256:" + summary.state_hash;
}

json::Value document_of(const store::SnapshotSummary& summary) {
  const store::SnapshotHeader& header = summary.header;
  return json::Value::object({{"formatVersion", header.version},
                              {"clusterId", header.cluster_id},
                              {"member", std::to_string(header.member)},
                              {"revision", header.revision},
                              {"compactedRevision", header.compacted},
                              {"index", header.index},
                              {"term", header.term},
                              {"created", format_rfc3339(header.created_unix_ms)},
                              {"createdBy", header.created_by},
                              {"keys", summary.entries},
                              {"bytes", summary.bytes},
                              {"hash", "sha256:" + summary.state_hash}});
}

Result<std::vector<store::EntryPtr>> read_entries(const std::string& path) {
  std::vector<store::EntryPtr> entries;
  const auto take = [&](store::EntryPtr entry) {
    entries.push_back(std::move(entry));
    return Result<void>();
  };
  store::SnapshotDecoder decoder({nullptr, take});
  COX_RETURN_IF_ERROR(read_pieces(path, [&](std::string_view bytes) { return decoder.feed(bytes); }));
  COX_RETURN_IF_ERROR(decoder.finish());
  return entries;
}

// The snapshot is written to a file with a random name beside FILE, which is renamed to FILE when it is
// complete, checked and synced to the disk. No file that was there before is changed.
class PartFile {
 public:
  static Result<std::unique_ptr<PartFile>> create(const std::string& path) {
    std::error_code ignored;
    if (fs::exists(path, ignored))
      return make_error(ErrorCode::kAlreadyExists,
                        path + " exists: choose another name, or remove the file first");
    auto part = std::make_unique<PartFile>(path);
    const int fd = ::mkostemp(part->name_.data(), O_CLOEXEC);
    if (fd < 0) {
      return make_error(ErrorCode::kIo, "cannot write to the folder of " + path + ": " +
                                            std::error_code(errno, std::generic_category()).message());
    }
    ::close(fd);
    COX_ASSIGN_OR_RETURN(part->file_, store::posix_env().open(part->name_, false));
    return part;
  }
  explicit PartFile(std::string path) : path_(std::move(path)), name_(path_ + ".XXXXXX") {}
  ~PartFile() {
    if (file_ != nullptr) (void)store::posix_env().remove(name_);
  }
  Result<void> append(std::string_view bytes) {
    COX_RETURN_IF_ERROR(file_->write_at(size_, bytes));
    size_ += bytes.size();
    return {};
  }
  Result<void> finish() {
    COX_RETURN_IF_ERROR(file_->sync());
    if (::renameat2(AT_FDCWD, name_.c_str(), AT_FDCWD, path_.c_str(), RENAME_NOREPLACE) != 0) {
      if (errno == EEXIST)
        return make_error(
            ErrorCode::kAlreadyExists,
            path_ +
                " was created by another program while the snapshot was being saved: choose another name");
      // The fallback for file systems that do not support the rename flag.
      COX_RETURN_IF_ERROR(store::posix_env().rename(name_, path_));
    }
    file_.reset();
    const std::string parent = fs::path(path_).parent_path().string();
    return store::posix_env().sync_dir(parent.empty() ? "." : parent);
  }

 private:
  const std::string path_;
  std::string name_;
  std::unique_ptr<store::File> file_;
  std::uint64_t size_ = 0;
};

Result<store::SnapshotSummary> finish_saving(store::SnapshotDecoder& decoder, PartFile& part,
                                             const std::string& path) {
  COX_ASSIGN_OR_RETURN(store::SnapshotSummary summary, decoder.finish());
  COX_RETURN_IF_ERROR(part.finish());
  sayf("saved %s: %s\n", path.c_str(), describe(summary).c_str());
  sayf(
      "To read its Secrets, a restore needs the key file of the api-server, pki/secrets.key: back it up, "
      "too. With a KMS, it needs the key that `coxctl store keys status` shows.\n");
  return summary;
}

// `status` is the member's status from before the snapshot. After a crash, a member without a quorum does not
// know whether the end of its log is committed.
void warn_of_missing_writes(const json::Value& status, const store::SnapshotHeader& header) {
  if (!status.get_bool("serving"))
    complain(
        "Warning: this member is not serving requests. If the store has other members, they may have "
        "newer writes that this snapshot lacks.\n");
  const auto last_index = static_cast<std::uint64_t>(status.get_int("lastIndex", 0));
  if (last_index <= header.index) return;
  complain(
      "Warning: the snapshot ends at entry " + std::to_string(header.index) + ", but the log of member " +
      std::to_string(header.member) + " ends at entry " + std::to_string(last_index) +
      ". The snapshot may lack acknowledged writes. If the majority is lost permanently, do not restore it: "
      "coxctl store member force-alone keeps these writes. But if an alarm says that its state cannot be "
      "read, force-alone fails: keep this snapshot, and do not stop the member yet.\n");
}

// Finds out whether a snapshot has encrypted Secrets without their data keys.
struct SecretsInSnapshot {
  Result<void> take(const store::Entry& entry) {
    namespace sealing = registry::sealing;
    if (sealing::is_sealed(entry.value) && entry.key.starts_with("/registry/")) ++encrypted;
    if (entry.key == sealing::kKeyRingKey || entry.key == sealing::kKeyRingCopyKey) has_keys = true;
    return {};
  }
  std::uint64_t encrypted = 0;
  bool has_keys = false;
};

// ---- restore ----

Result<void> make_durable_dir(const std::string& dir) {
  COX_RETURN_IF_ERROR(store::posix_env().make_dir(dir));
  return store::posix_env().sync_dir((fs::absolute(dir) / "..").string());
}

// Prints how to start the api-server with the restored data.
void say_restored(const StoreOptions& options, const store::Restored& restored) {
  sayf("restored %s/store: %llu keys as of %s\n\n", options.data_dir.c_str(),
       static_cast<unsigned long long>(restored.snapshot.entries - restored.dropped),
       revision_of(restored.snapshot.header).c_str());
  std::error_code ignored;
  if (!fs::exists(fs::path(options.data_dir) / "pki/ca.key", ignored))
    sayf("Copy the old pki/ back, too: without it, clients and nodes do not trust the api-server. ");
  if (!fs::exists(fs::path(options.data_dir) / "pki/secrets.key", ignored))
    sayf("Secrets need the old key file, pki/secrets.key.\n");
  if (restored.cluster_id.empty()) {
    sayf("Start the api-server with its other flags as before: api-server --data-dir %s\n",
         options.data_dir.c_str());
    return;
  }
  sayf(
      "When all members are restored, start each of them with its other flags and these:\n\n  api-server "
      "--data-dir %s "
      "--member-id "
      "%llu --initial-cluster %s --cluster-id %s\n",
      options.data_dir.c_str(), static_cast<unsigned long long>(options.member_id),
      options.initial_cluster.c_str(), restored.cluster_id.c_str());
}

}  // namespace

Result<void> read_pieces(const std::string& path, const TakeBytes& take) {
  std::ifstream file(path, std::ios::binary);
  if (!file || fs::is_directory(path))
    return make_error(ErrorCode::kNotFound, "cannot read " + path + ": check the path");
  std::string piece(kReadBytes, '\0');
  while (file) {
    file.read(piece.data(), static_cast<std::streamsize>(piece.size()));
    if (file.bad()) return make_error(ErrorCode::kIo, "cannot read " + path + ": the disk reports an error");
    COX_RETURN_IF_ERROR(take(std::string_view(piece).substr(0, static_cast<std::size_t>(file.gcount()))));
  }
  return {};
}

int download_snapshot(const Session& session, const StoreOptions& options, const TakeBytes& take) {
  Progress progress("saving");
  Result<void> outcome;
  std::uint64_t received = 0;
  http::ClientRequest request;
  request.target = (options.at.empty() ? "/store/v1/snapshot" : "/store/v1/past-snapshot") +
                   client::make_query({{"at", options.at},
                                       {"partial", options.partial ? "true" : ""},
                                       {"local", options.local ? "true" : ""}});
  request.timeout_ms = 0;
  const auto response = session.api->transport()->stream(
      request, [](int, const http::Headers&) {},
      [&](std::string_view bytes) {
        outcome = take(bytes);
        progress.at(received += bytes.size(), 0);
        return outcome.ok();
      });
  progress.clear();
  if (!outcome.ok()) return fail(outcome.error());
  if (!response.ok()) {
    return fail(make_error(response.error().code, "the snapshot was not saved: " + response.error().message +
                                                      "; look for an alarm in `coxctl store status`, then "
                                                      "try again, or ask another member with --kubeconfig"));
  }
  return response->status == 200 ? 0 : fail_store(status_of(*response));
}

int run_snapshot_save(const GlobalOptions& global, const StoreOptions& options) {
  const auto session = connect(global);
  if (!session.ok()) return fail(session.error());
  const auto part = PartFile::create(options.file);
  if (!part.ok()) return fail(part.error());
  json::Value status;
  if (options.local) status = session->api->raw("GET", "/store/v1/status").value_or(json::Value());
  store::SnapshotDecoder decoder({});
  const auto save = [&](std::string_view bytes) -> Result<void> {
    COX_RETURN_IF_ERROR(decoder.feed(bytes));
    return (*part)->append(bytes);
  };
  if (const int code = download_snapshot(*session, options, save); code != 0) return code;
  const auto summary = finish_saving(decoder, **part, options.file);
  if (!summary.ok()) return fail(summary.error());
  if (status.is_object()) warn_of_missing_writes(status, summary->header);
  return 0;
}

int run_snapshot_rescue(const StoreOptions& options) {
  const auto backup = options.backup.empty() ? std::vector<store::EntryPtr>() : read_entries(options.backup);
  if (!backup.ok()) return fail(make_error(backup.error().code, "--backup: " + backup.error().message));
  const auto part = PartFile::create(options.file);
  if (!part.ok()) return fail(part.error());
  SecretsInSnapshot secrets;
  store::SnapshotDecoder decoder(
      {nullptr, [&](const store::EntryPtr& entry) { return secrets.take(*entry); }});
  Progress progress("saving");
  const std::string dir = (fs::path(options.data_dir) / "store").string();
  const auto save = [&](std::string_view bytes) -> Result<void> {
    COX_RETURN_IF_ERROR(decoder.feed(bytes));
    progress.at(decoder.bytes(), decoder.entries());
    return (*part)->append(bytes);
  };
  const auto on_read = [&](const std::string& path) {
    progress.show("reading " + path.substr(dir.size() + 1));
  };
  const auto rescued = store::rescue_store({dir, *backup, on_read}, save);
  progress.clear();
  if (!rescued.ok()) return fail(rescued.error());
  const auto summary = finish_saving(decoder, **part, options.file);
  if (!summary.ok()) return fail(summary.error());
  for (const std::string& warning : rescued->warnings)
    complain("Warning: the snapshot may lack acknowledged writes: " + warning + ".\n");
  if (secrets.encrypted > 0 && !secrets.has_keys)
    complain("Warning: the data keys are lost, so " + std::to_string(secrets.encrypted) +
             " of the Secrets cannot be decrypted. A backup that has the keys recovers them, even if it is "
             "older than these Secrets.\n");
  if (rescued->has_gaps && options.backup.empty())
    complain(
        "If you have an earlier snapshot of this store, run this command again with another file name and "
        "--backup SNAPSHOT to fill the gaps.\n");
  if (!rescued->has_gaps && !options.backup.empty())
    complain(
        "--backup was not used, because no gaps were found in the state or the log. If the backup is newer "
        "than this directory, restore the backup instead.\n");
  sayf("To continue with this data, move %s to a safe place, and run coxctl store snapshot restore.\n",
       dir.c_str());
  return 0;
}

int run_snapshot_verify(const StoreOptions& options) {
  store::SnapshotDecoder decoder({});
  Progress progress("reading");
  const Result<void> read = read_pieces(options.file, [&](std::string_view bytes) {
    progress.at(decoder.bytes(), decoder.entries());
    return decoder.feed(bytes);
  });
  progress.clear();
  if (!read.ok()) return fail(make_error(read.error().code, options.file + ": " + read.error().message));
  const auto summary = decoder.finish();
  if (!summary.ok())
    return fail(make_error(summary.error().code, options.file + ": " + summary.error().message));
  if (options.output == "json") {
    put(json::write_pretty(document_of(*summary)) + "\n");
  } else {
    sayf("%s is complete and undamaged: %s\n", options.file.c_str(), describe(*summary).c_str());
  }
  return 0;
}

int run_snapshot_restore(const StoreOptions& options) {
  store::RestoreOptions restore;
  restore.dir = (fs::path(options.data_dir) / "store").string();
  restore.bump_revision = options.bump_revision;
  restore.member_id = options.member_id;
  restore.cluster_id = options.cluster_id;
  if (!options.initial_cluster.empty()) {
    auto members = store::parse_initial_cluster(options.initial_cluster);
    if (!members.ok()) return fail(members.error());
    restore.members = *std::move(members);
  }
  if (const Result<void> made = make_durable_dir(options.data_dir); !made.ok()) return fail(made.error());
  const auto opened = store::Restore::open(restore);
  if (!opened.ok()) return fail(opened.error());
  Progress progress("restoring");
  std::uint64_t bytes = 0;
  const Result<void> read = read_pieces(options.file, [&](std::string_view piece) {
    bytes += piece.size();
    progress.at(bytes, 0);
    return (*opened)->feed(piece);
  });
  progress.clear();
  if (!read.ok()) return fail(make_error(read.error().code, options.file + ": " + read.error().message));
  const auto restored = (*opened)->finish();
  if (!restored.ok())
    return fail(make_error(restored.error().code, options.file + ": " + restored.error().message));
  say_restored(options, *restored);
  return 0;
}

}  // namespace coxswain::cli
