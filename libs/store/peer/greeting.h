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

// Sets the callbacks of `peer` that consult the member list and the data directory `dir`. `founders` are the
// initial members of the group. The clock of `peer` must already be set.
Result<void> consult_membership(Env& env, const std::string& dir, const std::set<raft::MemberId>& founders,
                                const std::shared_ptr<Roster>& roster, const std::shared_ptr<Starts>& starts,
                                PeerOptions* peer);

// Asks PeerOptions::introduce for this member's start count and process number, to send to member `to`.
Result<Start> introduce(const PeerOptions& options, raft::MemberId to);
Hello make_hello(const PeerOptions& options, raft::MemberId to, Purpose purpose, const Start& start,
                 std::uint8_t version);

// Checks that the connecting member belongs to this cluster, and meant to reach this member. Its certificate
// has already been verified.
Result<void> check_cluster(const PeerOptions& options, const Hello& hello);
// Whether a caller that check_cluster() has accepted may connect with its data directory and its release.
Result<void> admit_caller(const PeerOptions& options, const Hello& hello);

}  // namespace coxswain::store
