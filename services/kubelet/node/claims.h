// The volumes of PersistentVolumeClaims on this node.
#pragma once

#include <cstdint>
#include <stop_token>
#include <string>
#include <thread>
#include <utility>

#include "libs/client/api_client.h"
#include "services/kubelet/core/env.h"
#include "services/kubelet/volumes/volume_manager.h"

namespace coxswain::kubelet {

// Asks the API where the files of a claim are on this node. The error is the message of a FailedMount event.
Result<ClaimedVolume> find_claimed_volume(client::ApiClient& client, const std::string& node,
                                          const std::string& ns, const std::string& claim,
                                          const std::string& owner_uid);

// Deletes the folders of local volumes whose PersistentVolume is deleted, unless its policy is to retain
// them, and then removes the finalizer of the PersistentVolume. A folder without a PersistentVolume stays:
// the PersistentVolume may come back with a backup of the cluster.
class LocalVolumes {
 public:
  LocalVolumes(client::ApiClient& client, VolumeManager& volumes, std::string node)
      : client_(client), volumes_(volumes), node_(std::move(node)) {}
  void start();
  void stop() { thread_ = {}; }
  void run_round(const std::stop_token& stop);  // start() calls it every few seconds

 private:
  void look(const std::string& name);
  void look_at_deleted(const std::stop_token& stop);

  client::ApiClient& client_;
  VolumeManager& volumes_;
  const std::string node_;
  std::uint64_t rounds_ = 0;
  std::string last_folder_;  // the next round goes on after it
  std::jthread thread_;
};

}  // namespace coxswain::kubelet
