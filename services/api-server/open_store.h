// Opens the store that the flags of the api-server name.
#pragma once

#include <future>
#include <memory>
#include <string>
#include <vector>

#include "libs/store/open.h"
#include "services/api-server/certificates.h"
#include "services/api-server/server.h"

namespace coxswain::apiserver {

// Whether other api-servers may share this store.
bool may_share_store(const ServerOptions& options);

// The member id of the data directory: --member-id, or the id of its replacement. 0: there is no group.
Result<std::uint64_t> store_member_id(const ServerOptions& options);

// Only the member of a group waits for the certificates.
using FutureCertificates = std::shared_future<Result<ServerCertificates>>;
Result<std::unique_ptr<store::Store>> open_store(const ServerOptions& options,
                                                 const FutureCertificates& certificates,
                                                 const std::string& advertise_address);

// Wraps `store` in the layer that encrypts Secrets. `server` is the address in this api-server's lease.
// `prefixes` are those of --encrypt-resources.
std::unique_ptr<store::Store> with_sealing(std::unique_ptr<store::Store> store, const ServerOptions& options,
                                           const ServerCertificates& certificates, const std::string& server,
                                           std::vector<std::string> prefixes);

}  // namespace coxswain::apiserver
