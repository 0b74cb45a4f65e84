#include "services/kubelet/runtime/cri/cri_images.h"

#include <unistd.h>

#include "libs/api/rules/image_name.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/run_program.h"
#include "libs/common/base/sleep.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/log/log.h"
#include "services/kubelet/runtime/host/image_mount.h"
#include "services/kubelet/runtime/host/pause_image.h"

namespace coxswain::kubelet::cri {
namespace {

// The CRI reports no progress, so this also limits how long a stalled pull hangs.
constexpr std::int64_t kLongestPullMs = 3'600'000;
constexpr std::size_t kMostDescriptionBytes = 1 << 20;
constexpr std::size_t kMostDeclaredVolumes = 100;  // the runtime creates a folder and a mount for each
constexpr int kImportLooks = 100, kImportPauseMs = 50;

Writer about_image(const std::string& reference) { return Writer().child(1, Writer().text(1, reference)); }

// containerd moves a tag to the pulled image before its CRI service accepts that image. If the service
// refuses it, the tag still counts as a name of the old image, whose new containers then get the new files.
// So a registry could replace the programs of other pods. Source: containerd's
// api/services/images/v1/images.proto.
class WatchedTag {
 public:
  WatchedTag(const Client& client, const std::string& reference) : client_(client) {
    // A digest cannot move, but its record has a media type that the registry chooses.
    const std::string whole = api::tagged_image_name(reference);
    const std::size_t digest = whole.find('@');
    name_ = api::image_repository(reference) +
            whole.substr(digest != std::string::npos ? digest : whole.rfind(':'));
    before_ = record();
  }

  // Call it after a pull that has failed.
  void delete_if_moved() const {
    const Result<std::string> now = record();
    if (failed_with(now, ErrorCode::kNotFound) || failed_with(now, ErrorCode::kUnimplemented)) return;
    if (now.ok() && before_.ok() && *now == *before_) return;
    if (!now.ok() || !client_.image_names("Delete", Writer().text(1, name_)).ok())
      log_warning("after a failed pull, an image tag may point to a different image", {{"image", name_}});
  }

 private:
  Result<std::string> record() const { return client_.image_names("Get", Writer().text(1, name_)); }

