// The decisions that two members make during their handshake (handshake.h). It has no sockets, so the
// simulation runs the same code as the transport (tls_transport.h). Any thread.
#pragma once

#include <memory>
#include <set>
#include <string>

#include "libs/store/membership/roster.h"
#include "libs/store/peer/handshake.h"
#include "libs/store/peer/tls_transport.h"

namespace coxswain::store {

// Sets the functions of `peer` that answer from the list of members and from the data directory `dir`.
// `founders`: the initial members of the group. `peer` must have its clock.
Result<void> consult_membership(Env& env, const std::string& dir, const std::set<raft::MemberId>& founders,
                                const std::shared_ptr<Roster>& roster, const std::shared_ptr<Starts>& starts,
                                PeerOptions* peer);

// Asks PeerOptions::introduce for this member's start count and process number, to send to member `to`.
Result<Start> introduce(const PeerOptions& options, raft::MemberId to);
Hello make_hello(const PeerOptions& options, raft::MemberId to, Purpose purpose, const Start& start,
                 std::uint8_t version);

// Whether the caller belongs to this cluster, and wants this member. Its certificate was checked before.
Result<void> check_cluster(const PeerOptions& options, const Hello& hello);
// Whether a caller that check_cluster() has accepted may connect with its data directory and its release.
Result<void> admit_caller(const PeerOptions& options, const Hello& hello);

}  // namespace coxswain::store
