#include "services/kubelet/pods/pull_records.h"

#include <openssl/sha.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <string_view>
#include <system_error>

#include "libs/api/rules/image_name.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"

namespace coxswain::kubelet {
namespace {

constexpr std::string_view kPullPrefix = "pull-";
constexpr const char* kEverybody = "everybody";
constexpr std::size_t kMostRecordLines = 200;  // older lines are dropped, and their pods pull again
constexpr std::int64_t kSettleMs = 30'000;     // by then the runtime has ended an interrupted pull

std::string hex_hash(std::string_view bytes) {
  unsigned char digest[SHA256_DIGEST_LENGTH];
  SHA256(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(), digest);
  return hex_encode(std::string_view(reinterpret_cast<const char*>(digest), sizeof digest));
}

std::string proof_line(const std::string& image_id, const std::string& repository, const std::string& proof) {
  return hex_hash(image_id + "\n" + repository + "\n" + proof);
}

// Returns false if the file system cannot tell.
bool is_absent(const std::string& path) {
  std::error_code ec;
  return !std::filesystem::exists(path, ec) && !ec;
}

std::vector<std::string> record_lines(const std::string& path) {
  std::vector<std::string> lines = split(read_file(path).value_or(""), '\n');
  std::erase(lines, "");
  return lines;
}

bool has_line(const std::vector<std::string>& lines, const std::string& line) {
  return std::ranges::contains(lines, line);
}

Result<void> make_closed_folder(const std::string& path) {
  std::error_code ec;
  const bool made = std::filesystem::create_directories(path, ec);
  if (made) std::filesystem::permissions(path, std::filesystem::perms::owner_all, ec);
  if (ec) return make_error(ErrorCode::kIo, "cannot make " + path + ": " + ec.message());
  return made ? sync_file(path) : Result<void>();
}

}  // namespace

// A pull registers an image's digest name before its tag. So an image without a digest name was built
// locally, not pulled. An image with other tags of the repository was present before the pull.
bool PullRecords::Pull::may_have_brought(const ImageInfo& image) const {
  if (has_line(ids_before, image.id)) return false;
  bool has_digest = false, has_tag = false, has_other_tag = false;
  for (const std::string& name : image.names) {
    if (api::image_repository(name) != repository) continue;
    if (name.contains('@'))
      has_digest = true;
    else if (!tagged_name.empty() && api::same_image_name(name, tagged_name))
      has_tag = true;
    else
      has_other_tag = true;
  }
  return has_digest && (has_tag || !has_other_tag);
}

Result<void> PullRecords::open() {
  COX_RETURN_IF_ERROR(make_closed_folder(folder_));
  const std::lock_guard lock(mutex_);
  std::error_code ec;
  for (std::filesystem::directory_iterator file(folder_, ec), end; !ec && file != end; file.increment(ec)) {
    const std::string name = file->path().filename();
    const auto ticket =
        name.starts_with(kPullPrefix) ? parse_int64(name.substr(kPullPrefix.size())) : std::nullopt;
    if (!ticket) continue;
    COX_ASSIGN_OR_RETURN(const std::string text, read_file(file->path()));
    std::vector<std::string> lines = split(text, '\n');
    lines.resize(3);
    pulls_[*ticket] = {lines[0], lines[1], split(lines[2], ' '), clock_.now_ms()};
    last_ticket_ = std::max(last_ticket_, *ticket);
  }
  if (ec) return make_error(ErrorCode::kIo, "cannot read " + folder_ + ": " + ec.message());
  return {};
}

// Only the repository that the pod names counts: Docker lets any registry add a name to an image whose id it
// knows. For a pod that names the id, access to one repository is enough.
bool PullRecords::allows(const std::string& reference, const ImageInfo& image,
                         const std::function<Proofs()>& proofs) const {
  // The pulls are read before the records, because a pull is forgotten only after its record is written.
  std::set<std::string> being_pulled;
  {
    const std::lock_guard lock(mutex_);
    if (image.names.empty() && !pulls_.empty()) return false;  // a pull may be about to name the image
    for (const auto& [ticket, pull] : pulls_)
      if (pull.may_have_brought(image)) being_pulled.insert(pull.repository);
  }
  const std::string folder = image_folder(image.id);
  if (image.names.empty()) return is_absent(folder);
  std::set<std::string> repositories;
  for (const std::string& name : image.names) repositories.insert(api::image_repository(name));
  if (const std::string named = api::image_repository(reference); repositories.contains(named))
    repositories = {named};
  std::optional<Proofs> shown;
  for (const std::string& repository : repositories) {
    const std::string path = folder + "/" + hex_hash(repository);
    if (!being_pulled.contains(repository) && is_absent(path)) return true;
    const std::vector<std::string> lines = record_lines(path);
    if (lines.empty()) continue;
    if (has_line(lines, kEverybody)) return true;
    if (!shown) shown = proofs();
    for (const std::string& proof : *shown)
      if (has_line(lines, proof_line(image.id, repository, proof))) return true;
  }
  return false;
}

Result<PullRecords::Ticket> PullRecords::begin(const std::string& reference,
                                               const std::vector<std::string>& ids_before) {
  const bool by_digest = reference.contains('@');
  const Pull pull{api::image_repository(reference), by_digest ? "" : reference, ids_before};
  Ticket ticket = 0;
  {
    const std::lock_guard lock(mutex_);
    ticket = ++last_ticket_;
    pulls_[ticket] = pull;
  }
  const auto written = write_file_atomic(
      pull_path(ticket), pull.repository + "\n" + pull.tagged_name + "\n" + join(ids_before, " ") + "\n",
      0600);
  if (written.ok()) return ticket;
  forget(ticket);
  return written.error();
}

Result<void> PullRecords::succeeded(Ticket ticket, const std::string& image_id, const Proofs& proofs) {
  std::string repository;
  {
    const std::lock_guard lock(mutex_);
    repository = pulls_[ticket].repository;
  }
  std::vector<std::string> lines;
  for (const std::string& proof : proofs) lines.push_back(proof_line(image_id, repository, proof));
  if (proofs.empty()) lines.emplace_back(kEverybody);
  const auto added = add_lines(image_id, repository, lines);
  if (added.ok())
    forget(ticket);
  else
    interrupted(ticket);
  return added;
}

void PullRecords::refused(Ticket ticket) { forget(ticket); }

void PullRecords::interrupted(Ticket ticket) {
  const std::lock_guard lock(mutex_);
  pulls_[ticket].interrupted_ms = clock_.now_ms();
}

Result<void> PullRecords::settle(Runtime& runtime) {
  std::map<Ticket, Pull> due;
  {
    const std::lock_guard lock(mutex_);
    for (const auto& [ticket, pull] : pulls_)
      if (pull.interrupted_ms && clock_.now_ms() - *pull.interrupted_ms >= kSettleMs) due[ticket] = pull;
  }
  if (due.empty()) return {};
  COX_ASSIGN_OR_RETURN(const std::vector<ImageInfo> images, runtime.images());
  for (const auto& [ticket, pull] : due) {
    for (const ImageInfo& image : images)
      if (pull.may_have_brought(image)) COX_RETURN_IF_ERROR(add_lines(image.id, pull.repository, {}));
    forget(ticket);
  }
  return {};
}

std::string PullRecords::pull_path(Ticket ticket) const {
  return folder_ + "/" + std::string(kPullPrefix) + std::to_string(ticket);
}

std::string PullRecords::image_folder(const std::string& image_id) const {
  return folder_ + "/" + hex_hash(image_id);
}

// Creates the record if it is missing, even if there are no lines to add.
Result<void> PullRecords::add_lines(const std::string& image_id, const std::string& repository,
                                    const std::vector<std::string>& lines) {
  const std::string folder = image_folder(image_id), path = folder + "/" + hex_hash(repository);
  const std::lock_guard lock(writing_);
  std::vector<std::string> all = record_lines(path);
  if (has_line(all, kEverybody)) return {};
  const std::size_t before = all.size();
  for (const std::string& line : lines)
    if (!has_line(all, line)) all.push_back(line);
  if (all.size() == before && !is_absent(path)) return {};
  if (all.size() > kMostRecordLines) all.erase(all.begin(), all.end() - kMostRecordLines);
  COX_RETURN_IF_ERROR(make_closed_folder(folder));
  return write_file_atomic(path, join(all, "\n") + "\n", 0600);
}

// If the file cannot be deleted, the next kubelet reads it and settles the pull.
void PullRecords::forget(Ticket ticket) {
  std::error_code ignored;
  std::filesystem::remove(pull_path(ticket), ignored);
  const std::lock_guard lock(mutex_);
  pulls_.erase(ticket);
}

}  // namespace coxswain::kubelet