  const Client& client_;
  std::string name_;
  Result<std::string> before_ = std::string();
};

}  // namespace

Result<void> check_description(const DescribedImage& image) {
  if (image.unreadable)
    return make_error(
        ErrorCode::kInvalidArgument,
        "the container runtime cannot describe the image, so the kubelet cannot check it: use another image");
  if (image.runtime_label.empty()) return {};
  return make_error(ErrorCode::kInvalidArgument,
                    "the image has the label " + image.runtime_label.substr(0, 100) +
                        ", which containerd treats as an instruction: use an image without it");
}

// The runtime keeps each image's labels and settings in memory, with another copy for each container.
Result<std::optional<DescribedImage>> Images::find(const std::string& reference) const {
  const auto answer = client_.images("ImageStatus", about_image(reference).number(2, true),
                                     {kQuestionMs, kMostDescriptionBytes});
  if (failed_with(answer, ErrorCode::kResourceExhausted)) {
    return make_error(ErrorCode::kResourceExhausted,
                      "the labels and settings of image " + reference +
                          " have more than 1 MiB, which would keep this node busy: use an image with fewer");
  }
  if (!answer.ok()) return answer.error();
  std::optional<DescribedImage> image = read_image_status(Reader(*answer));
  if (!image || image->volumes <= kMostDeclaredVolumes) return image;
  return make_error(ErrorCode::kResourceExhausted,
                    "image " + reference + " has " + std::to_string(image->volumes) +
                        " volumes, and this kubelet takes at most " + std::to_string(kMostDeclaredVolumes) +
                        ": use an image with fewer");
}

Result<void> Images::pull(const std::string& reference, const std::optional<Credentials>& credentials,
                          std::stop_token stop) const {
  Writer request = about_image(reference);
  if (credentials) request.child(2, Writer().text(1, credentials->user).text(2, credentials->password));
  const auto before = find(reference);
  const WatchedTag tag(client_, reference);
  if (const auto pulled = client_.images("PullImage", request, {.timeout_ms = kLongestPullMs, .stop = stop});
      !pulled.ok()) {
    tag.delete_if_moved();
    // The error code tells the caller whether the pull failed before the download, or may have left a part of
    // the image on the node.
    const Error& error = pulled.error();
    if (error.message.contains("failed to resolve reference"))
      return make_error(ErrorCode::kInvalidArgument, error.message);
    return make_error(error.code == ErrorCode::kNotFound ? ErrorCode::kIo : error.code, error.message);
  }
  const auto now = find(reference);
  if (!failed_with(now, ErrorCode::kResourceExhausted)) return {};
  // The image is too large, so it is deleted. But if it was already too large before the pull, a user has
  // loaded it, and it is kept.
  if (before.ok() && !client_.images("RemoveImage", about_image(reference)).ok())
    log_warning("an image with very many labels or volumes keeps this node busy: delete it",
                {{"image", reference}});
  return now.error();
}

Result<std::vector<ImageInfo>> Images::list() const {
  COX_ASSIGN_OR_RETURN(const std::string answer, client_.images("ListImages", {}, {kQuestionMs}));
  std::vector<ImageInfo> out;
  for (const Reader& image : Reader(answer).all(1)) out.push_back(read_image(image));
  return out;
}

// A view of the image's snapshot shows where the layers are. The view is not needed afterwards, and
// containerd deletes leftover views. Source: containerd's api/services/snapshots/v1/snapshots.proto.
Result<void> Images::mount(const std::string& reference, const std::string& folder) const {
  COX_ASSIGN_OR_RETURN(const auto image, find(reference));
  if (!image) return make_error(ErrorCode::kNotFound, "the image " + reference + " is not on this node");
  // After kUnimplemented, an image is accepted without the check of its files. So only the node may cause
  // this error, never an image.
  COX_ASSIGN_OR_RETURN(const Settings settings, client_.settings());
  if (settings.snapshotter != kOverlaySnapshotter)
    return make_error(ErrorCode::kUnimplemented,
                      "image volumes need containerd with the snapshotter overlayfs");
  const Error no_layers = make_error(
      ErrorCode::kInvalidArgument,
      "the image has no unpacked layers: import it again without --no-unpack, or use another image");
  if (image->top_layer.empty()) return no_layers;
  const std::string key = "coxswain " + std::to_string(system_clock().unix_ms()) + " " + folder;
  const Writer view = Writer().text(1, kOverlaySnapshotter).text(2, key);
  const auto answer = client_.snapshots("View", Writer(view).text(3, image->top_layer));
  if (failed_with(answer, ErrorCode::kNotFound)) return no_layers;
  if (!answer.ok()) return answer.error();
  (void)client_.snapshots("Remove", view);
  const std::vector<std::string> layers = read_layers(Reader(*answer));
  if (layers.empty()) return no_layers;
  return mount_layers(layers, folder);
}

// See WatchedTag: a container can be created in the moment before the tag is deleted.
Result<void> Images::check_files_of(const std::string& id, const std::string& reference) const {
  COX_ASSIGN_OR_RETURN(const Settings settings, client_.settings());
  if (settings.snapshotter.empty()) return {};  // the runtime is not containerd
  const auto answer = client_.snapshots("Stat", Writer().text(1, settings.snapshotter).text(2, id));
  if (failed_with(answer, ErrorCode::kNotFound)) return {};  // the handler uses another snapshotter
  if (!answer.ok()) return answer.error();
  COX_ASSIGN_OR_RETURN(const auto image, find(reference));
  if (image && image->top_layer == Reader(*answer).child(1).text(2)) return {};
  return make_error(ErrorCode::kConflict,
                    "containerd created the container from files that do not match the image " + reference +
                        ": if this repeats, restart containerd");
}

Result<std::string> Images::folder() const {
  COX_ASSIGN_OR_RETURN(const std::string answer, client_.images("ImageFsInfo", {}, {kQuestionMs}));
  return Reader(answer).child(1).child(2).text(1);
}

Result<void> Images::provide_sandbox_image(const Settings& settings) {
  if (settings.sandbox_image == kOwnSandboxImage) return import_sandbox_image(settings);
  // containerd 2 does not say which sandbox image it uses. A failed import is ignored, because containerd
  // reports the missing image if it needs it.
  if (settings.sandbox_image.empty() && !settings.snapshotter.empty()) (void)import_sandbox_image(settings);
  return {};
}

// The Container Runtime Interface can only pull images. ctr comes with containerd.
Result<void> Images::import_sandbox_image(const Settings& settings) {
  const std::lock_guard lock(importing_);
  COX_ASSIGN_OR_RETURN(const auto present, find(kOwnSandboxImage));
  if (present) return {};
  const std::string tar = folder_ + "/pause.tar";
  COX_RETURN_IF_ERROR(write_file_atomic(tar, pause_image_tar(kOwnSandboxImage), 0600, Durability::kRemade));
  if (settings.snapshotter.empty()) {  // the runtime is not containerd
    return make_error(
        ErrorCode::kIo,
        "the container runtime has no pause image: for CRI-O, run `skopeo copy docker-archive:" + tar +
            " containers-storage:" + kOwnSandboxImage + "`");
  }
  const int exit_code = run_program({"ctr", "--address", client_.socket().c_str(), "--namespace",
                                     kContainerdNamespace, "--timeout", "60s", "images", "import",
                                     "--snapshotter", settings.snapshotter.c_str(), tar.c_str()});
  for (int look = 0; exit_code == 0 && look < kImportLooks; ++look) {  // the CRI service sees imports late
    COX_ASSIGN_OR_RETURN(const auto imported, find(kOwnSandboxImage));
    if (imported) {
      ::unlink(tar.c_str());
      return {};
    }
    sleep_for_ms(kImportPauseMs, {});
  }
  return make_error(ErrorCode::kIo, "cannot import the pause image into containerd: run `ctr --address " +
                                        client_.socket() + " -n k8s.io images import " + tar +
                                        "` to see why");
}

}  // namespace coxswain::kubelet::cri
