// Records which pods may use the images that this kubelet has pulled. Without these records, a pod could run
// another namespace's private image once it is on the node. Images and image names that the kubelet has not
// pulled count as preloaded, and all pods may use them. This is Kubernetes' policy
// NeverVerifyPreloadedImages.
//
// The file pull-<number> exists from before a pull until its outcome is recorded, so a crash in between
// leaves no image unprotected. The record is the file <hash of an image id>/<hash of a repository>. It has
// the line "everybody", or one line for each proof that grants access. An empty or damaged record grants no
// access.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "libs/common/base/clock.h"
#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet {

// Thread-safe.
class PullRecords {
 public:
  using Ticket = std::int64_t;
  // Strings that prove that a pod has certain credentials. Only salted hashes of them are stored.
  using Proofs = std::vector<std::string>;

  PullRecords(std::string folder, const Clock& clock) : folder_(std::move(folder)), clock_(clock) {}

  // Creates the folder, and reads which pulls an earlier kubelet has not finished. Call it first.
  Result<void> open();

  // Whether a pod that asks for `reference` may use the image without a pull. `proofs` is called only if they
  // matter.
  bool allows(const std::string& reference, const ImageInfo& image,
              const std::function<Proofs()>& proofs) const;

  // Must succeed before a pull starts. `ids_before` lists the repository's current images.
  Result<Ticket> begin(const std::string& reference, const std::vector<std::string>& ids_before);
  // Each pull ends with one of these three calls. Empty `proofs` mean an anonymous pull. When the record
  // cannot be written, the pull counts as interrupted.
  Result<void> succeeded(Ticket ticket, const std::string& image_id, const Proofs& proofs);
  void refused(Ticket ticket);      // the pull has certainly fetched nothing
  void interrupted(Ticket ticket);  // the runtime may have the image, or may still get it

  // Gives empty records to the images that interrupted pulls have fetched, and forgets these pulls. Call it
  // from time to time.
  Result<void> settle(Runtime& runtime);

 private:
  struct Pull {
    std::string repository;
    std::string tagged_name;  // "" for a pull by digest
    std::vector<std::string> ids_before;
    std::optional<std::int64_t> interrupted_ms{};
    bool may_have_brought(const ImageInfo& image) const;
  };
  std::string pull_path(Ticket ticket) const;
  std::string image_folder(const std::string& image_id) const;
  Result<void> add_lines(const std::string& image_id, const std::string& repository,
                         const std::vector<std::string>& lines);
  void forget(Ticket ticket);

  const std::string folder_;
  const Clock& clock_;
  std::mutex writing_;  // held while a record is changed
  mutable std::mutex mutex_;
  std::map<Ticket, Pull> pulls_;  // guarded by mutex_
  Ticket last_ticket_ = 0;        // guarded by mutex_
};

}  // namespace coxswain::kubelet
