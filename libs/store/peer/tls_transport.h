// Connects the members over TLS. One thread listens. Each outgoing and each incoming connection has a thread
// of its own. handshake.h describes the bytes. "Mail" means all Raft messages but snapshots.
//
// A member proves who it is by its certificate (member_name(), kMembersOrganization, of the cluster's
// authority). A message that names another sender ends its connection. Messages for a member that does not
// read them wait in a queue with a limit. Messages beyond the limit are dropped, and Raft sends them again.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "libs/common/base/clock.h"
#include "libs/store/membership/starts.h"
#include "libs/store/peer/tls_stream.h"
#include "libs/store/replica/transport.h"

namespace coxswain::store {

struct PeerAddress {
  std::string host;
  std::uint16_t port = 0;
  bool operator==(const PeerAddress&) const = default;
};

struct PeerOptions {
  raft::MemberId id = raft::kNoMember;
  std::string cluster;  // the cluster id, which must match on both sides
  DataLife life;        // the id and the start count of this member's data directory
  // Whether `force-alone` has taken this member out of the cluster with this id and history. Any thread.
  std::function<bool(const std::string& cluster, HistoryMark)> has_left = [](const std::string&,
                                                                             HistoryMark) { return false; };
  // Called before this member sends anything to another one. If it returns an error, nothing is sent.
  std::function<Result<void>(raft::MemberId)> speaks_with = [](raft::MemberId) { return Result<void>(); };
  // Called before this member introduces itself to another one. Returns the start count and process number
  // for the hello. If this function is empty, the start in `life` is used.
  std::function<Result<Start>(raft::MemberId)> introduce;
  // Called when a member has been reached at an address, before the hello is sent. If it returns an error, no
  // hello is sent. The transport sets it.
  std::function<Result<void>(const PeerAddress&)> on_contact = [](const PeerAddress&) {
    return Result<void>();
  };
  PeerAddress address;  // this member's address, which it reports to the other members
  // Before it connects to others, this member checks whether its data directory is a copy of a running
  // member's (membership/copy_check.h). These are the times that it waits for an answer at its own address
  // and at an earlier one. 0: it does not check. `on_silence` gets the reason why this member refuses
  // connections with other members, or an empty string when it accepts them. Any thread.
  std::int64_t own_patience_ms = 0, moved_patience_ms = 0;
  // The address recorded in the data directory. set_peers() may name a different address.
  std::optional<PeerAddress> earlier_address;
  std::function<void(const std::string&, bool is_copy)> on_silence = [](const std::string&, bool) {};
  // True if this member has run before. During startup it then explicitly refuses members without data.
  // Otherwise they would stop waiting for it, and create an empty cluster.
  bool has_data = false;
  std::uint8_t version = this_release().peer_version;  // the handshake version
  // Other addresses at which a member may be. They are tried from time to time while it does not answer at
  // the address of set_peers(). A replacement may be at the address of the member that it replaced.
  std::map<raft::MemberId, PeerAddress> elsewhere;
  // The present history of this member's data, which is told to other members. Any thread.
  std::function<HistoryMark()> history = [] { return kUntoldHistory; };
  // Whether this member has data that its group has committed. Any thread.
  std::function<bool()> has_taken_part = [] { return false; };
  // Whether a member, known by its certificate, may speak with this one; asked by both sides. Any thread.
  std::function<Result<void>(raft::MemberId, const DataLife&, Contact)> admit =
      [](raft::MemberId, const DataLife&, Contact) { return Result<void>(); };
  // Called with the answer of a member to which this one has introduced itself: success, or the reason of
  // the refusal. It is also a refusal if another member is at that address, or if the answer cannot be read.
  // Any thread.
  std::function<void(raft::MemberId, const Result<void>&)> on_answer = [](raft::MemberId,
                                                                          const Result<void>&) {};
  // How many objects the data of this member has. Any thread.
  std::function<std::uint64_t()> objects = [] { return std::uint64_t{0}; };
  // Whether this member gives way to another cluster that has `objects` objects. It does if it began its own
  // cluster alone, and has no more objects than the other cluster.
  std::function<bool(std::uint64_t objects)> yields = [](std::uint64_t) { return false; };
  // Called when a member of another cluster, whose data has `objects` objects, expects one of its own
  // members at this address. `same_id`: both clusters have the same id, because they began with the same
  // flags. Any thread.
  std::function<void(raft::MemberId, std::uint64_t objects, bool same_id)> on_claim =
      [](raft::MemberId, std::uint64_t, bool) {};
  std::string listen_address = "127.0.0.1";
  std::uint16_t port = 0;  // 0: any free port
  PeerTls tls;
  Clock* clock = &system_clock();  // not owned
  std::int64_t io_timeout_ms = 5000;
  std::int64_t mail_silence_ms = 1000;  // reconnects when nothing is acknowledged for this time
  std::size_t queue_messages = 4096;
  std::size_t queue_bytes = 64u << 20;
  std::size_t state_bytes_per_second = 64u << 20;  // leaves bandwidth for Raft messages and for clients
  // Called with a one-line reason when a connection is refused. Any thread.
  std::function<void(const std::string&)> on_refusal = [](const std::string&) {};
  // Like `on_refusal`, for a client without the certificate of a member. Anyone can cause this call.
  std::function<void(const std::string&)> on_stranger = [](const std::string&) {};
  // Like `on_refusal`, for a problem that does not end a connection.
  std::function<void(const std::string&)> on_warning = [](const std::string&) {};
};

class TlsTransport : public Transport {
 public:
  // Listens at once, but answers nothing before start().
  static Result<std::unique_ptr<TlsTransport>> open(PeerOptions options);
  virtual std::uint16_t port() const = 0;
  // Whether a check for a copied directory is running (copy_check.h). Other members cannot connect meanwhile.
  virtual bool checks_for_copy() const = 0;
  virtual bool speaks() = 0;  // whether the first check has ended, and found that this member is not a copy
  // Sets the addresses of the other members; may be called at any time. Members that are not in `peers` get
  // no messages.
  virtual void set_peers(const std::map<raft::MemberId, PeerAddress>& peers) = 0;
};

}  // namespace coxswain::store
