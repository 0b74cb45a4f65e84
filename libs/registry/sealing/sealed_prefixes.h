// Decides which values are sealed (decision 0070). Secrets always are. One row of the store lists further key
// prefixes, so that all api-servers seal the same values, whatever their flags are. The list only grows.
// Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libs/registry/sealing/data_keys.h"
#include "libs/store/store.h"

namespace coxswain::registry::sealing {

inline constexpr std::string_view kObjectsPrefix = "/registry/";
inline constexpr std::string_view kSecretsPrefix = "/registry/core/secrets/";
inline constexpr std::string_view kSealedPrefixesKey = "/coxswain/sealing/prefixes";

// Readers look at the value instead of the list, so they never depend on how recent their list is.
bool is_sealed_entry(const store::Entry& entry);

struct SealedPrefixes {
  store::EntryPtr row;  // has one prefix in each line; null: only Secrets are sealed

  store::Revision revision() const { return row == nullptr ? 0 : row->mod_revision; }
  bool covers(std::string_view key) const;
  // Returns the names of the sealed resources, such as `secrets` and `widgets.example.com`.
  std::vector<std::string> resources() const;
  // Returns the transaction that adds the missing ones of `wanted`. It is empty if none is missing.
  store::Txn add(const std::vector<std::string>& wanted) const;
  // Like add(), for the resources of those `entries` that were sealed with `keys`.
  store::Txn restore(const std::vector<store::EntryPtr>& entries, const DataKeys& keys) const;
  // Returns true if the list exists, but the server's release seals only Secrets. An external etcd does not
  // keep such a server out.
  bool are_unknown_to(const LiveServer& server) const;
  // Fails with kConflict if that holds for one of the servers.
  Result<void> check_known_to(const std::vector<LiveServer>& servers) const;
};

// Returns the key prefixes for a list such as `configmaps,widgets.example.com`. Refuses unknown resources of
// built-in groups, and the resources that an api-server needs while its master key is missing.
Result<std::vector<std::string>> prefixes_of_resources(std::string_view list);

}  // namespace coxswain::registry::sealing
